/** Finding, describing and restoring content that a merge has hidden. It loads no Markdown parser. */
export { assemble } from "./conflicts/assemble.ts";
export type { HiddenContent, Run } from "./conflicts/assemble.ts";
export { currentIn } from "./conflicts/current.ts";
export { describeHidden } from "./conflicts/describe.ts";
export type { Described } from "./conflicts/describe.ts";
export { decodeFinding, encodeFinding, idsOf } from "./conflicts/finding.ts";
export type { Finding } from "./conflicts/finding.ts";
export { visibleText } from "./conflicts/clues.ts";
export { keepBlocks } from "./conflicts/keep-blocks.ts";
export { describeField } from "./conflicts/plain-fields.ts";
export type { HiddenByWrite } from "./merge/merge-edit.ts";
export { outlineOf } from "./conflicts/outline.ts";
export { pathOf, textOf, valueOf } from "./conflicts/render.ts";
export { ONLINE_MS, Replay } from "./conflicts/replay.ts";
export type { Hidden, Row } from "./conflicts/replay.ts";
export { restoreHidden } from "./conflicts/restore.ts";
export { decodeIdSet, difference, encodeIdSet, idSetOf, intersection, rangesOf, union } from "./model/id-sets.ts";
export type { IdSet } from "./model/id-sets.ts";
