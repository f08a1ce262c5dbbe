/** An identity provider that misbehaves, or changes its keys in its own way. */
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { exportJWK, generateKeyPair, SignJWT } from "jose";
import type { GenerateKeyPairResult } from "jose";
import { beforeAll, expect, it, onTestFinished } from "vitest";
import { authorizeByToken } from "../../src/auth/token-authorize.ts";
import type { TokenOptions } from "../../src/auth/token-authorize.ts";
import { temporaryFolder } from "../peers.ts";

const MINUTE_MS = 60_000;
let [old, young]: GenerateKeyPairResult[] = [];
beforeAll(async () => {
  [old, young] = await Promise.all([generateKeyPair("ES256"), generateKeyPair("ES256")]);
});

/** It names no key (`kid`), neither in its list nor in its tokens. */
async function startProvider() {
  let answer = "";
  const server = createServer((_request, response) => response.end(answer));
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  onTestFinished(() => void server.close());
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    respondWith: (text: string) => void (answer = text),
    tell: async (...keys) =>
      void (answer = JSON.stringify({ keys: await Promise.all(keys.map((key) => exportJWK(key))) })),
  };
}

function sign({ privateKey }: GenerateKeyPairResult, end: string | Date = "1h"): Promise<string> {
  const token = new SignJWT({ sub: "ann" }).setProtectedHeader({ alg: "ES256" }).setIssuer("i").setAudience("a");
  return token.setExpirationTime(end).sign(privateKey);
}

function asker(jwks: string, options: Partial<TokenOptions> = {}): (token: string) => Promise<unknown> {
  const issuers = [{ issuer: "i", audience: "a", jwks, documents: { "*": "read" } }];
  const authorize = authorizeByToken({ issuers, ...options });
  return async (token) => authorize({ request: { headers: {} }, name: "notes", token });
}

it("[AUT23] new keys count at once, also where neither they nor tokens have names, and several at a time", async () => {
  const provider = await startProvider();
  let now = Date.now();
  const ask = asker(provider.url, { clock: () => now });
  await provider.tell(old!.publicKey);
  expect(await ask(await sign(old!))).toMatchObject({ user: "ann" });
  await provider.tell(young!.publicKey, old!.publicKey);
  // Asked a moment ago: nobody is sent away for good before it was asked again.
  expect(await ask(await sign(young!))).toMatchObject({ refusal: expect.any(String), again: true });
  now += MINUTE_MS;
  for (const pair of [young!, old!]) expect(await ask(await sign(pair))).toMatchObject({ user: "ann" });
  now += MINUTE_MS;
  const stranger = await generateKeyPair("ES256");
  expect(await ask(await sign(stranger))).toEqual({ refusal: "the token is not signed with a trusted key" });
});

it.each(["", "<html>Installing</html>", "{}", '{"keys":null}', '{"keys":["one"]}'])(
  "[AUT23] the response '%s' is not a key set and changes nothing",
  async (response) => {
    const provider = await startProvider();
    let now = Date.now();
    const ask = asker(provider.url, { clock: () => now });
    await provider.tell(old!.publicKey);
    await ask(await sign(old!));
    provider.respondWith(response);
    now += MINUTE_MS;
    expect(await ask(await sign(young!))).toMatchObject({ again: true });
    expect(await ask(await sign(old!))).toMatchObject({ user: "ann" });
  },
);

it("[AUT23] a provider that was not ready is retried shortly, and the log says that authentication is unavailable", async () => {
  const provider = await startProvider();
  let now = Date.now();
  const lines: string[] = [];
  const log: TokenOptions["log"] = ({ level, message, fields }) =>
    void lines.push(level, message, String(fields["trouble"]));
  const ask = asker(provider.url, { clock: () => now, log });
  expect(await ask(await sign(old!))).toMatchObject({ again: true });
  expect(lines).toEqual([
    "error",
    expect.stringContaining("its users cannot authenticate"),
    expect.stringContaining("jwks must be the address of a JWK Set"),
  ]);
  await provider.tell(old!.publicKey);
  now += 3_000;
  expect(await ask(await sign(old!))).toMatchObject({ user: "ann" });
});

it("the grace period applies to a provider outage, not to a peer that has just started", async () => {
  const provider = await startProvider();
  const folder = temporaryFolder();
  await provider.tell(old!.publicKey);
  await asker(provider.url, { folder })(await sign(old!));
  const ended = new Date(Date.now() - 5 * MINUTE_MS);
  const answer = await asker(provider.url, { folder, graceMs: 60 * MINUTE_MS })(await sign(old!, ended));
  expect(answer).toMatchObject({ until: Math.floor(ended.getTime() / 1_000) * 1_000 });
});
