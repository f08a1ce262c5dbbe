/**
 * The replica's limits and intervals. The defaults suit a handful of peers on a LAN or WAN. Each comment says what gets
 * worse when the value changes. `createConfig` validates them together at startup.
 */
import { assert, NODES_PER_MESSAGE_MAX } from "@yarrow/protocol";

/** The limits that a program can set through the option `limits` of `createPeer`. */
export interface EngineLimits {
  /** Size of the in-memory cache of document metadata. Lower: more reads from disk. Higher: more memory. */
  readonly entryCacheBytesMax: number;
  /**
   * Size of the cache of encoded documents, shared by clients that open the same version. Lower: documents are encoded
   * more often.
   */
  readonly answerCacheBytesMax: number;
  /** Bytes in the send queues of all links. Beyond this, each gets an equal share, and larger transfers are retried. */
  readonly sendQueuesBytesMax: number;
  /** Concurrent peer links. Further ones are rejected with YARROW_LINK_LIMIT. */
  readonly linksMax: number;
  /** Interval of the keep-alive pings on a link, which also measure its round-trip time. */
  readonly pingIntervalMs: number;
  /**
   * A link that receives no byte for this long is closed; a long round trip extends it up to fourfold. Must exceed twice
   * `pingIntervalMs`. Higher: dead links are detected later.
   */
  readonly linkSilentMs: number;
  /**
   * Interval of the one exchange on an idle metered link. Lower: more traffic. Higher: proxies and NAT routers close the
   * connection as idle.
   */
  readonly meteredIdleMs: number;
  /** The longest wait for the other peer's handshake. Lower: peers on slow networks cannot link. */
  readonly helloTimeoutMs: number;
  /** The longest pause between two attempts to dial an address. Higher: recovery takes longer. */
  readonly redialMaxMs: number;
  /** With catch-up, how long a peer that has data waits for the configured peers before it reports ready anyway. */
  readonly catchUpMs: number;
}

export interface ReplicaConfig extends EngineLimits {
  /**
   * Bytes of pending updates per document, which wait for missing earlier updates. Lower: clients with gaps are
   * disconnected sooner. Higher: each broken client takes more memory and disk.
   */
  readonly pendingBytesMax: number;
  /**
   * How long an update stays pending before other peers are asked for its dependencies. Lower: more anti-entropy rounds
   * for updates that are only late. Higher: gaps last longer.
   */
  readonly pendingRepairMs: number;
  /** How long an unused document stays in that cache. Lower: more reads from disk. Higher: more memory. */
  readonly entryIdleMs: number;
  /** How long an unused encoded document stays cached. Lower: documents are encoded more often. */
  readonly answerIdleMs: number;
  /**
   * Largest merge that runs on the event loop instead of in a worker. Higher: longer event loop pauses. Lower: more
   * work crosses threads.
   */
  readonly inlineWorkBytes: number;
  /**
   * Largest document that is concatenated on the event loop, or compacted there if it is text without deletions.
   * Higher: longer event loop pauses. Lower: opening a large document waits for a worker.
   */
  readonly inlineJoinBytes: number;
  /**
   * Concurrent worker jobs. Further jobs are queued. Higher: more memory at once. Lower: opening large documents
   * queues.
   */
  readonly workInFlightMax: number;
  /**
   * A lattice checkpoint is written when the rows since the last one exceed this size, or the lattice's own size if
   * that is larger. Lower: more writing. Higher: a slower first open.
   */
  readonly checkpointBytes: number;
  /**
   * A document is compacted when the rows after its snapshot exceed both this size and half the snapshot's size. Each
   * peer adds up to 50 % at random, so that peers do not compact at the same moment. Lower: more compaction. Higher:
   * documents open more slowly.
   */
  readonly compactTailBytes: number;
  /**
   * How long log rows and deleted documents are kept, in ms. The store grows with it. The change feed and deleted
   * content reach back this far.
   */
  readonly historyMs: number;
  /**
   * With 1, documents keep deleted content permanently and send it to clients, for versions made with `Y.snapshot`.
   * With 0, it is never sent to new readers, and compaction removes it.
   */
  readonly keepDeleted: number;
  /** How often expired history is removed. Higher: disk space is freed later. */
  readonly sweepIntervalMs: number;
  /**
   * How often every document is read and checked for damage. Higher: damage to unused documents is found later. Lower:
   * more reading.
   */
  readonly scrubIntervalMs: number;
  /** Documents whose expired history is removed per sweep. Lower: disk space is freed later. Higher: longer pauses. */
  readonly sweepDocumentsMax: number;

