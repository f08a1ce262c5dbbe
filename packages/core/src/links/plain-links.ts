/**
 * Reports the problem `encryption` while a link to a trusted key is plaintext. If this peer dialled the link, it keeps
 * trying peer TLS beside it, and replaces the link as soon as that works. A link through an embedding program's server
 * is only logged, because that setup is supported and never has peer TLS.
 */
import type { PeerId } from "@yarrow/protocol";
import type { LinkId } from "@yarrow/replica";
import { PEER_TLS_RETRY_MS, PEER_TLS_RETRY_MS_MAX } from "../base/limits.ts";
import type { LogLine } from "../base/monitoring/log.ts";
import type { Problems } from "../base/monitoring/problems.ts";
import { listSome } from "./link-advice.ts";

const REMEDY = "give both peers --trust, and link to a peer's own port or to a wss:// address";

export interface PlainLinksParts {
  readonly problems: Problems;
  readonly log: ((line: LogLine) => void) | undefined;
  readonly offersPeerTls: (url: string) => Promise<boolean>;
  readonly close: (link: LinkId, reason: string) => void;
}

export class PlainLinks {
  readonly #parts: PlainLinksParts;
  readonly #links = new Map<LinkId, { readonly peerId: PeerId; timer?: NodeJS.Timeout }>();

  constructor(parts: PlainLinksParts) {
    this.#parts = parts;
  }

  opened(link: LinkId, peerId: PeerId, dialled: string | undefined): void {
    this.#links.set(link, { peerId });
    if (dialled !== undefined) this.#retry(link, dialled, PEER_TLS_RETRY_MS);
    this.#report();
  }

  openedEmbedded(peerId: PeerId): void {
    const message = "a link through an embedding program's server is not encrypted";
    const hint = "To encrypt it, link to a wss:// address or to the peer's own port.";
    this.#parts.log?.({ level: "warn", message, fields: { peerId, hint } });
  }

  closed(link: LinkId): void {
    clearTimeout(this.#links.get(link)?.timer);
    if (this.#links.delete(link)) this.#report();
  }

  #retry(link: LinkId, url: string, waitMs: number): void {
    const { offersPeerTls, close } = this.#parts;
    const plain = this.#links.get(link);
    if (plain === undefined) return;
    plain.timer = setTimeout(async () => {
      if (await offersPeerTls(url)) close(link, "reconnecting with peer TLS");
      else this.#retry(link, url, Math.min(2 * waitMs, PEER_TLS_RETRY_MS_MAX));
    }, waitMs).unref();
  }

  #report(): void {
    const { problems } = this.#parts;
    if (this.#links.size === 0) return problems.end("encryption");
    const peers = listSome([...this.#links.values()].map(({ peerId }) => peerId));
    problems.report("encryption", `the link to peer ${peers} is not encrypted with TLS; ${REMEDY}`);
  }
}
