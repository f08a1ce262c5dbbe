/**
 * Tells a device which of its stored documents and files have ended. The device removes them on this word, so every
 * answer needs evidence about that very copy. A peer that lags, or was restored from a backup, reports less.
 */
import type { CopyFate, CopyQuestion } from "@yarrow/client/wire";
import { isAlive, lastErasure } from "@yarrow/protocol";
import type { Incarnation } from "@yarrow/protocol";
import type { Store } from "@yarrow/replica";
import { incarnationOf } from "../../documents/reader.ts";
import { fenceOf } from "../../companions/records.ts";
import { hashId, isResent, listUploads } from "../../companions/stored-file.ts";
import type { Home, Upload } from "../../companions/stored-file.ts";
import { LineageReader, hasEnded, homesBefore, matchCopy, ownershipOf, renamedTo } from "../lineage/index.ts";
import type { FoundFile } from "./list-files.ts";

type Fate = Exclude<CopyFate, "unchecked"> | undefined;
type HomedUpload = Upload & { readonly incarnation: Incarnation; readonly home: Home };

/** Says how far the name's history has come, and tells a downloaded file from any other that has had its id. */
export function stampOf(store: Store, name: string, downloaded?: FoundFile): string {
  const incarnation = incarnationOf(store, name);
  return downloaded === undefined ? `${incarnation}` : `${incarnation}.${downloaded.uploads[0]!.upload}`;
}

/** Answers questions about one name. Use it within one turn of the event loop. */
export function fatesUnder(store: Store, name: string): (question: string | CopyQuestion) => Fate {
  const [reader, current] = [new LineageReader(store), incarnationOf(store, name)];
  const uploads = homesBefore(store, reader, name).flatMap((home) =>
    listUploads(store, home).map((upload): HomedUpload => ({ ...upload, home })),
  );

  const fateOfHome = (home: Home): Fate => {
    const { owners, isIncomplete, mayBeSpared } = ownershipOf(reader, home);
    if (isIncomplete || owners.some((owner) => owner.incarnation === incarnationOf(store, owner.name)))
      return undefined;
    if (owners.length > 0) return "deleted";
    return mayBeSpared ? undefined : "erased";
  };

  const fateOfFile = (id: string, { clients = [], stamp }: CopyQuestion): Fate => {
    const [seen = "0", copied] = stamp?.split(".") ?? [];
    if (!(current >= Number(seen))) return undefined;
    // An id that two files have is listed with a suffix.
    const idHash = hashId(id.split("~", 1)[0]!);
    const withId = uploads.filter((upload) => upload.idHash === idHash);
    const meant = withId.filter(({ upload }) => copied === undefined || upload === copied);
    if (meant.length === 0) return isErased(store, name, clients) ? "erased" : undefined;
    const hasRemoval = withId.some(isRemoved);
    const fates = meant.map((upload) =>
      isRemoved(upload) || (hasRemoval && isResent(upload)) ? "erased" : fateOfHome(upload.home),
    );
    if (fates.includes(undefined)) return undefined;
    if (!fates.includes("deleted")) return "erased";
    // A restore brings the same file back, so only a deletion after the download counts.
    return stamp !== undefined && current > Number(seen) ? "deleted" : undefined;
  };

  return (question) => {
    if (typeof question === "string") {
      if (lastErasure(current) > 0 || uploads.some(isRemoved)) return "erased";
      return current > 1 ? "deleted" : undefined;
    }
    const { file, clients = [], stamp } = question;
    if (file !== undefined) return fateOfFile(file, question);
    // An import or a rename can bring the same writers back, so only an end after the copy's last sync counts.
    if (!(stamp === undefined ? isErased(store, name, clients) : current > Number(stamp))) return undefined;
    const { to, pending } = renamedTo(store, name, clients);
    return clients.length > 0 && to === undefined && !pending ? "deleted" : undefined;
  };
}

function isRemoved({ incarnation }: HomedUpload): boolean {
  return !isAlive(incarnation);
}

/** Whether the erasure has seen all these writers. Some of them may also be a later document's, as a template's are. */
function isErased(store: Store, name: string, clients: readonly number[]): boolean {
  const fence = fenceOf(store.readDocument(name));
  if (!clients.every((client) => fence.has(client)) || !hasEnded(store, name, clients)) return false;
  const match = matchCopy(store, name, clients);
  return typeof match === "string" ? match === "erased" : match.isErased;
}
