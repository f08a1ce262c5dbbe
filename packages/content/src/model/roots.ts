/** Chooses the root that a read or write refers to, and checks that the format fits its kind. */
import { YarrowError } from "@yarrow/protocol";
import { rootKinds } from "@yarrow/replica/content";
import type { RootKind } from "@yarrow/replica/content";
import * as Y from "yjs";
import { defaultRootCandidates } from "../default-root.ts";
import type { RootEdit } from "../types.ts";
import type { SharedType } from "./items.ts";
import { invalidContent, quoted } from "./nodes.ts";

export interface ChosenRoot {
  readonly root: string;
  /** Undefined if the root is new or its content was deleted, so that it can take any kind. */
  readonly kind: RootKind | undefined;
  /** The document's other roots, if this one does not exist. */
  readonly others: readonly string[];
}

type Format = RootEdit["format"];

const FORMATS: Readonly<Record<Format, { readonly kinds: readonly RootKind[]; readonly root: string }>> = {
  markdown: { kinds: ["xml"], root: "default" },
  prosemirror: { kinds: ["xml"], root: "default" },
  json: { kinds: ["map", "array"], root: "data" },
  "merge-patch": { kinds: ["map"], root: "data" },
  "any-json": { kinds: ["xml", "map", "array"], root: "data" },
  text: { kinds: ["text"], root: "text" },
  append: { kinds: ["text"], root: "text" },
  delta: { kinds: ["text"], root: "quill" },
  replace: { kinds: ["xml", "text"], root: "text" },
};

/** Yjs does not record the kind of a root, so an empty object is stored as a map from which this key was deleted. */
const EMPTY_OBJECT_KEY = "yarrow:empty";

const KINDS: Readonly<Record<RootKind, { readonly name: string; readonly use: string }>> = {
  xml: { name: "rich text", use: "Markdown or ProseMirror JSON" },
  map: { name: "a map", use: "a JSON object" },
  array: { name: "an array", use: "a JSON array" },
  text: { name: "plain text", use: "text (text/plain) or a Delta" },
};

/** Errors: YARROW_CONFIG_INVALID if the choice is ambiguous; YARROW_CONTENT_INVALID if the format does not fit. */
export function chooseRoot(doc: Y.Doc, given: string | undefined, format: Format): ChosenRoot {
  const kinds = new Map<string, RootKind | undefined>();
  for (const [name, kind] of rootKinds(doc)) {
    const { _length: length, _map: entries } = doc.share.get(name)!;
    // A root that has only ever been an empty object does not keep the document from taking other content.
    const isUnused = kind === "map" && entries.size === 1 && entries.has(EMPTY_OBJECT_KEY);
    if (isUnused && name !== given && !FORMATS[format].kinds.includes("map")) continue;
    kinds.set(name, isUnused || (kind === "text" && length === 0) ? undefined : kind);
  }
  const root = given ?? defaultRoot(kinds, format);
  const kind = kinds.get(root);
  if (kind !== undefined && !FORMATS[format].kinds.includes(kind)) throw wrongKind(root, kind);
  return { root, kind, others: kinds.has(root) ? [] : [...kinds.keys()].sort() };
}

/** Whether the document has a root that fits the format, under the given name if there is one. */
export function hasRoot(doc: Y.Doc, given: string | undefined, format: Format): boolean {
  return [...rootKinds(doc)].some(([name, kind]) => name === (given ?? name) && FORMATS[format].kinds.includes(kind));
}

export function rootsWithContent(doc: Y.Doc): string[] {
  return [...doc.share]
    .filter(
      ([, { _length: length, _map: entries }]) => length > 0 || [...entries.values()].some(({ deleted }) => !deleted),
    )
    .map(([name]) => name);
}

/** The kind as which JSON shows a root that has no kind of its own. */
export function emptyKind({ _start: start, _map: entries }: SharedType): "map" | "array" {
  return [...entries.values()].some(({ deleted }) => !deleted || start === null) ? "map" : "array";
}

/** Makes a root without a kind read as the empty object or array that has been written to it. */
export function markEmpty(root: Y.Map<unknown> | Y.Array<unknown>): void {
  if (root instanceof Y.Array && root._start === null && root._map.size > 0) {
    root.insert(0, [null]);
    root.delete(0);
  } else if (root instanceof Y.Map && root._map.size === 0) {
    root.set(EMPTY_OBJECT_KEY, null);
    root.delete(EMPTY_OBJECT_KEY);
  }
}

export function wrongKind(root: string, kind: RootKind): YarrowError {
  const { name, use } = KINDS[kind];
  return invalidContent(undefined, `the root ${quoted(root)} is ${name}`, `Use ${use}, or choose another root.`);
}

function defaultRoot(kinds: ReadonlyMap<string, RootKind | undefined>, format: Format): string {
  const names = [...kinds.keys()].sort();
  const fitting = names.filter((name) => FORMATS[format].kinds.some((kind) => kind === kinds.get(name)));
  const [only, ...more] = defaultRootCandidates(fitting.length > 0 ? fitting : names);
  if (more.length === 0) return only ?? FORMATS[format].root;
  const message = `the document has several roots; set root to one of ${names.join(", ")}`;
  throw new YarrowError("YARROW_CONFIG_INVALID", message);
}
