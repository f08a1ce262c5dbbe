/**
 * A simulated peer: the production relay and replica on an in-memory store. Like a real peer, it batches events,
 * commits, performs effects after the commit, and wakes the engine at its deadlines.
 *
 * 1. While a commit is being synced, its effects are held and new events wait for the next batch. Only awareness
 *    passes, as the production code in `relay/sync-hold.ts` decides.
 * 2. A crash during the sync loses the held effects, and possibly the commit. No client or peer has seen either.
 */
import type { ClusterId, Incarnation, PeerId, ProcessId, Role } from "@yarrow/protocol";
import { holdUntilSynced, Relay } from "@yarrow/relay";
import type { SessionEffect, SessionEvent } from "@yarrow/relay";
import { Replica, StoreFailedError, doWork } from "@yarrow/replica";
import type { Effect, Event, SubscriberId } from "@yarrow/replica";
import type { Exposed } from "./checkers/durability.ts";
import { Clock } from "./clock.ts";
import { compression } from "./compression.ts";
import type { Disk } from "./disk.ts";
import type { Connection, HostName } from "./network.ts";
import type { PeerSettings } from "./peer-settings.ts";
import type { Random } from "./random.ts";
import { observeFact } from "./peer-facts.ts";
import { Sockets } from "./sockets.ts";
import { decodeServerFrame } from "./wire-format.ts";
import { violated } from "./witness.ts";
import type { World } from "./world.ts";

type AnyEvent = Event | SessionEvent;
type AnyEffect = Effect | SessionEffect;

/** A subscriber in the peer's own process. */
interface Handle {
  readonly take: (effect: Effect) => void;
  /** Called when the process ends. */
  readonly gone: () => void;
}

/** A step whose commit is not synced yet. */
interface Committing {
  /** The held effects. */
  readonly effects: readonly AnyEffect[];
  readonly transactions: number;
  readonly exposed: Exposed[];
}

/** The state that a crash discards. */
interface Process {
  readonly id: ProcessId;
  readonly replica: Replica;
  readonly relay: Relay;
  readonly sockets: Sockets;
  readonly handles: Map<SubscriberId, Handle>;
  readonly clock: Clock;
  inbox: AnyEvent[];
  stepAt: number | undefined;
  committing: Committing | undefined;
  stepsInPlace: number;
  lastStepAt: number;
  pausedUntil: number;
  handedOver?: () => void;
}

/** An engine that wakes itself this often without time passing is in an endless loop. */
const STEPS_IN_PLACE_MAX = 10_000;

export class SimulatedPeer {
  readonly place: HostName;
  readonly settings: PeerSettings;
  disk: Disk;
  /** Crash as soon as an edit is being committed. */
  crashOnCommit: (() => void) | undefined;
  readonly #world: World;
  readonly #random: Random;
  #process: Process | undefined;
  #nextId = 1;
  slowDisk = false;
  /** The members that the running process reports as unreachable. */
  unreachable: readonly PeerId[] = [];
  #followerAt = Number.NEGATIVE_INFINITY;

  constructor(world: World, random: Random, disk: Disk, settings: PeerSettings) {
    this.#world = world;
    this.#random = random;
    this.disk = disk;
    this.settings = settings;
    this.place = settings.place;
  }

  get running(): boolean {
    return this.#process !== undefined;
  }

  get processId(): ProcessId | undefined {
    return this.#process?.id;
  }

  get replica(): Replica | undefined {
    return this.#process?.replica;
  }

  get relay(): Relay | undefined {
    return this.#process?.relay;
  }

  /** The number of open browser connections. */
  get sessions(): number {
    return this.#process?.sockets.sessions ?? 0;
  }

  get handles(): number {
    return this.#process?.handles.size ?? 0;
  }

  /** Events that wait for the next step. */
  get waiting(): number {
    return this.#process?.inbox.length ?? 0;
  }

  /** The role stored on disk. It applies from the end of the step that set it, or from the next start. */
  get role(): Role {
    return this.disk.store.readRole() ?? this.settings.role;
  }

