/** Replacing the configured addresses of a running peer. */
import { expect, it } from "vitest";
import { Cluster } from "./cluster.ts";

it.each(["writer", "follower"])(
  "[SPC17] a %s does not link to an address that is removed while it is probed",
  (role) => {
    const cluster = new Cluster();
    const removed = cluster.add({ discovery: false });
    const peer = cluster.add({ peers: [removed.url], discovery: false, role });
    const links = () => peer.replica.status(cluster.now).links.filter(({ state }) => state === "open");
    cluster.until(() => links().length === 1, 1_000);
    const isProbing = () => {
      cluster.now += 100;
      return cluster.step(peer).some(({ type }) => type === "dial");
    };
    cluster.until(isProbing, 60_000);
    cluster.step(peer, { type: "set-peers", peers: [] });
    cluster.run(5_000);
    expect(links()).toEqual([]);
  },
);
