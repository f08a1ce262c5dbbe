/** Finds the running replicas behind a public `Peer`, which exposes none of their parts. */
import { YarrowError } from "@yarrow/protocol";
import type { Kernel } from "../documents/kernel.ts";
import type { Loop } from "../engine/loop.ts";
import type { Consumers } from "../features/consumers/index.ts";
import type { Directory } from "../spaces/directory.ts";

export interface RunningReplica extends Pick<Kernel, "replica" | "store" | "scheduler" | "clock"> {
  readonly options: { readonly peers: readonly string[]; readonly discovery: boolean };
  readonly addresses: readonly string[];
  readonly loop: Loop;
  readonly consumers: Consumers;
  readonly awaitsState: () => boolean;
}

interface Hosted {
  readonly space?: string;
  /** A text says why the space is not running. */
  readonly running: RunningReplica | string;
}

export interface Registered {
  readonly name: string;
  /** Errors: YARROW_PEER_CLOSED. */
  readonly replicas: () => readonly Hosted[];
}

const registered = new WeakMap<object, Registered>();

export function registerPeer(peer: object, name: string, running: RunningReplica, assertOpen: () => void): void {
  const replicas = (): Hosted[] => {
    assertOpen();
    return [{ running }];
  };
  registered.set(peer, { name, replicas });
}

export function registerHost(peer: object, name: string, directory: Directory): void {
  const ofSpace = (space: string): Hosted => {
    try {
      return { space, ...lookUp(directory.ofSpace(space, "operator").peer).replicas()[0]! };
    } catch (error) {
      if (!(error instanceof YarrowError)) throw error;
      return { space, running: error.message };
    }
  };
  const replicas = (): Hosted[] => {
    directory.assertOpen();
    return directory.choices.map(ofSpace);
  };
  registered.set(peer, { name, replicas });
}

/** Errors: YARROW_CONFIG_INVALID. */
export function lookUp(peer: unknown): Registered {
  const found = registered.get(peer as object);
  if (found !== undefined) return found;
  throw new YarrowError("YARROW_CONFIG_INVALID", "settled takes only peers that createPeer has returned", {
    hint: "Await createPeer first, and import both from the same copy of @yarrow/core. For a client, await its writes.",
  });
}
