/** The checks, numbered as in README.md. Each reports a violation to the world, with the name that it concerns. */
import { isDeepStrictEqual } from "node:util";
import { LISTS } from "./tab.ts";
import { wordsIn, wordsOf } from "./words.ts";

const json = JSON.stringify;

/** Whether the item is never sent again: a change of an erased record, or a refused deletion with the patches behind it. */
export function isFinal({ ledger }, { device }, { kind, name, error }): boolean {
  if (!["denied", "invalid"].includes(error?.code)) return error?.code === "deleted";
  return kind === "deletion" || ledger.isBehindDeletion(device, name);
}

/** Check 1. The world must be calm, with all rights and no rule. */
export async function checkChanges(world): Promise<void> {
  const { ledger, sites, tabs } = world;
  const items = tabs.flatMap((tab) => tab.unsentRecords);
  for (const tab of tabs)
    for (const { name, error } of tab.unsentRecords.filter((item) => !isFinal(world, tab, item)))
      world.report("stuck", name, `stays in an outbox with the error ${error?.code}`);
  const kept = new Set(wordsOf([...(await sites.contents(0)), ...items]));
  for (const tab of tabs) {
    for (const { name } of tab.unsentRecords.filter(({ kind }) => kind === "document")) {
      // What an earlier page has typed is in a document that only the outbox has opened.
      const isTypedThere = (word) => ledger.changeOf(word).isTyped && ledger.changeOf(word).name === name;
      for (const word of [...tab.documentWords(name, true), ...tab.device.storedWords().filter(isTypedThere)])
        kept.add(word);
    }
  }
  const recorded = wordsOf(await sites.records(0));
  for (const { tab, name, word, at } of world.discarded) {
    // A request that leaves in the millisecond of the discard was begun before it.
    const wasBeingSent = ledger.changeOf(word).sentAt === at;
    if (tab.isRunning && !wasBeingSent && recorded.includes(word))
      world.report("undiscarded", name, `has the discarded ${word}`, { word });
  }
  for (const { name, value, kind = "record" } of await sites.contents(0))
    world.log(`${name} ends with ${kind} [${wordsIn(value).join("")}]`);
  for (const word of ledger.owed())
    if (!kept.has(word) && !isRefused(world, word))
      world.report("lost", ledger.changeOf(word).name, `${word} is nowhere`, { word });
  for (const record of await sites.records(0)) {
    checkOrder(world, record);
    if (!items.some(({ name }) => name === record.name)) checkDeletions(world, record);
  }
}

/** Check 1: a record has the photos that its patches name, unless an outbox lists them with an error. */
export async function checkPhotos(world): Promise<void> {
  const { ledger, sites, tabs } = world;
  const items = tabs.flatMap(({ outbox }) => outbox.state.items).filter(({ error }) => error);
  const erased = ledger.discardedByErasures();
  for (const { name, value } of await sites.records(0)) {
    for (const word of wordsIn(value.marks)) {
      const { photo, tab, mayBeUndone } = ledger.changeOf(word);
      if (!photo || mayBeUndone || photo.mayBeUndone || erased.has(photo.id) || !(photo.isStored || tab.isRunning))
        continue;
      const files = [...items, ...(await sites.peers[0].files(name))];
      if (!files.some(({ id }) => id === photo.id)) world.report("photo", name, `lacks the file ${photo.id}`, { word });
    }
  }
}

/** Check 1, once every file is an hour old: none waits silently, and none has timed out although its record names it. */
export async function checkWaitingFiles(world): Promise<void> {
  const records = await world.sites.records(0);
  for (const { name, id, error } of world.tabs.flatMap((tab) => tab.unsentFiles)) {
    const isNamed = records.some((record) => record.name === name && JSON.stringify(record.value).includes(id));
    if (!error) world.report("stuck", name, `the file ${id} stays in an outbox without an error`);
    else if (error.code === "timeout" && isNamed) world.report("stuck", name, `the file ${id} misses its record`);
  }
}

/** An item's value lacks a word that has lost to a concurrent one, so the last write of the name counts too. */
function isRefused({ ledger }, word): boolean {
  const { tab, name } = ledger.changeOf(word);
  const isListed = tab?.device.tabs.some(({ unsentRecords }) => unsentRecords.some((item) => item.name === name));
  return isListed && ledger.writes.findLast(({ words }) => words.includes(word))?.outcome === "deleted";
}

/** After a restore: the marks that only open lists still have, and that a peer would take back. */
export function findLastCopies({ tabs, ledger, sites, renamedWords }, left) {
  const copies = [];
  for (const tab of tabs) {
    for (const list of tab.lists.values()) {
      for (const { name, value } of list.state.records) {
        if (ledger.changes.some((change) => change.name === name && change.patch?.discount)) continue;
        for (const word of wordsIn(value.marks).filter((one) => !left.has(one) && !renamedWords.has(one))) {
          const incarnation = ledger.served.get(`${name} ${word}`);
          if (sites.latestIncarnation(name) >= incarnation - 1) copies.push({ tab, list, name, word, incarnation });
        }
      }
    }
  }
  return copies;
}

