/** What is remembered of a token, and what is still decided for each request. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import type { Authorize } from "../../src/api/auth.ts";
import { createApplicationKey } from "../../src/auth/application-key.ts";
import { IssuerSet } from "../../src/auth/issuer-set.ts";
import { signToken } from "../../src/auth/sign-token.ts";
import { authorizeByToken } from "../../src/auth/token-authorize.ts";
import { VerifiedTokens } from "../../src/auth/verified-tokens.ts";
import { startPeer, temporaryFolder } from "../peers.ts";
import { makeSigner, startProvider } from "./mock-provider.ts";

const MINUTE_MS = 60_000;
const UNTRUSTED = { refusal: "the token is not signed with a trusted key" };
const key = createApplicationKey();
const issuers = [{ keys: [key.publicKey] }];

function tokenOf(user, { privateKey } = key) {
  return signToken({ privateKey, user, documents: { "team/*": "write" }, forMs: 60 * MINUTE_MS });
}

function watchVerifications() {
  const verify = vi.spyOn(crypto.subtle, "verify");
  onTestFinished(() => verify.mockRestore());
  return verify;
}

async function statusOf(peer, token, prefix = "team/") {
  const url = `${peer.url.replace("ws", "http")}/documents?prefix=${prefix}`;
  const response = await fetch(url, { headers: { authorization: `Bearer ${token}` } });
  await response.arrayBuffer();
  return response.status;
}

async function startWithProvider(signer) {
  const provider = await startProvider([signer]);
  const time = { aheadMs: 0 };
  const authorize = authorizeByToken({
    issuers: [{ issuer: provider.issuer, audience: "notes", documents: { "*": "write" } }],
    clock: () => Date.now() + time.aheadMs,
  });
  const sign = (claims) => signer.sign({ iss: provider.issuer, aud: "notes", sub: "ann", ...claims });
  const ask = (token) => authorize({ request: { headers: {} }, name: "a", token });
  // The first token brings the keys, and that change empties the cache.
  await ask(await sign());
  return { provider, time, sign, ask };
}

it("[AUT91] a signature is verified once, while authorize, rights and revocations apply to each request", async () => {
  const authorize = vi.fn<Authorize>(authorizeByToken({ issuers }));
  const peer = await startPeer({ authorize });
  const token = await tokenOf("ann");
  const verify = watchVerifications();
  expect(await statusOf(peer, token)).toBe(200);
  expect(await statusOf(peer, token)).toBe(200);
  expect(await statusOf(peer, token, "other/")).toBe(403);
  expect(authorize).toHaveBeenCalledTimes(3);
  await peer.revoke({ user: "ann" });
  expect(await statusOf(peer, token)).toBe(401);
  expect(verify).toHaveBeenCalledTimes(1);
});

it("[AUT91] a known token expires, and is not valid before its time when the clock is set back", async () => {
  const { time, sign, ask } = await startWithProvider(await makeSigner("one"));
  const token = await sign({ nbf: Math.floor(Date.now() / 1_000) });
  const first = await ask(token);
  expect(first).toMatchObject({ user: "ann" });
  time.aheadMs = -2 * MINUTE_MS;
  expect(await ask(token)).toEqual({ refusal: expect.stringContaining("not valid before"), again: true });
  time.aheadMs = 61 * MINUTE_MS;
  expect(await ask(token)).toEqual(first);
  expect(await ask(token)).toEqual(first);
  expect(first.until).toBeLessThan(Date.now() + time.aheadMs);
});

it("[AUT91] the claims of a known token are refused with another signature", async () => {
  const peer = await startPeer({ authorize: authorizeByToken({ issuers }) });
  const token = await tokenOf("ann");
  const foreign = await tokenOf("ann", createApplicationKey());
  const forged = token.replace(/[^.]+$/, foreign.split(".")[2]);
  expect(await statusOf(peer, token)).toBe(200);
  expect(await statusOf(peer, forged)).toBe(401);
});

it("[AUT91] a known token is malformed if it is not passed as a string", async () => {
  const authorize = authorizeByToken({ issuers });
  const ask = (token) => authorize({ request: { headers: {} }, name: "team/a", token });
  const token = await tokenOf("ann");
  expect(await ask(token)).toMatchObject({ user: "ann" });
  for (const other of [[token], Buffer.from(token)]) expect(await ask(other)).toEqual({ refusal: "malformed token" });
});

it("[AUT91] a known token is refused once its key has left the file of issuers", LONG, async () => {
  const file = join(temporaryFolder(), "issuers.json");
  writeFileSync(file, JSON.stringify(issuers));
  const reload = { files: [file], read: () => JSON.parse(readFileSync(file, "utf8")) };
  const peer = await startPeer({ authorize: authorizeByToken({ issuers, reload }) });
  const token = await tokenOf("ann");
  expect(await statusOf(peer, token)).toBe(200);
  writeFileSync(file, JSON.stringify([{ keys: [createApplicationKey().publicKey] }]));
  await expect.poll(() => statusOf(peer, token), { timeout: 20_000 }).toBe(401);
});

it("[AUT91] a known token is refused once a refresh has withdrawn its key", async () => {
  const { provider, time, sign, ask } = await startWithProvider(await makeSigner("old"));
  const token = await sign();
  expect(await ask(token)).toMatchObject({ user: "ann" });
  provider.signers = [await makeSigner("fresh")];
  time.aheadMs = MINUTE_MS;
  await expect.poll(() => ask(token)).toEqual(UNTRUSTED);
});

it("[AUT74] a known token is not accepted even once after its key was withdrawn in a quiet period", async () => {
  const { provider, time, sign, ask } = await startWithProvider(await makeSigner(undefined));
  const token = await sign();
  expect(await ask(token)).toMatchObject({ user: "ann" });
  provider.signers = [await makeSigner(undefined)];
  time.aheadMs = 5 * MINUTE_MS;
  expect(await ask(token)).toEqual(UNTRUSTED);
});

it("[AUT91] a verification that is under way when the keys change is not remembered", async () => {
  let set = new IssuerSet({ issuers });
  const tokens = new VerifiedTokens(() => set.issuers);
  const token = await tokenOf("ann");
  const underWay = tokens.verify(token, Date.now());
  set = new IssuerSet({ issuers: [{ keys: [createApplicationKey().publicKey] }] });
  tokens.clear();
  expect(await underWay).toHaveProperty("claims.sub", "ann");
  expect(await tokens.verify(token, Date.now())).toEqual(UNTRUSTED);
});

it("[AUT91] the least recently used token gives way, and never to a refused one", async () => {
  const set = new IssuerSet({ issuers });
  const [ann, bob, eve] = await Promise.all(["ann", "bob", "eve"].map((user) => tokenOf(user)));
  const forged = await tokenOf("ann", createApplicationKey());
  const bytesOfTwo = 2 * (ann.length + 256);
  const tokens = new VerifiedTokens(() => set.issuers, bytesOfTwo);
  const verify = watchVerifications();
  const verified = [];
  for (const token of [ann, bob, forged, bob, ann, eve, ann, bob]) {
    verify.mockClear();
    await tokens.verify(token, Date.now());
    if (verify.mock.calls.length > 0) verified.push(token);
  }
  expect(verified).toEqual([ann, bob, forged, eve, bob]);
});
