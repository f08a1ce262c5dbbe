/** Finds the stamps of the rows that go back to the records from which they were exported. */
import type { ControlClient } from "../control.ts";
import { readClusterIds } from "./cluster-ids.ts";
import type { ClusterIdOf } from "./cluster-ids.ts";
import { readKeys } from "./record-keys.ts";
import { invalidFile } from "./source.ts";
import type { ReadOptions, Source } from "./source.ts";
import type { Spooled } from "./spool.ts";
import { decryptCell, isFor, NO_SECRET } from "./stamp-cell.ts";
import type { KeySource, StampCell } from "./stamp-cell.ts";
import type { Stamp } from "./stamp.ts";

export class StampReader {
  readonly #peer: ControlClient;
  readonly #source: Source;
  readonly #options: ReadOptions;
  #clusterIdOf: ClusterIdOf | undefined;
  #hasNotedCopy = false;

  constructor(peer: ControlClient, source: Source, options: ReadOptions) {
    this.#peer = peer;
    this.#source = source;
    this.#options = options;
  }

  /** Returns the stamps by name. Errors: YARROW_CONTENT_INVALID if a cell is damaged, or the peer lacks its key. */
  async read(batch: readonly Spooled[], prefix: string): Promise<Map<string, Stamp>> {
    const stamps = new Map<string, Stamp>();
    const rows = batch.flatMap((row) => {
      const cell = this.#source.stampOf(row);
      if (cell === "copied") this.#noteCopy(row);
      return typeof cell === "object" ? { ...row, cell } : [];
    });
    for (const [id, group] of Map.groupBy(rows, ({ cell }) => (cell.kind === "encrypted" ? cell.id : undefined))) {
      const names = group.map(({ name }) => name);
      const keys = id === undefined ? undefined : (await readKeys(this.#peer, prefix, names, id)).keys;
      for (const row of group) {
        const stamp = await this.#open(row.cell, row.name, keys?.get(row.name));
        if (stamp === undefined) this.#noteCopy(row);
        else stamps.set(row.name, stamp);
      }
    }
    return stamps;
  }

  async #open(cell: StampCell, name: string, key: Buffer | undefined): Promise<Stamp | undefined> {
    if (cell.kind === "plain") {
      this.#clusterIdOf ??= await readClusterIds(this.#peer);
      return isFor(cell, name, this.#clusterIdOf(name)) ? cell.stamp : undefined;
    }
    if (key === undefined) throw missingKey(cell, this.#options);
    return decryptCell(cell, key);
  }

  #noteCopy({ line }: Spooled): void {
    if (this.#hasNotedCopy) return;
    this.#hasNotedCopy = true;
    this.#options.note(`rows from another name or cluster are imported whole, such as line ${line}`);
  }
}

function missingKey({ id, peer }: KeySource, { place }: ReadOptions): Error {
  const remedy =
    id === NO_SECRET
      ? "That peer could not store a key. Repeat the edits in an export from a writer"
      : "Import it at that peer, or at one of its cluster that has synced with it";
  return invalidFile(
    `${place} was exported by the peer ${peer}, and this peer lacks the key to tell its edits`,
    `${remedy}. Or add --all to overwrite the records with every row.`,
  );
}
