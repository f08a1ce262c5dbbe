/**
 * Saves one write of a device, by the rules for an open document.
 *
 * 1. The fence decides whether an edit belongs to the document that has the name now. If it does not, it is handed over
 *    like that of a stale tab, and so follows a rename or becomes a conflict.
 * 2. A deletion ends only the incarnation that the device had, and marks only the device's content as seen. Every peer
 *    then keeps the other edits, as after a deletion at a disconnected site. It follows the renames that this peer knows.
 * 3. Nothing is written to an incarnation that is older than the device's.
 */
import { targetOf } from "@yarrow/client/wire";
import type { Write, WriteResult } from "@yarrow/client/wire";
import { YarrowError } from "@yarrow/protocol";
import { MERGED_LIMITS, contributionOf, encodeStateVector, endingMarks } from "@yarrow/replica";
import { mergeUpdates, scanUpdate } from "@yarrow/replica";
import type { Contribution, Sender } from "@yarrow/replica";
import { COPIES_TIMEOUT_MS } from "../base/limits.ts";
import { incarnationOf, readAlive } from "../companions/read-stored.ts";
import { fenceOf } from "../companions/records.ts";
import type { NamedIncarnation } from "../companions/records.ts";
import { LineageReader } from "../lineage/destinations.ts";
import { narrow, sharesHistory } from "../lineage/identity.ts";
import type { CollectionParts } from "./parts.ts";

/** A user who has been found to have the right to this write. */
export interface RecordWriter {
  readonly user: string;
  readonly mayWrite: (name: string) => Promise<boolean>;
  readonly mayDelete: (name: string) => Promise<boolean>;
  readonly signal: AbortSignal;
}

const SAVED: WriteResult = { outcome: "saved" };
const MOVED: WriteResult = { outcome: "later", message: "the record was created or deleted during the write" };
const RENAMING: WriteResult = { outcome: "later", message: "a rename has not fully reached this peer yet" };
/** A base has the edits of other users, so it gets no author. */
const UNKNOWN_SENDER: Sender = { client: undefined, isSync: true };

/** Errors: those of `Writer.submit` and `Writer.merge`. */
export function writeRecord(parts: CollectionParts, write: Write, writer: RecordWriter): Promise<WriteResult> {
  return new RecordWrite(parts, write, writer).run();
}

class RecordWrite {
  readonly #parts: CollectionParts;
  readonly #write: Write;
  readonly #writer: RecordWriter;
  readonly #base: Uint8Array;
  readonly #content: Contribution;

  constructor(parts: CollectionParts, write: Write, writer: RecordWriter) {
    this.#parts = parts;
    this.#write = write;
    this.#writer = writer;
    this.#base = decode(write.base);
    this.#content = contributionOf(scanUpdate(this.#base, MERGED_LIMITS));
  }

