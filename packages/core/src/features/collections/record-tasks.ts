/** The passes over a large record's bytes. They run in the engine's worker, where no search for conflicts holds them up. */
import { encodeCopy, summarizeFields } from "@yarrow/replica/content";
import type { FieldSummary } from "@yarrow/replica/content";

export const TASKS = {
  encodeState: (_folder: string, _name: string, parts: readonly Uint8Array[], deleteSet: Uint8Array) =>
    encodeCopy(parts, deleteSet, false),
  summarizeFields: (
    _folder: string,
    _name: string,
    parts: readonly Uint8Array[],
    deleteSet: Uint8Array,
  ): FieldSummary | undefined => summarizeFields(parts, deleteSet),
};
