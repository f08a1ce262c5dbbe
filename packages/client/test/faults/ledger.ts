/**
 * The oracle: which changes must reach a peer. Each change is a unique word in a document, a record or a file.
 *
 * A change is owed while it is promised or held. It is *promised* from the moment at which a page reports it as stored
 * until the store is cleared. It is *held* while a page is alive that has made it, or that showed it or had it in its
 * outbox when the store was cleared. Only a discard, a logout with `discard` and the erasure of its document excuse it.
 */
import { text } from "node:stream/consumers";

export class Ledger {
  readonly changes = [];
  /** It changes when a clearing starts and when it ends, and is odd in between. */
  epoch = 0;
  readonly #excuses = new Set();

  add(page, kind, name) {
    const word = `${page.user}-${this.changes.length}-word`;
    const change = { word, kind, name, user: page.user, maker: page, holders: new Set([page]), isPromised: false };
    change.isExcused = [...this.#excuses].some((covers) => covers(change));
    this.changes.push(change);
    return change;
  }

  /** `epoch` is the one in which the write began. */
  promise(change, epoch = this.epoch): void {
    if (epoch === this.epoch && epoch % 2 === 0) change.isPromised = true;
  }

  /** Excuses the matching changes, including new ones until the returned function is called. */
  excuse(covers) {
    for (const change of this.changes.filter(covers)) change.isExcused = true;
    this.#excuses.add(covers);
    return () => void this.#excuses.delete(covers);
  }

  erase(change): void {
    change.isErased = true;
    change.isExcused = true;
  }

  async clearing(pages, clear): Promise<void> {
    this.epoch++;
    for (const change of this.changes) {
      for (const page of pages)
        if (page.shows(change) || (change.isPromised && page.guards(change))) change.holders.add(page);
      change.isPromised = false;
    }
    await clear();
    this.epoch++;
  }

  owed() {
    const isHeld = ({ holders }) => [...holders].some(({ status }) => status !== "killed");
    return this.changes.filter((change) => !change.isExcused && (change.isPromised || isHeld(change)));
  }
}

/** How often a peer has the change, whole. */
export async function copiesAt(peer, { kind, name, word, id, content }): Promise<number> {
  if (kind === "file") {
    const files = await peer.files(name).catch(() => []);
    const own = files.filter(({ filename, complete }) => filename === word && complete);
    return own.length > 0 && (await text(await peer.readFile(name, id))) === content ? own.length : 0;
  }
  const { body, data } = (await peer.show(name))?.roots ?? {};
  if (kind === "deletion") return Number(!data);
  return JSON.stringify((body ?? data)?.value ?? "").split(word).length - 1;
}
