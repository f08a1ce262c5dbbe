/** Renames, deletions and erasures that meet edits, versions and authors from another site. */
import { describe, expect, it, vi } from "vitest";
import * as Y from "yjs";
import { LONG } from "@yarrow/testing/rounds";
import { LedgerWriter } from "../../../src/features/authors/ledger-writer.ts";
import { exportStates } from "../../../src/backup/export-documents.ts";
import { showArchived } from "../../../src/archive/show-archived.ts";
import { WorkerPool } from "../../../src/engine/worker-pool.ts";
import { Finisher } from "../../../src/features/lineage/finisher.ts";
import { ArrivalTimes } from "../../../src/features/history/arrival-times.ts";
import { plan } from "../../../src/features/lineage/plan.ts";
import { SqliteStore } from "../../../src/store/sqlite-store.ts";
import { startTenants, write } from "../../http/prefix-tenants.ts";
import { settle, startLine, startPeer, temporaryFolder, until } from "../../peers.ts";
import { append, byName, call, cut, edit, filesWith, synced, tab, textOf } from "../versions/helpers.ts";

const namesOf = (peer) => peer.documents().map(({ name }) => name);
const labelsOf = async (peer, name) => (await peer.versions(name)).map(({ label }) => label).sort();
const authorsOf = async (peer, name, options?) =>
  (await peer.authors(name, options)).runs.map(({ text, by }) => [text, by]);
const problemsOf = (peer) => peer.status().problems.map(({ part }) => part);

function updateOf(text, clientID) {
  const doc = Object.assign(new Y.Doc(), { clientID });
  doc.getText("body").insert(0, text);
  return Y.encodeStateAsUpdate(doc);
}

/** Two sites that both have the document "a", and are then cut off from each other. */
async function startApart(options = {}, prepare?) {
  const folders = [temporaryFolder(), temporaryFolder()];
  const here = await startPeer({ cluster: "test", authors: true, ...options, data: folders[0] });
  const there = await startPeer({ cluster: "test", authors: true, peers: [here.url], ...options, data: folders[1] });
  await append(here, "a", "base", "ann");
  const prepared = await prepare?.(here);
  await synced(here, there);
  await cut(there);
  const heal = async () => {
    await there.pauseLinks(false);
    await synced(here, there);
  };
  return { here, there, heal, folders, prepared };
}