  async run(): Promise<WriteResult> {
    const { name, incarnation, update, client, creator } = this.#write;
    const { store, synced } = this.#parts;
    const target = targetOf(incarnation);
    await synced();
    const present = incarnationOf(store, name);
    if (present < target - 1)
      return { outcome: "later", message: "this peer has not received an earlier deletion of the name yet" };
    const hasEnded = present > target;
    if (update === undefined) {
      if (hasEnded) return this.#write.delete ? this.#deleteRenamed({ name, incarnation: target }) : SAVED;
      if (!(await this.#addBase(target))) return MOVED;
      return this.#write.delete ? this.#delete({ name, incarnation: target }) : SAVED;
    }
    // The ids of its nested objects are derived from the incarnation, so they would pass for those of the ended document.
    if (hasEnded && creator !== undefined && !fenceOf(store.readDocument(name)).has(creator))
      return { outcome: "outdated" };
    const [edit, latest] = [decode(update), targetOf(present)];
    if ((await this.#addBase(latest)) && (await this.#submit(edit, { client, isSync: false }, latest))) return SAVED;
    return this.#handOver(edit);
  }

  /** The peer may lag behind the one from which the device has its base. */
  async #addBase(target: number): Promise<boolean> {
    if (this.#content.clocks.size === 0) return true;
    if (readAlive(this.#parts.store, this.#write.name)?.covers(this.#content)) return true;
    return this.#submit(this.#base, UNKNOWN_SENDER, target);
  }

  /** Resolves to false if the fence rejects the content, or `target` has ended. */
  async #submit(update: Uint8Array, sender: Sender, target: number): Promise<boolean> {
    const { store, writer, synced } = this.#parts;
    const { name } = this.#write;
    const { user: principal, signal } = this.#writer;
    await synced();
    const incarnation = incarnationOf(store, name);
    if (incarnation > target) return false;
    const edit = { update, sender, incarnation, stateVector: encodeStateVector(this.#content.clocks) };
    const { state } = await writer.submit(name, edit, { principal, signal, timeoutMs: COPIES_TIMEOUT_MS });
    return state === "saved";
  }

  async #handOver(edit: Uint8Array): Promise<WriteResult> {
    const { store, staleEdits, synced } = this.#parts;
    const { name, client } = this.#write;
    scanUpdate(edit);
    const whole = mergeUpdates([this.#base, edit]);
    await synced();
    const [fence, living] = [fenceOf(store.readDocument(name)), readAlive(store, name)];
    const { sections } = scanUpdate(whole, MERGED_LIMITS);
    if (!sections.some((one) => fence.has(one.client) && !living?.clocks.has(one.client))) return MOVED;
    const seen = await staleEdits.seen(name);
    if (seen === "refused") throw new YarrowError("YARROW_FOLLOWER", `${name}: this peer takes no writes`);
    const verdict = seen === "erased" ? seen : await staleEdits.take({ ...this.#writer, name, client }, whole);
    if (verdict === "saved" || verdict === "erased") return SAVED;
    if (verdict === "later") return RENAMING;
    return { outcome: "deleted", message: "the record was deleted, and the peer cannot keep this edit as a conflict" };
  }

  /** Concurrent renames leave a record under several names, and it is deleted under all of them. */
  async #deleteRenamed(ended: NamedIncarnation): Promise<WriteResult> {
    const { store } = this.#parts;
    const { clocks } = this.#content;
    const reader = new LineageReader(store);
    const origins = narrow(reader.originsOf(ended), [...clocks.keys()]);
    const { found, isIncomplete, cycle } = reader.following({ origins, clocks }).destinationsOf(ended);
    if (isIncomplete || cycle !== undefined) return RENAMING;
    // Another site may have created and renamed a different document of this name and incarnation.
    const places = found.filter(({ name, isAlive }) => {
      const living = isAlive && clocks.size > 0 && readAlive(store, name);
      return living && sharesHistory(clocks, (client) => living.clocks.get(client) ?? 0);
    });
    for (const { name } of places) {
      if (await this.#writer.mayDelete(name)) continue;
      return { outcome: "denied", message: "the record was renamed, and you may not delete it under its new name" };
    }
    for (const place of places) if ((await this.#delete(place)) === MOVED) return MOVED;
    return SAVED;
  }

  async #delete({ name, incarnation }: NamedIncarnation): Promise<WriteResult> {
    const { store, writer, synced, assertMayDelete } = this.#parts;
    assertMayDelete(name);
    await synced();
    const living = readAlive(store, name);
    if (living?.row.incarnation !== incarnation) return incarnationOf(store, name) > incarnation ? MOVED : SAVED;
    // The device's word counts only for content that exists, which also bounds the number of marks.
    const seen = [...living.clocks].map(([client, clock]): [number, number] => {
      return [client, Math.min(clock, this.#content.clocks.get(client) ?? 0)];
    });
    const fence = endingMarks(incarnation, "deleted", new Map(seen));
    await writer.merge({ name, incarnation: incarnation + 1, fence }, { signal: this.#writer.signal });
    return SAVED;
  }
}

/** The replica keeps the bytes, so they must not be a view of Node's shared pool. */
function decode(base64: string): Uint8Array {
  return new Uint8Array(Buffer.from(base64, "base64"));
}
