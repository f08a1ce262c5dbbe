/**
 * Origins tell apart documents that have the same name and incarnation, because disconnected peers each created one.
 * Their content cannot: two documents that begin from one template share its Yjs ids.
 *
 * The peer that creates an incarnation adds a new origin to its fence, in the form of the marks of `fence-marks.ts`.
 * Documents that merge have all their origins, and a rename gives them to its target.
 *
 * An origin is a 12-bit tag of the first edit's client id, followed by 27 bits that are unique to the creation. Its
 * mark is 2^51, plus a 12-bit tag of the incarnation times 2^39, plus the origin.
 */
import { isAlive, lastErasure } from "@yarrow/protocol";
import type { Incarnation, PeerId, ProcessId } from "@yarrow/protocol";
import { withoutContainers } from "../names/container-ids.ts";
import { erasedMark, foreignMark, hashOf, loadedMark } from "./fence-marks.ts";
import { isReservedName } from "../names/reserved-names.ts";
import type { ScannedUpdate } from "../encoding/scan-update.ts";

export type Origin = number;

const FIRST_MARK = 2 ** 51;
const ORIGINS = 2 ** 39;
const CREATIONS = 2 ** 27;
/** A prime, so that the incarnations before and after an erasure get different tags. */
const TAGS = 4_093;

/**
 * The new origin of an incarnation that this process creates with `first`. Reserved names are never renamed. If the
 * session's own client has written to it, the origin derives from that id, and so is the same at a second peer.
 */
export function creationMarks(
  { processId, client: own }: { readonly processId: ProcessId; readonly client?: number | undefined },
  name: string,
  incarnation: Incarnation,
  first: ScannedUpdate,
  isLoaded = false,
): number[] {
  if (isReservedName(name)) return [];
  const creation = hashOf(incarnation, hashOfText(`${processId} ${name}`)) % CREATIONS;
  const clients = first.sections.map(({ client }) => client);
  if (own && clients.includes(own)) return [originMark(incarnation, ownOrigin(own))];
  const writers = withoutContainers(clients);
  const origin = ((writers[0] ?? clients[0] ?? 0) % TAGS) * CREATIONS + creation;
  return [originMark(incarnation, origin), ...(isLoaded ? [loadedMark(origin, writers)] : [])];
}

export function originMark(incarnation: Incarnation, origin: Origin): number {
  return FIRST_MARK + (incarnation % TAGS) * ORIGINS + origin;
}

export function isOriginMark(id: number): boolean {
  return id >= FIRST_MARK && id < 2 * FIRST_MARK;
}

/** In ascending order. A stored incarnation may have none. */
export function originsOf(fence: Iterable<number>, incarnation: Incarnation): Origin[] {
  const first = originMark(incarnation, 0);
  const marks = [...fence].filter((id) => id >= first && id < first + ORIGINS);
  return marks.map((mark) => mark - first).sort((left, right) => left - right);
}

/** Whether the document may have begun with an edit of this client. */
export function beganWith(origin: Origin, client: number): boolean {
  return Math.floor(origin / CREATIONS) === client % TAGS;
}

/**
 * The end of an incarnation merges the fences but not the contents. These marks say which of the arriving origins the
 * peer's own last state does not have.
 */
export function foreignMarks(
  peerId: PeerId,
  incarnation: Incarnation,
  own: ReadonlySet<number>,
  arriving: readonly number[],
): number[] {
  const foreign = originsOf(arriving, incarnation).filter((origin) => !own.has(originMark(incarnation, origin)));
  return foreign.map((origin) => foreignMark(incarnation, hashOfText(peerId), origin));
}

/**
 * The same marks for incarnations before `current` that have ended here without an origin. Their states would
 * otherwise pass for those of the first origin that arrives.
 */
export function lateForeignMarks(
  peerId: PeerId,
  current: Incarnation,
  own: ReadonlySet<number>,
  arriving: readonly number[],
): number[] {
  const last = current - 1;
  const tags = arriving.filter((id) => isOriginMark(id) && !own.has(id)).map((id) => (id - FIRST_MARK) / ORIGINS);
  return [...new Set(tags.map(Math.floor))]
    .map((tag) => last - ((last + TAGS - tag) % TAGS))
    .filter((ended) => ended > lastErasure(current) && isAlive(ended) && originsOf(own, ended).length === 0)
    .flatMap((ended) => foreignMarks(peerId, ended, own, arriving));
}

/** The origins that a peer's last state of an incarnation may have. */
export function originsAt(peerId: PeerId, fence: ReadonlySet<number>, incarnation: Incarnation): Origin[] {
  const peer = hashOfText(peerId);
  return originsOf(fence, incarnation).filter((origin) => !fence.has(foreignMark(incarnation, peer, origin)));
}

/**
 * The writers of an erased state that have created one of these origins with an edit of their own. Their ids are
 * therefore not those of a template.
 */
export function erasedCreators(
  fence: ReadonlySet<number>,
  incarnation: Incarnation,
  origins: readonly Origin[],
): number[] {
  return [...fence].filter((id) => origins.includes(ownOrigin(id)) && fence.has(erasedMark(incarnation, id)));
}

/** The origin of a document that this client has created with an edit of its own. */
export function ownOrigin(client: number): Origin {
  return (client % TAGS) * CREATIONS + (hashOf(client) % CREATIONS);
}

function hashOfText(text: string): number {
  let hash = 0;
  for (let index = 0; index < text.length; index++) hash = hashOf(hash, text.charCodeAt(index));
  return hash;
}
