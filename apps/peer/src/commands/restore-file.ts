/** `yarrow restore FILE`: restores the backup of one replica. */
import { restoreBackup, restorePast, YarrowError } from "@yarrow/core";
import { hasDocuments } from "@yarrow/core/export-documents";
import type { BackupProgress, RestoredBackup } from "@yarrow/core";
import { printable } from "../terminal/paint.ts";
import { count } from "../terminal/quantity.ts";
import { formatManifest, withoutParts } from "./backup.ts";
import type { Report } from "./each-space.ts";

export interface RestoreJob {
  /** The replica's folder, as it is shown to the user. */
  readonly data: string;
  /** The folder to fill: `data`, or one that is later moved there. */
  readonly into: string;
  readonly at: number | undefined;
  readonly cluster: string | undefined;
  readonly acceptDamage: boolean;
  readonly onProgress: (progress: BackupProgress) => void;
  readonly signal: AbortSignal;
}

export interface Restored extends Report {
  readonly apart: boolean;
  /** True if the folder belongs to the cluster that it was copied from. */
  readonly isSameCluster: boolean;
  /** True if the folder has the keys for client authentication. */
  readonly knowsKeys: boolean;
}

export async function restoreFromFile(file: string, { data, into, at, ...options }: RestoreJob): Promise<Restored> {
  if (at === undefined) {
    const restored = await restoreBackup(file, into, options);
    const { manifest, peerId, clusterId = null, apart } = restored;
    const text = `${formatManifest("restored", file, manifest)}\n\n${printable(data)} is the data folder of the new peer ${peerId}`;
    return {
      json: { data, peerId, backup: withoutParts(manifest), clusterId, apart },
      text,
      ...membershipOf(restored),
    };
  }
  const restored = await restorePast(file, into, { ...options, at });
  const { manifest, peerId, clusterId, documents, apart } = restored;
  const lines = [
    `${printable(data)} is the data folder of the new peer ${peerId}`,
    `with ${count(documents.alive, "document")} as of ${new Date(at).toISOString()}, and ${count(documents.deleted, "deletion")}`,
    ...documents.damaged.map((name) => `content is missing from ${printable(name)}`),
    ...(apart ? ["if it joins its original cluster, it receives all newer changes"] : []),
  ];
  const json = { data, peerId, clusterId, at: new Date(at), documents, backup: withoutParts(manifest), apart };
  return { json, text: lines.join("\n"), ...membershipOf(restored) };
}

/** With --cluster, the backup of another space would replicate its documents to every site of this one. */
export function refuseOtherSpace(file: string, space: string): void {
  try {
    if (hasDocuments(file, `${space}/`, "all") || !hasDocuments(file, "", "all")) return;
  } catch {
    // The restore itself explains what is wrong with the file.
    return;
  }
  throw new YarrowError(
    "YARROW_RESTORE_REFUSED",
    `${file} is not a backup of ${space}: no name in it starts with ${space}/`,
    {
      hint: "Pass the space that the backup was taken from as --space.",
    },
  );
}

function membershipOf(
  restored: Pick<RestoredBackup, "apart" | "clusterId" | "manifest">,
): Omit<Restored, keyof Report> {
  const { apart, clusterId, manifest } = restored;
  return { apart, isSameCluster: clusterId === manifest.clusterId, knowsKeys: manifest.signInKeys !== undefined };
}
