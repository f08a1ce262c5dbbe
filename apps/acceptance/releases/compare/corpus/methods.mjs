/** Every method of an embedded peer and every export of the package, with good and with bad arguments. */
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import { text } from "node:stream/consumers";
import { setTimeout as delay } from "node:timers/promises";
import { pathToFileURL } from "node:url";
import * as core from "@yarrow/core";
import { WebSocket } from "ws";
import { ITEMS, MARKDOWN, QUERIES, WHERE, statusOf, updateWith } from "./fixtures.mjs";
import {
  WAIT_MS,
  attempt,
  exact,
  inOrder,
  observe,
  offerMethods,
  offered,
  outline,
  pick,
  see,
  until,
} from "./observe.mjs";
import { inEditor, settle, site, sitesWithConflicts } from "./sites.mjs";

const all = (iterable) => Array.fromAsync(iterable);
const names = (list) => list.map(({ name }) => name);
const [json, plain, markdown] = ["json", "text", "markdown"].map((format) => ({ format }));
const patient = { timeoutMs: 60_000 };

export async function documents() {
  const peer = await site("office", {
    indexes: ["price"],
    validate: { "ruled/": ({ after, user }) => (after?.data.count < 0 ? `${user}: negative` : undefined) },
  });
  offerMethods("peer", peer);
  for (const part of [contents, updates, records, queries, versions, lineage, files, feeds, hooks]) await part(peer);
  await see(() => peer.status(), statusOf);
  await see(() => peer.close());
  await see(() => peer.read("plain", plain));
  await see(() => peer.documents());
  await see(() => peer.close());
}

const LOADED = {
  page: { format: "markdown", content: "# Loaded\n" },
  none: "empty",
  refused: { refusal: "no" },
  wrong: 7,
};

async function contents(peer) {
  await see(() => peer.write("page", MARKDOWN, markdown));
  await see(() => peer.write("page", MARKDOWN, markdown));
  await see(() => peer.write("plain", "one\r\ntwo two\n😀", { format: "text", root: "body", principal: "ann" }));
  await see(() => peer.write("data", { a: [1, { b: null }], "x.y": "", n: -0.5 }, json));
  await see(() => peer.write("list", [1, 1, "a"], json));
  await see(() =>
    peer.write("quill", [{ insert: "a", attributes: { bold: true } }, { insert: "\n" }], { format: "delta" }),
  );
  for (const name of ["page", "plain", "data", "list", "quill", "missing"]) {
    for (const format of ["markdown", "prosemirror", "delta", "json", "text", "other"])
      observe(`peer.read of ${name} as ${format}`, await attempt(() => peer.read(name, { format })));
    observe(`peer.show of ${name}`, await attempt(() => peer.show(name)));
  }
  await see(() => peer.show("plain", { as: { root: "body", kind: "array" } }));
  await see(() => peer.write("data", { a: null, c: { d: 1 } }, { format: "merge-patch", dryRun: true }));
  await see(() => peer.write("data", { n: 1 }, { format: "merge-patch", root: "meta" }));
  await see(() => peer.read("data", json));
  await see(() => peer.write("data", "text", json));
  await see(() => peer.write("data", { n: Number.NaN }, { ...json, root: "data" }));
  for (const find of ["one", "two", "three", ""])
    observe(
      `replace "${find}"`,
      await attempt(() => peer.write("plain", { find, replace: "1" }, { format: "replace" })),
    );
  await see(() => peer.write("page", { find: "**bold**", replace: "*thin*" }, { format: "replace", dryRun: true }));
  await see(() => peer.write("page", "More.", { ...markdown, append: true }));
  await see(() => peer.write("page", ReadableStream.from(["- a\n- ", "b\n"]), { ...markdown, append: true }));
  await see(() => peer.read("page", markdown));
  await see(() => peer.write("table", "| a |\n|---|\n| 1 |\n\n<b>x</b>", markdown));
  await see(() => peer.write("table", "| a |\n|---|\n| 1 |\n\n<b>x</b>", { ...markdown, lossy: true, dryRun: true }));
  await see(() => peer.write("node", { type: "doc", content: [{ type: "odd" }] }, { format: "prosemirror" }));
  await see(() =>
    peer.write("node", { type: "doc", content: [{ type: "odd" }] }, { format: "prosemirror", check: false }),
  );
  await see(() => peer.write("plain", "x", { ...plain, base: "unknown" }));
  for (const expects of ["", "*", "0".repeat(32)])
    for (const name of ["plain", `new ${expects.length}`])
      observe(
        `write to ${name}, expecting "${expects}"`,
        await attempt(() => peer.write(name, "x", { ...plain, expects })),
      );
  const { baseBefore } = await peer.write("plain", "latest", plain);
  await see(() => peer.read("plain", { ...plain, version: baseBefore }));
  await see(() => peer.write("plain", "x", { ...plain, signal: AbortSignal.abort() }));
  await see(() => peer.write("copied", "x", { ...plain, copies: 1, timeoutMs: 500 }));
  for (const name of [
    "",
    " a ",
    "a//b",
    "../a",
    "é/😀",
    "a\0",
    "\ud800",
    "a".repeat(255),
    "a".repeat(256),
    "é".repeat(255),
    7,
  ])
    observe(`the name ${exact(name).slice(0, 12)} (${name.length})`, await attempt(() => peer.write(name, "x", plain)));
}

