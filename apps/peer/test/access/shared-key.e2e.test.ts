/** `yarrow key --file`, and `invite`, `expel` and `status` on peers that share a key. */
import { existsSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { createPeer } from "@yarrow/core";
import { afterAll, expect, onTestFinished, test } from "vitest";
import { Workbench } from "../helpers/command.ts";
import { say } from "../helpers/say.ts";

const bench = new Workbench();
const at = (name) => join(bench.folder, name);
const keyOf = async (name) => (await say(["key", "--file", at(name)])).stdout.trim();
const open = (peer) => peer.status().links.filter(({ state }) => state === "open").length;

async function start(name, options) {
  const peer = await createPeer({ data: at(name), listen: "127.0.0.1:0", ...options });
  onTestFinished(() => peer.close());
  return peer;
}

afterAll(() => bench.clean());

test("key --file creates a private key once, and key prints it for a peer that is configured with it", async () => {
  const file = at("new/peer.key");
  const first = await say(["key", "--file", file]);
  expect(first).toMatchObject({ code: 0, stdout: expect.stringMatching(/^ed25519:\S{43}\n$/) });
  expect([first.stderr, statSync(file).mode & 0o777]).toEqual([expect.stringContaining("created"), 0o600]);
  expect(await say(["key", "--file", file])).toEqual({ ...first, stderr: "" });
  writeFileSync(at("yarrow.yaml"), JSON.stringify({ data: at("unused"), key: file }));
  expect((await say(["key", "--config", at("yarrow.yaml")])).stdout).toBe(first.stdout);
  expect(existsSync(at("unused"))).toBe(false);
});

test("[POD2] serve takes the key, owner and catch-up from variables, and status says what it waits for", async () => {
  const [publicKey, owner] = [await keyOf("daemon.key"), await keyOf("daemon-owner.key")];
  const variables = { YARROW_KEY: at("daemon.key"), YARROW_OWNER: owner, YARROW_CATCH_UP: "true" };
  const words = ["--data", at("daemon"), "--listen", "127.0.0.1:0", "--cluster", "c", "--peer", "ws://127.0.0.1:9"];
  const running = await bench.start(["serve", ...words], variables);
  const status = async (...more) => (await say(["status", "--data", at("daemon"), ...more])).stdout;
  await expect.poll(() => status()).toMatch(/waiting for +ws:\/\/127.0.0.1:9 at 127.0.0.1, which is not linked/);
  expect(JSON.parse(await status("--json"))).toMatchObject({ publicKey, state: "joining", members: { owner } });
  expect(await running.end()).toBe(0);
});

test("[POD2] an invitation works with a configured owner, and expel acts on a key, not on one of its holders", async () => {
  await Promise.all(["pods.key", "shop.key"].map(keyOf));
  const options = { key: at("pods.key"), owner: await keyOf("owner.key"), cluster: "c" };
  const a = await start("a", options);
  const b = await start("b", { ...options, peers: [a.url] });
  const command = (...words) => say([...words, "--data", at("a"), "--owner-key", at("owner.key")]);
  const invitation = (await command("invite")).stdout.trim();
  const shop = await start("shop-0", { key: at("shop.key"), join: invitation });
  await start("shop-1", { key: at("shop.key"), join: invitation });
  await expect.poll(() => [a, b].map(open)).toEqual([3, 3]);

  expect(await command("expel", b.peerId)).toMatchObject({ code: 2, stderr: expect.stringContaining("new --key") });
  const { publicKey } = shop.status();
  expect(await command("expel", shop.peerId)).toMatchObject({ code: 2, stderr: expect.stringContaining(publicKey) });
  expect(await command("expel", publicKey)).toMatchObject({ code: 0 });
  await expect.poll(() => [a, b, shop].map(open)).toEqual([1, 1, 1]);
});

test("[POD2] with spaces, one key and one owner admit an invited site to its own space only", async () => {
  const owner = await keyOf("hq-owner.key");
  await keyOf("hq.key");
  const options = { key: at("hq.key"), owner, cluster: "hq", spaces: { "shop-7": {}, "shop-8": {} } };
  const a = await start("hq-0", options);
  const b = await start("hq-1", { ...options, peers: [a.url] });
  const invited = await say(["invite", "--space", "shop-7", "--data", at("hq-0"), "--owner-key", at("hq-owner.key")]);
  const spaces = { "shop-7": { join: invited.stdout.trim() }, "shop-8": { peer: a.url } };
  const shop = await start("site", { cluster: "hq", spaces });
  await expect.poll(() => [a, b, shop].map((peer) => open(peer.space("shop-7")))).toEqual([2, 2, 2]);
  await expect
    .poll(() => shop.space("shop-8").status().links)
    .toMatchObject([{ trouble: { detail: expect.stringContaining("not a member") } }]);
});
