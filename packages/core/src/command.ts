/**
 * The entry point `@yarrow/core/command`, which gives the `yarrow` command and the benchmarks what they need beyond the
 * public API. It exists only in the workspace: the published package has it inside the bundle of the command.
 *
 * It loads no engine, store or listener code, so that a command starts quickly.
 */
import type * as MarkdownExport from "./backup/export-markdown.ts";
import type * as RecordChecks from "./features/records/record-checks.ts";
import type * as Repairing from "./repair/open-repaired.ts";
import type * as Losses from "./repair/repair-record.ts";

export { ARCHIVE_KEEP_MS_MIN } from "./archive/archive-limits.ts";
export { assertNew, assertNoFolder } from "./backup/assert-new.ts";
export { doubtAbout, doubtfulName, readSummary, setAsideError } from "./backup/doubtful.ts";
export {
  assertReadable,
  BACKUP_SET_INDEX,
  backupInSet,
  isBackupSet,
  restoreTogether,
  storedReplicas,
} from "./backup/stored-spaces.ts";
export { removeAsync, removeSync, renameAsync, renameSync } from "./base/files/held-files.ts";
export { openFile } from "./base/files/open-file.ts";
export { replaceFile, syncFolder, writeSecretFile } from "./base/files/private-file.ts";
export { restrictAccess } from "./base/files/windows-access.ts";
export { windowsPathProblem } from "./base/files/windows-path.ts";
export { combineRoots, listNames, requireAll } from "./scopes/combine.ts";
export type { Outcome, Part } from "./scopes/combine.ts";
export { BACKUP_EVERY_MS_MIN, BACKUPS_KEPT_MAX } from "./backup/schedule-limits.ts";
export { createApplicationKey } from "./auth/application-key.ts";
export { inspectToken, publicKeyOf, signToken } from "./auth/sign-token.ts";
export { readCacheUsage } from "./base/caches/cache-accounts.ts";
export { budgetOf } from "./base/memory/memory-budget.ts";
export { collectWhenIdle, THOROUGH_COLLECTION } from "./base/memory/idle-gc.ts";
export { followFiles } from "./base/files/watch-files.ts";
export {
  SPACES_MAX,
  spaceArchiveUrl,
  spaceClusterName,
  spaceFolder,
  spaceMembersFolder,
  spaceNameProblem,
  spaceOf,
  UNLISTED,
} from "./scopes/space-name.ts";
export { fileTooLarge } from "./features/files/errors.ts";
export { FILE_BYTES_MAX } from "./features/files/limits.ts";
export { RECORDS_BYTES_MAX, RECORDS_PAGE_MAX } from "./features/records/limits.ts";
export { MARKDOWN_FILE_BYTES_MAX } from "./features/content/limits.ts";
export { shellQuote } from "./base/errors/shell-quote.ts";
export type { InternalEvents, InternalOptions, InternalPeer } from "./api/internal.ts";
export type { Fact } from "@yarrow/replica";
export type { Access } from "./api/auth.ts";
export type { ControlClient } from "./http/control-client.ts";
export { connectControl, connectUrl } from "./http/control-client.ts";
export { connectToPeer } from "./http/control-connect.ts";
export { HOCUSPOCUS, readHocuspocusFrame, tokenFrame } from "./sessions/hocuspocus-frames.ts";
export type { BridgeFinding, BridgeNews } from "./sessions/bridge-endpoint.ts";
export { BRIDGE_DOCUMENTS_MAX } from "./base/limits.ts";
export type { ResultOf } from "./http/client.ts";
export type { StatusReport } from "./http/status-report.ts";
export { listSites, needsAttention } from "./metrics/sites.ts";
export type { Site } from "./metrics/sites.ts";
export { nearestName } from "./base/errors/nearest-name.ts";
export { formatKey, readPublicKey } from "./members/credentials.ts";
export { parseInvitation, SIGN_IN_UNTOLD } from "./members/invitation.ts";
export { readSignInKeys, recordKeysInUse, SIGN_IN_WITHDRAWN } from "./members/auth-keys.ts";
export { messageOf } from "./base/errors/error-message.ts";
export { createAgent } from "./base/network/racing-agent.ts";
export { defaultAuthorities, readAuthorities, setDefaultAuthorities } from "./base/network/trusted-authorities.ts";
export { ensureKeyFile, publicKeyOfFile } from "./members/key-file.ts";
export { Owner } from "./members/owner.ts";
export { loadByUrl } from "./features/loading/load-by-url.ts";
export { storeByUrl } from "./features/storing/store-by-url.ts";
export { normalOrigin } from "./auth/origins.ts";
export { checkImport, checkImportState, joinUpdates } from "./documents/prepare-import.ts";
export { decodeCommentedText, decodeLeniently } from "./base/text/lenient-decoding.ts";
export { percentDecoded } from "./base/text/percent-decoding.ts";
export { decodeChunks, decodeSavedText } from "./base/text/text-decoding.ts";
export { defaultRootCandidates } from "@yarrow/content/default-root";
export { COPIES_MAX, isAlive, isProblemPart, lastErasure, readPeerAddress, YarrowError } from "@yarrow/protocol";

/** See `archive/open-archive.ts`, which is loaded on demand. */
export async function archivedReplicas(url: string): Promise<string[]> {
  return (await import("./archive/open-archive.ts")).archivedReplicas(url);
}

/** See `backup/export-markdown.ts`, which is loaded on demand. */
export function loadMarkdownExport(): Promise<typeof MarkdownExport> {
  return import("./backup/export-markdown.ts");
}

/** See `features/records/record-checks.ts`, which is loaded on demand. */
export function loadRecordChecks(): Promise<typeof RecordChecks> {
  return import("./features/records/record-checks.ts");
}

/** See `repair/`, which is loaded on demand. */
export async function loadRepair(): Promise<
  Pick<typeof Repairing, "runRepair"> & Pick<typeof Losses, "describeLoss" | "hasLost">
> {
  const [{ runRepair }, { describeLoss, hasLost }] = await Promise.all([
    import("./repair/open-repaired.ts"),
    import("./repair/repair-record.ts"),
  ]);
  return { runRepair, describeLoss, hasLost };
}
