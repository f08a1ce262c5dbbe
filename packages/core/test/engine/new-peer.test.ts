/** What browsers, health checks and embedders see of a peer that is yet to be filled. */
import { expect, it } from "vitest";
import type { Peer } from "../../src/api/peer.ts";
import type { LogLine } from "../../src/base/monitoring/log.ts";
import { startPeer, temporaryFolder, until } from "../peers.ts";
import { connectClient, RELEASES } from "../stock-client.ts";
import type { Release } from "../stock-client.ts";

async function write(peer: Peer, name: string, text: string): Promise<void> {
  await using note = await peer.open(name);
  note.doc.getText("body").insert(0, text);
  await note.saved();
}

async function readiness(peer: Peer): Promise<readonly [number, unknown]> {
  const answer = await fetch(`${peer.url!.replace("ws", "http")}/readyz`);
  return [answer.status, await answer.json()];
}

it("[FIL5] browsers and health checks wait for the initial sync, handles do not; every stock provider is then admitted", async () => {
  const full = await startPeer({ cluster: "c" });
  await write(full, "handbook", "Chapter 1");
  await full.pauseLinks(true);
  const limits = { fillAloneMs: 600_000 };
  const peer = await startPeer({ cluster: "c", peers: [full.url!], limits });
  expect(peer.status()).toMatchObject({ state: "joining", filling: "searching" });
  expect(await readiness(peer)).toEqual([503, { status: "joining" }]);
  await write(peer, "written here", "at once");

  const clients = (Object.keys(RELEASES) as Release[]).map((release) => connectClient(peer.url!, "handbook", release));
  /** What each showed when it first said that it was synced. */
  const first = clients.map(
    ({ provider, text }) =>
      new Promise((resolve) => {
        provider.on("sync", (synced: never) => {
          if (synced) resolve(text.toString());
        });
      }),
  );
  await until(() => clients.every(({ provider }) => provider.wsconnected));
  expect(clients.map(({ provider }) => provider.synced)).toEqual([false, false, false, false]);
  await full.pauseLinks(false);
  expect(await Promise.all(first)).toEqual(Array.from({ length: 4 }, () => "Chapter 1"));
  // Only who had to wait for long was told to come again.
  for (const { closes } of clients) expect(closes.filter((code) => code !== 1013)).toEqual([]);
  expect(peer.status()).toMatchObject({ state: "ready", filling: undefined });
  expect(await readiness(peer)).toEqual([200, { status: "ready" }]);
});

it("[FIL5] a peer without peer addresses, and a folder with earlier data, never wait", async () => {
  const data = temporaryFolder();
  const alone = await startPeer({ data });
  expect(alone.status().state).toBe("ready");
  await alone.close();
  const told = await startPeer({ data, peers: ["ws://127.0.0.1:9"] });
  expect(told.status()).toMatchObject({ state: "ready", filling: undefined });
});

it("[FIL4] a peer that reaches no other serves its own data after a timeout, reports it, and does not wait again", async () => {
  const data = temporaryFolder();
  const lines: LogLine[] = [];
  const options = { data, cluster: "c", peers: ["ws://127.0.0.1:9"] };
  const peer = await startPeer({ ...options, limits: { fillAloneMs: 50 }, log: (line) => lines.push(line) });
  await until(() => peer.status().state === "ready");
  // The log line follows the disk sync, which the status does not wait for.
  await until(() => lines.some(({ fields }) => fields["fact"] === "not-filled"));
  expect(lines.find(({ fields }) => fields["fact"] === "not-filled")).toMatchObject({
    level: "warn",
    fields: { because: "alone" },
  });
  await peer.close();
  expect((await startPeer(options)).status().state).toBe("ready");
});
