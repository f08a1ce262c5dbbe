/**
 * Makes the edits for a user's patches and deletions, as `decisions.ts` plans them. A method's result says whether the
 * change is as durable as this client can make it.
 *
 * A Yjs client id is continued only on a state that has all its clocks, and only under one name.
 */
import * as Y from "yjs";
import { clientError } from "../../base/store.ts";
import { FIXED, mayBeSaved } from "../edits/attempts.ts";
import type { Feed } from "../feeds/feed.ts";
import type { Feeds } from "../feeds/feeds.ts";
import type { FeedContext } from "../feeds/reader.ts";
import type { JsonObject } from "../json.ts";
import { borrow } from "../loaded.ts";
import { changeOf, withoutUndone } from "../model/changes.ts";
import type { Change } from "../model/changes.ts";
import { planDeletion, planPatch } from "../model/decisions.ts";
import type { Knowledge, PatchPlan, Sight } from "../model/decisions.ts";
import { ORPHANED } from "../model/edit.ts";
import type { Edit } from "../model/edit.ts";
import { joinPatches, setsBack } from "../model/net-patch.ts";
import { patchOf } from "../model/remake.ts";
import type { Row } from "../model/row.ts";
import { hiddenCopies } from "../model/unseen-values.ts";
import { EMPTY_UPDATE, appendUpdate, mergeEdits, mergeStates } from "../updates.ts";
import { valueOf } from "../values.ts";
import type { Caller } from "./caller.ts";

export interface WriterContext extends FeedContext {
  readonly feeds: Feeds;
  /** Whether the client has the name open as a document. */
  isOpen(name: string): boolean;
  /** This client has made an edit. It has the base and the update of the last change only. */
  wrote(edit: Edit): void;
}

/** A call for one record. */
export interface Target {
  readonly name: string;
  readonly caller: Caller;
  readonly sight: Sight;
  /** Another list has shown the record. The caller may be a script that has not seen it, and means every field. */
  readonly isShownElsewhere?: boolean;
}

type Stored = Promise<boolean> | true;

/** This client's last edit of a name. */
interface OwnEdit {
  /** Undefined once another edit has followed. */
  id: string | undefined;
  /** The client id of its patches, and the clock after them. */
  readonly client: number | undefined;
  readonly clock: number;
  /** The row at that time. */
  readonly row: Row | undefined;
}

export class Writer {
  readonly #context: WriterContext;
  readonly #own = new Map<string, OwnEdit>();

  constructor(context: WriterContext) {
    this.#context = context;
  }

  /** What the device knows about the record, as far as this call may rely on it. */
  knowledgeOf(target: Target): Knowledge {
    const { feeds, rows, queue } = this.#context;
    const { name, caller } = target;
    const known = feeds.knowledgeOf(name, caller.feed);
    if (queue.has(name)) return known;
    if (known === "unconfirmed" && rows.isLeftOver(name)) return "remembered";
    if (!needsAnswer(target) && !target.isShownElsewhere) return known;
    if (known === "followed") return "unconfirmed";
    return known === "absent" ? "unknown" : known;
  }

  /**
   * `isUnseen`: the call has waited, and was made before its list had the record. `seen` is the state that the user has seen,
   * if an open document has just added to it. Errors: invalid, too-large.
   */
  patch(target: Target, patch: object, isUnseen: boolean, seen: Uint8Array | undefined): Stored {
    const { queue, rows, edits, environment } = this.#context;
    const { name } = target;
    const { feed } = target.caller;
    const plan = planPatch(this.knowledgeOf(target), feed.reach);
    const snapshot = edits.snapshotOf(name);
    const last = queue.of(name).at(-1);
    const isOnPeersRecord = !!snapshot.state && snapshot.creator === undefined;
    const isOnRememberedRow = isOnPeersRecord && (!rows.isFollowed(name) || rows.isLeftOver(name));
    // Behind an ordinary edit, a patch cannot wait for the record.
    const missesAnswer = isOnPeersRecord && plan.waitsFor === "nothing" && needsAnswer(target);
    const isUnlisted = !!snapshot.state && !edits.isListed(name);
    const doc = this.#docOf(name, snapshot.state);
    const made = changeOf(name, snapshot, doc, [patch], {
      isKnown: feed.scope.isLoaded || snapshot.incarnation > 0,
      writesUnchanged: (isOnRememberedRow && plan.writesUnchanged) || missesAnswer || !!target.isShownElsewhere,
    });
    const mayMeanNewRecord = isOnRememberedRow || isUnlisted || (isOnPeersRecord && isUnseen);
    const change = { ...made, written: mayMeanNewRecord || last?.written ? JSON.stringify(patch) : undefined };
    const clock = Y.getState(doc.store, doc.clientID);
    const hidden = seen && hiddenCopies(doc, valueOf(change.base), valueOf(seen), environment.newWriter());
    const stored = this.#addPatch(target, plan, patch, change, clock);
    if (!hidden) return stored;
    return Promise.all([stored, this.add(feed, hiddenAfter(change, hidden))]).then((all) => all.every(Boolean));
  }