/**
 * Check 1: a list that has stayed open has given those back, unless their record has ended. `denied` takes those that must
 * wait for the right to write.
 */
export async function checkGivenBack(world, copies, denied?): Promise<void> {
  const { sites, ledger } = world;
  for (const copy of copies) {
    const { tab, list, name, word, incarnation } = copy;
    const isOpen = tab.isRunning && [...tab.lists.values()].includes(list);
    const isDenied = ledger.writes.some((write) => write.name === name && write.outcome === "denied");
    if (!isOpen || sites.latestIncarnation(name) > incarnation) continue;
    if (isDenied && denied) denied.push(copy);
    else if (!wordsOf(await sites.contents(0)).includes(word))
      world.report("withheld", name, `${tab.label} has not given ${word} back`);
  }
}

/** A record that has a patch does not have the value which that patch has replaced. */
function checkOrder(world, { name, value }): void {
  for (const mark of wordsIn(value.marks)) {
    const change = world.ledger.changeOf(mark);
    const { patch, shown, unseenNote, mayBeUndone } = change;
    if ("note" in patch && shown.includes(value.note))
      world.report("reverted", name, `has ${value.note}, which its user had replaced with ${patch.note}`);
    if ("note" in patch && value.note && wasQueuedBefore(world.ledger.changeOf(value.note), change))
      world.report("reordered", name, `has ${value.note}, although its device has set ${patch.note} later`);
    if (unseenNote && unseenNote === value.note && !mayBeUndone)
      world.report("unremoved", name, `has ${value.note}, which a later null was to remove`, { word: mark });
  }
}

/** Whether the store had both patches before a peer confirmed the first. It then orders them, also across tabs. */
function wasQueuedBefore(first, second): boolean {
  const isStored = ({ promise, mayBeUndone }) => promise === "stored" && !mayBeUndone;
  if (!first.tab || first.tab.device !== second.tab?.device || first.name !== second.name) return false;
  return isStored(first) && isStored(second) && first.endedAt < second.at && second.endedAt < first.heardAt;
}

function checkDeletions(world, { name, value }): void {
  const { ledger } = world;
  // A user who sets a field back writes its word again.
  const isRewritten = (word) => ledger.changes.some((one) => one.patch?.discount === word && !one.words.includes(word));
  const words = wordsIn(value).filter((word) => !isRewritten(word));
  for (const change of ledger.changes) {
    if (change.patch || change.name !== name || change.mayBeUndone || !ledger.isAcknowledged(change)) continue;
    const word = words.find((one) => change.shown.includes(one) || change.draft?.includes(one));
    if (word) world.report("undeleted", name, `has ${word}, which a user had deleted`, { word });
  }
}

/** Check 2, for peers. */
export async function checkErasedAtPeers(world): Promise<void> {
  const { ledger, sites } = world;
  for (const site of sites.peers.keys()) {
    const known = ledger.erasures.filter((one) => !one.isLost && sites.incarnation(site, one.name) >= one.incarnation);
    const records = known.length > 0 ? await sites.records(site) : [];
    for (const { name, words } of known) {
      const [word] = returnedWords(ledger, wordsOf(records, name), words);
      if (word) world.report("returned", name, `has the erased ${word} at site ${site}`, { word });
    }
  }
}

/** Check 2, once the peers agree and the devices have made their daily check. */
export async function checkErasedEverywhere(world): Promise<void> {
  const atPeers = wordsOf(await world.sites.contents(0));
  for (const { name, words } of world.ledger.erasures.filter(({ isLost }) => !isLost)) {
    const returned = returnedWords(world.ledger, atPeers, words).find((word) => !world.renamedWords.has(word));
    if (returned) world.report("returned", name, `was erased, but the peers have ${returned}`, { word: returned });
    for (const device of world.devices) {
      const kept = device.storedWords().find((word) => words.has(word) && !atPeers.includes(word));
      if (kept) world.report("kept", name, `was erased, but the store of ${device.user} has ${kept}`);
    }
  }
}

/** A record that a device was still creating is not the erased one, so it keeps a word that its user has set back. */
function returnedWords({ changes }, present, erased): string[] {
  const isNew = (word) => present.includes(word) && !erased.has(word);
  const creations = changes.filter(({ tab, shown, words }) => tab && shown.length === 0 && words.some(isNew));
  const followsCreation = ({ tab, name, at }) =>
    creations.some((one) => one.tab.device === tab?.device && one.name === name && one.at <= at);
  const isSetBack = (word) =>
    changes.some((one) => one.patch?.discount === word && !one.words.includes(word) && followsCreation(one));
  return present.filter((word) => erased.has(word) && !isSetBack(word));
}

