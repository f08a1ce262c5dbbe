/**
 * A process that hosts spaces. Each space is an ordinary peer with its own folder, cluster and members. The host owns
 * what they share: the port and its key, authentication, the limits on connections and users, and the counters.
 *
 * 1. A request reaches a peer only through the {@link Directory}, and only after it has been authenticated.
 * 2. The failure of a space ends nothing but that space. The root set holds the data folder's lock, so its failure ends
 *    the host, as it would without spaces.
 */
import { createHash, randomBytes } from "node:crypto";
import { hostname } from "node:os";
import type { PeerId, ProcessId, Role } from "@yarrow/protocol";
import type { ReplicaConfig, SubscriberId } from "@yarrow/replica";
import type { UserLimitOptions } from "../api/auth.ts";
import type { InternalEvents, InternalPeer } from "../api/internal.ts";
import type { PeerEvents } from "../api/peer.ts";
import type { SpaceList } from "../api/spaces.ts";
import type { PeerStatus } from "../api/status.ts";
import type { Subject } from "../auth/revocation-list.ts";
import { signInKeysOf } from "../auth/token-authorize.ts";
import { createCounters } from "../base/monitoring/counters.ts";
import type { Counters } from "../base/monitoring/counters.ts";
import { partsNotHandedOver } from "../base/errors/not-handed-over.ts";
import { hasReplica } from "../backup/restore-target.ts";
import { Problems } from "../base/monitoring/problems.ts";
import type { Problem } from "../base/monitoring/problems.ts";
import { ServedNames } from "../scopes/served-names.ts";
import { spaceFolder, spaceMembersFolder } from "../scopes/space-name.ts";
import type { Authorities } from "../base/network/trusted-authorities.ts";
import { VERSION } from "../base/version.ts";
import type { Delays } from "../base/time/delays.ts";
import { PeerListeners } from "../engine/peer-listeners.ts";
import { formatKey } from "../members/credentials.ts";
import type { PeerCredentials } from "../members/credentials.ts";
import type { LagDemand } from "../engine/lag-meter.ts";
import type { Backend } from "../server/backend.ts";
import { EarlyRequests } from "../server/early-requests.ts";
import { ProcessFrontend } from "../server/frontend.ts";
import type { FrontendParts } from "../server/frontend.ts";
import type { Hosting, PeerBackend } from "../server/hosting.ts";
import { createAuthentication } from "../sessions/authentication.ts";
import type { Authentication } from "../sessions/authentication.ts";
import { Directory } from "./directory.ts";
import type { Audience } from "./directory.ts";
import { createHostPeer } from "./host-peer.ts";
import { HostStatus } from "./host-status.ts";
import { createHostedFrontend } from "./hosted-frontend.ts";
import { createBridgeRouter, createHttpRouter } from "./http-router.ts";
import { describeUncopied, eraseOldCopy, eraseWithOldCopy, followErasure } from "./old-copies.ts";
import { Readiness } from "./readiness.ts";
import { shareKey } from "./share-key.ts";
import { Siblings } from "./siblings.ts";
import { SocketRouter } from "./socket-router.ts";
import { Space } from "./space.ts";
import type { Accepting, SpacePlan } from "./space.ts";
import { SpaceSet } from "./space-set.ts";
import type { Plans } from "./space-set.ts";
import { Splits } from "./splits.ts";

export interface HostParts extends FrontendParts {
  readonly options: FrontendParts["options"] & {
    readonly name: string;
    readonly appVersion: string | undefined;
    readonly role: Role | undefined;
    readonly advertise: readonly string[] | undefined;
    /** Defined if the key is not that of the data folder. */
    readonly key: unknown;
    readonly catchUp: boolean;
    readonly failoverWhenFull: boolean;
    readonly ephemeral: object | undefined;
    readonly databaseTransfer: boolean;
    readonly delays: Delays;
    readonly config: Partial<ReplicaConfig>;
    readonly durability: "full" | "normal";
    readonly userLimits: UserLimitOptions;
    readonly authorities: Authorities;
    readonly problems: () => readonly Problem[];
  };
  readonly credentials: PeerCredentials;
  /** Undefined if the data folder holds no set of its own. */
  readonly startRoot: SpacePlan["start"] | undefined;
  /** Validates a new list. Errors: YARROW_CONFIG_INVALID. */
  readonly plan: (spaces: SpaceList) => Plans;
  /** Unlocks the data folder, unless the root set has locked it. */
  readonly unlock: () => void;
}

