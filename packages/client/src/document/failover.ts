/**
 * The state machine of one document's connection. It chooses the peer, backs off, detects a peer that hangs, and returns
 * to a more preferred peer. It takes events and returns effects, which `provider-driver.ts` performs in order.
 *
 *   loading ──start──▶ waiting ──due──▶ authenticating ──token──▶ opening ──synced──▶ synced
 *                         ▲                                          └────────┬─────────┘
 *                         ├───────────────────── temporary ◀────────────── closed
 *                         ├── renamed, pending ── locating ◀── 4404 ──────────┤
 *                         └────────── later ───── refused ◀── other 44xx ─────┘
 *   locating ──deleted──▶ ended        any ──pause──▶ paused ──resume──▶ waiting        any ──stop──▶ ended
 *
 * Invariants
 *
 * 1. A channel is opened only on the way from `authenticating` to `opening`: after the offline copy has had its time to
 *    load, and with a token. Calls of the application cannot skip a state.
 * 2. At most one attempt is under way. The effect `drop` ends it, and none of its events arrives afterwards. Only a
 *    connection that was too slow to open goes on, and may bring `reached`.
 * 3. Backoff is reset by useful work, not by an open socket. A peer with a full disk syncs and then rejects each edit.
 * 4. Silence is counted in ticks, not read from a clock, so a suspended or busy page does not blame its peer.
 * 5. Only a rejection of the document's own name or content is final. Any other refusal is retried at long intervals.
 * 6. A document counts as deleted only when a peer says that it has no new name, or cannot ever say. If that peer has
 *    not taken its unsaved edits, the other peers get a turn first.
 */
import type { ClientError, Connection } from "../base/api.ts";
import { clientError } from "../base/store.ts";
import { backoffMs } from "../net/peers.ts";
import { CLOSE_DELETED, CLOSE_DENIED, CLOSE_REOPEN, CLOSE_TOKEN_EXPIRED, CLOSE_WRONG_SPACE } from "../wire/codes.ts";
import {
  BUSY_TICKS,
  IDLE_TICKS,
  REFUSED_TICKS_MAX,
  RENAME_TRIES,
  RETURN_TICKS,
  RETURN_TICKS_MAX,
  TICK_MS,
  TIMEOUT_REQUESTS,
  TIMEOUT_TICKS,
} from "../wire/limits.ts";
import { CLOSE_OTHER_SPACE } from "../wire/multiplexer.ts";

/** What became of a document. `rejected` is a failed lookup that would probably fail again. */
export type Location = { readonly to: string } | "deleted" | "pending" | "rejected";

export type FailoverEvent =
  /** The offline copy is loaded, or has taken too long. */
  | { readonly type: "start" }
  /** The application has called the provider's `disconnect` or `connect`. */
  | { readonly type: "pause" | "resume" }
  /** The token, the name or the content has changed, so the current attempt is out of date. */
  | { readonly type: "restart" }
  /** The network or the foreground is back. */
  | { readonly type: "online" }
  | { readonly type: "stop" }
  /** Sent every `TICK_MS`. `isWaiting`: edits are waiting for a peer's acknowledgement. `requestMs`: see `Transport`. */
  | { readonly type: "tick"; readonly isWaiting: boolean; readonly requestMs?: number | undefined }
  /** The delay of `wait` is over. */
  | { readonly type: "due" }
  | { readonly type: "token"; readonly error?: ClientError }
  /** The peer has sent a message, or has completed the first sync. */
  | { readonly type: "heard" | "synced" }
  /** The peer has acknowledged an edit, or has synced and has none to acknowledge. */
  | { readonly type: "worked" }
  /** `wasTokenOld`: a rejected token had been used before, so a new one may be accepted. */
  | { readonly type: "closed"; readonly code: number; readonly reason?: string; readonly wasTokenOld?: boolean }
  /** `hasEdits`: the document has edits that no peer has taken. */
  | { readonly type: "located"; readonly location: Location; readonly hasEdits: boolean }
  /** The peer of a `check` has started to sync. */
  | { readonly type: "checked"; readonly peer: number }
  /** The connection of an attempt that timed out has opened, and no later attempt has got that far. */
  | { readonly type: "reached"; readonly peer: number };

