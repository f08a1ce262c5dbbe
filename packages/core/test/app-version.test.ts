/** The application's own version in the status of each site. */
import { expect, it } from "vitest";
import { settle, startPeer } from "./peers.ts";

const versionsIn = (sites) => sites.map(({ health }) => health?.appVersion);

it("[COL1503] the office sees the version of a site and of the peer behind it, and keeps it while they are away", async () => {
  const office = await startPeer({ discovery: false, appVersion: "2.0" });
  const truck = await startPeer({ discovery: false, appVersion: "1.0 é", peers: [office.url] });
  const laptop = await startPeer({ discovery: false, appVersion: "0.9", peers: [truck.url] });
  await laptop.ready();
  await laptop.writeRecords([{ name: "a", value: { n: 1 } }]);
  await settle(office, truck, laptop);
  // A link is told a changed report only once a minute, but everything when it opens.
  await expect.poll(() => versionsIn(truck.status().links)).toContain("0.9");
  await office.pauseLinks(true);
  await office.pauseLinks(false);
  expect(office.status().appVersion).toBe("2.0");
  await expect.poll(() => versionsIn(office.status().links)).toEqual(["1.0 é"]);
  await expect.poll(() => versionsIn(office.status().indirect)).toEqual(["0.9"]);
  await truck.close();
  await expect.poll(() => office.status().links[0].state).not.toBe("open");
  expect(versionsIn(office.status().links)).toEqual(["1.0 é"]);
});

it.each(["", "é".repeat(33), "a\nb", 2])("[COL1503] refuses the version %j", async (appVersion) => {
  await expect(startPeer({ appVersion })).rejects.toThrow("appVersion must be text of 1 to 64 bytes");
});
