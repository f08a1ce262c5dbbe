/** Turns the engine's facts into log lines: chooses the level and message, and suppresses repetitions. */
import type { PeerId } from "@yarrow/protocol";
import type { Fact } from "@yarrow/replica";
import { Cache } from "../base/caches/cache.ts";
import { adviceFor } from "../links/link-advice.ts";
import type { LogLine } from "../base/monitoring/log.ts";

/** Rejected peers keep retrying, so the same rejection is logged above debug level only once in this period. */
const REFUSED_AGAIN_MS = 60 * 60_000;
/** Number of distinct rejections remembered for that purpose. */
const REFUSALS_MAX = 256;

interface LogEntry {
  readonly level: LogLine["level"];
  readonly message: string;
}

/** Undefined for facts that are only counted. */
const LOG_ENTRIES: { readonly [K in Fact["kind"]]: LogEntry | undefined } = {
  committed: undefined,
  "reserved-created": undefined,
  merged: undefined,
  "late-deletions": undefined,
  "reserved-changed": undefined,
  ended: undefined,
  unreachable: undefined,
  "peer-named": undefined,
  "refused-update": { level: "warn", message: "an update was rejected" },
  "write-refused": { level: "debug", message: "a write under a rule was refused" },
  "rules-lack-memory": { level: "debug", message: "a document under a rule did not fit into memory" },
  pending: { level: "debug", message: "an update is pending because it depends on missing updates" },
  "commit-failed": { level: "error", message: "failed to commit a change to a document" },
  "revocations-skipped": {
    level: "warn",
    message: "damaged revocations could not be sent to a peer; repeat the revocations of that day",
  },
  "store-full": { level: "error", message: "the disk is full; writes are rejected, reads still work" },
  "store-recovered": { level: "info", message: "disk space is available again; writes have resumed" },
  "link-up": { level: "info", message: "linked" },
  "link-down": { level: "info", message: "a peer link closed" },
  "link-refused": { level: "warn", message: "a link was refused" },
  "no-link": { level: "warn", message: "cannot connect to a peer" },
  "duplicate-identity": {
    level: "error",
    message: "another running peer has the same peer id, because its data folder was copied",
  },
  erased: { level: "info", message: "a document was erased with its history" },
  "rolled-back": {
    level: "error",
    message: "a peer restarted with older data than before; it is recovering its changes from other peers",
  },
  "rolled-back-here": {
    level: "error",
    message: "this peer restarted with older data than before; it is recovering its changes from other peers",
  },
  "rollback-over": { level: "info", message: "a peer that restarted with older data has caught up" },
  joined: { level: "info", message: "joined a cluster" },
  role: { level: "info", message: "the role changed" },
  "awareness-cut": {
    level: "warn",
    message: "a client's awareness state exceeds a limit; other clients keep its last accepted state, if any",
  },
  filled: { level: "info", message: "initial sync is complete; accepting clients" },
  "not-filled": {
    level: "warn",
    message: "the initial sync is not complete; accepting clients with the local data only",
  },
  "filling-stalled": {
    level: "warn",
    message:
      "the initial sync makes no progress, so this peer serves no documents; check its links, or run `yarrow link skip-sync` to serve without the cluster's documents",
  },
  "not-rejoined": {
    level: "warn",
    message: "this ephemeral peer has not synced since it started; accepting clients with the data in its folder",
  },
  "cluster-started": {
    level: "warn",
    message: "all peers are new, so this ephemeral peer starts an empty cluster; remove catchUp after the first deploy",
  },
  "cluster-not-started": {
    level: "warn",
    message:
      "found only new peers, and keeps waiting for one with data; to start a new cluster, set catchUp (--catch-up) for the first deploy",
  },
  "caught-up": { level: "info", message: "caught up with every configured peer; ready" },
  "catch-up-timed-out": { level: "warn", message: "could not catch up with every configured peer; ready anyway" },
  "catch-up-overdue": { level: "warn", message: "this new peer stays unready until it has completed its initial sync" },
  "copies-confirmed": undefined,
  "copies-skipped": undefined,
  "copies-overdue": undefined,
  "copies-degraded": {
    level: "warn",
    message: "too few peers confirm copies; edits are now acknowledged without waiting for them",
  },
  "copies-recovered": {
    level: "info",
    message: "enough peers confirm copies again; edits wait for them before they are acknowledged",
  },
  "broadcast-sent": undefined,
  "broadcast-received": undefined,
  "push-dropped": {
    level: "debug",
    message: "dropped live updates on a congested link; anti-entropy will repair them",
  },
  announced: undefined,
  grafted: undefined,
  pruned: undefined,
  "round-started": undefined,
  "round-ended": { level: "debug", message: "an anti-entropy round ended" },
  "reconciliation-stuck": { level: "error", message: "anti-entropy is making no progress" },
  "reconciliation-resumed": undefined,
  "link-health": undefined,
  "role-faults": undefined,
  "demotion-advanced": undefined,
  "follower-ahead": { level: "info", message: "a follower is ahead of this writer" },
  "only-follower-has": {
    level: "error",
    message: "a follower has changes that this writer lacks; promote the follower temporarily to recover them",
  },
  quarantined: { level: "error", message: "a damaged row was quarantined" },
  repaired: { level: "info", message: "a damaged document was repaired" },
  "document-failed": {
    level: "error",
    message: "an internal error closed a document for one minute; other documents are not affected",
  },
  "past-damaged": {
    level: "warn",
    message: "a history row is damaged; the history has a gap, but the current document is intact",
  },
  "tree-rebuilt": {
    level: "error",
    message:
      "the stored documents did not match their list, which was rebuilt; other peers supply any that are missing",
  },
  compacted: { level: "debug", message: "compacted" },
};

