/** Merges a replicated state into a document or a companion, as replication would. Unlike an edit, it passes the fence. */
import { YarrowError, isAlive } from "@yarrow/protocol";
import type { Incarnation } from "@yarrow/protocol";
import type { Copies, CopiesPolicy, Expected } from "@yarrow/replica";
import type { ImportStateOptions, ImportStateResult } from "../api/transfer.ts";
import { COPIES_TIMEOUT_MS } from "../base/limits.ts";
import { CopiesMissingError } from "./document-handle.ts";
import type { HandleHost } from "./document-handle.ts";

export interface StateWrite {
  /** The stored name, which may be a reserved one. */
  readonly name: string;
  readonly incarnation: Incarnation;
  readonly fence?: readonly number[];
  /** The whole content. Without it, only the incarnation and the fence are merged. */
  readonly update?: Uint8Array;
  /** An update with missing dependencies, which may become pending. */
  readonly waiting?: Uint8Array | undefined;
  readonly expects?: Expected;
  /** Lineage records that are committed together with the state. */
  readonly records?: readonly string[];
}

export interface MergeHost {
  readonly handles: HandleHost;
  readonly policy: Partial<CopiesPolicy>;
}

const EMPTY_UPDATE = Uint8Array.of(0, 0);

/** `shown` is the name for error messages. Errors: those of `Peer.importState`, and YARROW_DOCUMENT_CHANGED. */
export async function mergeState(
  { handles, policy }: MergeHost,
  write: StateWrite,
  options: ImportStateOptions,
  shown: string = write.name,
): Promise<ImportStateResult> {
  const { copies, signal, force = true, timeoutMs: limitMs = COPIES_TIMEOUT_MS } = options;
  const degradesMs = copies === undefined && policy.whenMissing === "degrade" ? policy.timeoutMs : undefined;
  const timeoutMs = Math.min(limitMs, degradesMs ?? limitMs);
  const update = isAlive(write.incarnation) ? (write.update ?? EMPTY_UPDATE) : new Uint8Array();
  const { failure, reached } = await handles.requests.ask<Copies>(
    (request) => ({ type: "import", request, fence: [], ...write, update, force, copies, timeoutMs }),
    { signal },
  );
  if (failure === undefined) return { outcome: "merged" };
  if (failure.code === "YARROW_DOCUMENT_DELETED") return { outcome: "superseded" };
  if (failure.code !== "YARROW_COPIES_MISSING") {
    const hint = "Import it under another name, or force the import to let the later deletion win.";
    throw new YarrowError(
      failure.code,
      `${shown}: ${failure.detail}`,
      failure.code === "YARROW_DOCUMENT_EXISTS" ? { hint } : {},
    );
  }
  if (timeoutMs === degradesMs) return { outcome: "merged" };
  const wanted = copies ?? handles.copiesWanted;
  const message = `${shown}: committed here, but only ${reached.length} of ${wanted} other peers confirmed it within ${timeoutMs} ms`;
  throw new CopiesMissingError(message, wanted, reached);
}
