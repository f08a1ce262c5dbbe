/**
 * Files in a full export. An export has no lineage records, so it lists each file as companions of the document that
 * has it now, and an import makes that document its home.
 *
 *   <era>/file/<incarnation>/<upload>/<index>                 a piece
 *   <era>/file/<incarnation>/<upload>/<hash of the id>-<size>   the description
 */
import { ERASURE_STEP, YarrowError, isAlive } from "@yarrow/protocol";
import { eraOf } from "../../companions/names.ts";
import type { NamedIncarnation, RecordStore } from "../../companions/records.ts";
import { describedIn, descriptionName, listPieces, listUploads } from "../../companions/stored-file.ts";
import { copiedUploadName, pieceName, uploadPath } from "../../companions/stored-file.ts";
import { LineageReader } from "./destinations.ts";
import { homesBefore, homesOf } from "./file-owners.ts";

export interface ExportedPart {
  readonly companion: string;
  readonly storedName: string;
}

const PART = /^\d+\/file\/(\d{1,15})\/([0-9a-f]{24})\/(?:(\d{1,6})|([0-9a-f]{24})-(\d{1,11}))$/;

/** Removed files are included as deletions. */
export function exportedFilesOf(store: RecordStore, name: string): ExportedPart[] {
  return homesOf(store, name).flatMap(({ home, incarnation }) =>
    listUploads(store, home)
      .filter((upload) => upload.incarnation < ERASURE_STEP)
      .flatMap((upload) => {
        const prefix = `${eraOf(incarnation)}/file/${incarnation}/${upload.upload}`;
        const names = [descriptionName(upload), ...listPieces(store, upload.path).map((row) => row.name)];
        return names.map((storedName) => ({
          companion: prefix + storedName.slice(storedName.lastIndexOf("/")),
          storedName,
        }));
      }),
  );
}

/** Where an exported part of a file is stored. Undefined for other companions. Errors: YARROW_UPDATE_INVALID. */
export function importedFileName(store: RecordStore, name: string, companion: string): string | undefined {
  if (!/^\d+\/file\//.test(companion)) return undefined;
  // A file that returns to the cluster it came from is not stored a second time.
  return partName(
    name,
    companion,
    (upload, incarnation) =>
      homesBefore(store, new LineageReader(store), name)
        .map((home) => uploadPath(home, upload))
        .find((known) => describedIn(store, known) > 0) ?? uploadPath({ name, incarnation, origins: [] }, upload),
  );
}

/** The same for a move. A returning file gets a new name, or a full import would take it for the copy that stayed. */
export function movedFileName(target: NamedIncarnation, companion: string): string {
  const home = { ...target, origins: [] };
  return partName(target.name, companion, (upload) => uploadPath(home, copiedUploadName(upload, home)));
}

function partName(name: string, companion: string, pathOf: (upload: string, incarnation: number) => string): string {
  const [, incarnation, upload = "", index, idHash = "", bytes] = PART.exec(companion) ?? [];
  if (!isAlive(Number(incarnation ?? 0)))
    throw new YarrowError("YARROW_UPDATE_INVALID", `${name}: ${companion} is not a part of a file`);
  const path = pathOf(upload, Number(incarnation));
  return index === undefined ? descriptionName({ path, idHash, bytes: Number(bytes) }) : pieceName(path, Number(index));
}
