/** One start of the application of the workload `phone`. It runs one step with the client of any built checkout. */
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { setImmediate, setTimeout } from "node:timers/promises";
import { pathToFileURL } from "node:url";

/** Tasks that run between two samples count as one, so the longest task is an upper bound. */
const SAMPLE_MS = 10;
/** The client makes four attempts in this time. */
const PHOTO_WAIT_MS = 3_000;
const OPEN_DOCUMENTS = 50;

const { checkout, file, url, token, step, count, where } = JSON.parse(process.argv[2]);
const load = (entry) => import(pathToFileURL(join(checkout, `packages/client/dist/${entry}.js`)));
const { connect } = await load("index");
const { collection } = await load("collection");
const { addFile, uploads } = await load("files");
const { outbox } = await load("outbox");
const { sqliteStorage } = await load("sqlite");

const cost = { ms: 0, longestMs: 0, statements: 0, bytesRead: 0 };
let sampledMs;

function threadMs() {
  // This call brings the kernel's count for the thread up to date.
  process.cpuUsage();
  const { user, system } = process.threadCpuUsage();
  return (user + system) / 1_000;
}

function sample() {
  const ms = threadMs() - sampledMs;
  sampledMs += ms;
  cost.ms += ms;
  cost.longestMs = Math.max(cost.longestMs, ms);
}

const database = new DatabaseSync(file);
// A phone runs SQLite in another thread, so its time does not count.
const storage = sqliteStorage(async (sql, parameters) => {
  await setImmediate();
  sample();
  const rows = database.prepare(sql).all(...parameters);
  cost.statements++;
  for (const { value } of rows) cost.bytesRead += value?.length ?? 0;
  sampledMs = threadMs();
  return rows;
});

function until(store, holds) {
  return new Promise((resolve, reject) => {
    const check = (state) => {
      if (state.storage === "failed") reject(state.storageError ?? state.error);
      else if (holds(state)) resolve();
    };
    store.subscribe(check);
    check(store.state);
  });
}

const STEPS = {
  async records(client) {
    const pumps = collection(client, "pumps/", { where });
    await until(pumps, ({ loaded }) => loaded);
    const { length } = pumps.state.records;
    if (length !== count) throw new Error(`The device has loaded ${length} of ${count} records.`);
  },
  restart: (client) => until(collection(client, "pumps/", { where }), ({ connection }) => connection === "connected"),
  async sort(client) {
    await STEPS.records(client);
    await storage.idle();
    sample();
    for (const field of Object.keys(cost)) cost[field] = 0;
    const sorted = collection(client, "pumps/", { sort: "-serial" });
    await until(sorted, ({ loaded }) => loaded);
  },
  async photo(client) {
    addFile(client, "pumps/000000", { bytes: new Uint8Array(count), type: "image/jpeg" });
    await until(uploads(client), ({ pending }) => pending[0].stored);
    await setTimeout(PHOTO_WAIT_MS);
  },
  async documents(client) {
    let left = count;
    const write = async () => {
      while (left-- > 0) {
        const note = client.open(`pumps/note-${crypto.randomUUID()}`);
        await until(note, (state) => state.storage === "ready");
        note.doc.getText("body").insert(0, "The pump runs quietly.");
        await note.saved();
        note.close();
      }
    };
    await Promise.all(Array.from({ length: OPEN_DOCUMENTS }, write));
    client.close();
  },
  start: (client) => until(outbox(client), ({ saved }) => saved),
};

// Node.js loads its HTTP client at the first request.
await fetch(`${url.replace("ws", "http")}/readyz`).catch(() => {});
sampledMs = threadMs();
setInterval(sample, SAMPLE_MS);
await STEPS[step](connect({ peers: [url], token, offline: "bench", storage }));
await storage.idle();
sample();
database.close();
process.stdout.write(JSON.stringify(cost), () => process.exit());
