import { describe, expect, test } from "vitest";
import * as Y from "yjs";
import { LONG } from "@yarrow/testing/rounds";
import { createApplicationKey } from "../../src/auth/application-key.ts";
import { signToken } from "../../src/auth/sign-token.ts";
import { authorizeByToken } from "../../src/auth/token-authorize.ts";
import { authorizeByUrl } from "../../src/auth/url-authorize.ts";
import { ROUTES } from "../../src/http/route-list.ts";
import { startPeer, until } from "../peers.ts";
import { caller, openTab, signJwt, startApplication, statusOf, syncedTab } from "./application.ts";

const WORD = "DELETEDWORD";
const key = createApplicationKey();
const authorize = () => authorizeByToken({ issuers: [{ keys: [key.publicKey] }] });
const sign = (history) => signToken({ ...key, user: "ann", documents: { "*": "manage" }, forMs: 3_600_000, history });

/** Writes a document whose history and version contain a word that it no longer has. */
async function prepare(peer, name) {
  const since = peer.cursor();
  await peer.write(name, `Public ${WORD}`, { format: "markdown" });
  const { id } = await peer.saveVersion(name, { label: "draft" });
  const at = Date.now();
  await until(() => Date.now() > at + 1);
  const { token } = await peer.write(name, "Public", { format: "markdown", overwrite: true });
  return { since, id, at, token };
}

/** Also looks inside base64. */
function reveals(bytes) {
  const text = Buffer.from(bytes).toString("latin1");
  const decoded = [...text.matchAll(/[\w+/]{16,}/g)].map(([part]) => Buffer.from(part, "base64").toString("latin1"));
  return [text, ...decoded].some((part) => part.includes(WORD));
}

test("[APP6] with history: false, no route that reads returns a deleted word", LONG, async () => {
  const peer = await startPeer({ authorize: authorize(), authors: true });
  const { since, id, at, token } = await prepare(peer, "memo");
  const searches = ["", "format=update", "update=true", `at=${at}`, `version=${id}`, `since=${id}`];
  searches.push(`waitMs=0&since=${since}`, `waitMs=0&since=${since}&updates=false`, `q=Public&waitFor=${token}`);
  const paths = Object.keys(ROUTES)
    .filter((route) => route.startsWith("GET "))
    .flatMap((route) => searches.map((search) => `${route.slice(4).replace("{name}", "memo")}?${search}`))
    .filter((path) => path !== "/changes?");
  const leaks = async (history) => {
    const ask = caller(peer, await sign(history));
    const found = new Set();
    for (const path of paths) if (reveals(await (await ask("GET", path)).arrayBuffer())) found.add(path.split("?")[0]);
    return [...found];
  };
  expect(await leaks(true)).toEqual(expect.arrayContaining(["/changes", "/past/memo", "/authors/memo"]));
  expect(await leaks(false)).toEqual([]);
  const tab = await syncedTab(peer, "memo", { token: await sign(false), doc: new Y.Doc({ gc: false }) });
  expect(reveals(Y.encodeStateAsUpdate(tab.doc))).toBe(false);
});

describe("[APP6] a reader has the history only if it is granted", () => {
  const GRANTS = [
    [{ access: "read" }, 403],
    [{ access: "read", history: true }, 200],
    [{ access: "write" }, 200],
    [{ access: "write", history: false }, 403],
  ];
  const statusAt = (peer, token, name = "memo") => statusOf(caller(peer, token)("GET", `/history/${name}`));
  /** The token is the position in `GRANTS`. */
  const byPosition = ({ token }) => ({ user: "ann", ...GRANTS[token][0] });
  const position = (_grant, at) => String(at);
  const signed = ({ access, history }) =>
    signToken({ ...key, user: "ann", documents: { memo: access }, forMs: 3_600_000, history });
  const byUrl = async () => {
    const { url, secret } = await startApplication(byPosition);
    return authorizeByUrl({ url, secret });
  };

  test.each([
    ["a hook", () => byPosition, position],
    ["a URL", byUrl, position],
    ["a token", authorize, signed],
  ])("by %s", async (_way, create, tokenFor) => {
    const peer = await startPeer({ authorize: await create() });
    await prepare(peer, "memo");
    for (const [at, [grant, status]] of GRANTS.entries())
      expect([grant, await statusAt(peer, await tokenFor(grant, at))]).toEqual([grant, status]);
  });

  test("by an issuer, or by one of its rules for that rule's documents", async () => {
    const issuer = { keys: [key.publicKey], documents: { "*": "read" } };
    const rules = [{ when: { role: "auditor" }, documents: { "audited/*": "read" }, history: true }];
    const start = (more) => startPeer({ authorize: authorizeByToken({ issuers: [{ ...issuer, ...more }] }) });
    const [byIssuer, byRule] = await Promise.all([start({ history: true }), start({ rules })]);
    for (const peer of [byIssuer, byRule]) for (const name of ["memo", "audited/memo"]) await prepare(peer, name);
    const statuses = async (peer, claims) => {
      const token = await signJwt(key, "ann", claims);
      return [await statusAt(peer, token), await statusAt(peer, token, "audited/memo")];
    };
    expect(await statuses(byIssuer, {})).toEqual([200, 200]);
    expect(await statuses(byIssuer, { history: false })).toEqual([403, 403]);
    expect(await statuses(byRule, {})).toEqual([403, 403]);
    expect(await statuses(byRule, { role: "auditor" })).toEqual([403, 200]);
    expect(await statuses(byRule, { role: "auditor", history: false })).toEqual([403, 403]);
    expect(() => authorizeByToken({ issuers: [{ ...issuer, history: false }] })).toThrow("history can only be true");
  });

  test.each([{}, { spaces: { notes: {} } }])("by keepDeleted, with %j", async (options) => {
    const peer = await startPeer({ authorize: byPosition, keepDeleted: true, ...options });
    await peer.write("notes/memo", "Public", { format: "text" });
    expect(await statusAt(peer, "0", "notes/memo")).toBe(200);
    expect(await statusOf(caller(peer, "0")("GET", "/changes?prefix=notes/&waitMs=0"))).toBe(200);
  });

  test("and reads, lists and searches the current content without it", async () => {
    const peer = await startPeer({ authorize: byPosition, authors: true });
    const { token } = await prepare(peer, "memo");
    await peer.query("SELECT 1", [], { waitFor: token, timeoutMs: 60_000 });
    const reader = caller(peer, "0");
    for (const request of [
      ...["documents", "files", "conflicts", "authors", "rename"].map((route) => ["GET", `/${route}/memo`]),
      ...["/documents", "/records", "/conflicts", "/search?q=Public"].map((path) => ["GET", path]),
      ["GET", "/changes?updates=false&waitMs=0"],
      ["POST", "/query", { sql: "SELECT text FROM documents" }],
    ])
      expect([request, await statusOf(reader(...request))]).toEqual([request, 200]);
    expect((await (await reader("GET", "/versions/memo")).json()).error).toContain("history: true");
  });
});

