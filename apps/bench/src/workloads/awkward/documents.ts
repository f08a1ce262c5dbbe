/** Documents that are within the limits, but large in one respect each. */
import * as prng from "lib0/prng";
import * as Y from "yjs";

export type Kind = "xml" | "map" | "text";

interface Shape {
  readonly kind: Kind;
  /** The number of steps at the usual size. */
  readonly steps: number;
  /** Each step is a commit of its own. Otherwise the document is uploaded whole. */
  readonly isTyped?: boolean;
  readonly step: (doc: Y.Doc, at: number, random: prng.PRNG) => void;
}

export interface Sample {
  readonly kind: Kind;
  /** The updates that create it. */
  readonly log: readonly Uint8Array[];
  readonly whole: Uint8Array;
  /** What a tab that has all of it sends when it reconnects. */
  readonly stateVector: Uint8Array;
  readonly deletions: Uint8Array;
  /** A new client's edit of the document's first value. It has seen no other such edit. */
  readonly edit: (how?: "change" | "remove") => Uint8Array;
}

/** Occurs once in each document. */
export const LANDMARK = "Landmark7";

export const SHAPES: Readonly<Record<string, Shape>> = {
  manual: {
    kind: "xml",
    steps: 1_100,
    step: (doc, _at, random) => addParagraph(doc, words(random, 60)).format(0, 3, { italic: {} }),
  },
  board: {
    kind: "map",
    steps: 50_000,
    step: (doc, at, random) => {
      const shape = (4 * Math.floor(at / 200) + (at % 4)) % 400;
      doc.getMap("data").set(`shape-${shape}`, { x: prng.int31(random, 0, 4_000), y: at % 3_000 });
    },
  },
  sessions: {
    kind: "text",
    steps: 2_000,
    step: (doc, at, random) => {
      const text = doc.getText("text");
      doc.clientID = 2 ** 30 + 1_000 * at + prng.int31(random, 0, 999);
      text.insert(text.length, `${words(random, 6)}?\n`);
      text.delete(text.length - 2, 1);
    },
  },
  table: {
    kind: "map",
    steps: 10_000,
    step: (doc, at, random) =>
      doc.getMap("data").set(`part-${at}`, { label: words(random, 2), bin: at % 90, isSold: at % 2 === 0 }),
  },
  history: {
    kind: "xml",
    steps: 3_000,
    isTyped: true,
    step: (doc, at, random) => {
      if (at % 250 === 0) return void addParagraph(doc, "Note");
      const text = (doc.getXmlFragment("default").get(1) as Y.XmlElement).firstChild as Y.XmlText;
      if (at % 12 === 0) text.delete(text.length - 1, 1);
      else text.insert(text.length, prng.letter(random));
    },
  },
};

export function makeSample({ kind, steps, isTyped, step }: Shape, scale: number, seed: number): Sample {
  const doc = new Y.Doc();
  const random = prng.create(seed);
  editFirstValue(doc, kind, "create");
  const start = Y.encodeStateAsUpdate(doc);
  const log = [start];
  const fill = (): void => {
    if (kind === "map") doc.getMap("data").set("title", LANDMARK);
    else if (kind === "xml") addParagraph(doc, LANDMARK);
    else doc.getText("text").insert(doc.getText("text").length, `${LANDMARK}\n`);
    for (let at = 0; at < steps * scale; at++) step(doc, at, random);
  };
  if (isTyped) {
    doc.on("update", (update) => log.push(update));
    fill();
  } else doc.transact(fill);
  const whole = Y.encodeStateAsUpdate(doc);
  const stateVector = Y.encodeStateVector(doc);
  const edit: Sample["edit"] = (how = "change") => {
    const copy = new Y.Doc();
    Y.applyUpdate(copy, start);
    editFirstValue(copy, kind, how);
    return Y.encodeStateAsUpdate(copy, Y.encodeStateVectorFromUpdate(start));
  };
  return {
    kind,
    log: isTyped ? log : [whole],
    whole,
    stateVector,
    deletions: Y.encodeStateAsUpdate(doc, stateVector),
    edit,
  };
}

/** The first value is a container where the kind has any, so that its removal conflicts with a change. */
function editFirstValue(doc: Y.Doc, kind: Kind, how: "create" | "change" | "remove"): void {
  if (kind === "text") return doc.getText("text").insert(0, `${how}\n`);
  if (kind === "map") {
    const data = doc.getMap<Y.Map<unknown>>("data");
    if (how === "create") data.set("first", new Y.Map());
    else if (how === "change") data.get("first")!.set(`field-${doc.clientID}`, 1);
    else data.delete("first");
    return;
  }
  const fragment = doc.getXmlFragment("default");
  if (how === "create") addParagraph(doc, "First");
  else if (how === "change") ((fragment.get(0) as Y.XmlElement).firstChild as Y.XmlText).insert(0, "Changed ");
  else fragment.delete(0);
}

/** Adds it after the first paragraph, which takes constant time. */
function addParagraph(doc: Y.Doc, content: string): Y.XmlText {
  const fragment = doc.getXmlFragment("default");
  const paragraph = new Y.XmlElement("paragraph");
  const text = new Y.XmlText(content);
  paragraph.insert(0, [text]);
  fragment.insert(Math.min(1, fragment.length), [paragraph]);
  return text;
}

function words(random: prng.PRNG, count: number): string {
  return Array.from({ length: count }, () => prng.word(random, 3, 8)).join(" ");
}
