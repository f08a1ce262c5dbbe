/** The server of docs/guides/own-database.md, exactly as it is printed, beside a Hocuspocus server on the same table. */
import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { Server } from "@hocuspocus/server";
import { expect, onTestFinished, test } from "vitest";
import * as Y from "yjs";
import { freePort } from "@yarrow/testing/free-port";
import { byName } from "@yarrow/core/test/features/consumers/receiver.ts";
import { Random } from "@yarrow/core/test/faults/random.ts";
import { startPeer, until } from "@yarrow/core/test/peers.ts";
import { seeds } from "@yarrow/testing/rounds";
import { DELETING_STORE, EMPTY_ANSWER, USERS } from "./database.ts";
import { createPage, databaseUrl, db, installGuide, openTab, rowOf, usePostgres } from "./database.ts";

const STEPS = 60;

usePostgres();

const wordsIn = (text) => (text.match(/word\d+/g) ?? []).toSorted(byName);
const wordsOf = (doc) => wordsIn(doc.getXmlFragment("default").toJSON());

async function startGuide() {
  const folder = installGuide();
  const address = `127.0.0.1:${await freePort()}`;
  let child, exited;
  const start = async () => {
    const env = { DATABASE_URL: databaseUrl, LISTEN: address };
    child = spawn(process.execPath, ["server.mjs"], { cwd: folder, env, stdio: "ignore" });
    exited = once(child, "exit");
    await until(async () => (await fetch(`http://${address}/readyz`).catch(() => undefined))?.ok === true);
  };
  const stop = (signal) => (child.kill(signal), exited);
  onTestFinished(() => stop("SIGKILL"));
  await start();
  return { url: `ws://${address}`, folder, start, stop };
}

/** Like most such servers, it overwrites the row with what it has in memory. */
async function startHocuspocus() {
  const server = new Server({
    address: "127.0.0.1",
    port: await freePort(),
    quiet: true,
    stopOnSignals: false,
    debounce: 50,
    async onLoadDocument({ documentName, document }) {
      const { ydoc } = await rowOf(documentName);
      if (ydoc !== null) Y.applyUpdate(document, ydoc);
    },
    async onStoreDocument({ documentName, document }) {
      const ydoc = Buffer.from(Y.encodeStateAsUpdate(document));
      await db.query("UPDATE pages SET ydoc = $2 WHERE name = $1", [documentName, ydoc]);
    },
  });
  await server.listen();
  onTestFinished(() => server.destroy());
  return { url: `ws://127.0.0.1:${server.address.port}`, isIdle: () => server.hocuspocus.getDocumentsCount() === 0 };
}

async function type(tab, word) {
  await until(() => tab.synced);
  const paragraph = new Y.XmlElement("paragraph");
  paragraph.insert(0, [new Y.XmlText(word)]);
  tab.document.getXmlFragment("default").push([paragraph]);
  await until(() => !tab.hasUnsyncedChanges);
}

test.each(seeds(3))("[APP19] users switch servers at random, and no saved word is lost (seed %i)", async (seed) => {
  const random = new Random(seed);
  const saved = { [`one-${seed}`]: [], [`two-${seed}`]: [] };
  for (const name of Object.keys(saved)) await createPage(name);
  const [guide, old] = await Promise.all([startGuide(), startHocuspocus()]);
  const tabs = new Map();
  const closeTabs = () => {
    for (const { tab } of tabs.values()) tab.destroy();
    tabs.clear();
  };
  for (let step = 0; step < STEPS; step++) {
    const user = random.pick(USERS);
    if (!tabs.has(user) || random.chance(0.6)) {
      tabs.get(user)?.tab.destroy();
      const name = random.pick(Object.keys(saved));
      tabs.set(user, { name, tab: openTab(random.pick([guide, old]), name, user) });
    }
    const { name, tab } = tabs.get(user);
    await type(tab, `word${step}`);
    saved[name].push(`word${step}`);
    // Until then, the other server would begin a Yjs document of its own, as in the next test.
    await until(async () => (await rowOf(name)).ydoc !== null);
    if (step % 20 !== 10) continue;
    // A new release of the server stores its pages while the old server still has them open.
    await guide.stop(random.pick(["SIGTERM", "SIGKILL"]));
    closeTabs();
    await guide.start();
  }
  await guide.stop("SIGTERM");
  closeTabs();
  await until(old.isIdle);
  await guide.start();
  for (const [name, words] of Object.entries(saved)) {
    const tab = openTab(guide, name, "ann");
    await expect.poll(() => wordsOf(tab.document)).toEqual(words.toSorted(byName));
    const stored = async () => {
      const [{ ydoc, content }, doc] = [await rowOf(name), new Y.Doc()];
      Y.applyUpdate(doc, ydoc);
      return [wordsOf(doc), wordsIn(JSON.stringify(content))];
    };
    await expect.poll(stored).toEqual([words.toSorted(byName), words.toSorted(byName)]);
  }
});

