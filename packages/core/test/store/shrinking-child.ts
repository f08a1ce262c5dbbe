/** Shrinks the store in the given folder. Before each batch, it commits a log row and prints the row's sequence. */
import fs from "node:fs";
import { flushCompileCache } from "node:module";
import { append } from "@yarrow/replica/test/store-samples.ts";
import { openSqliteStore } from "../../src/store/open-store.ts";

// Node would write it at an exit, which a killed process has not.
flushCompileCache();
const store = openSqliteStore({ folder: process.argv[2] ?? "", durability: "full", now: () => 1 });
const write = store.syncs.write.bind(store.syncs);
store.syncs.write = (body) => {
  fs.writeSync(1, `${store.transaction(() => append(store, "typed", 1, 5_000, "a keystroke"))}\n`);
  return write(body);
};
await store.shrink();
store.close();
