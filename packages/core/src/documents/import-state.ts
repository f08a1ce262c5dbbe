/** Imports one state of a full export. The merge itself is the replica's `step/importer.ts`. */
import { YarrowError, isAlive } from "@yarrow/protocol";
import type { Copies, CopiesPolicy } from "@yarrow/replica";
import type { DocumentState, ImportStateOptions, ImportStateResult } from "../api/transfer.ts";
import { COPIES_TIMEOUT_MS } from "../base/limits.ts";
import { eraOf, familyOf } from "../companions/names.ts";
import { incarnationOf } from "../companions/read-stored.ts";
import type { SqliteStore } from "../store/sqlite-store.ts";
import { checkState } from "./checked-updates.ts";
import { CopiesMissingError } from "./document-handle.ts";
import type { HandleHost } from "./document-handle.ts";
import { checkWrite } from "./single-edit.ts";

export interface ImportStateHost {
  readonly handles: HandleHost;
  readonly store: SqliteStore;
  readonly policy: Partial<CopiesPolicy>;
  readonly assertMayDelete: (name: string) => void;
}

/** See `Peer.importState`. */
export async function importState(
  host: ImportStateHost,
  name: string,
  state: DocumentState,
  options: ImportStateOptions = {},
): Promise<ImportStateResult> {
  const { handles, store, policy } = host;
  checkState(name, state);
  checkWrite(handles, name, options);
  const { incarnation, companion } = state;
  // Copied, because the replica keeps them and the caller may reuse its buffers.
  const content = {
    incarnation,
    fence: [...state.fence],
    update: new Uint8Array(isAlive(incarnation) ? state.update : []),
  };
  if (companion === undefined && incarnation > 1) host.assertMayDelete(name);
  if (companion !== undefined) {
    await store.syncs.synced();
    // An erasure also covers the document's versions, so their content must not return to the disk.
    if (Number.parseInt(companion, 10) < eraOf(incarnationOf(store, name))) return { outcome: "superseded" };
  }
  const { copies, signal, timeoutMs: limitMs = COPIES_TIMEOUT_MS } = options;
  const degradesMs = copies === undefined && policy.whenMissing === "degrade" ? policy.timeoutMs : undefined;
  const timeoutMs = Math.min(limitMs, degradesMs ?? limitMs);
  // Versions have random ids and the authors are never deleted, so companions cannot be unrelated.
  const force = options.force === true || companion !== undefined;
  const stored = companion === undefined ? name : familyOf(name) + companion;
  const { failure, reached } = await handles.requests.ask<Copies>(
    (request) => ({ type: "import", request, name: stored, ...content, force, copies, timeoutMs }),
    { signal },
  );
  if (failure === undefined) return { outcome: "merged" };
  if (failure.code === "YARROW_DOCUMENT_DELETED") return { outcome: "superseded" };
  if (failure.code !== "YARROW_COPIES_MISSING") {
    const hint = "Import it under another name, or force the import to let the later deletion win.";
    throw new YarrowError(
      failure.code,
      `${name}: ${failure.detail}`,
      failure.code === "YARROW_DOCUMENT_EXISTS" ? { hint } : {},
    );
  }
  if (timeoutMs === degradesMs) return { outcome: "merged" };
  const wanted = copies ?? handles.copiesWanted;
  const message = `${name}: committed here, but only ${reached.length} of ${wanted} other peers confirmed it within ${timeoutMs} ms`;
  throw new CopiesMissingError(message, wanted, reached);
}
