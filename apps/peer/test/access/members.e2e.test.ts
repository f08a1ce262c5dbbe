/** `invite` and `expel`, beside a peer in this process. */
import { readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { createPeer } from "@yarrow/core";
import type { Peer, PeerOptions } from "@yarrow/core";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { Outcome } from "../helpers/command.ts";
import { run, Workbench } from "../helpers/command.ts";
import { say } from "../helpers/say.ts";

const bench = new Workbench();
const [data, ownerKey] = [join(bench.folder, "a"), join(bench.folder, "keys", "owner.key")];
const peers: Peer[] = [];
let host: Peer;

async function start(name: string, options: Partial<PeerOptions>): Promise<Peer> {
  const peer = await createPeer({ data: join(bench.folder, name), listen: "127.0.0.1:0", ...options });
  peers.push(peer);
  return peer;
}

function command(...words: readonly string[]): Promise<Outcome> {
  return say([...words, "--data", data, "--owner-key", ownerKey]);
}

function isLinked(peer: Peer, other: Peer): boolean {
  return peer.status().links.some(({ state, peerId }) => state === "open" && peerId === other.peerId);
}

beforeAll(async () => {
  host = await start("a", {});
});

afterAll(async () => {
  await Promise.all(peers.map((peer) => peer.close()));
  await bench.clean();
});

describe("[CLI55] the owner of a cluster", () => {
  test("is created with the first invitation, and the peers linked at that time become members", async () => {
    const linked = await start("b", { peers: [host.url!] });
    await expect.poll(() => isLinked(host, linked)).toBe(true);
    const first = await command("invite");
    expect(first).toMatchObject({ code: 0, stdout: expect.stringMatching(/^yarrow-[\w-]+\n$/) });
    expect(first.stderr).toContain(`created the cluster owner's key: ${ownerKey}`);
    expect(first.stderr).toContain(`do not check membership themselves yet: ${linked.peerId.slice(0, 12)}`);
    expect(statSync(ownerKey).mode & 0o777).toBe(0o600);
    await expect.poll(() => host.status().links).toMatchObject([{ state: "open", protection: "peers" }]);
    const second = await command("invite", "--role", "follower", "--json");
    expect(second.stderr).not.toContain("created the cluster owner's key");
    const { invitation, ...told } = JSON.parse(second.stdout) as { readonly invitation: string };
    expect(told).toEqual({ role: "follower", until: expect.stringMatching(/Z$/), ownerKey });
    const joined = await start("c", { join: invitation });
    await expect.poll(() => isLinked(host, joined)).toBe(true);
    expect(joined.role).toBe("follower");
    // The new member receives its own statement shortly after the link opens.
    await expect.poll(() => joined.status().members.known).toHaveLength(3);
  });

  test("can authorize a promoted follower to write, which needs the owner key", async () => {
    const [, , joined] = peers as [Peer, Peer, Peer];
    const promote = ["promote", "--data", join(bench.folder, "c"), "--owner-key"];
    expect((await say([...promote, join(bench.folder, "none.key")])).stderr).toContain("none.key does not exist");
    expect(joined.role).toBe("follower");
    expect(await say([...promote, ownerKey])).toMatchObject({ code: 0 });
    await expect
      .poll(() => host.status().links.find(({ peerId }) => peerId === joined.peerId))
      .toMatchObject({ state: "open", role: "writer" });
  });

  test("expels a peer by a prefix of its id, which needs the owner key, and fails until every peer checks members", async () => {
    const [, unchecking, gone] = peers as [Peer, Peer, Peer];
    const other = join(bench.folder, "other.key");
    expect(await say(["expel", gone.peerId, "--data", data, "--owner-key", other])).toMatchObject({
      code: 2,
      stderr: expect.stringContaining("other.key does not exist"),
    });
    writeFileSync(other, readFileSync(join(data, "identity.key")));
    expect((await say(["invite", "--data", data, "--owner-key", other])).stderr).toContain("contains a different key");
    expect((await command("expel", "nobody")).stderr).toContain("peer nobody is not a member of this cluster");
    expect(isLinked(host, gone)).toBe(true);
    expect((await command("expel", host.peerId)).stderr).toContain("on another member");
    const { owner } = host.status().members;
    const incomplete = await command("expel", gone.peerId.slice(0, 8));
    expect(incomplete).toMatchObject({ code: 1, stderr: expect.stringContaining(`--owner ${owner}`) });
    expect(incomplete.stderr).toContain(`do not check members: ${unchecking.peerId}`);
    await expect.poll(() => isLinked(host, gone)).toBe(false);
    expect((await say(["status", "--data", data])).stdout).toContain(`${gone.peerId.slice(0, 12)} expelled`);

    await unchecking.close();
    const restarted = await start("b", { peers: [host.url!], owner });
    const openLinks = () => host.status().links.filter(({ state }) => state === "open");
    await expect.poll(openLinks).toMatchObject([{ peerId: restarted.peerId, checksMembers: true }]);
    expect(await command("expel", gone.peerId)).toMatchObject({ code: 0 });
    const there = ["--data", join(bench.folder, "c"), "--owner-key", ownerKey];
    expect((await say(["invite", ...there])).stderr).toContain("this peer was expelled");
  });

  test("[NAME3] is told the id of a member that it names, also if that name begins another member's id", async () => {
    const [, other] = peers;
    const name = other.peerId.slice(0, 4);
    const named = await start("d", { name, join: (await command("invite")).stdout.trim() });
    await expect.poll(() => host.status().members.known.map((member) => member.name)).toContain(name);
    await named.close();
    await expect.poll(() => isLinked(host, named)).toBe(false);
    expect(await command("expel", name)).toMatchObject({
      code: 1,
      stderr: expect.stringContaining(`yarrow expel ${named.peerId}`),
    });
    expect(host.status().members.known.filter(({ standing }) => standing === "expelled")).toHaveLength(1);

    await host.write("note", "text", { format: "text" });
    expect((await say(["erase", "note", "--data", data])).stdout).toContain(`pending: ${name} (`);
    expect(await command("expel", named.peerId)).toMatchObject({ code: 0 });
  });

  test.each([
    [["invite", "--for", "40d"], "between 1 second and 30 days"],
    [["invite", "--address", "site-a"], "--address: "],
  ])("gets an error for invalid input: %j", async (words, reason) => {
    expect(await command(...words)).toMatchObject({ code: 2, stdout: "", stderr: expect.stringContaining(reason) });
  });

  test("is created again if the member list was deleted", async () => {
    await host.close();
    rmSync(join(data, "members"));
    await start("a", {});
    const said = await say(["invite", "--data", data, "--owner-key", join(bench.folder, "new.key")]);
    expect(said).toMatchObject({ code: 0, stderr: expect.stringContaining("created the cluster owner's key") });
  });

  test("must give an invited peer the same --auth if an invitation cannot carry the authentication settings", async () => {
    await start("e", { authorize: () => undefined });
    const own = ["--data", join(bench.folder, "e"), "--owner-key", join(bench.folder, "e.key")];
    const { stdout, stderr } = await say(["invite", ...own]);
    expect(stderr).toContain("start the new peer with the same --auth");
    const serve = ["serve", "--data", join(bench.folder, "f"), "--listen", "127.0.0.1:0", "--join", stdout.trim()];
    expect(await run(serve)).toMatchObject({ code: 1, stderr: expect.stringContaining("with the same --auth") });
  });

  test("cannot invite peers if a list of trusted keys is in use", async () => {
    const trust = join(bench.folder, "trusted");
    writeFileSync(trust, "# nobody\n");
    await start("d", { trust });
    const said = await say(["invite", "--data", join(bench.folder, "d"), "--owner-key", ownerKey]);
    expect(said.stderr).toContain("uses a list of trusted keys (--trust)");
  });
});
