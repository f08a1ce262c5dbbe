/**
 * Keeps typing that has arrived in a block which a content write had removed as a version too, because programs that
 * were written for release 0.3.0 look for it there. The conflict is listed in its place, and takes it along when it is
 * resolved.
 */
import { keepBlocks, rangesOf } from "@yarrow/content/conflicts";
import type { IdSet, Replay } from "@yarrow/content/conflicts";
import { toHex } from "@yarrow/protocol";
import { encodeCopy, pastRecord } from "@yarrow/replica";
import type { NamedIncarnation } from "../../companions/records.ts";
import { readDescription, versionSizes } from "../../companions/stored-version.ts";
import type { StateWrite } from "../../documents/writer.ts";
import { isKept, keptId, keptWrites } from "../lineage/keep.ts";
import type { SqliteStore } from "../../store/sqlite-store.ts";
import { LATE_VERSIONS_MAX } from "./limits.ts";
import { LATE_LABEL } from "./open-conflicts.ts";
import type { StoredRow } from "./read-log.ts";

export interface Replayed {
  readonly rows: readonly StoredRow[];
  readonly replay: Replay;
  /** The hidden content that is not resolved. */
  readonly open: IdSet;
}

/** Writes nothing at the limit for such versions, or for all. */
export function keepLateTyping(
  store: SqliteStore,
  place: NamedIncarnation,
  { rows, replay, open }: Replayed,
): StateWrite[] {
  const names = [...new Set(rows.map(({ name }) => name))];
  const written = new Set(names.filter((name) => (store.removalMark(name).read() ?? -1) >= store.prunedThrough()));
  if (written.size === 0) return [];
  const labels = [...versionSizes(store, place.name).keys()].map((id) => readDescription(store, place.name, id)?.label);
  if (labels.filter((label) => label === LATE_LABEL).length >= LATE_VERSIONS_MAX) return [];
  const kept = keepBlocks(replay, rows, open, (row, { source }) => source === "local" && written.has(row.name));
  if (kept === undefined) return [];
  const record = pastRecord({ parts: [kept.state] }, store.readClusterId()!);
  const fingerprint = toHex(record.fingerprint);
  const id = keptId(place.incarnation, fingerprint);
  if (isKept(store, place, id)) return [];
  const state = encodeCopy([kept.state], record.deleteSet, false);
  const unseen = rangesOf(kept.ids).map(
    ({ id: { client, clock }, length }) => [client, clock, clock + length] as const,
  );
  return keptWrites(store, place, { id, label: LATE_LABEL, fingerprint, state, unseen, conflict: "none" }) ?? [];
}
