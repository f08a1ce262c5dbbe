/** The types, limits and small functions that load no parser, so that the main thread can import them. */
export { DELETED_SINCE, baseRequired, formatBase, parseBase, unknownBase } from "./base.ts";
export type { Base } from "./base.ts";
export { checkValue, parseJson } from "./formats/parse-json.ts";
export { JsonText, stringifyJson } from "./formats/stringify-json.ts";
export { CONTENT_BYTES_MAX } from "./limits.ts";
export { AuthorDeletions } from "./merge/author-deletions.ts";
export type { KnownDeletions } from "./merge/author-deletions.ts";
export type { RemovedIds } from "./merge/removed-content.ts";
export type { OwnIds } from "./model/draft.ts";
export { indexOf } from "./model/items.ts";
export { dropUnusedFormats } from "./model/unused-formats.ts";
export { serializeSchema } from "./schema/schema-option.ts";
export type * from "./types.ts";
export { Outline } from "./conflicts/find/outline.ts";
export type { OutlineData } from "./conflicts/find/outline.ts";
export { decodeIdSet, difference, idSetOf, intersection, union } from "./model/id-sets.ts";
