/**
 * What users do in a fault test. An operation gets a step (`sites`, `peer`, `name`, `other`, `user`, `group`, `random`,
 * `ledger`, `names`) and returns the call to make, or nothing if it does not apply. The call may be repeated at any peer.
 *
 * Erasures happen only in the group "secret", because they also discard concurrent edits. That keeps the check for
 * losses exact in the group "plain". `needsQuiet` says that the ledger must know exactly what the peer has.
 * A sweep performs the operations in `beforeOutage` before it cuts off a site.
 */
import * as Y from "yjs";
import { APPLICATION_OPERATIONS } from "./application.ts";
import { deleteInBulk, writeInBulk } from "./bulk.ts";
import { hideTyping, restoreValues } from "./conflicts.ts";
import { createBlocks, editAndMove, moveTyping, typeLate, typeLateAndRename, writeOften } from "./content.ts";
import { correctWords } from "./corrections.ts";
import { editRecords } from "./device.ts";
import { addFile, removeFile, uploadFile } from "./files.ts";
import { changeWordTwice } from "./joins.ts";
import { textAt, textOfVersion, wordsIn } from "./ledger.ts";
import { importMarkdownFile } from "./markdown-files.ts";
import { moveAndReturn } from "./moves.ts";
import { restoreLateEdits } from "./recreated-records.ts";
import { writeUnderRule } from "./rules.ts";
import { createAtTwoSites } from "./same-name.ts";
import { createSameObject } from "./shared-fields.ts";
import { streamRichText, streamWords } from "./streams.ts";
import { carryRecords } from "./tablets.ts";

const TEXT = { format: "text", root: "text" };

export const OPERATIONS = [
  { name: "type", weight: 8, prepare: type },
  { name: "delete a word", weight: 1, prepare: deleteWord },
  { name: "write from a stale base", weight: 3, canRetry: true, prepare: write },
  { name: "write often without a base", weight: 2, prepare: writeOften },
  { name: "move text that is being typed", weight: 1, group: "plain", canRetry: true, prepare: moveTyping },
  { name: "find and replace", weight: 2, canRetry: true, prepare: replace },
  { name: "write a Delta", weight: 2, canRetry: true, prepare: writeDelta },
  { name: "save a version", weight: 3, prepare: saveVersion },
  { name: "remove a version", weight: 1, canRetry: true, prepare: removeVersion },
  { name: "restore", weight: 2, needsQuiet: true, prepare: restore },
  { name: "copy", weight: 1, group: "plain", needsQuiet: true, prepare: copy },
  { name: "rename", weight: 6, canRetry: true, prepare: rename },
  { name: "delete", weight: 2, group: "plain", needsQuiet: true, prepare: deleteDocument },
  { name: "erase", weight: 2, group: "secret", needsQuiet: true, prepare: erase },
  {
    name: "create one name at two sites and rename it",
    weight: 3,
    group: "plain",
    prepare: createAtTwoSites(type, saveVersion, type),
  },
  { name: "type in a deleted block and restore it", weight: 2, group: "plain", prepare: hideTyping },
  { name: "change a record twice and restore values", weight: 2, group: "plain", prepare: restoreValues },
  { name: "create one object at several sites", weight: 2, group: "plain", prepare: createSameObject },
  { name: "add a file", weight: 4, canRetry: true, prepare: addFile },
  { name: "upload a file in parts", weight: 3, canRetry: true, needsApplication: true, prepare: uploadFile },
  { name: "remove a file", weight: 1, canRetry: true, prepare: removeFile },
  ...APPLICATION_OPERATIONS,
  { name: "rename with a pending update", weight: 0, ...withPending(rename) },
  { name: "delete with a pending update", weight: 0, ...withPending(deleteDocument) },
  { name: "type in a block that has moved", weight: 0, group: "plain", canRetry: true, prepare: typeLate },
  {
    name: "move a block and rename during an outage",
    weight: 0,
    group: "plain",
    beforeOutage: [{ name: "write three blocks", prepare: createBlocks }],
    prepare: typeLateAndRename,
  },
  {
    name: "edit a collection offline",
    weight: 6,
    group: "plain",
    needsApplication: true,
    needsQuiet: true,
    canRetry: true,
    prepare: editRecords,
  },
  {
    name: "move a block and rename a page that two sites created",
    weight: 0,
    group: "plain",
    prepare: typeLateAndRename,
  },
  { name: "carry tablets from site to site", weight: 2, group: "plain", needsApplication: true, prepare: carryRecords },
  { name: "restore late edits", weight: 1, group: "plain", needsApplication: true, prepare: restoreLateEdits },
  { name: "write records in bulk", weight: 2, group: "plain", canRetry: true, prepare: writeInBulk },
  { name: "delete records in bulk", weight: 1, group: "plain", canRetry: true, prepare: deleteInBulk },
  { name: "stream words", weight: 2, prepare: streamWords },
  { name: "stream rich text while a user types", weight: 1, group: "plain", prepare: streamRichText },
  { name: "write under a rule", weight: 2, group: "plain", canRetry: true, prepare: writeUnderRule },
  { name: "move there and back", weight: 1, group: "plain", canRetry: true, prepare: moveAndReturn(type, saveVersion) },
  { name: "edit an element and move it", weight: 0, group: "plain", canRetry: true, prepare: editAndMove },
  {
    name: "import a Markdown file",
    weight: 0,
    group: "plain",
    needsApplication: true,
    canRetry: true,
    prepare: importMarkdownFile,
  },
  { name: "correct words in a block that has changed", weight: 4, group: "plain", prepare: correctWords },
  { name: "change one word at two sites", weight: 3, group: "plain", prepare: changeWordTwice },
];

