/** Runs the examples of the API reference against a real peer, and compares their output with their comments. */
import { join } from "node:path";
import { runInThisContext } from "node:vm";
import { expect, test } from "vitest";
import { EXAMPLES } from "@yarrow/scripts/docs/api-examples.ts";
import { examplesOfManual } from "./examples.ts";
import { sweep } from "@yarrow/testing/rounds";
import { useIndexedDb } from "@yarrow/core/test/indexed-db.ts";
import { startPeer, temporaryFolder } from "@yarrow/core/test/peers.ts";
import { startClient } from "@yarrow/client/test/clients.ts";
import { authorize } from "@yarrow/client/test/collection/collections.ts";

useIndexedDb();

const MODULES = {
  "@yarrow/core": () => import("@yarrow/core"),
  "@yarrow/client": () => import("@yarrow/client"),
  "@yarrow/client/collection": () => import("@yarrow/client/collection"),
  "@yarrow/client/files": () => import("@yarrow/client/files"),
  "@yarrow/client/outbox": () => import("@yarrow/client/outbox"),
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
