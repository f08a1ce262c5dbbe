/** Searches a list of updates as a peer searches its log. */
import * as Y from "yjs";
import { Replay, assemble, decodeFinding, describeHidden, encodeFinding, idSetOf } from "../../src/conflicts.ts";
import { removedObjectsIn, restoreHidden, union } from "../../src/conflicts.ts";

export const rowOf = (...updates) => ({
  arrivedMs: 0,
  isLive: false,
  segments: updates.map((update) => ({ update, principal: "", source: "local" })),
});

/** Describes what the updates from `start` on hide. */
export function search(log, start = 0) {
  const replay = new Replay([]);
  const found = log.map((update) => replay.apply(rowOf(update)));
  const [hidden, wanted] = [idSetOf(found.flat()), idSetOf(found.slice(start).flat())];
  const { doc, removed, named } = replay;
  const { findings, replaced } = describeHidden({
    doc,
    wanted,
    hidden,
    removed,
    named,
    replay,
    atMs: 0,
  });
  return { findings: findings.map((finding) => decodeFinding(encodeFinding(finding))), replaced };
}

export function conflictsOf(...searches) {
  const findings = searches.flatMap((one) => one.findings);
  return assemble(findings, union(...searches.map(({ replaced }) => replaced)));
}

export function docOf(log) {
  const doc = new Y.Doc();
  for (const update of log) Y.applyUpdate(doc, update);
  return doc;
}

/** The updates that `edit` makes to a copy of the state. */
export function edited(log, edit, clientID?) {
  const [doc, updates] = [docOf(log), []];
  doc.clientID = clientID ?? doc.clientID;
  doc.on("update", (update) => updates.push(update));
  edit(doc);
  return updates;
}

export function restore(log, conflicts, schema?) {
  const doc = docOf(log);
  const removed = (...wanted) =>
    removedObjectsIn(
      log.map((update) => rowOf(update)),
      schema,
    )(...wanted);
  return { doc, ...restoreHidden(doc, conflicts, { schema, removed, fence: new Set() }) };
}
