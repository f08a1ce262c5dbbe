import { createPrivateKey } from "node:crypto";
import { createServer } from "node:http";
import { readFileSync } from "node:fs";
import type { AddressInfo } from "node:net";
import { generateKeyPair, exportJWK, SignJWT } from "jose";
import type { JWTPayload } from "jose";
import { describe, expect, it, onTestFinished } from "vitest";
import { createApplicationKey } from "../../src/auth/application-key.ts";
import { signToken } from "../../src/auth/sign-token.ts";
import { authorizeByToken } from "../../src/auth/token-authorize.ts";
import type { TokenOptions } from "../../src/auth/token-authorize.ts";
import { temporaryFolder } from "../peers.ts";

const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;
/** More does not fit into the frame that closes a WebSocket. */
const CLOSE_REASON_BYTES_MAX = 123;
const key = createApplicationKey();

type Answer = Awaited<ReturnType<ReturnType<typeof authorizeByToken>>>;

function ask(
  options: TokenOptions,
  token: string | undefined,
  name: string | undefined = "team/7/notes",
): Promise<Answer> {
  return Promise.resolve(authorizeByToken(options)({ request: { headers: {} }, name, token }));
}

function tokenFor(documents: Record<string, "read" | "write" | "manage">, forMs = HOUR_MS): Promise<string> {
  return signToken({ privateKey: key.privateKey, user: "ann", documents, forMs }) as Promise<string>;
}

const ONE_KEY: TokenOptions = { issuers: [{ keys: [key.publicKey] }] };

describe("a token of the application", () => {
  it.each([
    [{ "team/7/*": "write", "public/*": "read" }, "team/7/notes", "write"],
    [{ "team/7/*": "read", "team/7/notes": "manage" }, "team/7/notes", "manage"],
    [{ "team/7/*": "write" }, "team/70/notes", undefined],
    [{ "team/7": "write" }, "team/7/notes", undefined],
    [{ "te*/notes": "write" }, "team/7/notes", undefined],
    [{ "*": "read" }, "anything", "read"],
    [{ "*": "read" }, undefined, "read"],
    [{ "team/*": "manage" }, undefined, undefined],
    [{ "": "write", constructor: "write" }, "toString", undefined],
  ] as const)("that says %o allows %s %s", async (documents, name, access) => {
    const answer = await authorizeByToken(ONE_KEY)({
      request: { headers: {} },
      name,
      token: await tokenFor(documents),
    });
    if (access === undefined)
      expect(answer).toEqual({ refusal: expect.stringContaining("no access to"), forbidden: true });
    else expect(answer).toEqual({ user: "ann", access, until: expect.any(Number) });
  });

  it("[AUT22] is good with any of several keys, and with no other", async () => {
    const other = createApplicationKey();
    const token = await tokenFor({ "*": "read" });
    expect(await ask({ issuers: [{ keys: [other.publicKey, key.publicKey] }] }, token)).toMatchObject({ user: "ann" });
    expect(await ask({ issuers: [{ keys: [other.publicKey] }] }, token)).toEqual({
      refusal: "the token is not signed with a trusted key",
    });
  });

  it("may have a numeric subject", async () => {
    const token = (sub: unknown): Promise<string> =>
      new SignJWT({ sub: sub as string, docs: { "*": "read" } })
        .setProtectedHeader({ alg: "ES256" })
        .setExpirationTime("1h")
        .sign(createPrivateKey(key.privateKey));
    expect(await ask(ONE_KEY, await token(42))).toMatchObject({ user: "42" });
    for (const nobody of ["", null, 2 ** 60, ["ann"]])
      expect(await ask(ONE_KEY, await token(nobody))).toMatchObject({
        refusal: expect.stringContaining("does not identify a user"),
      });
  });

  it("that has expired gives an expired grant, unless there is a grace period", async () => {
    const token = await tokenFor({ "*": "read" });
    const clock = (): number => Date.now() + 10 * DAY_MS;
    const expired = (await ask({ ...ONE_KEY, clock }, token)) as { until: number };
    expect(expired.until).toBeLessThan(clock());
    const inGrace = (await ask({ ...ONE_KEY, clock, graceMs: 30 * DAY_MS }, token)) as { until: number };
    expect(inGrace.until).toBeGreaterThan(clock());
    expect(inGrace.until).toBeLessThan(clock() + HOUR_MS);
    const over = (await ask({ ...ONE_KEY, clock, graceMs: 9 * DAY_MS }, token)) as { until: number };
    expect(over.until).toBeLessThan(clock());
  });
});

