import { describe, expect, test } from "vitest";
import { syncedTab } from "../../integration/application.ts";
import { rootsEqual, startLine, startPeer, temporaryFolder, until } from "../../peers.ts";
import { byName } from "./receiver.ts";

const NEVER = { debounceMs: 600_000 };
const write = (peer, name, text = "text") => peer.write(name, text, { format: "text", overwrite: true });

/** A consumer that reads each document from the peer, as a store does. */
async function startStore(peer, options, before = (_name) => Promise.resolve()) {
  const rows = {};
  const store = async ({ name }) => {
    const text = (await peer.show(name)).roots.text.value;
    await before(name);
    rows[name] = text;
  };
  return { rows, consumer: await peer.consume("store", store, { ...NEVER, ...options }) };
}

describe("[HOOK7] flush", () => {
  test("delivers one document or all of them at once, including an edit that is not committed yet", async () => {
    const peer = await startPeer();
    const { rows, consumer } = await startStore(peer);
    await write(peer, "a");
    (await peer.open("b")).doc.getText("text").insert(0, "typed");
    await consumer.flush("b");
    await consumer.flush("unknown");
    expect(rows).toEqual({ b: "typed" });
    await consumer.flush();
    expect(rows).toEqual({ a: "text", b: "typed" });
  });

  test("waits for an edit that the running handler has missed, but not for endless later ones", async () => {
    const peer = await startPeer();
    const [started, release] = [Promise.withResolvers(), Promise.withResolvers()];
    let count = 0;
    const { rows, consumer } = await startStore(peer, {}, async (name) => {
      started.resolve();
      await release.promise;
      await write(peer, name, `later ${count++}`);
    });
    await write(peer, "a", "first");
    const first = consumer.flush("a");
    await started.promise;
    await write(peer, "a", "second");
    const second = consumer.flush("a");
    release.resolve();
    await Promise.all([first, second]);
    expect(rows.a).toMatch(/^later/);
    await consumer.stop();
  });

  test("rejects if the document is not delivered", async () => {
    const peer = await startPeer();
    const { consumer } = await startStore(peer, { prefix: "a" }, () => Promise.reject(new Error("no database")));
    await write(peer, "a");
    const waiting = consumer.flush().catch(({ code }) => code);
    await until(() => peer.status().consumers[0].failing === 1);
    await expect(consumer.flush("a", { timeoutMs: 1 })).rejects.toThrow("within 1 ms: a: no database");
    await expect(consumer.flush("a", { signal: AbortSignal.timeout(1) })).rejects.toMatchObject({
      name: "TimeoutError",
    });
    await expect(consumer.flush("b")).rejects.toMatchObject({ code: "YARROW_CONFIG_INVALID" });
    await consumer.stop();
    expect(await waiting).toBe("YARROW_PEER_CLOSED");
    await expect(consumer.flush()).rejects.toMatchObject({ code: "YARROW_PEER_CLOSED" });
  });
});

describe("[HOOK8] a closing peer", () => {
  test.each([undefined, { team: {} }])(
    "ends its sessions and then delivers their edits (spaces: %j)",
    async (spaces) => {
      const peer = await startPeer({ spaces });
      const tab = await syncedTab(peer, "team/a");
      // The tab reconnects during the delivery, and must be turned away again.
      const { rows } = await startStore(peer, { prefix: "team/" }, () => until(() => tab.closes.length >= 2));
      tab.text.insert(0, "last words");
      await until(() => peer.documents({ prefix: "team/" }).length === 1);
      await peer.close();
      expect([rows, tab.closes.slice(0, 2)]).toEqual([{ "team/a": "last words" }, [1012, 1012]]);
    },
  );

  test("does not wait for edits that other peers make meanwhile", async () => {
    const [stays, goes] = await startLine(2);
    const delivered = [];
    await startStore(goes, {}, async (name) => {
      delivered.push(name);
      for (const edited of ["a", "b"]) await write(stays, edited, `later ${delivered.length}`);
      await until(() => rootsEqual([stays, goes]));
    });
    await write(stays, "a");
    await until(() => rootsEqual([stays, goes]));
    await goes.close();
    expect(delivered).toEqual(["a"]);
  });

  test("delivers what its handlers write meanwhile", async () => {
    const peer = await startPeer();
    const { rows } = await startStore(peer, {}, async (name) => {
      if (name === "a") for (const edited of ["a", "b"]) await write(peer, edited, "from the handler");
    });
    await write(peer, "a");
    await peer.close();
    expect(rows).toEqual({ a: "from the handler", b: "from the handler" });
  });

  test("tries each document once, and delivers the failed one after the next start", async () => {
    const data = temporaryFolder();
    const peer = await startPeer({ data });
    const tried = [];
    const { rows } = await startStore(
      peer,
      {},
      (name) => tried.push(name) && name === "a" && Promise.reject(new Error("no")),
    );
    for (const name of ["a", "b"]) await write(peer, name);
    await peer.close();
    expect([tried.toSorted(byName), rows]).toEqual([["a", "b"], { b: "text" }]);
    const again = await startStore(await startPeer({ data }));
    await again.consumer.flush();
    expect(again.rows).toEqual({ a: "text" });
  });
});
