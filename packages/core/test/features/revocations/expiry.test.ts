/** How long revocations apply, and what remains of them on disk. */
import { readFileSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { beforeEach, describe, expect, onTestFinished, test, vi } from "vitest";
import { createApplicationKey } from "../../../src/auth/application-key.ts";
import { authorizeByToken } from "../../../src/auth/token-authorize.ts";
import { withoutSuperseded } from "../../../src/features/revocations/records.ts";
import { DocumentReader } from "../../../src/documents/reader.ts";
import { Writer } from "../../../src/documents/writer.ts";
import { caller, signJwt, statusOf } from "../../integration/application.ts";
import { rootsEqual, startPeer, temporaryFolder, until } from "../../peers.ts";

const DAY_MS = 86_400_000;
const key = createApplicationKey();
const start = (options) =>
  startPeer({ cluster: "test", authorize: authorizeByToken({ issuers: [{ keys: [key.publicKey] }] }), ...options });
const admits = async (peer, token) => (await statusOf(caller(peer, token)("GET", "/documents/team/none"))) === 404;
const copyIn = (data) =>
  readdirSync(data)
    .filter((name) => name.startsWith("revocations-"))
    .map((name) => readFileSync(join(data, name), "utf8"))
    .join("");

async function revokeAs(peer, docs, user) {
  const manager = caller(peer, await signJwt(key, "manager", { docs }));
  expect(await statusOf(manager("POST", "/revoke", { user, prefix: "team/" }))).toBe(200);
}

async function restart(peer, data, days) {
  await peer.close();
  vi.setSystemTime(Date.now() + days * DAY_MS);
  return start({ data });
}

describe("[APP11] after 90 days", () => {
  beforeEach(() => {
    const noon = Math.floor(Date.now() / DAY_MS) * DAY_MS + DAY_MS / 2;
    vi.useFakeTimers({ toFake: ["Date"], now: noon, shouldAdvanceTime: true });
    onTestFinished(() => vi.useRealTimers());
  });

  test("only the revocations of operators and backends remain, and only for tokens with iat", async () => {
    const data = temporaryFolder();
    let peer = await start({ data });
    const tokens = {
      byOperator: await signJwt(key, "ann"),
      byBackend: await signJwt(key, "bob"),
      byTenant: await signJwt(key, "cyd"),
      undated: await signJwt(key, "ann", { iat: undefined }),
    };
    const admitted = async (at) => {
      const names = [];
      for (const [name, token] of Object.entries(tokens)) if (await admits(at, token)) names.push(name);
      return names;
    };
    await peer.revoke({ user: "ann" });
    await revokeAs(peer, { "*": "manage" }, "bob");
    await revokeAs(peer, { "team/*": "manage" }, "cyd");
    peer = await restart(peer, data, 90);
    expect(await admitted(peer)).toEqual([]);
    peer = await restart(peer, data, 1);
    expect(await admitted(peer)).toEqual(["byTenant", "undated"]);
    peer = await restart(peer, data, 200);
    expect(await admitted(peer)).toEqual(["byTenant", "undated"]);
    expect(await admits(peer, await signJwt(key, "ann"))).toBe(true);
    expect(copyIn(data).match(/ann|bob|cyd/g)).toEqual(["ann", "bob"]);

    const added = await start({ peers: [peer.url] });
    await until(() => rootsEqual([peer, added]));
    expect(await admitted(added)).toEqual(["byTenant", "undated"]);
  });

  test("a running peer sorts out the old records daily, and does not read them again", async () => {
    const timers = vi.spyOn(globalThis, "setInterval");
    const reads = vi.spyOn(DocumentReader.prototype, "read");
    onTestFinished(() => [timers, reads].forEach((spy) => spy.mockRestore()));
    const peer = await start();
    const daily = timers.mock.calls.filter(([, intervalMs]) => intervalMs === DAY_MS).map(([run]) => run);
    const [dated, undated] = [await signJwt(key, "ann"), await signJwt(key, "ann", { iat: undefined })];
    await peer.revoke({ user: "ann" });
    const passDays = (days) => {
      vi.setSystemTime(Date.now() + days * DAY_MS);
      reads.mockClear();
      for (const run of daily) run();
      return reads.mock.calls.length;
    };
    // A pass is skipped while the disk is busy.
    await until(() => passDays(0) > 0);
    expect([passDays(91), passDays(1)]).toEqual([1, 0]);
    expect([await admits(peer, dated), await admits(peer, undated)]).toEqual([false, true]);
  });

  test("a record that its own peer deletes is stored again by another, once", async () => {
    const changes = vi.spyOn(Writer.prototype, "change");
    onTestFinished(() => changes.mockRestore());
    const data = temporaryFolder();
    const token = await signJwt(key, "ann");
    const forgetful = await start();
    let peer = await start({ data, peers: [forgetful.url] });
    await peer.waitFor(await forgetful.revoke({ user: "ann" }));
    const [[name]] = changes.mock.calls;
    await changes.mock.contexts[0].delete({ by: "peer", name });
    await until(() => rootsEqual([forgetful, peer]));
    await forgetful.close();

    peer = await restart(peer, data, 91);
    expect(await admits(peer, token)).toBe(false);
    const added = await start({ peers: [peer.url] });
    await vi.waitFor(async () => expect(await admits(added, token)).toBe(false), { timeout: 30_000 });
    await added.close();
    changes.mockClear();
    peer = await restart(peer, data, 1);
    expect(await admits(peer, token)).toBe(false);
    expect(changes).not.toHaveBeenCalled();
  });
});

test("[APP11] of the old records, one for each user and scope stays in memory", () => {
  const latest = { user: "ann", before: 3 };
  const others = [
    { user: "ann", prefix: "a", before: 1 },
    { user: "ann", name: "a", before: 1 },
    { user: "bob", before: 1 },
    { before: 1 },
  ];
  const records = [{ user: "ann", before: 1 }, latest, { user: "ann", before: 2 }, ...others];
  expect(withoutSuperseded(records)).toEqual([latest, ...others]);
});