  /** Reconnect backoff for an address, doubling from this to `redialMaxMs`. Higher: recovery takes longer. */
  readonly redialMinMs: number;
  /**
   * Remembered peers, of which half may be absent. Above that, short-lived peers of the network with the most absent
   * ones are dropped. Peers at configured addresses are never dropped.
   */
  readonly addressesMax: number;
  /** How often peers in a full mesh exchange their address lists. Higher: new peers are found later. */
  readonly addressExchangeMs: number;

  /**
   * Largest cluster that forms a full mesh. In larger ones each peer links to only a few others. Must exceed
   * `activeViewMax`. Higher: links, heartbeats and digests grow quadratically.
   */
  readonly meshPeersMax: number;
  /**
   * Links to writers that each peer keeps in a large cluster (the active view). Lower: the cluster partitions more
   * easily when many peers fail. Higher: more duplicate traffic.
   */
  readonly activeViewMax: number;
  /**
   * Spare peers that each peer remembers in a large cluster, to replace lost links (the passive view). Lower: fewer
   * replacements.
   */
  readonly passiveViewMax: number;
  /** How often a peer in a large cluster swaps some known addresses with another. Higher: views become stale. */
  readonly shuffleMs: number;
  /**
   * A peer counts as gone when no other peer has reported a link to it for this long. Must be at least three times
   * `shuffleMs`. Lower: the cluster may flap between full mesh and partial views.
   */
  readonly memberHorizonMs: number;
  /**
   * How often to redial a peer that seems gone, or a configured address that no other peer reports. Higher: partitions
   * heal later.
   */
  readonly probeMs: number;
  /**
   * How often one link is replaced by a link to another peer, so that separate parts of a cluster merge. It also caps
   * the wait before a configured address is checked again. Higher: partitions heal later.
   */
  readonly refreshMs: number;

  /** How long after the last change the root digest is sent to other peers. */
  readonly digestSettleMs: number;
  /** Longest interval between root digests. Higher: lost updates are noticed later. Lower: more messages. */
  readonly digestIntervalMs: number;
  /**
   * Shortest interval between the heartbeats that follow a writer's changes. Higher: a busy follower's lag is less
   * precise, by the same amount. Lower: more messages to each follower. Heartbeats write nothing to disk.
   */
  readonly beatIntervalMs: number;
  /** Shortest interval between a follower's lag reports. Higher: a writer's `status` shows the lag later. */
  readonly lagReportMs: number;
  /**
   * How long a repaired peer waits for a link to a synced peer before it serves the data that it has. A new peer only
   * warns after this time.
   */
  readonly fillAloneMs: number;
  /** How long the sync of a repaired peer may stall before it serves. Lower: clients may see empty documents. */
  readonly fillStuckMs: number;
  /** How long an embedded call waits for an initial sync that makes no progress. It then fails with YARROW_TIMEOUT. */
  readonly fillCallMs: number;
  /** Concurrent waits for a consistency token or a lag bound. Further ones fail with YARROW_TIMEOUT. */
  readonly waitsMax: number;
  /**
   * Concurrent anti-entropy rounds, not counting those that wait for the network. Higher: more memory and processor
   * time while many links catch up.
   */
  readonly roundsAtOnceMax: number;
  /**
   * An anti-entropy round is aborted if it gets no answer for this long, and its link has stopped moving data. Lower:
   * rounds with a busy peer start over.
   */
  readonly roundTimeoutMs: number;
  /** Backoff after a round without progress, doubling from the minimum to the maximum. */
  readonly roundBackoffMinMs: number;
  readonly roundBackoffMaxMs: number;
  /** Consecutive rounds without progress before an error is reported. */
  readonly stuckRoundsAlarm: number;
  /** A document changed this recently counts as busy, and anti-entropy skips it. */
  readonly busyMs: number;
  /** Consecutive rounds that may skip busy documents. Live push is expected to deliver their changes meanwhile. */
  readonly busySkipsMax: number;
  /** Set tree nodes requested per message. Fewer: more round trips. */
  readonly nodesPerAskMax: number;
  /** An almost empty key range is streamed instead of compared if it should contain at least this many documents. */
  readonly sliceDocumentsMin: number;
  /**
   * A key range that should contain more documents than this is streamed in smaller slices, which several links can
   * share. Smaller: more round trips during initial sync. Larger: fewer links share the work, and more is compared
   * after an interruption.
   */
  readonly sliceDocumentsMax: number;
  /** Leaves of the set tree split above this many documents. More: larger rows. Fewer: a deeper tree. */
  readonly leafDocumentsMax: number;
  /** Repaired content larger than this is announced with a digest instead of being pushed to other peers. */
  readonly repairPushBytesMax: number;

