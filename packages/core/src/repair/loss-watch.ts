/** Reports the problem `quarantine`, which names the documents that have lost content. */
import { REVOCATIONS_PREFIX, hasOpenLoss, isLost } from "@yarrow/replica";
import type { DocumentRow, Fact } from "@yarrow/replica";
import type { Problems } from "../base/monitoring/problems.ts";
import type { SqliteStore } from "../store/sqlite-store.ts";

/** The problem names this many quarantined documents, and as many lost ones. */
const NAMED_MAX = 20;
/** Each new text is logged, so changes are collected for this long. */
const UPDATE_MS = 1_000;

export class LossWatch {
  readonly #store: SqliteStore;
  readonly #problems: Problems;
  #named = new Set<string>();
  #hasQuarantined = false;
  #revision = 0;
  #isStopped = false;
  #timer: NodeJS.Timeout | undefined;

  constructor(store: SqliteStore, problems: Problems) {
    this.#store = store;
    this.#problems = problems;
  }

  /** Returns a function that stops it. */
  start(): () => void {
    this.#update();
    return () => {
      this.#isStopped = true;
      clearTimeout(this.#timer);
    };
  }

  observe(fact: Fact): void {
    if (!this.#mayChange(fact)) return;
    if (this.#named.size === 0 || (this.#hasQuarantined && this.#store.countQuarantined() === 0)) this.#update();
    else this.#timer ??= setTimeout(() => void this.#updateLater(), UPDATE_MS).unref();
  }

  #mayChange(fact: Fact): boolean {
    if (fact.kind !== "committed") return fact.kind === "quarantined" || fact.kind === "repaired";
    // A commit can refill or delete a document, or bring another peer's loss.
    if (this.#hasQuarantined || this.#revision !== this.#store.lost.revision) return true;
    return this.#named.size > 0 && fact.names.some((name) => this.#named.has(name));
  }

  async #updateLater(): Promise<void> {
    try {
      await this.#store.syncs.synced();
      this.#timer = undefined;
      if (!this.#isStopped) this.#update();
    } catch {
      // The store has failed, which stops the peer.
    }
  }

  #update(): void {
    const store = this.#store;
    const count = store.countQuarantined();
    const lost = store.lost.list(NAMED_MAX + 1, hasOpenLoss);
    this.#hasQuarantined = count > 0;
    this.#revision = store.lost.revision;
    this.#named = new Set([...store.listQuarantined(NAMED_MAX), ...lost.slice(0, NAMED_MAX)]);
    if (this.#named.size === 0) return this.#problems.end("quarantine");
    const rows = [...this.#named].flatMap((name) => store.readDocument(name) ?? []);
    const groups = Map.groupBy(rows, describeLoss);
    const details = [...groups].map(
      ([how, some]) => `${how}: ${some.map(({ name }) => JSON.stringify(name)).join(", ")}`,
    );
    const more = count - rows.filter((row) => row.quarantined).length;
    if (more > 0) details.push(`${more} more in \`yarrow quarantine list\``);
    else if (lost.length > NAMED_MAX) details.push("more in `yarrow documents`");
    const revocations = store.listDocuments({
      prefix: REVOCATIONS_PREFIX,
      include: "alive",
      limit: Number.MAX_SAFE_INTEGER,
    });
    if (revocations.some(({ quarantined }) => quarantined))
      details.push("lost revocations apply only if a `revocations-DAY` file has them");
    this.#problems.report("quarantine", details.join("; "));
  }
}

function describeLoss(row: DocumentRow): string {
  if (isLost(row)) return "unreadable";
  return row.quarantined ? "incomplete" : "written over";
}
