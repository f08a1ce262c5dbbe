/** The offsets from `start` up to `end`, which is left out. */
export function offsetsBetween(start: number, end: number): number[] {
  return Array.from({ length: end - start }, (_, at) => start + at);
}

/** The runs before, between and after the separators, including the empty ones. */
export function splitRuns<Item>(items: readonly Item[], isSeparator: (item: Item) => boolean): Item[][] {
  const runs: Item[][] = [[]];
  for (const item of items) {
    if (isSeparator(item)) runs.push([]);
    else runs.at(-1)!.push(item);
  }
  return runs;
}
