/**
 * The known faults that a run can meet, by the titles of their rows in the guarantees. Each condition says whether a
 * violation is the one that its row describes. `fault-scenes.ts` shows them all.
 */
import { writtenIncarnation } from "@yarrow/protocol/incarnation";
import { wordsIn } from "./words.ts";

/** A session's request that has left before a deletion was answered arrives within this time. */
const UNDER_WAY_MS = 10_000;

const KNOWN_FAULTS = {
  "A `null` for a record that the device never had": { kind: "unremoved", isMet: wasSentAsCreation },
  "A restore that removes the only copy of a conflict": { kind: "lost", isMet: hasRivalThatWasGivenBack },
  "A refused patch that two tabs change at once": { kind: "reverted", isMet: wasTakenBackBesideOtherTab },
  "A deleted draft that stays in its document": { kind: "undeleted", isMet: hasReturnedFromDocument },
  "A deleted draft in two tabs, under a name that was used before": {
    kind: "undeleted",
    isMet: wasDeletedInEarlierIncarnation,
  },
  "A discarded draft whose name was erased": { kind: "undiscarded", isMet: wasCreatedAgainBesideDocument },
  "A file whose patch ends in another record": { kind: "photo", isMet: wasSavedInLaterRecord },
  "A file of a record that two sites have renamed": { kind: "photo", isMet: hasMetTwoRenames },
  "A file of a record that only its open document has created at two sites": { kind: "photo", isMet: hasTwoOrigins },
  "A new record of which only the typing was saved, after a reload": {
    kind: "returned",
    isMet: wasCreatedAgainByLaterPage,
  },
  "One name that is open in two tabs at disconnected sites, after an erasure": { kind: "lost", isMet: isMixedByTabs },
  "A patch of a record that no list shows, sent while the storage fails": {
    kind: "undeleted",
    isMet: wasSentWithoutNote,
  },
  "A deletion at a site that has not heard of an erasure or a rename": {
    kind: "undeleted",
    isMet: wasDeletedAtUnawareSite,
  },
};

/**
 * A violation has its `kind` and `name`, the `word` that shows it, and the `deletion` that it has undone or the `replaced`
 * word that is back.
 */
export function knownFaultOf({ ledger }, violation): string | undefined {
  const facts = { ...violation, change: ledger.changeOf(violation.word) };
  const [title] =
    Object.entries(KNOWN_FAULTS).find(([, { kind, isMet }]) => kind === facts.kind && isMet(ledger, facts)) ?? [];
  return title;
}

/** A device that can reach a peer fetches the record first. */
function wasSentAsCreation(ledger, { change }): boolean {
  return change.isCreation && ledger.firstFaultAt <= change.sentAt;
}

/** A list gives a record back as the base of a write, and an open document sends it again in a session. */
function hasRivalThatWasGivenBack(ledger, { name, word, change }): boolean {
  const restoredAt = ledger.restoreTimes.find((at) => at >= change.at);
  if (restoredAt === undefined) return false;
  const givenBack = ledger.writes.filter((one) => one.name === name && one.at >= restoredAt && one.outcome === "saved");
  return rivalsOf(ledger, word, change, restoredAt).some((rival) => {
    const sent = ledger.sessionWrites.filter((one) => one.word === rival);
    const wasSentAgain = sent.some(({ at }) => at <= restoredAt) && sent.some(({ at }) => at > restoredAt);
    return wasSentAgain || givenBack.some(({ base }) => base.includes(rival));
  });
}

/** The concurrent words that can hide this one. Marks compete only if two incarnations have each made their object. */
function rivalsOf(ledger, word, change, until): string[] {
  const { name, patch } = change;
  const others = ledger.changes.filter((one) => one !== change && one.name === name && one.patch && one.at <= until);
  const isConcurrent = (one) => one.patch.note && !one.seen.has(word) && !change.seen.has(one.patch.note);
  if (patch.note === word) return others.filter(isConcurrent).map((one) => one.patch.note);
  if (!wordsIn(patch.marks).includes(word)) return [];
  const recordOf = (mark) => writtenIncarnation(ledger.arrivalsOf(mark, name)[0]);
  const isMergedFromLaterRecord = (mark) =>
    recordOf(mark) > recordOf(word) && ledger.arrivalsOf(mark, name).map(writtenIncarnation).includes(recordOf(word));
  return others.flatMap((one) => wordsIn(one.patch.marks)).filter(isMergedFromLaterRecord);
}

