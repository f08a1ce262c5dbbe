/** What the users, the office, the network and the storage do. Each step works in any state of the world. */
import { lastErasure } from "@yarrow/protocol";
import { PROMPT_ANSWER_MS, RECORD_INLINE_BYTES_MAX, RECORD_WHOLE_BYTES_MAX } from "../../src/wire/collection-limits.ts";
import { asOffice, failReads, holdAnswers } from "./answer-faults.ts";
import { oneOf } from "./chance.ts";
import { checkSavedLists, findLastCopies } from "./checks.ts";
import { forget } from "./forget.ts";
import { WEAK } from "./network.ts";
import { NAMES } from "./plan.ts";
import { reloadOffline } from "./reload.ts";
import { HOURS_MAX } from "./sites.ts";
import { LISTS } from "./tab.ts";
import { jump, now, pass } from "./time.ts";
import { wordsIn, wordsOf } from "./words.ts";

const TAP_MS_MAX = 300;
/** A device on a good line has been answered in this time, and has asked again. */
const ANSWER_MS = 1_000;

const USER_STEPS = {
  patch: (world, step) => void write(world, step, patchOf(step)),
  delete: (world, step) => void write(world, step, undefined),
  mistype: (world, step) => void write(world, step, { ...patchOf(step), hours: HOURS_MAX + 1 }),
  correct: (world, step) => void write(world, step, { ...patchOf(step), hours: HOURS_MAX }),
  open: (world, step) => void world.tabOf(step).open(step.list),

  photograph(world, step) {
    const tab = world.tabOf(step);
    listFor(tab, step);
    const photo = tab.addPhoto(step.name);
    write(world, step, { ...patchOf(step), photos: { [step.id]: photo.id } }).photo = photo;
  },

  /** A form adds its photo before Save. The user abandons it, unless `savePhoto` follows in the same tab. */
  pickPhoto(world, step) {
    const tab = world.tabOf(step);
    listFor(tab, step);
    tab.log(`picks a photo for ${step.name}`);
    const photo = tab.addPhoto(step.name);
    tab.forms.set(step.name, photo);
    world.ledger.picked.push(photo);
  },

  savePhoto(world, step) {
    const { forms } = world.tabOf(step);
    const [name, photo] = [...forms][0] ?? [];
    if (!forms.delete(name)) return;
    write(world, { ...step, name }, { ...patchOf(step), photos: { [step.id]: photo.id } }).photo = photo;
  },

  /** The record may be one that the device has never had, as when the user scans its label. */
  async removeNote(world, step) {
    const { ledger, sites } = world;
    const notes = [];
    for (const site of [0, 1])
      notes.push((await sites.records(site)).find(({ name }) => name === step.name)?.value.note);
    const isUnknown = ledger.known(world.devices[step.device], step.name).size === 0;
    const change = write(world, step, { ...patchOf(step), note: null });
    const isOld = notes[0] && notes[0] === notes[1] && ledger.changeOf(notes[0]).at < now() - ANSWER_MS;
    if (isUnknown && isOld) change.unseenNote = notes[0];
  },

  close(world, step) {
    const tab = world.tabOf(step);
    if (tab.lists.has(step.list)) tab.close(step.list);
  },

  /** The user gives a discount, which the rule refuses, and sets the field back before or after the refusal. */
  async takeBack(world, step) {
    const tab = world.tabOf(step);
    const { records, saved, connection } = listFor(tab, step).state;
    const record = records.find(({ name }) => name === step.name);
    if (!record) return;
    const change = write(world, step, { discount: `<d${step.id}>` });
    await pass(oneOf([1, 10, 500]));
    if (!tab.isRunning) return;
    const { discount = null } = record.value;
    // The user would write the erased word again.
    if (world.ledger.erasures.some(({ words }) => words.has(discount))) return;
    write(world, step, { discount });
    change.isTakenBack = saved && connection === "connected";
  },

  async discard(world, step) {
    const tab = world.tabOf(step);
    tab.log(`discards ${step.name}`);
    world.ledger.giveUp(tab.device, step.name);
    const list = listFor(tab, step);
    // Another tab may send a patch before it hears of the discard.
    const isCertain = tab.device.slots.every((one) => one === tab) && list.state.storage === "ready";
    const words = isCertain ? world.ledger.discardable(tab, step.name) : [];
    const at = now();
    if ((await world.outcome(tab, list.discard(step.name))) !== "fulfilled") return;
    for (const word of words) world.discarded.push({ tab, name: step.name, word, at });
  },

  /** The user changes the filter, and acts on a record as soon as the new list shows it. */
  async tap(world, step) {
    const tab = world.tabOf(step);
    const earlier = [...tab.lists.keys()].filter((key) => key !== step.list);
    const list = tab.open(step.list);
    for (const key of earlier) tab.close(key);
    for (let ms = 0; ms < TAP_MS_MAX && list.state.records.length === 0; ms += 5) await pass(5);
    const { name } = list.state.records[0] ?? step;
    if (tab.isRunning) write(world, { ...step, name }, step.status ? patchOf(step) : undefined);
  },

  openDocument: (world, step) => void world.tabOf(step).openDocument(step.name),
  closeDocument: (world, step) => world.tabOf(step).closeDocument(step.name),

  /** An editor takes input once it shows the record. */
  type(world, step) {
    if (world.tabOf(step).openDocument(step.name).doc.getMap("data").size > 0) type(world, step);
  },

  /** A form takes input even if its document is empty, because the record is new or has not arrived. */
  typeUnseen: (world, step) => type(world, step),
  typeMistake: (world, step) => type(world, step, HOURS_MAX + 1),
  typeCorrection: (world, step) => type(world, step, HOURS_MAX),
};