  /** Whether an edit sent now could be accepted. */
  get mayWrite(): boolean {
    return this.role === "writer" || (this.#process?.inbox.some(isPromotion) ?? false);
  }

  /** Whether it was a follower within the given time. */
  wasFollower(withinMs: number): boolean {
    return this.role === "follower" || this.#world.timeline.now - this.#followerAt <= withinMs;
  }

  setRole(role: Role): void {
    if (this.#process === undefined) return;
    if (role === "writer") for (const witness of this.#world.witnesses) witness.promoted?.(this);
    this.submit({ type: "set-role", request: this.nextId(), role });
  }

  /** Ends all writing, and calls `done` once another writer has confirmed this peer's data. */
  handOver(done: () => void): void {
    if (this.#process === undefined) return;
    this.#process.handedOver = done;
    this.submit({ type: "leave", endsWrites: true });
    this.submit({ type: "hand-over", request: this.nextId() });
  }

  /** Whether all events have been processed and all effects performed. */
  get idle(): boolean {
    return this.#process === undefined || (this.#process.inbox.length === 0 && this.#process.committing === undefined);
  }

  now(): number {
    const { now } = this.#world.timeline;
    return this.#process?.clock.at(now) ?? now;
  }

  /** Makes its clock jump forward. */
  leap(ms: number): void {
    const process = this.#process;
    if (process === undefined) return;
    process.clock.leap(ms);
    this.#schedule(process, this.#world.timeline.now);
  }

  incarnationOf(name: string): Incarnation {
    return this.disk.store.readDocument(name)?.incarnation ?? 0;
  }

  start(): void {
    const { timeline, clusterId, replicaConfig, relayConfig } = this.#world;
    const random = this.#random.fork();
    const clock = new Clock(timeline.now, this.#random, this.#world.severe);
    clock.leap(timeline.skippedMs);
    this.unreachable = [];
    const id = random.hex(16) as ProcessId;
    const { store } = this.disk;
    if (store.readClusterId() === undefined) this.#create(clusterId);
    const replica = new Replica({
      store,
      random: () => random.next(),
      processId: id,
      clusterId,
      addresses: this.settings.dialsOnly ? [] : [this.settings.url],
      compression,
      peers: this.settings.peers,
      discovery: this.settings.discovery,
      metered: this.settings.metered,
      ephemeral: this.settings.ephemeral,
      config: replicaConfig,
      copies: this.settings.copies ?? {},
      role: this.settings.role,
      now: clock.at(timeline.now),
    });
    const sockets = new Sockets({
      world: this.#world,
      place: this.place,
      random: this.#random.fork(),
      submit: (event) => {
        if (sockets === this.#process?.sockets) this.submit(event);
      },
      nextId: () => this.nextId(),
      incarnationOf: (name) => this.incarnationOf(name),
      sent: (address, name, frame) => {
        this.#noteExposed(name, frame);
        if (this.settings.copies === undefined) return;
        for (const witness of this.#world.witnesses) witness.sent?.(this, address, name, frame);
      },
    });
    const relay = new Relay({ replica, random: () => random.next(), config: relayConfig });
    this.disk.takeTransactions();
    this.disk.takeWritten();
    this.#process = {
      id,
      replica,
      relay,
      sockets,
      handles: new Map(),
      clock,
      inbox: [],
      stepAt: undefined,
      committing: undefined,
      stepsInPlace: 0,
      lastStepAt: -1,
      pausedUntil: 0,
    };
    this.#note("start");
    this.#schedule(this.#process, timeline.now);
  }

  /** Initializes an empty disk as a real peer does. */
  #create(clusterId: ClusterId): void {
    const { store } = this.disk;
    const isTold = this.settings.peers.length > 0;
    store.transaction(() => {
      store.writeClusterId(clusterId);
      if (isTold) store.writePhase("filling");
    });
    if (isTold) for (const witness of this.#world.witnesses) witness.created?.(this);
  }

  /** Kills the process. `lose` is the number of unsynced transactions that the disk loses too. */
  crash(lose: number): void {
    let lost = lose;
    const process = this.#process;
    if (process === undefined) return;
    const { counters, witnesses } = this.#world;
    this.#process = undefined;
    this.crashOnCommit = undefined;
    this.#note("crash");
    const { committing } = process;
    if (committing !== undefined && committing.transactions > 0) {
      if (committing.effects.some(({ type }) => type === "deliver" || type === "echo"))
        counters.crashesWithEchoInFlight++;
      if (this.#random.chance(0.5)) lost += committing.transactions;
    }
    if (lost > 0) {
      counters.transactionsLost += this.disk.loseTail(lost, { forgetSequence: this.#random.chance(0.5) });
      for (const witness of witnesses) witness.undone?.(this, committing?.exposed ?? []);
      for (const witness of witnesses) witness.lost?.(this);
    }
    for (const handle of [...process.handles.values()]) handle.gone();
    process.sockets.breakAll();
  }

  /** Suspends the machine for a while. Its sockets stay open. */
  pause(ms: number): void {
    const process = this.#process;
    if (process === undefined) return;
    process.pausedUntil = Math.max(process.pausedUntil, this.#world.timeline.now + ms);
  }

  /** Ends a pause. */
  resume(): void {
    const process = this.#process;
    if (process === undefined) return;
    process.pausedUntil = 0;
    this.#schedule(process, this.#world.timeline.now);
  }

  submit(event: AnyEvent): void {
    const process = this.#process;
    if (process === undefined) return;
    const { timeline, counters } = this.#world;
    if (process.committing === undefined || process.pausedUntil > timeline.now) {
      process.inbox.push(event);
      return this.#schedule(process, timeline.now);
    }
    const { effects, postponed } = process.relay.stepAwareness([event], this.now());
    process.inbox.push(...postponed);
    if (postponed.length === 0) counters.cursorsDuringSyncs++;
    for (const effect of effects) this.#perform(process, effect);
  }

  /** A new id for a request, session or handle in this process. */
  nextId(): number {
    return this.#nextId++;
  }

  /** Registers an embedded handle to receive its effects. */
  embed(id: SubscriberId, handle: Handle): void {
    this.#process?.handles.set(id, handle);
  }

  unembed(id: SubscriberId): void {
    this.#process?.handles.delete(id);
  }

  /** Accepts a browser connection. */
  accept(connection: Connection, name: string, address: string): void {
    if (this.#process === undefined) connection.break();
    else this.#process.sockets.accept(connection, name, address);
  }

  /** Accepts a connection from another peer. */
  acceptLink(connection: Connection): void {
    if (this.#process === undefined) connection.break();
    else this.#process.sockets.addLink(connection, 1, undefined);
  }

  #schedule(process: Process, time: number): void {
    if (process.committing !== undefined) return;
    const at = Math.max(time, process.pausedUntil, this.#world.timeline.now);
    if (process.stepAt !== undefined && process.stepAt <= at) return;
    process.stepAt = at;
    this.#world.timeline.at(at, () => {
      if (process !== this.#process || process.stepAt !== at || process.committing !== undefined) return;
      process.stepAt = undefined;
      if (process.pausedUntil > at) this.#schedule(process, at);
      else this.#step(process);
    });
  }

  #step(process: Process): void {
    const { timeline, counters, witnesses } = this.#world;
    this.#assertProgress(process);
    const batch = process.inbox;
    process.inbox = [];
    counters.steps++;
    const wasWriter = this.role === "writer";
    let effects: AnyEffect[];
    try {
      effects = process.relay.step(batch, this.now());
    } catch (error) {
      if (error instanceof StoreFailedError) return this.crash(0);
      throw error;
    }
    const transactions = this.disk.takeTransactions();
    const written = this.disk.takeWritten();
    const { role } = this;
    const originates = wasWriter || role === "writer";
    if (role === "follower") this.#followerAt = timeline.now;
    if (written.length > 0) {
      const asked = new Set(batch.flatMap((event) => (originates && event.type === "delete" ? [event.name] : [])));
      for (const witness of witnesses) witness.written?.(this, written, { asked, originates });
      for (const witness of witnesses) witness.stepped?.(this, effects);
    }
    counters.commits += transactions;
    const commitMs = this.#commitMs(transactions);
    const { atOnce, held } = commitMs === 0 ? { atOnce: [], held: effects } : holdUntilSynced(effects);
    process.committing = { effects: held, transactions, exposed: [] };
    if (commitMs === 0) return this.#finish(process);
    for (const effect of atOnce) this.#perform(process, effect);
    timeline.after(commitMs, () => {
      if (process === this.#process) this.#finish(process);
    });
    const edits = batch.some(({ type }) => type === "edit" || type === "session-frame");
    if (this.crashOnCommit !== undefined && edits && effects.some(({ type }) => type === "deliver")) {
      const crash = this.crashOnCommit;
      this.crashOnCommit = undefined;
      timeline.after(Math.floor(commitMs / 2), () => {
        if (process === this.#process) crash();
      });
    }
  }

  /** The simulated duration of a commit. */
  #commitMs(transactions: number): number {
    if (transactions === 0 || this.settings.durability === "normal") return 0;
    if (this.slowDisk) return this.#random.between(50, 400);
    return this.#random.between(1, 6);
  }

  #finish(process: Process): void {
    const { effects } = process.committing ?? { effects: [] };
    process.committing = undefined;
    for (const effect of effects) this.#perform(process, effect);
    if (process !== this.#process) return;
    if (process.inbox.length > 0) return this.#schedule(process, this.#world.timeline.now);
    const deadline = process.relay.nextDeadline();
    if (deadline === Number.POSITIVE_INFINITY) return;
    this.#schedule(process, process.clock.whenShows(deadline));
  }

  #perform(process: Process, effect: AnyEffect): void {
    const { witnesses, counters } = this.#world;
    switch (effect.type) {
      case "session-send":
        return process.sockets.sendToSessions(effect.sessions, effect.frame);
      case "session-close":
        return process.sockets.closeSession(effect.session, effect.code);
      case "send":
        return process.sockets.send(effect.link, effect.frames);
      case "close-link":
        return process.sockets.closeLink(effect.link);
      case "dial":
        return process.sockets.dial(effect.url);
      case "work": {
        const result = doWork(effect.job);
        this.#world.timeline.after(this.#random.exponential(40), () => {
          if (process === this.#process) this.submit({ type: "work-done", work: effect.work, result });
        });
        return;
      }
      case "observe":
        if (effect.fact.kind === "unreachable") this.unreachable = effect.fact.peers.map(({ peerId }) => peerId);
        return observeFact(this, effect.fact, this.#world);
      case "deleted":
        if (effect.failure?.code === "YARROW_FOLLOWER") counters.deletionsRefused++;
        return;
      case "deliver":
        process.committing?.exposed.push(effect);
        for (const witness of witnesses) witness.shown?.(this, effect);
        for (const handle of [...process.handles.values()]) handle.take(effect);
        return;
      case "answer":
      case "saved":
      case "echo":
      case "gap":
      case "evict":
        process.handles.get(effect.subscriber)?.take(effect);
        return;
      case "handed-over":
        return process.handedOver?.();
      case "copies":
        if (effect.failure === undefined) counters.copiesReached++;
        return;
      default:
    }
  }

  #noteExposed(name: string, frame: Uint8Array): void {
    const exposed = this.#process?.committing?.exposed;
    if (exposed === undefined) return;
    const message = decodeServerFrame(frame);
    if (message.type === "update" || message.type === "step-2") exposed.push({ name, update: message.update });
  }

  #assertProgress(process: Process): void {
    const { now } = this.#world.timeline;
    process.stepsInPlace = process.lastStepAt === now ? process.stepsInPlace + 1 : 0;
    process.lastStepAt = now;
    if (process.stepsInPlace > STEPS_IN_PLACE_MAX) violated("rest", `${this.place} wakes itself in an endless loop`);
  }

  #note(what: string): void {
    this.#world.trace.note(this.#world.timeline.now, this.place, what);
  }
}

function isPromotion(event: AnyEvent): boolean {
  return event.type === "set-role" && event.role === "writer";
}
