/**
 * The private channel between a peer and a worker thread or child process, and the child's end of it. `child.ts` is the
 * peer's end.
 *
 * `parentPort`, standard output and Node's IPC channel are not used, because `node --watch`, loaders and preloaded
 * modules write to them too.
 */
import type { Readable, Writable } from "node:stream";
import { workerData } from "node:worker_threads";
import type { MessagePort } from "node:worker_threads";
import type { CacheAccounts } from "../caches/cache-accounts.ts";

/** Every message names its job. */
export interface Envelope {
  readonly job: number;
  readonly body?: unknown;
}

export type Send<Body> = (body: Body, transfer?: readonly ArrayBuffer[]) => void;

export interface Channel {
  readonly post: Send<Envelope>;
  /** Call it once. A message that cannot be decoded is passed on as undefined. */
  readonly listen: (listener: (message: unknown) => void) => void;
}

/** The `workerData` of every thread. */
export interface ThreadData<Data = unknown> {
  readonly port: MessagePort;
  readonly data: Data;
  readonly cacheAccounts: CacheAccounts;
}

/** The child sends this job number once, when it has loaded its modules. */
export const READY = 0;

/** A child process has one pipe for each direction, because on Windows a pending read blocks writes. */
export const JOBS_DESCRIPTOR = 3;
export const ANSWERS_DESCRIPTOR = 4;

const NEWLINE = 10;

/** Reports that this child is ready, and calls `handle` for each message. The default is the channel of this thread. */
// oxlint-disable-next-line typescript/no-unnecessary-type-parameters
export function serveJobs<Request, Answer>(
  handle: (request: Request, answer: Send<Answer>, job: number) => unknown,
  channel: Channel = portChannel((workerData as ThreadData).port),
): void {
  channel.listen((message) => {
    // This ends the child, so its jobs fail instead of waiting.
    if (!isEnvelope(message)) throw new Error("received an unreadable message");
    const { job } = message;
    handle(message.body as Request, (body, transfer) => channel.post({ job, body }, transfer), job);
  });
  // Node.js loads modules without a pause, so the error of a preload that cannot listen has not been emitted yet.
  setImmediate(() => channel.post({ job: READY }));
}

export function isEnvelope(message: unknown): message is Envelope {
  return Number.isInteger((message as Envelope | null | undefined)?.job);
}

export function portChannel(port: MessagePort): Channel {
  return {
    post: (envelope, transfer = []) => port.postMessage(envelope, [...transfer]),
    listen: (listener) => void port.on("message", listener).on("messageerror", () => listener(undefined)),
  };
}

/** Sends each message as a line of JSON. A body that is a Buffer follows that line as it is. */
export function pipeChannel(input: Readable, output: Writable): Channel {
  return {
    post({ job, body }) {
      const isBinary = Buffer.isBuffer(body);
      output.write(`${JSON.stringify(isBinary ? { job, length: body.length } : { job, body })}\n`);
      if (isBinary) output.write(body);
    },
    listen(listener) {
      let chunks: Buffer[] = [];
      /** The binary body that is arriving. */
      let binary: { readonly job: number; missing: number } | undefined;
      input.on("data", (chunk: Buffer) => {
        for (let rest = chunk; ;) {
          const end = binary?.missing ?? (rest.indexOf(NEWLINE) + 1 || Infinity);
          chunks.push(rest.subarray(0, end));
          if (end > rest.length) {
            if (binary !== undefined) binary.missing -= rest.length;
            return;
          }
          const body = Buffer.concat(chunks);
          chunks = [];
          rest = rest.subarray(end);
          const message: Head | undefined = binary === undefined ? parseHead(body) : { job: binary.job, body };
          binary = message?.length === undefined ? undefined : { job: message.job, missing: message.length };
          if (binary === undefined) listener(message);
        }
      });
    },
  };
}

type Head = Envelope & { readonly length?: number };

function parseHead(line: Buffer): Head | undefined {
  try {
    const head = JSON.parse(line.toString()) as Head;
    const { length = 0 } = head;
    return isEnvelope(head) && Number.isInteger(length) && length >= 0 ? head : undefined;
  } catch {
    return undefined;
  }
}
