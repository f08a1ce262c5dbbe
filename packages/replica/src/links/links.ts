/**
 * The link manager: handles the handshakes, heartbeats, duplicates, pauses and outgoing frames of all of a peer's
 * links.
 *
 * Invariants
 * 1. The first message must be a hello, and nothing is sent after a refusal.
 * 2. There is at most one open link per process. Both peers choose the same one without communicating.
 * 3. When this peer ends a link, it sends the reason first.
 */
import type { Hello, Message, Role, YarrowErrorCode } from "@yarrow/protocol";
import { decodeFrame, decodeMessage, YarrowError } from "@yarrow/protocol";
import type { ReplicaConfig } from "../config.ts";
import type { Fact } from "../effect.ts";
import type { LinkId, LinkOpened } from "../event.ts";
import type { Loss, MayDial, Target, Trouble } from "../addresses/directory.ts";
import { isVacated } from "../addresses/directory.ts";
import { asks, isRoleRefusal, judgeCarrier, judgeCredential, notProved } from "./credentials.ts";
import { Handshaker } from "./handshaker.ts";
import { Link } from "./link.ts";
import type { LinksOptions } from "./links-options.ts";
import { LINKS_PAUSED, Pauses } from "./pauses.ts";
import { nextPeriodOn } from "./periodic.ts";
import { RateLimits } from "./rate-limits.ts";
import { SendBudget } from "./send-budget.ts";
import { StatementExchange } from "./statements.ts";

/**
 * Maps a refusal by this peer (and below, by the other) to its effect on the next dial. Other codes count as "failed".
 */
const REFUSED_HERE: { readonly [code: string]: Loss } = {
  YARROW_LINK_PAUSED: "passing",
  YARROW_ROLE_CHANGED: "renewed",
  YARROW_LINK_SHED: "declined",
  YARROW_LINK_DUPLICATE: "known",
  YARROW_LINK_SELF: "self",
};
const REFUSED_THERE: { readonly [code: string]: Loss } = {
  ...REFUSED_HERE,
  YARROW_LINK_DUPLICATE: "passing",
  YARROW_VIEW_FULL: "declined",
};

/** Refusals that say nothing against the data of the link. They are all made before a step's commit. */
const INTERRUPTIONS: ReadonlySet<string> = new Set([
  "YARROW_LINK_SILENT",
  "YARROW_LINK_DUPLICATE",
  "YARROW_LINK_PAUSED",
]);

/** Whether the dial reached this peer itself, or one that is already linked. */
function isMet(why: Loss | undefined): boolean {
  return why === "known" || why === "self";
}

/** The message that each handshake state is waiting for. */
const MISSING = { handshaker: "hello", proving: "proof", asking: "answer" } as const;

const PEERS_CHANGED = "this peer's list of addresses has changed";

export class Links {
  readonly #options: LinksOptions;
  /** Addresses that were removed from the configuration during a dial. */
  readonly #abandoned = new Set<string>();
  readonly #links = new Map<LinkId, Link>();
  /** Caches `open()`, which many parts call in every step. */
  #open: readonly Link[] | undefined;
  readonly #pauses = new Pauses();
  readonly rateLimits = new RateLimits();
  readonly statements: StatementExchange;
  readonly #handshaker: Handshaker;
  readonly #budget: SendBudget;

  constructor(options: LinksOptions) {
    this.#options = options;
    this.#budget = new SendBudget(options.config);
    this.statements = new StatementExchange({
      credentials: options.credentials,
      open: () => this.open(),
      recheck: (now) => this.#recheck(now),
    });
    this.#handshaker = new Handshaker(options, this);
  }

