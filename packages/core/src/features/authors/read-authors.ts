/** Answers `Peer.authors` from one snapshot of the store, in the worker thread. */
import { defaultRootCandidates } from "@yarrow/content/default-root";
import { YarrowError } from "@yarrow/protocol";
import { loadDoc } from "@yarrow/replica";
import { skipTombstones } from "@yarrow/replica/content";
import type { ArrivalSequence, Store } from "@yarrow/replica";
import type * as Y from "yjs";
import type { AuthorsOptions, DocumentAuthors } from "../../api/authors.ts";
import { readExisting } from "../../documents/reader.ts";
import { fenceOf } from "../../companions/records.ts";
import { readKnownVersion, scopeOf } from "../../companions/stored-version.ts";
import { attributionsIn, readAttributions, resolveAttributions } from "./authorship.ts";
import type { Authorship } from "./authorship.ts";
import { fieldsOf } from "./fields.ts";
import { comparePieces, piecesOf, runsOf } from "./runs.ts";

const NO_DELETES = new Uint8Array(0);

export function readAuthors(
  store: Store,
  name: string,
  options: AuthorsOptions,
  recordedThrough?: ArrivalSequence,
): DocumentAuthors {
  const attributions = readAttributions(store, name, recordedThrough);
  const fence = fenceOf(store.readDocument(name));
  const load = (id: string | undefined): { readonly doc: Y.Doc; readonly authorship: Authorship } => {
    const authorshipIn = (scope: string): Authorship => resolveAttributions(attributionsIn(attributions, scope, fence));
    if (id !== undefined) {
      const version = readKnownVersion(store, name, id);
      return {
        doc: loadDoc(skipTombstones([version.update]), NO_DELETES, { gc: true }),
        authorship: authorshipIn(scopeOf(version)),
      };
    }
    const document = readExisting(store, name);
    return {
      doc: loadDoc(skipTombstones(document.parts()), document.deleteSet(), { gc: true }),
      authorship: authorshipIn(String(document.row.incarnation)),
    };
  };
  const newer = load(options.version);
  const older = options.since === undefined ? undefined : load(options.since);
  const root = options.root ?? onlyRoot(name, [...newer.doc.share.keys(), ...(older?.doc.share.keys() ?? [])]);
  const pieces = piecesOf(newer.doc, root);
  const fields = fieldsOf(newer.doc, root, newer.authorship);
  if (older === undefined) return { root, runs: runsOf(pieces, () => newer.authorship), fields };
  const compared = comparePieces(piecesOf(older.doc, root), pieces);
  return { root, runs: runsOf(compared, ({ change }) => (change === "removed" ? older : newer).authorship), fields };
}

/** The body of the HTTP reply. It has several objects for each run, which would take long to clone. */
export function readAuthorsJson(
  store: Store,
  name: string,
  options: AuthorsOptions,
  through: number | undefined,
  recording: boolean,
): Uint8Array {
  const { root, runs, fields } = readAuthors(store, name, options, through);
  const json = JSON.stringify({
    root,
    recording,
    runs: runs.map((one) => ({ ...one, by: one.by ?? null, at: one.at ?? null, change: one.change ?? null })),
    fields: fields?.map(({ path, by, at }) => ({ path, by: by ?? null, at: at ?? null })),
  });
  return new TextEncoder().encode(`${json}\n`);
}

function onlyRoot(name: string, found: readonly string[]): string {
  const roots = [...new Set(found)].sort();
  const [only = "", ...more] = defaultRootCandidates(roots);
  if (more.length === 0) return only;
  const listed = roots.slice(0, 10).map((root) => JSON.stringify(root));
  throw new YarrowError("YARROW_CONFIG_INVALID", `${name} has ${roots.length} roots; choose one: ${listed.join(", ")}`);
}
