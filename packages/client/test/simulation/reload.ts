/** The step in which a user reloads without a network, and check 7. */
import { now, pass } from "./time.ts";
import { wordsIn, wordsOf } from "./words.ts";

/** Longer than any stall of storage, and a retry after it. */
const LOAD_MS_MAX = 60_000;

export async function reloadOffline(world, step): Promise<void> {
  const earlier = world.tabOf(step);
  const saved = [...earlier.lists].filter(([, { state }]) => state.saved && state.loaded && state.storage === "ready");
  const shown = saved.map(([key, list]) => ({ key, list, records: list.state.records }));
  world.setLines(earlier.device, ["down", "down"]);
  earlier.kill();
  const tab = world.tabOf(step);
  const lists = shown.map(({ key }) => tab.open(key));
  const deadline = now() + LOAD_MS_MAX;
  while (now() < deadline && lists.some(({ state }) => state.storage !== "ready")) await pass(100);
  for (const [at, { key, list, records }] of shown.entries()) {
    const { state } = lists[at];
    if (state.storage !== "ready") world.report("stuck", "", `"${key}" of ${tab.label} does not load`);
    for (const change of world.ledger.changes) {
      if (change.list !== list || change.promise !== "stored" || change.mayBeUndone) continue;
      const before = wordsOf(records, change.name);
      const after = wordsOf(state.records, change.name);
      if (change.patch ? lacksPatch(world, change, before, after) : lacksDeletion(change, before, after))
        world.report(
          "unsaved",
          change.name,
          `was [${before.join("")}] in "${key}", and is [${after.join("")}] offline`,
        );
    }
  }
}

/** Another tab may have stored what the page had not seen: the record's end, or a status outside the list. */
function lacksPatch({ ledger, sites }, change, before, after): boolean {
  const { name, patch, tab } = change;
  const [mark] = wordsIn(patch.marks);
  const others = ledger.changes.filter((other) => other.name === name && other !== change);
  const mayHaveEnded =
    sites.latestIncarnation(name) !== ledger.served.get(`${name} ${mark}`) ||
    others.some((other) => !other.patch && other.tab?.device === tab.device && other.at >= change.at);
  if (mayHaveEnded || after.includes(mark)) return false;
  const mayHaveLeft = others.some((other) => other.patch?.status && !before.includes(wordsIn(other.patch.marks)[0]));
  return after.length > 0 || (before.includes(mark) && !mayHaveLeft);
}

function lacksDeletion({ shown }, before, after): boolean {
  return shown.some((word) => after.includes(word) && !before.includes(word));
}