  /** Errors: unavailable. */
  delete(target: Target): Stored {
    const { edits } = this.#context;
    const { name, sight } = target;
    const { feed } = target.caller;
    if (planDeletion(this.knowledgeOf(target), feed.reach, sight) === "unavailable")
      throw clientError("unavailable", `${name} cannot be deleted before it has been loaded`, feed.error);
    const { state, ...source } = edits.snapshotOf(name);
    // No peer has an orphan's record.
    if (source.incarnation === ORPHANED) return edits.discard(name);
    return !state || this.add(feed, { ...source, name, base: state, update: undefined, client: undefined });
  }

  /** `clock` is given for a patch. */
  add(feed: Feed, change: Change, clock = 0): Promise<boolean> {
    const { environment, rows, edits } = this.#context;
    const { name, base, update, client } = change;
    const id = environment.newId();
    const replaced = this.#editToJoin(feed, change);
    const added = replaced ? { ...join(replaced, change, clock > 0), id } : this.#newEdit(feed, change, id, clock > 0);
    this.#own.set(name, { id, client, clock, row: rows.get(name) });
    if (feed.connection === "offline") feed.lane.isCutOff = true;
    const stored = edits.add(added, replaced);
    this.#context.wrote({ ...added, base, update });
    return stored;
  }

  /** The next edit of the name may depend on one that this client has not made, so it needs a base of its own. */
  interrupt(name: string): void {
    const own = this.#own.get(name);
    if (own) own.id = undefined;
  }

  /** The device no longer has the name in memory. */
  forget(name: string): void {
    this.#own.delete(name);
  }

