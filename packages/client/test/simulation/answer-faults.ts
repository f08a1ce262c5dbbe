/** Faults inside a peer while it answers devices: it stops at any await of an answer, or a read or a worker job fails. */
import { AsyncLocalStorage } from "node:async_hooks";
import { Turns } from "@yarrow/core/src/documents/feed/turns.ts";
import { WorkerPool } from "@yarrow/core/src/engine/worker-pool.ts";
import { ServedRecords } from "@yarrow/core/src/features/collections/served-records.ts";
import { READ_FAILURES_MAX } from "@yarrow/core/src/features/collections/unreadable-records.ts";
import { RunningPeer } from "@yarrow/core/src/peer/peer.ts";
// It replaces the method that is wrapped here.
import "./sites.ts";

/** `close` leaves the server open, as an embedding service does. `cut` ends the connections first. `kill` is a crash. */
export const STOPS = ["close", "close", "cut", "kill"];
export const READ_FAULTS = ["read", "job", "timeout"];
/** The answers to one change seldom have more. */
export const AWAITS_MAX = 8;
export const INJECTED = "an injected failure";

const JOB_RESULTS = {
  job: { kind: "failed", detail: INJECTED },
  timeout: { kind: "failed", detail: INJECTED, exceeded: "time" },
};

/** The calls of the office meet none of these faults. */
const office = new AsyncLocalStorage();
let hold;
let failing;

export const asOffice = (work) => office.run(true, work);

/** Lets a number of awaits pass, and holds all later ones until the result is called. */
export function holdAnswers(passing: number): () => void {
  const { promise, resolve } = Promise.withResolvers<void>();
  hold = { passing, promise };
  return () => {
    hold = undefined;
    resolve();
  };
}

/** Fails the next reads, but too few for a record to count as too large. The result ends that. */
export function failReads(fault: string): () => void {
  failing = { fault, left: READ_FAILURES_MAX - 1 };
  return () => void (failing = undefined);
}

function heldAnswer(): Promise<void> | undefined {
  return hold && !office.getStore() && hold.passing-- <= 0 ? hold.promise : undefined;
}

const strikes = (fault): boolean => failing?.fault === fault && !office.getStore() && failing.left-- > 0;

function wrap(target, method, wrapper): void {
  const original = target[method];
  target[method] = function (...args) {
    return wrapper((...others) => original.apply(this, others.length > 0 ? others : args), ...args);
  };
}

const startPeer = Reflect.get(RunningPeer.prototype, "start");
RunningPeer.prototype.start = function () {
  const { kernel, features } = this.services;
  for (const parts of [kernel, features.collections, features.records])
    wrap(parts, "synced", (call) => heldAnswer()?.then(() => call()) ?? call());
  return startPeer.call(this);
};
wrap(Turns.prototype, "after", (call) => call().then(heldAnswer));
wrap(ServedRecords.prototype, "get", (call, name, form, read, bytesOf) =>
  call(name, form, () => (strikes("read") ? Promise.reject(new Error(INJECTED)) : read()), bytesOf),
);
wrap(WorkerPool.prototype, "run", async (call, job) => {
  if (job.kind !== "describe" && job.task !== "encodeState") return call();
  await heldAnswer();
  const fault = Object.keys(JOB_RESULTS).find(strikes);
  return fault ? JOB_RESULTS[fault] : call();
});
