/** Continuous archiving to a folder or S3, and point-in-time recovery. */
export { PeerArchive, registerMissingArchive } from "./peer-archive.ts";
