/**
 * Tells the sessions that ask for it about the open conflicts of their document, at once and after every change. The
 * message has their number and a checksum, so the page knows when to fetch them, and learns nothing of those that its
 * user may not see. Then comes the incarnation that the session has joined, with which a device stamps its copy, and
 * while the peer is cut off, the time since when.
 */
import { createHash } from "node:crypto";
import { MESSAGE_CONFLICTS } from "@yarrow/client/wire";
import { buildBinaryFrame } from "@yarrow/relay";
import type { SubscriberId } from "@yarrow/replica";
import * as encoding from "lib0/encoding";
import { setTimeout } from "../base/time/background.ts";
import type { Conflict } from "../api/conflicts.ts";
import { CONFLICTS_RETRY_MS } from "./connection-limits.ts";

interface Viewer {
  readonly user: string;
  readonly history: boolean;
}

export interface ConflictSource {
  readonly list: (name: string) => Promise<readonly Conflict[]>;
  readonly incarnation: (name: string) => number;
  readonly visibleTo: (viewer: Viewer, conflicts: readonly Conflict[]) => readonly Conflict[];
}

interface Watcher {
  /** The session's user and rights at this moment. */
  readonly viewer: () => Viewer;
  readonly send: (frame: Uint8Array) => void;
}

interface Watched {
  /** `told` stands for the message that the session has last received. */
  readonly watchers: Map<SubscriberId, Watcher & { readonly incarnation: number | undefined; told?: string }>;
  /** `again`: there has been a change or a new watcher since the reading began. */
  state: "idle" | "reading" | "again";
}

export class ConflictWatch {
  readonly #source: ConflictSource;
  readonly #watched = new Map<string, Watched>();
  /** The documents that have conflicts. Opening any other reads nothing. */
  readonly #affected = new Set<string>();
  #cutOffSince: number | undefined;

  constructor(source: ConflictSource) {
    this.#source = source;
  }

  /** A repeated request is ignored. */
  add(name: string, id: SubscriberId, watcher: Watcher): void {
    const watched = this.#watched.getOrInsertComputed(name, () => ({ watchers: new Map(), state: "idle" }));
    if (watched.watchers.has(id)) return;
    watched.watchers.set(id, { ...watcher, incarnation: this.#incarnationOf(name) });
    this.refresh(name);
  }

  delete(name: string, id: SubscriberId): void {
    const { watchers } = this.#watched.get(name) ?? {};
    if (watchers?.delete(id) === true && watchers.size === 0) this.#watched.delete(name);
  }

  changed(name: string, count: number): void {
    if (count > 0) this.#affected.add(name);
    else this.#affected.delete(name);
    this.refresh(name);
  }

  setCutOff(since: number | undefined): void {
    if (since === this.#cutOffSince) return;
    this.#cutOffSince = since;
    for (const name of this.#watched.keys()) this.refresh(name);
  }

  /** Tells each watcher of the document whose view has changed. One reading at a time serves them all. */
  refresh(name: string): void {
    const watched = this.#watched.get(name);
    if (watched?.state === "idle") void this.#read(name, watched);
    else if (watched !== undefined) watched.state = "again";
  }

  #incarnationOf(name: string): number | undefined {
    try {
      return this.#source.incarnation(name);
    } catch {
      // The engine reports a store that fails. Without a stamp, the device only keeps more.
      return undefined;
    }
  }

  async #read(name: string, watched: Watched): Promise<void> {
    watched.state = "reading";
    const conflicts = this.#affected.has(name) ? await this.#source.list(name).catch(() => undefined) : [];
    const isOutdated = (watched.state as Watched["state"]) === "again";
    watched.state = "idle";
    if (conflicts === undefined) return void setTimeout(() => this.refresh(name), CONFLICTS_RETRY_MS).unref();
    for (const watcher of watched.watchers.values()) {
      const visible = this.#source.visibleTo(watcher.viewer(), conflicts);
      const fields = [visible.length, checksumOf(visible), watcher.incarnation, this.#cutOffSince];
      const told = fields.join();
      if (watcher.told !== told) watcher.send(frameOf(fields));
      watcher.told = told;
    }
    if (isOutdated) this.refresh(name);
  }
}

/** Equal on all peers, and 0 for none. */
function checksumOf(conflicts: readonly Conflict[]): number {
  if (conflicts.length === 0) return 0;
  const lines = conflicts
    .map(({ id, text, word }) => `${id} ${word === undefined ? text.length : JSON.stringify(word.from)}`)
    .sort();
  return createHash("sha256").update(lines.join("\n")).digest().readUInt32BE(0) || 1;
}

/** The message ends at the first field that is missing. */
function frameOf(fields: readonly (number | undefined)[]): Uint8Array {
  return buildBinaryFrame(
    encoding.encode((encoder) => {
      for (const field of [MESSAGE_CONFLICTS, ...fields]) {
        if (field === undefined) return;
        encoding.writeVarUint(encoder, field);
      }
    }),
  );
}
