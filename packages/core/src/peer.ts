/**
 * The running peer: wires the engine to sockets, the disk and the clock, and manages their lifecycle.
 *
 * An update travels: socket → `Loop.receive` → `relay.step` (which commits) → `perform` → sockets, links, handles.
 *
 * The lifecycle is starting → ready → closing → closed, and any state can lead to failed. Invariants:
 * 1. No connection is accepted before the engine can serve it, or after closing has begun.
 * 2. The store is closed last and only once, so everything committed earlier is on disk.
 */
import { lastErasure, YarrowError } from "@yarrow/protocol";
import type { PeerId, ProcessId, Role } from "@yarrow/protocol";
import { Relay } from "@yarrow/relay";
import { checkName, checkStoredName } from "@yarrow/replica";
import type {
  Compacted,
  Fact,
  QuarantinedDocument,
  Released,
  Replica,
  ReplicaStatus,
  RoleSet,
  SubscriberId,
  Verified,
  VerifyReport,
} from "@yarrow/replica";
import { signInKeysOf } from "./auth/token-authorize.ts";
import type { PeerArchive } from "./archive/peer-archive.ts";
import { Backups } from "./backup/backups.ts";
import { HandOvers } from "./backup/hand-over.ts";
import { Consumers } from "./consumers/consumers.ts";
import { ChangeFeed } from "./documents/change-feed.ts";
import { checkPageLimit, describeDocument, listDocuments } from "./documents/document-detail.ts";
import { LiveDocument } from "./documents/document-handle.ts";
import type { HandleHost } from "./documents/document-handle.ts";
import { checkTimeout, encodeTokenText, waitForToken, waitUntilFresh } from "./documents/fresh-reads.ts";
import { Handles } from "./documents/handles.ts";
import { checkPrincipal } from "./documents/single-edit.ts";
import { countBatch, createCounters } from "./base/counters.ts";
import type { Counters } from "./base/counters.ts";
import { describeStop, FactLog } from "./engine/fact-log.ts";
import { LinkAdmin } from "./engine/link-admin.ts";
import { Loop } from "./engine/loop.ts";
import { PeerListeners } from "./engine/peer-listeners.ts";
import { Features } from "./features.ts";
import { perform } from "./perform.ts";
import type { Targets } from "./perform.ts";
import { Problems } from "./base/problems.ts";
import { Requests } from "./engine/requests.ts";
import { Watchdog } from "./engine/watchdog.ts";
import { WorkerPool } from "./engine/worker-pool.ts";
import { VERSION } from "./base/version.ts";
import { CursorCipher } from "./http/prefix-cursors.ts";
import type { Sources } from "./http/route.ts";
import { LAST_COMPACTION_MS, VERIFY_TIMEOUT_MS } from "./base/limits.ts";
import { shareReplicaBudgets } from "./base/memory-budget.ts";
import { addressesToDial } from "./members/inviter.ts";
import { MemberAdmin } from "./members/member-admin.ts";
import type { CheckedOptions } from "./options.ts";
import type { ArrivalTimes } from "./history/arrival-times.ts";
import type { CompactReport, Peer, PeerEvents, ReleaseReport } from "./api/peer.ts";
import type { DocumentHandle, EraseReport, WaitOptions } from "./api/documents.ts";
import type { LinkStatus, PeerStatus } from "./api/status.ts";
import { Queries } from "./query/queries.ts";
import { BridgeEndpoint } from "./sessions/bridge-endpoint.ts";
import { formatKey } from "./members/credentials.ts";
import type { PeerCredentials } from "./members/credentials.ts";
import { adviceFor } from "./links/link-advice.ts";
import { LinkGuard } from "./links/link-guard.ts";
import { LinkSockets } from "./links/link-sockets.ts";
import { notReady } from "./http/open-routes.ts";
import { ServedNames } from "./base/served-names.ts";
import { createLinkTargets } from "./server/backend.ts";
import { ProcessFrontend } from "./server/frontend.ts";
import type { Frontend } from "./server/frontend.ts";
import type { Hosting, PeerBackend } from "./server/hosting.ts";
import type { Listener } from "./server/listener.ts";
import { createAuthentication } from "./sessions/authentication.ts";
import type { Authentication } from "./sessions/authentication.ts";
import { SessionSockets } from "./sessions/session-sockets.ts";
import type { SessionSocketsOptions } from "./sessions/session-sockets.ts";
import { watchTrust } from "./members/trust-watch.ts";
import { IdleCheckpoint } from "./store/idle-checkpoint.ts";
import { watchDiskSpace } from "./store/disk-space-watch.ts";
import { watchSyncs } from "./store/sync-watch.ts";
import type { SqliteStore } from "./store/sqlite-store.ts";
import { doJob } from "./threads/do-job.ts";
import { importState } from "./documents/import-state.ts";
import { importUpdate } from "./documents/import-update.ts";

