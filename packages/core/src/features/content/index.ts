/** Reads and writes documents as Markdown, rich text and JSON. */
import type { Kernel } from "../../documents/kernel.ts";
import { LargeWork } from "./large-work.ts";
import type { LargeWorkParts } from "./large-work.ts";
import { PeerContent } from "./peer-content.ts";
import type { PeerContentParts } from "./peer-content.ts";

export type { TASKS as CONTENT_TASKS } from "./content-jobs.ts";
export type { RenderedContent } from "./content-work.ts";
export { checkReadOptions } from "./options.ts";
export { contentOf } from "./peer-content.ts";
export type { PeerContent, SourceOptions } from "./peer-content.ts";
export { StreamShareError } from "./stream-budget.ts";

type Uses = Pick<PeerContentParts, "editorSchema" | "ignoreConflicts" | "versions" | "onLateDeletion"> &
  Pick<LargeWorkParts, "queries">;

export function createContent(kernel: Kernel, uses: Uses): PeerContent {
  return new PeerContent({ ...kernel, ...uses, large: new LargeWork({ ...kernel, ...uses }) });
}
