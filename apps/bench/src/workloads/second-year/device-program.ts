/** The application of a till with the SQLite store. It runs as a separate process, and takes orders from `device.ts`. */
import { url as inspectorUrl } from "node:inspector";
import { fileURLToPath } from "node:url";
import type * as Connecting from "@yarrow/client";
import type * as Collections from "@yarrow/client/collection";
import type * as Outboxes from "@yarrow/client/outbox";
import type * as Sqlite from "@yarrow/client/sqlite";
import Database from "better-sqlite3";
import { importBuilt } from "../../servers/built-module.ts";

export const DEVICE_PROGRAM = fileURLToPath(import.meta.url);

export interface DeviceSettings {
  readonly url: string;
  readonly token: string;
  readonly file: string;
}

export type DeviceTask = "sale" | "selection" | "prefix" | "document" | "tab" | "nothing";

export interface Order {
  readonly task: DeviceTask;
  /** Unique, for the names that the task creates. */
  readonly id: string;
}

export type Report =
  | { readonly kind: "ready"; readonly inspector: string | undefined }
  /** `bytes` is the total that has moved to and from the store since the start. */
  | { readonly kind: "done"; readonly id: string; readonly bytes: number };

interface Watched<State> {
  readonly state: State;
  subscribe(listener: () => void): () => void;
}

const NUMBER_BYTES = 8;
const OPEN_ORDERS = { where: { status: "open" } };

/** Counts the bytes of all parameters and results. */
class CountedDatabase {
  bytes = 0;
  readonly #database: Database.Database;

  constructor(file: string) {
    this.#database = new Database(file);
  }

  readonly query: Sqlite.SqliteAdapter = (sql, parameters) => {
    const statement = this.#database.prepare<unknown[], object>(sql);
    const rows = statement.reader ? statement.all(parameters) : [];
    if (!statement.reader) statement.run(parameters);
    for (const value of [parameters, ...rows].flatMap((row): unknown[] => Object.values(row)))
      this.bytes += typeof value === "string" || value instanceof Uint8Array ? value.length : NUMBER_BYTES;
    return rows;
  };
}

if (process.argv[1] === DEVICE_PROGRAM) await run(JSON.parse(process.argv[2]!) as DeviceSettings);

async function run({ url, token, file }: DeviceSettings): Promise<void> {
  const { connect } = await importBuilt<typeof Connecting>("client", "index");
  const { collection } = await importBuilt<typeof Collections>("client", "collection");
  const { outbox } = await importBuilt<typeof Outboxes>("client", "outbox");
  const { sqliteStorage } = await importBuilt<typeof Sqlite>("client", "sqlite");
  const database = new CountedDatabase(file);
  const storage = sqliteStorage(database.query);
  const settings = { peers: [url], token, offline: "till", storage };
  const client = connect(settings);
  const orders = collection(client, "orders/", OPEN_ORDERS);
  const show = async (list: Collections.Collection): Promise<void> => {
    await until(list, ({ loaded, connection }) => loaded && connection === "connected");
    list.close();
  };
  const tasks: Record<DeviceTask, (id: string) => Promise<void>> = {
    sale: async (id) => {
      await orders.patch(`orders/${id}`, { status: "open", total: 12 }).then(orders.saved);
      await orders.patch(`orders/${id}`, { status: "paid" }).then(orders.saved);
    },
    selection: (id) => show(collection(client, "orders/", { where: { status: id } })),
    prefix: (id) => show(collection(client, `customers/${id}/`)),
    document: async (id) => {
      const note = client.open(`notes/${id}`);
      note.doc.getText("text").insert(0, `Call back about ${id}`);
      await note.saved();
      note.close();
    },
    tab: async () => {
      const other = connect(settings);
      await Promise.all([
        until(outbox(other), ({ loaded }) => loaded),
        show(collection(other, "orders/", OPEN_ORDERS)),
      ]);
      other.close();
    },
    nothing: () => Promise.resolve(),
  };
  await until(outbox(client), ({ saved }) => saved);
  await until(orders, ({ connection }) => connection === "connected");

  const report = (message: Report): void => void process.send!(message);
  process.on("disconnect", () => process.exit());
  // A task that fails ends the process, and so the benchmark.
  process.on("message", async ({ task, id }: Order) => {
    await tasks[task](id);
    await storage.idle();
    report({ kind: "done", id, bytes: database.bytes });
  });
  report({ kind: "ready", inspector: inspectorUrl() });
}

function until<State>(store: Watched<State>, holds: (state: State) => boolean): Promise<void> {
  if (holds(store.state)) return Promise.resolve();
  return new Promise((resolve) => {
    const unsubscribe = store.subscribe(() => {
      if (!holds(store.state)) return;
      queueMicrotask(() => unsubscribe());
      resolve();
    });
  });
}
