import { expect, it } from "vitest";
import * as Y from "yjs";
import { writeScript } from "../src/workloads/features/author.ts";
import { runFeatures } from "../src/workloads/features/features.ts";
import { silent } from "../src/output/progress.ts";

it("generates the same keys for a seed, which split and join paragraphs", () => {
  const script = writeScript(1, 5_000, 2_000);
  const doc = new Y.Doc();
  const body = doc.getXmlFragment("default");
  Y.applyUpdate(doc, script.page);
  const addedParagraphs = script.keys.map((key) => {
    const before = body.length;
    Y.applyUpdate(doc, key);
    return body.length - before;
  });
  expect(new Set(addedParagraphs)).toEqual(new Set([-1, 0, 1]));
  expect(writeScript(1, 5_000, 2_000)).toEqual(script);
});

it("measures every figure on linked peers that have all features", async () => {
  const { tables } = await runFeatures({
    peers: [2],
    typists: 10,
    warmUp: 1,
    seconds: 2,
    only: ["all"],
    progress: silent,
  });
  const [, ...figures] = tables[0].rows[0];
  expect(Math.min(...figures)).toBeGreaterThan(0);
});