test("[APP19] if both servers begin an empty page, the old server's row wins and the peer's text is a version", async () => {
  await createPage("begun");
  const [guide, old] = await Promise.all([startGuide(), startHocuspocus()]);
  // The old server comes first, because the peer stores a blank page as soon as it loads it.
  const atOld = openTab(old, "begun", "ann");
  await until(() => atOld.synced);
  const atGuide = openTab(guide, "begun", "ann");
  await type(atGuide, "word1");
  await type(atOld, "word2");
  const storedWords = async () => {
    const doc = new Y.Doc();
    Y.applyUpdate(doc, (await rowOf("begun")).ydoc);
    return wordsOf(doc);
  };
  await expect.poll(storedWords).toEqual(["word2"]);
  await guide.stop("SIGTERM");
  // The tab reconnects, and the peer reads the row when a page is opened.
  await guide.start();
  await expect.poll(() => wordsOf(atGuide.document)).toEqual(["word2"]);
  await guide.stop("SIGTERM");

  const peer = await startPeer({ data: join(guide.folder, "yarrow-data") });
  const [{ id }] = await peer.versions("begun");
  expect(wordsIn(JSON.stringify((await peer.openVersion("begun", id)).roots))).toEqual(["word1"]);
});

test("[APP19] stopping stores the last edit with its editor, and a deleted page does not return", async () => {
  for (const name of ["kept", "deleted"]) await createPage(name);
  const guide = await startGuide();
  const tabs = ["kept", "deleted"].map((name) => openTab(guide, name, "bob"));
  await Promise.all(tabs.map((tab) => type(tab, "word1")));
  // The first store of an edit starts a worker thread, which on a busy machine takes longer than a closing peer waits.
  await until(async () => (await rowOf("kept")).contributors.length > 0);
  await db.query("DELETE FROM pages WHERE name = 'deleted'");
  await Promise.all(tabs.map((tab) => type(tab, "word2")));
  expect(await guide.stop("SIGTERM")).toEqual([0, null]);
  for (const tab of tabs) tab.destroy();
  const { content, contributors } = await rowOf("kept");
  expect([wordsIn(JSON.stringify(content)), contributors]).toEqual([["word1", "word2"], ["bob"]]);
  expect(await rowOf("deleted")).toBeUndefined();
  await guide.start();
  const refused = await new Promise((onAuthenticationFailed) =>
    openTab(guide, "deleted", "bob", { onAuthenticationFailed }),
  );
  expect(refused.reason).toBe("This page does not exist.");
});

/** Runs a backend's code after the guide's server, and checks the words that the rows then have. */
async function expectRows(code, changes, expected) {
  const backend = `
    const pageOf = (text) => ({ type: "doc", content: [{ type: "paragraph", content: [{ type: "text", text }] }] });
    const insert = (name, content) => db.query("INSERT INTO pages (name, content) VALUES ($1, $2)", [name, content]);
    const remove = (name) => db.query("DELETE FROM pages WHERE name = $1", [name]);
    async function create(name, text) {
      await insert(name, pageOf(text));
      await peer.write(name, pageOf(text), { format: "prosemirror" });
    }
    ${code}
    for (const name of ${JSON.stringify(Object.keys(expected))}) await peer.flush(name);
    await peer.close();
    await db.end();`;
  await db.query("DELETE FROM pages");
  const env = { DATABASE_URL: databaseUrl, LISTEN: "127.0.0.1:0" };
  await promisify(execFile)(process.execPath, ["server.mjs"], { cwd: installGuide(backend, "", changes), env });
  for (const [name, words] of Object.entries(expected)) {
    const [{ ydoc, content }, doc] = [await rowOf(name), new Y.Doc()];
    Y.applyUpdate(doc, ydoc);
    expect([wordsOf(doc), wordsIn(JSON.stringify(content))], name).toEqual([words, words]);
  }
}

