/** Conflicts about one field inside a plain JSON value, which a write with a base finds by its three-way merge. */
import { createHash } from "node:crypto";
import { jsonValue } from "@yarrow/replica/content";
import * as Y from "yjs";
import type { OverwrittenValue } from "../merge/plain-values.ts";
import { itemsOf, offsetId, typeIn } from "../model/items.ts";
import type { SharedType } from "../model/items.ts";
import { ID_FIELDS, canonicalJson, isObject } from "../model/nodes.ts";
import type { Tree } from "./assemble.ts";
import { shapeOf } from "./finding.ts";
import type { Field, Finding, Step } from "./finding.ts";
import type { Writer } from "./writer.ts";

/** `doc` includes the write. A field has no Yjs id of its own, so it gets one that no client has. */
export function describeField(doc: Y.Doc, lost: OverwrittenValue, user: string | undefined, atMs: number): Finding {
  const { root, path, value, id } = lost;
  const route: Step[] = [];
  let [type, element]: [SharedType, unknown] = [doc.get(root) as SharedType, undefined];
  for (const [depth, at] of path.entries()) {
    element = typeof at === "string" ? type._map.get(at)?.content.getContent().at(-1) : elementsOf(type)[at]?.value;
    if (!(element instanceof Y.AbstractType) || depth === path.length - 1) break;
    type = element as SharedType;
    route.push({ id: [type._item!.id.client, type._item!.id.clock], shape: shapeOf(type), at, attributes: {} });
  }
  const name = JSON.stringify([id.client, id.clock, path.slice(route.length).filter((at) => typeof at === "string")]);
  const client = 2 ** 48 + createHash("sha256").update(name).digest().readUIntBE(0, 6);
  const field = {
    path: path.slice(route.length),
    identity: identityOf(element),
    source: [id.client, id.clock] as const,
  };
  return {
    place: { id: name, kind: "overwritten", root, route, field },
    pieces: [
      {
        id: [client, 0],
        content: { value },
        key: String(path.at(-1)),
        parent: null,
        after: null,
        before: null,
        clues: [],
      },
    ],
    users: user === undefined ? [] : [user],
    atMs,
  };
}

/** Replaces the plain value in `parent` by a copy that has the field. Returns false if there is no such value. */
export function restoreField(writer: Writer, parent: SharedType, { path, identity }: Field, tree: Tree): boolean {
  const [first, ...keys] = path;
  const withField = (whole: unknown, [key, ...rest]: Field["path"]): unknown => {
    if (key === undefined) return "value" in tree.content ? tree.content.value : undefined;
    if (whole !== undefined && (!isObject(whole) || Object.getPrototypeOf(whole) !== Object.prototype))
      return undefined;
    const inner = withField(whole !== undefined && Object.hasOwn(whole, key) ? whole[key] : undefined, rest);
    return inner === undefined ? undefined : { ...whole, [key]: inner };
  };
  if (typeof first === "string") {
    const entry = parent._map.get(first);
    const value = withField(entry?.deleted === false ? entry.content.getContent().at(-1) : undefined, keys);
    if (value !== undefined) writer.write({ parent, left: null, key: first }, [{ ...tree, content: { value } }]);
    return value !== undefined;
  }
  const found = elementsOf(parent).find((one) => typeIn(one.item) === undefined && identityOf(one.value) === identity);
  const value = found && withField(found.value, keys);
  if (value === undefined) return false;
  const left = writer.isolate(found!.id);
  left.delete(writer.transaction);
  writer.write({ parent, left }, [{ ...tree, content: { value } }]);
  return true;
}

function elementsOf(type: SharedType): { readonly item: Y.Item; readonly id: Y.ID; readonly value: unknown }[] {
  return [...itemsOf(type)]
    .filter(({ deleted, countable }) => countable && !deleted)
    .flatMap((item) =>
      item.content.getContent().map((value: unknown, at) => ({ item, id: offsetId(item.id, at), value })),
    );
}

function identityOf(element: unknown): string {
  return canonicalJson(
    jsonValue([...ID_FIELDS].map((name) => (isObject(element) ? element[name] : undefined) ?? null)),
  );
}
