/**
 * Tells the upload queue which document a collection shows under a name. Neither of the two has to load the other.
 * The published package has a bundle of this file.
 */
import { withoutContainers } from "@yarrow/replica/content";

/** Yjs client ids, which tell a document from others of the same name. */
export interface RecordWriters {
  /** Undefined if the collection covers the name, but has no record of it. */
  readonly own: readonly number[] | undefined;
  /** Those of the record that this one replaces, if its deletion is not saved yet. */
  readonly replaced: readonly number[];
  /** The latest incarnation of the name that the device knows. */
  readonly incarnation: number;
  /** The record with its unsaved edits, as a Yjs update. */
  readonly state?: Uint8Array | undefined;
  /** No list was showing the record when the user made one of its unsaved edits. */
  readonly hasUnlistedPatch?: boolean;
  /** Set if the record includes an unsaved creation. That may yet become a record of its own. */
  readonly creation?: Pick<RecordWriters, "own" | "incarnation"> | undefined;
}

/** The argument of the client's event `patched`: a patch that the user has just made in this tab. */
export interface RecordPatch {
  readonly name: string;
  readonly update: Uint8Array;
  /** It will be applied to whichever record a peer has under the name, or create one. */
  readonly awaitsRecord: boolean;
}

interface UnsavedCreations {
  /** Whether the name has a new record that no peer has saved. */
  has: (name: string) => boolean;
  /** Whether a patch of the name still waits to learn if it creates one. */
  mayGet: (name: string) => boolean;
}

interface Sharing {
  shared<Value>(key: string, create: () => Value): Value;
}

type Source = (name: string) => RecordWriters | undefined;

/** The most client ids that a peer takes in a request. */
const WRITERS_MAX = 16;

const sourcesOf = (client: Sharing): Set<Source> => client.shared("writers", () => new Set());

/** Returns the function that removes the source. */
export function addWriterSource(client: Sharing, source: Source): () => void {
  const all = sourcesOf(client).add(source);
  return () => void all.delete(source);
}

/** Undefined unless an open collection of the client covers the name. One that has the record takes precedence. */
export function recordWriters(client: Sharing, name: string): RecordWriters | undefined {
  const all = [...sourcesOf(client)].flatMap((source) => source(name) ?? []);
  return all.find(({ own }) => own?.length) ?? all.find(({ own }) => !own);
}

/** The record engine sets its functions when it starts. */
export function unsavedCreations(client: Sharing): UnsavedCreations {
  return client.shared<UnsavedCreations>("creations", () => ({ has: () => false, mayGet: () => false }));
}

/** Leaves out the ids that unrelated documents share: those of nested objects, and 0, which templates commonly use. */
export function identifying(clients: Iterable<number>): number[] {
  return withoutContainers([...clients])
    .filter((id) => id !== 0)
    .slice(0, WRITERS_MAX);
}

/** Whether two results of {@link identifying} are certainly of different documents. */
export function areUnrelated(one: readonly number[], other: readonly number[]): boolean {
  const areComplete = [one, other].every(({ length }) => length > 0 && length < WRITERS_MAX);
  return areComplete && !one.some((writer) => other.includes(writer));
}
