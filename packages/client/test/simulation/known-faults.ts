/**
 * The known faults that a run can meet, by the titles of their rows in the guarantees. Each condition says whether a
 * violation is the one that its row describes. `fault-scenes.ts` shows them all.
 */

const KNOWN_FAULTS = {
  "A restore that removes the only copy of a conflict": { kind: "lost", isMet: hasRivalThatWasGivenBack },
};

/** A violation has its `kind` and `name`, and the `word` that shows it. */
export function knownFaultOf({ ledger }, violation): string | undefined {
  const facts = { ...violation, change: ledger.changeOf(violation.word) };
  const [title] =
    Object.entries(KNOWN_FAULTS).find(([, { kind, isMet }]) => kind === facts.kind && isMet(ledger, facts)) ?? [];
  return title;
}

/** A list gives a record back as the base of a write, and an open document sends it again in a session. */
function hasRivalThatWasGivenBack(ledger, { name, word, change }): boolean {
  const restoredAt = ledger.restoreTimes.find((at) => at >= change.at);
  if (restoredAt === undefined) return false;
  const givenBack = ledger.writes.filter((one) => one.name === name && one.at >= restoredAt && one.outcome === "saved");
  return rivalsOf(ledger, word, change, restoredAt).some((rival) => {
    const sent = ledger.sessionWrites.filter((one) => one.word === rival);
    const wasSentAgain = sent.some(({ at }) => at <= restoredAt) && sent.some(({ at }) => at > restoredAt);
    return wasSentAgain || givenBack.some(({ base }) => base.includes(rival));
  });
}

/** The concurrent notes that can hide this word. */
function rivalsOf(ledger, word, change, until): string[] {
  const { name, patch, seen } = change;
  if (patch.note !== word) return [];
  const others = ledger.changes.filter(
    (one) => one !== change && one.name === name && one.patch?.note && one.at <= until,
  );
  return others.filter((one) => !one.seen.has(word) && !seen.has(one.patch.note)).map((one) => one.patch.note);
}
