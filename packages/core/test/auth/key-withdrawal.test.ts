/** A peer whose identity provider rotates its keys, is down, or is misconfigured. */
import { expect, it } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { authorizeByToken } from "../../src/index.ts";
import { makeAuthority } from "../certificates.ts";
import { startPeer, temporaryFolder, until } from "../peers.ts";
import { connectClient } from "../stock-client.ts";
import { makeSigner, startProvider } from "./mock-provider.ts";

const MINUTE_MS = 60_000;

function setUp(provider, options = {}) {
  const time = { aheadMs: 0 };
  const issuers = [{ issuer: provider.issuer, audience: "notes", documents: { "*": "write" } }];
  const authorize = authorizeByToken({ issuers, clock: () => Date.now() + time.aheadMs, ...options });
  const tokenOf = (signer) => signer.sign({ iss: provider.issuer, aud: "notes", sub: "ann" });
  const ask = async (signer) => authorize({ request: { headers: {} }, name: "a", token: await tokenOf(signer) });
  return { time, authorize, tokenOf, ask };
}

const WAYS = {
  directly: (authorize) => authorize,
  wrapped:
    (authorize) =>
    ({ request, name, token }) =>
      authorize({ request, name, token }),
};

it.each(Object.keys(WAYS))(
  "[AUT73] withdrawing a key closes its idle sessions and no others (passed %s)",
  LONG,
  async (way) => {
    const [old, fresh] = [await makeSigner("old"), await makeSigner("fresh")];
    const provider = await startProvider([old, fresh]);
    const { time, authorize, tokenOf } = setUp(provider);
    const peer = await startPeer({ authorize: WAYS[way](authorize) });
    const thief = connectClient(peer.url, `a?token=${await tokenOf(old)}`);
    const user = connectClient(peer.url, `a?token=${await tokenOf(fresh)}`);
    await until(() => thief.provider.synced && user.provider.synced);
    provider.signers = [fresh];
    time.aheadMs += MINUTE_MS;
    await until(() => thief.closes.length > 0);
    expect([thief.closes[0], user.closes]).toEqual([4401, []]);
  },
);

it("[AUT74] a key withdrawn during a restart or a quiet period is not accepted even once, nor in a later outage", async () => {
  const [old, fresh] = [await makeSigner("old"), await makeSigner("fresh")];
  const provider = await startProvider([old]);
  const folder = temporaryFolder();
  const quiet = setUp(provider, { folder });
  expect(await quiet.ask(old)).toMatchObject({ user: "ann" });
  provider.signers = [fresh];
  const rejected = { refusal: "the token is not signed with a trusted key" };
  expect(await setUp(provider, { folder }).ask(old)).toEqual(rejected);
  quiet.time.aheadMs += 10 * MINUTE_MS;
  expect(await quiet.ask(old)).toEqual(rejected);
  provider.isDown = true;
  const cutOff = setUp(provider, { folder });
  expect(await cutOff.ask(old)).toHaveProperty("refusal");
  expect(await cutOff.ask(fresh)).toMatchObject({ user: "ann" });
});

it(
  "[AUT73] withdrawing the last key closes its sessions, outlasts a restart in an outage, and is a problem",
  LONG,
  async () => {
    const [old, fresh] = [await makeSigner("old"), await makeSigner("fresh")];
    const provider = await startProvider([old]);
    const folder = temporaryFolder();
    const { time, authorize, tokenOf, ask } = setUp(provider, { folder, graceMs: 60 * MINUTE_MS });
    const peer = await startPeer({ authorize });
    const client = connectClient(peer.url, `a?token=${await tokenOf(old)}`);
    await until(() => client.provider.synced);
    provider.signers = [];
    time.aheadMs += MINUTE_MS;
    await until(() => client.closes.length > 0);
    expect(client.closes[0]).toBe(4401);
    expect(await ask(old)).toEqual({ refusal: "the token is not signed with a trusted key" });
    const detail = expect.stringMatching(/its users cannot authenticate.*key set is empty/);
    expect(peer.status().problems).toMatchObject([{ part: "auth", detail }]);

    provider.isDown = true;
    expect(await setUp(provider, { folder }).ask(old)).toHaveProperty("refusal");

    Object.assign(provider, { isDown: false, signers: [fresh] });
    time.aheadMs += MINUTE_MS;
    await until(() => peer.status().problems.length === 0);
    expect(await ask(fresh)).toMatchObject({ user: "ann" });
  },
);

it("[AUT75] keys that cannot be fetched are a problem before any token arrives, until the provider recovers", async () => {
  const provider = await startProvider([await makeSigner("one")]);
  provider.isDown = true;
  const { time, authorize } = setUp(provider);
  const lines = [];
  const peer = await startPeer({ authorize, log: (line) => lines.push(line) });
  await until(() => peer.status().problems.length > 0);
  const detail = expect.stringMatching(/its users cannot authenticate.*HTTP 503/);
  expect(peer.status().problems).toMatchObject([{ part: "auth", detail }]);
  expect(lines).toContainEqual(expect.objectContaining({ level: "error", fields: { detail } }));
  provider.isDown = false;
  time.aheadMs += MINUTE_MS;
  await until(() => peer.status().problems.length === 0);
});

it.each([
  [{ issuer: "https://other.test" }, 'names the issuer "https://other.test"'],
  [{ jwks_uri: undefined }, "has no jwks_uri"],
  [{ jwks_uri: "file:///keys.json" }, "must be an https:// URL"],
])("the discovery document %j is rejected", async (discovery, reason) => {
  const signer = await makeSigner("one");
  const provider = await startProvider([signer]);
  provider.discovery = discovery;
  const troubles = [];
  const { ask } = setUp(provider, { log: ({ fields }) => troubles.push(fields.trouble) });
  expect(await ask(signer)).toMatchObject({ again: true });
  expect(troubles).toEqual([expect.stringContaining(reason)]);
});

it.each(["RS384", "RS512", "PS384", "PS512", "ES384", "ES512", "EdDSA", "Ed25519"])("%s is accepted", async (alg) => {
  const signer = await makeSigner("one", alg);
  expect(await setUp(await startProvider([signer])).ask(signer)).toMatchObject({ user: "ann" });
});

it("a peer's CA file applies to its identity provider, and not to another peer in the process", async () => {
  const authority = makeAuthority();
  const signer = await makeSigner("one");
  const provider = await startProvider([signer], { tls: authority.sign("provider") });
  const trusting = setUp(provider);
  await startPeer({ authorize: trusting.authorize, tls: { ca: authority.ca } });
  expect(await trusting.ask(signer)).toMatchObject({ user: "ann" });
  const other = await startPeer({ authorize: setUp(provider).authorize });
  await until(() => other.status().problems.length > 0);
  expect(other.status().problems[0].detail).toContain("--tls-ca");
});
