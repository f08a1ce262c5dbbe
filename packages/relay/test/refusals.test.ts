/** Sessions under a validation rule, over the real replica and with a simulated clock. */
import { lehmer } from "@yarrow/testing/random";
import { expect, it, onTestFinished } from "vitest";
import * as Y from "yjs";
import { seeds } from "@yarrow/testing/rounds";
import { Desk, step1, step2, update } from "./desk.ts";
import { Site, run } from "./site.ts";
import { StockClient } from "./stock-client.ts";

function faultOf({ by, before, after }) {
  if (Object.values(after?.data ?? {}).some((value) => value < 0)) return "negative";
  if (after?.data?.discount !== before?.data?.discount && by.access !== "manage") return "managers only";
  return undefined;
}

function scene(count = 1) {
  let now = 1_000_000;
  const refused = [];
  const judge = (write) => (faultOf(write) && refused.push(now), faultOf(write));
  const sites = Array.from({ length: count }, (_, at) => new Site(at + 1, now, { covers: () => true, judge }));
  const pass = (ms) => (now = run(sites, now, ms));
  const join = (access = "write", site = sites[0]) => {
    const tab = new StockClient();
    tab.awareness.setLocalState(null);
    onTestFinished(() => tab.destroy());
    const session = site.connect(tab, "order", { principal: access, access });
    pass(0);
    return Object.assign(tab, { session, data: tab.document.getMap("data") });
  };
  return { sites, site: sites[0], refused, pass, join };
}

it("[RULE10] the edit after a refused one applies none of its deletions, and a correction saves both", () => {
  const { site, pass, join } = scene();
  const [ann, bob] = [join(), join()];
  ann.data.set("title", "old");
  ann.data.set("note", "old");
  ann.data.set("total", -1);
  ann.data.set("title", "new");
  pass(5_000);
  ann.data.delete("note");
  bob.data.set("by", "bob");
  pass(5_000);
  expect(bob.data.toJSON()).toEqual({ title: "old", note: "old", by: "bob" });
  expect(ann.data.get("by")).toBe("bob");
  ann.data.set("total", 1);
  pass(0);
  expect(bob.data.toJSON()).toEqual({ title: "new", total: 1, by: "bob" });
  ann.data.set("total", 2);
  pass(0);
  expect([bob.data.get("total"), ann.denials, site.closes]).toEqual([2, ["negative"], []]);
});

it("[RULE10] an edit that depends on another tab's is saved without a denial", () => {
  const { pass, join } = scene();
  const [ann, bob] = [join(), join()];
  const other = new Y.Doc();
  other.getMap("data").set("total", 1);
  Y.applyUpdate(ann.document, Y.encodeStateAsUpdate(other), ann);
  ann.data.set("total", 2);
  pass(0);
  expect([bob.data.toJSON(), ann.denials]).toEqual([{ total: 2 }, []]);
});

it.each([0, 20])(
  "[RULE12] a tab that carries a manager's edit recovers when that replicates, after %i changes",
  (changes) => {
    const { sites, pass, join } = scene(2);
    const [manager, cashier, reader] = [join("manage"), join(), join("write", sites[1])];
    manager.data.set("discount", 5);
    pass(0);
    sites[0].disconnect(cashier.session);
    cashier.data.set("total", 1);
    sites[1].connect(cashier, "order", { principal: "cashier", access: "write" });
    for (let change = 0; change <= changes; change++) {
      reader.data.set("seen", change);
      pass(2_000);
    }
    pass(20_000);
    expect([reader.data.toJSON(), cashier.denials]).toEqual([{ seen: changes }, ["managers only"]]);
    sites[0].linkTo(sites[1]);
    pass(changes === 0 ? 1_000 : 11_000);
    expect(manager.data.toJSON()).toEqual({ seen: changes, discount: 5, total: 1 });
  },
);

it("[RULE12] a refused session is tried again when its user becomes a manager, and not before", () => {
  const { site, refused, pass, join } = scene();
  const [ann, bob] = [join(), join()];
  ann.data.set("discount", 5);
  pass(60_000);
  expect(refused).toHaveLength(2);
  site.inbox.push({ type: "session-access", session: ann.session, rights: { principal: "ann", access: "manage" } });
  pass(0);
  expect(bob.data.toJSON()).toEqual({ discount: 5 });
});

