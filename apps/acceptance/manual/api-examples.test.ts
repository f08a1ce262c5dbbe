/** Runs the examples of the API reference against a real peer, and compares their output with their comments. */
import { join } from "node:path";
import { runInThisContext } from "node:vm";
import { expect, test } from "vitest";
import { EXAMPLES } from "../../../scripts/docs/api-examples.ts";
import { examplesOfManual } from "./examples.ts";
import { sweep } from "../../../packages/testing/src/rounds.ts";
import { useIndexedDb } from "../../../packages/core/test/indexed-db.ts";
import { startPeer, temporaryFolder } from "../../../packages/core/test/peers.ts";
import { startClient } from "../../../packages/client/test/clients.ts";
import { authorize } from "../../../packages/client/test/collection/collections.ts";

useIndexedDb();

const MODULES = {
  "@yarrow/core": () => import("../../../packages/core/src/index.ts"),
  "@yarrow/client": () => import("../../../packages/client/src/index.ts"),
  "@yarrow/client/collection": () => import("../../../packages/client/src/collection.ts"),
  "@yarrow/client/files": () => import("../../../packages/client/src/files.ts"),
  "@yarrow/client/outbox": () => import("../../../packages/client/src/outbox.ts"),
};
/** A hook does nothing without a component, so it is only type-checked. */
const PROGRAMS = Object.entries(EXAMPLES).filter(([title]) => !title.startsWith("use"));

test("every example is in the reference", () => {
  const published = examplesOfManual(join(import.meta.dirname, "../../..")).map(({ code }) => code.trim());
  expect(Object.keys(EXAMPLES).filter((title) => !published.includes(EXAMPLES[title].trim()))).toEqual([]);
});

test.for(sweep(PROGRAMS))("the example of %s prints what its comments say", async ([title, code]) => {
  const peer = await startPeer({ authorize });
  const client = startClient({ peers: [peer.url], token: "ann", offline: title });
  const script = code
    .replaceAll(/^import (.*) from (".*");$/gm, "const $1 = await modules[$2]();")
    .replaceAll(/"\.\/\w+"/g, () => JSON.stringify(temporaryFolder()))
    .replaceAll("wss://sync.example", peer.url);
  const printed = [];
  const output = { log: (value) => printed.push(value) };
  // In the inner block, an example can declare its own client.
  await runInThisContext(`async (modules, peer, client, console) => {{${script}\n}}`)(MODULES, peer, client, output);
  const comments = [...code.matchAll(/console\.log\(.*\); \/\/ (.*)/g)];
  expect(printed).toEqual(comments.map(([, value]) => runInThisContext(`(${value})`)));
});
