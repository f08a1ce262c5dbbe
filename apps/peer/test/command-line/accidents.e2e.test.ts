/**
 * Four accidents for each command that copies, checks or removes data. The command ends whole, or with a failure that
 * says what is incomplete. A new command needs a row here, or an entry in `WITHOUT_ROW`.
 */
import { createHash, randomBytes } from "node:crypto";
import { once } from "node:events";
import fs from "node:fs";
import { join } from "node:path";
import { startS3Double } from "@yarrow/core/test/archive/object-store/s3-double.ts";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import * as Y from "yjs";
import { COMMAND_GROUPS } from "../../src/commands/all.ts";
import { createProgram } from "../../src/program.ts";
import { launch, startOnSmallDisk, startProxy } from "../helpers/accident-stage.ts";
import { eventually, run, Workbench } from "../helpers/command.ts";
import { OldServer } from "../helpers/old-server.ts";

/** The peer's disk is filled for good, so that accident comes last. */
const ACCIDENTS = ["its pipe closes", "its source vanishes", "it is stopped", "its destination fills"];
const [PIPE, VANISH, STOP, FULL] = ACCIDENTS;

/** Enough that an export does not fit into a pipe, or into one page. */
const DOCUMENTS = 150;

const bench = new Workbench();
const [stopped, backup, lines] = ["stopped", "good.backup", "good.jsonl"].map((name) => join(bench.folder, name));
const old = new OldServer();
let peer;
let archived;

/**
 * A row has the `words` after the command's name, and is given a fresh `name` and an unused `place`.
 *
 * - `request`: it asks a running peer, and the accident happens at this request.
 * - `source`: it reads a copy of this file or folder. The accident happens when it has begun to write.
 * - `readsArchive`: the accident happens at its first request for documents.
 * - `prints`: stdout is its destination, so it cannot end whole without it.
 * - `isWhole`: what must be true after exit code 0. Without it, the command reports only its `verdict`.
 */
