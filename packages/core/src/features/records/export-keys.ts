/**
 * The keys with which `yarrow records export` encrypts the checksums in a CSV file, and an import decrypts them.
 *
 * A cluster's secret is random, and is stored in a reserved document. It therefore reaches every peer, backup and archive,
 * and no client. The first export creates it. Sites that do so during an outage get one each, and all stay valid.
 * A secret never leaves the peers: a caller gets a key for each name, which opens only the row of that record.
 */
import { createHmac, randomBytes } from "node:crypto";
import { YarrowError } from "@yarrow/protocol";
import { RESERVED_PREFIX } from "@yarrow/replica";
import * as Y from "yjs";
import { listAll } from "../../companions/records.ts";
import type { Kernel } from "../../documents/kernel.ts";
import { loadAlive, unlessDamaged } from "../../documents/reader.ts";

export interface ExportKeys {
  /** Names the secret, and reveals nothing of it. */
  readonly id: string;
  /** In Base64 for URLs, in the order of the names. */
  readonly keys: readonly string[];
}

interface Secret {
  readonly id: string;
  readonly bytes: Uint8Array;
}

type Parts = Pick<Kernel, "store" | "writer" | "synced">;

const PREFIX = `${RESERVED_PREFIX}export-secrets/`;
const ROOT = "secret";
const ID_BYTES = 6;
const SECRET_BYTES = 32;
/** A peer that cannot write must still export. */
const UNWRITABLE = new Set(["YARROW_FOLLOWER", "YARROW_STORE_FULL", "YARROW_DISK_SPACE_LOW"]);

/** With `id`, undefined if the peer lacks that secret. Without, undefined if it has none and cannot store one. */
export async function exportKeys(parts: Parts, names: readonly string[], id?: string): Promise<ExportKeys | undefined> {
  await parts.synced();
  const secret = readSecret(parts, id) ?? (id === undefined ? await createSecret(parts) : undefined);
  if (secret === undefined) return undefined;
  const keys = names.map((name) => createHmac("sha512", secret.bytes).update(name).digest("base64url"));
  return { id: secret.id, keys };
}

function readSecret({ store }: Parts, wanted: string | undefined): Secret | undefined {
  for (const row of listAll(store, PREFIX)) {
    const id = row.name.slice(PREFIX.length);
    if (wanted !== undefined && id !== wanted) continue;
    const bytes = unlessDamaged(() => loadAlive(store, row))
      ?.getArray<Uint8Array>(ROOT)
      .get(0);
    if (bytes !== undefined) return { id, bytes };
  }
  return undefined;
}

async function createSecret({ writer }: Parts): Promise<Secret | undefined> {
  const id = randomBytes(ID_BYTES).toString("hex");
  const bytes = new Uint8Array(randomBytes(SECRET_BYTES));
  const doc = new Y.Doc();
  doc.getArray(ROOT).push([bytes]);
  const write = { name: PREFIX + id, incarnation: 1, update: Y.encodeStateAsUpdate(doc) };
  try {
    await writer.merge(write, { by: "peer", copies: 0 }, "the secret of exports");
    return { id, bytes };
  } catch (error) {
    if (error instanceof YarrowError && UNWRITABLE.has(error.code)) return undefined;
    throw error;
  }
}
