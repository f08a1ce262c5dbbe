/** A shop's server has a link to a till on its own network, and loses its line to the office. */
import { expect, it } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { Cluster } from "../engine/cluster.ts";
import { MINUTE_MS } from "./scene.ts";

/** The shop has been restarted without a configured address, so it knows the office only from its disk. */
function shop({ sites = 0, isInvited = true, startsOffline = false }) {
  const cluster = new Cluster();
  const office = cluster.add();
  for (let site = 0; site < sites; site++) cluster.add({ peers: [office.url], metered: true, reachable: false });
  const first = cluster.add({ peers: [office.url], metered: true, reachable: false });
  cluster.run(MINUTE_MS);
  cluster.remove(first);
  const line = { isUp: !startsOffline };
  cluster.names.set(office.url, () => (line.isUp ? office : undefined));
  const inviter = isInvited ? office.url : undefined;
  const server = cluster.add({ store: first.store, metered: true, reachable: false, inviter });
  cluster.names.set("ws://server:1", () => server);
  cluster.add({ peers: ["ws://server:1"], discovery: false, reachable: false });
  cluster.run(MINUTE_MS);
  line.isUp = false;
  cluster.cut(server, office);
  const isBack = (): boolean =>
    server.replica.status(cluster.now).links.some((link) => link.state === "open" && link.url === office.url);
  return { cluster, server, line, isBack };
}

it.each([{}, { isInvited: false }, { startsOffline: true }, { sites: 14 }])(
  "[METER8] a shop is back soon after an outage: %o",
  (options) => {
    const { cluster, line, isBack } = shop(options);
    cluster.run(10 * MINUTE_MS);
    expect(isBack()).toBe(false);
    line.isUp = true;
    // An office with many links first declines, as it does at a configured address.
    cluster.run("sites" in options ? 100_000 : 30_000);
    expect(isBack()).toBe(true);
  },
);

it("[METER8] an office that stays away is dialled ever more rarely", LONG, () => {
  const { cluster, server } = shop({});
  cluster.run(5 * 60 * MINUTE_MS);
  server.mark();
  cluster.run(60 * MINUTE_MS);
  expect(server.of("dial").length).toBeOneOf([10, 11, 12]);
});
