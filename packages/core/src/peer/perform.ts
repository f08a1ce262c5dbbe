/**
 * Executes the engine's effects, one at a time and in order. Everything that an effect describes is already on disk.
 */
import type { Event, Fact } from "@yarrow/replica";
import type { Handles } from "../documents/handles.ts";
import type { LinkSockets } from "../links/link-sockets.ts";
import type { Output } from "../engine/loop.ts";
import type { Requests } from "../engine/requests.ts";
import type { SessionSockets } from "../sessions/session-sockets.ts";
import type { WorkerPool } from "../engine/worker-pool.ts";

/** Everything outside the engine that an effect can reach. */
export interface Targets {
  readonly sessions: SessionSockets;
  readonly links: LinkSockets;
  readonly handles: Handles;
  readonly requests: Requests;
  readonly pool: WorkerPool;
  readonly syncDisk: () => void;
  readonly submit: (event: Event) => void;
  readonly observe: (fact: Fact) => void;
}

export function perform(effect: Output, targets: Targets): void {
  switch (effect.type) {
    case "session-send":
      return targets.sessions.send(effect.sessions, effect.frame);
    case "session-send-timed":
      return targets.sessions.sendTimed(effect.session, effect.frames);
    case "session-probe":
      return targets.sessions.probe(effect.sessions, effect.position);
    case "session-saved":
      return targets.sessions.saved(effect.session, effect.edits, effect.areSaved);
    case "session-close":
      return targets.sessions.close(effect.session, effect.code, effect.reason);
    case "answer":
    case "deliver":
    case "saved":
    case "confirmed":
    case "echo":
    case "gap":
    case "evict":
    case "rebound":
      return targets.handles.perform(effect);
    case "admitted":
    case "refused":
    case "presence":
    case "presence-lost":
    case "presence-wanted":
      // The relay handles these for sessions. Handles track their own state and use a separate session for awareness.
      return;
    case "edited-in-bulk":
    case "deleted":
    case "copies":
    case "compacted":
    case "verified":
    case "waited":
    case "role-set":
    case "handed-over":
    case "released":
      return targets.requests.settle(effect);
    case "sync-disk":
      return targets.syncDisk();
    case "send":
      return targets.links.send(effect.link, effect.frames);
    case "close-link":
      return targets.links.close(effect.link, `${effect.code} ${effect.detail}`);
    case "dial":
      return targets.links.dial(effect.url);
    case "work":
      void targets.pool.run(effect.job, effect.document).then((result) => {
        if (result.kind !== "task" && result.kind !== "describe")
          targets.submit({ type: "work-done", work: effect.work, result });
      });
      return;
    case "observe":
      return targets.observe(effect.fact);
  }
}
