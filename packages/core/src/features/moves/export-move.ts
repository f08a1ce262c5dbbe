/**
 * Exports one living document for a move; see `moved-parts.ts`.
 *
 * 1. The caller deletes the source afterwards, so a part that is damaged or has only partly arrived fails the export.
 * 2. What belongs to earlier documents of the name stays, because the target has other readers.
 */
import { createHash } from "node:crypto";
import { YarrowError, isAlive } from "@yarrow/protocol";
import { checkName, encodeCopy, originMark, originsOf } from "@yarrow/replica";
import type { Store } from "@yarrow/replica";
import type { DocumentState } from "../../api/transfer.ts";
import { encodeEntries, readLedgers } from "../../companions/conflict-ledger.ts";
import { companionName } from "../../companions/names.ts";
import { fenceOf, listAll } from "../../companions/records.ts";
import type { NamedIncarnation } from "../../companions/records.ts";
import { descriptionName, pieceNames } from "../../companions/stored-file.ts";
import { REMOVED_MARK, encodeValue, holderOf, readDescription } from "../../companions/stored-version.ts";
import { scopeOf, versionNames } from "../../companions/stored-version.ts";
import { readDocument, readExisting } from "../../documents/reader.ts";
import type { SqliteStore } from "../../store/sqlite-store.ts";
import { attributionsIn, readAttributions } from "../authors/index.ts";
import { isComplete, uploadsEverOf, uploadsOf } from "../files/index.ts";
import { carriedDescription, isOfFormer } from "../lineage/index.ts";
import { FIRST, REMOVED, encodeAuthors } from "./moved-parts.ts";

/** A state. Large parts never change, so they have only their `storedName`, and are read one at a time. */
type Part = Partial<DocumentState> & { readonly storedName?: string };

/** For each scope of the source's attributions, its scope in the export. */
type Scopes = Map<string, string>;

/** `read` runs its function in a snapshot. Errors: see `exportStates`. */
export function* exportMove(
  read: <T>(work: (store: SqliteStore) => T) => T,
  name: string,
): Generator<DocumentState, void> {
  checkName(name);
  const { move, parts } = read((store) => readParts(store, name));
  for (const { storedName, ...part } of parts) {
    const update = storedName === undefined ? new Uint8Array() : read((store) => readWhole(store, name, storedName));
    yield { incarnation: FIRST, fence: [], update, ...part, move };
  }
}

function readParts(store: SqliteStore, name: string): { move: string; parts: Part[] } {
  const { row, fence } = readExisting(store, name);
  const source = { name, incarnation: row.incarnation };
  if (listAll(store, companionName(name, row.incarnation, "")).some(({ quarantined }) => quarantined))
    throw notWhole(name);
  const origins = originsOf(fence, row.incarnation).map((origin) => originMark(FIRST, origin));
  const versions = versionsOf(store, source);
  const place = JSON.stringify([store.readClusterId(), name, row.incarnation]);
  return {
    move: createHash("sha256").update(place).digest("hex").slice(0, 24),
    parts: [
      { fence: origins, update: readWhole(store, name, name) },
      ...authorsOf(store, name, new Map([[String(row.incarnation), String(FIRST)], ...versions.scopes])),
      ...conflictsOf(store, name),
      ...versions.parts,
      ...filesOf(store, name),
    ],
  };
}

/** Includes the latest authors, which are only in the log so far. */
function authorsOf(store: SqliteStore, name: string, scopes: Scopes): Part[] {
  const [all, fence] = [readAttributions(store, name, store.authorsMark.read()), fenceOf(store.readDocument(name))];
  const own = [...scopes].flatMap(([from, scope]) =>
    attributionsIn(all, from, fence).map((one) => ({ ...one, scope })),
  );
  return own.length === 0 ? [] : [{ companion: "0/authors", update: encodeAuthors(own) }];
}

function conflictsOf(store: Store, name: string): Part[] {
  const ledgers = readLedgers(store, name);
  const findings = ledgers.flatMap((one) => (isOfFormer(store, name, one.holder, one.origins) ? [] : one.findings));
  const resolved = ledgers.flatMap((one) => one.resolved);
  return ledgers.length === 0 ? [] : [{ companion: "0/conflicts", update: encodeEntries({ findings, resolved }) }];
}

function versionsOf(store: Store, { name, incarnation }: NamedIncarnation): { parts: Part[]; scopes: Scopes } {
  const prefixes = versionNames(name, incarnation, "");
  const scopes: Scopes = new Map();
  const parts = listAll(store, prefixes.description).flatMap((row): Part[] => {
    const id = row.name.slice(prefixes.description.length);
    const [companion, description] = [`0/about/${id}`, readDescription(store, name, id)];
    if (description === undefined) return fenceOf(row).has(REMOVED_MARK) ? [{ companion, incarnation: REMOVED }] : [];
    if (isOfFormer(store, name, holderOf(description), description.origins)) return [];
    const carried = carriedDescription(name, { id, description, carrier: incarnation }, { name, incarnation: FIRST });
    scopes.set(scopeOf(description), scopeOf(carried));
    return [
      { companion: `0/state/${id}`, storedName: prefixes.state + id },
      { companion, update: encodeValue(carried) },
    ];
  });
  return { parts, scopes };
}

/** Removed files are included as deletions, because an earlier attempt may have copied them. */
function filesOf(store: Store, name: string): Part[] {
  const present = uploadsOf(store, name);
  if (!present.every((upload) => isComplete(store, upload))) {
    throw new YarrowError("YARROW_FILE_INCOMPLETE", `${name} cannot be moved: this peer lacks a part of a file`, {
      hint: "Wait until all files of the document are listed as complete, or remove the incomplete ones.",
    });
  }
  const removed = uploadsEverOf(store, name).filter(({ incarnation }) => !isAlive(incarnation));
  return [...removed, ...present].flatMap((upload) =>
    [...pieceNames(upload), descriptionName(upload)].map((storedName) => ({
      companion: `0/file/${FIRST}/${upload.upload}${storedName.slice(storedName.lastIndexOf("/"))}`,
      ...(isAlive(upload.incarnation) ? { storedName } : { incarnation: REMOVED }),
    })),
  );
}

function readWhole(store: Store, name: string, storedName: string): Uint8Array {
  const document = readDocument(store, storedName);
  if (document.state !== "whole") throw notWhole(name);
  return encodeCopy(document.parts(), document.deleteSet(), store.readKeepDeleted() === "now");
}

function notWhole(name: string): YarrowError {
  const message = `${name} cannot be moved: a part of it is damaged or missing on this peer`;
  return new YarrowError("YARROW_DOCUMENT_QUARANTINED", message, {
    hint: "Repeat the move when this peer has synchronized with one that has the whole document.",
  });
}
