import { stripVTControlCharacters } from "node:util";
import { expect, it } from "vitest";
import { formatLinks, formatSearchMark } from "../../src/commands/status-view.ts";
import type { StatusReport } from "../../src/control.ts";

const LINK: StatusReport["links"][number] = {
  peerId: "ab".repeat(16),
  url: "ws://a:1",
  state: "open",
  equal: false,
  rttMs: 1,
  lagMs: null,
  role: "writer",
  feedsUs: true,
  takesOurs: true,
  theyHoldMore: 0,
  weHoldMore: 0,
  updatesBehind: null,
  bytesBehind: null,
  verifiedMs: null,
  follower: null,
  catchUp: null,
  limit: null,
  congested: false,
  trouble: null,
  publicKey: null,
  protection: "none",
  protocol: 10,
  version: "0.15.0",
  unansweredMs: 0,
  lastEqualMs: null,
};

it("[AE20] a progress bar shows a peer's initial sync", () => {
  const show = (catchUp: StatusReport["links"][number]["catchUp"]) =>
    stripVTControlCharacters(formatLinks({ links: [{ ...LINK, catchUp }], paused: false, apart: false, indirect: [] }));
  expect(show(null)).not.toContain("catching up");
  expect(show({ documents: 750_000, total: 1_000_000, perSecond: 10_000 })).toContain(
    `catching up  ${"█".repeat(18)}${"░".repeat(6)}  75 %  750,000 of 1,000,000 documents, 10,000 a second, 25 s left, from abababababab`,
  );
  expect(show({ documents: 0, total: 0, perSecond: 0 })).toContain("0 % ");
});

it("[COL1503] the links show the version of each site's application, if any has one", () => {
  const show = (appVersion) => {
    const health = { state: "ready", problems: [], repairs: 0, quarantined: 0, appVersion };
    const indirect = [{ peerId: "cd".repeat(16), name: "till", via: LINK.peerId, lastSeenMs: 0, health }];
    return stripVTControlCharacters(
      formatLinks({ links: [{ ...LINK, health }], paused: false, apart: false, indirect }),
    );
  };
  expect(show("2.1")).toMatch(/APP VERSION.*\n.* 2\.1\b[^]*till.* has app version 2\.1$/);
  expect(show(null)).not.toMatch(/version/i);
});

it("[CNF371] a follower's status has the age of its mark, and names each awaited writer once", () => {
  const show = (ageMs, awaitedWriters = []) => formatSearchMark({ searchMark: { ageMs, awaitedWriters } })[0]?.[1];
  const instance = { peerId: "ab".repeat(16), name: "web-1" };
  expect(show(null, [instance])).toBeUndefined();
  expect(show(0)).toBe("all edits are searched");
  expect(stripVTControlCharacters(show(25_000, [instance, instance, { peerId: "0".repeat(32), name: null }]))).toBe(
    "25 s old; awaits abababababab (web-1), a rolled-back or unnamed writer",
  );
});
