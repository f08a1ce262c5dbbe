/**
 * Paces the devices that connect together, as after a failover. Authenticating each one at once would keep the
 * connections behind it, such as a writer's or a health check's, from being accepted for seconds.
 */
import type { Socket } from "node:net";
import { firstOf, whenElapsed } from "../base/concurrency/waits.ts";
import type { Target } from "../base/network/http-messages.ts";
import { deviceQueue } from "../documents/feed/device-queue.ts";
import { ARRIVAL_WAIT_MS_MAX } from "../documents/feed/feed-limits.ts";

export class ArrivingDevices {
  /** The connections that have not sent a request yet. */
  readonly #unused = new WeakSet<Socket>();

  noteConnection(socket: Socket): void {
    this.#unused.add(socket);
    deviceQueue().noteConnection();
  }

  /** Calls `respond` at once, unless the request is the one with which a collection or a list begins at a peer. */
  admit(tcp: Socket, target: Target, respond: () => void): void {
    if (!this.#unused.delete(tcp) || !beginsFeed(target)) return respond();
    // The caller is not known yet, so all arrivals share one lane.
    const whenTurn = deviceQueue().whenTurn("transfer", [this, "", undefined]);
    void firstOf(whenTurn, whenElapsed(ARRIVAL_WAIT_MS_MAX)).then(respond);
  }
}

function beginsFeed({ path, search }: Target): boolean {
  return path.endsWith("/changes") && search.get("waitMs") === "0";
}
