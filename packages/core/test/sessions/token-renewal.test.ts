/** When the peer asks a client for a new token, and what it does with the answer. */
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { createApplicationKey } from "../../src/auth/application-key.ts";
import { Authorizer } from "../../src/auth/authorize.ts";
import { signToken } from "../../src/auth/sign-token.ts";
import { authorizeByToken } from "../../src/auth/token-authorize.ts";
import { authorizeByUrl } from "../../src/auth/url-authorize.ts";
import { Grants } from "../../src/sessions/grants.ts";
import { startApplication } from "../integration/application.ts";

const MINUTE_MS = 60_000;
let start: number;

beforeEach(() => {
  vi.useFakeTimers({ toFake: ["Date", "setTimeout", "clearTimeout"] });
  start = Date.now();
});
afterEach(() => void vi.useRealTimers());

/** A token is `user access seconds`, where the seconds count from the start of the test. */
function byWords({ token }) {
  const [user, access, seconds, presence] = token.split(" ");
  if (access === "none") return { refusal: "no access", forbidden: true };
  if (seconds === undefined) return { refusal: "malformed token" };
  return { user, access, until: start + seconds * 1_000, presence: presence !== "hidden" };
}

/** Opens a session whose client can fetch tokens. `happened` has what the session is told, each with its second. */
async function open(authorize = byWords, token = "ann write 60", { canRenew = true } = {}) {
  const happened: string[] = [];
  const note = (what: string) => happened.push(`${(Date.now() - start) / 1_000}: ${what}`);
  let isSuspended = false;
  const sessions = {
    allow: (_, { user, access }) => note(`${user} may ${access}`),
    suspend: () => (isSuspended = true),
    suspendInput: () => note("suspended"),
    resume() {
      if (isSuspended) note("resumed");
      isSuspended = false;
    },
    requestToken: (_, round) => note(`round ${round}`),
    close: (_, code) => note(`closed ${code}`),
  };
  const users = { opened: vi.fn<() => void>(), closed: vi.fn<() => void>() };
  const attempts = { mayTry: vi.fn<() => boolean>(() => true), refused: vi.fn<() => void>() };
  const authorizer = new Authorizer({ authorize, log: () => undefined });
  const grants = new Grants(authorizer, sessions, users, attempts);
  const asks = vi.spyOn(grants, "ask");
  const request = { headers: { authorization: `Bearer ${token}` } };
  await grants.ask(request, "plan", (grant) => grants.hold(1, request, "plan", grant));
  const at = (seconds: number) => vi.advanceTimersByTimeAsync(start + seconds * 1_000 - Date.now());
  const send = async (next: string) => {
    grants.receiveToken(1, next, "192.0.2.1");
    await vi.advanceTimersByTimeAsync(0);
  };
  /** Waits for a hook that needs real time. */
  const answered = () =>
    Promise.all(asks.mock.results.map(({ value }) => value)).then(() => at((Date.now() - start) / 1_000));
  if (canRenew) await send("");
  return { grants, happened, users, attempts, asks, at, send, answered };
}

const UNANSWERED = ["50: round 0", "60: suspended", "60: round 1", "61.5: round 2", "63: closed 4501"];

it("[AUT100] asks shortly before each end, and a new token keeps the session running", async () => {
  const { happened, at, send } = await open();
  await at(50);
  await send("ann write 120");
  await at(110);
  await send("ann read 116");
  await at(115);
  expect(happened).toEqual(["50: round 0", "110: round 0", "110: ann may read", "114: round 0"]);
});

it("[AUT100] a client that has not offered tokens is closed at the end, without a question", async () => {
  const { happened, at, send, asks } = await open(byWords, "ann write 60", { canRenew: false });
  await send("ann write 120");
  await at(100);
  expect(happened).toEqual(["60: closed 4501"]);
  expect(asks).toHaveBeenCalledTimes(2);
});

it.for([
  ["no token", undefined],
  ["the same token", "ann write 60"],
  ["an expired token", "ann manage 10"],
  ["a malformed token", "oops"],
  ["a token that was refused before its request", undefined, "ann write 600"],
])("[AUT101] after %s, the grant ends on time and the rounds end", async ([, answer, unasked]) => {
  const { happened, at, send, users } = await open();
  if (unasked) await send(unasked);
  for (const seconds of [50, 60, 61.5]) {
    await at(seconds);
    if (answer) await send(answer);
  }
  expect(users.closed).not.toHaveBeenCalled();
  await at(600);
  expect(happened).toEqual(UNANSWERED);
  expect(users.closed).toHaveBeenCalledTimes(1);
});

