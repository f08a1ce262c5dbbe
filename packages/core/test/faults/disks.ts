/** Disks that lose or garble pages of the database, that fail to read for a while, and that hang. */
import { execFileSync } from "node:child_process";
import fs from "node:fs";
import { join } from "node:path";
import { QUICK_DISK_STALL } from "../delays.ts";
import { burst, failQueries, oneIn, repairWithFailingReads } from "../repair/failing-reads.ts";
import { hangDisk } from "../store/hung-disk.ts";
import { textAt } from "./ledger.ts";
import { OPERATIONS, type } from "./operations.ts";
import { waitUntil } from "./sites.ts";

const PAGE_BYTES = 4_096;
const LOG_HEADER_BYTES = 32;
const FRAME_BYTES = 24 + PAGE_BYTES;
const OWN_DOCUMENTS = 6;
/** The first `verify` may itself find missing rows, which then heal. */
const VERIFY_ATTEMPTS_MAX = 2;
const TYPE = { name: "type", prepare: type };

/** Each changes the bytes of a database, given an older copy of it, and returns the new bytes. */
const PAGE_DAMAGES = {
  "zeroed pages": (bytes, _old, random) => overwrite(bytes, pagesOf(bytes), random, () => Buffer.alloc(PAGE_BYTES)),
  "random pages": (bytes, _old, random) => overwrite(bytes, pagesOf(bytes), random, () => noise(random, PAGE_BYTES)),
  "stale pages": (bytes, old, random) => {
    const changed = pagesOf(bytes).filter((page) => !pageOf(bytes, page).equals(pageOf(old, page)));
    return overwrite(bytes, changed, random, (page) => Buffer.concat([pageOf(old, page)], PAGE_BYTES));
  },
  "a cut-off file": (bytes, _old, random) => bytes.subarray(0, random.between(bytes.length / 2, bytes.length - 1)),
};
const LOG_DAMAGE = "a damaged write-ahead log";
export const DAMAGES = [...Object.keys(PAGE_DAMAGES), LOG_DAMAGE];

/** Another process copies it, because closing a file here would drop SQLite's locks on it. */
export function readDatabase(sites, site, suffix = ""): Buffer {
  return execFileSync("cat", [fileOf(sites, site) + suffix], { maxBuffer: Number.POSITIVE_INFINITY });
}

/**
 * A site that is cut off makes edits of its own, its file is damaged, and it is only started again. Once it is linked, the
 * ledger excuses nothing but those of its own edits that lay on damaged pages. `old` is an earlier copy of its file.
 */
