/**
 * The outcome of a demotion, for the status and the log. The engine (`replica/src/demotion/`) compares documents, but
 * some edits may exist only in this peer's history: those of a document that another writer has renamed or deleted, and
 * those that a merge has hidden. A follower cannot rescue them, so no peer counts as confirmed unless a writer does.
 */
import type { Fact } from "@yarrow/replica";
import type { DemotionStatus } from "../../api/status.ts";
import { sleep } from "../../base/time/background.ts";
import { atMost } from "../../base/concurrency/at-most.ts";
import { overallState } from "../../base/monitoring/demotion-state.ts";
import { performance } from "../../base/time/performance.ts";
import type { Kernel } from "../../documents/kernel.ts";
import type { PeerNames } from "../../members/peer-names.ts";
import type { PeerConflicts } from "../conflicts/index.ts";

type Verdict = Pick<DemotionStatus["peers"][number], "state" | "detail">;

const POLL_MS = 100;
const CHECKING: Verdict = { state: "sending", detail: "may lack conflicts, or edits of renamed or deleted documents" };
const UNSEARCHED = "may lack conflicts, because this peer is still searching for them";

export interface DemotionParts extends Pick<Kernel, "replica" | "queue" | "log"> {
  readonly conflicts: PeerConflicts;
  readonly peerNames: PeerNames;
}

export class Demotion {
  readonly #parts: DemotionParts;
  /** What the check of the history has made of each confirmation by the engine. */
  readonly #verdicts = new WeakMap<object, Verdict>();
  #isClosed = false;

  constructor(parts: DemotionParts) {
    this.#parts = parts;
  }

  get status(): DemotionStatus | undefined {
    const { replica, peerNames } = this.#parts;
    const { demotion } = replica;
    if (demotion === undefined) return undefined;
    const peers = demotion.peers.map((peer) => ({
      ...peer,
      name: peerNames.of(peer.peerId),
      ...(peer.state === "confirmed" && (this.#verdicts.get(peer) ?? CHECKING)),
    }));
    return { state: overallState([demotion, ...peers]), peers };
  }

  observe(fact: Fact): void {
    if (fact.kind === "demotion-advanced") void this.#check();
  }

  close(): void {
    this.#isClosed = true;
  }

  async #check(): Promise<void> {
    const peers = this.#parts.replica.demotion?.peers ?? [];
    const fresh = peers.filter((peer) => peer.state === "confirmed" && !this.#verdicts.has(peer));
    if (fresh.length > 0) {
      for (const peer of fresh) this.#verdicts.set(peer, CHECKING);
      const verdict = await this.#awaitRescues();
      for (const peer of fresh) this.#verdicts.set(peer, verdict);
    }
    this.#logOutcome();
  }

  /** A writer that has the same edits rescues them, and its records take a moment to arrive. */
  async #awaitRescues(): Promise<Verdict> {
    const { queue, conflicts, replica } = this.#parts;
    const deadline = performance.now() + replica.config.roleDrainMs;
    for (;;) {
      await queue.finish("lineage");
      await atMost(Math.max(0, deadline - performance.now()), conflicts.finish());
      if (this.#isClosed) return { state: "unconfirmed", detail: CHECKING.detail };
      const { unsaved } = queue;
      if (unsaved === undefined && conflicts.areSearched) return { state: "confirmed", detail: undefined };
      if (performance.now() >= deadline)
        return {
          state: "unconfirmed",
          detail: unsaved === undefined ? UNSEARCHED : `lacks some edits, because ${unsaved}`,
        };
      await sleep(POLL_MS);
    }
  }

  #logOutcome(): void {
    const { status } = this;
    if (status === undefined || status.state === "sending" || this.#isClosed) return;
    const { peerNames, log } = this.#parts;
    const peers = status.peers.map(({ peerId, detail }) => `${peerNames.label(peerId)} ${detail ?? "has confirmed"}`);
    const fields = { peers: peers.join("; ") || "none linked" };
    if (status.state === "confirmed") log({ level: "info", message: "the demotion is confirmed", fields });
    else log({ level: "warn", message: "the demotion is not confirmed; keep this peer's data folder", fields });
  }
}
