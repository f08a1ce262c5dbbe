/**
 * A user replaces and adds words in a paragraph that has been moved, restyled or removed meanwhile. Each page is a
 * document of its own. No two users replace one word, so no join is excused.
 */
import * as Y from "yjs";
import { waitUntil } from "./sites.ts";

const MARKDOWN = { format: "markdown", root: "default" };
const [PARAGRAPHS, WORDS] = [3, 6];
/** So many earlier corrections make a delete set that the log trims. */
const DELETIONS = 200;

const textOf = (doc) =>
  doc
    .getXmlFragment("default")
    .get(PARAGRAPHS - 1)
    .get(0);
const markdownOf = (paragraphs) => paragraphs.map((words) => words.join(" ")).join("\n\n");
const write = (peer, { name, base }, paragraphs) => peer.write(name, markdownOf(paragraphs), { ...MARKDOWN, base });

/** What happens to the last paragraph. */
const CHANGES = {
  move: (peer, page) => write(peer, page, [page.last, ...page.others]),
  restyle: (peer, page) => write(peer, page, [...page.others, ["##", ...page.last]]),
  wrap: (peer, page) => write(peer, page, [...page.others, ["-", ...page.last]]),
  remove: (peer, page) => write(peer, page, page.others),
  async "move and rename"(peer, page) {
    await CHANGES.move(peer, page);
    await peer.rename(page.name, page.names[1]);
  },
  async drag(peer, { name }) {
    await using handle = await peer.open(name);
    const blocks = handle.doc.getXmlFragment("default");
    handle.doc.transact(() => {
      blocks.insert(0, [blocks.get(PARAGRAPHS - 1).clone()]);
      blocks.delete(PARAGRAPHS);
    });
    await handle.saved();
  },
  stream: (_peer, { underline }) => underline(),
};

/** How the user's edits reach a site. Each replaces `old` by `fresh` at an offset. */
const WAYS = {
  "a write": (peer, page, _user, edits) => {
    const text = edits.reduce(
      (all, { at, old, fresh }) => all.slice(0, at) + fresh + all.slice(at + old.length),
      page.last.join(" "),
    );
    return write(peer, page, [...page.others, [text]]);
  },
  "one transaction": (peer, { name }, user, edits) => {
    const before = Y.encodeStateVector(user);
    for (const { at, old, fresh } of edits)
      textOf(user).applyDelta([{ retain: at }, { delete: old.length }, { insert: fresh }]);
    return peer.importUpdate(name, Y.encodeStateAsUpdate(user, before));
  },
  "key by key": async (peer, { name }, user, edits) => {
    const updates = [];
    user.on("update", (update) => updates.push(update));
    for (const { at, old, fresh } of edits) {
      for (let left = old.length; left > 0; left--) textOf(user).delete(at + left - 1, 1);
      for (const [offset, key] of fresh.split("").entries()) textOf(user).insert(at + offset, key);
    }
    for (const update of updates) await peer.importUpdate(name, update);
  },
};

