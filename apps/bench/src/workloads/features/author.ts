/** Generates a page and the keystrokes of its author, as the updates that an editor's Yjs binding makes. */
import * as Y from "yjs";
import { seededRandom } from "../../measuring/statistics.ts";

export interface Script {
  /** The page before the first key. It was typed in the same way, and so has tombstones. */
  readonly page: Uint8Array;
  readonly keys: readonly Uint8Array[];
}

/** Every page has this word. */
export const COMMON_WORD = "the";

/** The share of the keys that do something else than add a letter. */
const SHARES = { split: 0.012, join: 0.003, correct: 0.01, backspace: 0.08 } as const;
const COMMON_WORD_SHARE = 0.07;
const VOCABULARY = 3_000;
/** The author reloads the page after this many keys, and gets a new client id. */
const KEYS_PER_VISIT = 1_000;

export function writeScript(seed: number, pageBytes: number, keyCount: number): Script {
  const author = new Author(seed);
  const { doc } = author;
  doc.clientID = 2 ** 30 + seed * 1_000;
  while (Y.encodeStateAsUpdate(doc).length < pageBytes) {
    for (let key = 0; key < KEYS_PER_VISIT; key++) author.press();
    doc.clientID++;
  }
  const page = Y.encodeStateAsUpdate(doc);
  const keys: Uint8Array[] = [];
  doc.on("update", (update: Uint8Array) => keys.push(update));
  while (keys.length < keyCount) author.press();
  return { page, keys };
}

class Author {
  readonly doc = new Y.Doc();
  readonly #body = this.doc.getXmlFragment("default");
  readonly #random: () => number;
  #paragraph = 0;
  #offset = 0;
  #restOfWord = "";

  constructor(seed: number) {
    this.#random = seededRandom(seed);
  }

  press(): void {
    this.doc.transact(() => {
      if (this.#body.length === 0) this.#addParagraph("");
      else if (this.#random() < SHARES.split) this.#split();
      else if (this.#random() < SHARES.join) this.#join();
      else if (this.#random() < SHARES.correct) this.#correctOlderText();
      else if (this.#random() < SHARES.backspace) this.#backspace();
      else this.#addLetter();
    });
  }

  get #text(): Y.XmlText {
    return (this.#body.get(this.#paragraph) as Y.XmlElement).get(0) as Y.XmlText;
  }

  #addLetter(): void {
    if (this.#restOfWord === "") this.#restOfWord = `${this.#nextWord()} `;
    this.#text.insert(this.#offset, this.#restOfWord.charAt(0));
    this.#restOfWord = this.#restOfWord.slice(1);
    this.#offset++;
  }

  #backspace(): void {
    if (this.#offset === 0) return;
    this.#offset--;
    this.#text.delete(this.#offset, 1);
  }

  #correctOlderText(): void {
    this.#paragraph = Math.floor(this.#random() * this.#body.length);
    this.#offset = Math.ceil(this.#random() * this.#text.length);
    this.#backspace();
  }

  /** Yjs cannot move text, so a split and a join delete it and insert a copy. */
  #split(): void {
    const tail = String(this.#text.toString()).slice(this.#offset);
    this.#text.delete(this.#offset, tail.length);
    this.#paragraph++;
    this.#addParagraph(tail);
  }

  #join(): void {
    if (this.#paragraph === 0) return;
    const tail = String(this.#text.toString());
    this.#body.delete(this.#paragraph);
    this.#paragraph--;
    this.#offset = this.#text.length;
    this.#text.insert(this.#offset, tail);
  }

  #addParagraph(text: string): void {
    const paragraph = new Y.XmlElement("paragraph");
    paragraph.insert(0, [new Y.XmlText(text)]);
    this.#body.insert(this.#paragraph, [paragraph]);
    this.#offset = 0;
  }

  /** Words of a low rank are more frequent, as in a language. */
  #nextWord(): string {
    if (this.#random() < COMMON_WORD_SHARE) return COMMON_WORD;
    const rank = Math.floor(VOCABULARY ** this.#random());
    const spell = seededRandom(rank);
    const letters = Array.from({ length: 3 + (rank % 6) }, () => 97 + Math.floor(spell() * 26));
    return String.fromCodePoint(...letters);
  }
}