test("[APP92] requests about history get 403, and all others still work", async () => {
  const peer = await startPeer({ authorize: authorize(), authors: true });
  const { id, at } = await prepare(peer, "memo");
  const { base } = await peer.read("memo", { format: "markdown" });
  const ask = caller(peer, await sign(false));
  for (const [status, ...request] of [
    [403, "GET", `/past/memo?at=${at}`],
    [403, "GET", "/history/memo"],
    [403, "GET", "/versions/memo"],
    [403, "POST", "/versions/memo", { label: "new" }],
    [403, "DELETE", `/versions/memo?version=${id}`],
    [403, "POST", `/revert/memo?at=${at}`],
    [403, "GET", `/authors/memo?since=${id}`],
    [403, "GET", `/authors/memo?version=${id}`],
    [403, "GET", "/changes?waitMs=0"],
    [403, "PUT", `/documents/memo?base=${id}`, "New", "text/markdown"],
    [403, "PATCH", `/documents/memo?base=${id}&root=meta`, { a: 1 }],
    [200, "GET", "/authors/memo"],
    [200, "GET", "/changes?waitMs=0&updates=false"],
    [200, "PUT", `/documents/memo?base=${base}`, "New", "text/markdown"],
    [200, "POST", "/copy/memo?to=copy"],
    [200, "POST", "/rename/memo?to=renamed"],
  ])
    expect([request, await statusOf(ask(...request))]).toEqual([request, status]);
});

test("[APP92] a write cannot test what an earlier state contained, unless the user has read that state", async () => {
  const peer = await startPeer({ authorize: ({ token }) => ({ user: token, access: "write", history: false }) });
  const [ann, bob] = [caller(peer, "ann"), caller(peer, "bob")];
  const baseOf = async (ask, search) => {
    const response = await ask("GET", `/documents/memo?${search}`);
    await response.arrayBuffer();
    return response.headers.get("yarrow-base");
  };
  const replace = async (ask, base, find) => {
    const response = await ask("PATCH", `/documents/memo?format=replace&base=${base}`, { find, replace: `${find}!` });
    return (await response.json()).code ?? response.status;
  };
  await peer.write("memo", `Public\n\n${WORD}`, { format: "markdown" });
  const { base: ofBackend } = await peer.read("memo", { format: "markdown" });
  const ofBob = await Promise.all(["format=markdown", "format=json"].map((search) => baseOf(bob, search)));
  await peer.write("memo", "Public", { format: "markdown", overwrite: true });
  const signature = (await baseOf(ann, "")).split(".").at(-1);

  for (const base of [ofBackend, ...ofBob, `${ofBackend}.${signature}`]) {
    for (const guess of [WORD, "OTHERWORD"]) {
      expect(await replace(ann, base, guess)).toBe("YARROW_BASE_UNKNOWN");
      const put = await ann("PUT", `/documents/memo?base=${base}`, `Public\n\n${guess}`, "text/markdown");
      expect((await put.json()).code).toBe("YARROW_BASE_UNKNOWN");
    }
  }
  for (const base of ofBob) expect(await replace(bob, base, "Public")).toBe(200);
  expect((await peer.read("memo", { format: "markdown" })).content).toBe("Public!\n");
  expect(await replace(ann, await baseOf(bob, ""), "Public")).toBe(200);
});

