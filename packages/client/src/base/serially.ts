/** Runs a task that never rejects, one run at a time. All calls during a run share the next one. */
export function serially(task: () => Promise<void>): () => Promise<void> {
  let last = Promise.resolve();
  let next: Promise<void> | undefined;
  return () =>
    (next ??= last = last.then(() => {
      next = undefined;
      return task();
    }));
}
