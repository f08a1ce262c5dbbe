/** The interface through which the relay uses a replica. */
import type { Effect, Event } from "@yarrow/replica";

export interface ReplicaPort {
  /** Handles a batch. Its effects may be performed once the store has synced what it committed. */
  step(events: readonly Event[], now: number): Effect[];
  /** Handles an event between steps if it carries only awareness, and returns whether it did. */
  takePresence(event: Event, now: number): boolean;
  /** The effects of `takePresence`, which may be performed at once. */
  flushPresence(): Effect[];
  /** Why sessions are not accepted yet, as a message for the user; undefined if they are. */
  notYet(): string | undefined;
  /** Whether the document already contains everything in the update. False for an invalid update. */
  holds(name: string, update: Uint8Array, now: number): boolean;
  /** The latest time for the next `step`; Infinity if nothing is scheduled. */
  nextDeadline(): number;
  /** The encoded state vector of a document's committed content. Empty if the document is deleted or does not exist. */
  stateVector(name: string, now: number): Uint8Array;
  /** The same without the edits that still wait for copies. A client takes a state vector as an acknowledgement. */
  acknowledgedStateVector(name: string, now: number): Uint8Array;
}