it.for([60, 61.5])("[AUT101] a token at second %d gets its rights before the session resumes", async (seconds) => {
  const { happened, at, send } = await open();
  await at(seconds);
  await send("ann read 600");
  await at(500);
  expect(happened.slice(-2)).toEqual([`${seconds}: ann may read`, `${seconds}: resumed`]);
});

it("[AUT101] a late token without presence gets none of the suspended output", async () => {
  const { happened, at, send } = await open();
  await at(60);
  await send("ann write 600 hidden");
  expect(happened.slice(-2)).toEqual(["60: round 1", "60: closed 4501"]);
});

it("[AUT102] another user's token changes nothing, and closes the session at the end of its grant", async () => {
  const { happened, at, send } = await open();
  for (const seconds of [50, 60]) {
    await at(seconds);
    await send("bob manage 600");
  }
  await at(100);
  expect(happened).toEqual(["50: round 0", "60: suspended", "60: round 1", "60: closed 4501"]);
});

it("[AUT102] a token without access closes the session at once", async () => {
  const { happened, at, send } = await open();
  await at(50);
  await send("ann none");
  await at(100);
  expect(happened).toEqual(["50: round 0", "50: closed 4501"]);
});

it("[AUT102] a round admits one token, which counts towards the failures of the address if it is new", async () => {
  const { happened, attempts, at, send } = await open();
  await at(50);
  await send("oops");
  await send("ann write 600");
  await at(60);
  await send("ann write 60");
  await at(61.5);
  attempts.mayTry.mockReturnValue(false);
  await send("ann write 600");
  await at(100);
  expect(happened).toEqual(UNANSWERED);
  expect(attempts.refused).toHaveBeenCalledTimes(1);
});

it("[AUT102] the slow check of a token does not undo a later token's fewer rights", async () => {
  const slow = Promise.withResolvers();
  const { happened, at, send } = await open((asked) => (asked.token === "slow" ? slow.promise : byWords(asked)));
  await at(59);
  await send("slow");
  await at(60);
  await send("ann read 600");
  slow.resolve({ user: "ann", access: "manage" });
  await at(100);
  expect(happened.slice(-2)).toEqual(["60: ann may read", "60: resumed"]);
});

it.for(["before", "during", "after"])(
  "[AUT102] a revocation %s the check of a new token acts at once",
  async (when) => {
    const check = Promise.withResolvers();
    let isRevoked = false;
    const { grants, happened, at, send } = await open((asked) => {
      if (isRevoked) return { user: "ann", access: "write", until: start };
      return asked.token === "ann write 600" ? check.promise.then(() => byWords(asked)) : byWords(asked);
    });
    const revoke = () => ((isRevoked = true), grants.revoke(() => true));
    await at(50);
    if (when === "before") await revoke();
    await send("ann write 600");
    if (when === "during") await revoke();
    check.resolve();
    await at(50);
    if (when === "after") await revoke();
    await at(1_000);
    expect(happened).toEqual(["50: round 0", "50: closed 4501"]);
  },
);

it("[AUT103] a hook that renews the grant causes no request, until it stops doing so", async () => {
  const until = () => Math.min(Date.now() + MINUTE_MS, start + 10 * MINUTE_MS);
  const { happened, at } = await open(() => ({ user: "ann", access: "write", until: until() }));
  await at(595);
  expect(happened).toEqual(["590: round 0"]);
});

it("[AUT103] a hook that fails causes no request before the end", async () => {
  const authorize = vi.fn<typeof byWords>().mockImplementationOnce(byWords).mockRejectedValue(new Error("down"));
  const { happened, at } = await open(authorize);
  await at(60);
  expect(happened).toEqual(["60: suspended", "60: round 1"]);
});

it.for([
  [0, 1],
  [MINUTE_MS, 0],
])("[AUT103] a signed token with a grace period of %i ms causes %i requests", async ([graceMs, requests]) => {
  const { privateKey, publicKey } = createApplicationKey();
  const token = await signToken({ privateKey, user: "ann", documents: { "*": "write" }, forMs: MINUTE_MS });
  const { happened, at, answered } = await open(authorizeByToken({ issuers: [{ keys: [publicKey] }], graceMs }), token);
  await at(55);
  await answered();
  expect(happened).toHaveLength(requests);
});

it.for([
  ["a later end", () => Date.now() + MINUTE_MS, 0],
  ["the same end", () => start + MINUTE_MS, 1],
])("[AUT103] the authorize URL is asked past its cache, and gives %s", async ([, until, requests]) => {
  const { url, secret, ...application } = await startApplication(() => ({
    user: "ann",
    access: "write",
    until: until(),
  }));
  const { happened, at, answered } = await open(authorizeByUrl({ url, secret }));
  await at(50);
  await answered();
  expect(happened).toHaveLength(requests);
  expect(application.requests).toHaveLength(2);
});
