/** The messages with which peers report their health, with their encoding. */
import * as read from "./decode-fields.ts";
import type { Encoder } from "./encode-fields.ts";
import { list, maybe, raw, text, uint } from "./encode-fields.ts";
import { YarrowError } from "./error.ts";
import type { PeerId } from "./ids.ts";
import { APP_VERSION_BYTES_MAX, HEALTH_PROBLEMS_MAX, HEALTH_WORD_BYTES_MAX, PEER_NAME_LENGTH_MAX } from "./limits.ts";
import type { Reader } from "./reader.ts";
import { fromHex } from "./reader.ts";

export type HealthMessage = Health | RelayedHealth;

/** It has only fixed words, numbers and the application's version, and never a document's name, a path or the text of an error. */
export interface HealthReport {
  /** `ready`, `joining` or `read-only`. Later releases may add states. */
  readonly state: string;
  /** The `part` of each of the peer's problems. Later releases may add names. */
  readonly problems: readonly string[];
  /** Free disk space, rounded down to a multiple of five. Undefined if the file system reports no size. */
  readonly freePercent: number | undefined;
  /** How often the peer has repaired its database file. */
  readonly repairs: number;
  /** The number of quarantined documents. */
  readonly quarantined: number;
  /** The `appVersion` of the peer, if it has one. */
  readonly appVersion?: string | undefined;
}

/** The sender's own health. */
export interface Health {
  readonly type: "health";
  /** The receiver is the sender's way into the cluster, so it should list the sender when the link is lost. */
  readonly depends: boolean;
  readonly report: HealthReport;
}

/** What the sender knows of one of its direct neighbours. It replaces the last such message on the link. */
export interface RelayedHealth {
  readonly type: "relayed-health";
  readonly peerId: PeerId;
  /** Empty if it is unknown. */
  readonly name: string;
  /** The time since the sender was last linked with that peer, or 0 while it is. Undefined withdraws the entry. */
  readonly lastSeenMs: number | undefined;
  /** Undefined if that peer has sent none. */
  readonly report: HealthReport | undefined;
  /** The time since the sender received the report. */
  readonly reportedMs: number;
}

export function encodeHealth(encoder: Encoder, message: HealthMessage): void {
  if (message.type === "health") {
    uint(encoder, message.depends ? 1 : 0);
    return encodeReport(encoder, message.report);
  }
  raw(encoder, fromHex(message.peerId));
  text(encoder, message.name);
  maybe(encoder, message.lastSeenMs);
  uint(encoder, message.reportedMs);
  uint(encoder, message.report === undefined ? 0 : 1);
  if (message.report !== undefined) encodeReport(encoder, message.report);
}

export function decodeHealth(type: string, reader: Reader): HealthMessage | undefined {
  if (type === "health") return { type, depends: read.flag(reader), report: decodeReport(reader) };
  if (type !== "relayed-health") return undefined;
  return {
    type,
    peerId: reader.hex(16) as PeerId,
    name: reader.text(3 * PEER_NAME_LENGTH_MAX),
    lastSeenMs: read.maybe(reader),
    reportedMs: reader.varUint(),
    report: read.flag(reader) ? decodeReport(reader) : undefined,
  };
}

/** A report ends both messages, so that a later version can append to it. */
function encodeReport(encoder: Encoder, report: HealthReport): void {
  text(encoder, report.state);
  list(encoder, report.problems, text);
  maybe(encoder, report.freePercent);
  uint(encoder, report.repairs);
  uint(encoder, report.quarantined);
  if (report.appVersion !== undefined) text(encoder, report.appVersion);
}

function decodeReport(reader: Reader): HealthReport {
  const word = (): string => reader.text(HEALTH_WORD_BYTES_MAX);
  return {
    state: word(),
    problems: read.list(reader, 1, HEALTH_PROBLEMS_MAX, word),
    freePercent: read.maybe(reader),
    repairs: reader.varUint(),
    quarantined: reader.varUint(),
    ...decodeAppVersion(reader),
  };
}

/** It is for display only, so anything that is not such text is ignored. A later field must follow an empty one. */
function decodeAppVersion(reader: Reader): Pick<HealthReport, "appVersion"> {
  try {
    return reader.remaining > 0 ? { appVersion: reader.text(APP_VERSION_BYTES_MAX) } : {};
  } catch (error) {
    if (error instanceof YarrowError) return {};
    throw error;
  }
}
