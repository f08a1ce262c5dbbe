/** The Yjs form of a refused write that later calls extend. */
import { expect, it } from "vitest";
import * as Y from "yjs";
import { seal } from "../../src/collection/model/seal.ts";
import { valueOf } from "../../src/collection/values.ts";

const callOf = (id, patch, shown) => ({
  id,
  latest: id,
  page: "a",
  order: id,
  prefix: "",
  base: undefined,
  patch,
  shown,
});

it("[COL31] a patch that follows a refused draft replaces what its user saw of a colleague's record", () => {
  const sealing = { name: "jobs/1", page: "a", writer: undefined, isPrompt: () => false, newWriter: () => 7 };
  const draft = callOf(1, { hours: 25 }, {});
  const sealed = seal({ calls: [draft] }, { ...sealing, id: "first", present: { incarnation: 0, state: undefined } });

  // The higher client id would win against a concurrent value.
  const colleague = new Y.Doc();
  colleague.clientID = 99;
  colleague.getMap("data").set("note", "theirs");
  const present = { incarnation: 1, state: Y.encodeStateAsUpdate(colleague) };
  const calls = [draft, callOf(2, { note: "mine" }, { note: "theirs" })];
  const pending = { calls, sealed, refused: { code: "invalid", reason: "too many hours" } };
  const { update } = seal(pending, { ...sealing, id: "second", present, newWriter: () => 8 });
  expect(valueOf(Y.mergeUpdates([present.state, update]))).toEqual({ hours: 25, note: "mine" });
});
