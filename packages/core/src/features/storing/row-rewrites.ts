/**
 * Makes a document equal to its row.
 *
 * Invariants
 * 1. The content that the edit removes is saved as a version before the edit exists anywhere.
 * 2. The edit is applied only after the application has stored its result over the revision that was read.
 * 3. Edits that arrive meanwhile are concurrent with it, so they are merged, or listed as conflicts.
 */
import { DOCUMENT_BYTES_MAX, isAlive, toHex, writtenIncarnation, YarrowError } from "@yarrow/protocol";
import type { ResetResult } from "../../api/load.ts";
import type { NamedIncarnation } from "../../companions/records.ts";
import { withWaiting } from "../loading/index.ts";
import type { FilledRow } from "../loading/index.ts";
import { recordAbsence } from "./row-deletions.ts";
import type { Occasion, RowParts } from "./row-parts.ts";

const REPLACED_LABEL = "Before the application's row replaced the content";
const GAP_LABEL = "A row of the application with edits behind a gap";

/** Resolves to `changed` if the row must be read again, and to `empty` if neither side has content. After an error, the document is as it was. */
export async function applyRow(
  parts: RowParts,
  { name, incarnation }: NamedIncarnation,
  row: FilledRow,
  occasion: Occasion,
): Promise<ResetResult | "changed" | "empty"> {
  const { writer, versions, memory, store } = parts;
  const prepared = await parts.run("prepareRewrite", name, row.state.update, row.kind);
  if (prepared.incarnation !== incarnation) return "changed";
  if (prepared.edit === undefined && !isAlive(incarnation)) return "empty";
  if (prepared.result.length > DOCUMENT_BYTES_MAX)
    throw new YarrowError("YARROW_DOCUMENT_TOO_LARGE", `${name} would be larger than ${DOCUMENT_BYTES_MAX} bytes`);
  const edit = prepared.edit && {
    update: prepared.edit,
    incarnation,
    stateVector: prepared.stateVector,
    isStored: true,
  };
  // The row has the result, so there is no need to wait for other peers.
  const local = { by: "peer", copies: 0 } as const;
  if (edit && (await writer.submit(name, { ...edit, isTrial: true }, local)).state !== "saved") return "changed";

  occasion.signal.throwIfAborted();
  const fingerprint = prepared.version?.fingerprint ?? toHex(store.readDocument(name)!.fingerprint);
  const isUnedited = !isAlive(incarnation) || memory.isUnedited({ name, incarnation }, fingerprint);
  const replaced = prepared.version && { ...prepared.version, expendable: isUnedited || undefined };
  const version = replaced && (await versions.keep(name, replaced, REPLACED_LABEL, occasion.signal));
  if (row.state.waiting !== undefined && isAlive(incarnation)) await keepRow(parts, name, row, GAP_LABEL, occasion);
  await recordAbsence(parts, { name, incarnation });

  const rows = parts.rows();
  if (parts.incarnationOf(name) !== incarnation) return "changed";
  const loaded = occasion.editors.length === 0 || undefined;
  const revision = await rows?.write(name, row, prepared.result, { ...occasion, loaded });
  if (rows !== undefined && revision === undefined) return "changed";
  if (edit && (await writer.submit(name, edit, local)).state !== "saved") return "changed";
  const living = { name, incarnation: writtenIncarnation(incarnation) };
  // Edits that an equal row has too are in no version yet, so they still count.
  const taken = isUnedited || version !== undefined ? prepared.result : undefined;
  if (revision !== undefined) await memory.replaced(living, row, revision, taken);
  else if (edit) await memory.loaded(living, row, await parts.run("hashContent", name, row.state.update), taken);
  if (row.state.waiting !== undefined && !isAlive(incarnation)) await keepRow(parts, name, row, GAP_LABEL, occasion);
  return { changed: !prepared.isEqual || !isAlive(incarnation), version };
}

/** Saves a row that is about to be replaced as a version, unless the document has the same content. */
export async function keepRow(
  { run, versions }: RowParts,
  name: string,
  { state }: FilledRow,
  label: string,
  { signal }: Occasion,
): Promise<void> {
  const version = await run("captureRow", name, withWaiting(state), state.waiting !== undefined);
  if (version !== undefined) await versions.keep(name, version, label, signal);
}

export function noContent(name: string): YarrowError {
  return new YarrowError("YARROW_DOCUMENT_NOT_FOUND", `the application has no content for ${name}`, {
    hint: "To clear a document, store an empty document in its row.",
  });
}
