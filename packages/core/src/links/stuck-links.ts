/** Reports the problem `replication` while links cannot make this peer equal to the others. */
import type { PeerId } from "@yarrow/protocol";
import type { Fact, LinkId } from "@yarrow/replica";
import type { Problems } from "../base/problems.ts";
import { listSome } from "./link-advice.ts";

const REMEDY = "run yarrow verify, and check the version, the disk and the log of both peers";
const STALL_REMEDY = "check how long connections last on that line, and upgrade both peers";

export class StuckLinks {
  readonly #problems: Problems;
  readonly #label: (peerId: PeerId) => string;
  /** The other peer's label, by link. */
  readonly #stuck = new Map<LinkId, string>();
  #health: Omit<Extract<Fact, { kind: "link-health" }>, "kind"> = { stalled: [], refusals: [] };

  constructor(problems: Problems, label: (peerId: PeerId) => string = String) {
    this.#label = label;
    this.#problems = problems;
  }

  observe(fact: Fact): void {
    if (fact.kind === "reconciliation-stuck")
      this.#stuck.set(fact.link, fact.peerId ? this.#label(fact.peerId) : "unknown");
    else if (fact.kind === "reconciliation-resumed") this.#stuck.delete(fact.link);
    else if (fact.kind === "link-health") this.#health = fact;
    else return;
    const details = [...this.#describe()];
    if (details.length === 0) this.#problems.end("replication");
    else this.#problems.report("replication", details.join("; "));
  }

  *#describe(): Generator<string> {
    const { stalled, refusals } = this.#health;
    if (this.#stuck.size > 0)
      yield `some documents keep differing from those of peer ${listSome([...this.#stuck.values()])}; ${REMEDY}`;
    if (stalled.length > 0) {
      const peers = listSome(stalled.map((peerId) => this.#label(peerId)));
      yield `the link to peer ${peers} keeps reconnecting, but has stored nothing for ten minutes; ${STALL_REMEDY}`;
    }
    if (refusals.length > 0) yield `the link is refused at every configured address: ${listSome(refusals)}`;
  }
}
