/** What worker threads use of this feature. */
export type {
  ArchiveCommand,
  ArchiveReport,
  ArchiveSetup,
  Probe,
  ProbeReport,
  ProbeResult,
} from "./archive-messages.ts";
export { Archiver } from "./archiver.ts";
export { openObjectStore } from "./object-store/open-object-store.ts";
export { probeArchive } from "./open-archive.ts";
export { isOrigin } from "./origin.ts";
export { restoreArchive } from "./restore-archive.ts";
export type { RestoreArchive } from "./restore-archive.ts";
export { verifyArchive } from "./verify-archive.ts";
export type { VerifyArchive } from "./verify-archive.ts";
