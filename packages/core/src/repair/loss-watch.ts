/** Reports the problem `quarantine`, which names the documents that have lost content. */
import { isLost } from "@yarrow/replica";
import type { Fact } from "@yarrow/replica";
import type { Problems } from "../base/problems.ts";
import { REVOCATIONS_PREFIX } from "../companions/names.ts";
import type { SqliteStore } from "../store/sqlite-store.ts";

/** The problem names this many documents, and counts the rest. */
const NAMED_MAX = 20;
/** Each new text is logged, so changes are collected for this long. */
const UPDATE_MS = 1_000;

export class LossWatch {
  readonly #store: SqliteStore;
  readonly #problems: Problems;
  #isReported = false;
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

  observe({ kind }: Fact): void {
    // A commit can refill or delete a document.
    if (kind !== "quarantined" && !(this.#isReported && (kind === "repaired" || kind === "committed"))) return;
    if (!this.#isReported || this.#store.countQuarantined() === 0) this.#update();
    else this.#timer ??= setTimeout(() => void this.#updateLater(), UPDATE_MS).unref();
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
    this.#isReported = count > 0;
    if (count === 0) return this.#problems.end("quarantine");
    const rows = store.listQuarantined(NAMED_MAX).flatMap((name) => store.readDocument(name) ?? []);
    const groups = Map.groupBy(rows, (row) => (isLost(row) ? "unreadable" : "incomplete"));
    const details = [...groups].map(
      ([how, some]) => `${how}: ${some.map(({ name }) => JSON.stringify(name)).join(", ")}`,
    );
    if (count > rows.length) details.push(`${count - rows.length} more in \`yarrow quarantine list\``);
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
