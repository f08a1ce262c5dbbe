/** The roots of a document on their way from a worker thread to a caller or a reply. */
import type { RootContent } from "../api/documents.ts";
import { jsonObject, jsonOf, pack, unpack } from "../base/threads/packed-json.ts";
import type { PackedRoot, PackedRoots } from "../engine/aspects.ts";

export function packRoots(roots: Readonly<Record<string, RootContent>>): PackedRoots {
  return mapValues(roots, ({ kind, value }) => ({ kind, value: pack(value) }));
}

export function unpackRoots(roots: PackedRoots): Record<string, RootContent> {
  return mapValues(roots, ({ kind, value }) => ({ kind, value: unpack(value) }));
}

export function rootsJson(roots: PackedRoots): Uint8Array {
  return jsonObject(mapValues(roots, ({ kind, value }) => jsonObject({ kind, value: jsonOf(value) })));
}

/** A text as it is, and any other root as JSON. */
export function rootText({ value: packed }: PackedRoot): string | Uint8Array {
  return "value" in packed && typeof packed.value === "string" ? packed.value : jsonOf(packed);
}

function mapValues<From, To>(object: Readonly<Record<string, From>>, map: (value: From) => To): Record<string, To> {
  return Object.fromEntries(Object.entries(object).map(([key, value]) => [key, map(value)]));
}