describe("a rename", () => {
  it("[LIN1] succeeds and reports a problem if the author records of the new name cannot be written", async () => {
    const peer = await startPeer({ authors: true });
    await append(peer, "a", "text", "ann");
    await settle(peer);
    expect(await authorsOf(peer, "a")).toEqual([["text", "ann"]]);
    await peer.saveVersion("a", { label: "saved" });
    vi.spyOn(LedgerWriter.prototype, "append").mockResolvedValue(undefined);
    await peer.rename("a", "b");
    expect([namesOf(peer), await textOf(peer, "b"), await labelsOf(peer, "b")]).toEqual([["b"], "text", ["saved"]]);
    expect(problemsOf(peer)).toContain("authors");
  });

  it(
    "[LIN1] forwards edits, deletions, versions and authors from a disconnected site along a chain",
    LONG,
    async () => {
      const { here, there, heal } = await startApart();
      await append(there, "a", " late", "bob");
      await edit(there, "a", (body) => body.delete(0, 1));
      await there.saveVersion("a", { label: "there" });
      await here.rename("a", "b");
      await here.rename("b", "c");
      await append(here, "a", "another document");
      await heal();
      for (const peer of [here, there]) {
        expect(await authorsOf(peer, "c")).toEqual([
          ["ase", "ann"],
          [" late", "bob"],
        ]);
        expect(await Promise.all(["a", "b", "c"].map((name) => labelsOf(peer, name)))).toEqual([[], [], ["there"]]);
        expect([await textOf(peer, "a"), await peer.conflicts()]).toEqual(["another document", []]);
      }
    },
  );

  it("[LIN1] does not bring back a version that the other site removed", LONG, async () => {
    const { here, there, heal, prepared } = await startApart({}, (peer) => peer.saveVersion("a", { label: "secret" }));
    await there.removeVersion("a", prepared.id);
    await here.rename("a", "b");
    expect(await labelsOf(here, "b")).toEqual(["secret"]);
    await heal();
    for (const peer of [here, there]) expect(await labelsOf(peer, "b")).toEqual([]);
  });

  it("[LIN1] applies the removal of a version that an import brings under the old name", async () => {
    const [data, renaming] = [temporaryFolder(), await startPeer()];
    const removing = await startPeer({ data });
    const transfer = async () => {
      for (const { name, state } of exportStates(data)) await renaming.importState(name, state);
    };
    await append(removing, "a", "text");
    const { id } = await removing.saveVersion("a", { label: "secret" });
    await transfer();
    await renaming.rename("a", "b");
    expect(await labelsOf(renaming, "b")).toEqual(["secret"]);
    await removing.removeVersion("a", id);
    await transfer();
    await settle(renaming);
    expect(await labelsOf(renaming, "b")).toEqual([]);
  });

  it("[LIN1] reads no more for the tenth name of a document than for the second", async () => {
    const stores = vi.spyOn(SqliteStore.prototype, "recordBoot");
    const peer = await startPeer();
    await append(peer, "0", "text");
    await peer.saveVersion("0", { label: "first" });
    const [store] = stores.mock.contexts;
    const reads = vi.spyOn(store, "listDocuments");
    const counts = [];
    for (let step = 1; step < 10; step++) {
      await peer.rename(String(step - 1), String(step));
      reads.mockClear();
      plan(store, String(step), { doneThrough: 0, isOverdue: false });
      counts.push(reads.mock.calls.length);
    }
    expect(counts.at(-1)).toBe(counts[0]);
  });

  it("[LIN1] reads the last state of a large document once", async () => {
    const peer = await startPeer({ authors: true });
    await append(peer, "a", "x".repeat(70_000), "ann");
    const jobs = vi.spyOn(WorkerPool.prototype, "run");
    await peer.rename("a", "b");
    const plans = jobs.mock.calls.map(([job]) => job).filter(({ task, name }) => task === "plan" && name === "a");
    const [first, ...later] = plans.map(({ args: [{ doneThrough }] }) => doneThrough);
    expect(Math.min(...later)).toBeGreaterThan(first);
    expect(later).not.toEqual([]);
  });

  it("[LIN1] does not read a deleted document again when its name is reused", async () => {
    const peer = await startPeer();
    await append(peer, "a", "Old", "ann");
    await peer.delete("a");
    const due = vi.spyOn(Finisher.prototype, "dueAfter");
    await append(peer, "a", "New", "ann");
    expect(due).toHaveBeenCalled();
    expect(due.mock.results.flatMap(({ value }) => value)).toEqual([]);
  });

  it("[LIN2] in a circle at two sites leaves one document, with its version", LONG, async () => {
    const { here, there, heal } = await startApart({}, (peer) => peer.saveVersion("a", { label: "first" }));
    for (const [from, to] of ["ab", "bc"]) await here.rename(from, to);
    for (const [from, to] of ["ac", "cb"]) await there.rename(from, to);
    await append(here, "c", " here", "bob");
    await heal();
    for (const peer of [here, there]) {
      expect(await labelsOf(peer, "b")).toEqual(["first"]);
      expect(await textOf(peer, "b")).toBe("base here");
      expect(namesOf(peer)).toEqual(["b"]);
    }
  });

  it("[LIN2] back to a former name by two routes has the text once", async () => {
    const { here, there, heal } = await startApart({}, async (peer) => {
      for (const [from, to] of ["ab", "ba"]) await peer.rename(from, to);
    });
    await here.rename("a", "b");
    for (const [from, to] of ["ac", "cb"]) await there.rename(from, to);
    await heal();
    expect([namesOf(here), await authorsOf(here, "b")]).toEqual([["b"], [["base", "ann"]]]);
  });

  it("[LIN2] to different names gives both documents the edits from before it", async () => {
    const { here, there, heal } = await startApart();
    await append(there, "a", " late");
    await here.rename("a", "b");
    await there.rename("a", "c");
    await heal();
    expect(await Promise.all([textOf(here, "b"), textOf(here, "c")])).toEqual(["base late", "base late"]);
  });

  it("[LIN6] tells an editor the new name, only if the user may read it and the copy belongs to it", async () => {
    const { peer, ask } = await startTenants();
    await peer.importUpdate("a", updateOf("deleted", 1));
    await peer.delete("a");
    await peer.importUpdate("a", updateOf("renamed", 2));
    const to = async (query, rights = { "*": "read" }) =>
      (await (await ask("GET", `/rename/a${query}`, rights)).json()).to;
    expect(await to("")).toBe(null);
    for (const [from, target] of ["ab", "bc"]) await peer.rename(from, target);
    expect([await to(""), await to("?clients=9,2"), await to("?clients=1")]).toEqual(["c", "c", null]);
    expect(await to("", { a: "read", b: "read" })).toBe(null);
    await write(peer, "a", "next");
    await peer.delete("a");
    expect([await to(""), await to("?clients=2")]).toEqual([null, "c"]);
    expect((await ask("GET", "/rename/a", { c: "read" })).status).toBe(403);
    expect((await ask("GET", "/rename/a?clients=x", { a: "read" })).status).toBe(400);
  });

  it("[LIN6] is pending for a copy until the peer has seen the end of its document", async () => {
    const peer = await startPeer();
    const isPending = async (...clients) => (await peer.renamedTo("a", { clients })).pending;
    expect([await isPending(), await isPending(1)]).toEqual([false, true]);
    await peer.importUpdate("a", updateOf("first", 1));
    expect(await isPending(1)).toBe(true);
    await peer.delete("a");
    expect([await isPending(1), await isPending(9, 1), await isPending(2)]).toEqual([false, false, true]);
    await peer.importUpdate("a", updateOf("second", 2));
    expect([await isPending(1), await isPending(2)]).toEqual([false, true]);
  });

  it("[LIN7] does not take the versions of a name past their limit", LONG, async () => {
    const peer = await startPeer();
    for (const name of ["a", "b"]) {
      await append(peer, name, name);
      await Promise.all(Array.from({ length: 51 }, () => peer.saveVersion(name, { label: name })));
    }
    await peer.delete("b");
    await expect(peer.rename("a", "b")).rejects.toMatchObject({ code: "YARROW_VERSION_LIMIT" });
    expect(namesOf(peer)).toEqual(["a"]);
  });
});

