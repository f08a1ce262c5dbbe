/** Continuous archiving to a folder or S3, and point-in-time recovery. */
export { PeerArchive } from "./peer-archive.ts";
