/** Revocations on slow and dropping lines. The cluster's checker fails a test if a write arrives before them. */
import { REVOCATIONS_PREFIX } from "@yarrow/replica";
import { expect, test } from "vitest";
import { sweep } from "@yarrow/testing/rounds";
import { FAST_LINE, Star } from "../src/star.ts";

const POOR_LINE = { kbit: 2.4, rttMs: 5_000 };
const SITES = [{ role: "writer" }, { role: "follower" }, { role: "writer", metered: true }];

function revoke({ cluster, random }, peer, document, count) {
  const handle = cluster.openHandle(REVOCATIONS_PREFIX + document, peer);
  handle.editor.array.push(Array.from({ length: count }, () => random.hex(64)));
  cluster.run(10);
  cluster.closeHandle(handle);
}

/** A site that returns over a poor line. It lacks one large and many small documents of revocations, and a write. */
function returningSite(settings) {
  const star = new Star(1);
  const site = star.addSite(FAST_LINE, settings);
  star.converge(10_000);
  star.outage(site, POOR_LINE, () => {
    revoke(star, star.office, "large", 1_000);
    for (let index = 0; index < 100; index++) revoke(star, star.office, `small/${index}`, 1);
    star.write(star.office, "plan", "later");
    if (settings.role === "writer") revoke(star, site, "site", 1_000);
  });
  return { star, site, cluster: star.cluster };
}

test.each(sweep(SITES))("[REV5, LINE1] minutes of revocations arrive on one link: %o", (settings) => {
  const { star, site, cluster } = returningSite(settings);
  cluster.runUntil(() => site.replica.status(site.now()).links[0]?.state === "open", 120_000);
  const [connection] = cluster.network.all();
  star.converge(900_000);
  expect(cluster.network.all()).toContain(connection);
});

test.each(sweep(SITES))("[REV5] revocations arrive over a line that keeps dropping: %o", (settings) => {
  const { star, site, cluster } = returningSite(settings);
  let drops = 0;
  for (; drops < 40 && !cluster.runUntil(() => star.isEqual, 110_000); drops++) star.drop(site);
  expect(drops).toBeGreaterThan(2);
  star.converge(0);
});

test.each([
  ["slices", (star) => revoke(star, star.office, "batch", 200)],
  ["one indivisible value", (star) => star.write(star.office, `${REVOCATIONS_PREFIX}value`, 20_000)],
])("[REV1] during a large transfer, a keystroke stays behind %s", (_what, store) => {
  const star = new Star(1);
  const site = star.addSite({ kbit: 64, rttMs: 200 });
  star.converge(20_000);
  star.write(star.office, "video", 200_000);
  store(star);
  star.write(star.office, "plan", "later");
  const [connection] = star.cluster.network.all();
  star.converge(60_000);
  expect(site.incarnationOf("plan")).toBe(1);
  expect(star.cluster.network.all()).toContain(connection);
});
