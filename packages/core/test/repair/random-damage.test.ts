/** Damages a cut-off shop's files at random. `SEEDS=N` runs more seeds, and `-t "seed N "` repeats one. */
import fs from "node:fs";
import { create, uint32, uint8Array } from "lib0/prng";
import { afterAll, beforeAll, expect, test } from "vitest";
import { seeds } from "@yarrow/testing/rounds";
import { repairFolder } from "../../src/repair/repair-folder.ts";
import { hasLost } from "../../src/repair/repair-record.ts";
import { rootsEqual, startPeer, until } from "../peers.ts";
import {
  copyFolder,
  ERASED_TEXT,
  fileOf,
  inDatabase,
  makeSites,
  OPTIONS,
  overwrite,
  PAGE_BYTES,
  pageIn,
  pagesOf,
  textOf,
} from "./sites.ts";
import type { Sites } from "./sites.ts";

let sites: Sites;
let sound: Buffer;
/** For each of the shop's own documents, the pages with its content and those with each copy of its name. */
const places = new Map<string, { readonly content: number[]; readonly names: number[][] }>();

beforeAll(async () => {
  sites = await makeSites();
  sound = fs.readFileSync(fileOf(sites.shop));
  const holding = (tree: string): ((text: string) => number[]) => {
    const pages = pagesOf(sites.shop, tree);
    return (text) => pages.filter((page) => pageIn(sound, page).includes(text));
  };
  const [inLog, inRecords, inIndex] = [holding("update_log"), holding("document"), holding("document_name")];
  for (const name of sites.own.keys())
    places.set(name, { content: inLog(`<${name.toUpperCase()}>`), names: [inRecords(name), inIndex(name)] });
});
afterAll(() => sites.remove());

const KINDS = [
  "zeroed pages",
  "stale pages",
  "random pages",
  "a damaged log",
  "a cut-off file",
  "a damaged run",
  "altered bytes",
] as const;

/** Returns the folder, and the documents of its own that it must keep. */
function damage(kind: (typeof KINDS)[number], seed: number): { readonly folder: string; readonly kept: string[] } {
  const random = create(seed);
  const between = (least: number, most: number): number => uint32(random, least, most);
  const noise = (): Buffer => Buffer.from(uint8Array(random, PAGE_BYTES));
  if (kind === "a damaged log") {
    const folder = copyFolder(sites.crashed);
    const log = fs.readFileSync(`${fileOf(folder)}-wal`);
    const ends = [...sites.own.keys()].map((name) => log.indexOf(`<${name.toUpperCase()}>`));
    const at = between(0, ends.at(-1)!);
    noise().copy(log, at);
    fs.writeFileSync(`${fileOf(folder)}-wal`, log);
    // A commit has ended before the next document's begins.
    return { folder, kept: [...sites.own.keys()].filter((_, index) => ends[index + 2]! < at) };
  }
  const folder = copyFolder(sites.shop);
  const last = sound.length / PAGE_BYTES;
  const first = between(1, last);
  // The roots of all trees are at the start of the file.
  const scattered = Array.from({ length: between(1, 12) }, () => between(1, between(0, 2) === 0 ? 24 : last));
  const run = (length: number): number[] =>
    Array.from({ length }, (_, index) => first + index).filter((page) => page <= last);
  const pages = kind === "a cut-off file" ? run(last) : kind === "a damaged run" ? run(between(2, 32)) : scattered;
  const stale = (page: number): Buffer => {
    const old = pageIn(sites.earlier[between(0, 1)]!, page);
    return old.length > 0 ? old : Buffer.alloc(PAGE_BYTES);
  };
  const altered = (page: number): Buffer => {
    const bytes = Buffer.from(pageIn(sound, page));
    for (let count = between(1, 8); count > 0; count--)
      bytes[between(0, between(0, 1) === 0 ? 40 : PAGE_BYTES - 1)] = between(0, 255);
    return bytes;
  };
  if (kind === "a cut-off file") fs.truncateSync(fileOf(folder), (first - 1) * PAGE_BYTES + between(0, PAGE_BYTES - 1));
  else if (kind === "stale pages") overwrite(folder, pages, stale);
  else if (kind === "altered bytes") overwrite(folder, pages, altered);
  else overwrite(folder, pages, kind === "zeroed pages" ? undefined : noise);
  const areSound = (some: readonly number[]): boolean => some.every((page) => !pages.includes(page));
  const kept = [...places].flatMap(([name, { content, names }]) =>
    areSound(content) && names.some(areSound) ? name : [],
  );
  return { folder, kept };
}

const SEEDS =
  process.env["SEEDS"] === undefined
    ? seeds(21)
    : Array.from({ length: Number(process.env["SEEDS"]) }, (_, index) => index + 1);

test.each(SEEDS.map((seed) => [seed, KINDS[(seed - 1) % KINDS.length]!] as const))(
  "[STO91] seed %i with %s: a repair keeps what lay on sound pages, revives nothing, and the neighbour supplies the rest",
  async (seed, kind) => {
    const { folder, kept } = damage(kind, seed);
    const { loss } = repairFolder({ kind: "repair", folder, keep: false });
    expect(inDatabase(folder, (database) => database.pragma("integrity_check", { simple: true }))).toBe("ok");

    const shop = await startPeer({ ...OPTIONS, data: folder });
    const alive = new Set(shop.documents({ limit: 1_000 }).map(({ name }) => name));
    expect(sites.gone.filter((name) => alive.has(name))).toEqual([]);
    const expected = [...sites.shared.keys(), ...sites.own.keys()];
    const deleted = shop.documents({ limit: 1_000, deleted: true }).filter(({ name }) => !alive.has(name));
    expect(deleted.filter(({ name }) => expected.includes(name))).toEqual([]);
    // A damaged log can lose whole commits without a trace.
    if (!hasLost(loss) && kind !== "a damaged log") expect([...alive].toSorted()).toEqual(expected.toSorted());

    const office = await startPeer({ ...OPTIONS, data: copyFolder(sites.office), peers: [shop.url!] });
    await until(() => rootsEqual([shop, office]) && shop.status().documents.quarantined === 0);
    expect(await shop.verify({ deep: true })).toMatchObject({ equal: true, local: { bad: [] } });
    for (const [name, text] of sites.shared) expect(await textOf(shop, name), name).toBe(text);
    for (const [name, text] of sites.own) {
      const allowed = kept.includes(name) ? [text] : [text, "", undefined, "YARROW_DOCUMENT_QUARANTINED"];
      expect(allowed, name).toContain(await textOf(office, name).catch(({ code, message }) => code ?? message));
    }
    expect(sites.gone.filter((name) => office.documents({ prefix: name }).length > 0)).toEqual([]);
    await shop.close();
    if (kind !== "stale pages") expect(fs.readFileSync(fileOf(folder)).includes(ERASED_TEXT)).toBe(false);
  },
);