export function type({ name, user, group, random, ledger }) {
  const word = ledger.newWord(user, group);
  const place = random.next();
  return async (peer) => {
    await using handle = await peer.open(name, { principal: user });
    const text = handle.doc.getText("text");
    const starts = [...text.toJSON().matchAll(/(\S)\1{3}|$/g)].map(({ index }) => index);
    text.insert(starts[Math.floor(place * starts.length)], `${word} `);
    await handle.saved();
    ledger.acknowledge(word);
  };
}

async function deleteWord({ peer, name, random, ledger }) {
  const word = random.pick(wordsIn(await textAt(peer, name)));
  if (word === undefined) return undefined;
  ledger.remove([word]);
  return async () => {
    await using handle = await peer.open(name);
    const text = handle.doc.getText("text");
    const at = text.toJSON().indexOf(word);
    if (at >= 0) text.delete(at, word.length);
    await handle.saved();
  };
}

/** The base is read here, or was read in an earlier step. */
async function write({ peer, name, user, group, random, ledger, memory }) {
  const read = (random.chance(0.6) && memory.get(name)) || (await peer.read(name, TEXT));
  memory.set(name, read);
  const word = ledger.newWord(user, group);
  return async (at) => {
    await at.write(name, `${read.content}${word} `, { ...TEXT, base: read.base, principal: user });
    ledger.acknowledge(word);
  };
}

/** Adds a word behind another, which must be the only one of its kind. */
async function replace({ peer, name, user, group, random, ledger }) {
  const { content, base } = await peer.read(name, TEXT);
  const find = random.pick(wordsIn(content).filter((one) => content.split(`${one} `).length === 2));
  if (find === undefined) return undefined;
  const word = ledger.newWord(user, group);
  const replacement = { find: `${find} `, replace: `${find} ${word} ` };
  return async (at) => {
    await at.write(name, replacement, { format: "replace", root: "text", base, principal: user });
    ledger.acknowledge(word);
  };
}

async function writeDelta({ peer, name, user, group, ledger }) {
  const delta = { format: "delta", root: "text" };
  const { content, base } = await peer.read(name, delta);
  const word = ledger.newWord(user, group);
  const ops = [...content.ops, { insert: word, attributes: { bold: true } }, { insert: " " }];
  return async (at) => {
    await at.write(name, ops, { ...delta, base, principal: user });
    ledger.acknowledge(word);
  };
}

