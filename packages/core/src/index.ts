import "./node-version.ts";
import "./documents/yjs-copies.ts";
export type * from "./api/peer.ts";
export type * from "./api/options.ts";
export type * from "./api/status.ts";
export type * from "./api/documents.ts";
export type * from "./api/content.ts";
export type * from "./api/auth.ts";
export type * from "./api/load.ts";
export type * from "./api/validate.ts";
export type * from "./api/revoke.ts";
export type * from "./api/sessions.ts";
export type * from "./api/query.ts";
export type * from "./api/search.ts";
export type * from "./api/records.ts";
export type { RecordSort, RecordWhere } from "@yarrow/client/wire";
export { RecordsFailedError } from "./features/records/write-records.ts";
export type * from "./api/copy.ts";
export type * from "./api/transfer.ts";
export type * from "./api/backup.ts";
export type * from "./api/archive.ts";
export type * from "./api/consumers.ts";
export type * from "./api/spaces.ts";
export type { LogLine } from "./base/monitoring/log.ts";
export type { Problem } from "./base/monitoring/problems.ts";
export type * from "./api/history.ts";
export type * from "./api/versions.ts";
export type * from "./api/conflicts.ts";
export type * from "./api/files.ts";
export type * from "./api/authors.ts";
export { HistoryGoneError } from "./features/history/history-gone.ts";
export type { ClaimConditions, ClaimRule } from "./auth/claim-policy.ts";
export type { IssuerOptions } from "./auth/issuers.ts";
export type { TokenOptions } from "./auth/token-authorize.ts";
export { authorizeByToken } from "./auth/token-authorize.ts";
export { authorizeByUrl } from "./auth/url-authorize.ts";
export { createPeer } from "./peer/create-peer.ts";
export type * from "./api/settled.ts";
export { settled } from "./settling/settled.ts";
export { WriteRefusedError } from "./documents/evicted.ts";
export { CopiesMissingError } from "./documents/document-handle.ts";
export type { RestoredArchive } from "./archive/restore-archive.ts";
export type { ArchiveChoice, ArchiveSummary } from "./archive/offline.ts";
export type { HistoryGap } from "./archive/manifest.ts";
export type { VerifiedArchive } from "./archive/verify-archive.ts";
export { listArchived, restoreArchive, summarizeArchive, verifyArchive } from "./archive/offline.ts";
export type { ArchivedDetail } from "./archive/show-archived.ts";
export { eraseArchived } from "./archive/erase-archived.ts";
export { showArchived } from "./archive/show-archived.ts";
export { restoreBackup, restorePast, verifyBackup } from "./backup/offline.ts";
export type { RestoredBackup } from "./backup/restore-backup.ts";
export type { RestoredPast } from "./backup/restore-past.ts";
export type { ExportedDocument, ExportOptions } from "./backup/export-documents.ts";
export { exportDocuments, exportStates } from "./backup/export-documents.ts";
export { YarrowError } from "@yarrow/protocol";
export type { ClusterId, DisputedWord, Incarnation, PeerId, ProcessId, Role, YarrowErrorCode } from "@yarrow/protocol";
export type {
  CopiesStatus,
  EngineLimits,
  GossipStatus,
  QuarantinedDocument,
  VerifyDocument,
  VerifyReport,
} from "@yarrow/replica";
