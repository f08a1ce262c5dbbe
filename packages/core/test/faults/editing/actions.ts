/**
 * What users do in the editing test. An action gets the run and a step (`site`, `name`, `user`, `random`), tells the
 * oracle what its user saw and chose, and resolves to a description, or to nothing if it does not apply.
 *
 * A peer may merge late typing or forward edits at any time, and the oracle would miss it if the user then removed those
 * words unseen. So an action that replaces content is conditional on what its user saw, or is in `NEEDS_QUIET`.
 */
import * as Y from "yjs";
import { wordsIn } from "../ledger.ts";
import { editJson, editRecord } from "./records.ts";
import { PAGE_EDITS, editPage, schemaErrorOf } from "./tiptap.ts";
import { copyAt, hiddenIn, missingFrom, visibleIn, wordsInUpdate, wordsOfGroup } from "./words.ts";

const EDITS = [...Object.keys(PAGE_EDITS), ...Array.from({ length: 8 }, () => "type")];

export const ACTIONS = [
  { weight: 30, action: editInTab },
  { weight: 2, action: toggleOffline },
  { weight: 2, action: read },
  { weight: 6, action: write },
  { weight: 4, action: writeWhileEditing },
  { weight: 2, action: saveVersion },
  { weight: 1, action: restoreVersion },
  { weight: 1, action: revert },
  { weight: 1, action: rename },
  { weight: 1, action: deleteDocument },
  { weight: 3, action: restoreConflict },
  { weight: 1, action: dismissConflict },
];

/** These actions take no condition, and wait until the connected peers have finished their background work. */
export const NEEDS_QUIET = new Set([deleteDocument, restoreConflict]);

export async function editInTab(run, { site, name, user, random, edit = random.pick(EDITS), ...place }) {
  const tab = await run.tabAt(site, name, user);
  if (tab.isClosed || site.isStopped) return undefined;
  const { result = edit, created } = tab.act((newWord) =>
    tab.editor ? editPage(tab.editor, edit, random, newWord, place) : editRecord(tab.doc, random, newWord),
  );
  return `${tab.isOffline ? "offline, " : ""}${result} ${created.join(" ")}`;
}

async function toggleOffline(run, { site, name, user }) {
  const tab = run.tabs.find(({ isOffline }) => isOffline) ?? (await run.tabAt(site, name, user));
  tab.isOffline = !tab.isOffline;
  tab.disconnect();
  return `the tab of ${tab.user} at ${tab.site.label} goes ${tab.isOffline ? "offline" : "online"} with ${tab.name}`;
}

/** The site's next write starts from this state. */
async function read(run, { site, name }) {
  run.reads.set(site.label + name, await site.peer.read(name, formatOf(name)));
  return "read";
}

export async function write(run, { site, name, user, random, ...choices }) {
  const earlier = run.reads.get(site.label + name);
  run.reads.delete(site.label + name);
  const { content, base, fingerprint } = earlier ?? (await site.peer.read(name, formatOf(name)));
  const [before, created] = [wordsIn(JSON.stringify(content)), []];
  const newWord = () => created[created.push(run.words.create(user)) - 1];
  const isPage = typeof content === "string";
  const blocks = isPage ? content.trim().split("\n\n") : undefined;
  const done = isPage ? editBlocks(blocks, random, newWord, choices) : editJson(content, random, newWord);
  const next = isPage ? blocks.join("\n\n") : content;
  const options = { ...formatOf(name), principal: user, base: earlier || random.chance(0.5) ? base : undefined };
  const shared = !isPage && random.chance(0.5);
  run.note(
    `  ${done} ${created.join(" ")}${shared ? ", shared" : ""}${earlier ? ", from the earlier read" : options.base ? ", with a base" : ""}`,
  );
  const [wanted, seen] = [wordsIn(JSON.stringify(next)), await copyAt(site.peer, name)];
  try {
    await site.peer.write(name, next, { ...options, shared, expects: options.base ? undefined : fingerprint });
    run.words.acknowledge(created);
  } finally {
    const written = await writtenSince(run, site, name, seen);
    // The write may have put words into a block that is gone, where no reader sees them.
    run.words.write([...written, ...missingFrom(written, earlier ? wanted : created)]);
    run.words.change(before, wanted);
  }
  return "write";
}

/** A write races with an edit of the same block in a tab, at this site or another. */
async function writeWhileEditing(run, step) {
  const { name, user, random } = step;
  const [site, block] = [random.pick(run.sites.all), random.between(0, 1)];
  if (!site.peer.documents().some((info) => info.name === name)) return undefined;
  await run.tabAt(site, name, user);
  await read(run, step);
  const edited = editInTab(run, { site, name, user, random: random.fork(), block });
  const [edit, written] = await Promise.allSettled([edited, write(run, { ...step, block })]);
  run.note(`  meanwhile at ${site.label}: ${edit.value}`);
  for (const { status, reason } of [edit, written]) if (status === "rejected") throw reason;
  return written.value;
}

async function saveVersion(_run, { site, name, user }) {
  await site.peer.saveVersion(name, { label: "saved", principal: user });
  return "save a version";
}

async function restoreVersion(run, step) {
  const { site, name, user, random } = step;
  const version = random.pick((await site.peer.versions(name)).filter(({ kept }) => !kept));
  if (version === undefined) return undefined;
  await replacing(run, step, (expects) => site.peer.restoreVersion(name, version.id, { principal: user, expects }));
  return "restore a version";
}

