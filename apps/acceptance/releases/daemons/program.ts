/**
 * A program as people wrote it for release 0.1.0, with most of what a peer offered then. It stays as it is: what it does goes on working, and its
 * types fit. `answers.json` has the form of what 0.1.0 answered.
 */
import { join } from "node:path";
import {
  BACKUP_EVERY_MS_MIN,
  connectControl,
  COPIES_MAX,
  countDocuments,
  createPeer,
  exportDocuments,
  formatKey,
  readPublicKey,
  restoreBackup,
  restorePast,
  verifyBackup,
  YarrowError,
} from "@yarrow/core";
import type { ControlClient, DocumentHandle, Peer, PeerOptions, PeerStatus } from "@yarrow/core";
import * as Y from "yjs";

type Answers = Record<string, unknown>;
type Until = (condition: () => boolean) => Promise<unknown>;

/** Uses a writer and a follower in `folder`, and tells all that it was answered. */
export async function useRelease(folder: string, until: Until): Promise<Answers> {
  const writer = await createPeer(writerOptions(folder));
  const follower = await createPeer({
    data: join(folder, "follower"),
    listen: "127.0.0.1:0",
    cluster: "notes",
    peers: [writer.url ?? ""],
    role: "follower",
  });
  const closed = new Promise<string>((resolve) => void writer.on("closed", resolve));
  await until(() => isSettled(writer.status()) && follower.status().lag.lagMs !== undefined);
  const answers: Answers = { status: writer.status(), counters: writer.counters() };
  const note = await writer.open("notes/today");
  const token = await write(note);
  await follower.waitFor(token);
  await follower.waitUntilFresh({ maxLagMs: 60_000 });
  await until(() => isSettled(writer.status()));
  Object.assign(answers, await useDocuments(writer, token), await useFiles(writer, folder));
  const control = await connectControl(join(folder, "writer"));
  Object.assign(answers, await useControl(control, follower.peerId), await useHttp(writer));
  answers["refused"] = await follower.delete("notes/today").catch(codeOf);
  await note.close();
  await control.stop();
  answers["closed"] = await closed;
  await control.close();
  await follower.close();
  return answers;
}

function codeOf(error: unknown): string {
  return error instanceof YarrowError ? error.code : String(error);
}

function writerOptions(folder: string): PeerOptions {
  return {
    data: join(folder, "writer"),
    listen: "127.0.0.1:0",
    admin: "127.0.0.1:0",
    peers: [],
    role: "writer",
    discovery: true,
    cluster: "notes",
    durability: { synchronous: "normal", copies: 0, whenMissing: "degrade", timeoutMs: 1_000 },
    historyMs: 3_600_000,
    query: true,
    earlyWorker: false,
    insecure: false,
    limits: { pingIntervalMs: 1_000 },
    backups: { folder: join(folder, "backups"), everyMs: 1_000 * BACKUP_EVERY_MS_MIN, keep: 2, maxBytesPerSecond: 1e9 },
    metrics: async () => ({ contentType: "text/plain", body: "up 1\n" }),
    log: ({ level, message, fields }) => void [level, message, fields],
  };
}

/** The peers are linked, and have measured and compared all that `status` tells. */
function isSettled({ links, backup }: PeerStatus): boolean {
  const [link] = links;
  const isMeasured = link?.rttMs !== undefined && link.follower?.lagMs !== undefined && link.equal;
  return isMeasured && backup.last !== undefined;
}

async function write(note: DocumentHandle): Promise<string> {
  note.on("replaced", (reason) => void reason);
  note.doc.getText("body").insert(0, "buy oranges");
  note.doc.getMap("meta").set("title", "today");
  await note.saved();
  return note.saved({ copies: 1, timeoutMs: 60_000 });
}

