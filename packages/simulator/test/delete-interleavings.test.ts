/**
 * Delete, re-create and a browser that still holds the deleted document, in every order that matters, on one peer and on two,
 * together and apart. What was deleted never comes back; nothing of the new document is lost.
 */
import { describe, expect, test } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import type { Browser } from "../src/browser.ts";
import { Scene } from "./scene.ts";

/** Both peers hold the word "old"; a tab has seen it, has gone offline, and has typed "offline" there. */
function withStaleTab(): { scene: Scene; stale: Browser } {
  const scene = new Scene();
  const writer = scene.tab(scene.a);
  scene.type(writer, "old");
  scene.cluster.closeTab(writer);
  const stale = scene.tab(scene.b);
  scene.goOffline(stale).type(stale, "offline");
  expect(scene.words(scene.a)).toEqual(["old"]);
  expect(scene.words(scene.b)).toEqual(["old"]);
  return { scene, stale };
}

/** Both peers hold the word "old", which a tab at each of them shows. */
function withTwoTabs(): { scene: Scene; atA: Browser; atB: Browser } {
  const scene = new Scene();
  const atA = scene.tab(scene.a);
  scene.type(atA, "old");
  return { scene, atA, atB: scene.tab(scene.b) };
}

describe("while the peers are linked", () => {
  test("1. delete; the stale tab connects to the same peer: it is rejected, and its page is then empty", LONG, () => {
    const { scene, stale } = withStaleTab();
    scene.delete(scene.b).comeBack(stale, scene.b);
    expect(stale.turnedAway).toBe(1);
    expect(scene.agreed()).toBeUndefined();
    expect(stale.editor.text.toString()).toBe("");
  });

  test("2. delete on A; the stale tab connects to B: it is rejected", () => {
    const { scene, stale } = withStaleTab();
    scene.delete(scene.a).comeBack(stale, scene.b);
    expect(stale.turnedAway).toBe(1);
    expect(scene.agreed()).toBeUndefined();
  });

  test("3. delete and re-create on A; the stale tab connects to A: it sees only the new document", () => {
    const { scene, stale } = withStaleTab();
    scene.delete(scene.a);
    scene.type(scene.tab(scene.a), "new").comeBack(stale, scene.a);
    expect(stale.turnedAway).toBe(1);
    expect(scene.agreed()).toEqual(["new"]);
    expect(stale.editor.text.toString()).toBe("new ");
  });

  test("4. delete on A, re-create on B; the stale tab connects to A: it sees only the new document", () => {
    const { scene, stale } = withStaleTab();
    scene.delete(scene.a);
    scene.type(scene.tab(scene.b), "new").comeBack(stale, scene.a);
    expect(stale.turnedAway).toBe(1);
    expect(scene.agreed()).toEqual(["new"]);
  });

  test("5. delete; the stale tab is rejected, reloads, and re-creates the document", () => {
    const { scene, stale } = withStaleTab();
    scene.delete(scene.a).comeBack(stale, scene.b).type(stale, "new").while();
    expect(stale.turnedAway).toBe(1);
    expect(scene.agreed()).toEqual(["new"]);
  });

  test("6. delete on A while a tab is open on B: that tab is rejected at once", () => {
    const { scene, atB } = withTwoTabs();
    scene.delete(scene.a);
    expect(atB.turnedAway).toBe(1);
    expect(scene.while().agreed()).toBeUndefined();
  });

  test("7. an empty tab opens the deleted name, and its first edit re-creates the document", () => {
    const { scene, stale } = withStaleTab();
    scene.delete(scene.a);
    const fresh = scene.tab(scene.b);
    expect(fresh.turnedAway).toBe(0);
    expect(scene.words(scene.b)).toBeUndefined();
    scene.type(fresh, "new").comeBack(stale, scene.b);
    expect(scene.agreed()).toEqual(["new"]);
  });

  test("8. delete, re-create, delete: the tabs of both incarnations are rejected", () => {
    const { scene, stale } = withStaleTab();
    scene.delete(scene.a);
    const second = scene.tab(scene.b);
    scene.type(second, "second").goOffline(second).delete(scene.b);
    scene.comeBack(stale, scene.a).comeBack(second, scene.a);
    expect(stale.turnedAway).toBe(1);
    expect(second.turnedAway).toBe(1);
    expect(scene.agreed()).toBeUndefined();
  });

  test("9. delete, and the peer restarts: the stale tab is rejected, because the fence is on disk", () => {
    const { scene, stale } = withStaleTab();
    scene.delete(scene.a).restart(scene.a).restart(scene.b).comeBack(stale, scene.a);
    expect(stale.turnedAway).toBe(1);
    expect(scene.agreed()).toBeUndefined();
  });
});

