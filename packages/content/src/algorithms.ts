/**
 * The conversions and merges. They load the Markdown and ProseMirror libraries, so import them on demand. Published
 * declarations must not import this module, because users do not install ProseMirror's types.
 */
export { editRoot, renderEarlier, renderEdited, renderRoot } from "./convert.ts";
export type { EditedRoot } from "./convert.ts";
export { withParseMemory } from "./formats/markdown/parse-memory.ts";
export { recordFieldPatch } from "./field-patch.ts";
export { recordFirstPatch } from "./first-patch.ts";
export { editFile, renderFile } from "./markdown-file.ts";
export { editTextFile, renderTextFile } from "./text-file.ts";
export { restoreBlocks } from "./merge/removed-content.ts";
export { rootsThatShowContent } from "./model/shown-roots.ts";
export type { LateContent } from "./merge/removed-content.ts";
export { markOf } from "./model/write-marks.ts";
export { recordEdit } from "./record-edit.ts";
export type { EditTarget, RecordedEdit } from "./record-edit.ts";
export { openStream } from "./stream/open-stream.ts";
export type { RootStream, StreamRequest } from "./stream/root-stream.ts";
export { parseSchemaSpec } from "./schema/editor-schema.ts";
