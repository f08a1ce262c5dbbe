/** What the benchmark needs of a server, and the HTTP client that all servers are measured with. */
import { Agent, request } from "node:http";
import type { IncomingMessage } from "node:http";
import { text } from "node:stream/consumers";
import type { Pump } from "../records/dataset.ts";

export interface RecordServer extends AsyncDisposable {
  readonly name: string;
  readonly pid: () => number;
  create(pump: Pump): Promise<unknown>;
  createAll(pumps: readonly Pump[]): Promise<unknown>;
  change(pump: Pump, status: string): Promise<unknown>;
  changeAll(pumps: readonly Pump[], status: string): Promise<unknown>;
  read(name: string): Promise<Pump["value"]>;
  /** Reads all records with their values, and counts them. */
  list(): Promise<number>;
  /** Builds an index on `serial`, and resolves to the processor time that this took in ms. */
  index(): Promise<number>;
  /** The names of the records that have this `serial`. */
  find(serial: string): Promise<string[]>;
  /** Starts an empty server. `fill` resolves when it has all records of this one. */
  startSecond(folder: string): Promise<AsyncDisposable & { readonly pid: () => number; fill(): Promise<unknown> }>;
}

/** Sends and receives JSON. Rejects unless the whole request has succeeded. */
export type Ask = <Answer>(method: string, path: string, body?: object) => Promise<Answer>;

/** The same for any type of content. */
export type Send = (method: string, path: string, body?: string | Uint8Array, type?: string) => Promise<string>;

export const CONNECTIONS = 16;
/** Records in a bulk request or a page. */
export const BATCH = 1_000;
export const WAIT_MS = 900_000;

/** It drops idle connections before a server does. */
const keptConnections = new Agent({ keepAlive: true, maxSockets: CONNECTIONS, timeout: 2_000 });

export function askAt(port: number, authorization?: string): Ask {
  const send = sendTo(port, authorization);
  return async <Answer>(method: string, path: string, body?: object) => {
    const answer =
      body instanceof Uint8Array
        ? send(method, path, body, "application/octet-stream")
        : send(method, path, JSON.stringify(body));
    return JSON.parse(await answer) as Answer;
  };
}

export function sendTo(port: number, authorization?: string, agent = keptConnections): Send {
  return async (method, path, body, type = "application/json") => {
    const headers = { "content-type": type, ...(authorization && { authorization }) };
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      request({ host: "127.0.0.1", port, method, path, headers, agent }, resolve).on("error", reject).end(body);
    });
    const answer = await text(response);
    if (response.statusCode === 200 || response.statusCode === 201) return answer;
    throw new Error(`${method} ${path} was answered with ${response.statusCode}: ${answer.slice(0, 500)}`);
  };
}

/** Keeps one request under way on each connection. */
export async function onAllConnections<Item>(
  items: Iterable<Item>,
  send: (item: Item) => Promise<unknown>,
): Promise<void> {
  const waiting = [...items].values();
  const work = async (): Promise<void> => {
    for (const item of waiting) await send(item);
  };
  await Promise.all(Array.from({ length: CONNECTIONS }, work));
}
