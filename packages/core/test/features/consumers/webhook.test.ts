import { describe, expect, test } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { createPeer } from "../../../src/peer/create-peer.ts";
import { makeAuthority } from "../../certificates.ts";
import { settle, startPeer, temporaryFolder, until } from "../../peers.ts";
import { SECRET, startReceiver, statusOf, write, writeMany } from "./receiver.ts";

const hook = ({ url }, more = {}) => ({ url, secret: SECRET, debounceMs: 0, ...more });

test("[HOOK1] changes, deletions and erasures arrive as requests that the reference library verifies", async () => {
  const receiver = await startReceiver();
  const peer = await startPeer({ webhook: hook(receiver) });
  const name = 'notes/"é" 😀\n';
  const steps = [() => write(peer, name), () => peer.delete(name), () => peer.erase(name), () => write(peer, name)];
  for (const [index, step] of steps.entries()) {
    await step();
    await settle(peer);
    expect(receiver.accepted).toHaveLength(index + 1);
  }
  expect(receiver.accepted.map(({ type, data }) => [type, data.name, data.erasures])).toEqual([
    ["document.updated", name, 0],
    ["document.deleted", name, 0],
    ["document.erased", name, 1],
    ["document.updated", name, 1],
  ]);
  const [{ fingerprint, incarnation, changedAt }] = peer.documents();
  expect(receiver.accepted.at(-1)).toMatchObject({
    timestamp: changedAt.toISOString(),
    data: { fingerprint, incarnation },
  });
  expect(new Set(receiver.accepted.map(({ id }) => id)).size).toBe(4);
});

test("a request is signed with every secret, so that either verifies during a rotation", async () => {
  const next = `whsec_${Buffer.alloc(32, 7).toString("base64")}`;
  for (const secret of [SECRET, next]) {
    const receiver = await startReceiver({ secret });
    await write(await startPeer({ webhook: hook(receiver, { secret: `${SECRET} ${next}\r\n` }) }), "a");
    await until(() => receiver.accepted.length === 1);
    expect(receiver.accepted[0].headers["webhook-signature"]).toMatch(/^v1,\S+ v1,\S+$/);
  }
});

test(
  "[HOOK4] documents that are always rejected block no others, and show as a problem until accepted",
  LONG,
  async () => {
    const receiver = await startReceiver();
    receiver.respond = ({ data }) => (data.name.startsWith("bad") ? 500 : 200);
    const lines = [];
    const url = `${receiver.url.replace("//", "//ann:hunter2@")}/private-path?key=private-key`;
    const peer = await startPeer({ webhook: hook({ url }), log: (line) => lines.push(line) });
    await writeMany(peer, "bad", 10);
    await until(() => peer.status().problems.length > 0);
    const good = await writeMany(peer, "good", 100);
    await until(() => statusOf(peer).delivered === 100);
    expect(receiver.names()).toEqual(good);
    expect(receiver.accepted[0].headers.authorization).toBe(`Basic ${btoa("ann:hunter2")}`);
    await until(() => statusOf(peer).failing === 10);
    expect(statusOf(peer)).toMatchObject({ group: "webhook", origin: new URL(url).origin, delivered: 100 });
    await until(() => peer.status().problems.length > 0);
    expect(peer.status().problems).toMatchObject([
      { part: "webhook", detail: expect.stringMatching(/bad\d: HTTP 500/) },
    ]);
    expect(JSON.stringify([lines, peer.status()])).not.toMatch(new RegExp(`hunter2|private-|${SECRET.slice(6, 30)}`));

    receiver.respond = () => 200;
    await settle(peer);
    expect(peer.status()).toMatchObject({ consumers: [{ waiting: 0 }], problems: [] });
    expect(receiver.accepted).toHaveLength(110);
  },
);