export function saveVersion({ name, user, group, ledger }) {
  return async (peer) => {
    const { id } = await peer.saveVersion(name, { label: "saved", principal: user });
    const version = { group, user, isRemoved: false, mayBeGone: false, text: undefined };
    ledger.versions.set(id, version);
    version.text = await textOfVersion(peer, name, id);
  };
}

async function removeVersion({ peer, name, group, random, ledger }) {
  const { id, kept } = random.pick(await peer.versions(name)) ?? {};
  if (id === undefined) return undefined;
  if (kept) ledger.remove(wordsIn(await textOfVersion(peer, name, id)));
  const version = ledger.versions.get(id) ?? { group };
  version.mayBeGone = true;
  return async (at) => {
    if (await at.removeVersion(name, id)) version.isRemoved = true;
  };
}

async function restore({ peer, name, user, group, random, ledger }) {
  const { id } = random.pick(await peer.versions(name)) ?? {};
  if (id === undefined) return undefined;
  const version = await peer.openVersion(name, id);
  const present = await peer.show(name);
  const [wanted, found] = [wordsIn(version.roots.text?.value), wordsIn(present?.roots.text?.value)];
  const isRelated = version.incarnation === present?.incarnation;
  ledger.remove(found.filter((word) => !wanted.includes(word)));
  // Between unrelated documents, and next to a change, a short passage is replaced although it is equal.
  const isShifted = wanted.some((word) => found.includes(word) && ledger.words.get(word).rewrites > 0);
  const written = isRelated && !isShifted ? wanted.filter((word) => !found.includes(word)) : wanted;
  ledger.rewrite(written, user, !isRelated);
  ledger.reverted.add(group);
  return () => peer.restoreVersion(name, id, { principal: user });
}

async function copy({ peer, name, other, user, ledger }) {
  ledger.rewrite(wordsIn(await textAt(peer, name)), user, true);
  return () => {
    for (const file of ledger.files.values()) file.mayBeTwice ||= file.group === "plain";
    return peer.copy(name, other, { principal: user });
  };
}

function rename({ name, other, group, ledger }) {
  return async (peer) => {
    try {
      await peer.rename(name, other);
    } catch (error) {
      // An interrupted rename leaves the document under both names.
      if (!/DOCUMENT_(NOT_FOUND|EXISTS)|FOLLOWER/.test(error.code)) ledger.forked.add(group);
      throw error;
    }
    ledger.rename(name, other, group);
  };
}

async function deleteDocument({ peer, name, ledger }) {
  ledger.remove(wordsIn(await textAt(peer, name)));
  return () => peer.delete(name);
}

/** Posts one update at a disconnected site and the next one here, where it must wait. Then it ends the document. */
function withPending(prepareEnding) {
  const prepare = async (step) => {
    const { sites, peer, name, user, group, ledger } = step;
    const far = sites.all.find((site) => site.isCut && site.peer !== peer)?.peer;
    const [here, there] = [await peer.show(name), await far?.show(name)];
    if (here?.state !== "alive" || here.incarnation !== there?.incarnation) return undefined;
    const end = await prepareEnding(step);
    const doc = new Y.Doc();
    const text = doc.getText("text");
    return async () => {
      for (const at of [far, peer]) {
        const [word, before] = [ledger.newWord(user, group), Y.encodeStateVector(doc)];
        text.insert(text.length, `${word} `);
        await at.importUpdate(name, Y.encodeStateAsUpdate(doc, before), { principal: user });
        ledger.acknowledge(word);
      }
      await end(peer);
    };
  };
  return { group: "plain", needsQuiet: true, prepare };
}

async function erase({ peer, name, group, ledger }) {
  const words = wordsIn(await textAt(peer, name));
  const files = await peer.files(name);
  ledger.erased.add(group);
  return async () => {
    const { renamedTo } = await peer.erase(name);
    for (const { id } of renamedTo.length > 0 ? [] : files) ledger.files.get(id).isErased = true;
    if (words.length > 0 && renamedTo.length > 0) return;
    for (const word of words) ledger.words.get(word).isErased = true;
  };
}