const OFFICE_STEPS = {
  officePatch: (world, step) => writeAtOffice(world, step, patchOf(step)),
  officeDiscount: (world, step) => writeAtOffice(world, step, { ...patchOf(step), discount: `<d${step.id}>` }),
  officeDelete: deleteAtOffice,

  async rename(world, { site, name, target }) {
    const { sites, ledger } = world;
    const incarnation = sites.incarnation(site, target);
    const source = sites.incarnation(site, name);
    if (!(await atOffice(world, site, `renames ${name} to ${target}`, (peer) => peer.rename(name, target)))) return;
    const words = wordsOf(await sites.contents(site), target);
    ledger.arrived(words, target, incarnation, true);
    ledger.renames.push({ name, source, target, incarnation, words });
    world.renameTargets.add(target);
    for (const word of words) world.renamedWords.add(word);
  },

  async erase(world, { site, name }) {
    const { sites, ledger } = world;
    const before = await sites.contents(site);
    const earlier = sites.incarnation(site, name);
    let renamedTo = [];
    await atOffice(world, site, `erases ${name}`, async (peer) => {
      ({ renamedTo } = await peer.erase(name, { timeoutMs: 1_000 }));
    });
    const incarnation = lastErasure(sites.incarnation(site, name));
    // An open document can bring the record here under its new name, before this site has heard of the rename.
    const unheard = ledger.renames.filter((one) => one.name === name && one.source === earlier);
    const after = (await sites.contents(site)).filter((entry) => !unheard.some(({ target }) => target === entry.name));
    // The site has had the rename's first commit, and has reported that the content survives under the new name.
    if (unheard.some(({ target }) => renamedTo.includes(target)))
      for (const word of wordsOf(before, name)) world.renamedWords.add(word);
    const known = new Map(NAMES.map((one) => [one, sites.incarnation(site, one)]));
    if (incarnation > earlier) ledger.erased(name, incarnation, before, after, known);
  },

  /** A whole record comes and goes, perhaps without a device noticing. */
  async recycle(world, step) {
    await writeAtOffice(world, step, patchOf(step));
    await deleteAtOffice(world, step);
  },
};

