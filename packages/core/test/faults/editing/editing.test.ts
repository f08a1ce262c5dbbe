/** The guarantee for edits that meet after an outage, as users of real editors see it; see ../README.md. */
import { expect, it, vi } from "vitest";
import * as Y from "yjs";
import { IS_FULL_RUN, LONG, seedsOr, sweep } from "@yarrow/testing/rounds";
import { Searcher } from "../../../src/features/conflicts/searcher.ts";
import { waitUntil } from "../sites.ts";
import { dismissConflict, editInTab, restoreConflict, write } from "./actions.ts";
import { TEXT_EDITS, editOnline } from "./online.ts";
import { EditingRun, cut, runEditingSeed } from "./run.ts";

const REPLAY = "vitest run packages/core/test/faults/editing";
const HIDING = ["heading", "bullet", "quote", "join", "delete a block"];

/** C is cut off and types in the second paragraph, which a user at A changes. */
async function hideTyping(run, edit) {
  const [here, , there] = run.sites.all;
  await cut(run, there);
  await run.perform(editInTab, there, { edit: "type", block: 1 });
  await run.perform(editInTab, here, { edit, block: 1 });
}

it.each(seedsOr(IS_FULL_RUN ? [1, 2, 3] : [1]))(
  "[FLT2] [CNF1] [CNF3] [CNF4] [CNF7] every word is visible, was removed on purpose or is in a conflict (seed %i)",
  LONG,
  async (seed) => {
    await expect(runEditingSeed(seed, IS_FULL_RUN ? {} : { steps: 25 })).resolves.toBeUndefined();
  },
);

it("[FLT2] the test finds the loss when peers do not search for conflicts", LONG, async () => {
  vi.spyOn(Searcher.prototype, "dueAfter").mockReturnValue([]);
  const run = new EditingRun(1);
  await expect(run.verify(() => hideTyping(run, "heading"))).rejects.toThrow(/^lost: [^]*--only editing --seed 1$/);
});

it.each(
  sweep([
    ["writes", [write, write, write]],
    ["editors", [editInTab, editInTab, editInTab]],
    ["a write and editors", [write, editInTab, editInTab]],
    ["an editor and writes", [editInTab, write, write]],
  ]),
)("[FLT2] [CNF1] typing at a cut-off peer survives three moves of its paragraph by %s", LONG, async (_by, actions) => {
  const run = new EditingRun(1);
  const [, , there] = run.sites.all;
  const verified = run.verify(async () => {
    await cut(run, there);
    for (const [move, action] of actions.entries()) {
      await run.perform(editInTab, there, { edit: "type", block: 0 });
      // The paragraph goes from one end of the page to the other.
      const [block, target] = move % 2 === 0 ? [0, 2] : [2, 0];
      await run.perform(action, run.sites.all[move % 2], { edit: "move", block, target });
    }
    for (const conflict of await run.check()) await run.perform(restoreConflict, there, { conflict });
    expect(await run.check()).toEqual([]);
  }, REPLAY);
  await expect(verified).resolves.toBeUndefined();
});

it.each(sweep(HIDING))(
  "[FLT2] [CNF3] a dismissed conflict does not return with a third site that has found it too: %s",
  LONG,
  async (edit) => {
    const run = new EditingRun(1);
    const [first, second, third] = run.sites.all;
    const verified = run.verify(async () => {
      await hideTyping(run, edit);
      await cut(run, first);
      await run.sites.connect(third);
      await run.spread();
      await cut(run, third);
      await run.sites.connect(first);
      await run.spread();
      expect(await third.peer.conflicts()).toHaveLength(1);
      await run.perform(dismissConflict, second);
      expect(await run.check()).toEqual([]);
    }, REPLAY);
    await expect(verified).resolves.toBeUndefined();
  },
);

it.each(IS_FULL_RUN ? [1, 2] : [2])(
  "[FLT2] [CNF2] five users who type, format and undo while online cause no conflict (%i sites)",
  LONG,
  async (siteCount) => {
    let rounds = IS_FULL_RUN ? 30 : 5;
    const pause = async (areEqual) => {
      await waitUntil("all tabs are equal", areEqual);
      return --rounds > 0;
    };
    await expect(editOnline(1, siteCount, TEXT_EDITS, pause)).resolves.toBeUndefined();
  },
);

it("[FLT2] [CNF1] two sites that create documents from one template cause no conflict", async () => {
  const run = new EditingRun(1);
  const json = { title: "Pump", checks: [{ id: 1, done: false }], owner: { name: "" } };
  // Each call has another client id, as two browsers have.
  const template = () => {
    const [doc, check] = [new Y.Doc(), new Y.Map([["done", false]])];
    const fields = {
      title: new Y.Text("Pump"),
      checks: Y.Array.from([check]),
      owner: new Y.Map([["name", ""]]),
      size: 1,
    };
    for (const [key, value] of Object.entries(fields)) doc.getMap("data").set(key, value);
    return doc;
  };
  const verified = run.verify(async () => {
    const [here, there] = run.sites.all;
    await here.peer.importUpdate("template", Y.encodeStateAsUpdate(template()));
    await run.spread();
    await cut(run, there);
    for (const { peer } of [here, there]) {
      await peer.write("markdown", "# Pump\n\n- Check the seal.", { format: "markdown" });
      await peer.write("json", json, { format: "json" });
      await peer.write("patch", json, { format: "merge-patch" });
      await peer.seed("seed", template());
      await peer.copy("template", "copy");
      await peer.importUpdate("client", Y.encodeStateAsUpdate(template()));
    }
    expect(await run.check()).toEqual([]);
  }, REPLAY);
  await expect(verified).resolves.toBeUndefined();
});