describe("a deletion", () => {
  it("[LIN3] keeps the edits that it had not seen, and every peer lists, reports and restores them", async () => {
    const { here, there, heal } = await startApart({ authorize: byName, insecureLinks: true });
    const events = [];
    for (const peer of [here, there]) peer.on("conflict", ({ name }) => events.push(name));
    await append(there, "a", " late", "bob");
    await here.delete("a");
    await heal();
    const [kept] = await here.versions("a");
    const conflicts = [{ name: "a", kind: "deleted", text: " late", version: kept.id }];
    expect([kept.kept, namesOf(here)]).toEqual([true, []]);
    expect(await here.conflicts()).toMatchObject(conflicts);
    expect((await call(there, "GET", "/conflicts")).json).toMatchObject({ conflicts, next: null });
    expect(events).toHaveLength(2);
    expect([await here.conflicts({ prefix: "b" }), await here.conflicts({ after: "a" })]).toEqual([[], []]);
    expect(await authorsOf(here, "a", { version: kept.id })).toEqual([
      ["base", "ann"],
      [" late", "bob"],
    ]);
    await here.restoreVersion("a", kept.id);
    await here.removeVersion("a", kept.id);
    await synced(here, there);
    expect([await textOf(there, "a"), await there.conflicts(), events]).toEqual(["base late", [], ["a", "a"]]);
  });

  it("[LIN90] keeps only the edits that it had not seen if the fence has no room for its marks", LONG, async () => {
    const fence = Array.from({ length: 100_000 }, (_, n) => 2 ** 31 + n);
    const { here, there, heal } = await startApart({ authors: false }, (peer) =>
      peer.importState("full", { incarnation: 3, fence, update: updateOf("base", 7) }),
    );
    await append(there, "full", " late");
    await here.delete("full");
    await heal();
    expect(await here.conflicts()).not.toEqual([]);
    const versions = await here.versions("full");
    const opened = await Promise.all(versions.map(({ id }) => here.openVersion("full", id)));
    expect(opened.map(({ roots }) => roots.body.value)).toEqual(["base late"]);
    // A rename waits until the work on its source is finished.
    await append(there, "full", "again");
    await there.rename("full", "other");
  });

  it.each(["before", "after"])(
    "[LIN3] takes back its conflict when a third site's rename arrives, which came %s the edit",
    async (order) => {
      const { here: typist, there: deleter, heal } = await startApart();
      const renamer = await startPeer({ cluster: "test", authors: true, peers: [typist.url] });
      if (order === "after") await append(typist, "a", " late", "bob");
      await synced(typist, renamer);
      await cut(renamer);
      if (order === "before") await append(typist, "a", " late", "bob");
      await renamer.rename("a", "b");
      await deleter.delete("a");
      await heal();
      expect(await typist.conflicts()).toMatchObject([{ name: "a", text: " late" }]);
      await renamer.pauseLinks(false);
      await settle(typist, deleter, renamer);
      for (const peer of [typist, deleter, renamer]) {
        expect(await textOf(peer, "b")).toBe("base late");
        expect(await peer.conflicts()).toEqual([]);
        expect(await peer.versions("b")).toEqual([]);
      }
    },
  );

  it("[LIN3] keeps nothing if the other site had less, or had only deleted text", async () => {
    const { here, there, heal } = await startApart({}, (peer) => append(peer, "witness", "x"));
    await edit(there, "a", (body) => body.delete(0, 1));
    await append(here, "a", " more");
    await here.delete("a");
    await append(there, "witness", "y");
    await here.delete("witness");
    await heal();
    expect((await here.conflicts()).map(({ name }) => name)).toEqual(["witness"]);
    expect(await there.versions("a")).toEqual([]);
  });

  it(
    "[LIN3] holds edits past the history window, and says so, while the versions are at their limit",
    LONG,
    async () => {
      const options = { authors: false, historyMs: 1, limits: { sweepIntervalMs: 10 } };
      const { here, there, prepared } = await startApart(options, (peer) =>
        Promise.all(Array.from({ length: 100 }, () => peer.saveVersion("a", { label: "full" }))),
      );
      await append(there, "a", " late");
      await here.delete("a");
      await there.pauseLinks(false);
      await until(() => problemsOf(there).includes("unsaved"));
      await here.removeVersion("a", prepared[0].id);
      await settle(here, there);
      expect(await here.conflicts()).toHaveLength(1);
      expect(problemsOf(there)).not.toContain("unsaved");
      expect((await here.openVersion("a", (await here.conflicts())[0].version)).roots.body.value).toBe("base late");
    },
  );

  it("[LIN3] keeps edits even if the history is pruned in the step that commits the deletion", LONG, async () => {
    const { here, there, heal } = await startApart({ authors: false, historyMs: 1, limits: { sweepIntervalMs: 1 } });
    await append(there, "a", " late");
    await here.delete("a");
    // The step is so slow that everything in it is already past the window.
    vi.spyOn(ArrivalTimes.prototype, "olderThan").mockImplementation(() => Date.now() + 60_000);
    await heal();
    expect(await here.conflicts()).toHaveLength(1);
    expect((await here.openVersion("a", (await here.conflicts())[0].version)).roots.body.value).toBe("base late");
  });

  it("[LIN3] is not undone by a stale tab's next keystroke or deletion", async () => {
    const peer = await startPeer();
    await append(peer, "a", "text");
    const { update } = await peer.show("a");
    await peer.delete("a");
    for (const change of [(body) => body.insert(2, "y"), (body) => body.delete(0, 1)]) {
      const stale = new Y.Doc();
      Y.applyUpdate(stale, update);
      const changed = new Promise((resolve) => stale.once("update", resolve));
      change(stale.getText("body"));
      await expect(peer.importUpdate("a", await changed)).rejects.toMatchObject({ code: "YARROW_DOCUMENT_DELETED" });
    }
    expect(namesOf(peer)).toEqual([]);
  });
});

