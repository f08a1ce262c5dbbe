/** An office and its sites over real sockets and SQLite. The replica's tests cover the timing and the large clusters. */
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { expect, it, vi } from "vitest";
import { stepFreePercent } from "../../src/members/health-watch.ts";
import { spaceFolder } from "../../src/scopes/space-name.ts";
import { askPeer } from "../ask.ts";
import { startPeer, temporaryFolder, until } from "../peers.ts";

const problem = (part: string) => () => [{ part, detail: "/secret/path", sinceMs: 0 }];
const entryOf = (peer, name: string) => peer.status().links.find((link) => link.name === name);

it("[SITE1] [SITE3] an office keeps a site and its last report across a restart, until it is forgotten", async () => {
  const options = { cluster: "shops", data: temporaryFolder(), discovery: false };
  let office = await startPeer(options);
  const shop = await startPeer({
    ...options,
    data: temporaryFolder(),
    name: "shop-1",
    peers: [office.url],
    problems: problem("log"),
  });
  await until(() => entryOf(office, "shop-1")?.health !== undefined);
  expect(office.status()).toMatchObject({ state: "ready", problems: [] });
  await shop.close();
  await until(() => entryOf(office, "shop-1").state !== "open");
  await office.close();

  office = await startPeer(options);
  const [link] = (await askPeer(options.data, "GET", "/status")).json().links;
  expect(link).toMatchObject({ peerId: shop.peerId, state: "waiting", health: { state: "ready", problems: ["log"] } });
  expect(link.lastSeenMs).toBeGreaterThan(0);
  expect(JSON.stringify(link)).not.toContain("secret");
  expect((await askPeer(options.data, "POST", "/verify")).json().missing).toMatchObject([{ name: "shop-1" }]);
  await office.forgetPeer(shop.peerId);
  await office.close();
  expect((await startPeer(options)).status().links).toEqual([]);
});

it.each([
  ["is a job", {}, 1, []],
  ["has a name", { name: "shop-1" }, 1, ["waiting"]],
  ["has an address", { listen: "127.0.0.1:0" }, 1, ["waiting"]],
  ["has run before", {}, 2, ["waiting"]],
])("[SITE9] an office lists a peer that has closed, unless it is a job: it %s", async (_, options, runs, states) => {
  const office = await startPeer({ cluster: "shops", discovery: false });
  const common = { cluster: "shops", data: temporaryFolder(), listen: undefined, peers: [office.url] };
  for (let run = 0; run < runs; run++) {
    const peer = await startPeer({ ...common, ...options });
    await until(() => office.status().links[0]?.health?.state === "ready");
    await peer.close();
    await until(() => office.status().links.every(({ state }) => state !== "open"));
  }
  expect(office.status().links.map(({ state }) => state)).toEqual(states);
});

it("[SITE3] the report of a space has the problems of its process, and not those of another space", async () => {
  const office = await startPeer({ cluster: "shops", spaces: { sales: {} } });
  const data = temporaryFolder();
  mkdirSync(join(spaceFolder(data, "broken"), "yarrow.db"), { recursive: true });
  const spaces = { sales: { peers: [office.url] }, broken: {} };
  const shop = await startPeer({ cluster: "shops", data, name: "shop-1", spaces, problems: problem("log") });
  await until(() => entryOf(office.space("sales"), "shop-1")?.health !== undefined);
  expect(shop.status().problems.map(({ part }) => part)).toEqual(["log", "space"]);
  expect(entryOf(office.space("sales"), "shop-1").health.problems).toEqual(["log"]);
});

it.each([
  ["returns a long text", problem("a document's name ".repeat(9)), ["other"]],
  ["throws", vi.fn<() => never[]>(() => []).mockImplementationOnce(() => JSON.parse("{")), []],
])("[SITE4] a peer stays linked if the application's hook for problems %s", async (_, problems, reported) => {
  const office = await startPeer({ cluster: "shops" });
  await startPeer({ cluster: "shops", name: "shop-1", peers: [office.url], problems });
  await until(() => entryOf(office, "shop-1")?.health !== undefined);
  expect(entryOf(office, "shop-1")).toMatchObject({ state: "open", health: { problems: reported } });
});

it.each([
  [37.9, undefined, 35],
  [34.2, 35, 35],
  [40.9, 35, 35],
  [33.9, 35, 30],
  [41, 35, 40],
])("[SITE3] %d percent of free space after a report of %s is reported as %d", (percent, last, reported) => {
  expect(stepFreePercent(percent, last)).toBe(reported);
});
