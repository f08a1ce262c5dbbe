/** The peer's identity and metadata: its ids and role, the addresses of other peers, and a record of each start. */
import { randomBytes } from "node:crypto";
import type { ClusterId, PeerId, Role } from "@yarrow/protocol";
import { YarrowError } from "@yarrow/protocol";
import type { AddressRow, ArrivalSequence, BootRow, HighWaterRow, Phase } from "@yarrow/replica";
import { BOOTS_MAX } from "@yarrow/replica";
import { checked, checksumOf, textSeed } from "../damage/checksum.ts";
import type { Command, Connection, Query } from "../connections/connection.ts";
import { ACCESS_CONTROLLED_OFFSET, SCHEMA_NEWEST } from "../migrations.ts";

const PEER_ID_BYTES = 16;
const ID_PATTERN = /^[0-9a-f]{32}$/;
const ROLE_PATTERN = /^(writer|follower)$/;
const PHASE_PATTERN = /^(apart|filling)$/;
const HIGH_WATER_PATTERN = /^\[.*\]$/;
/** The `meta` keys whose values are stored as `value:checksum`. */
const SEALED = new Map([
  ["peer_id", ID_PATTERN],
  ["cluster_id", ID_PATTERN],
  ["role", ROLE_PATTERN],
  ["phase", PHASE_PATTERN],
  ["standings", HIGH_WATER_PATTERN],
]);

interface Remembered {
  clusterId: ClusterId | undefined;
  boots: readonly BootRow[] | undefined;
}

export class IdentityTable {
  readonly #connection: Connection;
  readonly #listAddresses: Query<[peerId: string, seenMs: number, checksum: number, urls: Buffer]>;
  readonly #writeAddress: Command;
  readonly #deleteAddress: Command;
  readonly #listBoots: Query<[epoch: string, firstSequence: number, startedMs: number]>;
  readonly #insertBoot: Command;
  readonly #trimBoots: Command;
  readonly #clearBoots: Command;
  readonly #forgetOthers: Command;
  /**
   * The values that each poll of a device needs. Only a running peer's own connection has it, because other connections
   * do not learn of writes.
   */
  readonly #remembered: Remembered | undefined;