export type FailoverEffect =
  /** Cancels the timer, the token request, the lookup and the check, and closes the channel. */
  | { readonly type: "drop" }
  | { readonly type: "wait"; readonly delayMs: number }
  | { readonly type: "fetch-token" }
  /** Opens the provider's channel, or one that only checks whether a peer serves the document. */
  | { readonly type: "open" | "check"; readonly peer: number; readonly hasOwnSpace: boolean }
  /** Sends a message that a live peer answers. */
  | { readonly type: "probe" }
  /** Keeps new channels off the shared connection, which may be dead. */
  | { readonly type: "retire" }
  /** Makes new documents start at this peer. */
  | { readonly type: "prefer"; readonly peer: number }
  /** Asks the peer for the document's new name. */
  | { readonly type: "locate" }
  | { readonly type: "follow"; readonly to: string }
  | { readonly type: "report"; readonly connection: Connection; readonly error?: ClientError | undefined };

export interface FailoverOptions {
  readonly urls: readonly string[];
  /** Why the list of peers is invalid. */
  readonly error: ClientError | undefined;
  /** The index of the peer to try first. */
  readonly current: number;
}

type State =
  | { readonly kind: "loading"; isPaused: boolean }
  | { readonly kind: "paused" | "waiting" | "authenticating" | "ended" }
  | Open
  | { readonly kind: "locating"; readonly error: ClientError }
  /** `ticks` is undefined if the refusal is final. */
  | { readonly kind: "refused"; ticks: number | undefined };

interface Open {
  readonly kind: "opening" | "synced";
  silentTicks: number;
  /** Ticks since the silence became too long. */
  probedTicks: number;
  ticksToCheck: number;
}

/** The close codes from 4400 to 4499 that have their own error. The others are `invalid`. */
const REJECTIONS: Readonly<Record<number, ClientError["code"]>> = {
  [CLOSE_DENIED]: "denied",
  4403: "read-only",
  [CLOSE_DELETED]: "deleted",
  4413: "too-large",
};

const DROP = { type: "drop" } as const;

export class Failover {
  readonly #options: FailoverOptions;
  readonly #random: () => number;
  #state: State = { kind: "loading", isPaused: false };
  #peer: number;
  /** The document needs a connection for its own space. */
  #hasOwnSpace = false;
  /** The error that was last reported with a retry. */
  #error: ClientError | undefined;
  /** Attempts since the last useful work, and how many of them timed out. */
  #sinceWork = { failures: 0, timeouts: 0 };
  /** Outcomes since the last sync. `misses` are consecutive peers that do not host the space. */
  #sinceSync = noOutcomes();
  /** Checks of more preferred peers, and how many of them led to a return. */
  readonly #preferred = { checks: 0, returns: 0 };

  constructor(options: FailoverOptions, random: () => number) {
    this.#options = options;
    this.#random = random;
    this.#peer = options.current;
  }

  /** An event that does not apply to the current state is ignored. */
  step(event: FailoverEvent): FailoverEffect[] {
    const state = this.#state;
    if (state.kind === "ended") return [];
    if (event.type === "stop") return this.#enter({ kind: "ended" }, DROP);
    switch (state.kind) {
      case "loading":
        if (event.type === "start") return state.isPaused ? this.#pause() : this.#connect();
        if (event.type === "pause") state.isPaused = true;
        if (event.type === "resume") state.isPaused = false;
        return [];
      case "paused":
        return event.type === "resume" ? this.#connect() : [];
      default:
        if (event.type === "pause") return this.#pause();
        if (event.type === "restart") return this.#connect();
        return this.#stepActive(state, event);
    }
  }

