/** An archive whose clock a test moves, with one peer that uploads and maintains it. */
import * as Y from "yjs";
import { encodeObject } from "../../src/archive/archive-object.ts";
import { ArchiveReader } from "../../src/archive/archive-reader.ts";
import { compareRows, createRow } from "../../src/archive/archive-row.ts";
import { KeyMaker } from "../../src/archive/keys.ts";
import { Maintenance } from "../../src/archive/maintenance.ts";
import type { ObjectStore } from "../../src/archive/object-store/object-store.ts";
import { MemoryStore } from "./memory-store.ts";

export const HOUR_MS = 3_600_000;
export const DAY_MS = 24 * HOUR_MS;
export const { signal } = new AbortController();

export class AgingArchive {
  nowMs = 1_700_000_000_000;
  readonly keys = new KeyMaker("aaaaaaaaaaaa", "01", () => this.nowMs);
  readonly storage: ObjectStore;

  constructor(storage: ObjectStore = new MemoryStore()) {
    this.storage = storage;
  }

  /** Writes one log object. By default, a row belongs to the first incarnation of "note", and has just arrived. */
  async upload(...partial): Promise<void> {
    const rows = partial.map((row) => createRow({ name: "note", incarnation: 1, arrivedMs: this.nowMs, ...row }));
    await this.storage.put(this.keys.log(rows), encodeObject(rows.toSorted(compareRows)));
  }

  /** Without `historyMs`, its bases keep all deleted content. */
  maintenance(periods: { keepMs?: number; historyMs?: number; clusterId?: string } = {}): Maintenance {
    const { storage, keys } = this;
    const now = () => this.nowMs;
    return new Maintenance({ storage, keys, keepMs: undefined, written() {}, now, hasChanged: () => true, ...periods });
  }

  async list(prefix: string) {
    return Array.fromAsync(this.storage.list(prefix));
  }

  /** Whether any object under the prefixes has the text. */
  async holds(text: string, prefixes = ["log/", "piece/"]): Promise<boolean> {
    const reader = new ArchiveReader(this.storage);
    for (const prefix of prefixes) {
      for (const object of await this.list(prefix)) {
        if ((await reader.readAll(object)).some(({ update }) => Buffer.from(update).includes(text))) return true;
      }
    }
    return false;
  }
}

/** The update of one transaction, or undefined if it changed nothing. */
export function updateOf(doc: Y.Doc, change: (doc: Y.Doc) => void): Uint8Array | undefined {
  let update;
  const take = (bytes) => (update = bytes);
  doc.on("update", take);
  doc.transact(() => change(doc));
  doc.off("update", take);
  return update;
}

export function save(doc: Y.Doc, value: string): { update: Uint8Array } {
  return { update: updateOf(doc, () => doc.getMap("data").set("value", value)) };
}

/** Adds, replaces or removes a paragraph, a word, a nested object or a value. What it writes contains `word`. */
export function editAtRandom(doc: Y.Doc, random: () => number, word: string): void {
  const below = (count) => Math.floor(random() * count);
  const page = doc.getXmlFragment("default");
  const data = doc.getMap("data");
  const text = page.length === 0 ? undefined : page.get(below(page.length)).get(0);
  const key = `key${below(2)}`;
  const addParagraph = () => {
    const paragraph = new Y.XmlElement("paragraph");
    paragraph.insert(0, [new Y.XmlText(`Paragraph ${word}.`)]);
    page.insert(below(page.length + 1), [paragraph]);
  };
  const edits = [
    addParagraph,
    () => (text ? text.insert(below(text.length + 1), word) : addParagraph()),
    () => (text?.length > 4 ? text.delete(below(text.length - 3), 3) : addParagraph()),
    () => (text ? page.delete(below(page.length)) : addParagraph()),
    () => data.set("address", { city: "Rome", zip: "00100", ...data.get("address"), [key]: word }),
    () => (data.has(key) ? data.get(key).set("status", word) : data.set(key, new Y.Map([["serial", word]]))),
    () => (data.has(key) ? data.delete(key) : data.set(key, new Y.Map([["serial", word]]))),
  ];
  edits[below(edits.length)]();
}
