/** Follows the new changes of a prefix for all its waiting selections. */
import { withoutContext } from "../../../base/time/background.ts";
import { SelectionGroup } from "./selection-group.ts";
import type { GroupParts, Membership } from "./selection-group.ts";
import type { Selection } from "./selection.ts";

export class SelectionWatches {
  readonly #byPrefix = new Map<string, SelectionGroup>();

  /** The membership begins at the end of the log. The selection must not have noted a name yet. */
  join(parts: GroupParts, selection: Selection): Membership {
    const { prefix } = selection.reader;
    const running = this.#byPrefix.get(prefix);
    const group = running?.hasStopped === false ? running : this.#start(parts, prefix);
    selection.onNoted = (name) => group.track(selection, name);
    return group.join(selection, parts.feed.end, Infinity);
  }

  #start(parts: GroupParts, prefix: string): SelectionGroup {
    const group = new SelectionGroup(parts, prefix, "watch");
    this.#byPrefix.set(prefix, group);
    // It outlives the request that has started it.
    withoutContext(() => void this.#follow(parts.feed, group));
    return group;
  }

  async #follow(feed: GroupParts["feed"], group: SelectionGroup): Promise<void> {
    const { reader, turns } = group;
    try {
      for (;;) {
        await turns.after(feed.whenChanged(reader));
        await turns.next("transfer");
        await group.examineNext();
      }
    } catch {
      if (this.#byPrefix.get(reader.prefix) === group) this.#byPrefix.delete(reader.prefix);
      await group.release();
    }
  }
}