describe("an update that waits for its base", () => {
  /** Returns the updates that append each word to the peer's document "a". Each depends on the one before. */
  async function typeOffline(peer, ...words) {
    const doc = new Y.Doc();
    Y.applyUpdate(doc, (await peer.show("a"))?.update ?? Uint8Array.of(0, 0));
    const updates = [];
    doc.on("update", (update) => updates.push(update));
    for (const word of words) doc.getText("body").insert(doc.getText("body").length, word);
    return updates;
  }
  const keptTexts = async (peer) =>
    Promise.all(
      (await peer.conflicts()).map(async ({ name, id }) => (await peer.openVersion(name, id)).roots.body?.value),
    );

  it("[LIN8] follows renames, also back to a former name, and is applied when the base arrives", async () => {
    const peer = await startPeer({ authors: true });
    await append(peer, "a", "base", "ann");
    const [first, second] = await typeOffline(peer, " first", " second");
    await peer.importUpdate("a", second, { principal: "bob" });
    for (const [from, to] of ["ab", "ba", "ac"]) await peer.rename(from, to);
    await peer.importUpdate("c", first, { principal: "ann" });
    expect(await authorsOf(peer, "c")).toEqual([
      ["base first", "ann"],
      [" second", "bob"],
    ]);
  });

  it.each([
    ["rename", (peer) => peer.rename("a", "b"), "base first second", []],
    ["deletion", (peer) => peer.delete("a"), "", ["base first second"]],
    ["rename and deletion", (peer) => peer.rename("a", "b").then(() => peer.delete("b")), "", ["base first second"]],
  ])("[LIN8] joins a base that only the site of the %s had", async (_what, end, renamed, kept) => {
    const { here, there, heal } = await startApart();
    const [first, second] = await typeOffline(here, " first", " second");
    await here.importUpdate("a", first);
    await there.importUpdate("a", second);
    await end(here);
    await heal();
    for (const peer of [here, there]) expect([await textOf(peer, "b"), await keptTexts(peer)]).toEqual([renamed, kept]);
  });

  it("[LIN8] is kept with its bytes if no peer has the base, until an erasure", async () => {
    const data = temporaryFolder();
    const peer = await startPeer({ data });
    const [first, second] = await typeOffline(peer, "first", " TOPSECRET");
    await peer.importUpdate("a", second);
    await peer.rename("a", "b");
    const reported = new Promise((resolve) => peer.on("conflict", resolve));
    await peer.delete("b");
    const { name, version: id } = await reported;
    const [{ label }] = await peer.versions(name);
    expect([name, label]).toEqual(["b", expect.stringContaining("wait for missing updates")]);
    const { doc } = await peer.openVersion(name, id);
    Y.applyUpdate(doc, first);
    expect(doc.getText("body").toJSON()).toBe("first TOPSECRET");
    await peer.erase("b");
    expect(filesWith(data, "TOPSECRET")).toEqual([]);
  });
});