  #stepActive(state: State, event: FailoverEvent): FailoverEffect[] {
    const isOffline = this.#sinceWork.failures >= this.#options.urls.length;
    if (["waiting", "authenticating", "opening"].includes(state.kind)) {
      if (event.type === "online" && isOffline) return this.#retry(this.#error, 0);
      if (event.type === "reached") {
        this.#peer = event.peer;
        return this.#connect(0, this.#error);
      }
    }
    switch (state.kind) {
      case "waiting":
        return event.type === "due" ? this.#authenticate() : [];
      case "authenticating":
        if (event.type !== "token") return [];
        return event.error ? this.#retry(event.error) : this.#enter(this.#open("opening"), this.#channel("open"));
      case "opening":
      case "synced":
        return this.#stepOpen(state, event);
      case "locating":
        return event.type === "located" ? this.#located(event.location, event.hasEdits, state.error) : [];
      case "refused": {
        if (event.type === "resume") return this.#connect();
        if (event.type !== "tick" || state.ticks === undefined) return [];
        const ticksMax = event.isWaiting ? IDLE_TICKS : REFUSED_TICKS_MAX;
        // The document is still reported as refused while it tries again.
        return ++state.ticks > Math.min(BUSY_TICKS * 2 ** this.#sinceSync.refusals, ticksMax)
          ? this.#authenticate()
          : [];
      }
      default:
        return [];
    }
  }

