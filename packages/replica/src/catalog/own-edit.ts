/**
 * Decides which part of an edit its sender wrote. A Yjs client also uploads edits that it received from elsewhere, for
 * example when it fails over to a peer that lacks them. Those must not be recorded under its user's name.
 */
import * as encoding from "lib0/encoding";
import { containerMarker } from "../document/names/container-ids.ts";
import { scanUpdate } from "../document/encoding/scan-update.ts";
import type { ScannedSection, ScannedUpdate } from "../document/encoding/scan-update.ts";
import { MERGED_LIMITS } from "../document/encoding/update-limits.ts";
import { GC } from "../document/encoding/update-reader.ts";
import type { LogSegment } from "../store.ts";

/** The clocks of the longest marker, which is that of an epoch. */
const MARKER_LENGTH_MAX = 2;

/** What is known about the sender of an edit that may include other users' work. */
export interface Sender {
  /** The Yjs client id that the sender announced as its own in awareness, if it did. */
  readonly client: number | undefined;
  /** Further ids under which the same user has written, such as those of their earlier pages. */
  readonly clients?: readonly number[] | undefined;
  /** The edit is the sender's reply to a state vector, which holds everything it has, and not a live change. */
  readonly isSync: boolean;
}

/**
 * The sections of an update that have an author. Markers have no content, and a container is the same for every user who
 * needs it, including the values that it takes over from a plain object.
 */
export function authoredSections({ sections, bytes }: ScannedUpdate): readonly ScannedSection[] {
  const isMarker = ({ start, end, structs, byteStart }: ScannedSection): boolean =>
    start === 0 && end <= MARKER_LENGTH_MAX && structs === 1 && bytes[byteStart] === GC;
  if (!sections.some(isMarker)) return sections;
  const markers = new Set(sections.filter(isMarker).map(({ client }) => client));
  return sections.filter(({ client }) => !markers.has(client) && !markers.has(containerMarker(client)));
}

/** Whether the sender wrote all of the update. Without a `sender`, the peer itself made the edit for the user. */
export function isOwn(scanned: ScannedUpdate, sender: Sender | undefined): boolean {
  if (sender === undefined) return true;
  // For a sender without an id, as for deletions, which carry none, only a live change counts.
  if (sender.client === undefined) return scanned.sections.length <= 1 && !sender.isSync;
  const isTheirs = ({ client }: ScannedSection): boolean => isSenders(client, sender);
  return authoredSections(scanned).every(isTheirs) && (!sender.isSync || scanned.sections.some(isTheirs));
}

/**
 * The log segments for a part of `offered`. If the sender wrote only some of it, the part is stored whole and without a
 * name. Further segments then repeat the sender's own insertions under their name; applying them changes nothing.
 */
export function attribute(segment: LogSegment, offered: ScannedUpdate, sender: Sender | undefined): LogSegment[] {
  if (sender === undefined || segment.principal === "") return [segment];
  const scanned = segment.update === offered.bytes ? offered : scanUpdate(segment.update, MERGED_LIMITS);
  if (isOwn(scanned, sender)) return [segment];
  const own = scanned.sections.filter(({ client }) => isSenders(client, sender));
  const repeated = own.map(({ structs, client, start, byteStart, byteEnd }) => {
    const update = encoding.encode((encoder) => {
      for (const number of [1, structs, client, start]) encoding.writeVarUint(encoder, number);
      encoding.writeUint8Array(encoder, scanned.bytes.subarray(byteStart, byteEnd));
      encoding.writeVarUint(encoder, 0);
    });
    return { ...segment, update };
  });
  return [{ ...segment, principal: "" }, ...repeated];
}

function isSenders(client: number, sender: Sender): boolean {
  return client === sender.client || sender.clients?.includes(client) === true;
}