describe("an erasure", () => {
  it("[LIN4] reaches former names on every peer and in the archive, but not their new documents", LONG, async () => {
    const url = `file://${temporaryFolder()}`;
    const { here, there, heal, folders } = await startApart({ archive: { url } }, async (peer) => {
      await append(peer, "a", " TOPSECRET");
      await peer.saveVersion("a", { label: "first" });
      await settle(peer);
      expect(await showArchived(url, "a")).toMatchObject({ state: "alive" });
      for (const [from, to] of ["ab", "bc"]) await peer.rename(from, to);
      await append(peer, "a", "new here", "ann");
    });
    await append(there, "b", "new there");
    expect(await here.erase("c")).toMatchObject({ formerNames: ["a", "b"], renamedTo: [] });
    expect(filesWith(folders[0], "TOPSECRET")).toEqual([]);
    await heal();
    expect(filesWith(folders[1], "TOPSECRET")).toHaveLength(0);
    expect(filesWith(url.slice("file://".length), "TOPSECRET")).toHaveLength(0);
    expect([await textOf(there, "a"), await textOf(here, "b")]).toEqual(["new here", "new there"]);
  });

  it("[LIN4] wins over a rename at another site, and over kept edits", LONG, async () => {
    const { here, there, heal, folders } = await startApart({}, (peer) => append(peer, "a", " TOPSECRET"));
    await there.saveVersion("a", { label: "first" });
    await there.rename("a", "b");
    await here.erase("a");
    await heal();
    expect(folders.flatMap((folder) => filesWith(folder, "TOPSECRET"))).toEqual([]);
    expect([namesOf(here), await here.versions("b"), await here.conflicts()]).toEqual([[], [], []]);
  });

  it("[LIN91] of an old name leaves the renamed document whole, and reports it to users who may read it", async () => {
    const { peer, ask } = await startTenants({ authors: true });
    await append(peer, "a", "text", "ann");
    await peer.saveVersion("a", { label: "first" });
    await peer.rename("a", "b");
    expect((await (await ask("POST", "/erase/a", { a: "manage" })).json()).renamedTo).toEqual([]);
    expect((await (await ask("POST", "/erase/a", { "*": "manage" })).json()).renamedTo).toEqual(["b"]);
    expect([await authorsOf(peer, "b"), await labelsOf(peer, "b")]).toEqual([[["text", "ann"]], ["first"]]);
  });
});

