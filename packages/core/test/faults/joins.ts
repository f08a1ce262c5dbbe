/**
 * Several sides change words of one page without seeing each other's changes. No change adds or removes a space, so the
 * oracle finds each word by its position, and needs nothing of how a peer tells words apart.
 */
import * as Y from "yjs";

const FORMATS = [
  { format: "text", root: "text" },
  { format: "markdown", root: "default" },
];
const LINES = 3;
const PLAIN_WORDS = [
  "give",
  "each",
  "with",
  "after",
  "until",
  "room",
  "bring",
  "check",
  "then",
  "water",
  "daily",
  "nurse",
];
/** A word, and what a side may make of it. */
const CHANGES = [
  ["10", "15", "20", "100", "1"],
  ["150", "15", "50", "1500", "250"],
  ["2.5", "3.5", "2.75", "-2.5", "25"],
  ["1,000", "2,000", "1,500", "11,000"],
  ["2027-01-15", "2028-01-15", "2027-02-15", "2027-01-16"],
  ["tablet", "tablets", "table", "capsule"],
  ["доза", "дозы", "поза", "дозатор"],
  ["十五", "二十五", "十八", "五"],
];

/** Three digits after a number make one word with it, as in "10 150". A side may make 100 of 10. */
const GROUPED_NUMBER = /\d (?:10|150)\b/;

/** How a side's changes reach its site. Each resolves to the function that makes them, which gets the new words. */
export const WAYS = {
  async write(peer, page) {
    const { base } = await peer.read(page.name, page.options);
    return (words) => peer.write(page.name, sourceOf(page, words), { ...page.options, base });
  },
  async import(peer, page) {
    const doc = new Y.Doc();
    Y.applyUpdate(doc, (await peer.show(page.name)).update);
    return (words) => {
      type(doc, page, words);
      return peer.importUpdate(page.name, Y.encodeStateAsUpdate(doc));
    };
  },
  /** It is a connected editor, so its site must be cut off from the other sides. */
  editor: (peer, page) => async (words) => {
    await using handle = await peer.open(page.name);
    type(handle.doc, page, words);
    await handle.saved();
  },
};

/** With `isContested`, all sides change one of the words. Each side also changes a word of its own. */
export function randomPage(name, random, sides, isContested) {
  const pools = random.shuffled(CHANGES).slice(0, sides + 1);
  const [shared, ...owned] = pools.map(([word]) => word);
  const [before, after, ...plain] = random.shuffled(PLAIN_WORDS);
  // A write replaces two neighbouring words as one passage, which the oracle could not find by its position.
  const parts = [[before, shared, after], ...plain, ...owned];
  let words = random.shuffled(parts).flat();
  while (GROUPED_NUMBER.test(words.join(" "))) words = random.shuffled(parts).flat();
  const changed = (some) => words.map((word) => random.pick(some.find(([old]) => old === word)?.slice(1) ?? [word]));
  const wanted = pools.slice(1).map((own) => changed(isContested ? [pools[0], own] : [own]));
  return { name, options: random.pick(FORMATS), words, wanted, written: [], isDone: false };
}

export function create(peer, page) {
  return peer.write(page.name, sourceOf(page, page.words), page.options);
}

/** A write that would join a word at its own peer is refused, and then is no side. */
export async function makeChange(page, side, change) {
  try {
    await change(page.wanted[side]);
    page.written.push(page.wanted[side]);
  } catch (error) {
    if (error.code !== "YARROW_BASE_UNKNOWN") throw error;
  }
}

/** Removes and types only the characters that differ, one at a time, as a user does. */
export function type(doc, page, words) {
  const texts = textsOf(doc, page);
  for (const [at, word] of [...words.entries()].reverse()) {
    const old = page.words[at];
    if (word === old) continue;
    const line = texts.length === 1 ? 0 : lineOf(page, at);
    const before = page.words.filter((_, index) => index < at && (texts.length === 1 || lineOf(page, index) === line));
    let start = 0;
    while (start < old.length && old[start] === word[start]) start++;
    let end = 0;
    while (end < Math.min(old.length, word.length) - start && old.at(-1 - end) === word.at(-1 - end)) end++;
    const offset = before.reduce((length, one) => length + one.length + 1, start);
    for (let left = old.length - start - end; left > 0; left--) texts[line].delete(offset + left - 1, 1);
    for (const [key, letter] of word
      .slice(start, word.length - end)
      .split("")
      .entries())
      texts[line].insert(offset + key, letter);
  }
}

