/** Many late corrections in one run. `TEST_SEEDS="$(seq 20)"` selects the seeds. */
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import * as Y from "yjs";
import { LONG, seeds } from "@yarrow/testing/rounds";
import { startSharedPeer } from "../peers.ts";
import { OPERATIONS } from "./operations.ts";
import { Run } from "./run.ts";

const PAGES = 20;
const SEEDS = process.env.TEST_SEEDS?.trim().split(/\s+/).map(Number) ?? seeds(2);
const operation = OPERATIONS.find(({ name }) => name === "correct words in a block that has changed");

it.each(SEEDS)(
  "[FLT1] [EDT300] [CNF300] late corrections and their restores make no word that nobody wrote (seed %i)",
  LONG,
  async (seed) => {
    const run = new Run(2 * seed - 1);
    const { sites, random } = run;
    const steps = async () => {
      await sites.cut(random.pick(sites.all));
      for (let page = 0; page < PAGES; page++)
        await run.perform(operation, random.pick(sites.all), { group: "plain", name: "a", other: "b" });
    };
    const replay = `TEST_SEEDS=${seed} vitest run packages/core/test/faults/corrections.test.ts`;
    await expect(run.verify(steps, replay)).resolves.toBeUndefined();
    // Whole new words are merged from any site, and an editor's corrections at the site of the write.
    const isMerged = ({ change, way, edits, isAtHome }) =>
      ["move", "restyle", "wrap"].includes(change) &&
      (edits.every(({ old }) => old === "") || (isAtHome && way !== "a write"));
    expect([...run.ledger.pages.values()].filter((page) => isMerged(page) && page.isRestored)).toEqual([]);
  },
);

describe("late corrections in a removed block, of which the peer merges a later one first", () => {
  const MARKDOWN = { format: "markdown", root: "default" };
  let shared;
  beforeAll(async () => {
    shared = await startSharedPeer({});
  });
  afterAll(() => shared.close());

  /** Each delta is merged before the next one arrives. Resolves to the page's Markdown and its conflicts. */
  async function correct(name, dose, deltas) {
    const { peer } = shared;
    await peer.write(name, `Keep.\n\n${dose}`, MARKDOWN);
    const user = new Y.Doc();
    Y.applyUpdate(user, (await peer.show(name)).update);
    await peer.write(name, "Keep.", { ...MARKDOWN, base: (await peer.read(name, MARKDOWN)).base });
    let conflicts;
    for (const delta of deltas) {
      const before = Y.encodeStateVector(user);
      user.getXmlFragment("default").get(1).get(0).applyDelta(delta);
      await peer.importUpdate(name, Y.encodeStateAsUpdate(user, before));
      conflicts = await peer.conflicts({ name });
    }
    return { content: (await peer.read(name, MARKDOWN)).content, conflicts };
  }

  it("[EDT300] leave a word whole that was merged in part", async () => {
    const page = await correct("word", "Give 10 mg until Monday.", [
      [{ retain: 17 }, { delete: 6 }, { insert: "Fri" }],
      [{ retain: 5 }, { delete: 2 }, { insert: "25" }, { retain: 13 }, { insert: "day" }],
    ]);
    expect(page).toEqual({ content: "Keep.\n\n25 Friday\n", conflicts: [] });
  });

  it("[EDT300] keep their own marks", LONG, async () => {
    // The order of a mark and a copy depends on their ids, which differ from page to page.
    for (let count = 0; count < PAGES; count++) {
      const page = await correct(`marks-${count}`, "Give this one 10 mg **by Monday.**", [
        [{ retain: 23 }, { delete: 6 }, { insert: "Friday", attributes: { bold: {} } }],
        [{ retain: 14 }, { delete: 2 }, { insert: "25" }],
        [{ retain: 16 }, { insert: "0" }],
      ]);
      expect(page).toEqual({ content: "Keep.\n\n250 **Friday**\n", conflicts: [] });
    }
  });
});
