/** Generates a realistically typed text: runs of keystrokes at random positions, with backspaces, in small batches. */
import * as Y from "yjs";
import { seededRandom } from "../statistics.ts";
import { decodeSyncFrame } from "../wire.ts";

const ROOT = "text";
/** The probabilities that a keystroke moves the cursor, and that it is a backspace. */
const LEAP = 0.02;
const BACKSPACE = 0.05;
/** Keystrokes per update. */
const SENT_TOGETHER = 20;

export interface TypedText {
  readonly updates: readonly Uint8Array[];
  readonly text: string;
}

/** The text is the same on every call, but the client id differs. */
export function typeText(keystrokes: number): TypedText {
  const random = seededRandom(keystrokes);
  const doc = new Y.Doc();
  const strokes: Uint8Array[] = [];
  doc.on("update", (update: Uint8Array) => strokes.push(update));
  const text = doc.getText(ROOT);
  let cursor = 0;
  while (strokes.length < keystrokes) {
    if (random() < LEAP) cursor = Math.floor(random() * (text.length + 1));
    if (cursor > 0 && random() < BACKSPACE) text.delete(--cursor, 1);
    else text.insert(cursor++, String.fromCodePoint(97 + Math.floor(random() * 26)));
  }
  const updates: Uint8Array[] = [];
  for (let at = 0; at < keystrokes; at += SENT_TOGETHER) {
    updates.push(Y.mergeUpdates(strokes.slice(at, at + SENT_TOGETHER)));
  }
  return { updates, text: text.toString() };
}

export interface RichText {
  readonly update: Uint8Array;
  readonly clocks: ReadonlyMap<number, number>;
  /** An update that holds only the delete set. */
  readonly deletions: Uint8Array;
}

/** A ProseMirror-style document of at least `bytes`: paragraphs by five authors, with formatting and corrections. */
export function writeRichText(bytes: number): RichText {
  const random = seededRandom(bytes);
  const letter = () => String.fromCodePoint(97 + Math.floor(random() * 26));
  const doc = new Y.Doc();
  const body = doc.getXmlFragment("default");
  while (Y.encodeStateAsUpdate(doc).length < bytes) {
    doc.clientID = 2 ** 30 + (body.length % 5);
    const [paragraph, text] = [new Y.XmlElement("paragraph"), new Y.XmlText()];
    body.push([paragraph]);
    paragraph.push([text]);
    for (let phrase = 0; phrase < 8; phrase++) {
      text.insert(text.length, Array.from({ length: 40 }, letter).join(""), random() < 0.2 ? { bold: true } : {});
      if (random() < 0.5) text.delete(text.length - 3, 3);
    }
  }
  const vector = Y.encodeStateVector(doc);
  const deletions = Y.encodeStateAsUpdate(doc, vector);
  return { update: Y.encodeStateAsUpdate(doc), clocks: Y.decodeStateVector(vector), deletions };
}

/** A rich-text document of about 800 bytes per paragraph, written by 40 authors in scattered pieces. */
export function writeLargeText(paragraphs: number): Uint8Array {
  const random = seededRandom(paragraphs);
  const doc = new Y.Doc();
  for (let index = 0; index < paragraphs; index++) {
    doc.clientID = 1_000 + (index % 40);
    const [paragraph, text] = [new Y.XmlElement("paragraph"), new Y.XmlText()];
    doc.getXmlFragment("default").insert(0, [paragraph]);
    paragraph.push([text]);
    for (let word = 0; word < 30; word++)
      text.insert(Math.floor(random() * text.length), `word${word} `, word % 11 === 0 ? { bold: true } : undefined);
    text.delete(5, 9);
  }
  return Y.encodeStateAsUpdate(doc);
}

/** The text that a client has after receiving these y-websocket frames. */
export function textOfFrames(frames: readonly Buffer[]): string {
  const decoded = frames.map((frame) => decodeSyncFrame(frame));
  return textOf(decoded.flatMap((read) => (read?.kind === "update" || read?.kind === "step2" ? [read.update] : [])));
}

/** The text that results from applying these updates. */
export function textOf(updates: readonly Uint8Array[]): string {
  const doc = new Y.Doc();
  for (const update of updates) Y.applyUpdate(doc, update);
  return doc.getText(ROOT).toString();
}