describe("authors", () => {
  it("[LIN5] do not apply to other text that an import or a rename puts under their client ids", async () => {
    const peer = await startPeer({ authors: true });
    for (const name of ["a", "b"]) await peer.importUpdate(name, updateOf("I reject", 7), { principal: "ann" });
    const { id } = await peer.saveVersion("b", { label: "real" });
    await peer.importState("a", { incarnation: 3, fence: [], update: updateOf("I accept", 7) });
    await peer.delete("b");
    await peer.importUpdate("forged", updateOf("I accept", 7));
    await peer.rename("forged", "b");
    for (const name of ["a", "b"]) {
      expect(await authorsOf(peer, name)).toEqual([["I accept", undefined]]);
      expect((await peer.history(name)).entries[0].writers.map(({ principal }) => principal)).toEqual([""]);
    }
    expect(await authorsOf(peer, "b", { version: id })).toEqual([["I reject", "ann"]]);
  });

  it("[LIN5] recorded in the companion `0/authors` follow a rename, and do not apply to an import either", async () => {
    const peer = await startPeer();
    const ledger = new Y.Doc();
    ledger.getText("claims").insert(0, '[7,0,8,1,"ann"]\n');
    await peer.importUpdate("a", updateOf("I reject", 7));
    const update = Y.encodeStateAsUpdate(ledger);
    await peer.importState("a", { incarnation: 1, fence: [], update, companion: "0/authors" });
    for (const [from, to] of ["ab", "ba"]) await peer.rename(from, to);
    expect(await authorsOf(peer, "a")).toEqual([["I reject", "ann"]]);
    await peer.importState("a", { incarnation: 5, fence: [], update: updateOf("I accept", 7) });
    expect(await authorsOf(peer, "a")).toEqual([["I accept", undefined]]);
  });

  it("[LIN5] reach the target of an unfinished rename, but only for the text that it has copied", async () => {
    const peer = await startPeer({ authors: true });
    await peer.importUpdate("a", updateOf("I do ", 7), { principal: "ann" });
    await expect(peer.rename("a", "b", { copies: 1, timeoutMs: 1 })).rejects.toThrow(/only 0 of 1/);
    await peer.importUpdate("b", updateOf("I do accept", 7));
    await peer.importUpdate("a", updateOf("I do reject", 7), { principal: "ann" });
    await settle(peer);
    expect(await authorsOf(peer, "b")).toEqual([
      ["I do ", "ann"],
      ["accept", undefined],
    ]);
  });

  it("[LIN5] of the last keystrokes before a demotion reach the other peers", async () => {
    const [here, there] = await startLine(2, { authors: true, authorize: byName, insecureLinks: true });
    const { body } = await tab(here, "a", "ann");
    const typing = setInterval(() => body.insert(0, "x"), 1);
    await until(async () => (await textOf(there, "a")).length > 3);
    await here.setRole("follower").finally(() => clearInterval(typing));
    await synced(here, there);
    expect(new Set((await authorsOf(there, "a")).map(([, by]) => by))).toEqual(new Set(["ann"]));
  });
});

