/** Limits and intervals of the relay. The defaults suit unmodified providers. */
import { PRESENCE_STATES_MAX, assert } from "@yarrow/protocol";

export interface RelayConfig {
  /** Longest time without a frame to a session. Providers disconnect from a server that is silent for 30 s. */
  readonly keepAliveMs: number;
  /**
   * Minimum interval, per session, between answers to SyncStep1, between requests for missing updates, and between
   * answers to awareness queries.
   */
  readonly askIntervalMs: number;
  /** Messages in one WebSocket frame. Providers send one. */
  readonly messagesPerFrameMax: number;
  /** Time that a client's messages are buffered while the peer waits for its SyncStep1. */
  readonly earlyMs: number;
  /** Total bytes buffered for clients that have not sent SyncStep1. Beyond this, they attach without one. */
  readonly earlyBytesMax: number;
  /** Bytes of updates held for a session while its SyncStep2 is encoded. Beyond this, it is closed with 1013. */
  readonly heldBytesMax: number;

  /**
   * With more sessions than this in a document, edits are committed and sent together, at intervals of a millisecond per
   * 20 sessions. Higher: more processor time for such documents. Lower: their keystrokes wait a little.
   */
  readonly editsCrowd: number;
  /** The longest of those intervals. */
  readonly editsIntervalMsMax: number;

  /** The shortest time between two pings that a stock provider gets ahead of changes. */
  readonly probeIntervalMs: number;
  /** The pings of one document. In a crowd, each provider gets them less often. */
  readonly probesPerSecond: number;

  /** Minimum interval, per document, between requests for the whole state of sessions that a rule has refused. */
  readonly refusedTurnMs: number;
  /** After this many such requests without an edit of its own, a refused session counts as idle. */
  readonly refusedTriesMax: number;
  /** Time after a change of its document at which an idle refused session is asked again. */
  readonly refusedIdleMs: number;

  /** Time after which a congested session that reads almost nothing is closed with 1013. */
  readonly congestedMs: number;
  /**
   * A slow reader gets one more second for each of these bytes in its SyncStep2, so that a large document can load over
   * a slow connection.
   */
  readonly drainBytesPerSecond: number;
  /** Congestion shorter than this does not count towards `congestionsMax`. */
  readonly congestionForgivenMs: number;
  /** Times that a session may fall behind within `congestionWindowMs`. Beyond this, it is closed with 1013. */
  readonly congestionsMax: number;
  /** The window in which `congestionsMax` is counted. */
  readonly congestionWindowMs: number;

  /** Time that a client waits for a peer that is not ready before it is closed with 1013. */
  readonly waitMs: number;

  /** Sessions that begin their first sync in one step. Higher: longer pauses when many connect at once. */
  readonly admissionsPerStepMax: number;
  /** After this many bytes of large SyncStep2 messages in one step, further ones wait. Higher: longer pauses. */
  readonly answerBytesPerStep: number;
  /** Before it sends a stock provider a SyncStep2 of this size, the peer measures the line, which costs a round trip. */
  readonly longAnswerBytes: number;
  /** A SyncStep2 that would take longer than this is sent in parts. Providers disconnect after 30 s without a message. */
  readonly answerWholeMs: number;
  /** The time that each of those parts should take. */
  readonly answerPartMs: number;

  /** Time that a rejection is remembered. A repeat for the same address and document within it is parked (delayed). */
  readonly denialMs: number;
  /** Rejections remembered. Beyond this, the oldest is forgotten. */
  readonly denialsMax: number;
  /** Time that a parked session stays open. It must be below the 30 s after which providers leave a silent server. */
  readonly parkMs: number;
  /** Concurrently parked sessions. Beyond this, a repeated rejection closes immediately. */
  readonly parkedMax: number;

