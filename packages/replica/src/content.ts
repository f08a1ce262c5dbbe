/**
 * The `@yarrow/replica/content` entry point: operations on document content, without the rest of the engine. Worker
 * threads use it, because loading the whole engine would take longer than most of their jobs.
 */
export { containerId, containerMarker, withoutContainers } from "./document/names/container-ids.ts";
export { contentDigest, digestDoc } from "./document/values/content-digest.ts";
export { encodeCopy, encodeSmallCopy } from "./document/updates/strip-deleted.ts";
export { stripUndone } from "./document/updates/strip-undone.ts";
export { findValues, readAppendedValues } from "./document/encoding/find-values.ts";
export { isReservedName } from "./document/names/reserved-names.ts";
export { applyParts, loadDoc } from "./document/values/load-doc.ts";
export { isLate } from "./document/edits/unseen.ts";
export { prepareSeed, seedUpdate } from "./document/edits/seed.ts";
export { doWork } from "./work/do-work.ts";
export { inferKind, nestedKind } from "./document/values/infer-kind.ts";
export type { RootKind } from "./document/values/infer-kind.ts";
export type { RootValue } from "./document/values/read-roots.ts";
export { canonicalJson, entryValue, jsonValue, readRoots, rootKinds, rootValue } from "./document/values/read-roots.ts";
export { loadVisible, rootsOf } from "./document/values/read-roots.ts";
export type { ReadableContent } from "./document/values/readable-document.ts";
export { ReadableDocument } from "./document/values/readable-document.ts";
export { ID_FIELDS, NO_IDENTITY, aliasOf, areDistinct, identitiesOf, identityOf } from "./document/revert/identity.ts";
export { isKeyValue, isPlainObject } from "./document/revert/identity.ts";
export { isRevertClient } from "./document/revert/insertions.ts";
export { MERGED_LIMITS, TYPE_DEPTH_MAX } from "./document/encoding/update-limits.ts";
export { Outline } from "./document/updates/outline.ts";
export { PlainFields, readFieldEdit, summarizeFields } from "./document/edits/plain-fields.ts";
export type { FieldSummary } from "./document/edits/plain-fields.ts";
export { narrowToKeys } from "./document/updates/narrow-to-keys.ts";
export { skipTombstones } from "./document/updates/skip-tombstones.ts";
export { sharedClocks } from "./document/encoding/shared-decoding.ts";
export { LARGE_WORK_BYTES } from "./work/work-queue.ts";
export { countObjects } from "./document/encoding/count-objects.ts";
export type { UpdateObjects } from "./document/encoding/count-objects.ts";
export { divideUpdate } from "./document/updates/update-parts.ts";
export { contradicts, describeContent, overrule } from "./document/revert/overrule.ts";
