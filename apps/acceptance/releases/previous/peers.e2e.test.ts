/** Real daemons of the previous release in one cluster with those of the working tree. */
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { loadPrevious } from "@yarrow/client/test/previous-release.ts";
import { until } from "@yarrow/core/test/peers.ts";
import { VERSION } from "@yarrow/peer/src/version.ts";
import { Workbench } from "@yarrow/peer/test/helpers/command.ts";
import { LIMIT_MS } from "@yarrow/testing/run";
import { PREVIOUS } from "../releases.ts";
import { unpackStored } from "../stored-data/stored.ts";
import { Site, prepareCluster } from "./daemons.ts";

const EQUAL = ["wait", "--equal", "--timeout", "2m"];

const bench = new Workbench();
let cluster;
// Unless it is in the cache, the previous release is built first.
beforeAll(async () => void (cluster = await prepareCluster(bench.folder)), LIMIT_MS);
afterAll(() => bench.clean());

const write = (site, ...records) => site.request("POST", "/records", { records });

describe.for([
  ["previous", "current"],
  ["current", "previous"],
])("from the %s release to the %s one", ([from, to]) => {
  async function startPair(flagsOfFirst, flagsOfSecond) {
    const first = await Site.create(cluster);
    const second = await Site.create(cluster);
    await second.start(to, ...flagsOfSecond);
    await first.start(from, "--peer", second.url, ...flagsOfFirst);
    await first.yarrow(...EQUAL);
    return [first, second];
  }

  /** Leaves a change, a deletion and a file that only `site` has, because the other has paused its links. */
  async function workAlone(site, other) {
    await write(site, { name: "orders/1", value: { paid: false } }, { name: "orders/2", value: { paid: false } });
    await site.yarrow(...EQUAL);
    await other.yarrow("link", "pause");
    await write(site, { name: "orders/1", value: { paid: true } });
    await site.request("DELETE", "/documents/orders/2");
    await site.request("POST", "/files/orders/1?file=receipt", "Received");
    expect(await other.records("orders/")).toEqual({ "orders/1": { paid: false }, "orders/2": { paid: false } });
  }

  /** It does not wait, because a confirmation says that the work is there. */
  async function expectWork(site) {
    expect(await site.records("orders/")).toEqual({ "orders/1": { paid: true } });
    expect(await site.request("GET", "/files/orders/1?file=receipt")).toBe("Received");
  }

  it("[HND25] a link merges what both have written during an outage", async () => {
    const [dialer, listener] = await startPair([], ["--no-discovery"]);
    await workAlone(dialer, listener);
    await write(listener, { name: "orders/1", value: { table: 4 } });
    await listener.yarrow("link", "resume");
    await dialer.yarrow(...EQUAL);
    for (const site of [dialer, listener]) {
      expect(await site.records("orders/")).toEqual({ "orders/1": { paid: true, table: 4 } });
      expect(await site.yarrow("status")).toMatchObject({ problems: [] });
    }
  });

  it("[REL81] a write of text crosses a link", async () => {
    const [writer, reader] = await startPair([], []);
    await writer.request("PUT", "/documents/note?format=text", "Give 10 mg.");
    await expect.poll(() => reader.request("GET", "/documents/note?format=text")).toBe("Give 10 mg.");
    expect(await reader.yarrow("status")).toMatchObject({ problems: [] });
  });

  it("[HND25] a demotion is confirmed, and the demoted peer then follows", async () => {
    const [writer, standby] = await startPair([], ["--role", "follower"]);
    await workAlone(writer, standby);
    await standby.yarrow("link", "resume");
    await writer.yarrow("wait", "--links", "1", "--timeout", "2m");
    expect(await writer.yarrow("demote")).toMatchObject({ confirmed: true, peers: [{ state: "confirmed" }] });
    await expectWork(standby);

    await standby.yarrow("promote");
    await write(standby, { name: "menu/tea", value: { cents: 3 } });
    await expect.poll(() => writer.records("menu/")).toEqual({ "menu/tea": { cents: 3 } });
  });

  it("[HND25] an ephemeral peer hands its data over", async () => {
    const [ephemeral, lasting] = await startPair(["--ephemeral", "2m", "--copies", "0"], []);
    await workAlone(ephemeral, lasting);
    const resume = ephemeral.logged("closing").then(() => lasting.yarrow("link", "resume"));
    await Promise.all([ephemeral.stop(), resume]);
    await expectWork(lasting);
  });

  it("[STO411] a new peer starts from a database transfer, unless its release is older", async () => {
    const [giver, receiver] = [await Site.create(cluster), await Site.create(cluster)];
    await giver.start(from, "--database-transfer");
    await write(giver, { name: "orders/1", value: { paid: true } });
    await receiver.start(to, "--database-transfer", "--ephemeral", "2m", "--peer", giver.url);
    await receiver.logged(to === "current" ? "starting from a copy" : "another schema");
    await receiver.yarrow(...EQUAL);
    expect(await receiver.records("orders/")).toEqual({ "orders/1": { paid: true } });
    const schema = to === "current" ? 1003 : 1002;
    expect(await receiver.yarrow("backup", join(bench.folder, `${to}.backup`))).toMatchObject({ schema });
  });
});

