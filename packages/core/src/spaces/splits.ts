/**
 * Passes a prefix from the root set to the space of that name.
 *
 * 1. A new space is closed to clients while the root set has, or may still receive, a document that the space has never
 *    had. Clients would take that document for absent, and create it again.
 * 2. A space that has opened stays open, whatever the root set receives later. One that arrives with documents, from a
 *    backup or together with the root set, has opened elsewhere.
 * 3. From then on the root set never serves the prefix, even if the space leaves the list, because its copies are old.
 * 4. The root set's revocations are repeated in the space, whose other peers may lack that set.
 */
import { REVOCATIONS_PREFIX } from "@yarrow/replica";
import type { Fact } from "@yarrow/replica";
import { messageOf } from "../base/errors/error-message.ts";
import type { LogLine } from "../base/monitoring/log.ts";
import { clearTimeout, setTimeout } from "../base/time/background.ts";
import type { Revocations } from "../features/revocations/index.ts";
import { readSplitMarks, writeSplitMark } from "../scopes/split-marks.ts";
import type { SplitMark } from "../scopes/split-marks.ts";
import type { PeerBackend } from "../server/hosting.ts";
import type { Directory } from "./directory.ts";
import { firstStored } from "./old-copies.ts";
import type { Space } from "./space.ts";

/**
 * The interval between checks while something is left to do. It also lets a revocation that was written in both sets
 * arrive in both, so that it is not repeated.
 */
const CHECK_MS = 500;
/** Old documents that one check looks up in a space. Higher: the check blocks the event loop for longer. */
const LOOKUPS_MAX = 1_000;

/** A space that has not opened yet. */
type Stage =
  /** The root set had not finished its initial sync when the space started. */
  | { readonly kind: "arriving" }
  /** The space has had the old documents up to `through`. */
  | { readonly kind: "copying"; through: string | undefined }
  | { readonly kind: "copied" };

export class Splits {
  readonly #directory: Directory;
  readonly #folder: string;
  readonly #log: (line: LogLine) => void;
  readonly #marks: Map<string, SplitMark>;
  /** The spaces whose mark could not be written, as on a full disk. */
  readonly #unwritten = new Set<string>();
  readonly #stages = new WeakMap<PeerBackend, Stage>();
  readonly #revocations = new WeakMap<PeerBackend, Revocations>();
  #timer: NodeJS.Timeout | undefined;

  constructor(directory: Directory, folder: string, log: (line: LogLine) => void) {
    this.#directory = directory;
    this.#folder = folder;
    this.#log = log;
    this.#marks = readSplitMarks(folder);
  }

  /** The spaces that have opened here and are not in this list. */
  former(listed: ReadonlyMap<string, unknown>): string[] {
    return [...this.#marks].flatMap(([name, mark]) => (mark === "opened" && !listed.has(name) ? name : []));
  }

  /** See `Hosting.built`. `name` is undefined for the root set. */
  add(name: string | undefined, backend: PeerBackend, revocations: Revocations): void {
    const { root } = this.#directory;
    this.#revocations.set(backend, revocations);
    if (name === undefined || root === undefined) return;
    const mark = this.#marks.get(name);
    if (mark === "opened") return;
    const { store } = backend.sources.kernel;
    const isNew = store.listBoots().length <= 1 && store.lastSequence() === 0;
    if (mark === undefined && lacksDocuments(root)) this.#stages.set(backend, { kind: "arriving" });
    else if (mark === undefined && !isNew) this.#stages.set(backend, { kind: "copied" });
    else this.#beginCopying(name, backend);
  }

  /** Whether rule 1 keeps clients out. If nothing else does, the space has opened when this returns. */
  holdsBack(space: Space): boolean {
    const { name, backend, isListedAsClosed } = space;
    const { root, isClosed } = this.#directory;
    const stage = backend && this.#stages.get(backend);
    if (stage === undefined || backend === undefined || root === undefined) return false;
    if (isListedAsClosed || isClosed) return true;
    if (stage.kind === "arriving") {
      if (lacksDocuments(backend)) return true;
      if (firstStored(backend, `${name}/`) !== undefined) this.#stages.set(backend, { kind: "copied" });
      else if (lacksDocuments(root)) return true;
      else this.#beginCopying(name, backend);
      return this.holdsBack(space);
    }
    if (stage.kind === "copying" && (lacksDocuments(root) || !this.#isCopied(name, stage, backend, root))) return true;
    // Clients wait for the initial sync as they do on any new peer.
    if (lacksDocuments(backend)) return false;
    this.#stages.delete(backend);
    this.#mark(name, "opened");
    return false;
  }

  /** The last old document that a space which waits for its copy is known to have had. */
  copiedThrough(backend: PeerBackend): string | undefined {
    const stage = this.#stages.get(backend);
    return stage?.kind === "copying" ? stage.through : undefined;
  }

  observeRoot(fact: Fact): void {
    if (fact.kind === "reserved-changed" && fact.name.startsWith(REVOCATIONS_PREFIX)) this.#checkIn(CHECK_MS);
  }

  /** Opens the spaces that are ready, and repeats revocations. Call it around changes of the list, and of a space. */
  check(): void {
    const { root, hosted, isClosed } = this.#directory;
    if (root === undefined || isClosed) return;
    for (const name of this.#unwritten) this.#mark(name, this.#marks.get(name)!);
    const old = this.#revocations.get(root)!;
    for (const space of hosted) {
      const { backend } = space;
      if (backend === undefined) continue;
      this.holdsBack(space);
      const isOpening = this.#stages.has(backend) && !space.isListedAsClosed;
      // The initial sync may bring the same revocations.
      const hasRevocations = !lacksDocuments(backend) && this.#revocations.get(backend)!.inherit(old);
      if (isOpening || !hasRevocations) this.#checkIn(CHECK_MS);
    }
  }

  #checkIn(delayMs: number): void {
    if (this.#timer !== undefined && delayMs > 0) return;
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => {
      this.#timer = undefined;
      this.check();
    }, delayMs).unref();
  }

  #beginCopying(name: string, backend: PeerBackend): void {
    this.#stages.set(backend, { kind: "copying", through: undefined });
    this.#mark(name, "copying");
  }

  #isCopied(name: string, stage: Extract<Stage, { kind: "copying" }>, space: PeerBackend, root: PeerBackend): boolean {
    for (let lookups = 0; lookups < LOOKUPS_MAX; lookups++) {
      const next = firstStored(root, `${name}/`, stage.through);
      if (next === undefined) return true;
      if (!space.isKnown(next)) return false;
      stage.through = next;
    }
    this.#checkIn(0);
    return false;
  }

  #mark(space: string, mark: SplitMark): void {
    this.#marks.set(space, mark);
    try {
      writeSplitMark(this.#folder, space, mark);
      this.#unwritten.delete(space);
    } catch (error) {
      const message = "cannot record in the data folder that a prefix has become a space; the peer keeps trying";
      if (!this.#unwritten.has(space))
        this.#log({ level: "warn", message, fields: { space, detail: messageOf(error) } });
      this.#unwritten.add(space);
      this.#checkIn(CHECK_MS);
    }
  }
}

function lacksDocuments({ sources }: PeerBackend): boolean {
  return sources.kernel.replica.initialSync.lacksDocuments;
}
