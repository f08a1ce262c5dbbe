import { abortWith } from "@yarrow/client/wire";

/** An `AbortController` that also aborts with `parent`, which must not live much longer than it. */
export function childController(parent: AbortSignal): AbortController {
  const child = new AbortController();
  abortWith(child, parent);
  return child;
}