it("[LIN7] no user can take a document to an incarnation that an operator cannot import", async () => {
  const data = temporaryFolder();
  const peer = await startPeer({ data, authorize: byName });
  const content = Buffer.from(updateOf("x", 1)).toString("base64");
  const importing = (incarnation) =>
    call(peer, "POST", "/import/a", { body: JSON.stringify({ incarnation, content }) });
  expect([(await importing(2 ** 48 + 1)).status, (await importing(2 ** 48 - 1)).status]).toEqual([403, 200]);
  await peer.erase("a");
  await append(peer, "a", "again");
  const other = await startPeer();
  for (const { name, state } of exportStates(data)) await other.importState(name, state);
  expect(await textOf(other, "a")).toBe("again");
});

it("[LIN3] a full export carries kept edits, and leaves no rename pending", async () => {
  const { here, there, heal, folders } = await startApart();
  await append(there, "a", " late");
  await here.delete("a");
  await append(here, "old", "text");
  await here.rename("old", "new");
  await heal();
  expect(await here.conflicts()).toHaveLength(1);
  const other = await startPeer();
  for (const { name, state } of exportStates(folders[0])) await other.importState(name, state);
  expect(await other.conflicts()).toEqual(await here.conflicts());
  await other.restoreConflict("a", (await other.conflicts())[0].id);
  expect(await textOf(other, "a")).toBe("base late");
  expect(await other.renamedTo("old")).toEqual({ to: undefined, pending: false });
});

describe("a restore", () => {
  const markdown = { format: "markdown" };

  it("[LIN9] finishes before a later rename, and does not undo an earlier rename or a later deletion", async () => {
    const peer = await startPeer();
    await append(peer, "a", "first");
    const { id } = await peer.saveVersion("a", { label: "first" });
    await append(peer, "a", " second");
    await Promise.all([peer.restoreVersion("a", id), peer.rename("a", "b")]);
    expect([namesOf(peer), await textOf(peer, "b")]).toEqual([["b"], "first"]);
    await append(peer, "b", " third");
    const [, reverted] = await Promise.allSettled([peer.rename("b", "c"), peer.revert("b", -0.1)]);
    const [restored] = await Promise.allSettled([peer.restoreVersion("c", id), peer.delete("c")]);
    const codes = [reverted, restored].map(({ reason }) => reason?.code);
    expect([codes, namesOf(peer)]).toEqual([["YARROW_DOCUMENT_DELETED", "YARROW_DOCUMENT_DELETED"], []]);
  });

  it(
    "[HIS10] leaves equal and similar paragraphs in place after the document was deleted and restored",
    LONG,
    async () => {
      const { here, there, heal, prepared } = await startApart({}, async (peer) => {
        await peer.write("plan", "The first step.\n\nThe second step.\n\nThe third step.\n", markdown);
        const { id } = await peer.saveVersion("plan", { label: "first" });
        await peer.delete("plan");
        await peer.restoreVersion("plan", id);
        await peer.write("plan", "New.\n\nThe very first step.\n\nThe second step.\n\nThe third step.\n\nEnd.\n", {
          ...markdown,
          overwrite: true,
        });
        return id;
      });
      await edit(there, "plan", (_body, doc) => {
        for (const index of [1, 2]) doc.getXmlFragment("default").get(index).get(0).insert(0, `TYPED${index} `);
      });
      await here.restoreVersion("plan", prepared);
      await heal();
      expect((await here.read("plan", markdown)).content).toBe(
        "TYPED1 The first step.\n\nTYPED2 The second step.\n\nThe third step.\n",
      );
    },
  );

  it(
    "[HIS10] at two sites gives each word once, although they lack different words and one has renamed",
    LONG,
    async () => {
      const { here, there, heal, prepared } = await startApart({}, async (peer) => {
        await append(peer, "a", " two three four five");
        const { id } = await peer.saveVersion("a", { label: "first" });
        await edit(peer, "a", (body) => body.delete(5, 15));
        return id;
      });
      await edit(there, "a", (body) => body.delete(5, 4));
      await there.restoreVersion("a", prepared);
      await here.rename("a", "b");
      await here.restoreVersion("b", prepared);
      await heal();
      expect(await textOf(there, "b")).toContain("five");
      expect(await textOf(here, "b")).toBe("base two three four five");
    },
  );
});
