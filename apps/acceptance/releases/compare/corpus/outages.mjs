/**
 * Two users change one document while an office, a shop and the office's tablet are cut off from each other. After the
 * outage, every conflict is restored. Each pair of edits is a case, and its seed chooses who makes them, and how.
 * All cases of a run share one outage.
 */
import { connect } from "@yarrow/core/client";
import { collection } from "@yarrow/core/client/collection";
import {
  FIELD_EDITS,
  KINDS,
  PLAIN_RECORD,
  RECORD_EDITS,
  TEXT_EDITS,
  WRITERS,
  chooser,
  pairsOf,
  patchFor,
} from "./edits.mjs";
import { attempt, exact, inOrder, pick, sample, until, withoutName } from "./observe.mjs";
import { duringOutage, lineTo, settle, site } from "./sites.mjs";

const USERS = { office: "ann", shop: "bruno", tablet: "carmen" };

/** Changes of a whole document. A tablet can only delete. */
const ENDINGS = [
  { title: "delete", call: (peer, name) => peer.delete(name) },
  { title: "rename", call: (peer, name, _, user) => peer.rename(name, `${name}-${user}`) },
  {
    title: "delete and create again",
    async call(peer, name, kind, principal) {
      await peer.delete(name);
      return peer.write(name, kind.initial, { ...kind.options, principal });
    },
  },
];

export function allSites(select) {
  const textPairs = [...pairsOf(TEXT_EDITS), ...ENDINGS.map((ending) => [ending, TEXT_EDITS[0]])];
  const cases = [
    ...RECORD_EDITS.flatMap((edits) => casesOf(KINDS.record, pairsOf(edits))),
    ...casesOf(PLAIN_RECORD, pairsOf(FIELD_EDITS)),
    ...[KINDS.text, KINDS.markdown].flatMap((kind) => casesOf(kind, textPairs)),
    ...endingsAt(["office", "shop", "tablet"], ""),
    ...equalAdditions(),
  ];
  return run(select(cases));
}

/** The shop was switched off before the documents were created. */
export const siteAway = (select) => run(select(endingsAt(["office", "tablet"], "with the shop away, ")), "before");

/**
 * The shop syncs after the outage, and is switched off before the tablet returns. The tablet deletes nothing, because
 * the result would depend on how many seconds it takes to reconnect.
 */
export function siteLeft(select) {
  const cases = endingsAt(["shop", "tablet"], "with the shop gone, ");
  return run(select(cases.filter(({ title }) => !title.includes("delete (tablet)"))), "after");
}

/** What becomes of equal changes depends on how they were written, so both sites also use each writer. */
function equalAdditions() {
  const pairs = RECORD_EDITS.slice(1).map(([append]) => [append, append]);
  return Object.keys(WRITERS)
    .flatMap((writer) => casesOf(KINDS.record, pairs, ["office", "shop"], [writer]))
    .map((one) => ({ ...one, title: `with one writer, ${one.title}` }));
}

/** Deletions and renames meet each other, and edits of a record. */
function endingsAt(places, situation) {
  const others = [...ENDINGS, FIELD_EDITS[0], RECORD_EDITS[1][0]];
  const pairs = ENDINGS.flatMap((ending, index) => others.slice(index).map((other) => [ending, other]));
  return places
    .flatMap((first) => places.filter((second) => second !== first).map((second) => [first, second]))
    .flatMap((both) => casesOf(KINDS.record, pairs, both))
    .filter(({ steps }) => steps.every(({ place, edit }) => place !== "tablet" || edit.apply || edit === ENDINGS[0]))
    .map((one) => ({ ...one, title: situation + one.title }));
}

