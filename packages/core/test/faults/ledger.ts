/**
 * What the users of a fault test were told, and what they did on purpose.
 *
 * A word is one ideograph written four times. No diff can cut it, and it does not occur in a database file by chance.
 */
const FIRST_CODE = 0x4e00;
const LENGTH = 4;

export class Ledger {
  /** By word and by id. */
  readonly words = new Map();
  readonly versions = new Map();
  /** By id, the files of `files.ts`. */
  readonly files = new Map();
  /** By name, the contents that a document of `content.ts` may have. */
  readonly richText = new Map();
  /** By name, the only words that a document of `same-name.ts` and its versions may have. */
  readonly confined = new Map();
  /** By name, the documents of `conflicts.ts`. */
  readonly hidden = new Map();
  /** By name, the pages of `corrections.ts`. */
  readonly pages = new Map();
  /** The pages of `joins.ts`. */
  readonly contested = [];
  /** The groups of names in which a version was restored. */
  readonly reverted = new Set();
  /** The ideographs of joined words that a conflict has listed. Users can copy such a word, or edit it further. */
  readonly disputed = new Set();
  /** By name, the documents of `shared-fields.ts`. */
  readonly records = new Map();
  /** For each deletion in bulk, the names whose deletion was acknowledged. */
  readonly bulkDeletions = [];
  /** The groups of names in which one document may have come to exist under two. */
  readonly forked = new Set();
  /** The groups of names in which a document was erased, or may have been. */
  readonly erased = new Set();
  /** The targets of each name since the cluster was last healed. */
  readonly #renames = new Map();

  newWord(user, group) {
    const word = String.fromCodePoint(FIRST_CODE + this.words.size).repeat(LENGTH);
    this.words.set(word, {
      group,
      isAcknowledged: false,
      /** A user removed it on purpose, or may have. */
      isRemoved: false,
      isErased: false,
      /** It may be shown under these users, and this many times in one document. */
      authors: new Set([user]),
      timesMax: 1,
      rewrites: 0,
    });
    return word;
  }

  acknowledge(word) {
    this.words.get(word).isAcknowledged = true;
  }

  remove(words) {
    for (const word of words) this.words.get(word).isRemoved = true;
  }

  /** A copy or a restore writes words as new Yjs items. `besideOriginal`: a rename can merge them with the old ones. */
  rewrite(words, user, besideOriginal) {
    for (const word of words) {
      const entry = this.words.get(word);
      entry.authors.add(user);
      if (besideOriginal || entry.rewrites > 0) entry.timesMax++;
      entry.rewrites++;
    }
  }

  rename(from, to, group) {
    if ((this.#renames.get(from) ?? to) !== to) this.forked.add(group);
    this.#renames.set(from, to);
  }

  healed() {
    this.#renames.clear();
    for (const page of this.contested) page.isHealed = true;
  }
}

/** Each occurrence of a word in a text. */
export function wordsIn(text = "") {
  return text.match(/([\u4e00-\u9fff])\1{3}/g) ?? [];
}

export async function textAt(peer, name) {
  return (await peer.show(name))?.roots.text?.value ?? "";
}

export async function textOfVersion(peer, name, id) {
  return (await peer.openVersion(name, id)).roots.text?.value ?? "";
}
