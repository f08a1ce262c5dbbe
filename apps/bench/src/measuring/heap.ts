/**
 * Measures a running process's heap from outside. It forces a garbage collection through Node's inspector first, so that
 * the figure shows retained memory only.
 */
import { once } from "node:events";
import { WebSocket } from "ws";
import { within } from "../waiting.ts";

/** The `nodeOptions` for a peer that will be measured. The inspector picks a free port. */
export const INSPECTABLE = "--inspect=127.0.0.1:0";

/** A process that was started with {@link INSPECTABLE}. */
export interface Inspectable {
  readonly inspector: string | undefined;
}

interface Message {
  readonly id?: number;
  readonly method?: string;
  readonly params?: { readonly sessionId: string; readonly message: string; readonly workerInfo: { title: string } };
  readonly result?: { readonly result?: { readonly value?: unknown } };
  readonly error?: { readonly message: string };
}

const COLLECTIONS = 3;
const ANSWER_TIMEOUT_MS = 30_000;
const HEAP_AND_EXTERNAL = "(({ heapUsed, external }) => heapUsed + external)(process.memoryUsage())";
/** Compiled code and its tables grow while a process warms up, whatever the program keeps. */
const DATA = `process.getBuiltinModule("node:v8").getHeapSpaceStatistics()
  .filter(({ space_name }) => !/code|trusted/.test(space_name))
  .reduce((sum, { space_used_size }) => sum + space_used_size, process.memoryUsage().arrayBuffers)`;

/** Returns `heapUsed + external` of the main thread. */
export async function collectedBytes(subject: Inspectable): Promise<number> {
  using inspector = await Inspector.open(subject);
  return await inspector.measure(HEAP_AND_EXTERNAL);
}

/** Returns the objects and buffers of the main thread, and of the worker threads whose names match. */
export async function retainedDataBytes(subject: Inspectable, threadNames?: RegExp): Promise<number> {
  using inspector = await Inspector.open(subject);
  const threads = threadNames === undefined ? [] : await inspector.findThreads(threadNames);
  const sizes = await Promise.all([undefined, ...threads].map((thread) => inspector.measure(DATA, thread)));
  return sizes.reduce((sum, bytes) => sum + bytes);
}

class Inspector implements Disposable {
  readonly #socket: WebSocket;
  readonly #waiting = new Map<number | undefined, (answer: Message) => void>();
  /** The titles of the worker threads, by the ids of their sessions. */
  readonly #threads = new Map<string, string>();

  private constructor(socket: WebSocket) {
    this.#socket = socket.on("message", (text: Buffer) => this.#receive(JSON.parse(text.toString()) as Message));
  }

  static async open({ inspector }: Inspectable): Promise<Inspector> {
    if (inspector === undefined) throw new Error("The process was not started to be inspected.");
    const socket = new WebSocket(inspector);
    await once(socket, "open");
    return new Inspector(socket);
  }

  async findThreads(names: RegExp): Promise<string[]> {
    await this.#call("NodeWorker.enable", { waitForDebuggerOnStart: false });
    return [...this.#threads].filter(([, title]) => names.test(title)).map(([session]) => session);
  }

  /** Collects garbage in the main thread or the given one, and evaluates the expression there. */
  async measure(expression: string, thread?: string): Promise<number> {
    for (let round = 0; round < COLLECTIONS; round++) await this.#call("HeapProfiler.collectGarbage", {}, thread);
    const value = (await this.#call("Runtime.evaluate", { expression }, thread)).result?.result?.value;
    if (typeof value !== "number") throw new Error("The inspector did not answer with a figure.");
    return value;
  }

  [Symbol.dispose](): void {
    this.#socket.terminate();
  }

  async #call(method: string, params: object, thread?: string): Promise<Message> {
    const id = 1 + this.#waiting.size;
    const answered = new Promise<Message>((resolve) => this.#waiting.set(id, resolve));
    const message = JSON.stringify({ id, method, params });
    if (thread === undefined) this.#socket.send(message);
    else await this.#call("NodeWorker.sendMessageToWorker", { sessionId: thread, message });
    const answer = await within(answered, ANSWER_TIMEOUT_MS, method);
    if (answer.error !== undefined) throw new Error(`${method}: ${answer.error.message}`);
    return answer;
  }

  #receive(message: Message): void {
    const { id, method, params } = message;
    if (method === "NodeWorker.attachedToWorker") this.#threads.set(params!.sessionId, params!.workerInfo.title);
    else if (method === "NodeWorker.receivedMessageFromWorker") this.#receive(JSON.parse(params!.message) as Message);
    else this.#waiting.get(id)?.(message);
  }
}