test("[APP19] a page can be replaced, cleared, deleted and restored, as the guide describes", async () => {
  const code = `
    for (const name of ["replaced", "cleared", "reused", "restored", "unannounced"]) await create(name, "word1");
    await insert("unopened");
    for (const [name, content] of [["replaced", pageOf("word2")], ["cleared"], ["unopened"]]) {
      await db.query("UPDATE pages SET content = $2, ydoc = NULL WHERE name = $1", [name, content]);
      await peer.reset(name);
    }
    const { ydoc } = await first("SELECT ydoc FROM pages WHERE name = 'restored'");
    for (const name of ["reused", "restored"]) await remove(name).then(() => peer.erase(name));
    await create("reused", "word3");
    await db.query("INSERT INTO pages (name, ydoc) VALUES ('restored', $1)", [ydoc]);
    await peer.reset("restored");
    await remove("unannounced");
    await insert("unannounced");`;
  const blank = { cleared: [], unopened: [], unannounced: [] };
  await expectRows(code, [], { replaced: ["word2"], reused: ["word3"], restored: ["word1"], ...blank });
});

test("[APP19] after the loss of the database, the guide's steps bring the newer work back", async () => {
  const code = `
    const names = ["older", "unconverted", "missing"];
    for (const name of names) await create(name, "word1");
    await peer.flush("older");
    const { ydoc, content } = await first("SELECT ydoc, content FROM pages WHERE name = 'older'");
    for (const name of names) await peer.write(name, pageOf("word2"), { format: "prosemirror", overwrite: true });
    for (const name of names) await peer.flush(name);
    await db.query("DELETE FROM pages");
    await db.query("INSERT INTO pages (name, content, ydoc) VALUES ('older', $1, $2), ('unconverted', $1, NULL)", [content, ydoc]);
    for (const name of ["unconverted", "missing"]) {
      const upsert = "INSERT INTO pages (name, content) VALUES ($1, $2) ON CONFLICT (name) DO UPDATE SET content = $2";
      await db.query(upsert, [name, (await peer.read(name, { format: "prosemirror" })).content]);
    }`;
  await expectRows(code, [], { older: ["word2"], unconverted: ["word2"], missing: ["word2"] });
});

test.each([
  ["the backend", [], `await peer.flush("final"); await remove("draft"); await peer.flush("draft");`],
  ["store", DELETING_STORE, ""],
])("[APP19] a page can be renamed and copied, and its name used again, if %s deletes rows", async (_, more, end) => {
  const code = `
    await create("draft", "word1");
    for (const name of ["final", "copy"]) await insert(name);
    await peer.copy("draft", "copy");
    await peer.rename("draft", "final");
    ${end}
    await create("draft", "word2");`;
  await expectRows(code, [...EMPTY_ANSWER, ...more], { final: ["word1"], copy: ["word1"], draft: ["word2"] });
});

test.each([0, 1, 2, 3, 4])("[APP19] the reference's rename can be repeated after a kill at step %i", async (step) => {
  const page = readFileSync(join(import.meta.dirname, "../../../../docs/reference/loading.md"), "utf8");
  const [recipe] = /^async function renamePage.*?^}$/ms.exec(page);
  const interrupted = recipe
    .split("\n")
    .slice(1, 1 + step)
    .join("\n");
  const backend = `
    ${recipe}
    const [from, to] = ["draft", "final"];
    if (process.argv[2] === "first") {
      await peer.write(from, "word2", { format: "markdown", append: true });
      ${interrupted}
      process.kill(process.pid, "SIGKILL");
    }
    await renamePage(db, from, to);
    await peer.close();
    await db.end();`;
  await db.query("DELETE FROM pages");
  const paragraph = { type: "paragraph", content: [{ type: "text", text: "word1" }] };
  await createPage("draft", { content: { type: "doc", content: [paragraph] } });
  await createPage("final");
  const env = { DATABASE_URL: databaseUrl, LISTEN: "127.0.0.1:0" };
  const options = { cwd: installGuide(backend, "", EMPTY_ANSWER), env };
  const run = (turn) => promisify(execFile)(process.execPath, ["server.mjs", turn], options);

  await expect(run("first")).rejects.toMatchObject({ signal: "SIGKILL" });
  await run("second");
  expect(await rowOf("draft")).toBeUndefined();
  expect(wordsIn(JSON.stringify((await rowOf("final")).content))).toEqual(["word1", "word2"]);
});
