/** HTTP agents that connect through `address-race.ts`. Every outgoing request to a host name must use one. */
import dns from "node:dns";
import type { LookupOptions } from "node:dns";
import http from "node:http";
import https from "node:https";
import type { LookupFunction, Socket } from "node:net";
import type { Duplex } from "node:stream";
import { ChildController } from "../concurrency/child-controller.ts";
import { raceAddresses } from "./address-race.ts";

export interface RacingRequestOptions extends http.RequestOptions {
  /** The request's `signal` again. Node hides that from the agent, and ignores it until the agent has a socket. */
  readonly connectSignal?: AbortSignal | undefined;
}

type Connected = (error: Error | null, socket: Duplex) => void;

const PlainAgent = racing(http.Agent);
const SecureAgent = racing(https.Agent);

/** Its `destroy` also ends the attempts to connect. */
export function createAgent(isSecure: boolean, options: https.AgentOptions): http.Agent {
  return isSecure ? new SecureAgent(options) : new PlainAgent(options);
}

function racing(Agent: typeof http.Agent): typeof http.Agent {
  return class extends Agent {
    readonly #races = new Set<AbortController>();

    /**
     * Only Node knows whether its proxy settings apply to a host. It looks the host up at once if they do not, so a socket
     * that asks for a lookup is replaced by a race, and any other is left to Node.
     */
    override createConnection(options: RacingRequestOptions, connected?: Connected): Duplex | null | undefined {
      const asked: { host: string; lookupOptions: LookupOptions }[] = [];
      let lookup: LookupFunction = (host, lookupOptions) => void asked.push({ host, lookupOptions });
      const socket = super.createConnection({ ...options, lookup: (...question) => lookup(...question) }, connected);
      lookup = options.lookup ?? dns.lookup;
      const [question] = asked;
      if (question === undefined) return socket;
      socket?.destroy();
      const ended = new ChildController(options.connectSignal);
      const open = (only: LookupFunction): Socket => super.createConnection({ ...options, lookup: only }) as Socket;
      this.#races.add(ended);
      void raceAddresses({ ...question, lookup, open, signal: ended.signal })
        .then(
          (winner) => connected?.(null, winner),
          (error: Error) => connected?.(error, undefined as never),
        )
        .finally(() => {
          ended.release();
          this.#races.delete(ended);
        });
      return undefined;
    }

    override destroy(): void {
      for (const race of this.#races) race.abort();
      super.destroy();
    }
  };
}