describe("rejections", () => {
  async function signed(claims: JWTPayload, header: { alg: string } = { alg: "ES256" }): Promise<string> {
    const { privateKey } = await generateKeyPair(header.alg);
    return new SignJWT(claims).setProtectedHeader(header).setExpirationTime("1h").sign(privateKey);
  }

  it("[AUT22] give the reason, and never the token", async () => {
    const soon = Math.floor(Date.now() / 1_000) + 600;
    const [head = "", body = ""] = (await tokenFor({ "*": "write" })).split(".");
    const none = Buffer.from('{"alg":"none"}').toString("base64url");
    const own = createPrivateKey(key.privateKey);
    const sign = (claims: JWTPayload): Promise<string> =>
      new SignJWT(claims).setProtectedHeader({ alg: "ES256" }).sign(own);
    const ANN = { sub: "ann", docs: { "*": "read" } };
    const cases: readonly (readonly [string | undefined, string])[] = [
      [undefined, "a token is required"],
      ["nonsense", "malformed token"],
      [`${none}.${body}.`, "algorithm is not allowed"],
      [`${head}.${body}.AAAA`, "not signed with a trusted key"],
      [await signed({ sub: "eve" }), "not signed with a trusted key"],
      [await signed({ sub: "eve" }, { alg: "EdDSA" }), "algorithm is not allowed"],
      [await sign({ sub: "ann", docs: { "*": "read" } }), "it has no expiry (exp)"],
      [await sign({ ...ANN, exp: String(soon) as never }), "its exp must be a number"],
      [await sign({ ...ANN, exp: soon * 1_000 }), "its exp must be in seconds"],
      [await sign({ ...ANN, exp: soon, nbf: Date.now() }), "its nbf must be in seconds"],
      [await sign({ ...ANN, exp: soon, nbf: new Date().toISOString() as never }), "its nbf must be a number"],
      [await sign({ docs: { "*": "read" }, exp: soon }), "identify a user (sub)"],
      [await sign({ sub: "ann", exp: soon }), "the token has no usable docs"],
      [await sign({ sub: "ann", docs: [["*", "read"]], exp: soon }), "the token has no usable docs"],
      [await sign({ sub: "ann", docs: { "*": "read" }, exp: soon + 600, nbf: soon }), "the token is not valid before"],
      [await sign({ sub: "ann".repeat(100), docs: { "*": "read" }, exp: soon }), "at most 256 bytes"],
      ["x".repeat(20_000), "more than 16384 characters"],
    ];
    for (const [token, reason] of cases) {
      const answer = (await ask(ONE_KEY, token)) as { refusal: string };
      expect(answer).toMatchObject({ refusal: expect.stringContaining(reason) });
      expect(Buffer.byteLength(answer.refusal)).toBeLessThanOrEqual(CLOSE_REASON_BYTES_MAX);
      if (token !== undefined) expect(answer.refusal).not.toContain(token);
    }
  });

  it("an issuer that is written in another way is named", async () => {
    const token = await signed({ iss: "https://id.test/", sub: "ann" });
    const answer = await ask({ issuers: [{ issuer: "https://id.test", keys: [key.publicKey] }] }, token);
    expect(answer).toEqual({ refusal: `the token's issuer is not configured: "https://id.test/"` });
  });

  it("with several keys the reason comes from the matching key, and a slow clock causes no permanent rejection", async () => {
    const later = Math.floor(Date.now() / 1_000) + 300;
    const token = await new SignJWT({ sub: "ann", docs: { "*": "read" }, exp: later + 900, nbf: later })
      .setProtectedHeader({ alg: "ES256" })
      .sign(createPrivateKey(key.privateKey));
    const keys = [key.publicKey, createApplicationKey().publicKey];
    for (const order of [keys, keys.toReversed()]) {
      const answer = await ask({ issuers: [{ keys: order }] }, token);
      expect(answer).toEqual({ refusal: expect.stringContaining("the token is not valid before"), again: true });
    }
  });

  it.each([
    [{}, "give one of"],
    [{ keys: [] }, "keys is empty"],
    [{ keys: ["es256:nonsense"] }, "is not a public key"],
    [{ jwks: "https://ann:secret@elsewhere.test/keys", issuer: "i", audience: "a" }, "without a user and a password"],
    [{ keys: [key.publicKey], secret: "x" }, "give one of"],
    [{ jwks: "http://elsewhere.test/keys", issuer: "i", audience: "a" }, "https://"],
    [{ jwks: "https://elsewhere.test/keys" }, "issuer and audience"],
    [{ keys: [key.publicKey], documents: { "org/{org_id/*": "read" } }, "write a claim as {claim}"],
    [{ keys: [key.publicKey], documents: { "org/*": "wirte" } }, "the level must be one of read, write, manage"],
    [{ secret: "short", issuer: "i", audience: "a" }, "32 bytes"],
    [{ secret: "x".repeat(32), issuer: "i", audience: "a", algorithms: ["RS256"] }, "HS256"],
  ])("of settings like %o have a readable message", (issuer, reason) => {
    expect(() => authorizeByToken({ issuers: [issuer] })).toThrow(reason);
  });
});

