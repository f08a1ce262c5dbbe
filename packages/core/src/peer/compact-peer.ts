/** `Peer.compact`: compacts every document, and then shrinks the files of the data folder. */
import fs from "node:fs";
import path from "node:path";
import type { Compacted } from "@yarrow/replica";
import type { CompactReport } from "../api/peer.ts";
import type { PeerContext } from "./peer-context.ts";
import { PROJECTION_FILE } from "../features/query/index.ts";
import type { ShrinkObstacle } from "../store/disk-space/file-shrinker.ts";

const OBSTACLES: Record<ShrinkObstacle | "no room", string> = {
  "no room": "the disk is too full to rewrite all documents. Free some space and compact again.",
  reader: "a backup or another program is reading it. Compact again when that has finished.",
  "full disk": "the disk is full. Free 1 MB and compact again.",
  "old format":
    "it was created without incremental vacuum. Restart the peer to convert it, with free disk space for twice the data in use.",
};

export async function compactPeer({ parts: { store }, services }: PeerContext): Promise<CompactReport> {
  const index = path.join(store.folder, PROJECTION_FILE);
  const measure = (): number => store.counts().bytes + sizeOf(index) + sizeOf(`${index}-wal`) + sizeOf(`${index}-shm`);
  const fileBytesBefore = measure();
  const compact = async (): Promise<Compacted> => {
    await services.features.authors.prune();
    return services.requests.ask<Compacted>((request) => ({ type: "compact", request }));
  };
  const passes = [await compact()];
  // The replica comes first, because it needs the least free space.
  let obstacle: keyof typeof OBSTACLES | undefined = await store.shrink();
  // Shrinking may have made room for the documents that did not fit.
  if (passes[0]!.lackedSpace && obstacle === undefined) {
    passes.push(await compact());
    obstacle = (await store.shrink()) ?? (passes[1]!.lackedSpace ? "no room" : undefined);
  }
  const indexFailure = await services.features.queries.shrink();
  const warnings = [
    ...(obstacle === undefined ? [] : [`The database in ${store.folder} keeps free space: ${OBSTACLES[obstacle]}`]),
    ...(indexFailure === undefined ? [] : [`${index} keeps free space: ${indexFailure}`]),
  ];
  const total = (field: "documents" | "bytesBefore" | "bytesAfter"): number =>
    passes.reduce((sum, pass) => sum + pass[field], 0);
  return {
    documents: total("documents"),
    bytesBefore: total("bytesBefore"),
    bytesAfter: total("bytesAfter"),
    fileBytesBefore,
    fileBytesAfter: measure(),
    warnings,
  };
}

function sizeOf(file: string): number {
  return fs.statSync(file, { throwIfNoEntry: false })?.size ?? 0;
}
