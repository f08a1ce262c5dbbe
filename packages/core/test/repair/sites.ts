/** The folders of an office and of a shop that was cut off and has edits of its own, and ways to damage the shop's. */
import fs from "node:fs";
import os from "node:os";
import path from "node:path";
import Database from "better-sqlite3";
import * as Y from "yjs";
import type { PeerOptions } from "../../src/api/options.ts";
import type { Peer } from "../../src/api/peer.ts";
import { createPeer } from "../../src/peer/create-peer.ts";
import { temporaryFolder } from "../peers.ts";

export const PAGE_BYTES = 4_096;
export const ERASED_TEXT = "DIAGNOSIS";

export interface Sites {
  readonly office: string;
  /** Closed cleanly. */
  readonly shop: string;
  /** The shop as a power failure would have left it, with its own edits in the write-ahead log. */
  readonly crashed: string;
  /** Earlier versions of the shop's file, from which stale pages come. */
  readonly earlier: readonly Buffer[];
  /** The text of the documents that both have, and of those that only the shop has. */
  readonly shared: ReadonlyMap<string, string>;
  readonly own: ReadonlyMap<string, string>;
  readonly gone: readonly string[];
  readonly remove: () => void;
}

export const OPTIONS = {
  cluster: "test",
  yjs: Y,
  log: () => {},
  discovery: false,
  durability: "normal",
} satisfies Partial<PeerOptions>;

export async function makeSites(): Promise<Sites> {
  const root = fs.mkdtempSync(path.join(os.tmpdir(), "yarrow-sites-"));
  const [office, shop, crashed] = ["office", "shop", "crashed"].map((name) => path.join(root, name)) as [
    string,
    string,
    string,
  ];
  const officePeer = await createPeer({ ...OPTIONS, data: office, listen: "127.0.0.1:0" });
  const earlier: Buffer[] = [];
  const shared = new Map<string, string>();
  const linked = async (change: () => Promise<unknown>): Promise<void> => {
    const peer = await createPeer({ ...OPTIONS, data: shop, peers: [officePeer.url] });
    await peer.ready();
    await change();
    while (peer.status().root !== officePeer.status().root) await peer.verify();
    await peer.compact();
    await peer.close();
    earlier.push(fs.readFileSync(fileOf(shop)));
  };
  const gone = [...names("deleted", 10), ...names("erased", 10)];
  await linked(async () => {
    await writeAll(officePeer, names("note", 120), 300, shared);
    await writeAll(officePeer, names("large", 4), 30_000, shared);
    await writeAll(officePeer, names("deleted", 10), 300);
    await Promise.all(
      [...names("erased", 10), "again"].map((name) => write(officePeer, name, `${ERASED_TEXT} `.repeat(300))),
    );
  });
  await linked(async () => {
    await Promise.all(names("deleted", 10).map((name) => officePeer.delete(name)));
    await Promise.all([...names("erased", 10), "again"].map((name) => officePeer.erase(name)));
    await writeAll(officePeer, ["again", ...names("note", 30)], 500, shared);
  });
  await officePeer.close();
  const own = new Map<string, string>();
  const peer = await createPeer({ ...OPTIONS, data: shop });
  for (const name of names("own", 40)) await writeAll(peer, [name], 600, own);
  copyFolder(shop, crashed);
  await peer.close();
  return { office, shop, crashed, earlier, shared, own, gone, remove: () => fs.rmSync(root, { recursive: true }) };
}

export function fileOf(folder: string): string {
  return path.join(folder, "yarrow.db");
}

export function copyFolder(from: string, to = temporaryFolder()): string {
  fs.cpSync(from, to, { recursive: true, filter: (file) => !fs.statSync(file).isSocket() });
  return to;
}

export async function textOf(peer: Peer, name: string): Promise<string | undefined> {
  if (peer.documents({ prefix: name, limit: 1 })[0]?.name !== name) return undefined;
  return (await peer.read(name, { format: "text" })).content;
}

/** The pages of a table or index in a closed database, in the order of its tree. */
export function pagesOf(folder: string, tree: string, type?: "leaf" | "internal" | "overflow"): number[] {
  return inDatabase(folder, (database) =>
    database
      .prepare<[string, string | null], number>(
        "SELECT pageno FROM dbstat WHERE name = ? AND pagetype = ifnull(?, pagetype)",
      )
      .pluck()
      .all(tree, type ?? null),
  );
}

export function inDatabase<T>(folder: string, use: (database: Database.Database) => T): T {
  const database = new Database(fileOf(folder));
  try {
    return use(database);
  } finally {
    database.close();
  }
}

export function pageIn(bytes: Buffer, page: number): Buffer {
  return bytes.subarray((page - 1) * PAGE_BYTES, page * PAGE_BYTES);
}

export function overwrite(
  folder: string,
  pages: readonly number[],
  content = (_page: number): Buffer => Buffer.alloc(PAGE_BYTES),
): void {
  const bytes = fs.readFileSync(fileOf(folder));
  for (const page of pages) content(page).copy(pageIn(bytes, page));
  fs.writeFileSync(fileOf(folder), bytes);
}

function names(prefix: string, count: number): string[] {
  return Array.from({ length: count }, (_, index) => `${prefix}-${String(index).padStart(3, "0")}`);
}

/** Each text begins with a marker that occurs nowhere else. */
async function writeAll(
  peer: Peer,
  all: readonly string[],
  length: number,
  texts = new Map<string, string>(),
): Promise<void> {
  for (const name of all) texts.set(name, `<${name.toUpperCase()}>`.padEnd(length, " filler"));
  await Promise.all(all.map((name) => write(peer, name, texts.get(name)!)));
}

function write(peer: Peer, name: string, text: string): Promise<unknown> {
  return peer.write(name, text, { format: "text", overwrite: true });
}