  /**
   * How many gossip origins' message ids are remembered, and for how long after their last message. Fewer: more
   * duplicates.
   */
  readonly originsMax: number;
  readonly originIdleMs: number;
  /**
   * Out-of-order message ids remembered per origin. Fewer: more duplicates when messages are reordered, and more left
   * to anti-entropy after an outage.
   */
  readonly seenWindowMax: number;
  /**
   * How often broadcasts are announced on links that do not carry them. A few broadcasts gather for up to five times
   * as long, within 500 ms. Higher: fewer messages, but lost broadcasts are repaired later.
   */
  readonly haveIntervalMs: number;
  /**
   * How long to wait for an announced broadcast before requesting it. The wait is at least three round trips of the
   * announcing link.
   */
  readonly graftWaitMs: number;
  /**
   * Requests for a missing broadcast, at intervals of half that wait, before it is left to anti-entropy. A shorter wait
   * requests content that is already in transit. More requests delay the fallback.
   */
  readonly graftsMax: number;
  /**
   * Shortest interval between prunes of one link for one origin. Lower: more messages when links are equally fast.
   * Higher: duplicates last longer.
   */
  readonly pruneIntervalMs: number;
  /** Missing broadcasts tracked at once. Further ones are left to anti-entropy. */
  readonly wantedMax: number;
  /**
   * How long, and up to how many bytes, broadcasts are cached for peers that request them. Less: anti-entropy delivers
   * them instead, later.
   */
  readonly payloadsMs: number;
  readonly payloadsBytesMax: number;
  /**
   * Shortest interval between announcements of which documents are open here. The first change is announced
   * immediately. Higher: cursors appear later under load.
   */
  readonly interestMs: number;
  /** How soon open documents are announced again after a link closes. */
  readonly interestHealMs: number;
  /** Longest interval between announcements of open documents. Higher: awareness routes recover later. */
  readonly interestRenewalMs: number;
  /**
   * A process that announces nothing for this long is assumed to have no documents open. Must exceed twice
   * `interestRenewalMs`. Higher: awareness is sent towards dead peers for longer.
   */
  readonly interestIdleMs: number;
  /** Processes whose open documents are tracked. Above the limit, all awareness is sent to every peer. */
  readonly interestOriginsMax: number;
  /**
   * Open documents tracked across all processes. A process that exceeds the limit is treated as having every document
   * open.
   */
  readonly interestKeysMax: number;
  /**
   * How long a follower waits for a reader's content to arrive from upstream before it rejects that content as a write.
   * Lower: a browser that comes from a more recent peer is closed with 4403. Higher: a user who edited offline learns
   * later.
   */
  readonly readerPatienceMs: number;
  /**
   * How long a demoted writer waits on a link on which its writes make no progress. Lower: a short stall leaves them
   * only on that peer. Higher: such a link keeps the writer role for longer.
   */
  readonly roleDrainMs: number;
  /** Concurrent requests that wait for copies. Further `saved({ copies })` calls fail. */
  readonly copyRequestsMax: number;
  /** Bytes of one session's edits that may wait for copies. Above the limit the session is closed with 1013. */
  readonly copiesHeldBytesMax: number;
  /** Bytes of all sessions' edits that may wait for copies. */
  readonly copiesHeldTotalBytesMax: number;
  /** Documents with edits that wait for copies. Above the limit a session is closed with 1013, or the peer degrades. */
  readonly copiesDocumentsMax: number;
  /**
   * Outstanding copy queries per document. Further edits are combined into one query. Lower: later acknowledgements on
   * high-latency links. Higher: more messages.
   */
  readonly copiesQuestionsMax: number;
}

const MIB = 1024 * 1024;

