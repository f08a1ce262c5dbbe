/**
 * Imports a y-leveldb store, as used by y-websocket servers. Its LevelDB keys are lists in which each part is either
 * `00` and a length-prefixed string, or `01` and a four-byte number. `["v1", NAME, "update", 5]` is an update, and
 * `["v1_sv", NAME]` exists for each document.
 *
 * Only one process can open a LevelDB, and opening it writes to it, so we open a copy. Tables never change once
 * written, the log only grows, and the manifest records every change to the set of tables. A copy is therefore
 * consistent if the manifest did not change while it was made.
 */
import { readdir, readFile, stat } from "node:fs/promises";
import { join } from "node:path";
import { messageOf, percentDecoded, YarrowError } from "@yarrow/core/command";
import type { ClassicLevel } from "classic-level";
import { createEncoder, toUint8Array, writeUint32BigEndian, writeUint8, writeVarString } from "lib0/encoding";
import { copyInto, createScratch } from "./scratch.ts";
import type { Scratch } from "./scratch.ts";
import { checkSize } from "./store-format.ts";
import type { StoreFormat } from "./store-format.ts";
import { StoredBytes } from "./stored-bytes.ts";

type Level = ClassicLevel<Buffer, Buffer>;

/** The files that LevelDB needs. LOCK and the diagnostic LOG are not copied. */
const PARTS = /^(?:CURRENT|MANIFEST-\d+|\d+\.(?:ldb|sst|log))$/;
const MANIFEST = /^MANIFEST-\d+$/;
const TABLE = /\.(?:ldb|sst)$/;
const LOG = /^\d+\.log$/;
/** How often the copy is refreshed if the server changes its files meanwhile, which it does every few megabytes. */
const ATTEMPTS = 10;
/** The type tags of key parts. */
const TEXT = 0;
const NUMBER = 1;
const NUMBER_MAX = 2 ** 32 - 1;

export const yLeveldb: StoreFormat = {
  kind: "y-leveldb",
  description: "the folder of a y-websocket server (YPERSISTENCE)",
  recognizes: ({ files = [] }) => isLevel(files),
  open: async ({ path, files = [] }, say) => {
    if (!files.some((file) => PARTS.test(file)))
      throw new YarrowError("YARROW_USAGE", `${path} is not a LevelDB folder`);
    const Level = await loadLevel();
    const scratch = await createScratch();
    try {
      say(`reading a copy of ${path} in ${scratch.folder}, because opening a LevelDB writes to it`);
      await copyWhole(path, scratch);
      const copied = await readdir(scratch.folder);
      const missing = missingFiles(copied);
      const level: Level = new Level(scratch.folder, { keyEncoding: "buffer", valueEncoding: "buffer" });
      const failure = await level.open({ createIfMissing: false }).catch((error: Error) => error);
      if (failure === undefined) {
        missing.push(...lossesOfOpening(await readFile(join(scratch.folder, "LOG"), "utf8"), copied));
      } else {
        // LevelDB checks the tables against the manifest, and its error names one that is missing.
        missing.push(messageOf(failure.cause ?? failure).replaceAll(scratch.folder, path));
        say("the database is damaged; repairing the copy, but documents may lack some content");
        await Level.repair(scratch.folder);
        await level.open({ createIfMissing: false });
      }
      const documents = (await listNames(level)).map((storedName) => ({
        storedName,
        // A y-websocket server stores the name as it appears in the URL, where browsers percent-encode it.
        name: percentDecoded(storedName),
        read: () => readUpdates(level, storedName),
      }));
      const close = async (): Promise<void> => {
        await level.close();
        scratch.remove();
      };
      return { documents, missing, close };
    } catch (error) {
      scratch.remove();
      throw error;
    }
  },
};

/** Also recognizes a copy that lacks CURRENT or the manifest. */
function isLevel(files: readonly string[]): boolean {
  const parts = files.filter((file) => PARTS.test(file));
  return parts.length > 1 && parts.some((file) => file === "CURRENT" || MANIFEST.test(file));
}

/** A LevelDB always has these files, but opens without its log as if nothing had been written since the last table. */
function missingFiles(files: readonly string[]): string[] {
  return [
    ...(files.includes("CURRENT") ? [] : ["CURRENT is missing"]),
    ...(files.some((file) => MANIFEST.test(file)) ? [] : ["MANIFEST-* is missing"]),
    ...(files.some((file) => LOG.test(file)) ? [] : ["the file *.log with the latest writes is missing"]),
  ];
}

