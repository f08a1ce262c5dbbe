/** Promise-based requests to the replica. Each request is submitted as an event and answered by one effect. */
import type {
  Compacted,
  Copies,
  Deleted,
  EditedInBulk,
  Event,
  HandedOver,
  Released,
  RequestId,
  RoleSet,
  Verified,
  Waited,
} from "@yarrow/replica";

export type Response =
  | EditedInBulk
  | Deleted
  | Copies
  | Compacted
  | Verified
  | RoleSet
  | Released
  | Waited
  | HandedOver;

interface Waiting {
  readonly resolve: (response: Response) => void;
  readonly reject: (reason: unknown) => void;
}

export class Requests {
  readonly #submit: (event: Event) => void;
  readonly #waiting = new Map<RequestId, Waiting>();
  #nextRequest: RequestId = 1;
  #closedBy: Error | undefined;

  constructor(submit: (event: Event) => void) {
    this.#submit = submit;
  }

  /**
   * Submits the event that `build` creates for a new request id. Rejects with the signal's reason when aborted.
   * `onStart` receives the id, for use with {@link fail}.
   */
  ask<R extends Response>(
    build: (request: RequestId) => Event,
    options: { readonly signal?: AbortSignal | undefined; readonly onStart?: (request: RequestId) => void } = {},
  ): Promise<R> {
    if (this.#closedBy !== undefined) return Promise.reject(this.#closedBy);
    const { signal } = options;
    if (signal?.aborted === true) return Promise.reject(signal.reason);
    const request = this.#nextRequest++;
    const response = new Promise<R>((resolve, reject) => {
      const onAbort = (): void => this.fail(request, signal?.reason);
      signal?.addEventListener("abort", onAbort, { once: true });
      this.#waiting.set(request, {
        resolve: (value) => {
          signal?.removeEventListener("abort", onAbort);
          resolve(value as R);
        },
        reject: (reason) => {
          signal?.removeEventListener("abort", onAbort);
          reject(reason);
        },
      });
    });
    options.onStart?.(request);
    this.#submit(build(request));
    return response;
  }

  /** Resolves a request. Responses to cancelled requests are dropped. */
  settle(response: Response): void {
    const waiting = this.#waiting.get(response.request);
    this.#waiting.delete(response.request);
    waiting?.resolve(response);
  }

  /** Cancels a request and rejects its promise. */
  fail(request: RequestId, reason: unknown): void {
    const waiting = this.#waiting.get(request);
    if (waiting === undefined) return;
    this.#waiting.delete(request);
    this.#submit({ type: "cancel", request });
    waiting.reject(reason);
  }

  /** Rejects all pending and future requests. */
  close(reason: Error): void {
    this.#closedBy = reason;
    const waiting = [...this.#waiting.values()];
    this.#waiting.clear();
    for (const { reject } of waiting) reject(reason);
  }
}
