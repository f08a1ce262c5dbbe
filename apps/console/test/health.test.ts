import { expect, it } from "vitest";
import { LinkTracker } from "../src/links.ts";
import { listPeers, selectPeers } from "../src/peer-rows.ts";
import { findProblems } from "../src/problems.ts";

const OPEN = {
  peerId: "ab".repeat(16),
  url: "ws://b:1",
  state: "open",
  role: "writer",
  version: "0.2.0",
  equal: true,
  congested: false,
  rttMs: 2,
  lagMs: 0,
  unansweredMs: 0,
  metered: false,
  feedsUs: true,
  follower: null,
  theyHoldMore: 0,
  catchUp: null,
  trouble: null,
  via: null,
  lastSeenMs: 0,
  health: null,
};
const HEALTHY = {
  state: "ready",
  documents: { quarantined: 0 },
  copies: { state: "off", waiting: { oldestMs: 0 } },
  query: { state: "idle" },
  links: [],
  indirect: [],
  membership: { mode: "mesh" },
  paused: false,
  apart: false,
  filling: null,
  duplicateIdentity: false,
  rolledBack: [],
  problems: [],
};

it.each([
  [{}, { state: "synced", version: "0.2.0", lagMs: 0 }],
  [{ version: null }, { version: "" }],
  [{ unansweredMs: 1_100 }, { state: "silent", lagMs: null }],
  [{ unansweredMs: 1_100, rttMs: 700 }, { state: "synced" }],
  [{ feedsUs: false, follower: { lagMs: 40 } }, { lagMs: 40 }],
  [
    { state: "connecting", version: null },
    { state: "connecting", version: "" },
  ],
  [{ state: "connecting", trouble: { detail: "refused" } }, { state: "down" }],
])("a link with %j is shown as %j", (change, shown) => {
  expect(new LinkTracker().update({ ...HEALTHY, links: [{ ...OPEN, ...change }] })).toMatchObject([shown]);
});

it("[CON772] a lost link keeps its version, and goes as soon as the status no longer lists it", () => {
  const tracker = new LinkTracker();
  tracker.update({ links: [OPEN] });
  const lost = { ...OPEN, state: "waiting", version: null };
  expect(tracker.update({ links: [lost] })).toMatchObject([{ state: "down", version: "0.2.0" }]);
  tracker.update({ links: [OPEN] });
  expect(tracker.update({ links: [] })).toEqual([]);
});

it.each([
  [{ state: "read-only" }, "Free some space"],
  [{ documents: { quarantined: 2 } }, "yarrow quarantine list"],
  [{ copies: { state: "degraded", wanted: 1 } }, "Restore the links"],
  [{ duplicateIdentity: true }, "new, empty folder"],
  [{ apart: true, paused: true }, "yarrow link resume"],
  [{ problems: [{ part: "files", detail: "", sinceMs: 0 }] }, "ulimit"],
  [{ problems: [{ part: "a new part", detail: "", sinceMs: 0 }] }, "log"],
  [{ links: [{ ...OPEN, theyHoldMore: 1 }] }, "yarrow promote"],
  [
    {
      links: [
        { ...OPEN, state: "waiting" },
        { ...OPEN, state: "waiting" },
      ],
    },
    "running and reachable",
  ],
])("%j is one problem with a remedy", (change, remedy) => {
  const status = { ...HEALTHY, ...change };
  expect(findProblems(status, new LinkTracker().update(status))).toMatchObject([
    { remedy: expect.stringContaining(remedy) },
  ]);
});

it("the overview of all spaces reports their links that are down", () => {
  const well = { name: "well", links: 2, downLinks: 0 };
  expect(findProblems({ ...HEALTHY, spaces: [well] }, [])).toEqual([]);
  expect(findProblems({ ...HEALTHY, spaces: [well, { name: "cut", links: 1, downLinks: 2 }] }, [])).toMatchObject([
    { tone: "bad", title: "Links are down in 1 space", detail: "cut: 2 of 3 links" },
  ]);
});

const WELL = { state: "ready", problems: [], freePercent: 50, repairs: 0, quarantined: 0 };
const site = (number, change = {}) => ({
  ...OPEN,
  peerId: `${number}`,
  name: `shop-${number}`,
  health: WELL,
  ...change,
});
const OFFICE = {
  ...HEALTHY,
  links: [
    site(10, { health: { ...WELL, freePercent: 10 } }),
    site(9),
    site(3, { health: { ...WELL, problems: ["backup"] } }),
    site(4, { state: "waiting", lastSeenMs: 5_000 }),
    site(5, { state: "waiting", lastSeenMs: 9_000 }),
  ],
  indirect: [{ peerId: "7", name: "till", via: "9", lastSeenMs: 0, health: { ...WELL, state: "read-only" } }],
};

it.each([
  [{}, ["5", "4", "3", "7", "9", "10"]],
  [{ column: "Peer", isReversed: true }, ["7", "10", "9", "5", "4", "3"]],
  [{ column: "Health" }, ["3", "7", "10", "4", "5", "9"]],
  [{ search: "BACKUP" }, ["3"]],
  [{ search: "shop away" }, ["5", "4"]],
  [{ search: "shop-9" }, ["7", "9"]],
])("[SITE7] the list of peers with %j has the rows %j", (selection, ids) => {
  const rows = listPeers(OFFICE, new LinkTracker().update(OFFICE));
  const selected = selectPeers(rows, { search: "", column: "State", isReversed: false, ...selection });
  expect(selected.map(({ peerId }) => peerId)).toEqual(ids);
});

it("[SITE7] the sites that are away or in trouble are problems, and a forgotten one leaves at once", () => {
  const tracker = new LinkTracker();
  tracker.update({ ...OFFICE, links: [site(4)] });
  expect(findProblems(OFFICE, tracker.update(OFFICE))).toMatchObject([
    { title: "2 links are down", detail: "shop-4 (4): last seen 5 s ago\nshop-5 (5): last seen 9 s ago" },
    { title: "2 other peers need attention", detail: "shop-3 (3): backup\ntill (7): read-only" },
  ]);
  const links = OFFICE.links.filter(({ state }) => state === "open");
  expect(tracker.update({ ...OFFICE, links })).toHaveLength(3);
});
