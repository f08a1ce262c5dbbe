/**
 * The oracle of the editing test. It knows only what users saw before and after each of their own actions, and nothing
 * of how a peer finds conflicts.
 */
import * as Y from "yjs";
import { wordsIn } from "../ledger.ts";

const FIRST_CODE = 0x4e00;

export class Words {
  readonly #entries = new Map();

  create(user) {
    const word = String.fromCodePoint(FIRST_CODE + this.#entries.size).repeat(4);
    // `written` counts the copies that users have made. Editors move text by deleting it and writing it again.
    this.#entries.set(word, { user, written: 0, isAcknowledged: false, isRemoved: false, isResolved: false });
    return word;
  }

  get(word) {
    return this.#entries.get(word);
  }

  acknowledge(words) {
    for (const word of words) this.get(word).isAcknowledged = true;
  }

  /** A user saw `before`, and chose to make it `after`. */
  change(before, after) {
    for (const word of missingFrom(after, before)) this.get(word).isRemoved = true;
  }

  write(words) {
    for (const word of words) this.get(word).written++;
  }

  /** `shown` has the visible words of each name, and `conflicts` is what the peer lists. */
  violations(shown, conflicts) {
    const listed = conflicts.flatMap((conflict) =>
      hiddenIn(conflict, conflicts).map((word) => ({ ...conflict, word })),
    );
    const present = new Set([...[...shown.values()].flat(), ...listed.map(({ word }) => word)]);
    const lost = [...this.#entries].filter(
      ([word, { isAcknowledged, isRemoved }]) => isAcknowledged && !isRemoved && !present.has(word),
    );
    const wrong = listed.flatMap(({ word, name, id, by }) => {
      const { user, written, isResolved } = this.get(word);
      const visible = (shown.get(name) ?? []).filter((one) => one === word).length;
      const times = listed.filter((other) => other.word === word && other.name === name).length;
      const where = `${word} in conflict ${id} of ${name}`;
      if (visible > 0 && visible + times > written) return `visible: ${where} is also in the document`;
      if (times > written) return `listed twice: ${where}`;
      if (written === 1 && isResolved) return `returned: ${where} was resolved`;
      return written === 1 && by !== null && by !== user ? `misattributed: ${where} is by ${by}, not by ${user}` : [];
    });
    return [...lost.map(([word]) => `lost: ${word} is in no document and in no conflict`), ...wrong];
  }
}

/**
 * The value of a joined text or array also has the words that both sides share, and that of a block's copy has the edits of
 * the other copies. All of those are visible.
 */
export function hiddenIn({ kind, text, current = null, word: disputed }, conflicts) {
  const visible = kind === "overwritten" ? wordsIn(JSON.stringify(current)) : [];
  visible.push(...wordsOfGroup(disputed, conflicts));
  return wordsIn(text).filter((word) => !visible.includes(word));
}

/** What the document shows of all sides of a disputed word or block. */
export function wordsOfGroup(disputed, conflicts) {
  const sides = conflicts.filter(({ word }) => word !== undefined && word.group === disputed?.group);
  return sides.flatMap(({ word }) => wordsIn(word.current));
}

/** The words of `expected` that `found` has less often. */
export function missingFrom(found, expected) {
  const count = (words, word) => words.filter((one) => one === word).length;
  return [...new Set(expected)].filter((word) => count(found, word) < count(expected, word));
}

/** A page has the root `default`, and a record the root `data`. */
export function contentOf(doc) {
  return doc.getXmlFragment("default").toJSON() + JSON.stringify(doc.getMap("data").toJSON());
}

export function visibleIn(doc) {
  return wordsIn(contentOf(doc));
}

export function wordsInUpdate(update) {
  return wordsIn(Buffer.from(update).toString());
}

/** A copy of the document as the peer has it. It is empty if the document does not exist. */
export async function copyAt(peer, name) {
  const [doc, shown] = [new Y.Doc(), await peer.show(name)];
  if (shown?.state === "alive") Y.applyUpdate(doc, shown.update);
  return doc;
}
