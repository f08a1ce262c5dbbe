/** Named versions of documents. */
import type { Kernel } from "../../documents/kernel.ts";
import { PeerVersions } from "./peer-versions.ts";
import type { PeerVersionsParts } from "./peer-versions.ts";

export type { PeerVersions } from "./peer-versions.ts";
export { removalOf } from "./removal.ts";
export type { CapturedVersion } from "./version-tasks.ts";

export function createVersions(kernel: Kernel, uses: Pick<PeerVersionsParts, "history" | "authors">): PeerVersions {
  return new PeerVersions({ ...kernel, ...uses });
}