async function updates(peer) {
  await see(
    () => peer.importUpdate("imported", updateWith("one")),
    (token) => typeof token,
  );
  await see(() => peer.importUpdate("imported", Uint8Array.of(9, 9)));
  await see(() => peer.seed("seeded", updateWith("one")));
  await see(() => peer.seed("seeded", updateWith("two")));
  await see(() => peer.read("seeded", plain));
  await see(() => peer.delete("imported"));
  await see(() => peer.delete("imported"));
  await see(() => peer.delete("missing"));
  await see(() => peer.show("imported"));
  await see(() => peer.importUpdate("imported", updateWith("one")));
  const handle = await see(
    () => peer.open("live"),
    (opened) => pick(opened, "name incarnation"),
  );
  const replaced = new Promise((resolve) => handle.on("replaced", resolve));
  handle.doc.getText("text").insert(0, "typed");
  const token = await see(
    () => handle.saved(),
    (saved) => typeof saved,
  );
  await see(() => peer.waitFor(token));
  await see(() => peer.waitFor("wrong"));
  await see(() => peer.waitUntilFresh({ maxLagMs: 0 }));
  await see(() => peer.waitUntilFresh({ maxLagMs: -1 }));
  await peer.delete("live");
  await see(() => replaced);
  await see(() => [handle.doc.getText("text").toString(), handle.incarnation, handle.awareness.getLocalState()]);
  await see(() => handle.close());
  await see(() => peer.open(""));
  await see(() => peer.documents());
  await see(() => peer.documents({ deleted: true, after: "data", limit: 3 }));
  await see(() => peer.documents({ prefix: "p" }), names);
  await see(() => peer.documents({ limit: 0 }), names);
  await see(() => peer.documents("p"), names);
  await see(() => peer.documents({ prefx: "p" }), names);
}

async function records(peer) {
  await see(() => peer.writeRecords(ITEMS));
  await see(() => peer.writeRecords(ITEMS.slice(0, 1)));
  await see(() => peer.writeRecords([]));
  await see(() => peer.writeRecords([{ name: "items/0", value: { tags: null, maker: { town: "Oslo" } } }]));
  await see(() =>
    peer.writeRecords([
      { name: "items/9", value: {}, exists: true },
      { name: "gone", value: {} },
    ]),
  );
  await see(() =>
    peer.writeRecords([
      { name: "gone", delete: true },
      { name: "missing", delete: true },
    ]),
  );
  await see(() =>
    peer.writeRecords([
      { name: "twice", value: { a: 1 } },
      { name: "twice", value: { b: 2 } },
    ]),
  );
  await see(() =>
    peer.writeRecords([
      { name: "", value: {} },
      { name: "items/8", value: [1] },
    ]),
  );
  await see(() => peer.writeRecords({ name: "items/8", value: {} }));
  for (const name of ["items/0", "twice", "gone", "page", ""])
    observe(`peer.record of "${name}"`, await attempt(() => peer.record(name)));
  await see(() => all(peer.records({ prefix: "items/" })));
  await see(() => all(peer.records()), names);
  await see(() => all(peer.records("items/")), names);
  const find = (options) =>
    attempt(async () => names(await all(peer.records({ prefix: "items/", ...patient, ...options }))));
  for (const where of WHERE) observe(`peer.records where ${exact(where)}`, await find({ where }));
  for (const sort of ["price", "-price", "maker.town", ""]) observe(`peer.records by "${sort}"`, await find({ sort }));
  await peer.writeRecords(Array.from({ length: 120 }, (_, n) => ({ name: `many/${n}`, value: { n, text: "often" } })));
  await see(() => peer.documents({ prefix: "many/" }), names);
}