export async function correctWords({ sites, peer, name: parent, random, ledger }) {
  const name = `${parent}/corrected-${ledger.pages.size}`;
  const [change, way] = [CHANGES, WAYS].map((choices) => random.pick(Object.keys(choices)));
  const written = new Set<string>();
  // No part of a word, and no two words together, make another one.
  const newWord = () => [...written.add(`k${written.size}z`)].at(-1);
  const [last, ...others] = Array.from({ length: PARAGRAPHS }, () => Array.from({ length: WORDS }, newWord));
  const page = { name, names: [name, `${name}-renamed`], change, way, written, last, others, edits: [], isDone: false };
  ledger.pages.set(name, page);
  await write(peer, page, change === "stream" ? others : [...others, last]);
  if (random.chance(0.5)) await addDeletions(peer, name);
  if (change === "stream") page.underline = await startStream(peer, page);
  const { update } = await peer.show(name);
  page.base = (await peer.read(name, MARKDOWN)).base;
  const user = new Y.Doc();
  Y.applyUpdate(user, update);
  // The user has brought the page along, so a site that is cut off has it too.
  const far = random.pick(sites.all.filter((site) => site.peer.status().role === "writer"))?.peer ?? peer;
  await far.importUpdate(name, update);
  const farBase = (await far.read(name, MARKDOWN)).base;
  // Later words come first, so that the offsets hold.
  for (const index of random
    .shuffled([...last.keys()])
    .slice(0, 2)
    .sort()
    .reverse()) {
    const at = last.slice(0, index).reduce((length, word) => length + word.length + 1, 0);
    const [old, word] = [last[index], newWord()];
    const isAdded = random.chance(0.4);
    page.edits.push(
      isAdded ? { at: at + old.length, old: "", fresh: ` ${word}`, word } : { at, old, fresh: word, word },
    );
  }
  page.isAtHome = far === peer;
  const restores = random.chance(0.5);
  return async () => {
    await CHANGES[change](peer, page);
    const isRenamed = (await far.show(name)).state !== "alive";
    await WAYS[way](far, { ...page, name: page.names[Number(isRenamed)], base: farBase }, user, page.edits);
    page.isDone = true;
    if (restores && page.isAtHome) await restoreAll(peer, page);
  };
}

async function addDeletions(peer, name) {
  await using handle = await peer.open(name);
  const text = handle.doc.getXmlFragment("default").get(0).get(0);
  const start = text.length;
  handle.doc.transact(() => {
    text.insert(start, " x".repeat(DELETIONS));
    for (let count = 1; count <= DELETIONS; count++) text.delete(start + count, 1);
  });
  await handle.saved();
}

/** Streams the last paragraph. Resolves to a function that makes it a heading, and ends the stream. */
async function startStream(peer, { name, last }) {
  const underline = Promise.withResolvers();
  async function* pieces() {
    yield `${last.join(" ")} `;
    await underline.promise;
    yield "\n===\n";
  }
  const stream = peer.write(name, pieces(), { ...MARKDOWN, append: true });
  const isShown = async () => (await peer.read(name, MARKDOWN)).content.includes(last.at(-1));
  await Promise.race([stream, waitUntil(`the stream has written ${name}`, isShown)]);
  return () => {
    underline.resolve();
    return stream;
  };
}

async function restoreAll(peer, page) {
  for (const name of page.names)
    for (const { id } of await peer.conflicts({ name })) {
      page.isRestored = true;
      await peer.restoreConflict(name, id).catch((error) => {
        if (!/CONFLICT_(UNRESTORABLE|NOT_FOUND)/.test(error.code)) throw error;
      });
    }
}

async function wrongWords(peer, page) {
  const { names, change, way, written, edits, isDone, isRestored } = page;
  const [shown, listed]: string[][] = [[], []];
  for (const name of names) {
    const { state, roots } = (await peer.show(name)) ?? {};
    if (state === "alive") shown.push(...(roots.default?.value.split(/<[^>]*>|\s/).filter(Boolean) ?? []));
    listed.push(...(await peer.conflicts({ name })).map(({ text }) => text));
  }
  // A stop can come between two keys.
  const isBegun = (run) => !isDone && edits.some(({ word, old }) => word.startsWith(run) || old.startsWith(run));
  const faults = shown.flatMap((run) => (written.has(run) || isBegun(run) ? [] : `torn: nobody wrote ${run}`));
  for (const { old, word } of isDone ? edits : []) {
    if (![...shown, ...listed].some((text) => text.includes(word))) faults.push(`lost: ${word}`);
    if (!isRestored && shown.includes(word) && shown.includes(old)) faults.push(`back: ${old} stays beside ${word}`);
  }
  return faults.map((fault) => `${fault} in ${names[0]} (${change}, ${way}): ${shown.join(" ")}`);
}

/** Checks every page before and after its conflicts are restored. */
export async function wrongCorrections(sites, ledger) {
  const violations = [];
  for (const [index, page] of [...ledger.pages.values()].entries()) {
    const { peer } = sites.all[index % sites.all.length];
    violations.push(...(await wrongWords(peer, page)));
    await restoreAll(peer, page);
    violations.push(...(await wrongWords(peer, page)));
  }
  return violations;
}
