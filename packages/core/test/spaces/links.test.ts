/** Links between hosts, and between a host and a peer without spaces. */
import fs from "node:fs";
import { join } from "node:path";
import { expect, it, vi } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { spaceFolder } from "../../src/scopes/space-name.ts";
import { Owner } from "../../src/members/owner.ts";
import { helloOf, RawClient } from "../raw-clients.ts";
import { startPeer, temporaryFolder, until } from "../peers.ts";
import { connectSynced } from "../stock-client.ts";
import { anyUser, ask, isLinked, namesOf, put, refusalOf, stateOf, storedNames, textOf } from "./hosts.ts";

const troubleOf = (peer) =>
  peer
    .status()
    .links.map(({ trouble }) => trouble?.detail)
    .join();

function bytesIn(folder) {
  const files = fs.readdirSync(folder, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
  return Buffer.concat(files.map((file) => fs.readFileSync(join(file.parentPath, file.name)))).toString("latin1");
}

it("[SPC10] one shop among 20 holds only its own space, and follows the catalogue", LONG, async () => {
  const shops = Array.from({ length: 20 }, (_, index) => `shop-${index}`);
  const spaces = Object.fromEntries([...shops, "catalogue"].map((name) => [name, {}]));
  const office = await startPeer({ cluster: "acme", spaces });
  const data = temporaryFolder();
  const own = { "shop-1": {}, catalogue: { role: "follower", peer: `${office.url}/catalogue` } };
  const shop = await startPeer({ data, cluster: "acme", peers: [office.url], spaces: own });
  await Promise.all(Object.keys(spaces).map((space) => put(office, `${space}/secret`, `takings of ${space}.`)));
  await until(() => namesOf(shop).length === 2);
  await put(shop, "shop-1/sale", "sold");
  await until(async () => (await textOf(office, "shop-1/sale")) === "sold");
  await expect(put(shop, "catalogue/price", "0")).rejects.toMatchObject({ code: "YARROW_FOLLOWER" });
  expect(shop.space("shop-1").status().links).toMatchObject([{ url: `${office.url}/shop-1`, state: "open" }]);
  expect(new Set(office.status().spaces.map(({ clusterId }) => clusterId)).size).toBe(21);
  await shop.close();
  expect(new Set(bytesIn(data).match(/shop-\d+(?=\/secret|\.)/g))).toEqual(new Set(["shop-1"]));
});

it("[SPC10] a link carries only the space in its path", async () => {
  const host = await startPeer({ spaces: { "shop-7": {}, "shop-70": {} } });
  const link = await RawClient.link(`${host.url}/shop-7`);
  link.say(helloOf(host.space("shop-7").status().clusterId));
  await until(() => isLinked(host.space("shop-7")));
  await put(host, "shop-70/foreign", "foreign");
  await put(host, "shop-7/own", "own");
  link.say({ type: "stream-ask", round: 2, after: "", through: "" });
  await until(() => ["broadcast", "stream"].every((type) => link.messages.some((one) => one.type === type)));
  const heard = Buffer.concat(link.received).toString("latin1");
  expect(heard).toContain("shop-7/own");
  expect(heard).not.toMatch(/foreign|shop-70/);
});

it("[SPC10] a link to a wrong address is refused with the reason, and copies nothing", async () => {
  const host = await startPeer({ spaces: { here: {}, gone: "away" } });
  const single = await startPeer();
  await Promise.all([put(host, "here/a", "x"), put(single, "private", "x")]);
  const bare = await startPeer({ peers: [host.url] });
  const data = temporaryFolder();
  const lost = await startPeer({ data, spaces: { gone: { peer: host.url }, stray: { peer: single.url } } });
  await until(() => troubleOf(bare).includes("End The Address With /SPACE"));
  await until(() => troubleOf(lost.space("gone")).includes("No Such Space"));
  expect(lost.space("gone").status().links[0].trouble.hint).toContain("yarrow link forget");
  await until(() => troubleOf(lost.space("stray")).includes("cluster"));
  expect(storedNames(spaceFolder(data, "stray"))).toEqual([]);
});

it(
  "[SPC11] names that a peer replicates into a space are stored, but never served, listed or queried",
  LONG,
  async () => {
    const data = temporaryFolder();
    const host = await startPeer({ data, spaces: { shop: {}, other: {} }, authorize: anyUser });
    const space = host.space("shop");
    const since = space.cursor();
    const single = await startPeer({ peers: [space.url] });
    await until(() => single.status().state === "ready");
    const names = ["a", "other/planted", "shop/own", "shopping/b"];
    for (const name of names) await put(single, name, "words");
    await until(() => single.status().root === space.status().root);
    expect(storedNames(spaceFolder(data, "shop"))).toEqual(names);
    expect([namesOf(host), namesOf(space), namesOf(space, { prefix: "other/" })]).toEqual([
      ["shop/own"],
      ["shop/own"],
      [],
    ]);
    expect(await host.show("other/planted")).toBeUndefined();
    expect(await refusalOf(`${host.url}/shopping/b?token=ann`)).toMatch(/^4421 /);
    const { token } = await put(space, "shop/own", "more words");
    expect((await space.query("select name from documents", [], { waitFor: token, timeoutMs: 60_000 })).rows).toEqual([
      ["shop/own"],
    ]);
    expect((await space.search("words", { timeoutMs: 60_000 })).total).toBe(1);
    expect((await space.at(new Date()).documents()).map(({ name }) => name)).toEqual(["shop/own"]);
    expect((await ask(host.url, "GET", `/shop/changes?since=${since}`)).text).not.toMatch(/"a"|planted|shopping/);

    const quarantined = names.map((name) => ({ name }));
    vi.spyOn(space, "quarantined").mockReturnValue(quarantined);
    expect((await ask(host.url, "GET", "/shop/quarantine")).json).toEqual([{ name: "shop/own" }]);
    expect((await ask(data, "GET", "/shop/quarantine")).json).toEqual(quarantined);
  },
);

it("[SPC16] one key serves the port, and a member of one space cannot link to another", async () => {
  const data = temporaryFolder();
  const office = await startPeer({ data, cluster: "acme", spaces: { mine: {}, theirs: {} } });
  const owner = Owner.create(join(temporaryFolder(), "owner.key"));
  const at = Date.now();
  for (const space of ["mine", "theirs"]) {
    const statements = [owner.say({ ...office.space(space).status(), standing: "writer", at })];
    const body = { owner: owner.publicKey, statements };
    expect((await ask(data, "POST", `/members?space=${space}`, { body })).status).toBe(200);
    await put(office, `${space}/a`, "x");
  }
  const { clusterId, publicKey, addresses } = office.space("mine").status();
  const invited = { clusterId, host: publicKey, address: addresses[0], signInKeys: [], role: "writer", at };
  const invitation = owner.invite({ ...invited, until: at + 3_600_000 });
  await expect(startPeer({ spaces: { theirs: { join: invitation } } })).rejects.toThrow("not to this space");

  const shopData = temporaryFolder();
  const shop = await startPeer({ data: shopData, join: invitation, spaces: { mine: {} } });
  await until(() => namesOf(shop).length === 1);
  expect(shop.space("mine").status().links).toMatchObject([{ protection: "peers", publicKey }]);
  await shop.close();

  const again = await startPeer({
    data: shopData,
    cluster: "acme",
    spaces: { mine: {}, theirs: { peer: office.url } },
  });
  await until(() => isLinked(again.space("mine")));
  await until(() => again.space("theirs").status().links[0]?.trouble?.code === "YARROW_CREDENTIAL_REFUSED");
  expect(storedNames(spaceFolder(shopData, "theirs"))).toEqual([]);

  const expulsion = owner.say({ ...again.space("mine").status(), standing: "expelled", at: Date.now() + 1_000 });
  await ask(data, "POST", "/members?space=mine", { body: { owner: owner.publicKey, statements: [expulsion] } });
  await until(() =>
    again.status().problems.some(({ detail }) => detail.startsWith("space mine: it is not replicating")),
  );
});

it("[SPC14] with a shared key and catchUp, a new host is ready only when its spaces have their data", async () => {
  const key = join(temporaryFolder(), "peer.key");
  Owner.create(key);
  const options = { key, cluster: "acme", spaces: { one: {}, two: {} } };
  const first = await startPeer(options);
  await Promise.all([put(first, "one/a", "x"), put(first, "two/a", "x")]);
  await first.space("two").pauseLinks(true);
  const metrics = async () => ({ contentType: "text/plain", body: "up 1\n" });
  const second = await startPeer({
    ...options,
    peers: [first.url],
    catchUp: true,
    metrics,
    metricsListen: "127.0.0.1:0",
  });
  const ready = async () => (await ask(second.url, "GET", "/readyz")).json.status;
  await until(() => stateOf(second, "one") === "ready");
  expect(await ready()).toBe("catching up: waiting for 1 space");
  await first.space("two").pauseLinks(false);
  await until(async () => (await ready()) === "ready");
  expect(namesOf(second)).toEqual(["one/a", "two/a"]);
  expect(second.space("one").status().links).toMatchObject([{ protection: "peers" }]);
  expect((await ask(second.metricsUrl, "GET", "/metrics")).text).toBe("up 1\n");
  await second.setSpaces({ ...options.spaces, later: {} });
  expect([stateOf(second, "later"), await ready()]).toEqual(["joining", "ready"]);
});

it.each([
  ["writer", true],
  ["writer", false],
  ["follower", false],
])("[SPC17] a %s with discovery %s changes its peers without disconnecting clients", LONG, async (role, discovery) => {
  const start = () => startPeer({ cluster: "acme", discovery: false, spaces: { shop: {} } });
  const [first, second] = [await start(), await start()];
  await put(first, "shop/first", "x");
  await put(second, "shop/second", "x");
  const host = await startPeer({ cluster: "acme", discovery, spaces: { shop: { role, peer: first.url } } });
  await until(() => stateOf(host, "shop") === "ready" && namesOf(host).length === 1);
  const [space, tab] = [host.space("shop"), await connectSynced(host.url, "shop/first")];
  const linked = () => space.status().links.map(({ url, state }) => `${url} ${state}`);

  await host.setSpaces({ shop: { role, peer: [first.url, second.url] } });
  expect(host.space("shop")).toBe(space);
  await until(() => namesOf(host).length === 2);
  await expect(space.forgetPeer(`${second.url}/shop`)).rejects.toMatchObject({ code: "YARROW_LINK_KEPT" });

  await host.setSpaces({ shop: { role, peer: second.url } });
  if (discovery) {
    await first.close();
    await until(() => !linked().includes(`${first.url}/shop open`));
    await space.forgetPeer(`${first.url}/shop`);
  }
  await until(() => linked().join() === `${second.url}/shop open`);
  await put(second, "shop/later", "x");
  await until(() => namesOf(host).length === 3);
  expect([host.space("shop") === space, tab.closes]).toEqual([true, []]);
});