  /**
   * Time after which an awareness state expires unless renewed. Clients renew every 15 s and expire states after 30 s.
   */
  readonly presenceMs: number;
  /** Age at which a client is prompted to renew its state. Browsers run a hidden tab's timers only once a minute. */
  readonly presencePromptMs: number;
  /** Interval at which local awareness states are announced again, so that other peers keep them. */
  readonly presenceRenewalMs: number;
  /** Time that awareness states are kept after a connection breaks, so that the tab can reconnect. */
  readonly presenceGraceMs: number;
  /** Time that the clock of a removed awareness state is remembered, so that a late message cannot restore it. */
  readonly presenceRemovedMs: number;
  /** Awareness states and remembered clocks per document. Also the limit for one frame. */
  readonly presenceStatesMax: number;
  /** Client ids per session. A session has its own, and sometimes that of another tab in the same browser. */
  readonly presencePerSessionMax: number;
  /** Size of one awareness state as UTF-8 JSON. A client with a larger one is shown with its last state that fit. */
  readonly presenceStateBytesMax: number;
  /** Nesting depth of an awareness state. A deeper one counts as too large. */
  readonly presenceDepthMax: number;
  /**
   * With more clients than this in a document, only each client's newest awareness state is sent, at intervals of a
   * millisecond per client. Joins and departures never wait.
   */
  readonly presenceCrowd: number;
  /** The longest of those intervals. */
  readonly presenceIntervalMsMax: number;
  /** Awareness sent to all sessions of a crowded document per second. Beyond this, its clients take turns. */
  readonly presenceBytesPerSecond: number;
  /** Highest awareness clock. Without this limit, one message could set a clock that its client can never exceed. */
  readonly presenceClockMax: number;
  /** Minimum interval between reports of an oversized awareness state, per document. */
  readonly cutToldMs: number;
  /** Estimated memory for the awareness of one document. States that would exceed it are not shown. */
  readonly presenceDocumentBytesMax: number;
  /** Estimated memory for the awareness of all documents. */
  readonly presenceBytesMax: number;
}

const MIB = 1024 * 1024;

export const RELAY_DEFAULTS: RelayConfig = {
  keepAliveMs: 18_000,
  askIntervalMs: 1_000,
  messagesPerFrameMax: 256,
  earlyMs: 1_000,
  earlyBytesMax: 8 * MIB,
  heldBytesMax: 8 * MIB,

  editsCrowd: 200,
  editsIntervalMsMax: 40,

  probeIntervalMs: 1_000,
  probesPerSecond: 4,

  refusedTurnMs: 100,
  refusedTriesMax: 5,
  refusedIdleMs: 10_000,

  congestedMs: 30_000,
  drainBytesPerSecond: 256 * 1024,
  congestionForgivenMs: 2_000,
  congestionsMax: 3,
  congestionWindowMs: 60_000,

  waitMs: 5_000,
  admissionsPerStepMax: 64,
  answerBytesPerStep: 2 * MIB,
  longAnswerBytes: 128 * 1024,
  answerWholeMs: 15_000,
  answerPartMs: 8_000,

  denialMs: 60_000,
  denialsMax: 10_000,
  parkMs: 25_000,
  parkedMax: 1_000,

  presenceMs: 30_000,
  presencePromptMs: 20_000,
  presenceRenewalMs: 10_000,
  presenceGraceMs: 5_000,
  presenceRemovedMs: 60_000,
  presenceStatesMax: PRESENCE_STATES_MAX,
  presencePerSessionMax: 32,
  presenceStateBytesMax: 64 * 1024,
  presenceDepthMax: 64,
  presenceCrowd: 16,
  presenceIntervalMsMax: 100,
  presenceBytesPerSecond: 32 * MIB,
  presenceClockMax: 2 ** 31,
  cutToldMs: 60_000,
  presenceDocumentBytesMax: 8 * MIB,
  presenceBytesMax: 64 * MIB,
};

/** Applies the defaults and checks that the values are consistent. */
export function createRelayConfig(overrides: Partial<RelayConfig> = {}): RelayConfig {
  const config = { ...RELAY_DEFAULTS, ...overrides };
  for (const [name, value] of Object.entries(config)) {
    assert(Number.isFinite(value) && value >= 0, `config ${name} must be a number of at least 0, not ${value}`);
  }
  assert(config.keepAliveMs >= 2 && config.keepAliveMs < 30_000, "keepAliveMs must be below the provider's 30 s");
  assert(config.parkMs < 30_000, "parkMs must be below the provider's 30 s");
  assert(config.presenceRenewalMs < config.presenceMs, "presenceRenewalMs must be below presenceMs");
  assert(config.presenceRemovedMs >= config.presenceMs, "presenceRemovedMs must be at least presenceMs");
  assert(config.drainBytesPerSecond > 0, "drainBytesPerSecond must be above 0");
  return config;
}
