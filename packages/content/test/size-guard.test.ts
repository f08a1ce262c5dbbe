import { expect, it } from "vitest";
import { ITEMS_MAX, NODES_MAX } from "../src/limits.ts";
import { element } from "../src/model/nodes.ts";
import { EditorSchema } from "../src/schema/editor-schema.ts";
import { SizeGuard } from "../src/size-guard.ts";

const schema = new EditorSchema(undefined, { document: element("doc", {}, []), root: "default", format: "markdown" });
const rules = (length, attrs = {}) => Array.from({ length }).fill(element("horizontalRule", attrs, []));

it.each([
  [`${NODES_MAX} nodes`, NODES_MAX, {}],
  [`${ITEMS_MAX} nodes, attributes and marks`, ITEMS_MAX / 4 - 1, { a: 1, b: 1, c: 1 }],
])("[STRM5] a stream may enlarge its root to %s, and no further", (limit, count, attrs) => {
  const guard = new SizeGuard(schema, element("doc", {}, rules(10, attrs)), []);
  guard.accept(rules(count - 10, attrs));
  expect(() => guard.accept(rules(count - 9, attrs))).toThrow(limit);
});
