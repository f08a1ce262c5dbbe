/** Conflicts about one field inside a plain JSON value, which a write with a base finds by its three-way merge. */
import * as Y from "yjs";
import type { OverwrittenValue } from "../../merge/plain-values.ts";
import type { SharedType } from "../../model/items.ts";
import { REMOVAL } from "../model/field-changes.ts";
import { shapeOf, unusedClient } from "../model/finding.ts";
import type { Finding, Step } from "../model/finding.ts";
import { NO_IDENTITY, identityOf } from "../model/identity.ts";
import { elementName, elementsOf } from "../model/locate.ts";

/** `doc` includes the write. A field has no Yjs id of its own, so it gets one that no client has. */
export function describeField(doc: Y.Doc, lost: OverwrittenValue, user: string | undefined, atMs: number): Finding {
  const { root, path, value, id, isRemoved = false } = lost;
  const route: Step[] = [];
  let [type, element]: [SharedType, unknown] = [doc.get(root) as SharedType, undefined];
  for (const [depth, at] of path.entries()) {
    element = typeof at === "string" ? type._map.get(at)?.content.getContent().at(-1) : elementsOf(type)[at]?.value;
    if (!(element instanceof Y.AbstractType) || depth === path.length - 1) break;
    type = element as SharedType;
    const identity = identityOf(type) === NO_IDENTITY ? undefined : identityOf(type);
    route.push({
      id: [type._item!.id.client, type._item!.id.clock],
      shape: shapeOf(type),
      at,
      attributes: {},
      identity,
    });
  }
  const keys = path.slice(route.length).filter((at) => typeof at === "string");
  const name = JSON.stringify([id.client, id.clock, keys, ...(isRemoved ? ["removed"] : [])]);
  const client = unusedClient(name);
  const field = {
    path: path.slice(route.length),
    identity: typeof path[route.length] === "number" ? elementName(element) : identityOf(element),
    source: isRemoved ? ([client, 0] as const) : ([id.client, id.clock] as const),
  };
  return {
    place: {
      id: name,
      kind: "overwritten",
      root,
      route,
      field,
      isChange: true,
      ...(value === undefined && { changes: REMOVAL }),
    },
    pieces: [
      {
        id: [client, 0],
        content: { value: value ?? null },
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
