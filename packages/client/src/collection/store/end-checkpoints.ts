/**
 * Stores which records had not ended at a peer's cursor, so that a device need not list their names again.
 *
 * A checkpoint names its records, and so stays true whatever any tab stores later. A cursor alone would miss a row that
 * is stored behind it. Checkpoints only save traffic, so one that cannot be read or written is no error.
 */
import type { Connection } from "../../storage/connection.ts";
import { overlap } from "../../storage/forgotten.ts";
import { privateDatabase } from "../../storage/user-storage.ts";
import type { UserStorage } from "../../storage/user-storage.ts";
import { END_CHECKPOINTS_MAX } from "../../wire/limits.ts";

export interface Checkpoint {
  readonly cursor: string;
  /** By name. Neither that incarnation nor a later one had ended. */
  readonly incarnations: ReadonlyMap<string, number>;
}

/** A checkpoint replaces the one with the same prefix and source. */
type CheckpointKey = readonly [prefix: string, source: string];

/** `times` says when each was written, so that the oldest is found without reading them. */
const SCHEMA = { checkpoints: {}, times: {} };

export class EndCheckpoints {
  readonly #connection: Connection<keyof typeof SCHEMA>;

  constructor(storage: UserStorage) {
    this.#connection = storage.connect(databaseOf(storage), SCHEMA);
  }

  /** Largest first. */
  async read(prefix: string): Promise<Checkpoint[]> {
    const found: unknown[] = await this.#connection
      .transact(["checkpoints"], "readonly", ({ checkpoints }) => checkpoints.getAll([[prefix], [prefix, []]]))
      .catch(() => []);
    return found
      .flatMap((stored) => decode(stored) ?? [])
      .sort((one, other) => other.incarnations.size - one.incarnations.size);
  }

  write(key: CheckpointKey, checkpoint: Checkpoint, now: number): void {
    this.#connection
      .transact(["checkpoints", "times"], "relaxed", async ({ checkpoints, times }) => {
        checkpoints.put(encode(checkpoint), key);
        times.put(now, key);
        const [keys, writtenAt] = await Promise.all([times.getAllKeys(), times.getAll<number>()]);
        if (keys.length <= END_CHECKPOINTS_MAX) return;
        const oldest = keys[writtenAt.map(Number).indexOf(Math.min(...writtenAt))]!;
        checkpoints.delete(oldest);
        times.delete(oldest);
      })
      .catch(() => {});
  }

  close(): void {
    this.#connection.close();
  }
}

/** Removes the checkpoints that may have a name with the prefix. Rejects if storage fails. */
export async function forgetCheckpoints(storage: UserStorage, prefix: string): Promise<void> {
  if (!(await storage.list(databaseOf(storage))).length) return;
  await storage.visit(databaseOf(storage), SCHEMA, async ({ checkpoints, times }) => {
    for (const key of await times.getAllKeys<CheckpointKey>()) {
      if (!overlap(prefix, key[0])) continue;
      const found = decode(await checkpoints.get(key));
      if (found && ![...found.incarnations.keys()].some((name) => name.startsWith(prefix))) continue;
      checkpoints.delete(key);
      times.delete(key);
    }
  });
}

function databaseOf(storage: UserStorage): string {
  return privateDatabase(storage.namespace, "checkpoints");
}

/** The SQLite back end would take each entry of a map apart in JavaScript, which is slow on a phone. */
function encode({ cursor, incarnations }: Checkpoint): string {
  return JSON.stringify([cursor, [...incarnations]]);
}

/** Undefined if it is damaged. */
function decode(stored: unknown): Checkpoint | undefined {
  try {
    const [cursor, entries] = JSON.parse(stored as string) as [string, [string, number][]];
    return { cursor, incarnations: new Map(entries) };
  } catch {
    return undefined;
  }
}