async function useDocuments(peer: Peer, token: string): Promise<Answers> {
  const doc = new Y.Doc();
  doc.getText("body").insert(0, "from elsewhere");
  const imported: Promise<void> = peer.importUpdate("other", Y.encodeStateAsUpdate(doc), { principal: "ann" });
  await imported;
  const cursor = peer.cursor();
  const instant = new Date();
  const deleted = await peer.delete("other");
  const changes = peer.changes({ since: cursor })[Symbol.asyncIterator]();
  const past = peer.at(instant);
  const { doc: copy, ...old } = await past.open("notes/today", { as: { root: "body", kind: "text" } });
  const sql = "SELECT name, json_extract(body, '$.body') FROM documents WHERE name LIKE ?";
  const answers: Answers = {
    deleted,
    documents: peer.documents({ prefix: "notes/", limit: 10, deleted: true }),
    show: await peer.show("notes/today"),
    change: (await changes.next()).value,
    query: await peer.query(sql, ["notes/%"], { after: token, timeoutMs: 60_000, maxRows: 5 }),
    old,
    copy: copy.getText("body").toString(),
    older: await past.documents({ limit: 10 }),
    history: await peer.history("notes/today", { limit: 1, togetherMs: 0 }),
    revert: await peer.revert("notes/today", instant, { timeoutMs: 60_000 }),
    verify: await peer.verify({ deep: true, timeoutMs: 60_000 }),
    compact: await peer.compact(),
    quarantined: peer.quarantined(),
    release: await peer.release("notes/today"),
  };
  await changes.return?.();
  return answers;
}

async function useFiles(peer: Peer, folder: string): Promise<Answers> {
  const file = join(folder, "notes.backup");
  const stages = new Set<string>();
  const backup = await peer.backup(file, { maxBytesPerSecond: 1e9, onProgress: ({ stage }) => stages.add(stage) });
  return {
    backup,
    verified: await verifyBackup(file),
    restored: await restoreBackup(file, join(folder, "restored")),
    past: await restorePast(file, join(folder, "then"), { at: backup.takenMs, cluster: "then" }),
    exported: [...exportDocuments(file, "notes/")],
    count: countDocuments(file),
    key: formatKey(readPublicKey(join(folder, "restored"))).length,
    copies: COPIES_MAX,
  };
}

async function useControl(control: ControlClient, other: string): Promise<Answers> {
  const token = await control.append("list", "milk", { root: "body", copies: 1, timeoutMs: 3_600_000 });
  await control.waitFor(token, { timeoutMs: 0.5 });
  const now = Date.now() + 0.25;
  const update = (await control.show("list"))?.update ?? new Uint8Array();
  await control.importUpdate("copy", update, { timeoutMs: 3_600_000 });
  await control.limitLink(other, 1e6 / 3);
  await control.limitLink(other, undefined);
  await control.setRole("writer");
  return {
    "control status": await control.status(),
    "control links": await control.links(),
    "control documents": await control.documents({ prefix: "li", limit: 1 }),
    "control show": await control.show("list", { as: { root: "body", kind: "text" } }),
    "control query": await control.query("SELECT 1", [], { timeoutMs: 60_000 }),
    "control past": await control.showAt("list", now),
    "control history": await control.history("list", { limit: 1 }),
    "control revert": await control.revert("list", now, { timeoutMs: 3_600_000 }),
    "control delete": await control.delete("copy"),
    "control verify": await control.verify({ timeoutMs: 3_600_000 }),
    "control compact": await control.compact(),
    "control quarantined": await control.quarantined(),
    "control release": await control.release("list"),
    "control refused": await control.documents({ limit: 0 }).catch(codeOf),
  };
}

async function useHttp(peer: Peer): Promise<Answers> {
  const port = peer.url?.replace("ws:", "http:") ?? "";
  // Monitors add parameters, and proxies their own credentials.
  const headers = { authorization: "Basic YW5uOnNlY3JldA==" };
  const get = async (address: string): Promise<unknown> => {
    const response = await fetch(address, { headers });
    const text = await response.text();
    return {
      status: response.status,
      body: text.startsWith("{") ? (JSON.parse(text.split("\n")[0] ?? "") as unknown) : text,
    };
  };
  const ask = await fetch(`${peer.adminUrl}/query?from=monitor`, {
    method: "POST",
    headers: { ...headers, "content-type": "application/json" },
    body: JSON.stringify({ sql: "SELECT 1", timeoutMs: null, maxRows: null }),
  });
  const answers: Answers = { "POST /query": [ask.status, await ask.json()] };
  const paths = [
    "/status?at=1",
    "/metrics?at=1",
    "/documents?limit=1",
    "/documents/list",
    "/documents/list?format=text",
    "/changes?waitMs=0",
  ];
  for (const path of paths) answers[`admin ${path}`] = await get(`${peer.adminUrl}${path}`);
  for (const path of ["/healthz", "/readyz?maxLagMs=60000", "/writers"]) answers[path] = await get(`${port}${path}`);
  return answers;
}
