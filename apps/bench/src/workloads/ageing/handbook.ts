/**
 * The history of a document that is edited for years. Each session has a new client id and rewrites one paragraph. The
 * updates are encoded by hand, because a Y.Doc spends time on every former writer in each transaction.
 */
import * as encoding from "lib0/encoding";
import * as Y from "yjs";

export const ROOT = "text";
const PARAGRAPHS = 200;
const PARAGRAPH_CHARS = 100;
const FIRST_CLIENT = 1_000_000_000;
/** The info byte of an item with string content and both origins. */
const STRING_BETWEEN = 4 | 0x80 | 0x40;

interface Id {
  readonly client: number;
  readonly clock: number;
}

export function textOf(chars: number, random: () => number): string {
  let text = "";
  while (text.length < chars) text += `${Math.floor(random() * 36 ** 6).toString(36)} `;
  return text.slice(0, chars);
}

/** An update in which one client inserts the whole text. */
export function updateOf(text: string, client?: number): Uint8Array {
  const doc = new Y.Doc();
  if (client !== undefined) doc.clientID = client;
  doc.getText(ROOT).insert(0, text);
  return Y.encodeStateAsUpdate(doc);
}

export class Handbook {
  readonly first: Uint8Array;
  private readonly random: () => number;
  /** Where the current text of each paragraph starts. */
  private readonly paragraphs: Id[];
  private lastClient = FIRST_CLIENT;

  constructor(random: () => number) {
    this.random = random;
    // The last character stays, as the right origin of the last paragraph.
    this.first = updateOf(textOf(PARAGRAPHS * PARAGRAPH_CHARS + 1, random), FIRST_CLIENT);
    this.paragraphs = Array.from({ length: PARAGRAPHS }, (_, at) => originalOf(at));
  }

  /** The next session's update. */
  session(): Uint8Array {
    const at = Math.floor(this.random() * PARAGRAPHS);
    const [old, next] = [this.paragraphs[at]!, originalOf(at + 1)];
    const client = ++this.lastClient;
    this.paragraphs[at] = { client, clock: 0 };
    const encoder = encoding.createEncoder();
    const write = (...numbers: number[]): void => numbers.forEach((number) => encoding.writeVarUint(encoder, number));
    write(1, 1, client, 0);
    encoding.writeUint8(encoder, STRING_BETWEEN);
    write(old.client, old.clock + PARAGRAPH_CHARS - 1, next.client, next.clock);
    encoding.writeVarString(encoder, textOf(PARAGRAPH_CHARS, this.random));
    write(1, old.client, 1, old.clock, PARAGRAPH_CHARS);
    return encoding.toUint8Array(encoder);
  }
}

function originalOf(paragraph: number): Id {
  return { client: FIRST_CLIENT, clock: paragraph * PARAGRAPH_CHARS };
}