  /** Whether two live processes have the same peer id, because a data folder was copied. Both are served. */
  get duplicateIdentity(): boolean {
    const ids = this.open().map((link) => link.peerId);
    return new Set([...ids, this.#options.peerId]).size <= ids.length;
  }

  /** Only open links count, so that strangers in their handshake cannot use up the limit. */
  get isOverLimit(): boolean {
    return this.open().length > this.#options.config.linksMax;
  }

  get paused(): boolean {
    return this.#pauses.all;
  }

  all(): Link[] {
    return [...this.#links.values()];
  }

  open(): readonly Link[] {
    return (this.#open ??= this.all().filter((link) => link.state.kind === "open"));
  }

  markOpen(link: Link, hello: Hello, now: number): void {
    link.state = { kind: "open", hello, since: now };
    this.#open = undefined;
  }

  get(id: LinkId): Link | undefined {
    return this.#links.get(id);
  }

  linkOpened(opened: LinkOpened, now: number): void {
    const { link: id, dialled, address, key, expectedKeys, local = false, remote = false, setupMs = 0 } = opened;
    if (this.#links.has(id)) return;
    if (dialled !== undefined) this.#options.directory.connected(dialled, now);
    const role = this.#options.role();
    const own = { role, follows: role === "follower" && this.#isConfigured(dialled) };
    const wish = dialled === undefined ? "low" : this.#options.wish(dialled);
    const link = new Link(id, dialled, { ...own, wish }, now, this.#helloTimeoutMs(dialled, setupMs));
    link.budget = this.#budget;
    link.local = local;
    link.remote = remote;
    link.address = address;
    link.key = key;
    link.expectedKeys = expectedKeys;
    link.noTlsKey = opened.noTlsKey;
    this.#links.set(id, link);
    if (dialled !== undefined && this.#abandoned.delete(dialled))
      return this.refuse(link, "YARROW_ROLE_CHANGED", PEERS_CHANGED, now);
    // Refuse before sending a hello. Otherwise the other peer would see a link open and then fail unexpectedly.
    if (this.#pauses.all) return this.refuse(link, "YARROW_LINK_PAUSED", LINKS_PAUSED, now);
    // When probing a known address, wait for the other peer's hello. Sending ours first would replace the existing
    // link.
    if (dialled === undefined || this.#options.directory.get(dialled)?.state !== "looking")
      this.#handshaker.begin(link);
  }

  /** Decodes a frame and passes each message to `take`. A malformed frame ends the link. */
  frame(id: LinkId, bytes: Uint8Array, now: number, take: (link: Link, message: Message) => void): void {
    const link = this.#links.get(id);
    if (link === undefined || link.state.kind === "closing") return;
    link.heardAt = now;
    try {
      for (const message of decodeFrame(bytes)) {
        this.#message(link, message, now, take);
        if ((link.state as Link["state"]).kind === "closing") return;
      }
    } catch (error) {
      if (!(error instanceof YarrowError)) throw error;
      this.refuse(link, error.code, error.message, now);
    }
  }

  /** Notes that a part of a frame has arrived. */
  heard(id: LinkId, now: number): void {
    const link = this.#links.get(id);
    if (link?.state.kind !== "open") return;
    link.heardAt = now;
    link.pieceAt = now;
    // The sender hears nothing but our pings until its frame has arrived.
    link.meter?.use(now);
  }

  linkClosed(id: LinkId, reason: string, now: number): void {
    const link = this.#links.get(id);
    if (link === undefined) return;
    this.#links.delete(id);
    if (link.state.kind === "closing") return;
    this.#interrupt(link, now);
    // The loss of an open link is reported by `link-down`. The next dial reports whatever keeps it from coming back.
    const trouble = link.state.kind === "open" ? undefined : { code: "CLOSED", detail: reason };
    this.#end(link, reason, now, "ended", trouble);
  }

  dialFailed(url: string, now: number, trouble: Trouble): void {
    const { directory } = this.#options;
    const target = directory.get(url);
    this.#abandoned.delete(url);
    directory.lost(url, now, "failed");
    // A failed probe of an address that already has a link is not worth reporting.
    if (target !== undefined && !(target.configured && this.#linkTo(target))) this.#troubled(url, trouble, now);
  }

  pause(peer: string | undefined, paused: boolean, now: number): void {
    this.#pauses.set(peer, paused);
    for (const link of this.all()) {
      if (this.#pauses.covers(link)) this.refuse(link, "YARROW_LINK_PAUSED", LINKS_PAUSED, now);
    }
    if (!paused) this.#options.hurry(now);
  }

  /** Ends links after a role change. The peer that had dialled redials immediately. */
  renew(role: Role, now: number, links: readonly Link[] = this.all()): void {
    for (const link of links) {
      if (link.own.role !== role) this.refuse(link, "YARROW_ROLE_CHANGED", describeNewRole(role), now);
    }
  }

  /** Ends the links that depended on the former configured addresses, and the pending dials to `removed` ones. */
  peersChanged(mustEnd: (link: Link) => boolean, removed: readonly string[], now: number): void {
    // A dial that has connected is in its handshake. An open or closing link to that address is from an earlier dial.
    const connected = this.all().filter(({ state }) => "until" in state);
    for (const url of removed) if (!connected.some(({ dialled }) => dialled === url)) this.#abandoned.add(url);
    // No role changes, but this code makes the side that dialled try again at once if it still has the address.
    for (const link of this.all()) if (mustEnd(link)) this.refuse(link, "YARROW_ROLE_CHANGED", PEERS_CHANGED, now);
  }

  /** Limits the send rate to a peer or address, now and after reconnects. Undefined removes the limit. */
  limit(name: string, bytesPerSecond: number | undefined, now: number): void {
    const named = this.open().filter(({ names }) => names.includes(name));
    const peers = named.flatMap(({ peerId }) => peerId ?? []);
    this.rateLimits.set(name, bytesPerSecond, { peers, names: named.flatMap(({ names }) => names) });
    for (const link of this.open()) link.outgoing.limit(this.rateLimits.of(link.names), now);
  }

  hurryDials(now: number): void {
    this.#options.hurry(now);
  }

  probe(now: number): void {
    for (const link of this.open()) link.probe(now);
  }

  /** Returns false if no more peers can be paused by name. */
  mayPause(peer: string): boolean {
    return this.#pauses.mayAdd(peer);
  }

  /** Whether links to the other peer are paused. */
  isPaused(link: Link): boolean {
    return this.#pauses.covers(link);
  }

  /**
   * Call after the trusted keys or the membership changed. Forwards the change, and ends links that are no longer
   * admitted.
   */
  recheckCredentials(now: number): void {
    this.statements.changed();
    this.#recheck(now);
  }

  #recheck(now: number): void {
    const { credentials } = this.#options;
    if (!asks(credentials)) return;
    for (const link of this.open()) {
      const hello = link.hello!;
      const refusal = judgeCredential(credentials, hello) ?? (link.proved ? undefined : notProved(hello));
      if (refusal !== undefined) this.refuse(link, refusal.code, refusal.detail, now);
      // Neither role changes, but this code makes the other peer redial immediately, this time over peer TLS.
      else if (judgeCarrier(credentials, link, hello) !== undefined)
        this.refuse(link, "YARROW_ROLE_CHANGED", "this peer is now a member of a cluster and requires peer TLS", now);
    }
  }

  /** Whether links to this peer id or address are paused by name. */
  isPausedByName(name: string | undefined): boolean {
    return this.#pauses.has(name);
  }

  /** Sends the reason and ends the link. */
  refuse(link: Link, code: YarrowErrorCode, detail: string, now: number): void {
    if (link.state.kind === "closing") return;
    const peerId = "hello" in link.state ? link.state.hello.peerId : undefined;
    if (INTERRUPTIONS.has(code)) this.#interrupt(link, now);
    link.send({ type: "refuse", code, detail });
    const why = REFUSED_HERE[code] ?? "failed";
    const trouble = code === "YARROW_LINK_PAUSED" ? undefined : { code, detail };
    if (link.weDialled && link.sentHello === undefined && isMet(why)) this.#leave(link, now, why, trouble);
    else {
      this.#end(link, `${code}: ${detail}`, now, why, trouble);
      this.#emitFact({ kind: "link-refused", peerId, code, detail, url: link.dialled });
    }
    this.#send(link, link.outgoing.takeFrames(now));
    this.#options.emit({ type: "close-link", link: link.id, code, detail });
  }

  wake(now: number): void {
    const { config, takeDials, emit } = this.#options;
    for (const link of this.all()) this.#wakeLink(link, now, config);
    if (this.#pauses.all) return;
    for (const url of takeDials(now, (target) => this.#mayDial(target, now))) emit({ type: "dial", url });
  }

  nextDeadline(): number {
    const { config, dialDeadline } = this.#options;
    let next = this.#pauses.all ? Number.POSITIVE_INFINITY : dialDeadline();
    for (const link of this.#links.values()) {
      if ("until" in link.state) next = Math.min(next, link.state.until);
      if (link.state.kind !== "open") continue;
      next = Math.min(
        next,
        link.pingDueAt,
        link.silentSince + link.line.silentMs(config.linkSilentMs),
        link.outgoing.nextDeadline(),
      );
    }
    return next;
  }

  /** Emits the queued frames of all links. */
  flush(now: number): void {
    let queuedBytes = 0;
    let backlogs = 0;
    for (const link of this.#links.values()) {
      if (link.state.kind === "open") link.stepsOpen++;
      if (link.state.kind !== "closing") this.#send(link, link.outgoing.takeFrames(now));
      const { waitingBytes } = link.outgoing;
      queuedBytes += waitingBytes;
      if (waitingBytes > 0) backlogs++;
    }
    this.#budget.settle(queuedBytes, backlogs);
  }

  /** Emits only the queued awareness of all links. Unlike `flush`, it may be called between steps. */
  flushPresence(): void {
    for (const link of this.open()) this.#send(link, []);
  }

  /** Only the side that dials can try again with more time, so the other side always waits the longest. */
  #helloTimeoutMs(dialled: string | undefined, setupMs: number): number {
    const { config, directory } = this.#options;
    if (dialled === undefined || directory.get(dialled)?.trouble?.code === "YARROW_LINK_SILENT")
      return config.helloTimeoutMs;
    return Math.min(config.helloTimeoutMs, config.linkSilentMs + Math.round(setupMs));
  }

  #isConfigured(dialled: string | undefined): boolean {
    return dialled !== undefined && this.#options.directory.get(dialled)?.configured === true;
  }

  #message(link: Link, message: Message, now: number, take: (link: Link, message: Message) => void): void {
    if (message.type === "hello") return this.#handshaker.takeHello(link, message, now);
    if (message.type === "refuse") return this.#takeRefusal(link, message.code, message.detail, now);
    if (message.type === "proof") return this.#handshaker.takeProof(link, message, now);
    if (message.type === "statements") {
      if (link.state.kind === "open") return this.statements.take(link, message, now);
      return this.#handshaker.takeShown(link, message, now);
    }
    if (link.state.kind === "asking") {
      // A peer that declines sends a list of other peers first. Any other message implies that it has accepted the
      // link.
      if (message.type === "shuffle-reply") return take(link, message);
      this.#handshaker.takeNeighbour(link, message.type === "neighbour" ? message.revocations : undefined, now);
      // The link may have been closed as a duplicate.
      if ((link.state as Link["state"]).kind === "closing") return;
    }
    if (message.type === "neighbour") return;
    if (link.state.kind !== "open") {
      const first = link.state.kind === "handshaker" ? "hello" : "proof";
      return this.refuse(link, "YARROW_FRAME_INVALID", `${first} must come first`, now);
    }
    link.meter?.heard(message, now);
    switch (message.type) {
      case "ping":
        link.lag.needs.isPinged = true;
        return link.send({ type: "pong", sequence: message.sequence, stopwatchMs: link.lag.stopwatchMs(now) });
      case "pong":
        link.takePong(message, now);
        return this.#options.timed(link, now);
      case "name":
        return this.#handshaker.takeName(link, message.name);
      case "farewell":
        link.hasSaidFarewell = link.isEphemeral;
        return;
      case "follow":
        link.takeFollow();
        return this.#options.followed(link);
      case "fragment-taken":
        link.pieceAt = now;
        return link.outgoing.fragmentTaken(message.transfer, now);
      case "deflated":
      case "fragment": {
        link.pieceAt = now;
        link.line.movedBytes += message.bytes.length;
        const whole = link.incoming.take(message);
        link.send({ type: "fragment-taken", transfer: message.transfer });
        if (whole === undefined) return this.#options.arriving(link, now);
        const joined = decodeMessage(whole);
        if (joined !== undefined && joined.type !== "fragment" && joined.type !== "deflated")
          this.#message(link, joined, now, take);
        return;
      }
      default:
        return take(link, message);
    }
  }

  #takeRefusal(link: Link, code: string, detail: string, now: number): void {
    const { emit, roleRefused } = this.#options;
    const { state } = link;
    if ((state.kind === "open" || state.kind === "asking") && isRoleRefusal(code, detail))
      roleRefused(state.hello.peerId, now);
    link.endedAsFollower = code === "YARROW_ROLE_CHANGED" && detail === describeNewRole("follower");
    if (INTERRUPTIONS.has(code)) this.#interrupt(link, now);
    // The other peer was only probing this address and never sent a hello, so there is nothing to report.
    if (!link.weDialled && link.state.kind === "handshaker" && isMet(REFUSED_HERE[code]))
      link.state = { kind: "closing" };
    else {
      this.#emitFact({ kind: "link-refused", code, detail, url: link.dialled });
      const why = REFUSED_THERE[code] ?? "failed";
      this.#end(link, `refused by the other side: ${code}: ${detail}`, now, why, {
        code,
        detail: `the remote peer reports: ${detail}`,
      });
    }
    emit({ type: "close-link", link: link.id, code: code as YarrowErrorCode, detail: `refused: ${detail}` });
  }

  #interrupt(link: Link, now: number): void {
    if (link.announced !== undefined) this.#options.interrupted(link, now);
  }

  /** Records the end of a dial, or of the link it opened. */
  #leave(link: Link, now: number, why: Loss, trouble: Trouble | undefined): void {
    const { directory, undialled } = this.#options;
    if (link.state.kind === "open") this.#open = undefined;
    link.state = { kind: "closing" };
    if (link.dialled === undefined) return;
    directory.lost(link.dialled, now, why);
    undialled(link.dialled, { declined: why === "declined" && link.announced === undefined, now });
    if (trouble !== undefined && why !== "known" && why !== "renewed") this.#troubled(link.dialled, trouble, now);
  }

  #troubled(url: string, trouble: Trouble, now: number): void {
    const { directory } = this.#options;
    if (!directory.troubled(url, trouble, now) || isVacated(directory.get(url)!)) return;
    this.#emitFact({ kind: "no-link", url, configured: directory.get(url)?.configured ?? false, ...trouble });
  }

  #end(link: Link, reason: string, now: number, why: Loss, trouble: Trouble | undefined): void {
    const { directory } = this.#options;
    const { peerId, hello, announced } = link;
    this.#leave(link, now, why, trouble);
    this.#emitFact({ kind: "link-down", link: link.id, peerId, reason });
    if (announced === undefined) return;
    // After other kinds of refusal an early redial gains nothing, and a renewed link is redialled immediately anyway.
    if (peerId !== undefined && (why === "failed" || why === "ended"))
      directory.peerLost(peerId, hello?.addresses ?? [], now);
    if (why === "declined") this.#options.spared(announced.peerId);
    this.#options.ended(link, now);
    // A peer whose link was dropped as surplus is still alive and reachable through others, so its awareness states
    // stay.
    if (hello === undefined || why === "declined" || this.open().some((other) => other.processId === hello.processId))
      return;
    this.#options.emit({ type: "presence-lost", origin: hello.processId });
  }

  #wakeLink(link: Link, now: number, config: ReplicaConfig): void {
    if ("until" in link.state && now >= link.state.until) {
      const missing = MISSING[link.state.kind];
      this.refuse(link, "YARROW_LINK_SILENT", `no ${missing} within ${link.helloTimeoutMs} ms`, now);
    }
    if (link.state.kind !== "open") return;
    const mayRetry = link.isOverBudget && link.outgoing.waitingBytes === 0;
    if (mayRetry) link.isOverBudget = false;
    if (link.outgoing.takeDrained() || mayRetry) this.#options.drained(link, now);
    const silentMs = link.line.silentMs(config.linkSilentMs);
    if (now >= link.silentSince + silentMs) {
      this.refuse(link, "YARROW_LINK_SILENT", `nothing received for ${Math.round(silentMs)} ms`, now);
    } else if (now >= link.pingDueAt) {
      link.sendPing(now);
      if (link.meter?.pinged(now)) this.#options.exchange(link);
      link.pingDueAt = nextPeriodOn(link, now, link.pingWaitMs(config.pingIntervalMs));
    }
  }

  #mayDial(target: Target, now: number): ReturnType<MayDial> {
    if (this.isPausedByName(target.url) || this.isPausedByName(target.peerId)) return "no";
    const link = this.#linkTo(target);
    if (link === undefined) return "yes";
    // The TLS handshake of a probe takes several kilobytes of the line that the link uses.
    const mayWait = link.isStrained(now) && !target.isAwaited;
    return target.configured && !mayWait ? "look" : "no";
  }

  #linkTo({ url, processId }: Target): Link | undefined {
    return this.open().find(
      (link) =>
        (processId !== undefined && link.processId === processId) ||
        link.dialled === url ||
        (link.hello?.addresses.includes(url) ?? false),
    );
  }

  #send(link: Link, frames: readonly Uint8Array[]): void {
    if (link.outgoing.presenceLeads && frames.length > 0) this.#send(link, []);
    const presence = link.outgoing.takePresenceFrames();
    const send = { type: "send", link: link.id, frames } as const;
    if (presence.length > 0) {
      this.#options.emit({ ...send, frames: [...frames, ...presence], presenceFrames: presence.length });
    } else if (frames.length > 0) this.#options.emit(send);
  }

  #emitFact(fact: Fact): void {
    this.#options.emit({ type: "observe", fact });
  }
}

/** The other peer recognizes a demotion by this text. */
function describeNewRole(role: Role): string {
  return `this peer is a ${role} now`;
}