describe("during a partition", () => {
  test("10. delete on A while a tab writes on B: after healing the deletion stands", () => {
    const { scene, atB } = withTwoTabs();
    scene.part().delete(scene.a).type(atB, "meanwhile");
    expect(scene.words(scene.b)).toEqual(["meanwhile", "old"]);
    scene.heal();
    expect(atB.turnedAway).toBe(1);
    expect(scene.agreed()).toBeUndefined();
  });

  test("11. delete and re-create on A while a tab writes on B: after healing only the new document exists", () => {
    const { scene, atB } = withTwoTabs();
    scene.part().delete(scene.a);
    scene.type(scene.tab(scene.a), "new").type(atB, "meanwhile").heal();
    expect(atB.turnedAway).toBe(1);
    expect(scene.agreed()).toEqual(["new"]);
    expect(atB.editor.text.toString()).toBe("new ");
  });

  test("12. delete on both: it counts as one deletion, and each peer rejects the other's tabs", () => {
    const { scene, atA, atB } = withTwoTabs();
    scene.part().type(atA, "only A").type(atB, "only B").goOffline(atA).goOffline(atB);
    scene.delete(scene.a).delete(scene.b).heal();
    scene.comeBack(atA, scene.b).comeBack(atB, scene.a);
    expect([atA.turnedAway, atB.turnedAway]).toEqual([1, 1]);
    expect(scene.agreed()).toBeUndefined();
  });

  test("13. delete and re-create on both: the two new documents merge", () => {
    const { scene } = withTwoTabs();
    scene.part().delete(scene.a).delete(scene.b);
    scene.type(scene.tab(scene.a), "new-A").type(scene.tab(scene.b), "new-B").heal();
    expect(scene.agreed()).toEqual(["new-A", "new-B"]);
  });

  test("14. delete on both, re-create on A only: the new document reaches B", () => {
    const { scene } = withTwoTabs();
    scene.part().delete(scene.a).delete(scene.b);
    scene.type(scene.tab(scene.a), "new").heal();
    expect(scene.agreed()).toEqual(["new"]);
  });

  test("15. delete on A; the stale tab writes on B: its edits are dropped when B learns of the deletion", () => {
    const { scene, stale } = withStaleTab();
    scene.part().delete(scene.a).comeBack(stale, scene.b);
    expect(stale.turnedAway).toBe(0);
    expect(scene.words(scene.b)).toEqual(["offline", "old"]);
    scene.heal();
    expect(stale.turnedAway).toBe(1);
    expect(scene.agreed()).toBeUndefined();
  });

  test("16. delete and re-create on A; the stale tab connects to B, and after healing to A: no old content returns", () => {
    const { scene, stale } = withStaleTab();
    scene.part().delete(scene.a);
    scene.type(scene.tab(scene.a), "new").comeBack(stale, scene.b).goOffline(stale).heal().comeBack(stale, scene.a);
    expect(stale.turnedAway).toBe(1);
    expect(scene.agreed()).toEqual(["new"]);
  });

  test("17. delete and re-create once on A and twice on B: the higher incarnation wins, with all its content", () => {
    const { scene } = withTwoTabs();
    scene.part().delete(scene.a).type(scene.tab(scene.a), "new-A");
    scene.delete(scene.b).type(scene.tab(scene.b), "second").delete(scene.b).type(scene.tab(scene.b), "third").heal();
    expect(scene.agreed()).toEqual(["third"]);
  });

  test("18. delete on A, then B is restored from an earlier copy: the deletion reaches it again", () => {
    const { scene, stale } = withStaleTab();
    const copy = scene.b.disk.copy();
    scene.delete(scene.a).part().restore(scene.b, copy).comeBack(stale, scene.b);
    expect(scene.words(scene.b)).toEqual(["offline", "old"]);
    scene.heal();
    expect(stale.turnedAway).toBe(1);
    expect(scene.agreed()).toBeUndefined();
  });
});