test("a redirect is a failure and is not followed", async () => {
  const [receiver, elsewhere] = [await startReceiver(), await startReceiver()];
  receiver.respond = (_, response) => void response.writeHead(307, { location: elsewhere.url }).end();
  const peer = await startPeer({ webhook: hook(receiver) });
  await write(peer, "a");
  await until(() => statusOf(peer).failing === 1);
  expect(statusOf(peer).failure).toContain("HTTP 307; redirects are not followed");
  expect(elsewhere.attempts).toEqual([]);
});

test("a request without a response times out and is retried with the same id", async () => {
  const receiver = await startReceiver();
  receiver.respond = () => undefined;
  const peer = await startPeer({ webhook: hook(receiver, { timeoutMs: 500 }) });
  await write(peer, "a");
  await until(() => statusOf(peer).failure === "a: no response within 500 ms" && receiver.attempts.length > 0);
  receiver.respond = () => 200;
  await until(() => statusOf(peer).waiting === 0);
  expect(new Set(receiver.attempts.map(({ id }) => id)).size).toBe(1);
});

test("an endless response body is cut off, and its status counts", async () => {
  const receiver = await startReceiver();
  receiver.respond = (_, response) => void response.writeHead(200).write(Buffer.alloc(1024 * 1024));
  const peer = await startPeer({ webhook: hook(receiver) });
  await write(peer, "a");
  await until(() => statusOf(peer).delivered === 1);
  expect(statusOf(peer).failures).toBe(0);
});

test("Retry-After pauses all deliveries", LONG, async () => {
  const receiver = await startReceiver();
  const times = [];
  receiver.respond = (_, response) =>
    times.push(performance.now()) > 1 ? 200 : void response.writeHead(429, { "retry-after": "2" }).end();
  const peer = await startPeer({ webhook: hook(receiver, { concurrency: 1 }) });
  await writeMany(peer, "a", 2);
  await settle(peer);
  expect(receiver.accepted).toHaveLength(2);
  expect(times[1] - times[0]).toBeGreaterThanOrEqual(2_000);
});

test("an https receiver must have a trusted certificate", async () => {
  const authority = makeAuthority();
  const receiver = await startReceiver({ certificate: authority.sign("localhost") });
  const untrusting = await startPeer({ webhook: hook(receiver) });
  await write(untrusting, "a");
  await until(() => statusOf(untrusting).failing === 1);
  expect(statusOf(untrusting).failure).toContain("--tls-ca");
  await write(await startPeer({ webhook: hook(receiver), tls: { ca: authority.ca } }), "b");
  await until(() => receiver.accepted.length > 0);
  expect(receiver.names()).toEqual(["b"]);
});

describe("invalid options are rejected without repeating a secret", () => {
  const url = "http://127.0.0.1:1/";
  test.each([
    [{ url }, "needs a secret"],
    [{ url, secret: "hunter2 is not base64!" }, "followed by base64"],
    [{ url, secret: `"${SECRET}"` }, "without quotes"],
    [{ url, secret: "whsec_hunter2A" }, "needs at least 16"],
    [{ url: "ftp://ann:hunter2@127.0.0.1/", secret: SECRET }, "http:// or https://"],
    [{ url: "hunter2", secret: SECRET }, "http:// or https://"],
    ["http://ann:hunter2@127.0.0.1/", "needs an object"],
    [{ url, secret: SECRET, secrets: "hunter2" }, "secrets is not an option"],
    [{ url, secret: SECRET, group: "../a" }, "1 to 64 letters"],
    [{ url, secret: SECRET, concurrency: 0 }, "webhook.concurrency must be"],
  ])("%j", async (webhook, message) => {
    const error = await createPeer({ data: temporaryFolder(), webhook }).catch((thrown) => thrown);
    expect(error).toMatchObject({ code: "YARROW_CONFIG_INVALID", message: expect.stringContaining(message) });
    expect(error.message).not.toMatch(new RegExp(`hunter2|${SECRET.slice(6, 30)}`));
  });
});