function casesOf(kind, pairs, places, among = Object.keys(WRITERS)) {
  const isRecord = kind.options.format === "json";
  const writers = among.filter((writer) => isRecord || writer !== "patch");
  return pairs.map((edits, index) => {
    const choose = chooser(index + edits[0].title.length * 1000);
    const at = choose([0, 1]);
    const both = places ?? choose([["office", "shop"], ["shop", "office"], ...(isRecord ? [["shop", "tablet"]] : [])]);
    const steps = edits.map((edit, side) => ({ edit, place: both[side], writer: choose(writers) }));
    const told = steps.map(({ edit, place, writer }) =>
      place === "tablet" || edit.call ? `${edit.title} (${place})` : `${edit.title} (${place}, ${writer})`,
    );
    return { title: `${kind.title} at ${at}: ${told.join(" and ")}`, kind, at, steps };
  });
}

async function run(chosen, shopStops) {
  const cases = chosen.map((one) => ({ ...one, seen: { steps: [], restored: [] } }));
  const forAll = (work) => Promise.all(cases.map(work));
  const office = await site("office");
  const shop = await site("shop", { peers: [office.url] });
  const running = [office, shop];
  async function stopShop() {
    await settle(...running);
    await running.pop().close();
    await until(() => office.status().links.every(({ state }) => state !== "open"));
  }
  if (shopStops === "before") await stopShop();
  await forAll(({ name, kind }) => office.write(name, kind.initial, kind.options));

  const line = await lineTo(office);
  const tablet = collection(connect({ peers: [line.url], token: USERS.tablet }), "cases/");
  await until(() => tablet.state.loaded);
  line.cut();
  await until(() => tablet.state.connection === "offline");
  const work = () =>
    forAll(async (one) => {
      for (const step of one.steps) one.seen.steps.push(await attempt(() => take(step, one, { office, shop, tablet })));
    });
  await (shopStops === "before" ? work() : duringOutage(office, shop, work));
  if (shopStops === "after") await stopShop();
  line.heal();
  await attempt(tablet.saved);
  await settle(...running);

  await forAll(async (one) => (one.seen.merged = await stateOf(one, office)));
  await forAll(async ({ seen }) => {
    for (const { id, name } of seen.merged.flatMap(({ conflicts }) => conflicts))
      seen.restored.push(await attempt(() => office.restoreConflict(name, id)));
  });
  await settle(...running);
  await forAll(async (one) => {
    sample(one.title, withoutName({ ...one.seen, finally: await stateOf(one, running.at(-1)) }, one.name));
  });
}

async function take({ edit, place, writer }, { name, kind, at }, places) {
  const [user, there] = [USERS[place], places[place]];
  const change = (view) => edit.apply(view, at, user);
  if (edit.call) await edit.call(there, name, kind, user);
  else if (place !== "tablet") await WRITERS[writer](there, name, kind, user, change);
  else await there.patch(name, patchFor(kind.initial, kind.edited(kind.initial, change)));
}

/** The document under its own name, and under each that a user can have given it. */
function stateOf({ name, kind, steps }, peer) {
  const renamed = steps.filter(({ edit }) => edit.title === "rename").map(({ place }) => `${name}-${USERS[place]}`);
  return Promise.all(
    [name, ...renamed].map(async (own) => {
      const read = await attempt(() => peer.read(own, { format: kind.options.format }));
      const conflicts = (await peer.conflicts({ name: own })).map((conflict) => ({
        ...pick(conflict, "id name kind root path value current text by"),
        changes: exact(conflict.changes),
      }));
      return {
        ...(read instanceof Error ? { read } : fieldsOf(read.content)),
        conflicts: inOrder(conflicts),
        renamedTo: renamed.length > 0 && (await peer.renamedTo(own)),
      };
    }),
  );
}

/** One entry for each field of a record, so that a difference names its field. */
function fieldsOf(content) {
  if (typeof content === "string") return { content };
  const fields = Object.entries(content).map(([key, value]) => [key, exact(value)]);
  return { keys: Object.keys(content).sort().join(), fields: JSON.parse(exact(Object.fromEntries(fields))) };
}
