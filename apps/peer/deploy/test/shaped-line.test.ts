/** Two daemons exchange real packets over a line that the kernel slows down and interrupts. */
import { expect, onTestFinished, test } from "vitest";
import { Network } from "@yarrow/bench/src/workloads/links/namespaces.ts";
import { deliveries, noise } from "@yarrow/bench/src/workloads/links/site.ts";
import { YarrowSite } from "@yarrow/bench/src/workloads/links/yarrow-site.ts";
import { makeScratch } from "@yarrow/bench/src/scratch.ts";
import { eventually } from "../../test/helpers/command.ts";

const CHART_BYTES = 400_000;

test("[METER1] a site behind NAT gets its notes at 9.6 kbit/s, and resumes a large document after an outage", async () => {
  const network = new Network();
  onTestFinished(() => network.close());
  const outside = network.host();
  const { host, uplink } = network.behindNat(outside, 1);
  await using scratch = await makeScratch("line");
  await using office = await YarrowSite.start({ folder: scratch.inside("office"), host: outside, ip: "198.18.1.1" });
  await using ship = await YarrowSite.start({ folder: scratch.inside("ship"), host }, ["--metered"]);
  await office.put({ chart: { image: noise("chart", CHART_BYTES) }, ...deliveries(10) });
  const has = (site: YarrowSite, count: number) =>
    eventually(
      () => site.count(),
      (found) => found >= count,
    );

  uplink.shape(9.6);
  await ship.link(`198.18.1.1:${office.port}`);
  expect(await has(ship, 10)).toBe(10);
  // The ship advertises a loopback address, which the office must ignore.
  expect((await office.status()).links).toMatchObject([{ metered: true, protection: "peers", url: null }]);

  uplink.shape(256);
  await eventually(
    async () => uplink.bytes(),
    (bytes) => bytes > CHART_BYTES / 2,
  );
  uplink.shape(0);
  await ship.put({ log: { entry: "written during the outage" } });
  // The office hears nothing of the old connection's end.
  await ship.reconnect(async () => {});
  const before = uplink.bytes();

  uplink.shape(2_000);
  await Promise.all([has(ship, 12), has(office, 12)]);
  expect((await ship.status()).root).toBe((await office.status()).root);
  // The whole document cannot be compressed to less than this.
  expect(uplink.bytes() - before).toBeLessThan(CHART_BYTES * 0.75);
});
