/**
 * Counts the bytes exchanged with each peer since this process started. They are TCP payload, with TLS and handshakes,
 * and are read from the sockets only when they are asked for or a socket closes.
 */
import type { Socket } from "node:net";
import type { PeerId } from "@yarrow/protocol";
import type { LinkStatus } from "../api/status.ts";
import { tcpOf } from "./tcp.ts";

/** Peers and addresses whose byte counts are kept. Beyond this, the one that has been unused longest starts again at 0. */
const ACCOUNTS_MAX = 4_096;

type Bytes = Pick<LinkStatus, "sentBytes" | "receivedBytes">;

interface Account {
  sentBytes: number;
  receivedBytes: number;
  readonly open: Set<Socket>;
}

export class LinkTraffic {
  readonly #accounts = new Map<string, Account>();
  readonly #owners = new WeakMap<Socket, Account>();

  /** Charges all bytes of a connection to a dialled address or, once it is known, to the peer instead. */
  charge(socket: Socket, peerOrUrl: string): void {
    const tcp = tcpOf(socket);
    if (tcp.destroyed) return;
    const former = this.#owners.get(tcp);
    if (former === undefined) tcp.once("close", () => this.#settle(tcp));
    else former.open.delete(tcp);
    const account = this.#use(peerOrUrl);
    account.open.add(tcp);
    this.#owners.set(tcp, account);
  }

  /** Returns the bytes of a peer's links, plus those of the dials to its address that did not become a link. */
  of(peerId: PeerId | undefined, url: string | undefined): Bytes {
    const total = { sentBytes: 0, receivedBytes: 0 };
    for (const account of [peerId, url].flatMap((name) => this.#accounts.get(name ?? "") ?? [])) {
      total.sentBytes += account.sentBytes;
      total.receivedBytes += account.receivedBytes;
      for (const tcp of account.open) add(total, tcp);
    }
    return total;
  }

  #settle(tcp: Socket): void {
    const account = this.#owners.get(tcp)!;
    account.open.delete(tcp);
    add(account, tcp);
  }

  #use(name: string): Account {
    const account = this.#accounts.get(name) ?? { sentBytes: 0, receivedBytes: 0, open: new Set() };
    this.#accounts.delete(name);
    for (const [other, { open }] of this.#accounts) {
      if (this.#accounts.size < ACCOUNTS_MAX) break;
      if (open.size === 0) this.#accounts.delete(other);
    }
    this.#accounts.set(name, account);
    return account;
  }
}

function add(total: Omit<Account, "open">, tcp: Socket): void {
  total.sentBytes += tcp.bytesWritten;
  total.receivedBytes += tcp.bytesRead;
}
