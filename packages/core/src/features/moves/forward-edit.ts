/**
 * Imports a state as one user's edit, so that the rules judge it and it keeps its author. It is for the late edits of a
 * moved document, and so only ever adds to the living incarnation that the state names.
 */
import { YarrowError, isAlive } from "@yarrow/protocol";
import { authoredSections, scanUpdate } from "@yarrow/replica";
import type { UserActor } from "@yarrow/replica";
import type { DocumentState, ImportStateOptions, ImportStateResult } from "../../api/transfer.ts";
import { COPIES_TIMEOUT_MS } from "../../base/limits.ts";
import { checkState } from "../../documents/checked-updates.ts";
import { incarnationOf, readExisting } from "../../documents/reader.ts";
import { EMPTY_STATE } from "../../documents/writer.ts";
import { MINUTE_MS } from "../authors/index.ts";
import type { Attribution, AuthorRecorder } from "../authors/index.ts";
import type { MoveHost } from "./import-move.ts";

export interface ForwardHost extends MoveHost {
  readonly authors: AuthorRecorder;
}

/** See `ImportStateOptions.as`. */
export async function forwardEdit(
  { writer, store, synced, authors }: ForwardHost,
  name: string,
  state: DocumentState,
  { as, copies, signal, timeoutMs = COPIES_TIMEOUT_MS }: ImportStateOptions,
): Promise<ImportStateResult> {
  checkState(name, state);
  const { incarnation, companion, move } = state;
  if (!isAlive(incarnation) || companion !== undefined || move !== undefined)
    throw new YarrowError("YARROW_CONFIG_INVALID", `${name}: the option "as" takes no deletion, companion or move`);
  const by = actorOf(as);
  const options = { by, principal: by.user, copies, timeoutMs, signal };
  writer.check(name, options);
  // Copied, because the replica keeps it and the caller may reuse its buffer.
  const update = new Uint8Array(state.update);
  await synced();
  const present = incarnationOf(store, name);
  if (present > incarnation) return { outcome: "superseded" };
  if (present < incarnation)
    throw new YarrowError("YARROW_DOCUMENT_NOT_FOUND", `this peer does not have incarnation ${incarnation} of ${name}`);
  const clocks = new Map(readExisting(store, name).clocks);
  const edited = await writer.submit(name, { update, incarnation, stateVector: EMPTY_STATE }, options);
  if (edited.state === "saved") return { outcome: "merged" };

  // A document that has returned to a name has its writers in the fence. A merge passes that, but logs no author.
  const write = { name, incarnation, update, isStored: false };
  const { outcome } = await writer.merge(write, { ...options, copies: 0 });
  if (outcome === "superseded") return { outcome };
  const attributions = attributionsOf(update, clocks, by.user, String(incarnation));
  if (authors.isEnabled && attributions.length > 0) await authors.write({ name, incarnation, attributions });
  // The copies come last, because a retry after their timeout would find nothing new to attribute.
  return writer.merge(write, options);
}

/** JavaScript callers may pass anything. */
function actorOf(given: ImportStateOptions["as"]): UserActor {
  const { user, access } = given ?? {};
  if (user && (access === "write" || access === "manage")) return { user, access };
  throw new YarrowError("YARROW_CONFIG_INVALID", 'the option "as" needs a user, and the access "write" or "manage"');
}

/** Attributes what the update has beyond these clocks. */
function attributionsOf(
  update: Uint8Array,
  clocks: ReadonlyMap<number, number>,
  user: string,
  scope: string,
): Attribution[] {
  const minute = Math.floor(Date.now() / MINUTE_MS);
  return authoredSections(scanUpdate(update))
    .map(({ client, end }) => ({ client, from: clocks.get(client) ?? 0, to: end, minute, user, scope }))
    .filter(({ from, to }) => from < to);
}
