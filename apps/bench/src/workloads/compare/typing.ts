/** Generates realistic rich text, and reads typed text back. */
import * as Y from "yjs";
import { seededRandom } from "../../measuring/statistics.ts";
import { decodeSyncFrame } from "../../clients/wire.ts";

const ROOT = "text";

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
function textOf(updates: readonly Uint8Array[]): string {
  const doc = new Y.Doc();
  for (const update of updates) Y.applyUpdate(doc, update);
  return doc.getText(ROOT).toString();
}
