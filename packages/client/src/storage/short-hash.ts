/** FNV-1a. It stands for a name in `localStorage`, which may outlast a logout. */
export function shortHash(name: string): number {
  let hash = 0x811c9dc5;
  for (const character of name) hash = Math.imul(hash ^ character.charCodeAt(0), 0x01000193);
  return hash;
}