export const FAULT_STEPS = {
  forget,
  reloadOffline,
  narrow: setRights,
  widen: setRights,
  demote: setRights,
  offline: (world, step) => world.setLines(world.devices[step.device], ["down", "down"]),
  online: (world, step) => world.setLines(world.devices[step.device], ["up", "up"]),
  move: (world, step) => world.setLines(world.devices[step.device], ["down", "down"].with(step.site, "up")),
  line: (world, step) => world.setLines(world.devices[step.device], [step.line, oneOf([step.line, "up", "down"])]),
  lines: (world, step) => world.setLines(world.devices[step.device], step.lines),

  /** Only scenes use these two, to make a race of milliseconds certain. */
  holdMessages(world, { device, delayMs }) {
    world.log(`messages between tabs wait for ${delayMs} ms`);
    world.devices[device].messagesHeldUntil = now() + delayMs;
  },

  holdSessions(world, { device, delayMs }) {
    world.log(`the edits that documents send wait for ${delayMs} ms`);
    world.devices[device].sessionsHeldUntil = now() + delayMs;
  },

  /** The requests and answers of each tab wait until one of the next two steps lets them pass. */
  holdTabs(world, { device }) {
    for (const tab of world.devices[device].tabs)
      tab.gates = { request: Promise.withResolvers(), answer: Promise.withResolvers() };
  },

  passRequests: (world, step) => world.tabOf(step).gates?.request.resolve(),
  passAnswers: (world, step) => world.tabOf(step).gates?.answer.resolve(),

  /** The device sleeps in the middle of whatever it is doing, and the office goes on. */
  async sleep(world, step) {
    const device = world.devices[step.device];
    world.log(`the device of ${device.user} sleeps`);
    const wake = device.sleep();
    jump(oneOf([2, 10]) * PROMPT_ANSWER_MS);
    await pass(1_000);
    await writeAtOffice(world, step, patchOf({ ...step, hasNote: true }));
    await pass(500);
    world.log(`the device of ${device.user} wakes`);
    wake();
  },

  /** The tab stays frozen until a step uses it. */
  async freeze(world, step) {
    const tab = world.tabOf(step);
    await pass(oneOf([1, 1, 5, 50]));
    if (tab.isRunning) tab.freeze();
    await pass(oneOf([1, 1, 15_000]));
  },

  /** The user types in a section that the office removes. The tab hears of that, cannot upload, and is reloaded. */
  async weakSignal(world, step) {
    const { id, name } = step;
    const tab = world.tabOf(step);
    const key = `section${id}`;
    await writeAtOffice(world, step, { [key]: { title: "Roof" } });
    const document = tab.openDocument(name);
    await pass(1_500);
    const data = document.doc.getMap("data");
    if (!data.has(key) || document.state.readOnly || document.state.connection !== "connected") return;
    world.setLines(tab.device, [WEAK, WEAK]);
    const word = `<t${id}>`;
    tab.log(`types ${word} in a section of ${name}`);
    const change = world.ledger.add({
      tab,
      name,
      patch: { [key]: word },
      shown: wordsIn(data.toJSON()),
      isTyped: true,
    });
    Object.assign(change, { promise: "memory", isHidden: true });
    data.get(key).set("text", word);
    await writeAtOffice(world, step, { [key]: null });
    await tab.device.diskTurn();
    await pass(1_000);
    // A page learns only after ten seconds that its store hangs.
    if (document.state.storage === "ready" && tab.isRunning && !tab.storage.hasHung) change.promise = "stored";
    FAULT_STEPS.reload(world, step);
    world.setLines(tab.device, ["up", "up"]);
  },

  reload(world, step) {
    world.devices[step.device].slots[step.slot]?.kill();
    world.tabOf(step).open(step.list);
  },

  async logOut(world, step) {
    const tab = world.tabOf(step);
    const { device } = tab;
    tab.log("logs out");
    world.ledger.giveUp(device);
    const outcome = await world.outcome(tab, tab.client.logout({ discard: true }));
    await pass(1_000);
    const [left] = outcome === "fulfilled" ? device.storedWords() : [];
    if (left) world.report("logout", "", `the store of ${device.user} still has ${left}`);
    for (const other of device.tabs) other.kill();
  },

  split(world) {
    world.log("the sites lose each other");
    world.sites.split();
  },

  join(world) {
    world.log("the sites reach each other");
    world.sites.join();
  },

  backUp(world, { site }) {
    world.log(`site ${site} is backed up`);
    world.sites.backUp(site);
  },

  async restore(world, { site }) {
    const { sites, ledger } = world;
    world.log(`site ${site} is restored from its backup`);
    await sites.stop(site);
    for (const { lines } of world.devices) lines[site].reset();
    sites.restore(site);
    await sites.start(site);
    const left = new Set(wordsOf([...(await sites.contents(0)), ...(await sites.contents(1))]));
    ledger.restored(left, (name) => sites.latestIncarnation(name));
    world.lastCopies = findLastCopies(world, left);
  },

  /** The peer stops in the middle of the answers that bring a change, and is back before the devices move on. */
  async restart(world, step) {
    const { site, stop, awaits } = step;
    const { sites } = world;
    const release = holdAnswers(awaits);
    await asOffice(() => writeAtOffice(world, step, patchOf(step)));
    await pass(ANSWER_MS);
    world.log(`site ${site} stops (${stop}) after ${awaits} awaits of its answers`);
    if (stop !== "close") for (const { lines } of world.devices) lines[site].reset();
    await (stop === "kill" ? sites.kill(site) : sites.stop(site));
    release();
    await sites.start(site);
    await world.calm();
    await checkSavedLists(world);
  },

  /** Only a large record is read by a worker job. */
  async failRead(world, step) {
    const padding = step.readFault === "read" ? {} : { padding: "x".repeat(RECORD_INLINE_BYTES_MAX) };
    world.log(`the peers fail their next reads (${step.readFault})`);
    const heal = failReads(step.readFault);
    await asOffice(() => writeAtOffice(world, step, { ...patchOf(step), ...padding }));
    await pass(ANSWER_MS);
    heal();
    await world.calm();
    await checkSavedLists(world);
  },

  strikeStorage(world, step) {
    const { fault, passing = oneOf([0, 0, 1, 2, 4]), calls = oneOf([1, 1, 3, 30]) } = step;
    world.tabOf(step).storage.strike(fault, passing, calls);
  },

  healStorage: (world, step) => world.tabOf(step).storage.heal(),

  stallStorage(world, step) {
    const device = world.devices[step.device];
    const { delayMs = oneOf([500, 3_000, 15_000]) } = step;
    world.log(`the storage of ${device.user} stalls for ${delayMs} ms`);
    void device.diskTurn(delayMs);
  },

  delayDatabase(world, step) {
    const device = world.devices[step.device];
    const { purpose = oneOf(["records", "records", "queue", "calls"]), delayMs = oneOf([500, 3_000, 15_000]) } = step;
    world.log(`the database "${purpose}" of ${device.user} stalls for ${delayMs} ms`);
    device.delayDatabase(purpose, delayMs);
  },

  closeStorage(world, step) {
    const tab = world.tabOf(step);
    tab.log("loses its connections to storage");
    tab.storage.closeConnections(oneOf([true, false]));
  },
};