async function queries(peer) {
  for (const [sql, params] of QUERIES)
    observe(`peer.query ${exact(sql)}`, await attempt(() => peer.query(sql, params, patient)));
  await see(() => peer.query("SELECT name FROM documents ORDER BY 1", [], { ...patient, maxRows: 2 }));
  await see(() => peer.rebuildProjection());
  for (const words of ["CAFE", "green tea", "bold", "often", "te*", ""])
    observe(`peer.search for "${words}"`, await attempt(() => peer.search(words, patient)));
  await see(() => peer.search("tea", { ...patient, prefix: "items/", limit: 1, offset: 1 }));
  await see(() => peer.search("tea", { limit: 101 }));
  await see(() => peer.search("green te", { ...patient, typeahead: true }));
  await see(() => peer.search("greens coffee", { ...patient, loose: true }));
}

async function versions(peer) {
  await peer.write("story", "Once upon a time.", { ...plain, principal: "ann" });
  const { id } = await see(() => peer.saveVersion("story", { label: "first", principal: "ann" }));
  const then = (await peer.history("story")).entries[0].at;
  // Times have a resolution of one millisecond.
  await delay(5);
  await inEditor(
    peer,
    "story",
    "bob",
    (doc) => (doc.getText("text").delete(0, 4), doc.getText("text").insert(0, "Twice")),
  );
  await see(() => peer.saveVersion("story", { label: "second" }));
  await see(() => peer.saveVersion("story", { label: "" }));
  await see(() => peer.saveVersion("missing", { label: "a" }));
  await see(() => peer.saveVersion("imported", { label: "a" }));
  await see(() => peer.versions("story"));
  await see(
    () => peer.openVersion("story", id),
    (past) => ({ ...past, doc: past.doc.getText("text").toString() }),
  );
  await see(() => peer.openVersion("story", "unknown"));
  await settle(peer);
  await see(() => peer.authors("story"));
  await see(
    () => peer.authors("story", { since: id }),
    ({ runs }) => inOrder(runs),
  );
  await see(() => peer.authors("data"));
  await see(() => peer.history("story", { togetherMs: 0 }));
  await see(
    () => peer.history("imported", { limit: 1 }),
    ({ entries, next }) => [entries, typeof next],
  );
  await see(() => peer.history("missing"));
  await see(
    () => peer.at(then).open("story"),
    (past) => ({ ...past, doc: undefined }),
  );
  await see(() => peer.at(then).documents({ prefix: "s" }));
  await see(() => peer.at(Date.now() + 3_600_000));
  await see(() => peer.revert("story", then));
  await see(() => peer.revert("missing", then));
  await see(() => peer.revert("imported", then));
  await see(() => peer.restoreVersion("story", id));
  await peer.delete("story");
  await see(() => peer.restoreVersion("story", id));
  await see(() => peer.read("story", plain));
  await see(() => peer.removeVersion("story", id));
  await see(() => peer.removeVersion("story", id));
}

async function lineage(peer) {
  await see(() => peer.copy("story", "tale"));
  await see(() => peer.copy("story", "tale"));
  await see(() => peer.copy("missing", "other"));
  await see(() => peer.rename("story", "tale"));
  await see(() => peer.rename("story", "story"));
  await see(() => peer.rename("story", "saga"));
  await see(() => peer.rename("story", "saga"));
  await see(() => peer.renamedTo("story"));
  await see(() => peer.renamedTo("tale"));
  await see(() => peer.versions("saga"));
  await see(() => peer.erase("saga"));
  await see(() => peer.erase("saga"));
  await see(() => peer.erase("imported"));
  await see(() => peer.erase("missing"));
  await see(() => peer.versions("saga"));
  await see(() => peer.importState("moved", { incarnation: 3, fence: [], update: updateWith("moved") }));
  const older = { incarnation: 1, fence: [], update: updateWith("older") };
  await see(() => peer.importState("moved", older));
  await see(() => peer.importState("moved", older, { force: true }));
  await see(() => peer.show("moved"));
}

