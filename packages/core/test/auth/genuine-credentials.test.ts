/** Which refusals count for the client's address, and which for a user. */
import { expect, it, onTestFinished, vi } from "vitest";
import { createApplicationKey } from "../../src/auth/application-key.ts";
import { Authorizer } from "../../src/auth/authorize.ts";
import { FailedAttempts } from "../../src/auth/failed-attempts.ts";
import { signToken } from "../../src/auth/sign-token.ts";
import { authorizeByToken } from "../../src/auth/token-authorize.ts";
import { SIGN_IN_FAILURES_MAX } from "../../src/base/limits.ts";
import { performance } from "../../src/base/time/performance.ts";
import { startPeer } from "../peers.ts";

const OFFICE = "192.0.2.1";
const HOUR_MS = 3_600_000;
const FORBIDDEN = { refusal: "not allowed", forbidden: true };
const key = createApplicationKey();
const sign = (user, privateKey = key.privateKey) =>
  signToken({ privateKey, user, documents: { "public/*": "write" }, forMs: HOUR_MS });

/** The limiters then refill nothing. */
function stopClock() {
  const now = vi.spyOn(performance, "now").mockReturnValue(performance.now());
  onTestFinished(() => now.mockRestore());
}

/** Returns how many of the attempts the office may make, up to three times the limit. */
async function attemptsBeforeLockout(authorize, attempt) {
  stopClock();
  const authorizer = new Authorizer({ authorize, log: () => {} });
  const attempts = new FailedAttempts({ signInsRefused: 0, signInsUnheard: 0 });
  const ask = async (name, token, headers = {}) => {
    const answer = await authorizer.ask(
      { headers: { ...(token && { authorization: `Bearer ${token}` }), ...headers } },
      name,
    );
    if (!answer.granted) attempts.refused(answer, OFFICE);
    return answer.granted;
  };
  let count = 0;
  while (count < 3 * SIGN_IN_FAILURES_MAX && attempts.mayTry(OFFICE)) expect(await attempt(ask, count++)).toBe(false);
  return count;
}

const [LIMITED, UNLIMITED] = [SIGN_IN_FAILURES_MAX, 3 * SIGN_IN_FAILURES_MAX];

it.for([
  ["a valid signature and no right", key, "secret", 0, UNLIMITED],
  ["a valid signature that has expired", key, "public/a", -2 * HOUR_MS, UNLIMITED],
  ["another key's signature", createApplicationKey(), "public/a", 0, LIMITED],
])("[AUT27] [AUT350] a token with %s", async ([, { privateKey }, name, ageMs, expected]) => {
  const now = vi.spyOn(Date, "now").mockReturnValue(Date.now() + ageMs);
  const token = await sign("ann", privateKey);
  now.mockRestore();
  const authorize = authorizeByToken({ issuers: [{ keys: [key.publicKey] }] });
  expect(await attemptsBeforeLockout(authorize, (ask) => ask(name, token))).toBe(expected);
});

/** A backend that admits anybody to one document, and answers everything else with 403 or an expired grant. */
function backend({ name }) {
  if (name === "expired") return { user: "guest", access: "read", until: 1 };
  return name === "public" ? { user: "guest", access: "read" } : FORBIDDEN;
}

const afterGrant = (first, second) => async (ask, count) => {
  expect(await ask("public", ...first(count))).toBe(true);
  return ask(...second(count));
};

it.for([
  [
    "a token that was granted",
    afterGrant(
      () => ["t"],
      () => ["secret", "t"],
    ),
    UNLIMITED,
  ],
  [
    "a cookie that was granted",
    afterGrant(
      () => ["", { cookie: "s=1" }],
      () => ["secret", "", { cookie: "s=1" }],
    ),
    UNLIMITED,
  ],
  [
    "many tokens that were granted and have expired",
    afterGrant(
      (n) => [`t${n}`],
      (n) => ["expired", `t${n}`],
    ),
    UNLIMITED,
  ],
  ["guessed tokens", (ask, n) => ask("secret", `t${n}`), LIMITED],
  ["expired tokens that were never granted", (ask, n) => ask("expired", `t${n}`), LIMITED],
  [
    "requests without a credential",
    afterGrant(
      () => [],
      () => ["secret"],
    ),
    LIMITED,
  ],
  [
    "guessed cookies beside a genuine token",
    afterGrant(
      () => ["t"],
      (n) => ["secret", "t", { cookie: `s=${n}` }],
    ),
    LIMITED,
  ],
  [
    "guesses that a public document has admitted",
    afterGrant(
      (n) => [`t${n}`],
      (n) => ["secret", `t${n}`],
    ),
    2 * LIMITED,
  ],
])("[AUT27] [AUT350] a hook's refusals of %s", async ([, attempt, expected]) => {
  expect(await attemptsBeforeLockout(backend, attempt)).toBe(expected);
});

it("[AUT351] a user with too many refusals gets 429 for further ones, and everybody keeps their access", async () => {
  const peer = await startPeer({ authorize: authorizeByToken({ issuers: [{ keys: [key.publicKey] }] }) });
  const [ann, ben] = await Promise.all([sign("ann"), sign("ben")]);
  const earlier = vi.spyOn(Date, "now").mockReturnValue(Date.now() - 2 * HOUR_MS);
  const expired = await sign("ann");
  earlier.mockRestore();
  const statusOf = async (token, prefix) => {
    const url = `${peer.url.replace("ws", "http")}/documents?prefix=${prefix}`;
    const response = await fetch(url, { headers: { authorization: `Bearer ${token}` } });
    await response.text();
    return response.status;
  };
  stopClock();
  for (let count = 0; count < SIGN_IN_FAILURES_MAX; count++) expect(await statusOf(ann, "secret/")).toBe(403);
  expect({
    annRefused: await statusOf(ann, "secret/"),
    annExpired: await statusOf(expired, "public/"),
    annAllowed: await statusOf(ann, "public/"),
    benRefused: await statusOf(ben, "secret/"),
    benAllowed: await statusOf(ben, "public/"),
  }).toEqual({ annRefused: 429, annExpired: 401, annAllowed: 200, benRefused: 403, benAllowed: 200 });
});
