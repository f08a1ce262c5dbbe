/** What `demote` and `promote` report when a switchover is not safe. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { PeerConflicts } from "@yarrow/core/src/features/conflicts/peer-conflicts.ts";
import { AWAIT_DEMOTION_SEARCH } from "@yarrow/core/test/delays.ts";
import { startPeer, temporaryFolder, until } from "@yarrow/core/test/peers.ts";
import { LONG } from "@yarrow/testing/rounds";
import { AT_ONCE } from "../../src/commands/each-space.ts";
import { say } from "../helpers/say.ts";

const isEqual = (peer) => peer.status().links.some(({ equal }) => equal);

test("[ROL23] without a link, demote fails, and only warns with --allow-unconfirmed", async () => {
  const data = temporaryFolder();
  const peer = await startPeer({ data });
  const strict = await say(["demote", "--json", "--data", data]);
  expect(strict).toMatchObject({
    code: 1,
    stderr: expect.stringMatching(/YARROW_HANDOVER_FAILED[^]*repeat this command.*--allow-unconfirmed/),
  });
  expect(JSON.parse(strict.stdout)).toMatchObject({ role: "follower", before: "writer", confirmed: false, peers: [] });
  expect(peer.role).toBe("follower");
  expect(await say(["demote", "--data", data])).toMatchObject({ code: 1 });
  const lenient = await say(["demote", "--allow-unconfirmed", "--data", data]);
  expect(lenient).toMatchObject({ code: 0, stderr: expect.stringMatching(/^warning: .*no peer is linked/) });
  expect((await say(["status", "--data", data])).stdout).toMatch(/demotion +unconfirmed/);
});

test("[AUT1300] promote warns if the new writer lacks the rules of its cluster", async () => {
  const primary = await startPeer({ validate: { "": () => undefined } });
  const data = temporaryFolder();
  await (await startPeer({ data, role: "follower", peers: [primary.url] })).ready();
  const promoted = await say(["promote", "--data", data]);
  expect(promoted).toMatchObject({ code: 0, stderr: expect.stringMatching(/^warning: .*--validate none/) });
});

test("[ROL23] after its timeout, every space is a follower and the slow one goes on sending", LONG, async () => {
  const data = temporaryFolder();
  const options = { cluster: "shop", spaces: { slow: {}, fast: {} } };
  const old = await startPeer({ ...options, data });
  const next = await startPeer({ ...options, role: "follower", peers: [old.url] });
  await until(() => isEqual(old.space("slow")) && isEqual(old.space("fast")));
  const { peerId } = next.space("slow");
  const limit = (rate) => say(["link", "limit", peerId, rate, "--space", "slow", "--data", data]);
  expect(await limit("16k")).toMatchObject({ code: 0 });
  const noise = Array.from({ length: 20_000 }, () => crypto.randomUUID()).join("");
  await old.write("slow/scan", noise, { format: "text" });
  const early = await say(["demote", "--timeout", "100ms", "--data", data]);
  expect(early).toMatchObject({ code: 1, stderr: expect.stringContaining("space slow: after 100 ms") });
  expect(old.status()).toMatchObject({
    demotion: { state: "sending" },
    spaces: [{ role: "follower" }, { role: "follower" }],
  });
  expect((await say(["status", "--data", data])).stdout).toMatch(/demotion +sending/);
  await limit("off");
  await until(() => old.status().demotion.state === "confirmed");
  const again = await say(["demote", "--data", data]);
  expect(again).toMatchObject({ code: 0, stdout: expect.stringContaining(`confirmed by ${peerId}`) });
});

test("[ROL24] no space takes writes while others record their conflicts", LONG, async () => {
  const data = temporaryFolder();
  const names = Array.from({ length: AT_ONCE + 1 }, (_, at) => `s${at}`);
  const spaces = Object.fromEntries(names.map((name) => [name, {}]));
  const peer = await startPeer({ data, spaces, query: false, ...AWAIT_DEMOTION_SEARCH });
  await until(() => peer.status().spaces.every(({ state }) => state === "ready"));
  const searches = Promise.withResolvers();
  const finish = vi.spyOn(PeerConflicts.prototype, "finish").mockReturnValue(searches.promise);
  onTestFinished(() => finish.mockRestore());
  const demoting = say(["demote", "--json", "--data", data]);
  await until(() => finish.mock.calls.length >= AT_ONCE);
  const writes = await Promise.allSettled(names.map((name) => peer.write(`${name}/a`, "tea", { format: "text" })));
  searches.resolve();
  const reports = JSON.parse((await demoting).stdout).spaces;
  expect(writes.map(({ reason }) => reason?.code)).toEqual(names.map(() => "YARROW_FOLLOWER"));
  expect(reports).toMatchObject(names.map(() => ({ before: "writer", role: "follower" })));
});

test.each(["dials", "is dialled"])(
  "[ROL22] a promoted peer that is trusted as a follower and %s reports that",
  LONG,
  async (side) => {
    const [data, otherData] = [temporaryFolder(), temporaryFolder()];
    const keyOf = async (folder) => (await say(["key", "--data", folder])).stdout.trim();
    const [key, otherKey] = [await keyOf(data), await keyOf(otherData)];
    const trust = join(temporaryFolder(), "trust.txt");
    writeFileSync(trust, `follower ${key}\nwriter ${otherKey}\n`);
    const settings = [{ data, role: "follower" }, { data: otherData }];
    if (side === "dials") settings.reverse();
    const common = { cluster: "shop", trust, discovery: false };
    const first = await startPeer({ ...common, ...settings[0] });
    const second = await startPeer({ ...common, ...settings[1], peers: [first.url] });
    const peer = side === "dials" ? second : first;
    await until(() => isEqual(peer) && peer.status().state === "ready");

    const promoted = await say(["promote", "--data", data]);
    expect(promoted).toMatchObject({ code: 0, stderr: expect.stringContaining(`warning: ${trust} lists this peer`) });
    const problems = () => peer.status().problems.filter(({ part }) => part === "replication");
    await expect.poll(problems).toMatchObject([{ detail: expect.stringContaining("admits only as a follower") }]);
    expect((await fetch(`${peer.url.replace("ws", "http")}/readyz`)).status).toBe(200);
    writeFileSync(trust, `writer ${key}\nwriter ${otherKey}\n`);
    await expect.poll(problems).toEqual([]);
  },
);
