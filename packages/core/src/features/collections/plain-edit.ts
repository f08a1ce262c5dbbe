/**
 * Recognizes the usual edit of a device, which needs no search for conflicts: it sets fields to plain values, each on top
 * of the value that the peer has now. The write's base cannot tell this, because an update may join several edits with
 * changes that the device has received between them.
 *
 * The peer follows the fields of a large record from one such edit to the next. Neither the test nor the answer to a
 * device then reads the whole record.
 */
import { FOLLOWED_EDITS_MAX, LOADED_BYTES_MIN, RECORD_INLINE_BYTES_MAX } from "@yarrow/client/wire";
import { toHex } from "@yarrow/protocol";
import type { ArrivalSequence, DocumentRow } from "@yarrow/replica";
import { PlainFields, readFieldEdit, summarizeFields } from "@yarrow/replica/content";
import type { Cache } from "../../base/caches/cache.ts";
import { storedBytes } from "../../documents/reader.ts";
import type { Reading } from "../../documents/reader.ts";
import type { SqliteStore } from "../../store/sqlite-store.ts";
import type { CollectionParts } from "./parts.ts";
import type { TASKS } from "./record-tasks.ts";

/** The fields of a record in the state of this row. */
interface Fields {
  readonly row: DocumentRow;
  readonly fields: PlainFields;
}

interface Followed {
  readonly fields: PlainFields;
  readonly through: ArrivalSequence;
}

/** The fingerprint of the present state if the edit hides nothing in it. Undefined if only a search can tell. */
export async function fingerprintIfPlain(
  parts: CollectionParts,
  name: string,
  update: Uint8Array,
): Promise<string | undefined> {
  try {
    const edit = readFieldEdit(update);
    if (edit === undefined) return undefined;
    await parts.synced();
    const found =
      followedFields(parts.store, name) ?? (await parts.reader.use(name, (document) => summarize(parts, document)));
    return found?.fields.isPlain(edit) ? toHex(found.row.fingerprint) : undefined;
  } catch {
    // The write itself reports a malformed edit or a damaged document.
    return undefined;
  }
}

/** The present fields of a record that has had only plain edits since they were summarized. */
export function followedFields(store: SqliteStore, name: string): Fields | undefined {
  const row = store.readDocument(name);
  const known = row && followedIn(store).get(keyOf(row));
  if (row === undefined || known === undefined) return undefined;
  const { fields, through } = known;
  followedIn(store).delete(keyOf(row));
  if (row.quarantined || fields.edits.length >= FOLLOWED_EDITS_MAX) return undefined;
  const rows = store.readLog(row.id, row.incarnation, through, FOLLOWED_EDITS_MAX - fields.edits.length);
  const arePlain = rows.every(({ segments }) => segments?.every(({ update }) => fields.follow(update)));
  return arePlain && fields.hasFingerprint(row.fingerprint) ? follow(store, { row, fields }) : undefined;
}

async function summarize({ store, tasks }: CollectionParts, document: Reading): Promise<Fields | undefined> {
  if (document.state === "absent" || document.state === "lost") return undefined;
  const [{ row }, cluster] = [document, store.readClusterId()!];
  const summary = await document.decode(RECORD_INLINE_BYTES_MAX, summarizeFields, (...content) =>
    tasks.of<typeof TASKS>("records")("summarizeFields", row.name, ...content),
  );
  const found = summary && { row, fields: new PlainFields(summary, cluster) };
  return found && storedBytes(row) >= LOADED_BYTES_MIN ? follow(store, found) : found;
}

function follow(store: SqliteStore, found: Fields): Fields {
  const { row, fields } = found;
  followedIn(store).set(keyOf(row), { fields, through: row.lastSequence }, fields.byteSize);
  return found;
}

function followedIn({ caches }: SqliteStore): Cache<string, Followed> {
  return caches.of("followed-fields");
}

function keyOf({ name, incarnation }: DocumentRow): string {
  return `${incarnation}\0${name}`;
}
