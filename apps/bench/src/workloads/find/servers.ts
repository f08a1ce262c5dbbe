/** Yarrow and CouchDB behind one interface. Both take the same conditions. */
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { launchPublicDatabase } from "../backend/couchdb.ts";
import { WAIT_MS, askAt } from "../backend/server.ts";
import { PeerProcess, freePort } from "../../servers/processes.ts";
import { waitUntil } from "../../waiting.ts";

export interface Item {
  readonly name: string;
  readonly value: { readonly price: number; readonly barcodes: readonly string[]; readonly title: string };
}

export interface Question {
  readonly where: { readonly price?: object; readonly barcodes?: { readonly $all: readonly [string] } };
  readonly isSorted: boolean;
  /** The cursor of the previous page. */
  readonly after?: string;
}

export interface FindServer extends AsyncDisposable {
  readonly name: string;
  readonly pid: number;
  /** Resolves when the items are written, and can be found. */
  write(items: readonly Item[]): Promise<void>;
  delete(items: readonly Item[]): Promise<unknown>;
  page(question: Question, limit: number): Promise<{ readonly count: number; readonly next: string }>;
}

export const PREFIX = "items/";

export async function startYarrow(data: string, hasIndexes = true): Promise<FindServer> {
  const [port, adminPort] = [await freePort(), await freePort()];
  const indexes = hasIndexes ? ["--index", "price", "--index", "barcodes"] : [];
  const peer = await PeerProcess.start({
    data,
    port,
    words: ["--admin", `127.0.0.1:${adminPort}`, "--query", ...indexes],
  });
  const ask = askAt(adminPort, `Bearer ${(await readFile(join(data, "admin.token"), "utf8")).trim()}`);
  const find = (body: object) =>
    ask<{ records: unknown[]; next: string }>("POST", `/records/find?prefix=${PREFIX}`, { timeoutMs: 60_000, ...body });
  const writeAndIndex = async (records: readonly object[]): Promise<void> => {
    await ask("POST", "/records", { records });
    // The peer defers indexing until a query needs it. This one needs all of it, and costs nothing else.
    await ask("POST", "/query", { sql: "SELECT 1", timeoutMs: 60_000 });
  };
  return {
    name: "Yarrow",
    pid: peer.pid,
    write: writeAndIndex,
    delete: (items) => writeAndIndex(items.map(({ name }) => ({ name, delete: true }))),
    page: async ({ where, isSorted, after }, limit) => {
      const { records, next } = await find({ where, limit, after, ...(isSorted && { sort: "price" }) });
      return { count: records.length, next };
    },
    [Symbol.asyncDispose]: () => peer.kill(),
  };
}

/** Mango has no index on the elements of an array, so a view answers that question, as CouchDB's manual advises. */
export async function startCouchDb(folder: string): Promise<FindServer> {
  const { ask, askAsAdmin, pid, ...running } = await launchPublicDatabase(folder);
  const map = "function (doc) { doc.barcodes.forEach(function (code) { emit(code); }); }";
  await askAsAdmin("POST", "/db/_index", { index: { fields: ["price"] } });
  await askAsAdmin("PUT", "/db/_design/items", { views: { barcodes: { map } } });
  const revisions = new Map<string, string>();
  const save = async (items: readonly Item[], more: object): Promise<void> => {
    const docs = items.map(({ name, value }) => ({ _id: name, _rev: revisions.get(name), ...value, ...more }));
    for (const { id, rev } of await ask<{ id: string; rev: string }[]>("POST", "/db/_bulk_docs", { docs }))
      revisions.set(id, rev);
  };
  const page: FindServer["page"] = async ({ where, after }, limit) => {
    if (where.barcodes !== undefined) {
      const query = { key: where.barcodes.$all[0], include_docs: true, limit };
      return {
        count: (await ask<{ rows: unknown[] }>("POST", "/db/_design/items/_view/barcodes", query)).rows.length,
        next: "",
      };
    }
    const query = { selector: where, sort: ["price"], limit, bookmark: after };
    const { docs, bookmark } = await ask<{ docs: unknown[]; bookmark: string }>("POST", "/db/_find", query);
    return { count: docs.length, next: bookmark };
  };
  const isIndexed = async (): Promise<boolean> => {
    for (const where of [{}, { barcodes: { $all: [""] } }] as const) await page({ where, isSorted: true }, 1);
    return true;
  };
  return {
    name: `CouchDB ${(await ask<{ version: string }>("GET", "/")).version}`,
    pid: pid(),
    write: async (items) => {
      await save(items, {});
      await waitUntil(isIndexed, { timeoutMs: WAIT_MS, describe: () => "the indexes" });
    },
    delete: (items) => save(items, { _deleted: true }),
    page,
    [Symbol.asyncDispose]: running[Symbol.asyncDispose],
  };
}
