/** Makes the call for a patch or a deletion. It records which record the user means, and what they have seen of it. */
import { isSameJson } from "../json.ts";
import { beforePatches, livePatches, withPatches } from "../model/call.ts";
import type { Base, Deletion, Patch } from "../model/call.ts";
import { planDeletion, planPatch } from "../model/decisions.ts";
import type { Knowledge } from "../model/decisions.ts";
import { namedPart } from "../model/net-patch.ts";
import { inEffect, isSealed } from "../model/pending.ts";
import { EMPTY_UPDATE } from "../updates.ts";
import type { Caller } from "./caller.ts";
import type { Engine } from "./engine.ts";

export function patchCall(engine: Engine, caller: Caller, name: string, patch: object): Patch {
  const { queue, rows } = engine;
  const { feed } = caller;
  const view = queue.viewOf(name);
  const patches = livePatches(queue.of(name));
  const known = knowledgeOf(engine, caller, name);
  const call = { ...newCall(engine, caller, name), patch };
  // Patches that have begun without a base stay so, even if a row has arrived below them.
  if (planPatch(known, feed.reach === "offline") === "row" && (view.isBound || !patches.length)) {
    const isStale = !rows.isFollowed(name) && feed.reach !== "connected";
    const isBorrowed = caller.expectsAnswerFor(name) && !caller.hasShown(name);
    const mode = isStale || isBorrowed ? "forced" : undefined;
    return { ...call, base: view.base, shown: namedPart(view.value!, patch), mode, isUnlisted: !engine.isListed(name) };
  }
  const seen = known === "record" ? view.value! : withPatches({}, patches);
  // During a first sync, the user sees the patch as if it were the whole record.
  const isWatching = caller.isWatched && !feed.scope.isLoaded;
  const isBlind = feed.reach === "offline" || isWatching || known === "record" || known === "absent";
  return {
    ...call,
    shown: namedPart(seen, patch),
    mode: isBlind ? "blind" : "overwrite",
    isUnlisted: patches.length > 0 && !engine.isListed(name),
  };
}

/** Undefined if only a peer could tell which record is meant. */
export function deletionCall(engine: Engine, caller: Caller, name: string): Deletion | undefined {
  const { queue, documents } = engine;
  const patches = livePatches(queue.of(name));
  const typed = documents.draftWriters(name);
  const drafts = [...patches.slice(0, 1).map(({ id }) => id), ...typed];
  const call = { ...newCall(engine, caller, name), drafts, isExposed: typed.length > 0 };
  const shown = withPatches({}, patches);
  const known = knowledgeOf(engine, caller, name);
  switch (planDeletion(known, caller.feed.reach === "offline")) {
    case "row":
      return { ...call, base: seenBase(engine, name, known) };
    case "draft":
      return { ...call, shown };
    case "peer":
      return { ...call, shown, mode: patches.length ? "blind" : "overwrite" };
    case "unavailable":
      return undefined;
  }
}

function knowledgeOf(engine: Engine, caller: Caller, name: string): Knowledge {
  const { queue, feeds, lists, rows } = engine;
  const { feed } = caller;
  const { base, isBound } = queue.viewOf(name);
  const { calls } = inEffect(queue.get(name));
  const isShown = (): boolean => caller.hasShown(name) || lists.showsUnconfirmed(name);
  const isAnswered = !caller.expectsAnswerFor(name);
  if (isBound) return "record";
  if (base && calls.length) return isShown() ? "record" : "covered";
  if (base) {
    const isCurrent = isAnswered && (feeds.vouchesFor(name, feed) || (feed.reach === "offline" && rows.isListed(name)));
    return isCurrent || isShown() ? "record" : "remembered";
  }
  if (calls.some(({ patch }) => !patch)) return "absent";
  if (feeds.knowsAbsent(name, feed) && (isAnswered || caller.isWatched)) return "absent";
  if (!calls.length) return "unknown";
  return isShown() ? "absent" : "patched";
}

/** Without a patch, a call is a deletion. */
function newCall({ queue, environment }: Engine, { feed }: Caller, name: string): Deletion {
  const pending = queue.get(name);
  const last = livePatches(pending.calls).at(-1);
  const id = environment.newWriter();
  const madeAt = environment.now();
  return {
    id,
    latest: id,
    page: queue.page,
    order: Math.max(madeAt, queue.lastOrder + 1),
    madeAt,
    prefix: feed.scope.prefix,
    patch: undefined,
    base: undefined,
    shown: {},
    follows: last?.id,
    followsWrite: last && isSealed(pending, last),
  };
}

/** A deletion keeps as a conflict whatever its base lacks. So that must lack what an unsent patch has covered. */
function seenBase({ queue }: Engine, name: string, known: Knowledge): Base {
  const { value, base, saved } = queue.viewOf(name);
  const patches = livePatches(queue.of(name));
  if (known === "record" && isSameJson(beforePatches(value!, patches), saved)) return base!;
  return patches[0]?.base ?? { ...base!, state: EMPTY_UPDATE };
}