async function files(peer) {
  await see(() => peer.addFile("page", Buffer.from("abc"), { id: "a", filename: "ä.txt", type: "text/plain" }));
  await see(() => peer.addFile("page", Buffer.from("abc"), { id: "a" }));
  await see(() => peer.addFile("page", Buffer.from("abd"), { id: "a" }));
  await see(() => peer.addFile("page", ReadableStream.from([Buffer.alloc(300_000)]), { principal: "ann" }));
  await see(() => peer.addFile("page", Buffer.alloc(0), { id: "a/b" }));
  await see(() => peer.addFile("missing", Buffer.alloc(1)));
  await see(() => peer.addFile("gone", Buffer.alloc(1)));
  await see(() => peer.addFile("gone", Buffer.alloc(0), { id: "late", deleted: true }));
  await see(() => peer.files("page"));
  await see(() => peer.files("missing"));
  await see(() => peer.readFile("page", "a"), text);
  await see(() => peer.removeFile("page", "a"));
  await see(() => peer.removeFile("page", "a"));
  await see(() => peer.readFile("page", "a"));
}

async function feeds(peer) {
  const since = await see(
    () => peer.cursor(),
    (cursor) => typeof cursor,
  );
  const events = [];
  const consumer = await peer.consume("group", (event) => events.push({ ...event, id: typeof event.id }), {
    prefix: "feed/",
  });
  for (const change of [() => peer.write("feed/a", "a", { ...plain, principal: "ann" }), () => peer.delete("feed/a")]) {
    await change();
    await consumer.flush(undefined, patient);
  }
  observe("the events of peer.consume", events);
  await see(() => consumer.flush("page"));
  await see(() => peer.consume("group", () => {}));
  await see(() => peer.consume("other", () => {}, { concurrency: 0 }));
  await see(() => consumer.stop());
  const first = async (changes, count) => {
    const seen = [];
    for await (const change of changes) if (seen.push(change) === count) break;
    return seen;
  };
  await see(() => first(peer.changes({ since, prefix: "feed/" }), 2));
  await see(() => first(peer.changes({ since, prefix: "feed/", updates: false }), 1));
  await see(() => first(peer.changes({ since: "wrong" }), 1));
}

async function hooks(peer) {
  await see(() => peer.write("ruled/a", { count: -1 }, { ...json, principal: "ann" }));
  await see(() =>
    peer.writeRecords([
      { name: "ruled/a", value: { count: 1 } },
      { name: "ruled/b", value: { count: -1 } },
    ]),
  );
  const loading = await site("loading", { load: ({ name }) => LOADED[name] });
  for (const name of Object.keys(LOADED))
    observe(`the load of ${name}`, await attempt(() => loading.read(name, markdown)));
  const server = createServer(peer.handleRequest).on("upgrade", (...upgrade) => peer.handleUpgrade(...upgrade));
  await once(server.listen(0, "127.0.0.1"), "listening");
  const url = `http://127.0.0.1:${server.address().port}`;
  const asAnn = { headers: { authorization: "Bearer ann" } };
  observe("peer.handleRequest", await (await fetch(`${url}/documents/plain?format=text`, asAnn)).text());
  await see(
    () => peer.fetch(new Request(`${url}/documents/missing`, asAnn)),
    (response) => response.json(),
  );
  const opened = new Promise((resolve) => peer.on("session-opened", resolve));
  for (const path of ["plain", "plain?token=eve", "plain?token=ann:read"]) {
    const socket = new WebSocket(`${url}/${path}`);
    // The first message of y-websocket asks for everything.
    socket.on("open", () => socket.send(Uint8Array.of(0, 0, 1, 0)));
    const first = new Promise((resolve) =>
      socket
        .on("close", resolve)
        .on("error", resolve)
        .on("message", ([type]) => resolve({ type })),
    );
    observe(`peer.handleUpgrade for ${path}`, await attempt(() => first));
  }
  observe("peer.on session-opened", await attempt(() => opened));
  await see(() => peer.broadcastStateless("plain", "hello"));
  await see(() => peer.broadcastStateless("plain", 7));
  await see(() => peer.recheck("ann"));
  await see(
    () => peer.revoke({ user: "bob" }),
    (token) => typeof token,
  );
  await see(() => peer.revoke("bob"));
  await see(() => peer.revoke({ name: "a", prefix: "b" }));
}

export async function operations() {
  const archive = pathToFileURL("archive").href;
  const { office: peer, shop } = await sitesWithConflicts(["a", "b", "c/1", "c/2"], { archive: { url: archive } });
  await conflicts(peer);
  await settle(peer, shop);
  await links(peer, shop);
  await settle(peer, shop);
  await storage(peer, archive);
  await control(peer);
  await spaces();
  await instances();
  await callbacks();
  await exported();
}

