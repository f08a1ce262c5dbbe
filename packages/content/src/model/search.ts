/** Binary search: the number of indexes below `length` for which `holds` is true. They must come first. */
export function countWhile(length: number, holds: (index: number) => boolean): number {
  let [low, high] = [0, length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (holds(middle)) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** `holds` must be true for a prefix of the list. */
export function lastWhere<T>(list: readonly T[], holds: (element: T) => boolean): T | undefined {
  return list[countWhile(list.length, (index) => holds(list[index]!)) - 1];
}