  #addPatch(target: Target, plan: PatchPlan, patch: object, change: Change, clock: number): Stored {
    const { queue, edits, early } = this.#context;
    const { name } = target;
    const { feed } = target.caller;
    if (plan.waitsFor === "nothing") {
      // An earlier edit may still be on its way to the store.
      if (change.update === EMPTY_UPDATE) return !queue.has(name) || edits.save([]);
      return edits.takeBack(name, change) ?? this.#undo(feed, change, patch) ?? this.add(feed, change, clock);
    }
    const stored = this.add(feed, { ...change, ...intentOf(target), earlyPatch: JSON.stringify(patch) }, clock);
    if (plan.waitsFor === "peer") return stored;
    return Promise.all([stored, early.applyOffline(name)]).then((all) => all.every(Boolean));
  }

  #docOf(name: string, state: Uint8Array | undefined): Y.Doc {
    const doc = borrow(state);
    const own = this.#own.get(name);
    const continues = own?.clock && Y.getState(doc.store, own.client!) === own.clock;
    doc.clientID = continues ? own.client! : this.#context.environment.newWriter();
    return doc;
  }

  /** The name's last edit, if this client has made it and its base is still all that a further change needs. */
  #lastOwnEdit(name: string): Edit | undefined {
    const own = this.#own.get(name);
    const last = this.#context.queue.of(name).at(-1);
    return last && last.id === own?.id && own.row === this.#context.rows.get(name) ? last : undefined;
  }

  /** Leaves out a field that is set back while its first change cannot have left the device. */
  #undo(feed: Feed, change: Change, patch: object): Promise<boolean> | undefined {
    const { edits, environment } = this.#context;
    const last = this.#lastOwnEdit(change.name);
    if (!last || !edits.attempts.drafts.has(last.draft!)) return undefined;
    if (!setsBack(patch as JsonObject, valueOf(last.base) as JsonObject)) return undefined;
    const rest = withoutUndone([last, change], environment.newWriter());
    if (!rest) return undefined;
    this.#own.delete(change.name);
    if (rest.change.update === EMPTY_UPDATE) return edits.replace([last]);
    const added = { ...this.#newEdit(feed, rest.change, environment.newId(), true), order: last.order };
    const row = this.#context.rows.get(added.name);
    this.#own.set(added.name, { id: added.id, client: added.client, clock: rest.clock, row });
    return edits.replace([last], added);
  }

  /** Consecutive edits become one, so that each does not store another base. */
  #editToJoin({ scope, lane, connection }: Feed, change: Change): Edit | undefined {
    const { name, update, client, earlyPatch, written, followsMerge } = change;
    const last = this.#lastOwnEdit(name);
    if (!last?.update || !update || earlyPatch || last.earlyPatch) return undefined;
    if (followsMerge || last.followsMerge) return undefined;
    if (last.client !== client || last.prefix !== scope.prefix) return undefined;
    // An open document's update has no patches to note.
    if (last.written ? !written : written && !last.isPatch) return undefined;
    // A discard lists the values of an edit that a peer may have, which must not include a patch that was never sent.
    if (connection === "offline" && last.attempts && mayBeSaved(last)) return undefined;
    // While requests succeed, an edit that is being sent stays as it is, or a stream of edits would never be confirmed.
    const isBeingSent = this.#context.deliveries.flights.get(name)?.edits.has(last);
    return isBeingSent && !lane.setback ? undefined : last;
  }

  #newEdit(feed: Feed, change: Change, id: string, isPatch: boolean): Edit {
    const { environment, queue, edits } = this.#context;
    const { name, base, earlyPatch } = change;
    const { prefix } = feed.scope;
    const isOffline = feed.connection === "offline";
    const edit: Edit = {
      ...change,
      id,
      order: Math.max(environment.now(), queue.lastOrder + 1),
      ...(earlyPatch && { madeAt: environment.now() }),
      prefix,
    };
    if (!isPatch) return edit;
    const waits = isOffline || earlyPatch || feed.lane.setback || queue.of(name)[0]?.refused;
    const attempts = waits ? [] : [edits.attempts.id];
    // Only a patch of a record that exists can be taken back, and only while no document has it.
    if (base === EMPTY_UPDATE || this.#context.isOpen(name)) attempts.push(FIXED);
    else if (isOffline && !earlyPatch) edits.attempts.drafts.add(id);
    return { ...edit, draft: id, attempts };
  }
}

/** Whether the call is meant for the peer's record, which may be newer than any row that the device has. */
export function needsAnswer({ name, caller, sight }: Target): boolean {
  return sight === "no rows" && caller.expectsAnswerFor(name);
}

/** Which record the user means by an early patch. */
function intentOf({ caller, sight }: Target): Pick<Edit, "isFromSelection" | "isOnShownRecord"> {
  const { reach, scope } = caller.feed;
  if (reach === "offline") return {};
  if (sight === "record") return { isOnShownRecord: true };
  // During a first sync, the user sees the patch as if it were the whole record.
  return caller.isWatched && !scope.isLoaded ? {} : { isFromSelection: true };
}

/** The change that lists the values which a patch has replaced unseen. They are not this user's, so it has no author. */
function hiddenAfter(patch: Change, update: Uint8Array): Change {
  const { name, incarnation, cluster, follower, creator } = patch;
  const base = mergeStates([patch.base, patch.update!]);
  const written = patch.written && "{}";
  return { name, incarnation, cluster, follower, creator, base, update, written, client: undefined, isHidden: true };
}

function join(edit: Edit, { update, isForced, written }: Change, isPatch: boolean): Edit {
  const { base } = edit;
  return {
    ...edit,
    // An open document's update may also have content that it has merged.
    update: isPatch ? appendUpdate(base, edit.update!, update!) : mergeEdits(base, [edit.update!, update!]),
    isForced: edit.isForced ?? isForced,
    written: written && joinPatches([edit.written ?? JSON.stringify(patchOf(edit)), written]),
  };
}