/** The events of spaces that the host passes on. */
const FORWARDED = ["fact", "session-opened", "session-closed", "stateless", "conflict"] as const;

const NO_LONGER_LISTED = "a space is no longer listed, so its names are refused; list it again to serve them";

export class Host {
  readonly directory: Directory = new Directory();
  readonly counters: Counters = createCounters();
  readonly processId: ProcessId = randomBytes(8).toString("hex") as ProcessId;
  readonly listeners: PeerListeners;
  readonly frontend: ProcessFrontend;
  readonly peer: InternalPeer;
  readonly readiness: Readiness;
  readonly #parts: HostParts;
  readonly #problems: Problems;
  readonly #sockets = new SocketRouter(this.directory);
  readonly #splits: Splits;
  readonly #status: HostStatus;
  readonly #siblings = new Siblings(this.directory);
  readonly #rootNames = new ServedNames();
  readonly #spaces: SpaceSet;
  readonly #authentication: Authentication | undefined;
  readonly #stopAuthentication: (() => void) | undefined;
  #root: InternalPeer | undefined;
  #nextSubscriber: SubscriberId = 1;
  #isStarting = true;
  #closing: Promise<void> | undefined;
  readonly #early: EarlyRequests;
  #spacesClosed: Promise<void> | undefined;
  #endpointsClosed: Promise<void> | undefined;