/** A tab that leaves out a field which was set back writes the rest of the refused patch under another client id. */
function wasTakenBackBesideOtherTab(ledger, { name, change, replaced }): boolean {
  const refused = ledger.changeOf(replaced);
  if (!change.tab || refused.tab?.device !== change.tab.device) return false;
  const [mark] = refused.words;
  const carrying = ledger.writes.filter((one) => one.name === name && one.words.includes(mark));
  const earlier = carrying.filter(({ at }) => at <= change.at);
  if (earlier.length === 0 || earlier.some(({ outcome }) => outcome === "saved")) return false;
  const copiesIn = ({ structs }) => structs.filter(({ content }) => content?.getContent().includes(mark));
  const [original] = copiesIn(earlier.at(-1));
  const later = carrying.filter(({ at }) => at > change.at).flatMap(copiesIn);
  const wasRemade = later.some(({ id }) => id.client !== original?.id.client);
  const shows = (one, other) => other.words.some((word) => one.shown.includes(word));
  const isOfOtherTab = ({ tab }) => tab !== change.tab && tab?.device === change.tab.device;
  const isRival = (one) => one.patch && shows(one, refused) && !shows(one, change) && !shows(change, one);
  return wasRemade && ledger.changes.some((one) => one.name === name && isOfOtherTab(one) && isRival(one));
}

function hasReturnedFromDocument(ledger, { name, word, deletion }): boolean {
  const acceptedAt = ledger.savedInSessions.get(word);
  if (!deletion.tab || !(acceptedAt >= deletion.at)) return false;
  const isOfDevice = (one) => one.name === name && one.tab?.device === deletion.tab.device;
  const answers = ledger.writes.filter((one) => isOfDevice(one) && one.isDeletion && one.at >= deletion.at);
  const answer = answers.find(({ outcome }) => outcome === "saved");
  const wasBeingSent = !!answer && acceptedAt <= answer.at + UNDER_WAY_MS;
  const seen = [...deletion.shown, ...deletion.shownInDocument];
  const isFurtherTyping = (one) =>
    isOfDevice(one) && one.isTyped && one.shown.includes(word) && !seen.includes(one.words[0]);
  return wasBeingSent || ledger.changes.some(isFurtherTyping);
}

/** A tab has moved a patch past the name's ended record, but the deletion is still sent for that ended record. */
function wasDeletedInEarlierIncarnation(ledger, { name, word, change, deletion }): boolean {
  const device = deletion.tab?.device;
  if (!device || change.tab?.device !== device) return false;
  const isOfDevice = (one) => one.name === name && one.tab?.device === device;
  const writes = ledger.writes.filter(isOfDevice);
  const carrying = writes.filter(({ words }) => words.includes(word));
  const creation = carrying.find(({ outcome }) => outcome === "saved");
  if (!change.isCreation || !creation || creation.at < deletion.at) return false;
  const wasDenied = writes.some(({ outcome, at }) => outcome === "denied" && at >= change.at && at <= creation.at);
  const savedEarlier = writes.filter(({ outcome, at }) => outcome === "saved" && at < deletion.at);
  const isUnsaved = ({ words }) => !savedEarlier.some((write) => write.words.includes(words[0]));
  const isOfOtherTab = (one) => one.patch && one.tab !== change.tab && one.at <= deletion.at && isUnsaved(one);
  const deletions = writes.filter(({ isDeletion, at }) => isDeletion && at >= deletion.at);
  const isForEarlierRecord = ({ incarnation }) =>
    writtenIncarnation(incarnation) < writtenIncarnation(creation.incarnation);
  const hasMissed = deletions.length > 0 && deletions.every(isForEarlierRecord);
  return wasDenied && hasMissed && ledger.changes.filter(isOfDevice).some(isOfOtherTab);
}

