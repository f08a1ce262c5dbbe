/** Deletes the source of a move, with the marks by which every peer recognizes what the move has not taken along. */
import { deletionOf, YarrowError } from "@yarrow/protocol";
import { checkName, endingMarks, moveMarks } from "@yarrow/replica";
import type { WriteOptions } from "../../api/documents.ts";
import type { FileInfo } from "../../api/files.ts";
import type { RowEvidence } from "../../companions/row-marks.ts";
import type { Acting } from "../../documents/actor.ts";
import { readAlive } from "../../documents/reader.ts";
import { fileNumber } from "../lineage/index.ts";
import type { MoveHost } from "./import-move.ts";

/** See `Peer.delete`. */
export async function endMove(
  { writer, store, synced }: MoveHost,
  name: string,
  files: readonly Pick<FileInfo, "id" | "sha256">[],
  { by, expects }: Acting<Pick<WriteOptions, "expects">>,
  evidence: RowEvidence,
): Promise<boolean> {
  checkName(name);
  if (!isFileList(files) || expects === undefined || expects === "*") {
    throw new YarrowError(
      "YARROW_CONFIG_INVALID",
      `${name}: moved needs a list of files, and a fingerprint in expects`,
      {
        hint: "Pass { expects, moved: { files } }, with the results of `show` and `files` from before the export.",
      },
    );
  }
  await synced();
  const source = readAlive(store, name);
  if (source === undefined) return writer.delete({ name, by, expects, ending: "deleted" });
  const { incarnation } = source.row;
  const { marks, records } = evidence(deletionOf(incarnation));
  const fence = [
    ...marks,
    ...endingMarks(incarnation, "deleted", source.clocks),
    ...moveMarks(incarnation, source.deletes, files.map(fileNumber)),
  ];
  const deletion = { name, incarnation: deletionOf(incarnation), fence, records, expects };
  const { outcome } = await writer.merge(deletion, { by, copies: 0 });
  return outcome === "merged";
}

/** JavaScript callers may pass anything. */
function isFileList(files: unknown): boolean {
  const isFile = (file?: Partial<FileInfo>): boolean => typeof file?.id === "string" && typeof file.sha256 === "string";
  return Array.isArray(files) && files.every(isFile);
}
