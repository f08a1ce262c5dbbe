/** The documents that a new instance must get. Each set has one word that only its last document contains. */
import * as Y from "yjs";
import { seededRandom } from "../../measuring/statistics.ts";

type Post = (path: string, type: string, body: string | Uint8Array) => Promise<void>;

export interface DataSet {
  readonly title: string;
  /** The highest acceptable ratio of processor time to that of a build without the transfer. */
  readonly ratioMax: number;
  readonly write: (post: Post) => Promise<void>;
}

export const LAST_WORD = "zzlastword";
export const INDEXED_FIELD = "sku";

const BATCH_RECORDS = 1_000;
/** From this size on, the start of the process no longer counts. */
const MANY_RECORDS = 200_000;
const PARAGRAPHS = 60;
const PARAGRAPH_WORDS = 60;
const CORRECTIONS = 4;
const VOCABULARY = 20_000;

/** Records of about 300 bytes. */
export function recordsOf(count: number): DataSet {
  const record = (at: number): object => ({
    name: `items/${at}`,
    value: {
      [INDEXED_FIELD]: `SKU-${100_000 + at}`,
      title: at === count - 1 ? LAST_WORD : `Washer M${at % 24}, ${at % 90} mm, stainless steel`,
      price: (at % 977) / 10,
      status: "active",
      supplier: { name: `Supplier ${at % 40}`, country: "SE" },
      stock: { north: at % 50, south: at % 31 },
      tags: ["hardware", `shelf-${at % 12}`],
      updatedAt: new Date(1.7e12 + at * 1e5).toISOString(),
    },
  });
  const write = async (post: Post): Promise<void> => {
    for (let from = 0; from < count; from += BATCH_RECORDS) {
      const records = Array.from({ length: Math.min(BATCH_RECORDS, count - from) }, (_, at) => record(from + at));
      await post("/records", "application/json", JSON.stringify({ records }));
    }
  };
  return { title: `${count} records`, ratioMax: count >= MANY_RECORDS ? 0.3 : 0.5, write };
}

/** Rich-text pages of about 40 KB, with marks and corrections. */
export function pagesOf(count: number): DataSet {
  const write = async (post: Post): Promise<void> => {
    for (let at = 0; at < count; at++)
      await post(`/documents/pages/${at}`, "application/octet-stream", makePage(at, at === count - 1));
  };
  return { title: `${count} pages`, ratioMax: 0.4, write };
}

function makePage(seed: number, isLast: boolean): Uint8Array {
  const random = seededRandom(seed);
  // A few words are frequent and most are rare, as in real text.
  const word = (): string => (Math.floor(VOCABULARY ** random()) * 104_729).toString(36);
  const words = (count: number): string => Array.from({ length: count }, word).join(" ");
  const place = (): number => 20 + Math.floor(random() * 200);
  const doc = new Y.Doc();
  for (let index = 0; index < PARAGRAPHS; index++) {
    const paragraph = new Y.XmlElement("paragraph");
    const text = new Y.XmlText();
    doc.getXmlFragment("default").push([paragraph]);
    paragraph.push([text]);
    text.insert(0, words(PARAGRAPH_WORDS));
    for (let corrections = 0; corrections < CORRECTIONS; corrections++) {
      text.insert(place(), ` ${words(6)} `);
      text.delete(place(), 3);
    }
    text.format(30, 12, { bold: {} });
    if (isLast && index === 0) text.insert(0, `${LAST_WORD} `);
  }
  return Y.encodeStateAsUpdate(doc);
}
