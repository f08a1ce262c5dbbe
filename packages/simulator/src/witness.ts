/** The hooks through which checkers observe a simulation. */
import type { SessionEffect } from "@yarrow/relay";
import type { Effect } from "@yarrow/replica";
import type { Browser } from "./browser.ts";
import type { Exposed } from "./checkers/durability.ts";
import type { SimulatedPeer } from "./peer.ts";

export type Deliver = Extract<Effect, { type: "deliver" }>;

export interface Writing {
  /** Documents whose deletion was requested in this batch and permitted. */
  readonly asked: ReadonlySet<string>;
  /** Whether the peer may originate changes: it was a writer before or after the step. */
  readonly originates: boolean;
}

export interface Witness {
  /** A step wrote these documents. Called before its effects are performed. */
  readonly written?: (peer: SimulatedPeer, names: readonly string[], how: Writing) => void;
  /** A step that wrote documents has returned these effects. */
  readonly stepped?: (peer: SimulatedPeer, effects: readonly (Effect | SessionEffect)[]) => void;
  /** A peer delivered new content, which must already be durable. */
  readonly shown?: (peer: SimulatedPeer, effect: Deliver) => void;
  /** A client wrote. */
  readonly wrote?: (client: number, name: string, update: Uint8Array) => void;
  /** A client received the echo of its edit, and may now discard it. `incarnation` is the peer's when it was sent. */
  readonly acknowledged?: (browser: Browser, peer: SimulatedPeer, clock: number, incarnation: number) => void;
  /** A client sent its edits up to `clock` to a peer. */
  readonly offered?: (peer: SimulatedPeer, client: number, clock: number) => void;
  /** A follower was promoted to writer. */
  readonly promoted?: (peer: SimulatedPeer) => void;
  /** A peer that requires replica acknowledgements sent a frame to the tab at `address`. */
  readonly sent?: (peer: SimulatedPeer, address: string, name: string, frame: Uint8Array) => void;
  /** A peer started on a new folder, with the addresses of other peers. */
  readonly created?: (peer: SimulatedPeer) => void;
  /** Such a peer finished its initial sync and now accepts browsers. */
  readonly filled?: (peer: SimulatedPeer, because: string) => void;
  /** A crash undid a commit before its sync. `exposed` is the content that the peer had sent since that commit. */
  readonly undone?: (peer: SimulatedPeer, exposed: readonly Exposed[]) => void;
  /** A disk legitimately lost data. */
  readonly lost?: (peer: SimulatedPeer) => void;
}

/** An invariant was broken. It ends the run. */
export class Violation extends Error {
  override readonly name = "Violation";
}

export function violated(checker: string, message: string): never {
  throw new Violation(`${checker}: ${message}`);
}