  #stepOpen(state: Open, event: FailoverEvent): FailoverEffect[] {
    switch (event.type) {
      case "heard":
        state.silentTicks = state.probedTicks = 0;
        return [];
      case "online":
        // The connection may have died meanwhile, so the next tick probes it.
        if (state.kind === "synced") state.silentTicks += IDLE_TICKS;
        return [];
      case "synced":
        this.#sinceSync = noOutcomes();
        return this.#enter(this.#open("synced"), { type: "report", connection: "connected" });
      case "worked":
        // Invariant 3. The end of a connection that worked does not count as a failure.
        this.#sinceWork = { failures: -1, timeouts: 0 };
        return [{ type: "prefer", peer: this.#peer }];
      case "tick":
        return [
          ...this.#checkPreferred(state, event.isWaiting),
          ...this.#countSilence(state, event.isWaiting, event.requestMs),
        ];
      case "checked":
        this.#preferred.returns++;
        this.#peer = event.peer;
        return this.#connect();
      case "closed":
        return this.#closed(event.code, event.reason, event.wasTokenOld);
      default:
        return [];
    }
  }

  #checkPreferred(state: Open, isWaiting: boolean): FailoverEffect[] {
    if (state.kind !== "synced" || isWaiting || this.#peer === 0 || --state.ticksToCheck >= 0) return [];
    state.ticksToCheck = this.#ticksToCheck();
    return [this.#channel("check", this.#preferred.checks++ % this.#peer)];
  }

  #countSilence(state: Open, isWaiting: boolean, requestMs = 0): FailoverEffect[] {
    const isSynced = state.kind === "synced";
    if (++state.silentTicks <= (isWaiting || !isSynced ? BUSY_TICKS : IDLE_TICKS)) return [];
    if (++state.probedTicks === 1 && isSynced) return [{ type: "probe" }];
    const rounds = Math.floor(this.#sinceWork.timeouts / this.#options.urls.length);
    if (state.probedTicks <= Math.max(TIMEOUT_TICKS * 2 ** rounds, (TIMEOUT_REQUESTS * requestMs) / TICK_MS)) return [];
    this.#sinceWork.timeouts++;
    return [{ type: "retire" }, ...this.#closed(0, "timeout")];
  }

  #closed(closeCode: number, reason?: string, wasTokenOld = false): FailoverEffect[] {
    if (closeCode === CLOSE_REOPEN) return this.#connect();
    if (closeCode === CLOSE_OTHER_SPACE && !this.#hasOwnSpace) {
      this.#hasOwnSpace = true;
      return this.#connect();
    }
    const { urls } = this.#options;
    const isRejected = closeCode >= 4400 && closeCode < 4500;
    const temporary = closeCode === CLOSE_TOKEN_EXPIRED ? "token" : "unavailable";
    const code = isRejected ? (REJECTIONS[closeCode] ?? "invalid") : temporary;
    const error = clientError(code, `${urls[this.#peer]}: ${reason || code}`);
    // A peer closes a renamed document like a deleted one.
    if (code === "deleted")
      return this.#enter({ kind: "locating", error }, DROP, { type: "locate" }, report("connecting"));
    // An old token may simply be out of date. If a new one fails too, this peer may be unable to check it.
    if (wasTokenOld) return this.#retry(error);
    this.#peer = (this.#peer + 1) % urls.length;
    const isMiss = closeCode === CLOSE_WRONG_SPACE;
    const outcomes = this.#sinceSync;
    outcomes.misses = isMiss ? outcomes.misses + 1 : 0;
    if (!isRejected || code === "read-only" || (isMiss && outcomes.misses < urls.length)) return this.#retry(error);
    outcomes.refusals++;
    // Invariant 5. For example, the token may have been an error page.
    const ticks = isMiss || code === "denied" ? 0 : undefined;
    return this.#enter({ kind: "refused", ticks }, DROP, report("refused", error));
  }

  /** Invariant 6. */
  #located(location: Location, hasEdits: boolean, error: ClientError): FailoverEffect[] {
    const outcomes = this.#sinceSync;
    if (typeof location === "object") return [{ type: "follow", to: location.to }, ...this.#connect()];
    if (location === "pending" || (location === "rejected" && ++outcomes.rejectedLookups < RENAME_TRIES))
      return this.#closed(0, "rename unknown");
    if (hasEdits && ++outcomes.missedHandOvers < this.#options.urls.length) return this.#closed(0, "edits not taken");
    return this.#enter({ kind: "ended" }, report("deleted", error));
  }

  #pause(): FailoverEffect[] {
    return this.#enter({ kind: "paused" }, DROP, report("offline"));
  }

  #retry(error: ClientError | undefined, failures: number = ++this.#sinceWork.failures): FailoverEffect[] {
    return this.#connect(this.#random() * backoffMs(failures, this.#options.urls.length), error);
  }

  #connect(delayMs = 0, error?: ClientError): FailoverEffect[] {
    const { urls, error: invalid } = this.#options;
    if (invalid) return this.#enter({ kind: "refused", ticks: undefined }, report("refused", invalid));
    this.#error = error;
    const connection = this.#sinceWork.failures < urls.length ? "connecting" : "offline";
    return this.#enter({ kind: "waiting" }, DROP, { type: "wait", delayMs }, report(connection, error));
  }

  #authenticate(): FailoverEffect[] {
    return this.#enter({ kind: "authenticating" }, { type: "fetch-token" });
  }

  #enter(state: State, ...effects: FailoverEffect[]): FailoverEffect[] {
    this.#state = state;
    return effects;
  }

  #open(kind: Open["kind"]): Open {
    return { kind, silentTicks: 0, probedTicks: 0, ticksToCheck: this.#ticksToCheck() };
  }

  #channel(type: "open" | "check", peer: number = this.#peer): FailoverEffect {
    return { type, peer, hasOwnSpace: this.#hasOwnSpace };
  }

  #ticksToCheck(): number {
    return (0.5 + this.#random()) * Math.min(RETURN_TICKS * 2 ** this.#preferred.returns, RETURN_TICKS_MAX);
  }
}

function noOutcomes(): Record<"refusals" | "misses" | "rejectedLookups" | "missedHandOvers", number> {
  return { refusals: 0, misses: 0, rejectedLookups: 0, missedHandOvers: 0 };
}

function report(connection: Connection, error?: ClientError): FailoverEffect {
  return { type: "report", connection, error };
}
