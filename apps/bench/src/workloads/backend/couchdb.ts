/** A CouchDB server with one public database, so that no measured request pays for checking a password. */
import { kill } from "../../servers/processes.ts";
import { launchCouchDb } from "../records/couchdb.ts";
import type { Pump } from "../records/dataset.ts";
import { waitUntil } from "../../waiting.ts";
import { BATCH, WAIT_MS, askAt } from "./server.ts";
import type { Ask, RecordServer } from "./server.ts";
import { processorMsOf } from "./usage.ts";

export async function startCouchDb(folder: string): Promise<RecordServer> {
  const { ask, askAsAdmin, url, ...running } = await launchPublicDatabase(folder);
  // The client remembers each revision, which saves CouchDB the read before a change.
  const revisions = new Map<string, string>();
  const put = async (name: string, value: object): Promise<void> => {
    const { rev } = await ask<{ rev: string }>("PUT", pathOf(name), { ...value, _rev: revisions.get(name) });
    revisions.set(name, rev);
  };
  const putAll = async (pumps: readonly Pump[], fields = {}): Promise<void> => {
    const docs = pumps.map(({ name, value }) => ({ _id: name, _rev: revisions.get(name), ...value, ...fields }));
    for (const { id, rev } of await ask<{ id: string; rev: string }[]>("POST", "/db/_bulk_docs", { docs }))
      revisions.set(id, rev);
  };
  const find = async (serial: string): Promise<string[]> =>
    (await ask<{ docs: { _id: string }[] }>("POST", "/db/_find", { selector: { serial } })).docs.map(({ _id }) => _id);
  return {
    ...running,
    name: `CouchDB ${(await ask<{ version: string }>("GET", "/")).version}`,
    create: ({ name, value }) => put(name, value),
    createAll: putAll,
    change: ({ name, value }, status) => put(name, { ...value, status }),
    changeAll: (pumps, status) => putAll(pumps, { status }),
    read: (name) => ask("GET", pathOf(name)),
    list: async () => {
      for (let count = 0, after = {}; ;) {
        const query = { include_docs: true, limit: BATCH, ...after };
        const { rows } = await ask<{ rows: { id: string }[] }>("POST", "/db/_all_docs", query);
        count += rows.length;
        if (rows.length < BATCH) return count;
        after = { start_key: rows.at(-1)!.id, skip: 1 };
      }
    },
    index: () =>
      processorMsOf([running.pid()], async () => {
        await askAsAdmin("POST", "/db/_index", { index: { fields: ["serial"] } });
        await waitUntil(() => find("").then(() => true), { timeoutMs: WAIT_MS, describe: () => "the index" });
      }),
    find,
    startSecond: async (other) => {
      const second = await launchPublicDatabase(other);
      return { ...second, fill: () => second.askAsAdmin("POST", "/_replicate", { source: url, target: second.url }) };
    },
  };
}

interface PublicDatabase extends AsyncDisposable {
  readonly ask: Ask;
  readonly askAsAdmin: Ask;
  readonly url: string;
  readonly pid: () => number;
}

export async function launchPublicDatabase(folder: string): Promise<PublicDatabase> {
  const password = crypto.randomUUID();
  const { child, port } = await launchCouchDb(folder, password);
  const askAsAdmin = askAt(port, `Basic ${btoa(`admin:${password}`)}`);
  await waitUntil(() => askAsAdmin("GET", "/_users").then(() => true), {
    timeoutMs: 120_000,
    describe: () => "CouchDB",
  });
  await askAsAdmin("PUT", "/db");
  await askAsAdmin("PUT", "/db/_security", {});
  return {
    ask: askAt(port),
    askAsAdmin,
    url: `http://127.0.0.1:${port}/db`,
    pid: () => child.pid!,
    [Symbol.asyncDispose]: () => kill(child, "SIGKILL"),
  };
}

function pathOf(name: string): string {
  return `/db/${encodeURIComponent(name)}`;
}
