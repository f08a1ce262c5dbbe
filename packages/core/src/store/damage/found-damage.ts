/** The damaged documents that this thread has met in snapshots. It has no imports, because many jobs never load the store. */

/** The names that wait for the end of a job. The daily check finds any others. */
const DAMAGED_NAMES_MAX = 1_024;

const names = new Set<string>();

export function noteDamaged(name: string): void {
  if (names.size < DAMAGED_NAMES_MAX) names.add(name);
}

export function takeDamaged(): string[] {
  const taken = [...names];
  names.clear();
  return taken;
}