export const REPLICA_DEFAULTS: ReplicaConfig = {
  pendingBytesMax: 1 * MIB,
  pendingRepairMs: 150,
  entryCacheBytesMax: 64 * MIB,
  entryIdleMs: 20_000,
  answerCacheBytesMax: 32 * MIB,
  answerIdleMs: 10_000,
  inlineWorkBytes: 64 * 1024,
  inlineJoinBytes: 512 * 1024,
  workInFlightMax: 4,
  checkpointBytes: 4 * 1024,
  compactTailBytes: 64 * 1024,
  historyMs: 24 * 60 * 60 * 1000,
  keepDeleted: 0,
  sweepIntervalMs: 60_000,
  scrubIntervalMs: 24 * 60 * 60 * 1000,
  sweepDocumentsMax: 100,

  pingIntervalMs: 5_000,
  linkSilentMs: 15_000,
  meteredIdleMs: 50_000,
  helloTimeoutMs: 60_000,
  linksMax: 1_024,
  sendQueuesBytesMax: 256 * MIB,
  redialMinMs: 250,
  redialMaxMs: 15_000,
  addressesMax: 256,
  addressExchangeMs: 30_000,

  meshPeersMax: 12,
  activeViewMax: 6,
  passiveViewMax: 36,
  shuffleMs: 30_000,
  memberHorizonMs: 180_000,
  probeMs: 30_000,
  refreshMs: 300_000,

  digestSettleMs: 1_000,
  digestIntervalMs: 15_000,
  beatIntervalMs: 30,
  lagReportMs: 1_000,
  fillAloneMs: 10_000,
  fillStuckMs: 60_000,
  fillCallMs: 30_000,
  catchUpMs: 30_000,
  waitsMax: 10_000,
  roundsAtOnceMax: 2,
  roundTimeoutMs: 30_000,
  roundBackoffMinMs: 200,
  roundBackoffMaxMs: 15_000,
  stuckRoundsAlarm: 5,
  busyMs: 2_000,
  busySkipsMax: 2,
  nodesPerAskMax: 256,
  sliceDocumentsMin: 256,
  sliceDocumentsMax: 4_096,
  leafDocumentsMax: 32,
  repairPushBytesMax: 256 * 1024,

  originsMax: 1_024,
  originIdleMs: 60 * 60 * 1000,
  seenWindowMax: 1_024,
  haveIntervalMs: 100,
  graftWaitMs: 250,
  graftsMax: 8,
  pruneIntervalMs: 5_000,
  wantedMax: 4_096,
  payloadsMs: 30_000,
  payloadsBytesMax: 16 * MIB,
  interestMs: 250,
  interestHealMs: 1_000,
  interestRenewalMs: 15_000,
  interestIdleMs: 45_000,
  interestOriginsMax: 1_024,
  interestKeysMax: 262_144,
  readerPatienceMs: 5_000,
  roleDrainMs: 10_000,
  copyRequestsMax: 10_000,
  copiesHeldBytesMax: 8 * MIB,
  copiesHeldTotalBytesMax: 256 * MIB,
  copiesDocumentsMax: 10_000,
  copiesQuestionsMax: 64,
};

/** Upper bound for `addressesMax`, because all addresses are scanned whenever peers are counted. */
const ADDRESSES_KNOWN_MAX = 1024;

/** At 0, these counts would allow no work, and these intervals would starve all other work. */
const AT_LEAST_ONE = [
  "workInFlightMax",
  "roundsAtOnceMax",
  "linksMax",
  "sendQueuesBytesMax",
  "nodesPerAskMax",
  "sliceDocumentsMin",
  "sweepDocumentsMax",
  "sweepIntervalMs",
  "scrubIntervalMs",
  "digestIntervalMs",
  "beatIntervalMs",
  "addressExchangeMs",
  "activeViewMax",
  "passiveViewMax",
  "shuffleMs",
  "probeMs",
  "refreshMs",
  "pingIntervalMs",
  "meteredIdleMs",
  "roundTimeoutMs",
  "copiesQuestionsMax",
  "haveIntervalMs",
  "graftWaitMs",
  "payloadsMs",
  "interestRenewalMs",
] as const satisfies readonly (keyof ReplicaConfig)[];

/** Fills in defaults and checks that the values agree with each other. */
export function createConfig(overrides: Partial<ReplicaConfig> = {}): ReplicaConfig {
  const config = { ...REPLICA_DEFAULTS, ...overrides };
  for (const [name, value] of Object.entries(config)) {
    assert(Number.isFinite(value) && value >= 0, `config ${name} must be a number of at least 0, not ${value}`);
  }
  assert(config.linkSilentMs > 2 * config.pingIntervalMs, "linkSilentMs must exceed twice pingIntervalMs");
  assert(config.meshPeersMax > config.activeViewMax, "meshPeersMax must exceed activeViewMax");
  assert(config.memberHorizonMs >= 3 * config.shuffleMs, "memberHorizonMs must be at least three times shuffleMs");
  assert(config.redialMaxMs >= config.redialMinMs, "redialMaxMs must be at least redialMinMs");
  assert(config.roundBackoffMaxMs >= config.roundBackoffMinMs, "roundBackoffMaxMs must be at least roundBackoffMinMs");
  assert(config.sliceDocumentsMax >= config.sliceDocumentsMin, "sliceDocumentsMax must be at least sliceDocumentsMin");
  assert(config.interestIdleMs > 2 * config.interestRenewalMs, "interestIdleMs must exceed twice interestRenewalMs");
  assert(config.leafDocumentsMax >= 2, "leafDocumentsMax must be at least 2");
  for (const name of AT_LEAST_ONE) assert(config[name] >= 1, `config ${name} must be at least 1, not ${config[name]}`);
  assert(config.nodesPerAskMax <= NODES_PER_MESSAGE_MAX, `nodesPerAskMax must be at most ${NODES_PER_MESSAGE_MAX}`);
  assert(config.addressesMax <= ADDRESSES_KNOWN_MAX, `addressesMax must be at most ${ADDRESSES_KNOWN_MAX}`);
  return config;
}
