/**
 * A PostgreSQL server with the tables of docs/guides/own-database.md. Its tests run only
 * if YARROW_TEST_POSTGRES names the folder with PostgreSQL's programs.
 */
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { chownSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { HocuspocusProvider } from "@hocuspocus/provider";
import { Pool } from "pg";
import { afterAll, beforeAll, onTestFinished, vi } from "vitest";
import { freePort } from "@yarrow/testing/free-port";
import { temporaryFolder } from "@yarrow/core/test/peers.ts";

export const USERS = ["ann", "bob", "cy"];
const GUIDE = readFileSync(join(import.meta.dirname, "../../../../docs/guides/own-database.md"), "utf8");
/** PostgreSQL refuses to run as root. */
const NOBODY = process.getuid() === 0 ? { uid: 65_534, gid: 65_534 } : undefined;

const blockOf = (language) => GUIDE.split(`\`\`\`${language}\n`)[1].split("```")[0];

export let db, databaseUrl;
let cluster, postgres;

/** Call it at the top of a test file. */
export function usePostgres() {
  beforeAll(start);
  afterAll(stop);
}

async function start() {
  cluster = mkdtempSync(join(tmpdir(), "yarrow-postgres-"));
  if (NOBODY !== undefined) chownSync(cluster, NOBODY.uid, NOBODY.gid);
  const program = (name) => join(process.env["YARROW_TEST_POSTGRES"], name);
  const options = { ...NOBODY, cwd: cluster, env: {} };
  execFileSync(program("initdb"), ["-D", cluster, "-U", "tests", "-A", "trust", "-E", "UTF8", "--no-sync"], options);
  const port = await freePort();
  const flags = ["-D", cluster, "-h", "127.0.0.1", "-p", String(port), "-k", "", "-F"];
  postgres = spawn(program("postgres"), flags, { ...options, stdio: "ignore" });
  databaseUrl = `postgres://tests@127.0.0.1:${port}/postgres`;
  db = new Pool({ connectionString: databaseUrl });
  await vi.waitFor(() => db.query("SELECT 1"), 120_000);
  await db.query(blockOf("sql"));
  await db.query("INSERT INTO sessions SELECT name, name FROM unnest($1::text[]) AS name", [USERS]);
}

async function stop() {
  await db?.end();
  if (postgres?.kill()) await once(postgres, "exit");
  rmSync(cluster, { recursive: true, force: true });
}

export async function createPage(name, { content, ydoc } = {}) {
  await db.query("INSERT INTO pages (name, content, ydoc) VALUES ($1, $2, $3)", [name, content, ydoc]);
  await db.query("INSERT INTO rights SELECT username, $1, 'write' FROM sessions", [name]);
}

export const rowOf = async (name) => (await db.query("SELECT * FROM pages WHERE name = $1", [name])).rows[0];

/** The changes to the guide's server that the reference describes, as pairs of old and new text. */
export const EMPTY_ANSWER = [
  [
    'return { format: "prosemirror", content: content ?? { type: "doc", content: [] }, revision };',
    'return content ? { format: "prosemirror", content, revision } : { format: "empty", revision };',
  ],
];
export const DELETING_STORE = [
  ["return; //", 'return first("DELETE FROM pages WHERE name = $1 AND revision = $2", name, revision); //'],
];

/** Returns a folder with the guide's server, followed by `more`. `options` are added to those of its peer. */
export function installGuide(more = "", options = "", changes = []) {
  const folder = temporaryFolder();
  symlinkSync(join(import.meta.dirname, "../../node_modules"), join(folder, "node_modules"));
  let code = blockOf("js");
  for (const [old, next] of [["createPeer({", `createPeer({${options}`], ...changes]) {
    if (!code.includes(old)) throw new Error(`the guide's server no longer has ${old}`);
    code = code.replaceAll(old, () => next);
  }
  writeFileSync(join(folder, "server.mjs"), code + more);
  return folder;
}

export function openTab({ url }, name, token, options) {
  const tab = new HocuspocusProvider({ url, name, token, ...options });
  onTestFinished(() => tab.destroy());
  return tab;
}
