/**
 * The playground as a newcomer meets it: the built page in a real browser, peers as real processes. `npm test -- --all`
 * keeps a picture of each step in test-results/playground.
 */
import { describe, expect, test } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import {
  allEqual,
  demo,
  expectSoon,
  fingerprintTold,
  oneText,
  openTab,
  PEERS,
  textOnDisk,
  usePlayground,
} from "./playground-demo.ts";

usePlayground();

describe("two tabs on two peers", () => {
  test("both type at once, both texts converge, and each sees the other's name", async () => {
    const address = `${demo.playground}/?document=two-tabs`;
    const [left, right] = await Promise.all([openTab(`${address}&peer=A`), openTab(`${address}&peer=C`)]);
    expect(await left.editors()).toEqual(["A"]);
    expect(await right.editors()).toEqual(["C"]);

    await left.type("A", "Written in the left tab. ");
    await expectSoon(() => right.text("C")).toBe("Written in the left tab. ");
    await Promise.all([left.type("A", "More of the left. "), right.type("C", "And from the right. ")]);

    await expectSoon(async () => (await left.text("A")) === (await right.text("C"))).toBe(true);
    const text = await left.text("A");
    expect(text.length).toBe("Written in the left tab. More of the left. And from the right. ".length);
    await expectSoon(() => left.caretNames("A")).toEqual([await right.ownName("C")]);
    await expectSoon(() => right.caretNames("C")).toEqual([await left.ownName("A")]);

    const fingerprint = await allEqual(left, ["A"], demo, "two-tabs");
    expect(await allEqual(right, ["C"], demo, "two-tabs")).toBe(fingerprint);
    expect(await textOnDisk(demo, "B", "two-tabs")).toBe(text.trimEnd());
    await Promise.all([left.picture("two-tabs-left"), right.picture("two-tabs-right")]);
  });
});

describe("one tab with three editors", () => {
  test(
    "a partitioned peer and the others accept edits, are shown as different, and merge after healing",
    LONG,
    async () => {
      const tab = await openTab(`${demo.playground}/?document=cut-and-heal`);
      expect(await tab.editors()).toEqual(PEERS);
      await tab.picture("1-empty");
      await tab.write("A", "Apples from A. ");
      await oneText(tab, PEERS, ["Apples from A."]);
      await tab.write("B", "Bread from B. ");
      const before = await oneText(tab, PEERS, ["Apples from A.", "Bread from B."]);
      const [ada, bea] = [await tab.ownName("A"), await tab.ownName("B")];
      await expectSoon(() => tab.caretNames("C")).toEqual([ada, bea]);
      await expectSoon(() => tab.caretNames("A")).toEqual([bea]);
      expect(await tab.overlappingNames("C")).toEqual([]);
      await allEqual(tab, PEERS, demo, "cut-and-heal");
      expect((await tab.agreement()).words).toContain("All equal.");
      await tab.picture("2-typed-in-two");

      await tab.setCut("B", true);
      await expectSoon(() => tab.state("B")).toBe("alone");
      await tab.write("B", "Only B has butter. ");
      await tab.write("A", "A and C have cheese. ");
      await oneText(tab, ["A", "C"], ["cheese"]);
      await expectSoon(() => tab.agreement()).toEqual({
        equal: false,
        mood: "different",
        words: "The peers differ. A and C hold one version, B another.",
      });
      expect(await tab.text("A")).toBe(`${before}A and C have cheese. `);
      expect(await tab.text("C")).toBe(await tab.text("A"));
      expect(await tab.text("B")).toBe(`${before}Only B has butter. `);
      // The page asks each peer on its own, so it can still show two equal fingerprints that are both out of date.
      await expectSoon(async () => {
        const [shownA, shownB, shownC] = await Promise.all(PEERS.map((peer) => tab.prints(peer)));
        const told = await Promise.all(PEERS.map((peer) => fingerprintTold(demo, peer, "cut-and-heal")));
        expect([shownA, shownB, shownC].map(({ document }) => document)).toEqual(told);
        expect(shownA).toEqual(shownC);
        return { isSameDocument: shownB.document === shownA.document, isSameSet: shownB.set === shownA.set };
      }).toEqual({ isSameDocument: false, isSameSet: false });
      await tab.picture("3-cut-and-different");

      await tab.setCut("B", false);
      const healed = await oneText(tab, PEERS, ["butter", "cheese"]);
      await allEqual(tab, PEERS, demo, "cut-and-heal");
      await expectSoon(() => tab.state("B")).toBe("connected");
      expect(healed.length).toBe(`${before}Only B has butter. A and C have cheese. `.length);
      for (const peer of PEERS) expect(await textOnDisk(demo, peer, "cut-and-heal")).toBe(healed.trimEnd());
      await tab.picture("4-healed");
    },
  );
});
