/** What a peer tells devices about the changes that other peers may still have. */
import { describe, expect, it } from "vitest";
import { settle, startPeer, temporaryFolder, until } from "../../peers.ts";
import { ask } from "../../spaces/hosts.ts";

async function isComplete(data) {
  const { text } = await ask(data, "POST", "/changes?prefix=a/", { body: { wanted: [] } });
  const { cursor, completeMs } = JSON.parse(text.trim().split("\n").at(-1));
  expect(cursor).toBe("");
  return completeMs !== undefined;
}

/** Sends an edit that follows a deletion which the peer lacks. */
async function outcomeAfterDeletion(data) {
  const writes = [{ name: "a/1", incarnation: 3, base: "AAA=", update: "AAA=" }];
  return JSON.parse((await ask(data, "POST", "/documents?prefix=a/", { body: { writes } })).text).results[0].outcome;
}

async function loseShop(options, shopOptions = {}) {
  const data = temporaryFolder();
  const office = await startPeer({ ...options, data });
  await office.writeRecords([{ name: "a/1", value: { price: 1 } }]);
  const shop = await startPeer({ ...options, ...shopOptions, peers: [office.url] });
  await settle(office, shop);
  await until(() => isComplete(data));
  await shop.close();
  await until(() => office.status().links.every(({ state }) => state !== "open"));
  return { data, office, shop };
}

describe.each([true, false])("with discovery %s", (discovery) => {
  it("[COL16] an edit stops waiting for a peer that has been forgotten", async () => {
    const { data, office, shop } = await loseShop({ discovery });
    expect(await outcomeAfterDeletion(data)).toBe("later");
    await office.forgetPeer(shop.peerId);
    expect(await outcomeAfterDeletion(data)).toBe("deleted");
  });

  it("[COL83] an absent writer counts across a restart, until it is forgotten", async () => {
    const { data, office, shop } = await loseShop({ discovery });
    expect(await isComplete(data)).toBe(false);
    await office.close();
    const restarted = await startPeer({ discovery, data });
    expect(await isComplete(data)).toBe(false);
    await restarted.forgetPeer(shop.peerId);
    expect(await isComplete(data)).toBe(true);
  });
});

it("[COL83] an absent follower does not count", async () => {
  const { data } = await loseShop({}, { role: "follower" });
  expect(await isComplete(data)).toBe(true);
});

it.each(["writer", "follower"])("[COL83] a %s is not complete while its configured peer is away", async (role) => {
  const office = await startPeer({ discovery: false });
  const options = { data: temporaryFolder(), role, discovery: false, peers: [office.url] };
  const shop = await startPeer(options);
  await settle(office, shop);
  await until(() => isComplete(options.data));
  await Promise.all([shop.close(), office.close()]);
  await startPeer(options);
  expect(await isComplete(options.data)).toBe(false);
});
