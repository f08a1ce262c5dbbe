/** What one page has to itself: a copy of the client's modules, timers and sockets. It can end without `close()`. */
import { join } from "node:path";
import { compileFunction } from "node:vm";
import { buildSync } from "esbuild";
import * as Y from "yjs";
import { previousSource } from "../previous-release.ts";

const MODULES = ["index", "collection", "files", "outbox", "storage/indexed-db"];
const NEVER = new Promise(() => {});

/** By release. Each call of one evaluates the modules again. Its parameters hide the globals that a page has to itself. */
const loaders = {};

function currentSource() {
  const contents = MODULES.map((name) => `export * from "./${name}.ts";`).join("\n");
  const stdin = { contents, resolveDir: join(import.meta.dirname, "../../src") };
  const options = { bundle: true, write: false, format: "cjs", external: ["yjs"], conditions: ["yarrow-src"] } as const;
  return buildSync({ stdin, ...options }).outputFiles[0].text;
}

/** Returns the exports of a new copy of the client's modules. All pages of a process must replace the same globals. */
export function loadClient(replaced, events: EventTarget, release = "current") {
  const globals = { ...replaced, navigator: {}, process: undefined };
  for (const method of ["addEventListener", "removeEventListener", "dispatchEvent"])
    globals[method] = events[method].bind(events);
  const module = {};
  const scope = { ...globals, module, require: () => Y };
  scope.globalThis = new Proxy(globals, { get: (own, name) => (name in own ? own[name] : globalThis[name]) });
  scope.window = scope.globalThis;
  const source = release === "previous" ? previousSource : currentSource;
  loaders[release] ??= compileFunction(source(), Object.keys(scope), { filename: `client-${release}.js` });
  loaders[release](...Object.values(scope));
  return module.exports;
}

export class Runtime {
  /** A `cached` page waits for the back button, and gets neither timers nor messages. */
  status: "running" | "cached" | "killed" = "running";
  /** The exports of the client's modules. */
  readonly yarrow;
  readonly #clock;
  readonly #timers = new Set();
  readonly #sockets = new Set<WebSocket>();
  readonly #events = new EventTarget();
  readonly #killed = new AbortController();

  /** `clock.ms` is the time that has passed on the device. */
  constructor(clock, storageGlobals, release?: string) {
    this.#clock = clock;
    const { indexedDB, IDBKeyRange, localStorage, BroadcastChannel } = storageGlobals;
    const storage = { indexedDB, IDBKeyRange, localStorage, BroadcastChannel };
    const globals = { ...this.#time(), ...this.#network(), ...storage };
    this.yarrow = loadClient(globals, this.#events, release);
  }

  /** Runs each timer that is due once, however late it is. */
  runTimers(): void {
    for (const timer of [...this.#timers]) {
      if (this.status !== "running" || timer.dueAt > this.#clock.ms || !this.#timers.has(timer)) continue;
      if (timer.repeats) timer.dueAt = this.#clock.ms + timer.delayMs;
      else this.#timers.delete(timer);
      timer.run();
    }
  }

  emit(type, fields = {}): void {
    if (this.status === "running") this.#events.dispatchEvent(Object.assign(new Event(type), fields));
  }

  cache(): void {
    this.emit("pagehide", { persisted: true });
    this.status = "cached";
    for (const socket of this.#sockets) socket.close();
  }

  restore(): void {
    this.status = "running";
    this.emit("pageshow", { persisted: true });
  }

  kill(): void {
    this.status = "killed";
    this.#killed.abort();
    for (const socket of this.#sockets) socket.close();
  }

  #time() {
    const clock = this.#clock;
    const start =
      (repeats) =>
      (callback, delayMs = 0, ...values) => {
        const timer = { run: () => callback(...values), dueAt: clock.ms + delayMs, delayMs, repeats };
        this.#timers.add(timer);
        return timer;
      };
    const stop = (timer) => void this.#timers.delete(timer);
    return {
      setTimeout: start(false),
      setInterval: start(true),
      clearTimeout: stop,
      clearInterval: stop,
      performance: { now: () => clock.ms },
      Date: class extends Date {
        static now = () => Date.now() + clock.ms;
      },
    };
  }

  #network() {
    const { signal } = this.#killed;
    const unlessKilled = (promise) => promise.finally(() => signal.aborted && NEVER);
    const construct = (_, values) => {
      if (signal.aborted) return Object.assign(new EventTarget(), { readyState: 0, send() {}, close() {} });
      const socket = new WebSocket(...values);
      this.#sockets.add(socket);
      socket.addEventListener("close", () => this.#sockets.delete(socket));
      return socket;
    };
    return {
      WebSocket: new Proxy(WebSocket, { construct }),
      fetch: (url, init) =>
        unlessKilled(fetch(url, { ...init, signal: AbortSignal.any([signal, init?.signal ?? signal]) })),
    };
  }
}