async function conflicts(peer) {
  const [a, b] = await see(() => peer.conflicts());
  await see(() => peer.conflicts({ prefix: "c/", limit: 1 }), names);
  await see(() => peer.conflicts({ after: "b" }), names);
  await see(() => peer.conflicts({ name: "a", prefix: "a" }));
  await see(() => peer.conflicts("a"));
  await see(() => peer.keptEdits());
  await see(() => peer.restoreConflict("a", a.id));
  await see(() => peer.restoreConflict("a", a.id));
  await see(() => peer.dismissConflict("b", b.id));
  await see(() => peer.dismissConflict("b", b.id));
  await see(() => peer.dismissConflicts({ prefix: "c/", field: "cents" }));
  await see(() => peer.dismissConflicts({}));
  await see(() => all(peer.records()));
}

async function links(peer, shop) {
  await see(
    () => peer.verify({ deep: true, timeoutMs: WAIT_MS }),
    (report) => ({ ...outline(report), ...pick(report, "missing"), bad: report.local.bad }),
  );
  await see(() => peer.write("copied", "x", { ...plain, copies: 1 }));
  await see(() => peer.limitLink(shop.peerId, 1_000_000));
  await see(() => peer.status().links.map((link) => pick(link, "name state limit role feedsUs protection")));
  await see(() => peer.limitLink(shop.peerId, undefined));
  await see(() => peer.limitLink(shop.peerId, -1));
  await see(() => peer.forgetPeer(shop.peerId));
  await see(() => peer.forgetPeer("unknown"));
  await see(() => peer.pauseLinks(true, "unknown"));
  await see(() => shop.setRole("follower"));
  await see(() => shop.role);
  await see(() => shop.write("a", {}, json));
  await see(() => shop.writeRecords(ITEMS));
  await see(() => shop.delete("a"));
  await see(() => peer.setRole("other"));
  await see(() => peer.quarantined());
  await see(() => peer.release("a"));
  await see(() => peer.counters(), outline);
  await see(() => peer.compact(), outline);
}

async function storage(peer, archive) {
  const manifestOf = (manifest) => ({ ...outline(manifest), format: manifest.format });
  await see(() => peer.backup("backup"), manifestOf);
  await see(() => peer.backup("backup"));
  await see(() => core.verifyBackup("backup"), manifestOf);
  await see(() => core.verifyBackup("request.json"));
  await see(() => core.restoreBackup("backup", "restored"), outline);
  await see(() => core.restoreBackup("backup", "restored"));
  await see(() => core.restorePast("backup", "past", { at: 0 }), outline);
  await see(() => [...core.exportDocuments("restored", "c")]);
  await see(() =>
    [...core.exportStates("backup")]
      .filter(({ state }) => !state.companion)
      .map(({ name, state }) => [name, state.incarnation]),
  );
  await see(() => [core.countDocuments("backup"), core.hasDocuments("backup", "ended", "alive")]);
  await see(() => core.listArchived(archive, { deleted: true }));
  await see(() => core.showArchived(archive, "a"));
  await see(() => core.summarizeArchive(archive), outline);
  await see(
    () => core.verifyArchive(archive),
    (report) => pick(report, "bad gaps"),
  );
  await see(
    () => core.restoreArchive(archive, "unarchived"),
    () => core.countDocuments("unarchived"),
  );
  await see(() => core.eraseArchived(archive, "a"));
  await see(() => core.listArchived(`${archive}-missing`));
}

async function control(peer) {
  const remote = await core.connectControl("office");
  await see(() => core.connectControl("restored"));
  await see(
    () => remote.append("log", "a line", { root: "body" }),
    (token) => typeof token,
  );
  await see(() => remote.show("log"));
  await see(() => remote.documents({ prefix: "c" }));
  await see(() => remote.history("missing"));
  await see(() => remote.delete("missing"));
  const closed = new Promise((resolve) => peer.on("closed", resolve));
  await see(() => remote.stop());
  await see(() => closed);
}