it.each([
  ["invalid updates", (tab) => tab.data.set("total", -1)],
  ["invalid updates and corrections", (tab) => [-1, 1].map((total) => tab.data.set("total", total))],
  ["whole states", (tab) => tab.outgoing.push(step2(Y.encodeStateAsUpdate(tab.document)))],
])("[RULE13] a flood of %s costs one refusal a second, and delays no other user", (_, send) => {
  const { refused, pass, join } = scene();
  const [eve, ann, bob] = [join(), join(), join()];
  eve.data.set("total", -1);
  for (let round = 0; round < 100; round++) {
    for (let burst = 0; burst < 3; burst++) send(eve);
    ann.data.set("round", round);
    pass(0);
    expect(bob.data.get("round")).toBe(round);
    pass(49);
  }
  expect(refused).toHaveLength(6);
});

it("[RULE13] the refused sessions of a document take turns, and are asked rarely once they are idle", () => {
  const { refused, pass, join } = scene();
  const [ann, ...tabs] = Array.from({ length: 21 }, () => join());
  for (const tab of tabs) tab.data.set("total", -1);
  pass(999);
  expect(refused).toHaveLength(20 + 10);
  for (let second = 0; second < 40; second++) {
    if (second === 20) refused.length = 0;
    ann.data.set("second", second);
    pass(1_000);
  }
  expect(refused.length).toBeLessThanOrEqual(2 * 20);
});

it.each(seeds(30))("[RULE10] no reader sees an invalid state, and corrected tabs converge (seed %i)", (seed) => {
  const { below } = lehmer(seed * 7_919 + 1);
  const { site, pass, join } = scene();
  const [reader, ...tabs] = [join("read"), join(), join(), join()];
  const seen = new Set();
  reader.data.observe(() => reader.data.forEach((value) => seen.add(value)));
  for (let round = 0; round < 150; round++) {
    const [tab, key, action] = [tabs[below(3)], `k${below(4)}`, below(10)];
    if (action < 6) tab.data.set(key, below(4) - 1);
    else if (action < 8) tab.data.delete(key);
    else if (action < 9) {
      site[tab.isStuck ? "unstick" : "stick"](tab.session);
      tab.isStuck = !tab.isStuck;
    } else {
      site.disconnect(tab.session);
      Object.assign(tab, { session: site.connect(tab, "order"), isStuck: false });
    }
    if (below(2)) pass(below(300));
  }
  for (const [index, tab] of tabs.entries()) {
    site.unstick(tab.session);
    for (const [key, value] of tab.data) if (value < 0) tab.data.set(key, 0);
    tab.data.set(`last${index}`, 1);
  }
  pass(5_000);
  for (const tab of tabs) expect(tab.data.toJSON()).toEqual(reader.data.toJSON());
  expect(seen).not.toContain(-1);
});

function openAtDesk(options) {
  const desk = new Desk();
  desk.step({ type: "session-opened", session: 1, name: "order", address: "here", ...options });
  desk.frame(1, step1());
  desk.replica.script({ type: "refused", subscriber: 1, edits: 1, reason: "negative" });
  return desk;
}

it("[RULE11] the late acknowledgement of an earlier edit waits until the session is accepted again", () => {
  const desk = openAtDesk({ acknowledges: true });
  const doc = new Y.Doc();
  doc.getMap("data").set("total", 1);
  const correction = Y.encodeStateAsUpdate(doc);
  const results = ({ all }) => all.flatMap((one) => (one.type === "session-saved" ? [[one.edits, one.areSaved]] : []));
  desk.replica.script({ type: "confirmed", subscriber: 1, edits: 3 });
  expect(results(desk.step())).toEqual([[1, false]]);
  expect(results(desk.frame(1, update(correction)))).toEqual([[1, false]]);
  expect(results(desk.frame(1, step2(correction)))).toEqual([
    [3, true],
    [1, true],
  ]);
});

it("[RULE11] a bridge is closed with the reason, and may return", () => {
  expect(openAtDesk({ isBridge: true }).step().closes).toEqual([
    { session: 1, code: 1013, reason: "a rule refuses the content: negative" },
  ]);
});