/**
 * LevelDB skips the damaged parts of a log, and ignores a log that is older than its manifest. It opens all the same, and
 * only its diagnostic LOG shows what it has read.
 */
function lossesOfOpening(diagnostics: string, files: readonly string[]): string[] {
  const droppedBytes = new Map<string, number>();
  for (const [, file = "", bytes] of diagnostics.matchAll(/(\d+\.log): dropping (\d+) bytes/g)) {
    droppedBytes.set(file, (droppedBytes.get(file) ?? 0) + Number(bytes));
  }
  const losses = [...droppedBytes].map(
    ([file, bytes]) => `${file} is damaged, and LevelDB dropped ${bytes} bytes of it`,
  );
  for (const [, error] of diagnostics.matchAll(/Ignoring error (.*)/g))
    losses.push(`LevelDB ignored an error: ${error}`);
  const log = files.findLast((file) => LOG.test(file));
  if (log !== undefined && !diagnostics.includes("Recovering log #")) {
    losses.push(`${log} is outdated, and the file *.log with the latest writes is missing`);
  }
  return losses;
}

/** An optional dependency, because few users need it and it is native code. */
async function loadLevel(): Promise<typeof ClassicLevel> {
  try {
    return (await import("classic-level")).ClassicLevel;
  } catch (cause) {
    if (!(cause instanceof Error && "code" in cause && cause.code === "ERR_MODULE_NOT_FOUND")) throw cause;
    throw new YarrowError("YARROW_USAGE", "to read a LevelDB, the package classic-level must be installed", {
      cause,
      hint: "Run `npm install classic-level` where Yarrow is installed. Add --global if Yarrow is installed globally.",
    });
  }
}

async function copyWhole(path: string, scratch: Scratch): Promise<void> {
  for (let attempt = 1; attempt <= ATTEMPTS; attempt++) {
    const before = await inspect(path);
    await scratch.keepOnly(new Set(before.sizes.keys()));
    for (const [file, size] of before.sizes) {
      // A table that was copied while still being written has a different size now.
      const isThere = TABLE.test(file) && (await sizeOf(join(scratch.folder, file))) === size;
      if (!isThere) await copyInto(scratch, join(path, file), file).catch(unlessGone);
    }
    if ((await inspect(path)).state === before.state) return;
  }
  throw new YarrowError("YARROW_USAGE", `${path} changes faster than it can be copied`, {
    hint: "Stop its server for a moment, or import a copy of the folder.",
  });
}

/** `state` changes whenever the set of files or the manifest changes. */
async function inspect(path: string): Promise<{ readonly sizes: ReadonlyMap<string, number>; readonly state: string }> {
  const sizes = new Map<string, number>();
  for (const file of (await readdir(path)).filter((each) => PARTS.test(each)).toSorted()) {
    const size = await sizeOf(join(path, file));
    if (size !== undefined) sizes.set(file, size);
  }
  const manifests = [...sizes].filter(([file]) => MANIFEST.test(file));
  return { sizes, state: JSON.stringify([[...sizes.keys()], manifests]) };
}

/** Returns undefined if the file does not exist. */
async function sizeOf(file: string): Promise<number | undefined> {
  return (await stat(file).catch(unlessGone))?.size;
}

/** LevelDB deletes a table after merging it into another. */
function unlessGone(error: unknown): undefined {
  if (!(error instanceof Error && "code" in error && error.code === "ENOENT")) throw error;
}

async function listNames(level: Level): Promise<string[]> {
  return Array.fromAsync(level.keys({ gte: keyOf("v1_sv"), lt: keyOf("v1_sw") }), secondText);
}

async function readUpdates(level: Level, name: string): Promise<readonly Uint8Array[]> {
  const updates: Uint8Array[] = [];
  let bytes = 0;
  const range = { gte: keyOf("v1", name, "update", 0), lte: keyOf("v1", name, "update", NUMBER_MAX) };
  for await (const update of level.values(range)) {
    checkSize((bytes += update.length));
    updates.push(update);
  }
  return updates;
}

function keyOf(...parts: readonly (string | number)[]): Buffer {
  const key = createEncoder();
  for (const part of parts) {
    writeUint8(key, typeof part === "string" ? TEXT : NUMBER);
    if (typeof part === "string") writeVarString(key, part);
    else writeUint32BigEndian(key, part);
  }
  return Buffer.from(toUint8Array(key));
}

function secondText(key: Buffer): string {
  const bytes = new StoredBytes(key);
  bytes.take(1);
  bytes.takeVarBytes();
  bytes.take(1);
  return bytes.takeVarBytes().toString();
}