export class FactLog {
  readonly #log: (line: LogLine) => void;
  readonly #clock: () => number;
  readonly #nameOf: (peerId: PeerId | undefined) => string | undefined;
  /** When each rejection was last logged at its normal level. */
  readonly #refusals = new Cache<string, number>({ sizeMax: REFUSALS_MAX });

  constructor(
    log: (line: LogLine) => void,
    clock: () => number,
    nameOf: (peerId: PeerId | undefined) => string | undefined = () => undefined,
  ) {
    this.#nameOf = nameOf;
    this.#log = log;
    this.#clock = clock;
  }

  observe(fact: Fact): void {
    const entry = LOG_ENTRIES[fact.kind];
    if (entry === undefined) return;
    const { kind, ...fields } = fact;
    const hint = kind === "no-link" ? adviceFor(fact.code) : undefined;
    const isRefusal = kind === "link-refused" || (kind === "no-link" && !fact.configured);
    const isQuiet = isRoutine(fact) || (isRefusal && this.#wasLogged(fact));
    // The id in a refusal is only a claim, which must not borrow the name of a member.
    const peerName = "peerId" in fact && !isRefusal ? this.#nameOf(fact.peerId) : undefined;
    const all = {
      fact: kind,
      ...fields,
      ...(peerName === undefined ? {} : { peerName }),
      ...(hint === undefined ? {} : { hint }),
    };
    this.#log({ ...entry, level: isQuiet ? "debug" : entry.level, fields: all });
  }

  #wasLogged({ code, detail }: Extract<Fact, { kind: "link-refused" | "no-link" }>): boolean {
    const now = this.#clock();
    const refusal = `${code} ${detail}`;
    if (now < (this.#refusals.peek(refusal) ?? Number.NEGATIVE_INFINITY) + REFUSED_AGAIN_MS) return true;
    this.#refusals.set(refusal, now);
    return false;
  }
}

/** Codes that are harmless, or are reported by another log line. */
const ROUTINE_CODES = new Set([
  "YARROW_LINK_PAUSED",
  "YARROW_LINK_DUPLICATE",
  "YARROW_LINK_SELF",
  "YARROW_VIEW_FULL",
  "YARROW_LINK_SHED",
]);

/** True for transient conditions that repeat every second, and for those that another line already reports. */
function isRoutine(fact: Fact): boolean {
  // `no-link` reports failed dials, once per reason. A discovered peer may be permanently unreachable, which is normal.
  if (fact.kind === "link-refused") return fact.url !== undefined || ROUTINE_CODES.has(fact.code);
  // A credential rejection is not routine: that peer is reachable, and every other peer will reject this one too.
  if (fact.kind === "no-link" && !fact.configured) return fact.code !== "YARROW_CREDENTIAL_REFUSED";
  if (fact.kind === "no-link") return ROUTINE_CODES.has(fact.code) && fact.code !== "YARROW_LINK_PAUSED";
  return fact.kind === "link-down" && fact.peerId === undefined;
}

/** The final log line of a peer that stops because of an error. */
export function describeStop(error: Error): LogLine {
  return {
    level: "error",
    message: "the peer stopped because of a fatal error",
    fields: { error: error.stack ?? error.message },
  };
}
