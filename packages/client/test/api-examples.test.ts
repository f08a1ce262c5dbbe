/** Runs the examples of the API reference against a real peer, and compares their output with their comments. */
import { join } from "node:path";
import { runInThisContext } from "node:vm";
import { expect, test } from "vitest";
import { EXAMPLES } from "../../../scripts/docs/api-examples.ts";
import { examplesOfManual } from "../../../scripts/examples.ts";
import { sweep } from "../../testing/src/rounds.ts";
import { useIndexedDb } from "../../core/test/indexed-db.ts";
import { startPeer, temporaryFolder } from "../../core/test/peers.ts";
import { startClient } from "./clients.ts";
import { authorize } from "./collection/collections.ts";

useIndexedDb();

const MODULES = {
  "@yarrow/core": () => import("../../core/src/index.ts"),
  "@yarrow/client": () => import("../src/index.ts"),
  "@yarrow/client/collection": () => import("../src/collection.ts"),
  "@yarrow/client/files": () => import("../src/files.ts"),
  "@yarrow/client/outbox": () => import("../src/outbox.ts"),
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
