/** Named versions of documents. */
export { PeerVersions } from "./peer-versions.ts";
export { removalOf } from "./removal.ts";
export type { CapturedVersion } from "./version-tasks.ts";
