/**
 * Loads the code for records and files if the device has some, and the page has not started that code itself.
 *
 * Invariants
 *
 * 1. A part stays unloaded only while a read of the store finds nothing of it, and no other tab speaks of it.
 * 2. Nothing waits for a download, which can hang. The outbox goes on sending documents meanwhile.
 */
import type { ClientError } from "../base/api.ts";
import { clientError } from "../base/store.ts";
import type { PartKind } from "../base/unsent.ts";
import type { ClientInternals } from "../document/internals.ts";
import { UNSENT_FILES, UNSENT_RECORDS, hasAny, listPrivateDatabases } from "../storage/private-databases.ts";
import type { Place } from "../storage/private-databases.ts";
import type { TabChannel } from "../storage/tabs.ts";
import { EARLY_MESSAGES_MAX } from "./limits.ts";

interface Loadable {
  /** Also the name of its channel. */
  readonly plural: string;
  /** They include the saved copies, which the daily check for ended ones must reach. */
  readonly places: readonly Place[];
  /** Resolves to the function that starts the part. */
  load(): Promise<(client: ClientInternals) => unknown>;
}

const PARTS: Record<PartKind, Loadable> = {
  record: {
    plural: "records",
    places: [...UNSENT_RECORDS, ["records", "rows"]],
    load: async () => (await import("../collection/views/unsent.ts")).startRecords,
  },
  file: {
    plural: "files",
    places: [...UNSENT_FILES, ["files", "kept"]],
    load: async () => (await import("../files/client-files.ts")).filesOf,
  },
};

export const PART_KINDS = Object.keys(PARTS) as PartKind[];

export class PartLoader {
  /** The parts that the device has, and that have not started. One has an error once its code has failed to load. */
  readonly missing = new Map<PartKind, ClientError | undefined>();
  /** The parts of which the first read of the store has found nothing. */
  readonly wereAbsent = new Set<PartKind>();
  /** What other tabs have said of the missing parts. A file is announced before it is stored. */
  readonly messages = new Map<PartKind, readonly unknown[]>();
  readonly #client: ClientInternals;
  readonly #changed: () => void;
  /** It has the parts that may still have to be loaded. */
  readonly #tabs = new Map<PartKind, TabChannel<unknown>>();
  readonly #attempts = new Map<PartKind, Promise<unknown>>();

  constructor(client: ClientInternals, changed: () => void) {
    const { storage } = client;
    this.#client = client;
    this.#changed = changed;
    for (const kind of PART_KINDS) {
      if (!storage) this.wereAbsent.add(kind);
      else
        this.#tabs.set(
          kind,
          storage.openChannel(storage.namespace + PARTS[kind].plural, (message) => this.#receive(kind, message)),
        );
    }
  }

  /** It never rejects. If the store cannot be read, the part's own code finds out what is wrong. */
  async refresh(): Promise<void> {
    if (!this.#tabs.size) return;
    const storage = this.#client.storage!;
    const existing = await listPrivateDatabases(storage).catch(() => undefined);
    for (const kind of this.#tabs.keys()) {
      if (!existing || (await hasAny(storage, existing, PARTS[kind].places).catch(() => true))) this.#load(kind);
      else if (!this.missing.has(kind)) this.wereAbsent.add(kind);
    }
  }

  /** Waits for an attempt that is under way. Resolves to the error if the part's code is still missing. */
  async whenLoaded(kind: PartKind): Promise<ClientError | undefined> {
    await this.#attempts.get(kind);
    return this.missing.get(kind);
  }

  /** The part has started, or the outbox has closed. */
  stop(kind: PartKind): void {
    this.missing.delete(kind);
    this.messages.delete(kind);
    this.#tabs.get(kind)?.close();
    this.#tabs.delete(kind);
  }

  #receive(kind: PartKind, message: unknown): void {
    this.messages.set(kind, [...(this.messages.get(kind) ?? []), message].slice(-EARLY_MESSAGES_MAX));
    this.#load(kind);
  }

  #load(kind: PartKind): void {
    if (this.#attempts.has(kind) || !this.#tabs.has(kind)) return;
    const part = PARTS[kind];
    // The error stays during another attempt.
    const earlier = this.missing.get(kind);
    const fail = (cause: unknown): void => {
      this.#attempts.delete(kind);
      if (earlier || !this.#tabs.has(kind)) return;
      const message = `the code for this device's ${part.plural} cannot be loaded; reload the page with a network`;
      this.missing.set(kind, clientError("storage", message, cause));
      this.#changed();
    };
    const attempt = part.load().then((start) => this.#tabs.has(kind) && start(this.#client), fail);
    this.#attempts.set(kind, attempt);
    this.missing.set(kind, earlier);
    this.#changed();
  }
}