/** The second page has the sides at the other sites, so it does not matter which of them asks first. */
export async function changeWordTwice({ sites, peer, name: parent, random, ledger }) {
  const here = sites.all.find((site) => site.peer === peer);
  const writers = sites.all.filter((site) => site !== here && site.peer.status().role === "writer");
  const far = writers.find(({ isCut }) => isCut) ?? random.pick(writers);
  if (far === undefined) return undefined;
  const cuts = !here.isCut && !far.isCut && random.chance(0.7);
  const isApart = cuts || here.isCut || far.isCut;
  const ways = [0, 1].map(() => random.pick(Object.keys(WAYS).filter((way) => isApart || way !== "editor")));
  const first = randomPage("", random, 2, true);
  const pages = [0, 1].map((index) => ({
    ...first,
    name: `${parent}/joined-${ledger.contested.length + index}`,
    written: [],
  }));
  ledger.contested.push(...pages);
  const sides = [];
  for (const [index, page] of pages.entries()) {
    await create(peer, page);
    // A user has brought the page along, so a site that is cut off has it too.
    await far.peer.importUpdate(page.name, (await peer.show(page.name)).update);
    for (const [side, site] of (index === 0 ? [here, far] : [far, here]).entries())
      sides.push([page, side, await WAYS[ways[side]](site.peer, page)]);
  }
  return async () => {
    if (cuts) await sites.cut(far);
    const outcomes = await Promise.allSettled(sides.map((side) => makeChange(...side)));
    if (cuts) await sites.connect(far);
    for (const { status, reason } of outcomes) if (status === "rejected") throw reason;
    for (const page of pages) page.isDone = true;
  };
}

/** Checks every page that all its sides have finished, before and after one side of each word is restored. */
export async function wrongJoins(sites, ledger) {
  const violations = [];
  for (const [index, page] of ledger.contested.entries()) {
    if (!page.isDone || page.isRestored) continue;
    const { peer } = sites.all[index % sites.all.length];
    const conflicts = await peer.conflicts({ name: page.name });
    page.wasListed ||= conflicts.length > 0;
    const faults = await wrongWords(peer, page, conflicts);
    if (faults.length === 0 && conflicts.length > 0) {
      const chosen = conflicts[index % conflicts.length];
      await peer.restoreConflict(page.name, chosen.id);
      const left = await peer.conflicts({ name: page.name });
      if (left.length > 0 || !(await wordsAt(peer, page)).includes(chosen.word.text))
        faults.push(`not restored: ${chosen.word.text}`);
      faults.push(...(await wrongWords(peer, page, left)));
    }
    const sides = page.written.map((words) => words.filter((word) => !page.words.includes(word)).join(" ")).join(" | ");
    const where = `${page.name} (${page.options.format}: ${page.words.join(" ")}; sides: ${sides})`;
    violations.push(...faults.map((fault) => `${fault} in ${where}`));
  }
  return violations;
}

async function wrongWords(peer, page, conflicts) {
  const shown = await wordsAt(peer, page);
  if (shown.length !== page.words.length) return [`joined: it reads ${shown.join(" ")}`];
  const listed = conflicts.map(({ word, text }) => word?.text ?? `the whole ${JSON.stringify(text)}`);
  const changes = page.words.map((old, at) => page.written.map((words) => words[at]).filter((word) => word !== old));
  const joined = changes.flatMap((sides, at) => {
    if (sides.length === 0 ? shown[at] === page.words[at] : sides.includes(shown[at])) return [];
    // Two of three sides can merge into the word of one of them, which then stands for both.
    const isListed = sides.filter((word) => listed.includes(word)).length >= 2;
    return isListed ? [] : `joined: nobody wrote ${shown[at]}, and the conflicts list [${listed.join(" ")}]`;
  });
  const contested = changes.filter((sides) => sides.length > 1).flat();
  return [...joined, ...listed.filter((word) => !contested.includes(word)).map((word) => `false conflict: ${word}`)];
}

async function wordsAt(peer, page) {
  const doc = new Y.Doc();
  Y.applyUpdate(doc, (await peer.show(page.name)).update);
  return textsOf(doc, page).flatMap((text) => text.toJSON().split(/\s/));
}

function textsOf(doc, { options: { format, root } }) {
  return format === "text"
    ? [doc.getText(root)]
    : doc
        .getXmlFragment(root)
        .toArray()
        .map((block) => block.get(0));
}

function lineOf({ words }, at) {
  return Math.floor((at * LINES) / words.length);
}

function sourceOf(page, words) {
  const lines = Map.groupBy(words, (_, at) => lineOf(page, at));
  return [...lines.values()].map((line) => line.join(" ")).join(page.options.format === "text" ? "\n" : "\n\n");
}
