/** Runs up to 32 storage requests concurrently to hide latency. */

/** About the number of runs in an archive after a year. */
const AT_ONCE = 32;

/** Processes the items in no particular order. After a failure, no further item is started. */
export async function forEachConcurrently<T extends object>(
  items: readonly T[],
  work: (item: T) => Promise<void>,
): Promise<void> {
  const waiting = [...items];
  const workOn = async (): Promise<void> => {
    for (let item = waiting.pop(); item !== undefined; item = waiting.pop()) await work(item);
  };
  await Promise.all(Array.from({ length: Math.min(AT_ONCE, items.length) }, workOn)).finally(
    () => (waiting.length = 0),
  );
}