export const STEPS = { ...USER_STEPS, ...OFFICE_STEPS, ...FAULT_STEPS, calm: (world) => world.calm() };

/** No other patch replaces the mark, so it shows where this one has gone. All patches compete for the note. */
function patchOf({ id, status, hasNote, isLarge }) {
  return {
    marks: { [id]: `<m${id}>` },
    ...(status && { status }),
    ...(hasNote && { note: `<n${id}>` }),
    ...(isLarge && { padding: "x".repeat(RECORD_WHOLE_BYTES_MAX) }),
  };
}

/** Prefers a list that is open, because most writes would otherwise meet a first sync. */
function keyFor(tab, { list, name }) {
  const keys = [list, ...tab.lists.keys(), "open"].filter((key) => name.startsWith(LISTS[key].prefix));
  return keys.find((key) => tab.lists.has(key)) ?? keys[0];
}

const listFor = (tab, step) => tab.open(keyFor(tab, step));

function write(world, step, patch) {
  const { name } = step;
  const tab = world.tabOf(step);
  const list = listFor(tab, step);
  const { records, connection } = list.state;
  const shown = tab.shownWords(name);
  const isBlind = !records.some((record) => record.name === name);
  const change = world.ledger.add({ tab, name, patch, shown, isBlind, isOnline: connection !== "offline" });
  const inDocument = tab.documentWords(name);
  for (const word of inDocument)
    if (isBlind || world.ledger.changeOf(word).tab?.device === tab.device) change.seen.add(word);
  // No list shows a refused draft that only its document has.
  if (tab.isRefusedDraft(name)) change.draft = inDocument;
  if (list.state.loaded && list.state.storage === "ready") change.list = list;
  change.isMistyped = patch?.hours > HOURS_MAX;
  change.awaitsStore = () =>
    change.promise === "none" && (list.state.storage === "loading" || !tab.storage.hasOpen("calls"));
  tab.log(`${describe(name, patch)} in "${keyFor(tab, step)}" (${connection}), and sees [${shown.join("")}]`);
  const settle = (promise) => {
    if (!tab.isRunning) return;
    change.promise = promise;
    change.endedAt = now();
    if (promise !== "stored") tab.log(`ends its change of ${name} ${change.words.join("")}: ${promise}`);
  };
  (patch ? list.patch(name, patch) : list.delete(name)).then(
    () => settle(list.state.storage === "ready" ? "stored" : "memory"),
    ({ code }) => settle(code === "storage" ? "memory" : "rejected"),
  );
  return change;
}

