/** Observable state, events and errors, shared by documents and lists. */
import type { ClientError, Subscribable } from "./api.ts";

/** Errors: config. */
export function assertRuntime(): void {
  for (const name of ["EventTarget", "CustomEvent", "TextDecoder"] as const)
    if (!globalThis[name])
      throw clientError("config", `${name} is missing: use a polyfill, or at least Expo 57 with React Native 0.86`);
}

/** An event emitter. It uses `EventTarget`, so a listener that throws is reported without interrupting the client. */
export class Emitter {
  readonly #target = new EventTarget();

  /** Keeps Vue from wrapping the object in a proxy, through which private fields cannot be read. */
  get __v_skip(): boolean {
    return true;
  }

  on(event: string, listener: (detail: never) => void): () => void {
    const handle = (fired: Event): void => listener((fired as CustomEvent).detail as never);
    this.#target.addEventListener(event, handle);
    return () => this.#target.removeEventListener(event, handle);
  }

  emit(event: string, detail?: unknown): void {
    this.#target.dispatchEvent(new CustomEvent(event, { detail }));
  }
}

export class Store<State extends object> extends Emitter implements Subscribable<State> {
  declare state: State;
  readonly getState = (): State => this.state;
  // Pass the latest state, because an earlier listener may have changed it again.
  readonly subscribe = (listener: (state: State) => void): (() => void) => this.on("state", () => listener(this.state));

  constructor(state: State) {
    super();
    this.state = Object.freeze(state);
  }

  set(changes: Partial<State>): void {
    if (Object.entries(changes).every(([key, value]) => this.state[key as keyof State] === value)) return;
    this.state = Object.freeze({ ...this.state, ...changes });
    this.emit("state");
  }
}

export function clientError(code: ClientError["code"], message: string, cause?: unknown): ClientError {
  return Object.assign(new Error(message, { cause }), { code });
}

/** Explains a failed `fetch` to another origin, for which a browser gives no reason. Empty for any other error. */
export function corsHint(url: string, error: unknown): string {
  const { location } = globalThis;
  return location && error instanceof TypeError && new URL(url).host !== location.host
    ? `the peer is unreachable, or does not allow the origin ${location.origin}`
    : "";
}

/** Describes a response that is not a peer's. Some proxies answer 404 to the encoded slash in a document's name. */
export function foreignAnswer(status: number): string {
  return `${status} from a server that is not a peer${status === 404 ? "; a proxy must allow %2F in paths" : ""}`;
}

export function clientClosed(): ClientError {
  return clientError("closed", "the client is closed");
}

export function storageFailed(cause: unknown): ClientError {
  return clientError("storage", `the offline store has failed: ${String(cause)}`, cause);
}

export function silenceError(name: string): ClientError {
  return clientError("invalid", `the Y.Doc of ${name} has stopped reporting edits: copy them, and open it again`);
}

export function stateError(code: "closed" | "deleted" | "read-only"): ClientError {
  return clientError(code, `the document is ${code}`);
}