/** Check 3, and check 2 for what a tab shows. */
export function checkShown(tab): void {
  const { world, device } = tab;
  const first = new Map();
  for (const [key, { state }] of tab.lists) {
    for (const { name, value } of state.records) {
      const other = first.get(name) ?? { key, value };
      first.set(name, other);
      if (isDeepStrictEqual(other.value, value)) continue;
      world.report(
        "disagree",
        name,
        `${tab.label} has ${json(other.value)} in "${other.key}", ${json(value)} in "${key}"`,
      );
    }
  }
  for (const [name, { value }] of first) {
    const word = wordsIn(value).find((one) => !world.ledger.known(device, name).has(one));
    if (word) world.report("outdated", name, `${tab.label} shows ${word}, whose record had ended while it was online`);
  }
}

/** Check 4. The world must be calm, and the outboxes empty. */
export async function checkLists(world): Promise<void> {
  for (const tab of world.tabs) {
    for (const [key, { state }] of tab.lists) {
      await checkList(world, tab, key);
      if (state.loaded && state.saved && state.connection === "connected") continue;
      const shown = json({ ...state, records: undefined, error: state.error?.message });
      world.report("stuck", "", `"${key}" of ${tab.label} is ${shown}`);
    }
  }
}

/** Check 4 during a run, before a later change or a reload can hide a skipped one. The world must be calm. */
export async function checkSavedLists(world): Promise<void> {
  for (const tab of world.tabs)
    for (const [key, { state }] of tab.lists) if (state.saved) await checkList(world, tab, key);
}

async function checkList(world, tab, key): Promise<void> {
  const { state } = tab.lists.get(key);
  const records = await world.sites.select(LISTS[key]);
  for (const { name } of [...records, ...state.records]) {
    const shown = state.records.find((record) => record.name === name)?.value;
    const stored = records.find((record) => record.name === name)?.value;
    if (!isDeepStrictEqual(shown, stored) && !(await staysAhead(world, tab.device, name)))
      world.report("differs", name, `is ${json(shown)} in "${key}" of ${tab.label}, and ${json(stored)} at the peers`);
  }
}

/** After a restore, a device keeps a deletion that it has seen, and content that the rule does not let it give back. */
async function staysAhead({ ledger, sites }, device, name): Promise<boolean> {
  if (ledger.knowsLaterEnd(device, name, sites.latestIncarnation(name))) return true;
  const atPeers = wordsOf(await sites.contents(0));
  return ledger.refusedReturns(device, name).some((word) => word.startsWith("<m") && !atPeers.includes(word));
}

/** Check 5, for a run without faults and with one tab on each device. */
export function checkWrites(world): void {
  const { writes, changes } = world.ledger;
  for (const change of changes) {
    const { name, words, isTakenBack } = change;
    const [word] = words;
    const carrying = writes.filter((write) => write.words.includes(word));
    // A rename can bring the word into another name's refused write.
    const related = [...carrying, ...writes.filter((write) => write.name === name)];
    if (carrying.length > 1 && related.every(({ outcome }) => outcome === "saved"))
      world.report("repeated", name, `${word} was sent ${carrying.length} times`);
    if (!isTakenBack || carrying.some(({ outcome }) => outcome === "saved")) continue;
    // A value that is replaced loses its content, but its item would still compete for the field.
    const item = carrying[0]?.structs.find(({ content }) => content?.getContent().includes(word));
    const hasItem = ({ id, length }) =>
      id.client === item.id.client && id.clock <= item.id.clock && item.id.clock < id.clock + length;
    const written = item && writes.find(({ outcome, structs }) => outcome === "saved" && structs.some(hasItem));
    if (written && !hasOverwrittenLaterValue(world.ledger, change, written))
      world.report("competes", name, `${word} was refused and set back, but the field was written`);
  }
}

/** A field that was set back is sent as an ordinary change if its user also overwrites a value that has arrived since. */
function hasOverwrittenLaterValue(ledger, refused, write): boolean {
  const { tab, name } = refused;
  const later = ledger.changes.slice(ledger.changes.indexOf(refused) + 1);
  const patches = later.filter((one) => one.tab === tab && one.name === name && one.patch && one.at <= write.at);
  return patches.some(({ patch, shown }) => {
    const arrived = shown.filter((word) => !refused.shown.includes(word)).map((word) => ledger.changeOf(word));
    // Objects merge, and a word that is not shown has been replaced already.
    const isOverwritten = ([field, value]) =>
      field in patch &&
      typeof value !== "object" &&
      patch[field] !== value &&
      wordsIn(value).every((word) => shown.includes(word));
    return arrived.some((source) => source.tab !== tab && Object.entries(source.patch).some(isOverwritten));
  });
}
