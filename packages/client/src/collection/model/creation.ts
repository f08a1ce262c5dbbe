/**
 * Finds a user's unsaved creation of a name that another user has taken. Lists show the two as one record, but the
 * creation becomes a record of its own if the other one ends before a peer has merged them.
 */
import { identifying } from "../../base/record-writers.ts";
import type { RecordWriters } from "../../base/record-writers.ts";
import { writersOf } from "../updates.ts";
import type { Edit } from "./edit.ts";
import { heirOf } from "./remake.ts";
import { isSameDocument } from "./row.ts";
import type { Row } from "./row.ts";

export function creationBeside(row: Row | undefined, edits: readonly Edit[]): RecordWriters["creation"] {
  if (!row?.state || !edits.every((edit) => edit.update && isSameDocument(edit, row))) return undefined;
  const creating = edits.filter(({ creator, isPatch }) => creator !== undefined && isPatch);
  const writers = creating.flatMap(({ creator, update }) => [creator!, heirOf(creator!), ...writersOf(update!)]);
  const own = identifying(new Set(writers));
  const saved = writersOf(row.state);
  // If the row has a part of the creation, a peer has merged the two already.
  if (!own.length || own.some((writer) => saved.includes(writer))) return undefined;
  return { own, incarnation: creating[0]!.incarnation };
}
