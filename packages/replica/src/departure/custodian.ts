/** Answers a leaving or demoted peer that asks this one to keep its data. */
import type { Custody, CustodyAsk } from "@yarrow/protocol";
import { DEMOTION_ROUND_MIN, equalBytes } from "@yarrow/protocol";
import type { Effect } from "../effect.ts";
import type { Credentials } from "../links/credentials.ts";
import type { Link } from "../links/link.ts";
import type { Filling } from "../phase/filling.ts";
import type { Roles } from "../roles.ts";
import type { SearchReports } from "../searches/search-reports.ts";
import type { Replication } from "../step/replication.ts";
import type { Departure } from "./departure.ts";

export interface CustodianParts {
  readonly replication: Replication;
  readonly departure: Departure;
  readonly filling: Filling;
  readonly roles: Roles;
  readonly searches: Pick<SearchReports, "save">;
  readonly credentials?: Credentials | undefined;
  readonly emit: (effect: Effect) => void;
  readonly later: (task: (now: number) => void) => void;
}

export class Custodian {
  readonly #parts: CustodianParts;

  constructor(parts: CustodianParts) {
    this.#parts = parts;
  }

  /** Stages the request's pending updates, and answers after the commit. */
  take(link: Link, ask: CustodyAsk, now: number): void {
    const { replication, departure, roles, searches, emit, later } = this.#parts;
    const changes = ask.pending.map((pending) => replication.keepPending(link, pending, now));
    later(() => {
      if (link.state.kind !== "open") return;
      const isStored = changes.every((change) => change !== undefined && change.failure === undefined);
      const answer = this.#answer(ask, isStored);
      if (answer === "taken") {
        // A follower could never hand the data on, so its close does not wait for that.
        if (roles.role === "writer") departure.tookCustody();
        else searches.save();
        emit({ type: "sync-disk" });
      }
      link.answer({ type: "custody", round: ask.round, answer });
    });
  }

  #answer({ round, statements: theirs }: CustodyAsk, isStored: boolean): Custody["answer"] {
    const { departure, roles, filling, credentials } = this.#parts;
    if (departure.isLeaving) return "leaving";
    // A demoted peer asks only what is stored here. A leaving one also needs a peer that passes it on.
    if (round < DEMOTION_ROUND_MIN) {
      if (roles.role !== "writer") return "leaving";
      if (!filling.isComplete) return "joining";
    }
    const ours = credentials?.statements?.digest() ?? new Uint8Array();
    const hasMembers = ours.length === 0 || theirs.length === 0 || equalBytes(ours, theirs);
    return isStored && hasMembers ? "taken" : "lacking";
  }
}