export interface PeerParts {
  readonly options: CheckedOptions;
  readonly archive: PeerArchive | undefined;
  readonly store: SqliteStore;
  readonly replica: Replica;
  readonly listener: Listener;
  /** Set if the peer shares its process's endpoints with others. */
  readonly hosting?: Hosting | undefined;
  readonly processId: ProcessId;
  readonly credentials: PeerCredentials;
  /** The URLs that this peer advertises to other peers. */
  readonly addresses: readonly string[];
  readonly clock: () => number;
  readonly times: ArrivalTimes;
  readonly random: () => number;
}

const NO_LOG =
  "yarrow.db was copied from a running or crashed peer without yarrow.db-wal; copy the whole folder, or use a backup";

/** The first protocol version with erasure. Older peers treat an erasure as a deletion. */
const ERASING_PROTOCOL = 4;

type Lifecycle = "starting" | "ready" | "closing" | "closed" | "failed";

export class RunningPeer implements Peer {
  readonly peerId: PeerId;
  readonly processId: ProcessId;
  readonly url: string | undefined;
  readonly history: Peer["history"] = async (name, ...rest) =>
    this.#features.history.history(this.#names.check(name), ...rest);
  readonly revert: Peer["revert"] = async (name, ...rest) =>
    this.#features.history.revert(this.#names.check(name), ...rest);
  readonly search: Peer["search"] = (text, options) => this.#queries.search(text, options);
  readonly copy: Peer["copy"] = async (from, to, options) =>
    this.#features.copier.copy(this.#names.check(from), this.#names.checkTarget(to), options);
  readonly rename: Peer["rename"] = async (from, to, options) =>
    this.#features.copier.rename(this.#names.check(from), this.#names.checkTarget(to), options);
  readonly read: Peer["read"] = async (name, ...rest) => this.#features.content.read(this.#names.check(name), ...rest);
  readonly write: Peer["write"] = async (name, ...rest) =>
    this.#features.content.write(this.#names.check(name), ...rest);
  readonly saveVersion: Peer["saveVersion"] = async (name, ...rest) =>
    this.#features.versions.save(this.#names.check(name), ...rest);
  readonly versions: Peer["versions"] = async (name) => this.#features.versions.list(this.#names.check(name));
  readonly openVersion: Peer["openVersion"] = async (name, ...rest) =>
    this.#features.versions.open(this.#names.check(name), ...rest);
  readonly restoreVersion: Peer["restoreVersion"] = async (name, ...rest) =>
    this.#features.versions.restore(this.#names.check(name), ...rest);
  readonly removeVersion: Peer["removeVersion"] = async (name, ...rest) =>
    this.#features.versions.remove(this.#names.check(name), ...rest);
  readonly authors: Peer["authors"] = async (name, ...rest) =>
    this.#features.versions.authors(this.#names.check(name), ...rest);
  readonly handleUpgrade: Peer["handleUpgrade"] = (...request) => this.#frontend.handleUpgrade(...request);
  readonly broadcastStateless: Peer["broadcastStateless"] = (name, ...rest) =>
    this.#sessions.broadcastStateless(this.#names.check(name), ...rest);
  readonly backup: Peer["backup"] = (...request) => this.#backups.write(...request);
  readonly consume: Peer["consume"] = (...request) => this.#consumers.consume(...request);
  readonly handleRequest: Peer["handleRequest"] = (...request) => this.#frontend.handleRequest(...request);
  readonly fetch: Peer["fetch"] = (request) => this.#frontend.fetch(request);
  readonly #parts: PeerParts;
  readonly #relay: Relay;
  /** The root as of the last disk sync. */
  readonly #root: () => string;
  readonly #loop: Loop;
  readonly #counters: Counters;
  readonly #names: ServedNames;
  readonly #factLog: FactLog;
  readonly #problems: Problems;
  readonly #sessions: SessionSockets;
  /** Undefined if authentication is off. */
  readonly #authentication: Authentication | undefined;
  readonly #links: LinkSockets;
  readonly #linkAdmin: LinkAdmin;
  readonly #bridge: BridgeEndpoint;
  readonly #handles = new Handles();
  readonly #requests: Requests;
  readonly #handleHost: HandleHost;
  readonly #feed: ChangeFeed;
  readonly #consumers: Consumers;
  readonly #pool: WorkerPool;
  readonly #queries: Queries;
  readonly #targets: Targets;
  readonly #listeners: PeerListeners;
  readonly #watches: (() => void)[];
  readonly #idle: IdleCheckpoint;
  readonly #backups: Backups;
  readonly #features: Features;
  readonly #members: MemberAdmin;
  readonly #interface: Sources;
  readonly #frontend: Frontend;
  #lastSubscriber: SubscriberId = 0;
  #lifecycle: Lifecycle = "starting";
  #failure: Error | undefined;
  #storeFull = false;
  #role: Role;
  #lastStatus: ReplicaStatus;
  #closing: Promise<void> | undefined;

