/** The tables of docs/reference/access.md, cell by cell, at real doors. */
import { createPrivateKey } from "node:crypto";
import { readFileSync } from "node:fs";
import { request } from "node:http";
import { join } from "node:path";
import { SignJWT } from "jose";
import { beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { WebSocket } from "ws";
import { WebsocketProvider } from "y-websocket";
import * as Y from "yjs";
import { sweep } from "@yarrow/testing/rounds";
import { createApplicationKey } from "../../src/auth/application-key.ts";
import { signToken } from "../../src/auth/sign-token.ts";
import { authorizeByToken } from "../../src/auth/token-authorize.ts";
import { TUS } from "../features/files/tus.ts";
import { startSharedPeer, until } from "../peers.ts";

const [visitors, machine] = tablesOf(
  readFileSync(new URL("../../../../docs/reference/access.md", import.meta.url), "utf8"),
);
const HOUR_MS = 3_600_000;
const key = createApplicationKey();

/** Rows of each table under its columns. A row that begins with several credentials counts once for each. */
function tablesOf(page) {
  return page
    .split("\n\n")
    .filter((part) => part.startsWith("|") && part.includes("| yes |"))
    .map((part) => {
      const [head, , ...rows] = part.split("\n").map((line) =>
        line
          .split("|")
          .slice(1, -1)
          .map((cell) => cell.trim()),
      );
      const single = rows.flatMap(([first, ...others]) => first.split("; ").map((one) => [one, ...others]));
      return single.map((row) => ({ row, cells: Object.fromEntries(head.map((name, index) => [name, row[index]])) }));
    });
}

const sign = (documents, forMs = HOUR_MS, privateKey = key.privateKey) =>
  signToken({ privateKey, user: "ann", documents, forMs });

/** What somebody shows, by the words of the page. */
async function shown(words, data, adminUrl) {
  if (words === "no token" || words === "nothing" || words.startsWith("permission to open")) return undefined;
  if (words.includes("an unknown key")) return sign({ "*": "manage" }, HOUR_MS, createApplicationKey().privateKey);
  if (words.includes("without a signature")) {
    const [, claims] = (await sign({ "*": "manage" })).split(".");
    return `${Buffer.from('{"alg":"none"}').toString("base64url")}.${claims}.`;
  }
  if (words.includes("expired")) {
    const token = new SignJWT({ docs: { "*": "manage" } }).setProtectedHeader({ alg: "ES256" }).setSubject("ann");
    return token.setExpirationTime("1 hour ago").sign(createPrivateKey(key.privateKey));
  }
  if (words.includes("for other documents")) return sign({ "elsewhere/*": "manage" });
  if (words.includes("a user's token")) return sign({ "*": "manage" });
  if (words.includes("console")) {
    const headers = { authorization: `Bearer ${await shown("admin", data)}` };
    return (await (await fetch(`${adminUrl}/console/token`, { method: "POST", headers })).json()).token;
  }
  if (/admin/.test(words)) return readFileSync(join(data, "admin.token"), "utf8").trim();
  return sign(JSON.parse(`{${words.replaceAll("`", "")}}`));
}

/** What a session comes to: each operation is over before the next begins. */
async function bySession(peer, name, token) {
  const doc = new Y.Doc();
  const params = token === undefined ? {} : { token };
  const provider = new WebsocketProvider(peer.url, name, doc, {
    params,
    WebSocketPolyfill: WebSocket,
    disableBc: true,
  });
  const seen = await peer.open(name);
  onTestFinished(async () => {
    provider.destroy();
    doc.destroy();
    await seen.close();
  });
  const closed = new Promise((resolve) => provider.on("connection-close", (event) => resolve(event?.code)));
  const synced = new Promise((resolve) => provider.on("sync", () => resolve("synced")));
  const came = await Promise.race([closed, synced]);
  if (came !== "synced") return { reads: false, writes: false, cursor: false, code: came };
  const reads = doc.getText("body").toString() === "there";
  doc.getText("body").insert(0, "typed ");
  // The cursor proves that the edit has arrived. On a slow disk it overtakes the edit, but opening a handle does not.
  provider.awareness.setLocalState({ here: true });
  await until(() => seen.awareness.getStates().get(doc.clientID)?.here === true);
  await (await peer.open(name)).close();
  return { reads, writes: seen.doc.getText("body").toString() === "typed there", cursor: true };
}

/** A collection's request succeeds even if a write in it is denied, so this reads the outcome of that write. */
async function savesRecord(ask, name, fields) {
  const writes = [{ name, incarnation: 1, base: "AAA=", ...fields }];
  let text = "";
  const status = await ask("POST", `/documents?prefix=${name}`, { writes }, { onData: (chunk) => (text += chunk) });
  if (status !== 200) return false;
  const [{ outcome }] = JSON.parse(text).results;
  expect(["saved", "denied"]).toContain(outcome);
  return outcome === "saved";
}

/** The statuses of the four requests of a resumable upload. */
async function uploadInParts(ask, name) {
  let location = "?upload=none";
  const extra = {
    headers: { ...TUS, "upload-length": 5, "upload-offset": 0 },
    onHeaders: (headers) => (location = headers.location ?? location),
  };
  const statuses = [await ask("POST", `/uploads/${name}`, undefined, extra)];
  for (const [method, body] of [["HEAD"], ["PATCH", "bytes"], ["DELETE"]])
    statuses.push(await ask(method, `/uploads/${name}${location}`, body, extra));
  return statuses;
}

/** The operations of a column, as requests. */
const REQUESTS = {
  "metrics, status": (ask) => ask("GET", "/status"),
  reads: async (ask, name) => {
    const status = await ask("GET", `/documents/${name}`);
    expect(await ask("GET", `/conflicts/${name}`)).toBe(status);
    expect(await ask("GET", `/rename/${name}`)).toBe(status);
    expect(await ask("GET", `/files/${name}`)).toBe(status);
    expect(await ask("GET", `/files/${name}?file=none`)).toBe(status === 200 ? 404 : status);
    // The root is plain text, so a caller who may read it gets 400.
    expect(await ask("GET", `/documents/${name}?format=markdown`)).toBe(status === 200 ? 400 : status);
    return status;
  },
  writes: async (ask, name) => {
    const status = await ask("PUT", `/documents/${name}?root=body&overwrite=true`, "put");
    expect(await ask("PUT", `/documents/${name}?root=page&format=markdown&overwrite=true`, "# put")).toBe(status);
    expect(await savesRecord(ask, name, { update: "AAA=" })).toBe(status === 200);
    const inBulk = await ask("POST", `/records?prefix=${name}`, { records: [{ name, value: {} }] });
    expect(inBulk === 200).toBe(status === 200);
    expect(await ask("POST", `/files/${name}?file=added`, "bytes")).toBe(status);
    expect(await uploadInParts(ask, name)).toEqual(status === 200 ? [201, 200, 204, 204] : Array(4).fill(status));
    expect(await ask("DELETE", `/conflicts/${name}?conflict=none`)).toBe(status);
    expect(await ask("POST", `/conflicts/${name}?conflict=none`)).toBe(status === 200 ? 404 : status);
    expect(await ask("POST", `/stream/${name}?root=body&append=true`, " more")).toBe(status);
    expect(await ask("PATCH", `/documents/${name}?root=meta`, { patched: true })).toBe(status);
    expect(await ask("PATCH", `/documents/${name}?root=page&format=replace`, { find: "put", replace: "set" })).toBe(
      status,
    );
    return status;
  },
  deletes: async (ask, name) => {
    const status = await ask("DELETE", `/documents/${name}`);
    expect(await ask("DELETE", `/files/${name}?file=added`)).toBe(status);
    expect(await ask("POST", `/import/${name}`, { incarnation: 4 })).toBe(status);
    // The peer has no hooks, so a caller who may use them gets 400.
    for (const route of ["flush", "reset"])
      expect(await ask("POST", `/${route}/${name}`)).toBe(status === 200 ? 400 : status);
    expect(await savesRecord(ask, name, { delete: true })).toBe(status === 200);
    const inBulk = await ask("POST", `/records?prefix=${name}`, { records: [{ name, delete: true }] });
    expect(inBulk === 200).toBe(status === 200);
    return status;
  },
  "lists, queries": async (ask) => {
    const statuses = [
      await ask("GET", "/documents"),
      await ask("GET", "/records"),
      await ask("POST", "/records/find", {}),
      await ask("POST", "/records/keys", { names: [] }),
      await ask("POST", "/changes", { where: {} }),
      await ask("POST", "/documents", { writes: [] }),
      await ask("POST", "/query", { sql: "select 1", timeoutMs: 60_000 }),
    ];
    expect(new Set(statuses.map((status) => status === 200)).size).toBe(1);
    return statuses[0];
  },
  operates: (ask) => ask("POST", "/compact"),
};

/** The columns that only the table for the main port has. */
const WITHIN_PREFIX = {
  prefix: async (ask) => {
    const statuses = new Set();
    for (const path of [
      "/documents?",
      "/records?",
      "/conflicts?",
      "/changes?waitMs=0&updates=false&",
      "/search?q=there&timeoutMs=60000&",
    ])
      statuses.add(await ask("GET", `${path}prefix=notes/`));
    statuses.add(await ask("DELETE", "/conflicts?prefix=notes/&field=none"));
    statuses.add(await ask("POST", "/changes?prefix=notes/", { where: {} }));
    statuses.add(await ask("POST", "/documents?prefix=notes/", { writes: [] }));
    expect(statuses.size).toBe(1);
    return [...statuses][0];
  },
  copies: (ask, name) => ask("POST", `/copy/${name}?to=${name}-new`),
  renames: (ask, name) => ask("POST", `/rename/${name}?to=${name}-new`),
  "reads versions": async (ask, name, id) => {
    const statuses = new Set();
    for (const path of [
      `/versions/${name}`,
      `/files/${name}?deleted=true`,
      `/past/${name}?version=${id}`,
      `/authors/${name}?since=${id}`,
    ])
      statuses.add(await ask("GET", path));
    expect(statuses.size).toBe(1);
    return [...statuses][0];
  },
  "saves versions": (ask, name) => ask("POST", `/versions/${name}`, { label: "new" }),
  "manages versions": async (ask, name, id) => {
    const status = await ask("POST", `/revert/${name}?version=${id}`);
    expect(await ask("DELETE", `/versions/${name}?version=${id}`)).toBe(status);
    return status;
  },
  // An early time, so that the tokens of the other cells stay valid.
  revokes: (ask) => ask("POST", "/revoke", { prefix: "notes/", before: 1 }),
};

/** Where is `{ port }` or `{ socketPath }`; resolves to the status. */
function sender({ base = "", ...where }, token) {
  return (method, path, body, { headers: more, onHeaders, onData = () => {} } = {}) =>
    new Promise((resolve, reject) => {
      const type = typeof body === "string" ? "text/plain" : "application/json";
      const headers = { "content-type": type, ...(token === undefined ? {} : { authorization: `Bearer ${token}` }) };
      const asked = request(
        { host: "127.0.0.1", ...where, method, path: base + path, headers: { ...headers, ...more }, agent: false },
        (response) => {
          onHeaders?.(response.headers);
          response.on("data", onData).once("end", () => resolve(response.statusCode));
        },
      );
      asked.once("error", reject).end(typeof body === "string" ? body : JSON.stringify(body));
    });
}

/** A document of its own for each cell, so that none sees what another has done. */
async function fresh(peer, name) {
  const document = await peer.open(name);
  document.doc.getText("body").insert(0, "there");
  await document.saved();
  await document.close();
  return name;
}

async function byHttp(peer, column, place, name, token) {
  await fresh(peer, name);
  const version = column.endsWith("versions") ? await peer.saveVersion(name, { label: "old" }) : undefined;
  const status = await (REQUESTS[column] ?? WITHIN_PREFIX[column])(sender(place, token), name, version?.id);
  if (status !== 200) expect([column, status]).toEqual([column, status === 401 ? 401 : 403]);
  return status === 200;
}

const portOf = (url) => ({ port: Number(new URL(url).port) });
const yesNo = (is) => (is ? "yes" : "no");

/** The metrics address has no other routes, so it responds with 404 instead of asking for a credential. */
async function checkMetricsAddress(peer, token, cells) {
  const ask = sender(portOf(peer.metricsUrl), token);
  const name = await fresh(peer, "machine/metrics");
  for (const send of Object.values(REQUESTS)) expect(await send(ask, name)).toBe(404);
  expect([await ask("GET", "/metrics"), cells]).toEqual([200, ["metrics only", "no", "no", "no", "no", "no"]]);
}

describe("[AUT30] the access table", () => {
  const peers = {};
  beforeAll(async () => {
    const authorize = authorizeByToken({ issuers: [{ keys: [key.publicKey] }] });
    const metrics = async () => ({ contentType: "text/plain", body: "up 1\n" });
    const signsIn = await startSharedPeer({ authorize, admin: "127.0.0.1:0", metrics, metricsListen: "127.0.0.1:0" });
    const open = await startSharedPeer({ admin: "127.0.0.1:0" });
    const spaces = { notes: {} };
    const host = await startSharedPeer({ authorize, admin: "127.0.0.1:0", spaces });
    Object.assign(peers, { signsIn, open, host });
    return () => Promise.all([signsIn.close(), open.close(), host.close()]);
  });

  it.each(sweep(["", "/notes"]).flatMap((base) => visitors.map(({ row }, index) => [base, row[0], index])))(
    "on the client port at host%s, with %s",
    async (base, words, index) => {
      const { row } = visitors[index];
      const { peer, data } = base === "" ? peers.signsIn : peers.host;
      const token = await shown(words, data);
      const session = await bySession(peer, await fresh(peer, `notes/${index}/session`), token);
      if (!session.reads) expect(session.code).toBe(words.includes("expired") ? 4501 : 4401);
      const found = [session.reads, session.writes, session.cursor];
      for (const column of ["reads", "writes", "deletes", "lists, queries", "operates", ...Object.keys(WITHIN_PREFIX)])
        found.push(
          await byHttp(peer, column, { ...portOf(peer.url), base }, `notes/${index}/${column.slice(0, 5)}`, token),
        );
      expect(found.map(yesNo)).toEqual(row.slice(1));
    },
  );

  it.each(machine.map(({ row }, index) => [row.slice(0, 2).join(": "), index]))(
    "on the machine, %s",
    async (_words, index) => {
      const { row, cells } = machine[index];
      const { peer, data } = cells.endpoint.includes("without") ? peers.open : peers.signsIn;
      const place = cells.endpoint.includes("control")
        ? { socketPath: join(data, "control.sock") }
        : portOf(peer.adminUrl);
      const token = await shown(cells.credential, data, peer.adminUrl);
      if (cells.endpoint.includes("--metrics")) return checkMetricsAddress(peer, token, row.slice(2));
      const found = [];
      for (const column of Object.keys(REQUESTS))
        found.push(await byHttp(peer, column, place, `machine/${index}/${column.slice(0, 5)}`, token));
      expect(found.map(yesNo)).toEqual(row.slice(2));
    },
  );
});
