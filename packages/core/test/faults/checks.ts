/** What must hold once the cluster is healed. Each check returns its violations. */
import { spawnSync } from "node:child_process";
import { wrongLists } from "./bulk.ts";
import { wrongConflicts } from "./conflicts.ts";
import { wrongRichText } from "./content.ts";
import { wrongCorrections } from "./corrections.ts";
import { erasedFiles, wrongFiles } from "./files.ts";
import { wrongJoins } from "./joins.ts";
import { unlistedVersions } from "./kept-versions.ts";
import { textAt, textOfVersion, wordsIn } from "./ledger.ts";
import { storedRefusals } from "./rules.ts";
import { mixed } from "./same-name.ts";
import { checkSharedFields } from "./shared-fields.ts";
import { waitUntil } from "./sites.ts";

/** `names` are all names that the ledger's operations have used. */
export async function check(sites, ledger, names) {
  const views = await Promise.all(sites.all.map(({ peer }) => readAll(peer, names, sites.prefix)));
  const [view] = views;
  for (const name of names) await noteDisputed(sites, sites.all[0].peer, name, ledger);
  await checkSharedFields(sites, ledger);
  const differing = sites.all.filter((_site, index) => JSON.stringify(views[index]) !== JSON.stringify(view));
  return [
    ...differing.map(({ label }) => `disagreement: ${label} shows other documents, versions or authors than A`),
    ...lost(view, ledger),
    ...view.flatMap((shown) => [...doubled(shown, ledger), ...misattributed(shown, ledger), ...mixed(shown, ledger)]),
    ...view.flatMap((shown) => torn(shown, ledger)),
    ...wrongVersions(view, ledger),
    ...(await wrongRichText(sites, ledger)),
    ...(await wrongConflicts(sites, ledger)),
    ...(await unlistedVersions(sites)),
    ...(await wrongLists(sites, ledger)),
    ...(await storedRefusals(sites)),
    ...(await wrongFiles(sites, ledger, names)),
    ...(await notErased(view, ledger, sites)),
    ...(await wrongCorrections(sites, ledger)),
    ...(await wrongJoins(sites, ledger)),
  ];
}

/** Every document and every version. */
async function readAll(peer, names, prefix) {
  const shown = [];
  const listed = new Set((await peer.conflicts({ prefix })).map(({ name, version }) => name + version));
  const runsOf = async (name, version) => (await peer.authors(name, { root: "text", version })).runs;
  for (const name of names) {
    if ((await peer.show(name))?.state === "alive")
      shown.push({ name, text: await textAt(peer, name), runs: await runsOf(name) });
    for (const { id, by, kept } of await peer.versions(name)) {
      const [text, runs] = [await textOfVersion(peer, name, id), await runsOf(name, id)];
      shown.push({ name, id, by, kept: kept && listed.has(name + id), text, runs });
    }
  }
  return shown;
}

function lost(view, ledger) {
  const present = new Set(view.filter(({ id, kept }) => id === undefined || kept).flatMap(({ text }) => wordsIn(text)));
  return [...ledger.words]
    .filter(([, { isAcknowledged, isRemoved, group }]) => isAcknowledged && !isRemoved && !ledger.erased.has(group))
    .flatMap(([word]) => (present.has(word) ? [] : `lost: ${word} is in no document and in no kept version`));
}

/** Notes the joined words that a document's conflicts list. Call it before a user can copy or change them. */
export async function noteDisputed(sites, peer, name, ledger) {
  if (ledger.reverted.size === 0 || tornIn(await textAt(peer, name), ledger).length === 0) return;
  await sites.settle();
  for (const { word } of await peer.conflicts({ name }))
    for (const letter of word?.current ?? "") ledger.disputed.add(letter);
}

function tornIn(text, ledger) {
  // The documents of `same-name.ts` begin with a title, which a stop may have left unfinished.
  const runs = text.replaceAll(/Tit(le)?/g, " ").match(/\S+/g) ?? [];
  return runs.filter(
    (run) => !ledger.words.has(run) && !Array.from(run).every((letter) => ledger.disputed.has(letter)),
  );
}

function torn({ name, id, text }, ledger) {
  return tornIn(text, ledger).map(
    (run) => `torn: nobody wrote ${run} in ${name} ${id ?? ""}, and no conflict lists it`,
  );
}

function doubled({ name, id, text }, ledger) {
  return [...Map.groupBy(wordsIn(text), (word) => word)]
    .filter(([word, all]) => all.length > ledger.words.get(word).timesMax)
    .map(([word, all]) => `doubled: ${word} is ${all.length} times in ${name} ${id ?? ""}`);
}

function misattributed({ name, id, runs }, ledger) {
  return runs.flatMap(({ text, by }) =>
    wordsIn(text).flatMap((word) => {
      const { authors } = ledger.words.get(word);
      // Two users who restore the same word write the same item, which then has no author.
      const isRight = by === undefined ? authors.has(by) || ledger.words.get(word).rewrites > 1 : authors.has(by);
      return isRight ? [] : `misattributed: ${word} in ${name} ${id ?? ""} is by ${by}, not by ${[...authors].join()}`;
    }),
  );
}

function wrongVersions(view, ledger) {
  return [...ledger.versions].flatMap(([id, { group, user, text, isRemoved, mayBeGone }]) => {
    const copies = view.filter((shown) => shown.id === id);
    if (copies.length === 0) return mayBeGone || ledger.erased.has(group) ? [] : `version lost: ${id}`;
    if (isRemoved && !ledger.forked.has(group)) return `version back: ${id} was removed, but ${copies[0].name} has it`;
    const changed = copies.filter((shown) => shown.by !== user || shown.text !== (text ?? shown.text));
    return changed.map(({ name }) => `version changed: ${id} of ${name}`);
  });
}

async function notErased(view, ledger, sites) {
  const erased = [...ledger.words].filter(([, { isErased, group }]) => isErased && !ledger.forked.has(group));
  const words = [...erased.map(([word]) => word), ...erasedFiles(ledger)];
  const shown = view.flatMap(({ name, id, text }) =>
    words.filter((word) => text.includes(word)).map((word) => `not erased: ${word} is in ${name} ${id ?? ""}`),
  );
  if (shown.length > 0 || words.length === 0) return shown;
  // Another process reads the files, because closing them here would drop SQLite's locks.
  const search = [
    "-rlaF",
    "-D",
    "skip",
    ...words.flatMap((word) => ["-e", word]),
    ...sites.all.filter((site) => !site.mayHaveErasedBytes).map((site) => site.folder),
  ];
  await waitUntil("the free pages are overwritten", () => !sites.isScrubbing());
  const files = spawnSync("grep", search, { encoding: "utf8" }).stdout.split("\n");
  return files.filter(Boolean).map((file) => `not erased: ${file} has one of ${words.join(" ")}`);
}