  constructor(parts: PeerParts) {
    this.#parts = parts;
    const { listener, options, replica, store, random, clock, hosting } = parts;
    const names = (this.#names = hosting?.names ?? new ServedNames());
    this.peerId = store.readPeerId();
    this.#lastStatus = replica.status(clock());
    this.#role = this.#lastStatus.role;
    this.processId = parts.processId;
    this.url = listener.urlFor(options.tls !== undefined)?.concat(hosting?.path ?? "");
    this.#root = store.syncs.view(() => replica.root());
    this.#relay = new Relay({ replica, random });
    const counters = (this.#counters = hosting?.counters ?? createCounters());
    const watchdog = new Watchdog({ counters, commitMs: () => store.commitMs, log: options.log });
    this.#loop = this.#createLoop(watchdog);
    this.#pool = new WorkerPool(doJob, { early: options.earlyWorker, log: options.log });
    const submit = (event: Parameters<Loop["submit"]>[0]): void => this.#loop.submit(event);
    const receive = (event: Parameters<Loop["submit"]>[0], bytes: number): void => this.#loop.receive(event, bytes);
    this.#sessions = this.#createSessions({ submit, receive, counters });
    this.#bridge = new BridgeEndpoint({ ...options, names, sessions: this.#sessions, submit, role: () => this.#role });
    this.#authentication =
      hosting?.authentication ??
      createAuthentication(options, { sessions: this.#sessions, counters, isKnown: this.#isKnown });
    this.#problems = new Problems(options.log);
    const { authorities } = options;
    const guard = new LinkGuard(options, parts.credentials, this.#problems);
    this.#links = new LinkSockets({ submit, receive, counters, guard, credentials: parts.credentials, authorities });
    this.#linkAdmin = new LinkAdmin(replica, this.#loop);
    this.#requests = new Requests(submit);
    this.#handleHost = this.#createHandleHost();
    this.#targets = this.#createTargets();
    this.#consumers = new Consumers({ ...parts, names, awareness: this.#handleHost, problems: this.#problems });
    this.#feed = new ChangeFeed(store, () => store.syncs.synced(), names);
    this.#queries = new Queries({ ...options, enabled: options.query, peer: this, names, store, counters });
    this.#listeners = new PeerListeners(options.log);
    this.#factLog = new FactLog(options.log, clock);
    if (store.lacksLog) this.#problems.report("edits", NO_LOG);
    this.#idle = new IdleCheckpoint(store, (error) => void this.#fail(error));
    this.#backups = new Backups({ store, options, problems: this.#problems, ended: () => this.#idle.postpone() });
    this.#features = new Features({
      ...parts,
      host: this.#handleHost,
      pool: this.#pool,
      queries: this.#queries,
      problems: this.#problems,
      assertOpen: () => this.#assertOpen(),
      assertMayDelete: this.#bridge.assertMayDelete,
      onFailed: (error) => void this.#fail(error),
    });
    this.#members = this.#createMemberAdmin();
    this.#interface = this.#createInterface();
    const backend = this.#createBackend(guard);
    this.#frontend = hosting?.createFrontend(backend) ?? new ProcessFrontend(parts, backend);
    this.#watches = this.#watch(watchdog);
  }

  get adminUrl(): string | undefined {
    return this.#frontend.adminUrl;
  }

  get metricsUrl(): string | undefined {
    return this.#frontend.metricsUrl;
  }

  get role(): Role {
    return this.#role;
  }

  /** Starts serving. Errors: YARROW_LISTEN_FAILED. Called once, by `createPeer`. */
  async start(): Promise<void> {
    this.#bridge.start();
    await this.#clearHandOvers();
    await this.#frontend.openToOperators();
    this.#backups.start();
    this.#parts.archive?.start(this.#problems);
    this.#queries.start();
    this.#features.start();
    await this.#consumers.start();
    this.#lifecycle = "ready";
    this.#frontend.openToClients();
    await this.#loop.settled();
    if (this.#failure !== undefined) throw this.#failure;
  }

  /** Removes backups that were prepared for download and never fetched. */
  async #clearHandOvers(): Promise<void> {
    await this.#interface.handOvers.clear().catch((error: unknown) => {
      const message = "cannot remove backups that were prepared for download";
      this.#parts.options.log({ level: "warn", message, fields: { detail: String(error) } });
    });
  }

  // Status

  status(): PeerStatus {
    const { replica, options, clock, store } = this.#parts;
    // A closed store cannot be read, so the last status is reused.
    if (!this.#isOver()) this.#lastStatus = replica.status(clock());
    const status = this.#lastStatus;
    const { alive, deleted, pending, quarantined, bytes, logRows } = status.counts;
    return {
      peerId: this.peerId,
      incarnation: this.processId,
      version: VERSION,
      clusterId: status.clusterId,
      publicKey: formatKey(this.#parts.credentials.publicKey),
      role: status.role,
      rememberedRole: status.rememberedRole,
      writers: this.#writers(status),
      upstream: status.upstream,
      state: this.#state(status),
      url: this.url,
      root: this.#root(),
      documents: { alive, deleted, pending, quarantined },
      links: status.links.map(withAdvice),
      gossip: status.gossip,
      membership: status.membership,
      sessions: this.#sessions.size,
      store: { bytes, logRows, synchronous: store.synchronous },
      copies: status.copies,
      query: this.#queries.status,
      lag: status.lag,
      paused: status.paused,
      apart: status.apart,
      filling: status.filling,
      catchingUp: status.catchingUp,
      duplicateIdentity: status.duplicateIdentity,
      merged: status.merged,
      rolledBack: status.rolledBack,
      backup: this.#backups.status,
      archive: this.#parts.archive?.status,
      consumers: this.#consumers.status,
      problems: [...this.#problems.all, ...options.problems()],
      members: this.#members.status,
      addresses: this.#parts.addresses,
      signInKeys: options.authorize && signInKeysOf(options.authorize),
    };
  }

  /** Lists this peer first if it is a writer. */
  #writers({ role, writers }: ReplicaStatus): PeerStatus["writers"] {
    if (role === "follower") return writers;
    return [{ peerId: this.peerId, url: this.#parts.options.advertise?.[0] ?? this.url }, ...writers];
  }

  #state({ clusterId, filling, catchingUp }: ReplicaStatus): PeerStatus["state"] {
    if (this.#lifecycle === "starting") return "starting";
    if (this.#lifecycle !== "ready") return "closing";
    if (clusterId === undefined || filling !== undefined || catchingUp !== undefined) return "joining";
    return this.#parts.store.full ? "read-only" : "ready";
  }

  counters(): Readonly<Counters> {
    return this.#counters;
  }

  // Documents

  async open(name: string, options: Parameters<Peer["open"]>[1] = {}): Promise<DocumentHandle> {
    this.#assertOpen();
    checkName(this.#names.check(name));
    options.signal?.throwIfAborted();
    const handle = new LiveDocument(this.#handleHost, name, { principal: checkPrincipal(options.principal) });
    await handle.opened(options.signal);
    return handle;
  }

  documents(options: Parameters<Peer["documents"]>[0] = {}): ReturnType<Peer["documents"]> {
    this.#assertOpen();
    return this.#names.list(options, checkPageLimit(options.limit), (page) => listDocuments(this.#parts.store, page));
  }

  readonly at: Peer["at"] = (instant) => {
    const past = this.#features.history.at(instant);
    return {
      at: past.at,
      open: async (name, options) => past.open(this.#names.check(name), options),
      documents: async (options = {}) =>
        this.#names.listAsync(options, checkPageLimit(options.limit), (page) => past.documents(page)),
    };
  };

  async show(name: string, options: Parameters<Peer["show"]>[1] = {}): ReturnType<Peer["show"]> {
    this.#assertOpen();
    checkName(this.#names.check(name));
    await this.#synced();
    return describeDocument(this.#parts.replica, this.#pool, name, this.#parts.clock(), options);
  }

  async delete(name: string): Promise<boolean> {
    this.#assertOpen();
    return this.#features.writes.delete(this.#names.check(name));
  }

  async erase(name: string, options: Parameters<Peer["erase"]>[1] = {}): Promise<EraseReport> {
    this.#assertOpen();
    checkName(this.#names.check(name));
    const { hosting } = this.#parts;
    const both = hosting && (await hosting.eraseWithOldCopy(name, options));
    if (both !== undefined) return both;
    const was = await this.#features.erasures.erase(name, options.expects);
    return { was, ...(await this.#finishErasure(name, options)) };
  }

  readonly #finishErasure: PeerBackend["finishErasure"] = async (name, { signal, timeoutMs }) => {
    const wiped = this.#features.erasures.wiped(signal, timeoutMs);
    const [archived] = await Promise.all([this.#features.erasures.unarchive(name, signal), wiped]);
    const { links, archive } = this.status();
    return {
      archive: archived && { url: archive?.url ?? "", ...archived },
      peers: links.map(describeReach),
      backups: this.#backups.holding(name, lastErasure(this.#parts.store.readDocument(name)?.incarnation ?? 0)),
    };
  };

  async importUpdate<Token extends string | void>(...request: Parameters<Peer["importUpdate"]>): Promise<Token> {
    this.#assertOpen();
    this.#names.check(request[0]);
    return (await importUpdate({ handles: this.#handleHost, pool: this.#pool }, ...request)) as Token;
  }

  async importState(...request: Parameters<Peer["importState"]>): ReturnType<Peer["importState"]> {
    this.#assertOpen();
    this.#names.check(request[0]);
    const { store, options } = this.#parts;
    const { assertMayDelete } = this.#bridge;
    return importState({ handles: this.#handleHost, store, policy: options.copies, assertMayDelete }, ...request);
  }

  async seed(...request: Parameters<Peer["seed"]>): Promise<boolean> {
    this.#assertOpen();
    this.#names.check(request[0]);
    return this.#features.seeds.seed(...request);
  }

  cursor(): string {
    this.#assertOpen();
    return this.#feed.cursor();
  }

  changes(options?: Parameters<Peer["changes"]>[0]): ReturnType<Peer["changes"]> {
    this.#assertOpen();
    return this.#feed.changes(options);
  }

  async query(...request: Parameters<Peer["query"]>): ReturnType<Peer["query"]> {
    this.#assertOpen();
    return this.#queries.query(...request);
  }

  rebuildProjection(): void {
    this.#assertOpen();
    this.#queries.rebuild();
  }

  async waitFor(token: string, options?: WaitOptions): Promise<void> {
    this.#assertOpen();
    return waitForToken(this.#requests, token, options);
  }

  async waitUntilFresh(options: WaitOptions & { readonly maxLagMs: number }): Promise<void> {
    this.#assertOpen();
    return waitUntilFresh(this.#requests, options);
  }

  // Administration: verification, links, roles and quarantine

  async verify(options: NonNullable<Parameters<Peer["verify"]>[0]> = {}): Promise<VerifyReport> {
    this.#assertOpen();
    const { deep = false, perDocument, timeoutMs = VERIFY_TIMEOUT_MS, signal } = options;
    checkTimeout(timeoutMs);
    const asked = { type: "verify", deep, perDocument, timeoutMs } as const;
    const { report } = await this.#requests.ask<Verified>((request) => ({ ...asked, request }), { signal });
    return report;
  }

  async compact(): Promise<CompactReport> {
    this.#assertOpen();
    const done = await this.#requests.ask<Compacted>((request) => ({ type: "compact", request }));
    const { documents, bytesBefore, bytesAfter } = done;
    return { documents, bytesBefore, bytesAfter };
  }

  async pauseLinks(paused: boolean, peer?: string): Promise<void> {
    this.#assertOpen();
    return this.#linkAdmin.pause(paused, peer);
  }

  async limitLink(peer: string, bytesPerSecond: number | undefined): Promise<void> {
    this.#assertOpen();
    return this.#linkAdmin.limit(peer, bytesPerSecond);
  }

  async forgetPeer(peer: string): Promise<void> {
    this.#assertOpen();
    return this.#linkAdmin.forget(peer);
  }

  async setRole(role: Role): Promise<void> {
    this.#assertOpen();
    if (role !== "writer" && role !== "follower") {
      throw new YarrowError("YARROW_CONFIG_INVALID", `role must be writer or follower, not "${String(role)}"`);
    }
    const { failure } = await this.#requests.ask<RoleSet>((request) => ({ type: "set-role", request, role }));
    if (failure !== undefined) throw new YarrowError(failure.code, failure.detail);
  }

  quarantined(): QuarantinedDocument[] {
    this.#assertOpen();
    return this.#parts.replica.quarantined(this.#parts.clock());
  }

  async release(name: string): Promise<ReleaseReport> {
    this.#assertOpen();
    checkStoredName(name);
    const { outcome, detail } = await this.#requests.ask<Released>((request) => ({ type: "release", request, name }));
    return { outcome, detail };
  }

  space(name: string): never {
    throw new YarrowError("YARROW_SPACE_UNKNOWN", `this peer hosts no spaces, so it has none named ${name}`);
  }

  async setSpaces(): Promise<void> {
    throw new YarrowError("YARROW_CONFIG_INVALID", "this peer was started without spaces; restart it to add them");
  }

  // Events and shutdown

  async recheck(user?: string): Promise<void> {
    this.#assertOpen();
    await this.#authentication?.grants.recheck(user);
  }

  on<K extends keyof PeerEvents>(event: K, listener: (value: PeerEvents[K]) => void): () => void {
    return this.#listeners.add(event, listener);
  }

  close(): Promise<void> {
    return this.#close("owner");
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.close();
  }

  // Wiring

  /** Starts the background monitors and returns a stop function for each. */
  #watch(watchdog: Watchdog): (() => void)[] {
    const { options, store, hosting } = this.#parts;
    const { trust, log, authorities } = options;
    const auth = { authorities, log, problems: this.#problems, recheck: () => this.recheck() };
    return [
      (hosting ? undefined : this.#authentication?.authorizer.attach(auth)) ?? (() => undefined),
      watchdog.start(),
      shareReplicaBudgets(this.#parts.replica.config, options.config),
      watchTrust(trust, () => this.#loop.submit({ type: "credentials-changed" }), log, this.#problems),
      watchSyncs(store.syncs, this.#problems),
      watchDiskSpace({ store, log, onFailed: (error) => void this.#fail(error) }),
    ];
  }

  #afterBatch(events: number, ms: number): void {
    this.#feed.wake();
    this.#consumers.wake();
    this.#queries.committed();
    this.#parts.archive?.committed(this.#parts.store.lastSequence());
    countBatch(this.#counters, events, ms);
  }

  #observe(fact: Fact): void {
    if (fact.kind === "committed") this.#idle.postpone();
    if (fact.kind === "store-full" || fact.kind === "store-recovered") this.#storeFull = fact.kind === "store-full";
    this.#links.observe(fact);
    this.#queries.observe(fact);
    this.#features.observe(fact);
    this.#members.observe(fact);
    if (fact.kind === "role") this.#role = fact.role;
    this.#factLog.observe(fact);
    this.#listeners.emit("fact", fact);
  }

  #createSessions(engine: Pick<SessionSocketsOptions, "submit" | "receive" | "counters">): SessionSockets {
    return new SessionSockets({
      ...engine,
      nextSubscriber: this.#nextSubscriber,
      sent: (user, bytes) => this.#authentication?.users.sent(user, bytes) ?? true,
      opened: (session) => this.#listeners.emit("session-opened", session),
      tooLarge: ({ name, address }) => {
        const message = "permanently rejected a client that sent a frame larger than the document size limit";
        this.#parts.options.log({ level: "warn", message, fields: { name, address } });
      },
      statelessTooLarge: (name, bytes) => {
        const message = "a stateless message exceeds 1 MiB and was not forwarded to other peers";
        this.#parts.options.log({ level: "warn", message, fields: { name, bytes } });
      },
      settled: () => this.#loop.settled(),
      stateless: (message) => this.#listeners.emit("stateless", message),
      spoke: (session) => this.#bridge.opened(session),
      closed: (session, id, hasSpoken) => {
        this.#authentication?.grants.release(id);
        this.#parts.hosting?.sessionClosed(id);
        if (hasSpoken) this.#bridge.left(session);
        this.#listeners.emit("session-closed", session);
      },
    });
  }

  #createLoop(watchdog: Watchdog): Loop {
    return new Loop({
      engine: this.#relay,
      syncs: this.#parts.store.syncs,
      clock: this.#parts.clock,
      perform: (effect) => perform(effect, this.#targets),
      flush: () => this.#sessions.flush(),
      onBatch: (events, ms) => this.#afterBatch(events, ms),
      watch: (batch) => watchdog.batch(batch),
      onFailed: (error) => void this.#fail(error),
    });
  }

  #createTargets(): Targets {
    return {
      sessions: this.#sessions,
      links: this.#links,
      handles: this.#handles,
      requests: this.#requests,
      pool: this.#pool,
      submit: (event) => this.#loop.submit(event),
      observe: (fact) => this.#observe(fact),
    };
  }

  #createMemberAdmin(): MemberAdmin {
    const { credentials, options, replica, clock } = this.#parts;
    return new MemberAdmin({
      members: credentials.statements,
      settings: options,
      problems: this.#problems,
      hasList: options.trust !== undefined,
      markFolder: () => this.#parts.store.markAccessControlled(),
      clusterId: () => replica.status(clock()).clusterId,
      submit: (event) => this.#loop.submit(event),
    });
  }

  #createBackend(guard: LinkGuard): PeerBackend {
    const { options, credentials, store } = this.#parts;
    const linkTargets = createLinkTargets({ ...this.#parts, guard, links: this.#links });
    return {
      peer: this,
      sources: this.#interface,
      problems: this.#problems,
      authentication: this.#authentication,
      isOpenToPages: this.#parts.store.isOpenToPages,
      sessions: this.#sessions,
      router: undefined,
      linkTargets: () => linkTargets,
      api: () => this.#interface,
      operatorApi: this.#interface,
      bridge: (...request) => this.#bridge.upgrade(...request),
      notReady: (maxLagMs) => notReady(this.status(), maxLagMs),
      writers: () => this.status(),
      isKnown: this.#isKnown,
      firstStored: (prefix) =>
        store.syncs.peek(() => store.listDocuments({ prefix, limit: 1, include: "alive" }))[0]?.name,
      erasures: this.#features.erasures,
      finishErasure: this.#finishErasure,
      namesChanged: () => this.#namesChanged(),
      setPeers: (peers) => {
        guard.setPeers(peers);
        const addresses = addressesToDial({ ...options, peers }, credentials.statements, store);
        this.#loop.submit({ type: "set-peers", peers: addresses });
      },
    };
  }

  readonly #nextSubscriber = (): SubscriberId => this.#parts.hosting?.nextSubscriber() ?? ++this.#lastSubscriber;

  /** This only decides whether a name counts towards a quota, so it need not wait for a disk sync. */
  readonly #isKnown = (name: string): boolean => {
    const { store } = this.#parts;
    return store.syncs.peek(() => store.listDocuments({ prefix: name, limit: 1, include: "all" }))[0]?.name === name;
  };

  #namesChanged(): void {
    const ended = this.#handles.endSome((name) => (this.#names.has(name) ? undefined : this.#names.refusal(name)));
    for (const subscriber of ended) this.#loop.submit({ type: "detach", subscriber });
    this.#bridge.namesChanged();
    this.#feed.namesChanged();
    this.#consumers.namesChanged();
    this.#queries.namesChanged();
  }

  #createInterface(): Sources {
    const { folder, metrics, log } = this.#parts.options;
    return {
      peer: this,
      names: this.#names,
      writes: this.#features.writes,
      copier: this.#features.copier,
      content: this.#features.content,
      synced: () => this.#parts.store.syncs.synced(),
      feed: this.#feed,
      cursors: new CursorCipher(this.#parts.credentials.sign),
      queries: this.#queries,
      metrics,
      log,
      handOvers: new HandOvers(folder),
      members: this.#members,
      probeLinks: () => this.#loop.submit({ type: "probe-links" }),
      consoleUrl: () => this.#frontend.consoleUrl(),
      stop: this.#parts.hosting ? undefined : () => void this.#close("control"),
    };
  }

  #createHandleHost(): HandleHost {
    return {
      requests: this.#requests,
      yjs: this.#parts.options.yjs,
      copiesWanted: this.#parts.options.copies.copies,
      submit: (event) => this.#loop.submit(event),
      settled: () => this.#loop.settled(),
      nextSubscriber: this.#nextSubscriber,
      token: (subscriber, name) => encodeTokenText(this.#parts.replica.token(subscriber, name)),
      refusal: () => this.#parts.replica.refusal(),
      readOnly: () => this.#storeFull || this.#role === "follower",
      register: (handle, subscriber) => this.#handles.register(handle, subscriber),
      unregister: (handle, subscriber) => this.#handles.unregister(handle, subscriber),
      openVirtual: (...line) => this.#sessions.openVirtual(...line),
      onListenerError: (error, where) => this.#listeners.report(error, where),
    };
  }

  // Closing

  #isOver(): boolean {
    return this.#lifecycle === "closed" || this.#lifecycle === "failed";
  }

  #assertOpen(): void {
    if (this.#lifecycle === "closing" || this.#isOver()) throw closedError();
  }

  /** After this, a read does not block on a disk sync. Errors: YARROW_PEER_CLOSED. */
  async #synced(): Promise<void> {
    await this.#parts.store.syncs.synced();
    if (this.#isOver()) throw closedError(this.#failure);
  }

  #close(by: PeerEvents["closed"]): Promise<void> {
    this.#closing ??= this.#shutDown(by);
    return this.#closing;
  }

  async #shutDown(by: PeerEvents["closed"]): Promise<void> {
    if (this.#isOver()) return;
    this.#lifecycle = "closing";
    this.#frontend.stopAccepting();
    this.#bridge.close();
    await this.#consumers.close();
    // Commit and acknowledge pending edits, then close the client sessions. Links close last, so that other peers
    // receive the clients' final edits and awareness removals.
    await this.#loop.settled();
    await this.#sessions.closeAll();
    await this.#loop.settled();
    await this.#features.flush();
    await this.#links.closeAll();
    await this.#loop.settled();
    await this.#compactLongTails();
    await this.#release(closedError());
    if (this.#isOver()) return;
    this.status();
    this.#lifecycle = "closed";
    this.#idle.runNow();
    this.#parts.store.close();
    this.#listeners.emit("closed", by);
  }

  /** Makes the first open after a restart faster. Compaction that does not finish in time is skipped. */
  async #compactLongTails(): Promise<void> {
    const signal = AbortSignal.timeout(LAST_COMPACTION_MS);
    const build = (request: number) => ({ type: "compact", request, onlyLongTails: true }) as const;
    await this.#requests.ask<Compacted>(build, { signal }).catch(() => undefined);
  }

  async #fail(cause: unknown): Promise<void> {
    if (this.#isOver()) return;
    this.#lifecycle = "failed";
    const error = cause instanceof Error ? cause : new Error(String(cause));
    this.#failure = error;
    this.#parts.options.log(describeStop(error));
    this.#frontend.stopAccepting();
    this.#bridge.close();
    this.#sessions.terminateAll();
    this.#links.terminateAll();
    await this.#release(closedError(error));
    // The store itself may have failed. Its commits are on disk even if it cannot close cleanly.
    try {
      this.#parts.store.close();
    } catch {}
    this.#listeners.emit("failed", error);
  }

  /** Releases every resource except the store. */
  async #release(reason: Error): Promise<void> {
    const features = this.#features.close(reason);
    this.#loop.stop();
    this.#sessions.stop();
    for (const stop of this.#watches) stop();
    this.#problems.close();
    this.#idle.stop();
    this.#handles.endAll(reason);
    this.#requests.close(reason);
    this.#feed.close(reason);
    await Promise.all([
      this.#pool.close(),
      this.#consumers.close(),
      features,
      this.#backups.close(reason),
      this.#parts.archive?.close(),
      this.#queries.close(reason),
      this.#frontend.close().then(() => this.#clearHandOvers()),
    ]);
  }
}

/** How an erasure affects the peer at the other end of a link. */
function describeReach({ peerId, url, state, protocol = 0 }: LinkStatus): EraseReport["peers"][number] {
  const isOlder = protocol < ERASING_PROTOCOL;
  return { peerId, url, state: state !== "open" ? "away" : isOlder ? "older" : "told" };
}

function withAdvice(link: ReplicaStatus["links"][number]): LinkStatus {
  const { trouble } = link;
  return trouble === undefined ? link : { ...link, trouble: { ...trouble, hint: adviceFor(trouble.code) } };
}

/** The error for calls on a closed peer. */
function closedError(cause?: unknown): YarrowError {
  return new YarrowError("YARROW_PEER_CLOSED", "the peer is closed", { cause });
}
