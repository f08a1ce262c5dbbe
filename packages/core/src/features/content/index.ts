/** Reads and writes documents as Markdown, rich text and JSON. */
export type { TASKS as CONTENT_TASKS } from "./content-jobs.ts";
export type { RenderedContent } from "./content-work.ts";
export { checkReadOptions } from "./options.ts";
export { PeerContent, contentOf } from "./peer-content.ts";
export type { SourceOptions } from "./peer-content.ts";
export { StreamShareError } from "./stream-budget.ts";
