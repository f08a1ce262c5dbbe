/** What uploads and downloads share: their requesters and the queues of transfers. */
import { clientError } from "../base/store.ts";
import type { ClientInternals } from "../document/internals.ts";
import { Requester } from "../net/requester.ts";
import type { Answer, RequestError } from "../net/requester.ts";
import { TransferQueue } from "../net/transfers.ts";
import { ANSWER_MS } from "./limits.ts";
import type { Content } from "./store.ts";

export class FileRequests {
  readonly #client: ClientInternals;
  readonly #closed = new AbortController();
  readonly #queues: readonly TransferQueue[];
  /** When each peer has last left a transfer without an answer. */
  readonly #unansweredAt: number[] = [];
  /** The peer of the last transfer. The next ones start there, because a more preferred one may be a follower. */
  #last: number | undefined;
  /** When a request next starts at the most preferred peer that answers. */
  #returnAt = 0;

  constructor(client: ClientInternals) {
    this.#client = client;
    this.#queues = client.peers.urls.map((url) => new TransferQueue(url));
  }

  requesterFor(name: string, cancelled?: AbortSignal): Requester {
    const { peers, tokens } = this.#client;
    const requester = new Requester(
      peers,
      tokens.forDocument(() => name),
      ANSWER_MS,
      this.#closed.signal,
      cancelled,
    );
    if (performance.now() < this.#returnAt) requester.peer = peers.skipSilent(this.#last ?? 0);
    else if (requester.peer !== this.#last) this.#returnAt = performance.now() + peers.returnMs;
    this.#checkSilent(requester, name);
    return requester;
  }

  transfer<Result>(
    { peer }: Requester,
    direction: "upload" | "download",
    task: () => Promise<Result>,
  ): Promise<Result> {
    const queuedAt = performance.now();
    return this.#queues[peer]!.run(direction, async () => {
      // Each transfer in the queue of a frozen peer would otherwise wait for its own timeout.
      if ((this.#last ?? peer) !== peer && (this.#unansweredAt[peer] ?? 0) > queuedAt)
        throw clientError("unavailable", "the peer has not answered an earlier request");
      try {
        const result = await task();
        this.#last = peer;
        return result;
      } catch (error) {
        if (!(error as RequestError).status) this.#unansweredAt[peer] = performance.now();
        throw error;
      }
    });
  }

  close(): void {
    this.#closed.abort();
  }

  /** The page may have no list that would notice a peer's return. Any answer of the peer ends its silence. */
  #checkSilent(requester: Requester, name: string): void {
    for (let peer = 0; peer < requester.peer; peer++)
      if (this.#client.peers.isSilent(peer)) void requester.check(peer, pathOf("rename", name));
  }
}

export function pathOf(route: string, name: string): string {
  return `${route}/${encodeURIComponent(name)}`;
}

export function receiptOf(headers: Answer["headers"]): Content["receipt"] {
  const stamp = headers.get("yarrow-stamp");
  return stamp ? { stamp, cluster: headers.get("yarrow-cluster") ?? undefined } : undefined;
}

/** Whether a server in front of the peer has rejected the user's login. Another peer may have no such server. */
export function needsLogin({ code, reply }: RequestError): boolean {
  return code === "denied" && !reply;
}

/** Whether waiting for the network cannot help. */
export function isRefusal({ code, status }: RequestError): boolean {
  if (code === "invalid") return status === 400 || status === 415;
  return ["config", "denied", "deleted", "too-large", "storage"].includes(code);
}

/** Resolves to `late` if the promise takes longer than this. */
export function within<Result>(ms: number, pending: Promise<Result>, late: Result): Promise<Result> {
  let timer: ReturnType<typeof setTimeout> | undefined;
  const timeout = new Promise<Result>((resolve) => (timer = setTimeout(resolve, ms, late)));
  return Promise.race([pending, timeout]).finally(() => clearTimeout(timer));
}
