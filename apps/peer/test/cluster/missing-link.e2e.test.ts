/** `link list` of addresses that have no link, and `link forget`. */
import { join } from "node:path";
import { createPeer } from "@yarrow/core";
import type { Peer } from "@yarrow/core";
import { afterAll, beforeAll, expect, test } from "vitest";
import { run, Workbench } from "../helpers/command.ts";
import { say } from "../helpers/say.ts";

const AWAY = "ws://127.0.0.1:1";

const bench = new Workbench();
const data = join(bench.folder, "a");
let peer: Peer;
let goneId: string;

/** A peer that was given an address at which nobody listens, and has known another that is gone. */
beforeAll(async () => {
  peer = await createPeer({ data, listen: "127.0.0.1:0", cluster: "test", peers: [AWAY] });
  const gone = await createPeer({
    data: join(bench.folder, "b"),
    listen: "127.0.0.1:0",
    cluster: "test",
    peers: [String(peer.url)],
  });
  goneId = gone.peerId;
  const ended = new Promise<void>((resolve) => {
    peer.on("fact", (fact) => fact.kind === "link-down" && fact.peerId === gone.peerId && resolve());
  });
  const linked = new Promise<void>((resolve) => peer.on("fact", (fact) => fact.kind === "link-up" && resolve()));
  await linked;
  await gone.close();
  await ended;
});

afterAll(async () => {
  await peer?.close();
  await bench.clean();
});

test("[LNK20] the list says why there is no link, and what to do", async () => {
  const list = ["link", "list", "--data", data];
  await expect.poll(async () => (await say(list)).stdout).toContain(`no link  ${AWAY}: connection refused`);
  expect((await say(list)).stdout).toContain("Start the remote peer");
  const { links } = JSON.parse((await say([...list, "--json"])).stdout) as { links: { url: string }[] };
  expect(links.find(({ url }) => url === AWAY)).toMatchObject({
    trouble: { code: "ECONNREFUSED", detail: expect.any(String), hint: expect.any(String) },
  });
});

test("[MEM28] forget removes a departed peer from the list, and reports the peers that it keeps", async () => {
  const forget = (name: string) => run(["link", "forget", name, "--data", data]);
  const kept = await forget(`${AWAY}/`);
  expect([kept.code, kept.stderr]).toEqual([1, expect.stringContaining("YARROW_LINK_KEPT")]);
  expect((await forget("ws://127.0.0.1:2")).code).toBe(1);
  const { code, stdout } = await forget(goneId.slice(0, 8));
  expect([code, stdout]).toEqual([0, expect.stringContaining(`forgot ${goneId}`)]);
  expect((await say(["link", "list", "--data", data])).stdout).not.toContain(goneId.slice(0, 8));
});
