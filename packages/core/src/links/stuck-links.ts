/** Reports the problem `replication` while links cannot make this peer equal to the others. */
import type { PeerId } from "@yarrow/protocol";
import type { Fact, LinkId } from "@yarrow/replica";
import type { Problems } from "../base/monitoring/problems.ts";
import { listSome } from "./link-advice.ts";

const REMEDY = "run yarrow verify, and check the version, the disk and the log of both peers";
const UPGRADE_REMEDY = "upgrade it to this peer's release, which keeps its edits";
const STALL_REMEDY = "check how long connections last on that line";
const ROLE_REMEDY = "list it as a writer in every trust list, or run yarrow promote with the owner's key, or demote it";
const ONE_SPACE = "with --space if only one space is affected";
const AHEAD_REMEDY = "to recover them, run yarrow promote, yarrow wait --equal and yarrow demote on that follower";

type LinkHealth = Omit<Extract<Fact, { kind: "link-health" }>, "kind">;

export class StuckLinks {
  readonly #problems: Problems;
  readonly #label: (peerId: PeerId) => string;
  /** The other peer's label, by link. */
  readonly #stuck = new Map<LinkId, string>();
  #health: LinkHealth = { stalled: [], refusals: [], outdated: [] };
  #roleFaults: Omit<Extract<Fact, { kind: "role-faults" }>, "kind"> = { refusedBy: [], ahead: [] };

  constructor(problems: Problems, label: (peerId: PeerId) => string = String) {
    this.#label = label;
    this.#problems = problems;
  }

  observe(fact: Fact): void {
    if (fact.kind === "reconciliation-stuck")
      this.#stuck.set(fact.link, fact.peerId ? this.#label(fact.peerId) : "unknown");
    else if (fact.kind === "reconciliation-resumed") this.#stuck.delete(fact.link);
    else if (fact.kind === "link-health") this.#health = fact;
    else if (fact.kind === "role-faults") this.#roleFaults = fact;
    else return;
    const details = [...this.#describe()];
    if (details.length === 0) this.#problems.end("replication");
    else this.#problems.report("replication", details.join("; "));
  }

  #list(peers: readonly PeerId[]): string {
    return listSome(peers.map((peerId) => this.#label(peerId)));
  }

  #describeOutdated({ peerId, release, url }: LinkHealth["outdated"][number]): string {
    return [this.#label(peerId), url && `at ${url}`, release && `(Yarrow ${release})`].filter(Boolean).join(" ");
  }

  *#describe(): Generator<string> {
    const { stalled, refusals, outdated } = this.#health;
    const { refusedBy, ahead } = this.#roleFaults;
    if (outdated.length > 0) {
      const peers = listSome(outdated.map((peer) => this.#describeOutdated(peer)));
      yield `peer ${peers} is too old to link with this one; ${UPGRADE_REMEDY}`;
    }
    if (refusedBy.length > 0)
      yield `peer ${this.#list(refusedBy)} refuses this writer, which it admits only as a follower; ${ROLE_REMEDY} (${ONE_SPACE})`;
    if (ahead.length > 0)
      yield `follower ${this.#list(ahead)} has changes that this writer lacks; ${AHEAD_REMEDY} (${ONE_SPACE})`;
    if (this.#stuck.size > 0)
      yield `some documents keep differing from those of peer ${listSome([...this.#stuck.values()])}; ${REMEDY}`;
    if (stalled.length > 0) {
      const peers = this.#list(stalled);
      yield `the link to peer ${peers} keeps reconnecting, but has stored nothing for ten minutes; ${STALL_REMEDY}`;
    }
    if (refusals.length > 0) yield `the link is refused at every configured address: ${listSome(refusals)}`;
  }
}