/** The document has kept the creation that the list has replaced. */
function wasCreatedAgainBesideDocument(ledger, { name, word, change }): boolean {
  const isErased = ledger.erasures.some((erasure) => erasure.name === name && erasure.at >= change.at);
  const isOutdated = ledger.writes.some(({ words, outcome }) => words.includes(word) && outcome === "outdated");
  return isErased && isOutdated && ledger.savedInSessions.has(word);
}

/**
 * Only a photo that was added before its patch has `pickedIn`. One that is added with its patch stays with the record that
 * the list shows, while the patch follows an earlier one that still waits for the peer's record.
 */
function wasSavedInLaterRecord(ledger, { word, change }): boolean {
  const { name, photo, tab, shown, at } = change;
  const recordsOf = (one) => ledger.arrivalsOf(one, name).map(writtenIncarnation);
  const isLaterThan = (record) => recordsOf(word).some((one) => one > record);
  if (photo.pickedIn !== undefined) return isLaterThan(photo.pickedIn);
  const earlier = ledger.changes.slice(0, ledger.changes.indexOf(change));
  const isWaiting = (one) => one.tab === tab && one.name === name && one.isBlind && one.sentAt >= at;
  return earlier.some(isWaiting) && shown.some((one) => isLaterThan(recordsOf(one)[0]));
}

function hasMetTwoRenames(ledger, { name, change }): boolean {
  const renames = ledger.renames.filter((one) => one.name === change.name);
  const own = renames.findLast(({ target }) => target === name);
  const isRival = ({ site, target, words }) =>
    site !== own.site && target !== name && words.some((word) => own.words.includes(word));
  return !!own && renames.some(isRival);
}

function hasTwoOrigins(ledger, { name, change }): boolean {
  const rename = ledger.renames.findLast((one) => one.name === change.name && one.target === name);
  const creations = ledger.sessionCreations.filter(({ word }) => rename?.words.includes(word));
  return new Set(creations.map(({ site }) => site)).size === 2;
}

/** The write does not name the client id under which the earlier page has typed. */
function wasCreatedAgainByLaterPage(ledger, { word, change }): boolean {
  if (!change?.isTyped || change.tab.isRunning || !ledger.savedInSessions.has(word)) return false;
  const isOfLaterPage = ({ tab }) => tab !== change.tab && tab.device === change.tab.device;
  return ledger.writes.some((one) => one.outcome === "outdated" && one.words.includes(word) && isOfLaterPage(one));
}

function isMixedByTabs(ledger, { name, word }): boolean {
  const rename = ledger.renames.find((one) => one.name === name && one.words.includes(word));
  const erasure = rename && ledger.erasures.find((one) => one.name === name && one.at >= rename.at);
  const isNew = (one) => erasure && one.name === name && one.at >= erasure.at && one.patch?.note && one.isInSession;
  const hasMetOldRecord = ({ patch }) => ledger.arrivalsOf(patch.note, name).some((one) => one < erasure.incarnation);
  const hasTwoTabs = ({ tab }) => tab?.device.slots.filter((one) => one.hasOpened(name)).length > 1;
  return ledger.changes.some((one) => isNew(one) && hasMetOldRecord(one) && hasTwoTabs(one));
}

/** The page could not note in the store which record the patch went to, so a later page has made a new one of it. */
function wasSentWithoutNote(ledger, { word, change: { tab, isBlind }, deletion }): boolean {
  if (!isBlind || !tab.storage.wasStruck || deletion.tab?.device === tab.device) return false;
  const saved = ledger.writes.filter(({ words, outcome }) => outcome === "saved" && words.includes(word));
  const isLaterPage = (write) => write.at >= deletion.at && write.tab !== tab && write.tab.device === tab.device;
  return saved.some((write) => write.at <= deletion.at && write.tab === tab) && saved.some(isLaterPage);
}

function wasDeletedAtUnawareSite(ledger, { name, word, change, deletion }): boolean {
  const isUnheard = (erasure) => erasure.at <= change.at && erasure.incarnation > deletion.incarnation;
  const isErased = ledger.erasures.some((erasure) => erasure.name === name && isUnheard(erasure));
  const isRenamed =
    ledger.renames.some((rename) => rename.name === name && rename.at <= change.at) &&
    ledger.arrivalsOf(word, name).some((incarnation) => incarnation > deletion.incarnation);
  return !!change.tab && (isErased || isRenamed);
}
