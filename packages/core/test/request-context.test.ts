/** A peer in a framework that keeps its current request in AsyncLocalStorage. */
import { AsyncLocalStorage } from "node:async_hooks";
import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { afterAll, expect, test } from "vitest";
import { CONNECTIONS_PER_TURN_MAX, inTurn } from "../src/base/concurrency/turns.ts";
import { connectSynced } from "./stock-client.ts";
import { startPeer, temporaryFolder, until } from "./peers.ts";

const context = new AsyncLocalStorage<string>();
afterAll(() => context.disable());

test("[HOST1] handlers never see the request that created the peer, wrote or asked for a recheck", async () => {
  const seen = {};
  const note = (hook) => void (seen[hook] ??= new Set()).add(context.getStore());
  await context.run("first request", async () => {
    const peer = await startPeer({ authorize: () => (note("authorize"), { user: "ann", access: "write" }) });
    peer.on("fact", () => note("fact"));
    await peer.consume("store", () => note("consume"), { debounceMs: 1 });
    const [reader, writer] = [await peer.open("a"), await peer.open("a")];
    reader.doc.on("update", () => note("update"));
    writer.doc.getText("body").insert(0, "x");
    await connectSynced(peer.url, "a");
    await peer.recheck();
    await until(() => "consume" in seen);
    expect(context.getStore()).toBe("first request");
  });
  const none = new Set([undefined]);
  expect(seen).toEqual({ authorize: none, fact: none, consume: none, update: none });
});

test("[HOST1] each connection of a burst keeps its own context", async () => {
  const users = Array.from({ length: 3 * CONNECTIONS_PER_TURN_MAX }, (_, at) => `user ${at}`);
  const seen = users.map((user) => new Promise((done) => context.run(user, inTurn, () => done(context.getStore()))));
  expect(await Promise.all(seen)).toEqual(users);
});

test("[HOST1] the request during which the package is loaded is forgotten too", async () => {
  const program = `const context = new (require("node:async_hooks").AsyncLocalStorage)();
    context.run("first request", () => {
      const { withoutContext } = require("../src/base/time/background.ts");
      withoutContext(() => context.enterWith("a handler"));
      console.log(JSON.stringify([withoutContext(() => context.getStore()), context.getStore()]));
    });`;
  // The second selects the older implementation, with async hooks.
  for (const flags of [[], ["--no-async-context-frame"]]) {
    const { stdout } = await promisify(execFile)(process.execPath, [...flags, "-e", program], {
      cwd: import.meta.dirname,
    });
    expect(JSON.parse(stdout)).toEqual([null, "first request"]);
  }
});

test("a module that is evaluated twice learns from the error's message how to keep its peer", async () => {
  const data = temporaryFolder();
  await startPeer({ data });
  await expect(startPeer({ data })).rejects.toThrow("() => (globalThis.peer ??= createPeer(");
});
