/**
 * Tells the client's files about records and patches.
 *
 * A patch that a file waits for is *signed*: its write has an item of the call's client id. The file names that id, and
 * a peer takes it only for a document that has the item. The two queues therefore need no common transaction, and any
 * tab may send either.
 */
import { tellRecordNews } from "../../base/record-news.ts";
import { deviceRecords, identifying } from "../../base/record-writers.ts";
import type { RecordPatch, ShownRecord } from "../../base/record-writers.ts";
import { starters } from "../../base/unsent.ts";
import type { ClientInternals } from "../../document/internals.ts";
import { livePatches } from "../model/call.ts";
import type { Call, Patch } from "../model/call.ts";
import { inEffect, sign } from "../model/pending.ts";
import { writersOf } from "../updates.ts";
import type { Engine } from "./engine.ts";

/** The signed calls of a name, and the record on which a write has put them. */
interface Signed {
  readonly signatures: readonly number[];
  readonly sealedOn: Uint8Array | undefined;
}

export class FileLinks {
  readonly #engine: Engine;
  readonly #client: ClientInternals;
  readonly #signed = new Map<string, Signed>();

  constructor(engine: Engine, client: ClientInternals) {
    this.#engine = engine;
    this.#client = client;
    const records = deviceRecords(client);
    records.shown = (name) => this.#shown(name);
    records.isUnsent = (name, signatures) => engine.queue.of(name).some(({ id }) => signatures.includes(id));
  }

  /** The patch is about to join the queue. Returns whether it must be signed. */
  patched(name: string, { id, base, patch: json, isUnlisted }: Patch): boolean {
    let isSigned = false;
    const patch: RecordPatch = {
      name,
      text: () => JSON.stringify(json),
      writers: () => base && writersOf(base.state),
      isUnlisted: !!isUnlisted,
      sign: () => {
        isSigned = true;
        return id;
      },
    };
    this.#client.emit("patched", patch);
    return isSigned;
  }

  /** The name's calls are about to be discarded. A refused draft may be corrected and made again. */
  discarded(name: string): void {
    const { calls, sealed, refused } = this.#engine.queue.get(name);
    this.#drop(name, calls, !sealed && !refused);
  }

  /** The record is about to be deleted. The files of a saved one go with it, but a draft leaves nothing to go with. */
  deleted(name: string): void {
    const { calls, sealed } = this.#engine.queue.get(name);
    const drafts = calls.filter(({ base }) => !base);
    this.#drop(name, drafts, !sealed);
  }

  /** Reports the signed calls that have left the queue under these names. */
  update(names: Iterable<string>): void {
    for (const name of names) {
      const { calls, sealed, isOrphan } = this.#engine.queue.get(name);
      if (isOrphan) this.#drop(name, calls, false);
      const before = this.#signed.get(name);
      const signatures = calls.flatMap((call) => (call.patch && call.namesFile ? call.id : []));
      if (signatures.length) this.#signed.set(name, { signatures, sealedOn: (sealed ?? calls[0]!.base)?.state });
      else this.#signed.delete(name);
      for (const signature of before?.signatures ?? []) {
        if (signatures.includes(signature)) continue;
        const writers = before!.sealedOn ? identifying(writersOf(before!.sealedOn)) : [];
        tellRecordNews(this.#client, { kind: "settled", name, signature, writers });
      }
    }
  }

  /** The first patch of a draft is signed in any case. */
  #drop(name: string, calls: readonly Call[], isUnsent: boolean): void {
    for (const call of calls) {
      if (!call.patch || (call.base && !call.namesFile)) continue;
      tellRecordNews(this.#client, {
        kind: isUnsent && !call.base ? "abandoned" : "dropped",
        name,
        signature: call.id,
      });
      // Another tab or an earlier page may have added the file.
      if (call.namesFile && !this.#client.isClosed) starters.file?.(this.#client as never);
    }
  }

  #shown(name: string): ShownRecord | undefined {
    const engine = this.#engine;
    const { queue, rows, sender } = engine;
    if (!sender.covers(name) || !(rows.scopes.cover(name) || queue.has(name))) return undefined;
    const { value, base, isBound } = queue.viewOf(name);
    const { calls } = inEffect(queue.get(name));
    const deletionAt = calls.findLastIndex(({ patch }) => !patch);
    if (!value || !(calls.length || rows.isListed(name) || rows.mayBeLastCopy(name))) {
      const deleted = calls[deletionAt]?.base;
      const replaced = deleted ? identifying(writersOf(deleted.state)) : [];
      return { kind: "absent", replaced, incarnation: rows.get(name)?.incarnation ?? 0 };
    }
    if (isBound || !calls.length) {
      const hasUnlistedPatch = livePatches(calls).some(({ isUnlisted }) => isUnlisted);
      return { kind: "saved", writers: identifying(writersOf(base!.state)), hasUnlistedPatch };
    }
    const signature = calls[deletionAt + 1]!.id;
    const signDraft = (): void => {
      engine.step(() => queue.step(name, sign(signature)));
      void queue.flush();
    };
    return { kind: "draft", signature, sign: signDraft };
  }
}