function type(world, { id, name, ...step }, hours?: number): void {
  const tab = world.tabOf(step);
  const { doc, state } = tab.openDocument(name);
  if (state.readOnly) return;
  const data = doc.getMap("data");
  const shown = wordsIn(data.toJSON());
  const patch = { [`typed${id}`]: `<t${id}>`, ...(hours && { hours }) };
  tab.log(`types ${JSON.stringify(patch)} in ${name} (${state.connection}), and sees [${shown.join("")}]`);
  const change = world.ledger.add({ tab, name, patch, shown, isTyped: true });
  change.promise = "memory";
  // The typing joins the offline copy once that has loaded, and so is an edit of the document that it belongs to.
  const known = world.ledger.known(tab.device, name);
  if (!state.loaded) change.appliedTo.push(...tab.device.storedWords().filter((word) => known.has(word)));
  world.ledger.noteDraft(change, world.sites.latestIncarnation(name));
  doc.transact(() => {
    for (const [key, value] of Object.entries(patch)) data.set(key, value);
  });
}

/** The call has no base, so the record must not change after the office has read it. */
function deleteAtOffice(world, step) {
  return world.sites.withLinkPaused(() => writeAtOffice(world, step, undefined));
}

async function writeAtOffice(world, { site, name }, patch) {
  const { sites, ledger } = world;
  const shown = wordsOf(await sites.records(site), name);
  const change = ledger.add({ name, patch, shown });
  ledger.arrived(change.words, name, sites.incarnation(site, name));
  sites.beforeOfficeWrite = undefined;
  const isDone = await atOffice(world, site, `${describe(name, patch)}, and sees [${shown.join("")}]`, (peer) =>
    patch ? peer.write(name, patch, { format: "merge-patch", root: "data", shared: true }) : peer.delete(name),
  );
  // A write without a base also replaces what has arrived since the office read the record.
  if (isDone) for (const word of wordsIn(sites.beforeOfficeWrite)) change.seen.add(word);
  change.promise = isDone ? "stored" : "rejected";
}

/** Resolves to false if the peer refuses the call, for example because a name is taken. */
async function atOffice(world, site, what, call): Promise<boolean> {
  world.log(`site ${site} ${what}`);
  try {
    await call(world.sites.peers[site]);
    return true;
  } catch (error) {
    if (!error.code?.startsWith("YARROW_")) throw error;
    world.log(`site ${site} fails: ${error.message}`);
    return false;
  }
}

async function setRights(world, step) {
  const { user } = world.devices[step.device];
  const prefix = { narrow: "jobs/b/", demote: "jobs/" }[step.kind];
  world.log(`${user} may write ${prefix ? `nothing under ${prefix}` : "everything"}`);
  await world.sites.setRights(user, prefix);
}

function describe(name, patch): string {
  return patch ? `patches ${name} with ${JSON.stringify(patch)}` : `deletes ${name}`;
}
