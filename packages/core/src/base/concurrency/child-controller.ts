import { abortWith } from "@yarrow/client/wire";

/**
 * An `AbortController` that also aborts with the first of its parents that aborts, until it is released or disposed of.
 * Until then, a parent that lives longer keeps it in memory.
 */
export class ChildController extends AbortController {
  readonly release: () => void;

  constructor(...parents: (AbortSignal | undefined)[]) {
    super();
    this.release = abortWith(this, ...parents);
  }

  [Symbol.dispose](): void {
    this.release();
  }
}