test("[APP92] a user cannot reach the history through a name for which they have the right", async () => {
  const peer = await startPeer({
    authorize: ({ name }) => ({ user: "ann", access: "manage", history: name.startsWith("own/") }),
  });
  await prepare(peer, "memo");
  const ask = caller(peer, "ann");
  expect(await statusOf(ask("POST", "/rename/memo?to=own/memo"))).toBe(403);
  expect(await statusOf(ask("POST", "/copy/memo?to=own/memo"))).toBe(200);
  expect(await peer.versions("own/memo")).toEqual([]);
  expect(reveals(await (await ask("GET", `/past/own/memo?at=${Date.now()}`)).arrayBuffer())).toBe(false);
});

test("[APP6] a running request ends when its grant loses the right to history", async () => {
  const state = { history: true, asked: 0 };
  const peer = await startPeer({
    authorize: () => (state.asked++, { user: "ann", access: "read", history: state.history }),
  });
  const polling = caller(peer, "ann")("GET", "/changes?waitMs=30000").then((response) => response.text());
  await until(() => state.asked > 0);
  state.history = false;
  await peer.recheck();
  await prepare(peer, "memo");
  expect(reveals(await polling.catch(() => ""))).toBe(false);
});

test("[APP6] with history: false, SQL and search read only current content", LONG, async () => {
  const peer = await startPeer({ authorize: authorize(), query: true });
  const patient = { timeoutMs: 60_000 };
  await peer.write("other", "Public paper 日本", { format: "text" });
  for (const text of [`Public draft 日本 日曜 ${WORD}`, "Public draft 日本"]) {
    const { token } = await peer.write("memo", text, { format: "text", overwrite: true });
    await peer.query("SELECT 1", [], { waitFor: token, ...patient });
  }
  const [owner, guest] = [caller(peer, await sign(true)), caller(peer, await sign(false))];
  const run = async (ask, sql, params) => {
    const response = await ask("POST", "/query", { sql, params, ...patient });
    const { rows } = await response.json();
    return rows ?? response.status;
  };
  const word = WORD.toLowerCase();
  for (const sql of [
    ...["documents_fts_data", "search_index_data", "main.[Documents_FTS_Data]", "/**/'search_index_data'"].map(
      (table) => `SELECT 1 FROM ${table} WHERE instr(block, CAST('${word.slice(1)}' AS BLOB))`,
    ),
    "; WITH documents AS (SELECT * FROM `documents_fts_data`) SELECT * FROM documents",
    "VALUES ((SELECT max(term) FROM search_index_idx))",
    "SELECT count(*) FROM documents_fts_idx",
    "SELECT value FROM json_each((SELECT json_group_array(hex(block)) FROM documents_fts_data))",
    "SELECT payload FROM dbstat",
  ]) {
    // The owner asks first, so that the guest could be given the shared result.
    expect(await run(owner, sql), sql).not.toHaveLength(0);
    expect(await run(guest, sql), sql).toBe(400);
  }
  for (const [sql, params, rows] of [
    [
      "-- note\nSELECT text AS documents_fts_data FROM main.documents WHERE name = ?1",
      ["memo"],
      [["Public draft 日本"]],
    ],
    ["SELECT count(*) FROM documents WHERE name LIKE :name OR id < 0", { name: "m%" }, [[1]]],
    [
      "SELECT snippet(documents_fts, 1, '[', ']', '', 8) FROM documents_fts(?) ORDER BY rank",
      ["d*"],
      [["Public [draft] 日本"]],
    ],
    ["SELECT highlight(documents_fts, 1, '[', ']') FROM documents_fts(?)", [word], []],
    ["SELECT rowid FROM search_index(?) UNION ALL SELECT rowid FROM search_index('del*')", [word], []],
    ["SELECT count(*) FROM documents, json_each(body) a, json_tree(body) b, jsonb_each(body) c", [], [[4]]],
    ["SELECT count(*) FROM sqlite_master, projection WHERE name = 'documents'", [], [[1]]],
    ["EXPLAIN QUERY PLAN SELECT 1", [], [expect.arrayContaining(["SCAN CONSTANT ROW"])]],
  ])
    expect(await run(guest, sql, params), sql).toEqual(rows);
  const search = async (text) => (await (await guest("GET", `/search?q=${text}&timeoutMs=60000`)).json()).results;
  expect(await search(word)).toEqual([]);
  // A single character matches as a prefix. The score must not count the deleted word that begins with it.
  const [one, other] = await search("日");
  expect(one.score).toBe(other.score);
});

test("[APP6] a peer that keeps deleted text refuses a grant without history", async () => {
  const peer = await startPeer({ authorize: authorize(), keepDeleted: true });
  await prepare(peer, "memo");
  const read = async (history) => statusOf(caller(peer, await sign(history))("GET", "/documents/memo"));
  expect([await read(true), await read(false)]).toEqual([200, 403]);
  const tab = openTab(peer, "memo", { token: await sign(false) });
  await until(() => tab.closes[0] === 4401);
});