  constructor(connection: Connection) {
    this.#connection = connection;
    this.#listAddresses = connection.query(
      "SELECT peer_id, seen_ms, checksum, urls FROM peer_address ORDER BY peer_id",
    );
    this.#writeAddress = connection.command(
      "INSERT OR REPLACE INTO peer_address (peer_id, seen_ms, checksum, urls) VALUES (?, ?, ?, ?)",
    );
    this.#deleteAddress = connection.command("DELETE FROM peer_address WHERE peer_id = ?");
    this.#listBoots = connection.query("SELECT epoch, first_sequence, started_ms FROM boot ORDER BY number");
    this.#insertBoot = connection.command("INSERT INTO boot (epoch, first_sequence, started_ms) VALUES (?, ?, ?)");
    this.#clearBoots = connection.command("DELETE FROM boot");
    this.#forgetOthers = connection.command(
      "DELETE FROM meta WHERE key IN ('role', 'standings') OR key GLOB 'neighbour:*'",
    );
    this.#trimBoots = connection.command("DELETE FROM boot WHERE number <= (SELECT max(number) FROM boot) - ?");
    this.#remembered = connection.metaCopy && { clusterId: undefined, boots: undefined };
    connection.join({ begun: () => undefined, beforeCommit: () => undefined, rolledBack: () => this.#forget() });
  }

  /** Returns the peer's id, generating one on first use. Errors: YARROW_STORE_CORRUPT. */
  ensurePeerId(): PeerId {
    const stored = this.#readSealed("peer_id", ID_PATTERN);
    if (stored !== undefined) return stored as PeerId;
    const minted = mintPeerId();
    this.#connection.transaction(() => this.#connection.meta.write("peer_id", seal(minted)));
    return minted;
  }

  /**
   * Gives the store a new peer id. It also clears the stored role, the high-water marks of other peers, and the boot
   * records that earlier feed cursors refer to.
   */
  renew(): PeerId {
    const minted = mintPeerId();
    this.#connection.meta.write("peer_id", seal(minted));
    this.#clearBoots.run();
    this.#forget();
    this.#forgetOthers.run();
    return minted;
  }

  readClusterId(): ClusterId | undefined {
    const id = this.#remembered?.clusterId ?? (this.#readSealed("cluster_id", ID_PATTERN) as ClusterId | undefined);
    if (this.#remembered !== undefined) this.#remembered.clusterId = id;
    return id;
  }

  writeClusterId(id: ClusterId): void {
    this.#connection.metaCopy?.outdate();
    this.#connection.meta.write("cluster_id", seal(id));
    this.#forget();
  }

  readRole(): Role | undefined {
    return this.#readSealed("role", ROLE_PATTERN) as Role | undefined;
  }

  writeRole(role: Role): void {
    this.#connection.metaCopy?.outdate();
    this.#connection.meta.write("role", seal(role));
  }

  readPhase(): Phase | undefined {
    return this.#readSealed("phase", PHASE_PATTERN) as Phase | undefined;
  }

  writePhase(phase: Phase | undefined): void {
    this.#connection.metaCopy?.outdate();
    if (phase === undefined) this.#connection.meta.delete("phase");
    else this.#connection.meta.write("phase", seal(phase));
  }

  readGaveUp(): boolean {
    return this.#connection.meta.read("gave_up") !== undefined;
  }

  writeGaveUp(gaveUp: boolean): void {
    if (gaveUp) this.#connection.meta.write("gave_up", "1");
    else this.#connection.meta.delete("gave_up");
  }

  get isAccessControlled(): boolean {
    return Number(this.#connection.meta.read("schema_version")) > ACCESS_CONTROLLED_OFFSET;
  }

  markAccessControlled(): void {
    this.#connection.metaCopy?.outdate();
    this.#connection.meta.write("schema_version", String(SCHEMA_NEWEST + ACCESS_CONTROLLED_OFFSET));
  }

  /** Returns no rows if the value is corrupt. They are learned again from other peers. */
  readHighWater(): HighWaterRow[] {
    const text = unseal(this.#connection.meta.read("standings") ?? "", HIGH_WATER_PATTERN);
    const rows = JSON.parse(text ?? "[]") as readonly [PeerId, ArrivalSequence, number][];
    return rows.map(([peerId, sequence, seenMs]) => ({ peerId, sequence, seenMs }));
  }

  writeHighWater(rows: readonly HighWaterRow[]): void {
    const packed = rows.map(({ peerId, sequence, seenMs }) => [peerId, sequence, seenMs]);
    this.#connection.meta.write("standings", seal(JSON.stringify(packed)));
  }

  /** Skips corrupt rows. Addresses are learned again from other peers. */
  listAddresses(): AddressRow[] {
    return this.#listAddresses.all().flatMap(([peerId, seenMs, checksum, urls]) => {
      const sound = checked(urls, checksum, textSeed(peerId));
      return sound === undefined
        ? []
        : [{ peerId: peerId as PeerId, urls: JSON.parse(Buffer.from(sound).toString()) as string[], seenMs }];
    });
  }

  writeAddress(row: AddressRow): void {
    const urls = Buffer.from(JSON.stringify(row.urls));
    this.#writeAddress.run(row.peerId, row.seenMs, checksumOf(urls, textSeed(row.peerId)), urls);
  }

  deleteAddress(peerId: PeerId): void {
    this.#deleteAddress.run(peerId);
  }

  writeBoot(row: BootRow): void {
    this.#connection.metaCopy?.outdate();
    this.#insertBoot.run(row.epoch, row.firstSequence, row.startedMs);
    this.#trimBoots.run(BOOTS_MAX);
    this.#forget();
  }

  listBoots(): BootRow[] {
    const boots =
      this.#remembered?.boots ??
      this.#listBoots.all().map(([epoch, firstSequence, startedMs]) => ({ epoch, firstSequence, startedMs }));
    if (this.#remembered !== undefined) this.#remembered.boots = boots;
    return [...boots];
  }

  #forget(): void {
    if (this.#remembered === undefined) return;
    this.#remembered.clusterId = undefined;
    this.#remembered.boots = undefined;
  }

  /**
   * Corruption is fatal here. A wrong id would cut the peer off, a wrong role could make it a writer, and a wrong phase
   * could link an isolated copy.
   */
  #readSealed(key: string, pattern: RegExp): string | undefined {
    const value = this.#connection.meta.read(key);
    if (value === undefined) return undefined;
    const text = unseal(value, pattern);
    if (text !== undefined) return text;
    throw new YarrowError(
      "YARROW_STORE_CORRUPT",
      `the ${key} stored in ${this.#connection.folder} is corrupt: ${value}`,
      {
        hint: "Restore a copy of the data folder, or start with an empty one. The peer then fetches the documents from other peers.",
      },
    );
  }
}

function mintPeerId(): PeerId {
  return randomBytes(PEER_ID_BYTES).toString("hex") as PeerId;
}

/** Appends the checksum with which a value is stored in `meta`. */
function seal(value: string): string {
  return `${value}:${textSeed(value)}`;
}

/** The id in a `meta` value, or undefined if it fails its checksum. */
export function unsealId(value: string): string | undefined {
  return unseal(value, ID_PATTERN);
}

/** Whether a `meta` row passes its checksum. Rows without one always pass. */
export function isSoundMeta(key: string, value: string): boolean {
  const pattern = SEALED.get(key);
  return pattern === undefined || unseal(value, pattern) !== undefined;
}

function unseal(value: string, pattern: RegExp): string | undefined {
  const text = value.slice(0, value.indexOf(":"));
  return pattern.test(text) && seal(text) === value ? text : undefined;
}
