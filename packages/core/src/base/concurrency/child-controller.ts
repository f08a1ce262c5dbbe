/**
 * An `AbortController` that also aborts with `parent`, which must not live much longer than it. `AbortSignal.any` uses
 * weak references instead, and those keep every request in memory until a full garbage collection.
 */
export function childController(parent: AbortSignal): AbortController {
  const child = new AbortController();
  if (parent.aborted) child.abort(parent.reason);
  else parent.addEventListener("abort", () => child.abort(parent.reason), { once: true });
  return child;
}
