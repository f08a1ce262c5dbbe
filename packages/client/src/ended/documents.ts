/** The offline copies of documents in the check. One that has ended is opened, and the peer's rejection removes it. */
import { identifying } from "../base/record-writers.ts";
import type { OpenDocument } from "../document/document.ts";
import type { ClientInternals } from "../document/internals.ts";
import { inspectCopies } from "../document/offline-copy.ts";
import type { Copy, CopySource } from "./check.ts";
import { CHECK_REFUSALS_MAX } from "./limits.ts";

export class StoredDocuments implements CopySource {
  /** The documents that it has opened. */
  readonly opened = new WeakSet<OpenDocument>();
  readonly #client: ClientInternals;

  constructor(client: ClientInternals) {
    this.#client = client;
  }

  /** An open document hears of its end by itself. */
  async names(): Promise<string[]> {
    return ((await this.#client.storage?.copies()) ?? []).filter((name) => !this.#client.find(name));
  }

  async copies(reported: ReadonlyMap<string, unknown>): Promise<Copy[]> {
    const copies: Copy[] = [];
    let refusals = 0;
    for (const name of (await this.names()).filter((stored) => reported.has(stored))) {
      if (this.#client.isClosed) break;
      // The outbox reports a copy that cannot be read.
      const inspection = await inspectCopies(this.#client.storage!, name).catch(() => undefined);
      let opening: Promise<void> | undefined;
      const open = async (): Promise<void> => {
        if (refusals < CHECK_REFUSALS_MAX && (await this.#open(name)) === "refused") refusals++;
      };
      const stamp = inspection?.incarnation?.toString();
      // Opening a name sends all its copies.
      for (const clients of inspection?.writers.map(identifying) ?? [])
        if (clients.length) copies.push({ name, about: { clients, stamp }, remove: () => (opening ??= open()) });
    }
    return copies;
  }

  /** Resolves when a peer has taken or rejected the document. Rejects when the document has found all peers silent. */
  #open(name: string): Promise<string> | undefined {
    if (this.#client.find(name)) return undefined;
    const document = this.#client.open(name) as OpenDocument;
    // The application must not get this one. By the name, it means the document that has it now.
    document.isHidden = true;
    this.opened.add(document);
    return new Promise((resolve, reject) => {
      const end = (): void => {
        const { connection, error } = document.state;
        unsubscribe();
        document.close();
        if (["connected", "refused", "deleted"].includes(connection)) resolve(connection);
        else reject(error ?? new Error("no peer answered"));
      };
      const unsubscribe = document.subscribe(({ connection }) => connection === "connecting" || end());
    });
  }
}
