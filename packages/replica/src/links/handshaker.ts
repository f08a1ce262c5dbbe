/**
 * The link handshake: hello, proof of the key, and acceptance by the peer that was dialled.
 *
 * Invariants
 * 1. If a proof is required, nothing that the other peer says is trusted before it has proved its key.
 * 2. The dialling peer opens the link only after the other has accepted it, so a link is in both views or in neither.
 * 3. A peer that is only probing an address sends no hello to a peer that it is already linked with.
 */
import type { Hello, PeerId, Proof, Statements } from "@yarrow/protocol";
import { FINGERPRINT_VERSION, normalPeerAddress, PROTOCOL_VERSION, PROTOCOL_VERSION_MIN } from "@yarrow/protocol";
import type { Fact } from "../effect.ts";
import { withoutLoopback } from "../addresses/loopback.ts";
import { isMetered, Meter, meterFeatures } from "./meter.ts";
import { asks, judgeCarrier, judgeCredential, judgeExpectedKey, notProved, proofStatement } from "./credentials.ts";
import { judgeHello, newerLinkStays } from "./handshake.ts";
import type { Link } from "./link.ts";
import type { LinksOptions } from "./links-options.ts";
import type { Links } from "./links.ts";
import { LINKS_PAUSED } from "./pauses.ts";

const NONE = new Uint8Array();
const JOINED_ALREADY = "these two peers are already linked";

export class Handshaker {
  readonly #options: LinksOptions;
  readonly #links: Links;
  readonly #named = new WeakSet<Link>();

  constructor(options: LinksOptions, links: Links) {
    this.#options = options;
    this.#links = links;
  }

  begin(link: Link): void {
    link.sentHello = this.#hello(link);
    link.send(link.sentHello);
  }

  takeHello(link: Link, said: Hello, now: number): void {
    const { processId, clusterId, directory, credentials } = this.#options;
    if (link.state.kind !== "handshaker")
      return this.#links.refuse(link, "YARROW_FRAME_INVALID", "unexpected second hello", now);
    const hello = { ...said, addresses: said.addresses.flatMap((address) => normalPeerAddress(address) ?? []) };
    this.#options.greeted?.(link, hello, now);
    const verdict = judgeHello({ processId, clusterId: clusterId() }, hello);
    const isKnown =
      hello.processId === processId || this.#links.open().some((one) => one.processId === hello.processId);
    if (isKnown && link.dialled !== undefined) directory.met(link.dialled, hello.peerId, hello.processId);
    if (verdict.kind === "refuse") return this.#links.refuse(link, verdict.code, verdict.detail, now);
    const carried =
      judgeExpectedKey(link.expectedKeys, hello) ?? (credentials && judgeCarrier(credentials, link, hello));
    if (carried !== undefined) return this.#links.refuse(link, carried.code, carried.detail, now);
    if (link.sentHello === undefined) {
      if (isKnown) return this.#links.refuse(link, "YARROW_LINK_DUPLICATE", JOINED_ALREADY, now);
      this.begin(link);
    }
    const { until } = link.state;
    if (credentials !== undefined && hello.nonce.length > 0) {
      this.#links.statements.show(link);
      link.send({ type: "proof", signature: credentials.sign(proofStatement(link.sentHello!, hello)) });
    }
    if (!asks(credentials) && link.expectedKeys === undefined) return this.#proceed(link, hello, now);
    const refusal =
      asks(credentials) && !this.#links.statements.mayShow(hello) ? judgeCredential(credentials, hello) : undefined;
    if (refusal !== undefined) return this.#links.refuse(link, refusal.code, refusal.detail, now);
    link.state = { kind: "proving", hello, until };
  }

  /**
   * Stores the statements that a peer presents about itself before its proof. They are ignored if no proof is required.
   */
  takeShown(link: Link, { statements }: Statements, now: number): void {
    if (link.state.kind === "handshaker")
      this.#links.refuse(link, "YARROW_FRAME_INVALID", "hello must come first", now);
    else if (link.state.kind === "proving") link.shown = statements;
  }

  /** Verifies a proof. The result is kept even if none was required, because the cluster may get an owner later. */
  takeProof(link: Link, { signature }: Proof, now: number): void {
    const { state, sentHello } = link;
    const { credentials } = this.#options;
    if (!("hello" in state) || (link.proved && asks(credentials))) {
      return this.#links.refuse(link, "YARROW_FRAME_INVALID", "unexpected proof message", now);
    }
    if (credentials === undefined) return;
    const { hello } = state;
    link.proved =
      hello.publicKey.length > 0 && credentials.verify(hello.publicKey, proofStatement(hello, sentHello!), signature);
    if (state.kind !== "proving") return;
    if (link.proved) this.#links.statements.proved(link, now);
    const refusal = !link.proved
      ? notProved(hello)
      : asks(credentials)
        ? judgeCredential(credentials, hello)
        : undefined;
    if (refusal !== undefined) return this.#links.refuse(link, refusal.code, refusal.detail, now);
    this.#proceed(link, hello, now);
  }

  /** Called when the dialled peer has accepted us as a neighbour. */
  takeNeighbour(link: Link, revocations: Uint8Array | undefined, now: number): void {
    if (link.state.kind === "asking") this.#open(link, { ...link.state.hello, revocations }, now);
  }