export async function damageFile(run, site, kind, old) {
  const { sites, ledger } = run;
  const random = run.random.fork();
  const group = `own${run.trace.length}`;
  const nameOf = (name) => `${sites.prefix}${group}/${name}`;
  await run.perform(TYPE, site, { group, name: "deleted", other: "deleted" });
  const deleted = [...ledger.words.keys()].at(-1);
  await run.heal();
  await sites.cut(site);
  await sites.restart(site);
  const recent = readDatabase(sites, site);
  const own = new Map();
  for (let index = 0; index < OWN_DOCUMENTS; index++) {
    await run.perform(TYPE, site, { group, name: `n${index}`, other: `n${index}` });
    own.set(nameOf(`n${index}`), [...ledger.words.keys()].at(-1));
  }
  ledger.remove([deleted]);
  await site.peer.delete(nameOf("deleted"));

  const lost = await (kind === LOG_DAMAGE
    ? damageLog(sites, site, random)
    : damagePages(sites, site, (bytes) => PAGE_DAMAGES[kind](bytes, random.pick([old ?? recent, recent]), random)));
  const pagesWith = (text) => lost.filter((page) => page.includes(text)).length;
  // A name is in its record and in an index, and either is enough.
  const excused = [...own].filter(([name, word]) => pagesWith(word) > 0 || pagesWith(name) > 1);
  ledger.remove(excused.map(([, word]) => word));
  // The application keeps what the site had delivered, although no peer may have that document any more.
  for (const [name] of excused) run.application?.mirror?.excused.add(name);
  // A write that the disk has lost may be the one that overwrote erased content.
  site.mayHaveErasedBytes ||= kind === "stale pages" || kind === LOG_DAMAGE;
  run.note(`${site.label}: ${kind}, ${lost.length} pages, with ${excused.length} of its own edits`);

  if (random.chance(0.5)) checkWithFailingReads(run, site, random);
  await sites.restart(site);
  for (const [name, word] of own) {
    const text = await textAt(site.peer, name).catch((error) => {
      if (error.code === "YARROW_DOCUMENT_QUARANTINED") return "";
      throw error;
    });
    if (text !== "" && text !== `${word} `) throw new Error(`mixed: ${name} shows ${text}`);
  }
  await healAndVerify(run);
  // Users give up what no peer could supply. Any other unreadable document fails the final check.
  for (const [name] of excused) if (site.peer.documents({ prefix: name })[0]?.unreadable) await site.peer.delete(name);
  await sites.settle();
  if (pagesWith(nameOf("deleted")) === 0 && (await textAt(site.peer, nameOf("deleted"))) !== "")
    throw new Error(`back: ${nameOf("deleted")} was deleted`);
}

/**
 * A read fails at a random moment of each operation at a cut-off site, and more fail while its file is checked. No byte is
 * damaged, so the ledger excuses nothing.
 */
export async function failReads(run, site) {
  const { sites } = run;
  const random = run.random.fork();
  await run.heal();
  await sites.cut(site);
  const group = `unread${run.trace.length}`;
  for (const name of ["type", random.pick(["save a version", "rename", "delete"])]) {
    const place = { group, name: "a", other: "b" };
    await run.perform(TYPE, site, place);
    const operation = OPERATIONS.find((one) => one.name === name);
    const [code, fails] = [random.pick(["SQLITE_CORRUPT", "SQLITE_IOERR_READ"]), burst(random.between(0, 12), 1)];
    const prepare = async (step) => {
      const call = await operation.prepare(step);
      return (
        call &&
        (async (peer) => {
          const restore = failQueries(fileOf(sites, site), code, () => fails() && (site.isStopped = true));
          try {
            await call(peer);
          } finally {
            restore();
          }
        })
      );
    };
    await run.perform({ ...operation, name: `${name}, with ${code}`, prepare }, site, place);
  }
  await site.host.close();
  checkWithFailingReads(run, site, random);
  await sites.restart(site);
}

/** One attempt of a supervisor to start the site, which may end with an error that names the disk. */
function checkWithFailingReads(run, site, random) {
  const file = fileOf(run.sites, site);
  const skipped = random.between(0, Math.ceil(fs.statSync(file).size / PAGE_BYTES) * random.pick([1, 4]));
  const [count, period] = [random.pick([1, 10, Number.POSITIVE_INFINITY]), random.between(2, 60)];
  const [what, fails] = random.pick([
    [`${count} after ${skipped}`, burst(skipped, count)],
    [`one in ${period}`, oneIn(period)],
  ]);
  run.note(`${site.label} checks its file while reads fail: ${what}`);
  try {
    repairWithFailingReads(join(file, ".."), fails);
  } catch (error) {
    if (error.code !== "YARROW_STORE_FAILED") throw error;
  }
}

