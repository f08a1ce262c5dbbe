/**
 * The list of present and former neighbours, as one row of `meta` for each. A damaged row costs
 * only its own entry.
 */
import type { PeerId } from "@yarrow/protocol";
import type { Neighbour, NeighbourStore } from "@yarrow/replica";
import type { Connection } from "../connections/connection.ts";

const PREFIX = "neighbour:";
const NOTED = `${PREFIX}noted`;
const READ = `SELECT key, value FROM meta WHERE key GLOB '${PREFIX}*'`;

export class NeighbourRows implements NeighbourStore {
  readonly #connection: Connection;

  constructor(connection: Connection) {
    this.#connection = connection;
  }

  read(): ReturnType<NeighbourStore["read"]> {
    const rows = new Map(this.#connection.query<[key: string, value: string]>(READ).all());
    const neighbours = [...rows].flatMap(([key, value]) => parse(key, value) ?? []);
    return { neighbours, notedAt: Number(rows.get(NOTED)) || 0 };
  }

  write(changes: ReadonlyMap<PeerId, Neighbour | undefined>, now: number): void {
    const connection = this.#connection;
    connection.transaction(() => {
      for (const [peerId, neighbour] of changes) {
        if (neighbour === undefined) connection.meta.delete(PREFIX + peerId);
        else connection.meta.write(PREFIX + peerId, JSON.stringify(neighbour));
      }
      connection.meta.write(NOTED, String(Math.floor(now)));
    });
  }
}

/** Returns undefined for a damaged row. */
function parse(key: string, value: string): Neighbour | undefined {
  try {
    const stored = JSON.parse(value) as Neighbour;
    const { peerId, name = "", url = "", configuredUrl = "", addresses, firstAt, seenAt, reportedAt, report } = stored;
    const texts = [name, url, configuredUrl, ...addresses, ...(report ? [report.state, ...report.problems] : [])];
    const counts = report ? [report.freePercent ?? 0, report.repairs, report.quarantined] : [];
    const isSound =
      /^[0-9a-f]{32}$/.test(peerId) &&
      key === PREFIX + peerId &&
      [addresses, report?.problems ?? []].every(Array.isArray) &&
      texts.every((text) => typeof text === "string") &&
      [firstAt, seenAt, reportedAt].every(Number.isFinite) &&
      counts.every((count) => Number.isSafeInteger(count) && count >= 0);
    return isSound ? stored : undefined;
  } catch {
    return undefined;
  }
}