describe("a token of an identity provider", () => {
  const ISSUER = {
    issuer: "https://id.test",
    audience: "notes",
    documents: { "org/{org_id}/*": "write", "all/*": "read" },
  };

  async function startProvider(): Promise<{
    readonly url: string;
    readonly asked: () => number;
    readonly stop: () => Promise<unknown>;
    readonly rotate: () => Promise<void>;
    readonly sign: (claims: JWTPayload) => Promise<string>;
  }> {
    let pair = await generateKeyPair("RS256");
    let kid = 1;
    let asked = 0;
    const server = createServer((_request, response) => {
      asked += 1;
      void exportJWK(pair.publicKey).then((jwk) =>
        response.end(JSON.stringify({ keys: [{ ...jwk, kid: String(kid) }] })),
      );
    });
    await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
    const stop = (): Promise<unknown> => {
      server.closeAllConnections();
      return new Promise((resolve) => server.close(resolve));
    };
    onTestFinished(() => void stop());
    return {
      url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/keys`,
      asked: () => asked,
      stop,
      rotate: async () => {
        pair = await generateKeyPair("RS256");
        kid += 1;
      },
      sign: (claims) =>
        new SignJWT({ sub: "ann", ...claims })
          .setProtectedHeader({ alg: "RS256", kid: String(kid) })
          .setIssuer("https://id.test")
          .setAudience("notes")
          .setExpirationTime("1h")
          .sign(pair.privateKey),
    };
  }

  it("allows what its claims are mapped to, and no documents of others", async () => {
    const provider = await startProvider();
    const authorize = authorizeByToken({ issuers: [{ ...ISSUER, jwks: provider.url }] });
    const accessOf = async (claims: JWTPayload, name: string): Promise<unknown> => {
      const answer = await authorize({ request: { headers: {} }, name, token: await provider.sign(claims) });
      return (answer as { access?: string }).access;
    };
    expect(await accessOf({ org_id: "acme" }, "org/acme/notes")).toBe("write");
    expect(await accessOf({ org_id: ["acme", "other"] }, "org/other/notes")).toBe("write");
    expect(await accessOf({ org_id: 7 }, "org/7/notes")).toBe("write");
    expect(await accessOf({ org_id: "acme" }, "all/news")).toBe("read");
    for (const org_id of [undefined, "", "*", "acme/secret", "{sub}", { a: 1 }])
      expect([org_id, await accessOf({ org_id }, "org/acme/secret/notes")]).toEqual([org_id, undefined]);
    expect(provider.asked()).toBe(1);
  });

  it("that is not meant for this peer, or says too little, is refused with what to correct", async () => {
    const provider = await startProvider();
    const authorize = authorizeByToken({ issuers: [{ ...ISSUER, jwks: provider.url }] });
    const reasonOf = async (token: string): Promise<unknown> => {
      const answer = await authorize({ request: { headers: {} }, name: "org/acme/notes", token });
      return (answer as { refusal?: string }).refusal;
    };
    expect(await reasonOf(await provider.sign({ org_id: "/acme" }))).toBe(
      "no access to this document; the token has no usable org_id",
    );
    expect(await reasonOf(await provider.sign({ org_id: "other" }))).toBe("no access to this document");
    const others = authorizeByToken({ issuers: [{ ...ISSUER, audience: "wiki", jwks: provider.url }] });
    const answer = await others({ request: { headers: {} }, name: "all/news", token: await provider.sign({}) });
    expect(answer).toEqual({ refusal: 'the token is for another audience: "notes"' });
  });

  it("[AUT23] is accepted after a key rotation, and with cached keys during a provider outage, also after a restart", async () => {
    const provider = await startProvider();
    const folder = temporaryFolder();
    let now = Date.now();
    const lines: string[] = [];
    const log = ({ message }: { readonly message: string }): void => void lines.push(message);
    const options = { issuers: [{ ...ISSUER, jwks: provider.url }], folder, clock: () => now, log };
    const authorize = authorizeByToken(options);
    const letIn = async (by: typeof authorize, token: string): Promise<unknown> => {
      const answer = await by({ request: { headers: {} }, name: "all/news", token });
      return (answer as { user?: string }).user;
    };
    expect(await letIn(authorize, await provider.sign({}))).toBe("ann");
    await provider.rotate();
    const token = await provider.sign({});
    now += 60_000;
    expect(await letIn(authorize, token)).toBe("ann");
    await provider.stop();
    now += 30 * DAY_MS;
    const graceful = authorizeByToken({ ...options, graceMs: 31 * DAY_MS });
    const answer = await graceful({ request: { headers: {} }, name: "all/news", token });
    expect(answer).toMatchObject({ user: "ann", access: "read" });
    expect((answer as { until: number }).until).toBeGreaterThan(now);
    await expect.poll(() => lines).toContainEqual(expect.stringContaining("cannot fetch the identity provider's keys"));
    expect(lines.join()).not.toContain(token);
    expect(readFileSync(`${folder}/${(await import("node:fs")).readdirSync(folder)[0]}`, "utf8")).toContain(
      '"kid":"2"',
    );
  });
});