/** A user types at a site whose disk hangs. The site must step aside, and resume by itself with that edit. */
export async function hang(run, site, meanwhile) {
  const { sites } = run;
  await run.heal();
  // Only for this site and this step, because a busy machine has slow syncs too.
  await sites.restart(site, QUICK_DISK_STALL);
  await sites.settle();
  run.note(`the disk of ${site.label} hangs`);
  const readiness = async () => (await fetch(`${site.host.url.replace("ws:", "http:")}/readyz`)).status;
  const disk = hangDisk(join(fileOf(sites, site), ".."));
  const word = run.ledger.newWord("ann", "plain");
  const name = `${sites.prefix}plain/hung${run.trace.length}`;
  run.names.add(name);
  const written = site.peer.write(name, `${word} `, { format: "text", root: "text", principal: "ann" });
  try {
    await waitUntil(`${site.label} is not ready`, async () => (await readiness()) === 503);
    await meanwhile(sites.all.find((other) => other !== site));
  } finally {
    disk.release();
    await written;
  }
  run.ledger.acknowledge(word);
  await waitUntil(`${site.label} is ready again`, async () => (await readiness()) === 200);
  await run.heal();
  await sites.restart(site);
}

async function healAndVerify(run) {
  const { sites } = run;
  for (let attempt = 1; ; attempt++) {
    await run.heal();
    await waitUntil("nothing is quarantined", () => sites.all.every(({ peer }) => peer.quarantined().length === 0));
    await sites.settle({ isFinal: true });
    const reports = await Promise.all(sites.all.map(({ peer }) => peer.verify({ deep: true })));
    const failed = reports.find(({ equal }) => !equal);
    if (failed === undefined) return;
    run.note(`verify: ${JSON.stringify([failed.local.bad, failed.peers])}`);
    if (attempt === VERIFY_ATTEMPTS_MAX) throw new Error("unverified: the peers do not pass a deep verification");
  }
}

/** Returns the former content of the pages that differ afterwards. */
async function damagePages(sites, site, damage) {
  await site.host.close();
  const before = readDatabase(sites, site);
  const after = damage(Buffer.from(before));
  fs.writeFileSync(fileOf(sites, site), after);
  const changed = pagesOf(before).filter((page) => !pageOf(before, page).equals(pageOf(after, page)));
  return changed.map((page) => pageOf(before, page));
}

/** Leaves the files as a power cut does, with one garbled frame. Returns that frame and the later ones. */
async function damageLog(sites, site, random) {
  const [database, log] = ["", "-wal"].map((suffix) => readDatabase(sites, site, suffix));
  await site.host.close();
  const salt = log.subarray(16, 24);
  const frames = [];
  for (let at = LOG_HEADER_BYTES; log.subarray(at + 8, at + 16).equals(salt) && at < log.length; at += FRAME_BYTES)
    frames.push(Buffer.from(log.subarray(at, at + FRAME_BYTES)));
  const damaged = random.between(0, frames.length - 1);
  // A commit counts as a whole, so the loss begins after the last frame that ends one.
  const first = frames.findLastIndex((frame, index) => index < damaged && frame.readUInt32BE(4) > 0) + 1;
  if (frames.length > 0)
    noise(random, 512).copy(log, LOG_HEADER_BYTES + damaged * FRAME_BYTES + random.pick([0, 2_048]));
  fs.writeFileSync(fileOf(sites, site), database);
  fs.writeFileSync(`${fileOf(sites, site)}-wal`, log);
  return frames.slice(first);
}

function fileOf({ prefix }, { folder }): string {
  return join(folder, ...(prefix === "" ? [] : ["spaces", prefix]), "yarrow.db");
}

function overwrite(bytes, pages, random, contentOf) {
  for (const page of random.shuffled(pages).slice(0, random.between(1, 6)))
    contentOf(page).copy(bytes, page * PAGE_BYTES);
  return bytes;
}

function pagesOf(bytes): number[] {
  return Array.from({ length: bytes.length / PAGE_BYTES }, (_, page) => page);
}

function pageOf(bytes, page): Buffer {
  return bytes.subarray(page * PAGE_BYTES, (page + 1) * PAGE_BYTES);
}

function noise(random, length): Buffer {
  return Buffer.from(Array.from({ length }, () => random.between(0, 255)));
}