async function spaces() {
  const peer = await site("host", { spaces: { one: null, two: null, far: "away" } });
  await until(() => peer.status().spaces.every(({ state }) => state !== "starting"));
  for (const name of ["one/a", "two/a", "far/a", "other/a"])
    observe(`a write to ${name} among spaces`, await attempt(() => peer.write(name, "x", plain)));
  await see(() => [peer.documents(), peer.space("one").documents()].map(names));
  await see(() => peer.space("one").read("two/a", plain));
  await see(() => peer.space("far"));
  await see(() => peer.rename("one/a", "two/b"));
  await see(() =>
    peer.writeRecords([
      { name: "one/r", value: {} },
      { name: "two/r", value: {} },
    ]),
  );
  await see(() => peer.setSpaces({ "no name": null }));
  await see(() => peer.setSpaces({ one: null }));
  await see(() => peer.status().spaces.map((space) => pick(space, "name state closed role documents")));
  await see(() => core.settled(peer, { timeoutMs: WAIT_MS }));
  await see(() => core.settled({}));
}

/** Peers whose folders go with their processes. */
async function instances() {
  const stays = await site("stays", { cluster: "instances" });
  await stays.write("before", "old", plain);
  const peer = await site("goes", { cluster: "instances", peers: [stays.url], ephemeral: { timeoutMs: WAIT_MS } });
  await see(() => peer.ready(patient));
  await see(() => peer.ready({ timeoutMs: -1 }));
  observe("an ephemeral peer that is ready", (await peer.read("before", plain)).content);
  await peer.write("after", "new", plain);
  observe("the close of an ephemeral peer", await attempt(() => peer.close()));
  observe("what an ephemeral peer has handed over", (await stays.read("after", plain))?.content);
  await see(() => peer.ready());
  const alone = await site("alone", { cluster: "alone", ephemeral: { timeoutMs: 1_000 } });
  await alone.write("only", "copy", plain);
  observe("the close of an ephemeral peer that is alone", await attempt(() => alone.close()));
}

/** The requests that a peer sends to its application. */
async function callbacks() {
  const requests = [];
  const server = createServer(async (request, response) => {
    const body = JSON.parse(await text(request));
    const signed = Object.keys(request.headers).filter((name) => name.startsWith("webhook-"));
    requests.push({ ...pick(request, "method url"), signed: signed.sort(), body });
    response.setHeader("content-type", "application/json").end(JSON.stringify({ user: "ann", access: "write" }));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const [url, secret] = [`http://127.0.0.1:${server.address().port}`, `whsec_${btoa("s".repeat(32))}`];
  const authorize = core.authorizeByUrl({ url: `${url}/authorize`, secret });
  const peer = await site("calling", { authorize, webhook: { url: `${url}/events`, secret } });
  const headers = { authorization: "Bearer abc", cookie: "a=b", "content-type": "text/plain" };
  await peer.fetch(new Request(`${url}/documents/a`, { method: "PUT", body: "text", headers }));
  await settle(peer);
  await peer.erase("a");
  await settle(peer);
  observe("the requests for authorization and of a webhook", requests);
}

async function exported() {
  const { exports } = JSON.parse(readFileSync(new URL(import.meta.resolve("@yarrow/core/package.json")), "utf8"));
  for (const entry of Object.keys(exports).filter((path) => path !== "./package.json")) {
    const module = await attempt(() => import(`@yarrow/core${entry.slice(1)}`));
    const told = Object.entries(module).map(([name, value]) => [name, entry === "./command" ? typeof value : value]);
    observe(`the exports of ${entry}`, Object.fromEntries(told));
    if (entry === ".") offered.push(...told.filter(([name]) => /^[a-z]/.test(name)).map(([name]) => `core.${name}`));
  }
  const wrong = [
    { data: "request.json" },
    { data: "" },
    { listen: "x" },
    { role: "x" },
    { historyMs: -1 },
    { peers: ["x"] },
  ];
  for (const options of [...wrong, { name: "" }, { durability: { copies: 65 } }, { cluster: "" }, { lisen: "x" }]) {
    const created = await attempt(async () => (await core.createPeer({ data: "new", log() {}, ...options })).close());
    observe(`core.createPeer with ${exact(options)}`, created);
  }
  await see(() => [core.spaceOf("a/b"), core.spaceOf("a"), core.spaceFolder("d", "a")]);
  await see(() => [typeof core.spaceNameProblem("A b"), core.spaceArchiveUrl("file:///a", "b")]);
  await see(() => core.parseInvitation("yarrow-wrong"), outline);
  await see(() => core.readSignInKeys("restored"));
  await see(
    () => core.formatKey(core.readPublicKey("host")),
    (key) => key.length,
  );
  await see(() => core.authorizeByToken({ issuers: [] }));
  await see(() => core.authorizeByUrl({ url: "wrong", secret: "wrong" }));
}
