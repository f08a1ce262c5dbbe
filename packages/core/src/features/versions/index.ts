/** Named versions of documents. */
import type { Kernel } from "../../documents/kernel.ts";
import { PeerVersions } from "./peer-versions.ts";
import type { PeerVersionsParts } from "./peer-versions.ts";

export function createVersions(kernel: Kernel, uses: Pick<PeerVersionsParts, "history" | "authors">): PeerVersions {
  return new PeerVersions({ ...kernel, ...uses });
}