it("[HND25] a data folder is upgraded with its records and settings, and the previous release then refuses it", async () => {
  const site = await Site.create(cluster);
  await site.start("previous", "--history", "30d");
  await write(site, { name: "orders/1", value: { paid: true } });
  await site.stop();
  await site.start("current");
  await site.logged("a setting was left out");
  expect(await site.yarrow("status")).toMatchObject({ version: VERSION, problems: [] });
  await write(site, { name: "orders/2", value: { paid: false } });
  await site.stop();
  await expect(site.start("previous")).rejects.toThrow("this release supports schemas up to 2");
  await site.start("current");
  expect(await site.records("orders/")).toEqual({ "orders/1": { paid: true }, "orders/2": { paid: false } });
});

it("[HND25] a site that is cut off rolls back with an export, and keeps its records", async () => {
  const [upgraded, rolledBack] = await Promise.all([Site.create(cluster), Site.create(cluster)]);
  const file = join(bench.folder, "rollback.jsonl");
  await upgraded.start("current");
  await write(upgraded, { name: "orders/1", value: { paid: true } });
  await upgraded.yarrow("export", file);
  await upgraded.stop();
  await rolledBack.start("previous");
  await rolledBack.yarrow("import", file);
  expect(await rolledBack.yarrow("status")).toMatchObject({ version: PREVIOUS.version, problems: [] });
  expect(await rolledBack.records("orders/")).toEqual({ "orders/1": { paid: true } });
});

it("[API29] today's command works with a peer of the previous release", async () => {
  expect(VERSION).not.toBe(PREVIOUS.version);
  const site = await Site.create(cluster);
  await site.start("previous");
  expect(await site.yarrowOf("current", "append", "log", "one")).toMatchObject({ root: "body" });
  expect(Object.keys((await site.yarrow("show", "log")).roots)).toEqual(["body"]);
  const sheet = unpackStored("0.17.0", "shop.csv", join(bench.folder, "shop.csv"));
  await expect(site.yarrowOf("current", "records", "import", sheet)).rejects.toThrow("release is too old");
});

/** A page of the previous release that types and adds records. It notes each word that a peer has acknowledged. */
function startPage(user, sites) {
  const { connect, collection } = loadPrevious();
  const client = connect({ peers: sites.map(({ url }) => url), token: cluster.token });
  onTestFinished(() => client.close());
  const note = client.open("note");
  const orders = collection(client, "orders/");
  const saved: string[] = [];
  const state = { isWorking: true };
  const work = async () => {
    while (state.isWorking) {
      const word = `${user}-${saved.length}`;
      note.doc.getText("text").insert(0, `${word} `);
      await orders.patch(`orders/${word}`, { word });
      await Promise.all([note.saved(), orders.saved()]);
      saved.push(word);
    }
  };
  const working = work();
  return {
    saved,
    /** Resolves when a further change has been saved, and rejects if saving fails. */
    progress() {
      const count = saved.length;
      return Promise.race([working, until(() => saved.length > count + 1)]);
    },
    stop() {
      state.isWorking = false;
      return working;
    },
  };
}

it("[HND25] [API42] three peers are upgraded in turn under writes of earlier pages, and lose nothing", async () => {
  const sites = [await Site.create(cluster), await Site.create(cluster), await Site.create(cluster)];
  const peersOf = (site) => sites.filter((other) => other !== site).flatMap(({ url }) => ["--peer", url]);
  await Promise.all(sites.map((site) => site.start("previous", ...peersOf(site))));
  // Each page begins at another peer.
  const pages = ["ann", "bob", "cleo"].map((user, at) => startPage(user, [...sites.slice(at), ...sites.slice(0, at)]));
  const progress = () => Promise.all(pages.map((page) => page.progress()));

  await progress();
  for (const site of sites) {
    await site.stop();
    await progress();
    await site.start("current", ...peersOf(site));
    await site.yarrow(...EQUAL, "--links", "2");
    await progress();
  }
  await Promise.all(pages.map((page) => page.stop()));

  const words = pages.flatMap(({ saved }) => saved).sort();
  const orders = Object.fromEntries(words.map((word) => [`orders/${word}`, { word }]));
  for (const site of sites) {
    await site.yarrow(...EQUAL, "--links", "2");
    expect(await site.records("orders/")).toEqual(orders);
    const typed = await site.request("GET", "/documents/note?format=text");
    expect(typed.trim().split(" ").sort()).toEqual(words);
    expect(await site.yarrow("status")).toMatchObject({ problems: [] });
  }
});