const ROWS = {
  backup: { request: /^GET \/backup/, words: ({ place }) => [place], isWhole: ({ place }) => isSound(place) },
  "backup --verify": { source: backup, words: ({ source }) => [source] },
  restore: {
    source: backup,
    words: ({ source, place }) => [source, "--data", place],
    isWhole: ({ place }) => hasAll(place),
  },
  export: {
    source: stopped,
    words: ({ source, place }) => [place, "--data", source],
    isWhole: ({ place }) => fs.readFileSync(place).equals(fs.readFileSync(lines)),
  },
  "export -": { source: stopped, prints: true, words: ({ source }) => ["--data", source] },
  import: {
    request: /^POST \/documents\/.*1100/,
    words: ({ name }) => [lines, "--into", `${name}/`],
    isWhole: async ({ name }) => (await countOf(`${name}/`)) === DOCUMENTS,
  },
  "records import": {
    request: /^POST \/records/,
    words: ({ name, place }) => [written(place, "id,n\n1,1\n2,2\n"), "--into", `${name}/`, "--id-column", "id"],
    isWhole: async ({ name }) => (await countOf(`${name}/`)) === 2,
  },
  "records export": { request: /^GET \/records.*after/, prints: true, words: () => ["--prefix", "items/"] },
  "records delete": {
    request: /^POST \/records/,
    words: ({ name }) => ["--prefix", `${name}-`, "--yes"],
    isWhole: async ({ name }) => (await countOf(`${name}-`)) === 0,
  },
  copy: { request: /^POST/, words: ({ name }) => [name, `${name}/copy`], isWhole: ({ name }) => has(`${name}/copy`) },
  rename: {
    request: /^POST/,
    words: ({ name }) => [name, `${name}/new`],
    isWhole: async ({ name }) => (await has(`${name}/new`)) && !(await has(name)),
  },
  delete: { request: /^DELETE/, words: ({ name }) => [name], isWhole: async ({ name }) => !(await has(name)) },
  erase: { request: /^POST/, words: ({ name }) => [name], isWhole: async ({ name }) => !(await has(name)) },
  "files add": {
    request: /^POST/,
    words: ({ name }) => [name, backup, "--id", "added"],
    isWhole: ({ name }) => hasFile(name, "added"),
  },
  "files get": { request: /^GET \/files/, prints: true, words: ({ name }) => [name, "photo"] },
  "files remove": {
    request: /^DELETE/,
    words: ({ name }) => [name, "photo"],
    isWhole: async ({ name }) => !(await hasFile(name, "photo")),
  },
  verify: { request: /^POST/, words: () => [] },
  wait: { request: /^GET/, words: () => ["--links", "1", "--timeout", "1s"], verdict: 1 },
  demote: { request: /^PUT/, words: () => ["--timeout", "1s"], verdict: 1 },
  repair: { source: stopped, words: ({ source }) => ["--data", source] },
  bridge: { isBridge: true, verdict: 3 },
  "restore s3://bucket/notes": {
    readsArchive: true,
    words: ({ place }) => ["--data", place],
    isWhole: ({ place }) => hasAll(place),
  },
  "archive verify": { readsArchive: true, words: () => ["s3://bucket/notes"] },
  "archive list": {
    readsArchive: true,
    words: () => ["s3://bucket/notes"],
    isWhole: ({ stdout, accident }) => accident === PIPE || stdout.match(/^notes\//gm).length === DOCUMENTS,
  },
  "archive erase": {
    readsArchive: true,
    words: () => ["s3://bucket/notes", "gone"],
    isWhole: async ({ variables }) =>
      (await run(["archive", "erase", "s3://bucket/notes", "gone"], variables)).stdout.includes("holds no content"),
  },
};

const WITHOUT_ROW = {
  "It runs until it is stopped.": "serve, demo",
  "It only shows something, and is no proof of a copy.":
    "status, top, console, documents, show, query, search, history, authors, key, token, auth show, files list, " +
    "versions list, versions show, versions compare, conflicts list, link list, quarantine list, " +
    "archive status",
  "It makes a change that the peer acknowledges, as in the row of `delete`.":
    "append, write, revert, versions save, versions restore, versions remove, conflicts restore, conflicts dismiss, " +
    "quarantine release, compact",
  "It changes access, roles or links, and no documents.":
    "auth new, revoke, invite, expel, promote, link pause, link resume, link limit, link forget, link skip-sync",
};

test("[CLI337] every command has a row, or a reason why it needs none", async () => {
  const all = [];
  for (const name of Object.values(COMMAND_GROUPS).flatMap((group) => Object.keys(group))) {
    const { commands } = (await createProgram([name], () => {})).commands.find((one) => one.name() === name);
    all.push(...(commands.length === 0 ? [name] : commands.map((one) => `${name} ${one.name()}`)));
  }
  const rows = Object.keys(ROWS).map((title) => title.replace(/ (-|s3:).*/, ""));
  const others = Object.values(WITHOUT_ROW).flatMap((names) => names.split(", "));
  expect(new Set([...rows, ...others])).toEqual(new Set(all));
});

describe.each(ACCIDENTS)("[CLI336, CLI337] if %s", (accident) => {
  const nameOf = (title) => createHash("sha1").update(`${accident}${title}`).digest("hex").slice(0, 8);

  beforeAll(async () => {
    for (const title of Object.keys(ROWS)) if (ROWS[title].request) await createTargets(nameOf(title));
    if (accident === FULL) peer.fill();
  });

  test.each(Object.entries(ROWS))("yarrow %s", async (title, row) => {
    const name = nameOf(title);
    fs.mkdirSync(join(bench.folder, name));
    const scene = { accident, name, place: join(bench.folder, name, "place"), variables: {} };
    const start = (words) => {
      const toFullDevice = accident === FULL && (row.prints || !row.isWhole);
      const command = launch([...title.split(" "), ...words], { ...scene, isFull: accident === FULL, toFullDevice });
      if (accident === PIPE) command.child.stdout.destroy();
      return command;
    };
    const stage = row.request ? atPeer : row.source ? atSource : row.readsArchive ? atArchive : atBridge;
    const { code, stdout, stderr } = await stage(row, scene, start);

    expect(stderr).not.toContain("unexpected error");
    if (accident === PIPE) expect(code, stderr).toBe(row.prints ? 1 : (row.verdict ?? 0));
    if (row.prints || row.verdict) expect(code).not.toBe(0);
    if (row.request && [VANISH, STOP].includes(accident)) expect(code).not.toBe(0);
    // The signal may arrive after the work is done.
    const wasDone = code === "SIGTERM" && stderr === "" && !row.request && (row.isWhole || stdout !== "");
    if (code === 0 || (wasDone && !row.prints))
      return expect((await row.isWhole?.({ ...scene, stdout })) ?? true).toBe(true);

    if (code !== row.verdict) expect(stderr).toMatch(accident === STOP ? SAYS_STOPPED : SAYS_FAILED);
    if (row.prints && stdout !== "") expect(() => JSON.parse(stdout.trim().split("\n").at(-1))).toThrow(SyntaxError);
    const left = fs.readdirSync(join(bench.folder, name)).filter((file) => file.startsWith("place"));
    expect(left).toEqual(title === "records import" ? ["place"] : []);
  });
});

const SAYS_FAILED = /YARROW_[A-Z_]+ \S|^cannot delete \S/;
const SAYS_STOPPED = /stopped by SIGTERM; \w|cancelled by SIGTERM|interrupted by a signal/;

async function atPeer(row, scene, start) {
  let hasHappened = false;
  const url = await startProxy(peer.url, (line, request) => {
    if (![VANISH, STOP].includes(scene.accident) || !(hasHappened || row.request.test(line))) return false;
    if (scene.accident === VANISH) request.socket.destroy();
    else if (!hasHappened) command.child.kill("SIGTERM");
    hasHappened = true;
    return true;
  });
  const command = start([...row.words(scene), "--url", url, "--admin-token", peer.token]);
  command.read();
  const outcome = await command.ended;
  // A peer that has died would pass for one that refuses.
  const { child, stderr } = peer.running;
  expect([child.exitCode, child.signalCode], stderr).toEqual([null, null]);
  if (row === ROWS.demote) await peer.ask("PUT", "/role?role=writer");
  return outcome;
}

/** A command that writes nothing until its end gives no sign of having begun, so its source is gone from the start. */
async function atSource(row, scene, start) {
  const disk = join(bench.folder, scene.name, "disk");
  const source = join(disk, "source");
  fs.cpSync(row.source, source, { recursive: true });
  const unmount = () => fs.renameSync(disk, `${disk}.away`);
  const watcher = fs.watch(row === ROWS.repair ? source : join(bench.folder, scene.name));
  onTestFinished(() => watcher.close());
  const isSilent = row === ROWS["backup --verify"];
  if (scene.accident === VANISH && !row.prints && !row.isWhole) unmount();
  const command = start(row.words({ ...scene, source }));
  if ([VANISH, STOP].includes(scene.accident) && fs.existsSync(disk)) {
    const hasBegun = isSilent
      ? hasOpened(command.child, source)
      : row.prints
        ? once(command.child.stdout, "readable")
        : once(watcher, "change");
    await Promise.race([hasBegun, command.ended]);
    if (scene.accident === VANISH) unmount();
    else command.child.kill("SIGTERM");
  }
  command.read()?.resume();
  return command.ended;
}

/** The bucket is emptied, and filled again if the command waits for that. A full bucket refuses writes. */
async function atArchive(row, scene, start) {
  const bucket = await startS3Double();
  scene.variables = variablesFor(bucket);
  archived ??= await writeArchive(bucket);
  const refill = () => archived.forEach((object, key) => bucket.objects.set(key, object));
  refill();
  let hasHappened = false;
  bucket.isLasting = true;
  bucket.failures = [
    (response, { method, url }) => {
      if (scene.accident === FULL && method === "PUT")
        return response.writeHead(403).end("<Error><Code>QuotaExceeded</Code></Error>");
      if (hasHappened || !/\/(log|bases?)\//.test(url.pathname)) return "go on";
      hasHappened = true;
      if (scene.accident === VANISH) bucket.objects.clear();
      if (scene.accident === STOP) command.child.kill("SIGTERM");
      return "go on";
    },
  ];
  const command = start(row.words(scene));
  command.child.stderr.on("data", () => command.said.stderr.includes("waiting for the archive") && refill());
  command.read();
  const outcome = await command.ended;
  if (scene.accident !== FULL) expect(hasHappened).toBe(true);
  if (scene.accident === VANISH) refill();
  return outcome;
}

/** The other server goes away, or else is not there at all. Only Ctrl-C ends a bridge. */
async function atBridge(_row, scene, start) {
  const data = join(bench.folder, scene.name, "data");
  const target = await bench.start(["serve", "--data", data, "--listen", "127.0.0.1:0"]);
  onTestFinished(() => target.end());
  await old.start();
  if (scene.accident !== VANISH) await old.stop();
  const command = start([old.url, "room", "--data", data]);
  command.read();
  if (scene.accident === FULL) return command.ended;
  await eventually(async () => fs.existsSync(join(data, "bridge")), Boolean);
  if (scene.accident === VANISH) {
    await eventually(async () => command.said.stdout.includes("1 of 1"), Boolean);
    await old.stop();
    await eventually(async () => command.said.stdout.includes("the other server:"), Boolean);
  }
  command.child.kill("SIGINT");
  return command.ended;
}

beforeAll(async () => {
  const documents = Array.from({ length: DOCUMENTS }, (_, index) => ({
    name: `notes/${1000 + index}`,
    update: Buffer.from(updateOf(3_000)).toString("base64"),
  }));
  fs.writeFileSync(lines, documents.map((document) => `${JSON.stringify(document)}\n`).join(""));
  const source = await bench.start(["serve", "--data", stopped, "--listen", "127.0.0.1:0"]);
  await succeed(["import", lines, "--data", stopped]);
  await succeed(["backup", backup, "--data", stopped]);
  await source.end();
  peer = await startOnSmallDisk(join(bench.folder, "disk"));
  // One more than a page of an export.
  const records = Array.from({ length: 1_001 }, (_, index) => ({ name: `items/${index}`, value: { index } }));
  for (const batch of [records.slice(1), records.slice(0, 1)])
    await send("POST", "/records?prefix=items/", JSON.stringify({ records: batch }));
});

afterAll(async () => {
  await peer?.running.end("SIGKILL");
  await bench.clean();
});

/** A document with a file, and a record. */
async function createTargets(name) {
  await send("POST", `/documents/${name}`, updateOf(10));
  await send("POST", `/files/${name}?file=photo`, randomBytes(1_000));
  await send("POST", "/records", JSON.stringify({ records: [{ name: `${name}-1`, value: { n: 1 } }] }));
}

async function writeArchive(bucket) {
  const data = join(bench.folder, "archiving");
  fs.cpSync(stopped, data, { recursive: true });
  const serve = ["serve", "--data", data, "--listen", "127.0.0.1:0", "--archive", "s3://bucket/notes"];
  const writer = await bench.start(serve, variablesFor(bucket));
  await succeed(["append", "gone", "secret", "--data", data]);
  await eventually(
    async () => JSON.parse(await succeed(["status", "--json", "--data", data])).archive,
    ({ isComplete, waitingRows }) => isComplete && waitingRows === 0,
  );
  await succeed(["delete", "gone", "--data", data]);
  await writer.end();
  return new Map(bucket.objects);
}

function variablesFor({ endpoint }) {
  const keys = { AWS_ACCESS_KEY_ID: "fake", AWS_SECRET_ACCESS_KEY: "fake", AWS_EC2_METADATA_DISABLED: "true" };
  return { ...keys, AWS_ENDPOINT_URL: endpoint, AWS_ENDPOINT_URL_S3: endpoint };
}

function updateOf(bytes) {
  const doc = new Y.Doc();
  doc.getText("text").insert(0, randomBytes(bytes / 2).toString("hex"));
  return Y.encodeStateAsUpdate(doc);
}

function written(file, text) {
  fs.writeFileSync(file, text);
  return file;
}

async function succeed(words) {
  const { code, stdout, stderr } = await run(words);
  expect(code, stderr).toBe(0);
  return stdout;
}

async function send(...request) {
  const response = await peer.ask(...request);
  const text = await response.text();
  expect(response.ok, text).toBe(true);
  return JSON.parse(text);
}

/** Resolves when the process has the file open, or has ended. */
function hasOpened({ pid }, file) {
  const isOpen = () => {
    try {
      return fs.readdirSync(`/proc/${pid}/fd`).some((one) => fs.readlinkSync(`/proc/${pid}/fd/${one}`) === file);
    } catch {
      return !fs.existsSync(`/proc/${pid}`);
    }
  };
  return eventually(async () => isOpen(), Boolean);
}

const namesOf = async (prefix) =>
  (await send("GET", `/documents?prefix=${prefix}&limit=1000`)).documents.map(({ name }) => name);
const countOf = async (prefix) => (await namesOf(prefix)).length;
const has = async (name) => (await namesOf(name)).includes(name);
const hasFile = async (name, id) =>
  (await send("GET", `/files/${name}`)).files.some((one) => one.id === id && one.complete);
const isSound = async (file) => (await run(["backup", "--verify", file])).code === 0;
const hasAll = async (data) => (await succeed(["export", "-", "--data", data])) === fs.readFileSync(lines, "utf8");
