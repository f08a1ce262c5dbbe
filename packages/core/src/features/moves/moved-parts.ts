/**
 * The states of a move, which takes a document to a name in another space. They describe it as the first incarnation of
 * its name, so they do not depend on what either name has held before. The document comes first, and then:
 *
 *   0/authors, 0/conflicts        its ledgers
 *   0/state/<id>, 0/about/<id>    a version; a removed one has only the second, as a deletion
 *   0/file/1/<upload>/…           the pieces and the description of a file, as in `lineage/export-files.ts`
 */
import * as Y from "yjs";
import { LEDGER_ROOT, formatAttributions, parseAttributions } from "../authors/index.ts";
import type { Attribution } from "../authors/index.ts";

export const FIRST = 1;
export const REMOVED = 2;

/** An update that adds these attributions to any ledger. */
export function encodeAuthors(attributions: readonly Attribution[]): Uint8Array {
  const doc = new Y.Doc();
  doc.getText(LEDGER_ROOT).insert(0, formatAttributions(attributions));
  return Y.encodeStateAsUpdate(doc);
}

export function authorsIn(doc: Y.Doc): Attribution[] {
  return parseAttributions(doc.getText(LEDGER_ROOT).toJSON());
}
