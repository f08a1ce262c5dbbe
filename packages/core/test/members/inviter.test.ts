/** An invited peer that restarts without its invitation. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import { Owner } from "../../src/members/owner.ts";
import { createCredentials } from "../../src/members/credentials.ts";
import { parseKey } from "../../src/members/public-key.ts";
import { openSqliteStore } from "../../src/store/open-store.ts";
import { startPeer, temporaryFolder, until } from "../peers.ts";

const isLinked = (peer) => peer.status().links.some(({ state }) => state === "open");

/** Starts a peer whose cluster has an owner. It advertises no address, so only the invitation leads to it. */
async function startHost() {
  const data = temporaryFolder();
  const first = await startPeer({ data });
  const { clusterId, peerId, publicKey } = first.status();
  await first.close();
  const owner = Owner.create(join(temporaryFolder(), "owner.key"));
  const members = createCredentials(data, undefined).statements;
  members.own({ cluster: clusterId, owner: parseKey(owner.publicKey) });
  members.take([Buffer.from(owner.say({ clusterId, peerId, publicKey, standing: "writer", at: 1 }), "base64url")]);
  const host = await startPeer({ data, discovery: false, advertise: [] });
  const at = Date.now();
  const invitation = owner.invite({
    clusterId,
    host: publicKey,
    address: host.url,
    signInKeys: [],
    hasRules: false,
    role: "writer",
    at,
    until: at + 3_600_000,
  });
  return { host, invitation, owner };
}

it.each([
  [false, true],
  [true, true],
  [false, false],
  [true, false],
])("[HND70] links again with discovery: %s, when it had linked before: %s", async (discovery, hadLinked) => {
  const { host, invitation } = await startHost();
  const data = temporaryFolder();
  await host.pauseLinks(!hadLinked);
  const first = await startPeer({ data, discovery, join: invitation });
  await until(() => isLinked(first) === hadLinked);
  await first.close();
  await host.pauseLinks(false);
  const second = await startPeer({ data, discovery });
  await until(() => isLinked(second));
  expect(second.status().problems).toEqual([]);
});

it("[MEM28] finds the inviting peer that an earlier release has dropped, but not one forgotten by command", async () => {
  const { host, invitation } = await startHost();
  const data = temporaryFolder();
  const first = await startPeer({ data, join: invitation });
  await until(() => isLinked(first) && first.status().members.known.length === 2);
  await first.close();
  const store = openSqliteStore({ folder: data, durability: "full", now: Date.now });
  store.transaction(() => {
    store.deleteAddress(host.peerId);
    store.writeAddress({ peerId: "ab".repeat(16), urls: ["ws://127.0.0.1:1"], seenMs: Date.now() });
  });
  store.close();
  const second = await startPeer({ data });
  await until(() => isLinked(second));
  await host.close();
  await until(() => !isLinked(second));
  await second.forgetPeer(host.peerId);
  await second.close();
  const third = await startPeer({ data });
  expect(third.status().links.map(({ url }) => url)).toEqual(["ws://127.0.0.1:1"]);
});

it("[MEM31] forgets a member that was expelled while it was away, instead of reporting it", async () => {
  const { host, invitation, owner } = await startHost();
  const data = temporaryFolder();
  const first = await startPeer({ data, join: invitation });
  await until(() => isLinked(first) && first.status().members.known.length === 2);
  const { clusterId, peerId, publicKey } = host.status();
  await first.close();
  await host.close();
  const expulsion = owner.say({ clusterId, peerId, publicKey, standing: "expelled", at: Date.now() });
  createCredentials(data, undefined).statements.take([Buffer.from(expulsion, "base64url")]);
  const second = await startPeer({ data, limits: { redialMinMs: 20, redialMaxMs: 50 } });
  await until(() => second.status().links[0]?.trouble !== undefined);
  vi.setSystemTime(Date.now() + 2 * 3_600_000);
  onTestFinished(() => void vi.useRealTimers());
  await until(() => second.status().links.length === 0);
  expect(second.status().problems).toEqual([]);
});

it("dials only the configured addresses if it has any, and reports a folder that stores no address", async () => {
  const { invitation } = await startHost();
  const data = temporaryFolder();
  const first = await startPeer({ data, discovery: false, join: invitation });
  await until(() => isLinked(first));
  await first.close();
  const fixed = await startPeer({ data, discovery: false, peers: ["ws://127.0.0.1:1"] });
  expect(fixed.status().links.map(({ url }) => url)).toEqual(["ws://127.0.0.1:1"]);
  await fixed.close();
  const file = join(data, "members");
  writeFileSync(file, readFileSync(file, "utf8").replace(/^inviter .*\n/m, ""));
  const old = await startPeer({ data, discovery: false });
  expect(old.status().problems).toMatchObject([{ part: "peers", detail: expect.stringContaining("--peer") }]);
});
