/** Spaces on real daemons, with stock clients: headquarters and a shop, and each feature within one space. */
import { spawnSync } from "node:child_process";
import {
  existsSync,
  globSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { isDeepStrictEqual } from "node:util";
import { connect } from "@yarrow/core/client";
import { createFetch } from "@yarrow/core/client/extras";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { SECRET, startReceiver } from "@yarrow/core/test/features/consumers/receiver.ts";
import { eventually, Workbench } from "../helpers/command.ts";
import { OldServer } from "../helpers/old-server.ts";
import { say } from "../helpers/say.ts";
import { daemonOf, openHocuspocus, openTab, serve, soon } from "../helpers/spaces-daemon.ts";

const bench = new Workbench();
const keyFile = join(bench.folder, "app.key");
let auth;

beforeAll(async () => {
  auth = (await say(["auth", "new", "--out", keyFile])).stdout.trim();
});
afterAll(() => bench.clean());

async function tokenFor(pattern, user = "ann") {
  return (await say(["token", pattern, "--write", "--user", user, "--key", keyFile])).stdout.trim();
}

function startClient(options) {
  const client = connect(options);
  onTestFinished(() => client.close());
  return client;
}

describe("headquarters and an invited shop", () => {
  const owner = ["--owner-key", join(bench.folder, "owner.key")];
  let hq;
  let shop;

  beforeAll(async () => {
    const spaces = { "shop-7": {}, "shop-8": {}, catalogue: {} };
    hq = await serve(bench, "hq", { auth, authors: true, spaces });
    await eventually(hq.states, (states) =>
      isDeepStrictEqual(states, { "shop-7": "ready", "shop-8": "ready", catalogue: "ready" }),
    );
    await hq.yarrow("append", "shop-8/secret-plan", "undercut the neighbours");
    await hq.yarrow("append", "catalogue/fruit", "oranges");
    const invite = async (...words) => (await hq.yarrow("invite", ...owner, "--space", ...words)).trim();
    await invite("shop-8");
    shop = await serve(bench, "shop", {
      spaces: {
        "shop-7": { join: await invite("shop-7") },
        catalogue: { join: await invite("catalogue", "--role", "follower") },
        "shop-8": "away",
      },
    });
    await eventually(shop.states, (states) =>
      isDeepStrictEqual(states, { "shop-7": "ready", catalogue: "ready", "shop-8": "away" }),
    );
  });

  test("[SYN10] the daemon enlarges libuv's pool before it starts", () => {
    const files = globSync(`/proc/${hq.running.child.pid}/task/*/comm`);
    // `cat` goes on if a worker thread has exited meanwhile.
    const names = spawnSync("cat", files, { encoding: "utf8" }).stdout.split("\n");
    expect(names.filter((name) => name === "libuv-worker")).toHaveLength(24);
  });

  test("edits of stock clients at the shop reach headquarters, with their authors and versions", async () => {
    const ann = openTab(`${shop.url}/shop-7`, "orders", await tokenFor("shop-7/*"));
    const ben = openHocuspocus(`${hq.url}/shop-7`, "shop-7/orders", await tokenFor("shop-7/*", "ben"));
    ben.text.insert(0, "twelve crates");
    await soon(() => ann.text.toJSON()).toBe("twelve crates");
    await soon(() => hq.yarrow("authors", "shop-7/orders")).toContain("ben");
    await shop.yarrow("versions", "save", "shop-7/orders", "Monday");
    ann.text.insert(13, " of lemons");
    await soon(() => hq.text("shop-7/orders")).toBe("twelve crates of lemons");
    await soon(() => hq.yarrow("versions", "list", "shop-7/orders")).toContain("Monday");
    const token = (await shop.yarrow("append", "shop-7/log", "opened", "--token")).trim();
    expect(await hq.yarrow("show", "shop-7/log", "--wait-for", token)).toContain("opened");
    await soon(async () => (await hq.attempt("verify", "--space", "shop-7", "--deep")).stdout).toMatch(/: equal/);
  });

  test("the shop reads the catalogue but cannot write it, and holds nothing of another shop", async () => {
    await soon(() => shop.text("catalogue/fruit")).toBe("oranges");
    expect((await shop.attempt("append", "catalogue/fruit", "x")).code).toBe(1);
    expect((await shop.attempt("append", "shop-8/x", "x")).stderr).toContain("YARROW_SPACE_AWAY");
    expect((await shop.attempt("append", "shop-9/x", "x")).stderr).toContain("YARROW_SPACE_UNKNOWN");
    expect((await shop.attempt("append", "shop-7/x", "x", "--space", "catalogue")).stderr).toContain("MISMATCH");
    const files = readdirSync(shop.data, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
    const stored = files.map((file) => readFileSync(join(file.parentPath, file.name), "latin1")).join("");
    expect([/oranges/.test(stored), /secret-plan|undercut/.test(stored)]).toEqual([true, false]);
  });

  test("HTTP and search work below a space's path, and a token covers only its own space", async () => {
    const headers = { authorization: `Bearer ${await tokenFor("shop-7/*")}`, "content-type": "text/plain" };
    const ask = (peer, path, init) => fetch(peer.url.replace("ws", "http") + path, { headers, ...init });
    const put = await ask(hq, "/shop-7/documents/shop-7/memo?root=text", { method: "PUT", body: "undercut nobody" });
    expect(put.status).toBe(200);
    const search = async () => (await ask(hq, "/shop-7/search?q=undercut&prefix=shop-7/")).json();
    await soon(async () => (await search()).results?.map(({ name }) => name)).toEqual(["shop-7/memo"]);
    expect((await ask(hq, "/documents/shop-8/secret-plan")).status).toBe(403);
    // The shop has learned the signing key from its invitations.
    expect((await ask(shop, "/documents/shop-7/memo", { headers: {} })).status).toBe(401);
    const stray = openHocuspocus(`${hq.url}/shop-7`, "shop-8/stray", await tokenFor("*"));
    stray.text.insert(0, "lost");
    await soon(() => stray.denials).not.toEqual([]);
    expect((await hq.json("documents", "--prefix", "shop-8/")).documents).toHaveLength(1);
  });

  test("status lists all spaces, and --space shows one", async () => {
    const all = await shop.yarrow("status");
    expect(all).toMatch(/catalogue +ready +follower +1 .* 1 open/);
    expect(all).toContain("away: shop-8");
    expect(await shop.yarrow("status", "--space", "catalogue")).toMatch(/follower[^]*members[^]*ROUND TRIP/);
  });

  test.each([
    ["invite"],
    ["expel", "abc"],
    ["link", "pause", "abc"],
    ["link", "limit", "abc", "1M"],
    ["link", "forget", "abc"],
    ["search", "oranges"],
    ["query", "SELECT 1"],
    ["bridge", "ws://127.0.0.1:1"],
  ])("[SPC21] %s without --space names the spaces to choose from", async (...words) => {
    const { code, stderr } = await hq.attempt(...words);
    expect([code, stderr]).toEqual([2, expect.stringMatching(/YARROW_SPACE_REQUIRED[^]*--space NAME.*shop-7, shop-8/)]);
  });

  test("query --all-spaces concatenates the rows of every space, up to --max-rows in total", async () => {
    const sql = "SELECT name FROM documents WHERE name LIKE '%fruit' OR name LIKE '%plan'";
    const query = (...words) => hq.json("query", sql, "--all-spaces", "--timeout", "60s", ...words);
    const { columns, rows, truncated } = await query();
    expect([columns, truncated]).toEqual([["space", "name"], false]);
    expect(rows.map(String).toSorted((a, b) => a.localeCompare(b))).toEqual([
      "catalogue,catalogue/fruit",
      "shop-8,shop-8/secret-plan",
    ]);
    expect(await query("--max-rows", "1")).toMatchObject({ rows: [expect.anything()], truncated: true });
    expect(await query("--max-rows", "2")).toMatchObject({ truncated: false });
  });

  test("metrics have series per space, and the others cover all spaces", async () => {
    const lines = (await hq.metrics()).split("\n");
    const expected = [
      'yarrow_space_ready{space="shop-8"} 1',
      'yarrow_space_documents{space="catalogue"} 1',
      'yarrow_space_links{space="shop-7"} 1',
      'yarrow_space_links{space="shop-8"} 0',
      'yarrow_links{state="open"} 2',
    ];
    expect(lines).toEqual(expect.arrayContaining(expected));
    expect(lines).toContainEqual(expect.stringMatching(/^yarrow_space_committed_updates_total{space="shop-8"} [1-9]/));
    expect(await shop.metrics()).toContain('yarrow_space_state{space="shop-8",state="away"} 1');
  });

  test("the bridge syncs one space with another server", async () => {
    const old = new OldServer();
    await old.start();
    onTestFinished(() => old.stop());
    openTab(old.url, "shop-8/legacy").text.insert(0, "from the old server");
    const bridge = await bench.start(["bridge", old.url, "shop-8/legacy", "--space", "shop-8", "--data", hq.data]);
    await soon(() => hq.text("shop-8/legacy")).toBe("from the old server");
    await bridge.until(() => bridge.stdout.at(-1).startsWith("1 of 1 document equal"));
    expect(await bridge.end()).toBe(0);
  });

  test("pausing, promoting and expelling affect one space", async () => {
    const links = async () => Object.fromEntries((await hq.status()).spaces.map((one) => [one.name, one.links]));
    await hq.yarrow("link", "pause", "--space", "shop-7");
    await soon(links).toMatchObject({ "shop-7": 0, catalogue: 1 });
    await hq.yarrow("link", "resume", "--space", "shop-7");
    await shop.yarrow("promote", "--space", "catalogue", ...owner);
    await shop.yarrow("append", "catalogue/fruit", "pears");
    await soon(() => hq.text("catalogue/fruit")).toContain("pears");
    await hq.yarrow("expel", (await shop.status("catalogue")).peerId, "--space", "catalogue", ...owner);
    await soon(links).toMatchObject({ "shop-7": 1, catalogue: 0 });
    expect((await hq.status("shop-7")).members.known.map(({ standing }) => standing)).toEqual(["writer", "writer"]);
  });
});

test("[SPC20] the list reloads when a ConfigMap is swapped and on SIGHUP, and a bad list changes nothing", async () => {
  // Kubernetes mounts a ConfigMap as yarrow.yaml -> ..data/yarrow.yaml, and swaps the link ..data.
  const mount = join(bench.folder, "config-map");
  let revision = 0;
  const publish = (yaml) => {
    mkdirSync(join(mount, `..${++revision}`), { recursive: true });
    writeFileSync(join(mount, `..${revision}`, "yarrow.yaml"), yaml);
    symlinkSync(`..${revision}`, join(mount, "..next"));
    renameSync(join(mount, "..next"), join(mount, "..data"));
  };
  publish("spaces: [a, b]");
  const file = join(mount, "yarrow.yaml");
  symlinkSync("..data/yarrow.yaml", file);
  const data = join(bench.folder, "reloading");
  const words = ["serve", "--data", data, "--listen", "127.0.0.1:0", "--admin", "127.0.0.1:0"];
  const peer = daemonOf(await bench.start(words, { YARROW_CONFIG: file }), data);
  const problems = async () => (await peer.status()).problems.map(({ part, detail }) => `${part}: ${detail}`);
  await soon(peer.states).toEqual({ a: "ready", b: "ready" });
  await peer.yarrow("append", "b/kept", "still here");
  const tab = openTab(peer.url, "a/note");
  await soon(() => tab.provider.synced).toBe(true);

  publish("spaces: [a, c]");
  await soon(peer.states).toEqual({ a: "ready", c: "ready" });
  expect(await peer.metrics()).not.toContain('space="b"');
  publish("spaces: [a, Not_Valid]");
  await soon(problems).toEqual([expect.stringMatching(/^settings: .*"Not_Valid" is not a valid space name/)]);
  expect(await peer.metrics()).toContain('yarrow_problem{part="settings"} 1');
  publish("");
  await soon(problems).toEqual([expect.stringContaining("the spaces setting is missing")]);
  expect(await peer.states()).toEqual({ a: "ready", c: "ready" });

  publish("spaces: [a, b]");
  peer.running.child.kill("SIGHUP");
  await soon(() => peer.running.stderr).toMatch(/SIGHUP.*reloaded the settings|reloaded the settings.*SIGHUP/);
  await soon(() => peer.text("b/kept")).toBe("still here");
  expect([await problems(), tab.closes]).toEqual([[], []]);
});

test("with --keep-unlisted, commands without --space use the documents outside all spaces", async () => {
  const peer = await serve(bench, "mixed", { spaces: ["a"], "keep-unlisted": true });
  await soon(peer.states).toEqual({ a: "ready" });
  for (const name of ["a/inside", "outside"]) await peer.yarrow("append", name, "x");
  expect(await peer.yarrow("verify")).toContain("1 document checked");
  expect(await peer.yarrow("status")).toMatch(/fingerprint[^]*\na +ready/);
  const { rows } = await peer.json("query", "SELECT name FROM documents", "--all-spaces", "--timeout", "60s");
  expect(rows).toEqual([
    [null, "outside"],
    ["a", "a/inside"],
  ]);
});

test("[SPC22] an invitation that would change the authentication is not applied by a reload", async () => {
  const hq = await serve(bench, "strict", { auth, spaces: ["a"] });
  await soon(hq.states).toEqual({ a: "ready" });
  const invitation = await hq.yarrow("invite", "--space", "a", "--owner-key", join(bench.folder, "strict.key"));
  const open = await serve(bench, "open", { spaces: {} });
  open.configure({ spaces: { a: { join: invitation.trim() } } });
  await soon(async () => (await open.status()).problems[0]?.detail).toContain("changes the authentication");
  expect(await open.states()).toEqual({});
});

test("[SPC15] webhooks, backups and the archive cover each space, and restore it", async () => {
  const receiver = await startReceiver();
  const archive = pathToFileURL(join(bench.folder, "archive")).href;
  const backups = join(bench.folder, "backups");
  const settings = { spaces: ["a", "b"], archive, webhook: receiver.url, "backup-dir": backups };
  const peer = await serve(bench, "kept", settings, { YARROW_WEBHOOK_SECRET: SECRET });
  await soon(peer.states).toEqual({ a: "ready", b: "ready" });
  for (const name of ["a/one", "b/two"]) await peer.yarrow("append", name, `text of ${name}`);
  await soon(receiver.names).toEqual(["a/one", "b/two"]);
  await soon(peer.metrics).toContain("yarrow_webhook_delivered_total 2");
  await soon(() => ["a", "b"].map((space) => existsSync(join(backups, "spaces", space)))).toEqual([true, true]);
  const backup = join(bench.folder, "a.backup");
  expect((await peer.json("backup", backup, "--space", "a")).documents.alive).toBe(1);
  await soon(async () => (await say(["show", "b/two", "--from", archive])).stdout).toContain("text of b/two");
  await peer.running.end();

  const listed = await say(["archive", "list", archive, "--space", "a", "--json"]);
  expect(JSON.parse(listed.stdout).documents.map(({ name }) => name)).toEqual(["a/one"]);
  expect((await say(["archive", "verify", archive, "--space", "b"])).code).toBe(0);
  expect((await say(["archive", "status", archive])).stdout).toMatch(/^space a\n[^]*^space b\n/m);
  expect((await say(["archive", "status", archive, "--space", "_unlisted"])).stderr).toContain("has archives of a, b.");

  const into = ["--data", join(bench.folder, "by-hand")];
  expect((await say(["restore", backup, "--space", "a", ...into])).stdout).toContain("list a in the spaces setting");
  expect((await say(["restore", archive, "--space", "b", "--cluster", "acme", ...into])).code).toBe(0);
  const restored = [
    await serve(bench, "by-hand", { spaces: ["a", "b"] }),
    await serve(bench, "automatic", { spaces: ["a", "b", "new"], archive, "restore-if-empty": true }),
  ];
  for (const copy of restored) {
    await soon(copy.states).toMatchObject({ a: "ready", b: "ready" });
    expect([await copy.text("a/one"), await copy.text("b/two")]).toEqual(["text of a/one", "text of b/two"]);
    expect((await copy.status("a")).apart).toBe(false);
  }
});

test("the Yarrow client lists, saves and fails over, with a space's address and with the peer's", async () => {
  const first = await serve(bench, "first", { auth, spaces: ["a", "b"], "insecure-links": true });
  const second = await serve(bench, "second", { auth, spaces: ["a", "b"], "insecure-links": true, peer: first.url });
  await soon(second.states).toEqual({ a: "ready", b: "ready" });
  const token = await tokenFor("*");
  const routed = startClient({ peers: [`${first.url}/a`, `${second.url}/a`], token });
  const direct = startClient({ peers: [first.url, second.url], token });
  const lists = [routed.list("a/"), direct.list("a/"), direct.list("b/")];
  const listed = () => lists.map(({ state }) => state.documents.filter((one) => one.changedAt).map((one) => one.name));
  const notes = [routed.open("a/x/y z"), direct.open("a/direct"), direct.open("b/direct")];
  for (const note of notes) note.doc.getText("text").insert(0, "one");
  await Promise.all(notes.map((note) => note.saved({ copies: 1, timeoutMs: 30_000 })));
  await soon(listed).toEqual([["a/direct", "a/x/y z"], ["a/direct", "a/x/y z"], ["b/direct"]]);
  expect((await createFetch(routed)("/documents/a/direct")).status).toBe(200);

  first.configure({ spaces: { a: "away", b: {} } });
  await soon(first.states).toEqual({ a: "away", b: "ready" });
  for (const note of notes) note.doc.getText("text").insert(3, " two");
  await Promise.all(notes.map((note) => note.saved()));
  expect(notes.map(({ state }) => state.peer)).toEqual([`${second.url}/a`, second.url, first.url]);
  expect(await second.text("a/x/y z")).toBe("one two");
  await second.yarrow("append", "a/later", "x");
  await soon(() => listed().map((names) => names.includes("a/later"))).toEqual([true, true, false]);
  // A new client starts at the first peer, which no longer has the space.
  for (const path of ["", "/a"]) {
    const client = startClient({ peers: [first.url + path, second.url + path], token });
    expect((await createFetch(client)("/documents/a/later")).status).toBe(200);
  }

  // A name in no space is refused. It must not count as deleted, which would discard the offline copy.
  const lost = direct.open("nowhere/note");
  await soon(() => lost.state.connection).toBe("refused");
});
