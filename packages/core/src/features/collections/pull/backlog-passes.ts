/**
 * Lets selections that are similarly far behind share a pass over the log. After an import, each of thousands would
 * otherwise read every record, because no cache holds them all.
 *
 * The log is divided into sections, so that a device with an old cursor holds up no other. One pass of a prefix and
 * section works at a time, and the next gathers its selections meanwhile.
 */
import { PULL_CHANGES } from "@yarrow/client/wire";
import type { ArrivalSequence } from "@yarrow/replica";
import { withoutContext } from "../../../base/time/background.ts";
import { SelectionGroup } from "./selection-group.ts";
import type { GroupParts, Membership } from "./selection-group.ts";
import type { Selection } from "./selection.ts";

interface Pass {
  readonly group: SelectionGroup;
  readonly ended: PromiseWithResolvers<void>;
  hasBegun: boolean;
}

export class BacklogPasses {
  /** By section and prefix. */
  readonly #latest = new Map<string, Pass>();

  /** The membership begins at the selection's position. It ends with the pass, which may be before `through`. */
  join(parts: GroupParts, selection: Selection, through: ArrivalSequence): Membership {
    const { prefix, after } = selection.reader;
    const key = `${Math.floor(after / PULL_CHANGES)} ${prefix}`;
    const latest = this.#latest.get(key);
    if (latest?.hasBegun === false && !latest.group.hasStopped) return latest.group.join(selection, after, through);
    const group = new SelectionGroup(parts, prefix, "backlog");
    const pass = { group, ended: Promise.withResolvers<void>(), hasBegun: false };
    this.#latest.set(key, pass);
    // It may outlive the request that has started it.
    withoutContext(() => void this.#run(key, pass, latest?.ended.promise));
    return group.join(selection, after, through);
  }

  async #run(key: string, pass: Pass, previous: Promise<void> | undefined): Promise<void> {
    const { group } = pass;
    try {
      await previous;
      await group.turns.next("transfer");
      pass.hasBegun = true;
      await group.examineNext();
    } catch {
      // Each poll meets the failure again by itself.
    }
    await group.release();
    if (this.#latest.get(key) === pass) this.#latest.delete(key);
    pass.ended.resolve();
  }
}