  /** Only the first name of a link counts, so that a peer cannot fill the log or keep the disk busy with names. */
  takeName(link: Link, peerName: string): void {
    if (this.#named.has(link)) return;
    this.#named.add(link);
    this.#options.named(link, peerName);
    this.#emitFact({
      kind: "peer-named",
      peerId: link.peerId!,
      peerName,
      ...(link.isEphemeral && { ephemeral: true }),
    });
  }

  /** Ends the exchange. The dialled peer now decides, and the dialling peer waits for that decision. */
  #proceed(link: Link, hello: Hello, now: number): void {
    if (!link.weDialled) return this.#open(link, hello, now);
    this.#options.directory.met(link.dialled!, hello.peerId, hello.processId);
    this.#options.answered(link.dialled!, hello, now);
    link.state = { kind: "asking", hello, until: now + link.helloTimeoutMs };
  }

  #open(link: Link, said: Hello, now: number): void {
    const { processId, clusterId, adoptCluster, directory, peerId, peerName, config, admits } = this.#options;
    if (isMetered(link.sentHello!, said)) link.meter = new Meter(config, link, now);
    link.advertised = said.addresses;
    const hello = link.isOnOtherMachine ? { ...said, addresses: withoutLoopback(said.addresses) } : said;
    // Check again: this peer may have joined a cluster while it was waiting for the proof.
    const verdict = judgeHello({ processId, clusterId: clusterId() }, hello);
    if (verdict.kind === "refuse") return this.#links.refuse(link, verdict.code, verdict.detail, now);
    this.#links.markOpen(link, hello, now);
    if (this.#links.isPaused(link)) return this.#links.refuse(link, "YARROW_LINK_PAUSED", LINKS_PAUSED, now);
    if (!this.#winsOverOthers(link, hello, now)) return;
    const isDeclined = !link.weDialled && !admits(link, now);
    if (this.#links.isOverLimit) {
      const detail = `this peer has reached its limit of ${config.linksMax} links`;
      return this.#links.refuse(link, "YARROW_LINK_LIMIT", detail, now);
    }
    if (isDeclined && hello.wish === "low" && !link.metered) this.#options.spared(hello.peerId);
    if (isDeclined) return this.#links.refuse(link, "YARROW_VIEW_FULL", "this peer already has enough links", now);
    if (verdict.kind === "adopt" && !adoptCluster(verdict.clusterId)) {
      return this.#links.refuse(link, "YARROW_STORE_FULL", "cannot store the cluster id because the disk is full", now);
    }
    if (hello.peerId === peerId || this.#othersHave(link, hello.peerId)) {
      this.#emitFact({ kind: "duplicate-identity", peerId: hello.peerId });
    }
    if (link.dialled !== undefined) directory.linked(link.dialled, hello.peerId, hello.processId, now);
    link.outgoing.limit(this.#links.rateLimits.of(link.names), now);
    if (!link.weDialled) link.send({ type: "neighbour", revocations: this.#options.revocationsSum() });
    if (peerName !== undefined) link.send({ type: "name", name: peerName });
    link.announced = hello;
    // On either side, one round trip has passed since the WebSocket opened.
    link.line.sample(link.lag.stopwatchMs(now));
    if (link.local) link.outgoing.assumeFast();
    if (this.#options.compression !== undefined) link.compressWith(this.#options.compression);
    this.#emitFact({ kind: "link-up", link: link.id, peerId: hello.peerId, url: link.dialled });
    if (link.key !== undefined) this.#options.credentials?.encrypted?.(link.key);
    this.#links.statements.opened(link);
    this.#options.opened(link, now);
    this.#followPerhaps(link);
    link.pingDueAt = link.beatsIn ? now : now + config.pingIntervalMs;
  }

  /** Starts following the peer that dialled us, if it is at one of our configured upstream addresses. */
  #followPerhaps(link: Link): void {
    const { own, hello } = link;
    if (hello === undefined || own.follows || own.role !== "follower" || hello.role !== "follower") return;
    if (this.#options.directory.isConfigured(hello)) link.follow();
  }

  /** Closes either this link or the older links to the same process. Returns whether this one stays. */
  #winsOverOthers(link: Link, hello: Hello, now: number): boolean {
    for (const other of this.#links.open()) {
      if (other === link || other.processId !== hello.processId) continue;
      const stays = newerLinkStays(other, link, this.#options.processId, hello.processId);
      const loser = stays ? other : link;
      if (loser.dialled !== undefined) this.#options.directory.met(loser.dialled, hello.peerId, hello.processId);
      this.#links.refuse(loser, "YARROW_LINK_DUPLICATE", JOINED_ALREADY, now);
      if (stays) continue;
      this.#followPerhaps(other);
      return false;
    }
    return true;
  }

  #othersHave(link: Link, peerId: PeerId): boolean {
    return this.#links.open().some((other) => other !== link && other.peerId === peerId);
  }

  #hello(link: Link): Hello {
    const { peerId, processId, addresses, clusterId, lastSequence, credentials, features, release } = this.#options;
    return {
      type: "hello",
      protocolMin: PROTOCOL_VERSION_MIN,
      protocolMax: PROTOCOL_VERSION,
      fingerprintVersion: FINGERPRINT_VERSION,
      features: features() | meterFeatures(this.#options.metered === true, link.local),
      clusterId: clusterId(),
      peerId,
      processId,
      addresses,
      lastSequence: lastSequence(),
      publicKey: credentials?.publicKey ?? NONE,
      nonce: credentials?.nonce() ?? NONE,
      ...link.own,
      ...(release === undefined ? {} : { release }),
      revocations: link.weDialled ? this.#options.revocationsSum() : undefined,
    };
  }

  #emitFact(fact: Fact): void {
    this.#options.emit({ type: "observe", fact });
  }
}