async function revert(run, step) {
  const { site, name, user, random } = step;
  const entry = random.pick((await site.peer.history(name, { togetherMs: 0, limit: 5 }))?.entries ?? []);
  if (entry === undefined) return undefined;
  await replacing(run, step, (expects) => site.peer.revert(name, entry.at, { principal: user, expects }));
  return "revert";
}

/** All sites choose the same next name, so that a document never forks. */
async function rename(run, { site, name }) {
  const next = name.replace(/\d+$/, (number) => Number(number) + 1);
  run.names.add(next);
  await site.peer.rename(name, next);
  return `rename to ${next}`;
}

async function deleteDocument(run, step) {
  await replacing(run, step, () => step.site.peer.delete(step.name));
  return "delete";
}

export async function restoreConflict(run, { site, user, random, conflict }) {
  const chosen = conflict ?? random.pick(await site.peer.conflicts());
  if (chosen === undefined) return undefined;
  const { id, name, kind, text, path, value, current } = chosen;
  const what = `${kind} conflict ${id} of ${name} with ${JSON.stringify(text)}`;
  run.note(`  ${what}`);
  const before = await copyAt(site.peer, name);
  const inCopies = wordsOfGroup(chosen.word, await site.peer.conflicts({ name }));
  const removedEarlier = inCopies.filter((word) => run.words.get(word).isRemoved);
  await replacing(run, { site, name }, () => site.peer.restoreConflict(name, id, { principal: user }));
  const after = await copyAt(site.peer, name);
  const [removed, absent] = [
    missingFrom(visibleIn(after), visibleIn(before)),
    missingFrom(visibleIn(after), [...new Set(wordsIn(text))]),
  ];
  const invalid = schemaErrorOf(before) === undefined ? schemaErrorOf(after) : undefined;
  // A key has one value, so restoring one replaces the other. A kept version can have any number of keys.
  const inRecord = path === null ? removed : wordsIn(JSON.stringify(current ?? null));
  // In a page, only a side of a disputed word or block replaces anything. The other copies of a block go, but not their edits.
  const stillShown = inCopies.filter((word) => visibleIn(after).includes(word));
  const inPage = [...wordsIn(chosen.word?.current ?? ""), ...stillShown, ...removedEarlier];
  const replaceable = name.includes("page") ? inPage : inRecord;
  if (removed.some((word) => !replaceable.includes(word)))
    throw new Error(`removed: ${removed.join(" ")} by restoring ${what}`);
  // An object is restored by its changed fields, so the others may have words that were removed on purpose.
  const isObject = typeof value === "object" && !Array.isArray(value);
  if (absent.some((word) => !isObject || !run.words.get(word).isRemoved))
    throw new Error(`not restored: ${absent.join(" ")} of ${what}`);
  if (invalid !== undefined) throw new Error(`invalid: ${invalid} after restoring ${what}`);
  if ((await site.peer.conflicts({ name })).some((open) => open.id === id && open.text === text))
    throw new Error(`still open: ${what} was restored`);
  return "restore a conflict";
}

export async function dismissConflict(run, { site, random }) {
  const conflicts = await site.peer.conflicts();
  const conflict = random.pick(conflicts);
  const { id, name, text } = conflict ?? {};
  if (id === undefined) return undefined;
  const hidden = hiddenIn(conflict, conflicts);
  run.words.change(hidden, []);
  await site.peer.dismissConflict(name, id);
  for (const word of hidden) run.words.get(word).isResolved = true;
  return `dismiss conflict ${id} of ${name} with ${JSON.stringify(text)}`;
}

function editBlocks(blocks, random, newWord, choices) {
  const anyIndex = () => random.between(0, blocks.length - 1);
  const { block = anyIndex(), target = anyIndex() } = choices;
  const index = Math.min(block, blocks.length - 1);
  const text = blocks[index].replaceAll(/^[#>\- ]+/gm, "").replaceAll("\n", " ");
  const edits = {
    append: () => (blocks[index] += ` ${newWord()}`),
    add: () => blocks.splice(index, 0, newWord()),
    move: () => blocks.splice(target, 0, ...blocks.splice(index, 1)),
    restyle: () => (blocks[index] = random.pick(["", "## ", "- ", "> "]) + text),
    remove: () => blocks.splice(index, 1),
  };
  const edit = choices.edit ?? random.pick(["append", ...Object.keys(edits)]);
  edits[edit]();
  return `${edit} block ${index}`;
}

/** Makes a call whose user means to replace what their peer shows. The call gets the fingerprint of that state. */
async function replacing(run, { site, name }, call) {
  const shown = await site.peer.show(name);
  const before = await copyAt(site.peer, name);
  try {
    await call(shown?.state === "alive" ? shown.fingerprint : "");
  } finally {
    run.words.write(await writtenSince(run, site, name, before));
    run.words.change(visibleIn(before), visibleIn(await copyAt(site.peer, name)));
  }
}

/** A call that was cut short by a stop may have written too. */
async function writtenSince(run, site, name, before) {
  await run.sites.recover();
  return wordsInUpdate(Y.encodeStateAsUpdate(await copyAt(site.peer, name), Y.encodeStateVector(before)));
}

function formatOf(name) {
  return name.includes("page") ? { format: "markdown", root: "default" } : { format: "json", root: "data" };
}
