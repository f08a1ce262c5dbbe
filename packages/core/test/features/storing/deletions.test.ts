import { once } from "node:events";
import { connect, createServer } from "node:net";
import { describe, expect, onTestFinished, test } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { openTab, syncedTab } from "../../integration/application.ts";
import { settle, startPeer, until } from "../../peers.ts";
import { Table, plain, problemsOf, textOf, type, versionsOf, withText, yjs } from "./table.ts";

async function start(options) {
  const table = new Table();
  table.set("page", yjs(withText("Secret")));
  const peer = await table.startPeer(options);
  await peer.show("page");
  await settle(peer);
  table.requests.length = 0;
  return { table, peer };
}

describe.each(["delete", "erase"])("[ROW6] after %s", (call) => {
  test("the row goes once, and is loaded when it returns", async () => {
    const { table, peer } = await start();
    const row = table.rows.get("page");
    await peer.consume("other", () => {}, { debounceMs: 0 });
    await peer[call]("page");
    await peer.flush("page");
    expect([table.calls, table.rows.size]).toEqual([[`${call} page`], 0]);
    table.rows.set("page", row);
    await peer.flush("page");
    // A new member of the group that finds no other delivers every document.
    const plainPeer = await startPeer({ peers: [peer.url] });
    await settle(peer, plainPeer);
    await peer.close();
    const next = await table.startPeer({ peers: [plainPeer.url] });
    await settle(plainPeer, next);
    expect(table.calls).toEqual([`${call} page`]);
    await type(next, " again");
    await next.flush("page");
    expect(table.text()).toBe("Secret again");
  });

  test("the deletion comes first if the name is in use again, and the old row never wins", async () => {
    const { table, peer } = await start();
    table.set("page", plain("Rewritten secret"));
    await peer[call]("page");
    await type(peer, "Fresh");
    await peer.flush("page");
    expect(table.calls).toEqual([`${call} page`, "store page"]);
    expect([table.text(), await textOf(peer), await versionsOf(peer)]).toEqual(["Fresh", "Fresh", []]);
  });

  test("a row that remains blocks the name, and is reported", LONG, async () => {
    const table = new Table();
    table.set("page", yjs(withText("Secret")));
    const peer = await table.startPeer({
      store: (request) => request.type === "document.store" && table.store(request),
    });
    await peer.show("page");
    await peer[call]("page");
    await type(peer, "Fresh");
    await until(() => /page: .*its row remains/.test(problemsOf(peer)));
    expect([table.text(), await textOf(peer)]).toEqual(["Secret", "Fresh"]);
  });

  test("a row that has returned goes again, also if it has not been loaded since", async () => {
    const { table, peer } = await start();
    for (const text of ["Returned", "Returned again"]) {
      await peer[call]("page");
      await peer.flush("page");
      expect(table.rows.size).toBe(0);
      table.set("page", plain(text));
    }
    expect(table.calls).toEqual([`${call} page`, `${call} page`]);
  });

  test("a refused row is not removed", async () => {
    const { table, peer } = await start();
    table.set("page", { refusal: "In the trash." });
    await peer[call]("page");
    await peer.flush("page");
    expect(table.calls).toEqual([]);
  });
});

test("[ROW6] a flush of a deletion waits until a slow peer will not remove a new row", LONG, async () => {
  const { table, peer } = await start();
  const gate = Promise.withResolvers();
  let isHeld = false;
  const proxy = createServer((near) => {
    const far = connect(Number(new URL(peer.url).port), "127.0.0.1");
    for (const side of [near, far])
      side.on("error", () => {}).on("close", () => [near, far].map((one) => one.destroy()));
    near.pipe(far);
    let earlier;
    far.on(
      "data",
      (bytes) => void (earlier = Promise.all([earlier, isHeld && gate.promise]).then(() => near.write(bytes))),
    );
  }).listen(0, "127.0.0.1");
  onTestFinished(() => proxy.close());
  await once(proxy, "listening");
  const slow = await startPeer({ peers: [`ws://127.0.0.1:${proxy.address().port}`] });
  await settle(peer, slow);
  isHeld = true;
  await peer.erase("page");
  await until(() => table.rows.size === 0 && peer.status().consumers[0].waiting === 0);
  await expect(peer.flush("page", { timeoutMs: 500 })).rejects.toMatchObject({ code: "YARROW_TIMEOUT" });
  gate.resolve();
  await expect(peer.flush("page")).resolves.toBeUndefined();
});