  constructor(parts: HostParts) {
    const { options } = parts;
    const { directory, counters } = this;
    const { log, authorities } = options;
    this.#parts = parts;
    this.#early = new EarlyRequests(options.delays.earlyRequestMs);
    this.#problems = new Problems(log);
    this.#splits = new Splits(directory, options.folder, log);
    this.#status = new HostStatus(directory, this.#splits);
    this.listeners = new PeerListeners(log);
    this.readiness = new Readiness(directory, options, options.config.catchUpMs);
    const isKnown = (name: string): boolean => directory.find(name)?.isKnown(name) ?? true;
    const keepsDeleted = (subject: Subject): boolean[] => this.#keepsDeleted(subject);
    this.#authentication = createAuthentication(options, { sessions: this.#sockets, counters, isKnown, keepsDeleted });
    const auth = { authorities, log, problems: this.#problems, recheck: () => this.recheck() };
    this.#stopAuthentication = this.#authentication?.authorizer.attach(auth);
    this.peer = createHostPeer(this, parts.plan);
    this.frontend = new ProcessFrontend(parts, this.#createBackend(), this.peer);
    const create = (name: string, plan: SpacePlan): Space => this.#createSpace(name, plan);
    this.#spaces = new SpaceSet({ directory, delays: options.delays, create, listed: () => this.#listed() });
  }

  get url(): string | undefined {
    return this.#parts.listener.urlFor(this.#parts.options.tls !== undefined);
  }

  get role(): Role {
    const [shared, other] = new Set(this.directory.running().map(({ peer }) => peer.role));
    return this.#root?.role ?? (other === undefined ? shared : undefined) ?? this.#parts.options.role ?? "writer";
  }

  /** Without a root set there is no stored id. Several machines may share the key and the folder's path. */
  get peerId(): PeerId {
    const { options, credentials } = this.#parts;
    const hash = createHash("sha256").update(credentials.publicKey).update(`${hostname()}\0${options.folder}`);
    return this.#root?.peerId ?? (hash.digest("hex").slice(0, 32) as PeerId);
  }

  /** Errors: YARROW_LISTEN_FAILED, and those of opening the root set. */
  async start(plans: Plans): Promise<void> {
    this.#rootNames.exclude([...plans.keys()], this.#splits.former(plans));
    const accepting: Accepting = (backend) => {
      if (backend === undefined) return this.#stopAccepting();
      this.directory.root = backend;
      this.#forwardEvents(backend.peer);
      backend.peer.on("fact", (fact) => this.#splits.observeRoot(fact));
    };
    this.#root = await this.#parts.startRoot?.(this.#hosting(undefined, accepting));
    this.#root?.on("failed", (error) => this.#fail(error));
    this.#root?.on("closed", (by) => void this.close(by).catch(ignoreFailedHandOver));
    // The list is in effect before any request arrives, and each space serves as soon as it has started.
    const started = this.#spaces.apply(plans);
    await this.frontend.openToOperators();
    if (!this.directory.isClosed) this.frontend.openToClients();
    await started.finally(() => this.#early.end());
    // A copy can take minutes, and the program's calls would fail in a space that is still receiving one.
    const { ephemeral, databaseTransfer } = this.#parts.options;
    if (ephemeral && databaseTransfer) await this.#spaces.waitForSlow();
    this.#isStarting = false;
  }

  setSpaces(plans: Plans): Promise<void> {
    this.readiness.settle();
    this.#splits.check();
    return this.#spaces.apply(plans);
  }

  status(): PeerStatus {
    const { options, credentials } = this.#parts;
    const { peerId, role, url } = this;
    const reason = this.#isStarting ? undefined : this.readiness.notReady(undefined, undefined);
    // As without spaces, a stalled or full disk does not make the peer `joining`.
    const serving = reason === undefined || reason === this.readiness.diskRefusal ? "ready" : "joining";
    return this.#status.read({
      peerId,
      name: options.name,
      incarnation: this.processId,
      version: VERSION,
      appVersion: options.appVersion,
      publicKey: formatKey(credentials.publicKey),
      role,
      state: this.#closing !== undefined ? "closing" : this.#isStarting ? "starting" : serving,
      url,
      addresses: options.advertise ?? this.#parts.listener.ownAddresses,
      signInKeys: options.authorize && signInKeysOf(options.authorize),
      problems: [...this.#problems.all, ...options.problems()],
      synchronous: options.durability,
    });
  }

  async recheck(user?: string): Promise<void> {
    await this.#authentication?.grants.recheck(user);
  }

  close(by: PeerEvents["closed"]): Promise<void> {
    this.#closing ??= this.#shutDown("closed", by);
    return this.#closing;
  }

  /** Closes a host that could not start, and so has nothing to hand over. */
  abandon(): Promise<void> {
    for (const { keepFolder } of this.directory.running()) keepFolder();
    return this.close("owner").catch(ignoreFailedHandOver);
  }

  /** For each set that may hold documents of the subject. One that is not running counts with the process's setting. */
  #keepsDeleted(subject: Subject): boolean[] {
    const { directory } = this;
    const text = typeof subject === "string" ? subject : (subject?.prefix ?? "");
    const spanned = typeof subject === "string" ? [] : directory.hosted.filter(({ name }) => name.startsWith(text));
    const backends = spanned.map(({ backend }) => backend);
    if (spanned.length === 0 || directory.root !== undefined) backends.push(directory.find(text));
    const bySetting = (this.#parts.options.config.keepDeleted ?? 0) > 0;
    return backends.map((backend) =>
      backend === undefined ? bySetting : backend.sources.kernel.store.readKeepDeleted() === "now",
    );
  }

  #fail(cause: Error): void {
    this.#closing ??= this.#shutDown("failed", cause);
    this.#closing.catch(ignoreFailedHandOver);
  }

  async #shutDown<Event extends "closed" | "failed">(event: Event, value: InternalEvents[Event]): Promise<void> {
    if (event === "closed") this.#splits.check();
    // Handlers read through the host, so it must still be open while they get their last events.
    const draining = event === "closed" ? this.directory.running().flatMap(({ drain }) => drain() ?? []) : [];
    if (draining.length > 0) await Promise.all(draining);
    const { ephemeral, folder } = this.#parts.options;
    if (ephemeral) await Promise.all(this.directory.running().map(({ handOver }) => handOver()));
    const answering = event === "closed" ? this.#parts.listener.finishRequests() : undefined;
    if (answering !== undefined) await answering;
    this.#stopAccepting();
    const failures = new Map<string, unknown>();
    await this.#root?.close().catch((error: unknown) => {
      if (!ephemeral) throw error;
      failures.set("the unlisted documents", error);
    });
    await this.#closeEndpoints();
    this.#stopAuthentication?.();
    this.#problems.close();
    this.#parts.unlock();
    this.listeners.emit(event, value);
    for (const [name, error] of this.#spaces.closeFailures) {
      if (hasReplica(spaceFolder(folder, name))) failures.set(`space ${name}`, error);
    }
    if (ephemeral && failures.size > 0) throw partsNotHandedOver(failures, folder);
  }

  #stopAccepting(): void {
    this.directory.isClosed = true;
    this.frontend.stopAccepting();
    this.#spacesClosed ??= this.#spaces.close();
  }

  /** The root set calls this once its connections are closed, and while it still holds the data folder's lock. */
  #closeEndpoints(): Promise<void> {
    this.#endpointsClosed ??= Promise.resolve(this.#spacesClosed).then(() => this.frontend.close());
    return this.#endpointsClosed;
  }

  #listed(): void {
    const { directory } = this;
    const before = JSON.stringify(this.#rootNames.scope);
    const former = directory.root === undefined ? [] : this.#splits.former(directory.listed);
    for (const space of former.filter((name) => !directory.former.has(name)))
      this.#parts.options.log({ level: "warn", message: NO_LONGER_LISTED, fields: { space } });
    directory.former = new Set(former);
    this.#rootNames.exclude([...directory.listed.keys()], former);
    if (JSON.stringify(this.#rootNames.scope) !== before) directory.root?.namesChanged();
    this.#splits.check();
    this.#sockets.closeMisplaced();
  }

  #createSpace(name: string, plan: SpacePlan): Space {
    const space: Space = new Space({
      name,
      plan,
      log: this.#parts.options.log,
      hosting: (accepting) => this.#hosting(name, accepting),
      awaitsCopy: () => this.#splits.holdsBack(space),
      changed: () => {
        if (space.backend !== undefined) this.#started(name, space.backend);
        this.listeners.emit("space", { name, running: space.backend !== undefined });
      },
    });
    return space;
  }

  #started(space: string, backend: PeerBackend): void {
    const { log } = this.#parts.options;
    this.#forwardEvents(backend.peer);
    // Grants from before this start did not know of a setting that only the space's folder has.
    const hasInherited = this.#parts.options.config.keepDeleted === undefined;
    if (hasInherited && backend.sources.kernel.store.readKeepDeleted() === "now") void this.recheck();
    backend.peer.on("fact", (fact) => {
      const { root } = this.directory;
      if (this.#parts.options.ephemeral) this.#siblings.observe(backend, fact);
      // A foreign name must not erase anything outside the space.
      if (fact.kind === "erased" && root !== undefined && backend.sources.names.has(fact.name))
        void followErasure(fact.name, backend, root, log);
    });
    this.#splits.check();
    const uncopied = describeUncopied(space, backend, this.directory.root, this.#splits.copiedThrough(backend));
    if (uncopied !== undefined) log({ level: "warn", message: uncopied, fields: { space } });
  }

  #forwardEvents(peer: InternalPeer): void {
    for (const event of FORWARDED) peer.on(event, (value) => this.listeners.emit(event, value));
  }

  /** `name` is undefined for the root set. */
  #hosting(name: string | undefined, accepting: Accepting): Hosting {
    const { listener, options } = this.#parts;
    const space = (own: string) => ({
      name: own,
      folder: spaceFolder(options.folder, own),
      operatorApi: this.#createApi("operator", own),
      bridge: createBridgeRouter(this.directory, own),
    });
    const syncs = () => this.directory.running().map(({ syncedIn }) => syncedIn());
    // A sync that ends after this space was listed proves nothing: its partner may be about to link here too.
    const wasSynced = !this.#isStarting && syncs().includes("this process");
    return {
      listener,
      path: name === undefined ? "" : `/${name}`,
      isAdded: () => name !== undefined && (wasSynced || syncs().includes("an earlier process")),
      names: name === undefined ? this.#rootNames : new ServedNames({ only: name }),
      counters: this.counters,
      problems: () => [...this.#problems.all, ...options.problems()],
      lacksSpace: () => options.failoverWhenFull && this.directory.running().some(({ lacksSpace }) => lacksSpace()),
      authentication: this.#authentication,
      nextSubscriber: () => this.#nextSubscriber++,
      sessionClosed: (id) => this.#sockets.forget(id),
      eraseWithOldCopy: async (document, how) => {
        const { root } = this.directory;
        if (root !== undefined && this.directory.isFormer(document)) return eraseOldCopy(document, how, root);
        const own = name === undefined ? undefined : this.directory.find(document);
        return own && root && eraseWithOldCopy(document, how, own, root);
      },
      memberCopy: name === undefined ? name : spaceMembersFolder(options.folder, name),
      prepareFolder: (folder) => {
        if (name !== undefined && options.key === undefined) shareKey(options.folder, folder, options.log);
      },
      built: (backend, revocations) => this.#splits.add(name, backend, revocations),
      createFrontend: (backend) =>
        createHostedFrontend({
          host: this.frontend,
          backend,
          accepting,
          closeHost: () => this.#closeEndpoints(),
          space: name === undefined ? name : space(name),
        }),
    };
  }

  #createBackend(): Backend {
    const { directory } = this;
    return {
      problems: this.#problems,
      authentication: this.#authentication,
      lacksLogin: () => directory.root?.lacksLogin() === true,
      isProtected: () =>
        this.#authentication !== undefined || directory.running().some(({ lacksLogin }) => lacksLogin()),
      sessions: this.#sockets,
      router: this.#sockets,
      identityOf: (user, name, space) => directory.ofName(name, space, "client").sources.identityOf(user),
      linkTargets: this.#sockets.linkTargets,
      api: (space) => this.#createApi("client", space),
      operatorApi: this.#createApi("operator", undefined),
      bridge: createBridgeRouter(directory, undefined),
      notReady: (...asked) =>
        this.#closing !== undefined && this.#parts.options.ephemeral ? "stopping" : this.readiness.notReady(...asked),
      measureLag: (demand, space) => this.#measureLag(demand, space),
      writers: (space = "") =>
        directory.find(`${space}/`)?.writers(undefined) ?? { role: this.role, writers: [], upstream: [] },
    };
  }

  async #measureLag(demand: LagDemand, space: string | undefined): Promise<void> {
    const backends = space === undefined ? this.directory.running() : [this.directory.find(`${space}/`)];
    await Promise.all(backends.flatMap((backend) => backend?.measureLag(demand) ?? []));
  }

  #createApi(audience: Audience, within: string | undefined): Backend["operatorApi"] {
    const { metrics, log } = this.#parts.options;
    const process = {
      peer: this.peer,
      metrics,
      log,
      measureLag: (demand: LagDemand) => this.#measureLag(demand, undefined),
      probeLinks: () => this.directory.running().forEach(({ sources }) => sources.probeLinks()),
      consoleUrl: (author?: string) => this.frontend.consoleUrl(author),
      stop: () => void this.close("control").catch(ignoreFailedHandOver),
    };
    const started = (): Promise<void> => new Promise((resolve) => this.#early.hold(resolve));
    return createHttpRouter({ directory: this.directory, process, started, audience, within });
  }
}

/** Each space has logged its failure, and the owner's own `close` rejects with it. */
function ignoreFailedHandOver(): void {}
