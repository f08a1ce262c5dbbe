/**
 * Decides about a state that may be a template, because other documents began from it too. A page that was duplicated in
 * the application looks the same, so the application is asked for those documents as well. An edited template comes
 * back for them too, and a stored row does not.
 */
import { createHash } from "node:crypto";
import { difference, union } from "@yarrow/content";
import { toHex } from "@yarrow/protocol";
import { pastRecord } from "@yarrow/replica";
import type { Store } from "@yarrow/replica";
import * as Y from "yjs";
import { VERSION_BYTES_MAX, VERSIONS_BYTES_MAX, VERSIONS_MAX } from "../../base/limits.ts";
import { incarnationOf, readAlive } from "../../documents/reader.ts";
import { encodeValue, versionNames, versionSizes } from "../../companions/stored-version.ts";
import type { StateWrite } from "../../documents/writer.ts";
import { ownIdentity } from "../lineage/index.ts";

/** What the application has answered for another document. */
export interface Answer {
  readonly name: string;
  readonly update: Uint8Array | undefined;
}

type Clocks = ReadonlyMap<number, number>;

export const UNMERGED_LABEL = "A state from the application that was not merged, because it may be a template";

/** `ours` is the document's state vector, and `update` the application's state of it. */
export function judge(store: Store, ours: Clocks, update: Uint8Array, other: Answer): "template" | "row" | "unknown" {
  if (other.update === undefined) return "unknown";
  const [theirs, others] = [Y.parseUpdateMeta(update).to, Y.parseUpdateMeta(other.update).to];
  if (![...others.keys()].some((client) => theirs.has(client))) return "unknown";
  const added = [...theirs].filter(([client, clock]) => clock > (ours.get(client) ?? 0));
  const hasDeletions = (): boolean =>
    difference(union(Y.decodeUpdate(update).ds), union(Y.decodeUpdate(other.update!).ds)).clients.size === 0;
  const hasEdits = added.some(([client]) => (others.get(client) ?? 0) > (ours.get(client) ?? 0));
  if (added.length > 0 ? hasEdits : hasDeletions()) return "template";
  // An application with a template stores a row only once a user has edited the document at a peer.
  const known = readAlive(store, other.name)?.clocks ?? new Map<number, number>();
  if (isWithin(others, theirs)) return "row";
  // A template that is rebuilt for each call has other ids, but the same content.
  return isWithin(others, known) || addedTo(ours, update) === addedTo(ours, other.update) ? "unknown" : "row";
}

/** The writes that save a state as a version. Empty if it has been saved before, or the versions are half used up. */
export function saveUnmerged(store: Store, name: string, state: Uint8Array): StateWrite[] {
  const incarnation = incarnationOf(store, name);
  const fingerprint = toHex(pastRecord({ parts: [state] }, store.readClusterId()!).fingerprint);
  const id = `v${createHash("sha256").update(`unmerged ${incarnation} ${fingerprint}`).digest("hex").slice(0, 24)}`;
  const [names, sizes] = [versionNames(name, incarnation, id), [...versionSizes(store, name).values()]];
  const bytes = state.length;
  const isFull =
    sizes.length >= VERSIONS_MAX / 2 || sizes.reduce((sum, size) => sum + size, bytes) > VERSIONS_BYTES_MAX / 2;
  if (isFull || bytes > VERSION_BYTES_MAX || incarnationOf(store, names.description) > 0) return [];
  const { origins } = ownIdentity(store, { name, incarnation });
  const description = {
    label: UNMERGED_LABEL,
    by: undefined,
    atMs: Date.now(),
    fingerprint,
    bytes,
    incarnation,
    origins,
  };
  return [
    { name: names.state, incarnation: 1, update: encodeValue(new Uint8Array(state)) },
    { name: names.description, incarnation: 1, update: encodeValue(description) },
  ];
}

/** The text and plain values that an update has beyond a state vector. */
function addedTo(clocks: Clocks, update: Uint8Array): string {
  const { structs } = Y.decodeUpdate(Y.diffUpdate(update, Y.encodeStateVector(new Map(clocks))));
  const values = structs.flatMap((item) => (item instanceof Y.Item ? (item.content.getContent() as unknown[]) : []));
  return values.filter((value) => typeof value !== "object").join("");
}

function isWithin(clocks: Clocks, limit: Clocks): boolean {
  return [...clocks].every(([client, clock]) => clock <= (limit.get(client) ?? 0));
}