describe("[ROW6] erased content", () => {
  test("does not return from a tab when an earlier state of the row is restored", async () => {
    const { table, peer } = await start();
    const tab = await syncedTab(peer, "page");
    tab.text.insert(0, "No ");
    await until(async () => (await textOf(peer)) === "No Secret");
    await peer.flush("page");
    const clean = table.bytes();
    tab.text.insert(0, "Password. ");
    await until(async () => (await textOf(peer)).startsWith("Password"));
    tab.provider.destroy();
    await peer.erase("page");
    await peer.flush("page");
    table.set("page", yjs(clean));
    const stale = openTab(peer, "page", { doc: tab.doc });
    await until(() => stale.closes.includes(4404));
    await peer.flush("page");
    expect([table.text(), await textOf(peer)]).toEqual(["No Secret", "No Secret"]);
  });

  test("does not win when a stale server stores it over a new document", async () => {
    const { table, peer } = await start();
    const stale = table.bytes();
    await peer.erase("page");
    await peer.flush("page");
    await type(peer, "Fresh");
    await settle(peer);
    table.set("page", yjs(stale));
    await expect(peer.flush("page")).rejects.toThrow(/content that was erased/);
    expect([await textOf(peer), await versionsOf(peer)]).toEqual(["Fresh", []]);
  });

  test("is removed again if a cut-off peer has stored it afterwards", async () => {
    const { table, peer } = await start();
    const other = await table.startPeer({ peers: [peer.url] });
    await settle(peer, other);
    await peer.pauseLinks(true);
    await peer.erase("page");
    await peer.flush("page");
    await other.flush("page");
    expect(table.text()).toBe("Secret");
    await peer.pauseLinks(false);
    await settle(peer, other);
    expect(table.text()).toBeUndefined();
  });

  test("[ROW14] is removed from a blank row, although another peer has handled the erasure since", async () => {
    const { table, peer } = await start();
    const other = await table.startPeer({ peers: [peer.url] });
    await settle(peer, other);
    await other.pauseLinks(true);
    await peer.erase("page");
    table.set("page", { format: "empty" });
    await type(other, " plan");
    await other.flush("page");
    await settle(other);
    expect(table.text()).toBe("Secret plan");
    await other.pauseLinks(false);
    await until(() => other.status().root === peer.status().root);
    await peer.flush("page");
    await settle(peer, other);
    expect(table.text()).toBeUndefined();
  });
});

describe("[ROW6] a rename", () => {
  test("stores the new name first, with the edits that another server left in the old row", async () => {
    const { table, peer } = await start();
    table.set("page", yjs(withText(" plan", table.bytes())));
    await peer.rename("page", "moved");
    await peer.flush("page");
    expect(table.calls.slice(table.calls.indexOf("delete page"))).toEqual(["delete page"]);
    expect([...table.rows.keys(), table.text("moved")]).toEqual(["moved", "Secret plan"]);
  });

  test("keeps a rewrite of the old row as a version", async () => {
    const { table, peer } = await start();
    table.set("page", plain("Rewritten"));
    await peer.rename("page", "between");
    await peer.rename("between", "moved");
    await peer.flush("page");
    expect([table.text("moved"), await versionsOf(peer, "moved")]).toEqual(["Secret", ["Rewritten"]]);
    await peer.restoreVersion("moved", (await peer.versions("moved"))[0].id);
    expect(await textOf(peer, "moved")).toBe("Rewritten");
  });

  test("keeps the old row while the new one is refused", LONG, async () => {
    const { table, peer } = await start();
    // The rename itself needs the first load of the new name.
    table.afterLoad = ({ name }) => name === "moved" && table.set("moved", { refusal: "No such page." });
    await peer.rename("page", "moved");
    await until(() => /page: .*the new name is not stored yet/.test(problemsOf(peer)));
    expect([table.text(), table.calls]).toEqual(["Secret", []]);
  });

  test("of two documents into each other's names ends with both rows", async () => {
    const { table, peer } = await start();
    await type(peer, "Public", "other");
    await settle(peer);
    await peer.rename("page", "between");
    await peer.rename("other", "page");
    await peer.rename("between", "other");
    await settle(peer);
    expect([table.text(), table.text("other"), table.rows.size]).toEqual(["Public", "Secret", 2]);
  });
});
