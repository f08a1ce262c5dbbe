/** The deadlines and repeats of plain HTTP requests, on a clock that the test moves. */
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { createFetch } from "../../src/extras.ts";
import { Requester } from "../../src/net/requester.ts";
import { UPLOAD_MS_PER_BYTE } from "../../src/wire/limits.ts";
import { startClient, withFakeTime } from "../clients.ts";

const SILENCE_MS = 4_000;
const BODY = "x".repeat(100_000);

beforeEach(() => {
  vi.useFakeTimers({ now: 0 });
  // The built-in timeout does not follow the test's clock.
  vi.spyOn(AbortSignal, "timeout").mockImplementation((delayMs) => {
    const abort = new AbortController();
    setTimeout(() => abort.abort(), delayMs);
    return abort.signal;
  });
});
afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
  vi.unstubAllGlobals();
});

function answerAfter(delayMs, signal) {
  return new Promise((resolve, reject) => {
    if (delayMs < Infinity) setTimeout(() => resolve(new Response("{}")), delayMs);
    signal.addEventListener("abort", () => reject(new Error("aborted")));
  });
}

async function outcomeOf(promise) {
  const outcome = promise.then(
    () => ["answered", Date.now()],
    ({ code }) => [code, Date.now()],
  );
  return withFakeTime(outcome);
}

function requesterWith(token?) {
  const { peers, tokens } = startClient({ peers: ["ws://a.test"], token });
  return new Requester(peers, tokens.forScope({}), SILENCE_MS);
}

it.for([
  ["a slow line", 100_000, Infinity, {}, ["answered", 100_000]],
  ["a dead line", Infinity, 0, {}, ["unavailable", SILENCE_MS]],
  ["a line that dies", Infinity, 20_000, {}, ["unavailable", 20_000 + SILENCE_MS]],
  ["a dead connection", Infinity, Infinity, {}, ["unavailable", SILENCE_MS + BODY.length * UPLOAD_MS_PER_BYTE]],
  ["a dead connection, as a part", Infinity, Infinity, { uploadMsMax: 9_000 }, ["unavailable", SILENCE_MS + 9_000]],
  ["a dead connection, if it is small", Infinity, Infinity, { body: "{}" }, ["unavailable", SILENCE_MS]],
])("[WEB350] the deadline of a body on %s", async ([, answerMs, aliveMs, call, expected]) => {
  vi.stubGlobal("fetch", (url, { signal }) => {
    if (!url.endsWith("/readyz")) return answerAfter(answerMs, signal);
    return answerAfter(Date.now() < Number(aliveMs) ? 1_000 : Infinity, signal);
  });
  expect(await outcomeOf(requesterWith().send("documents", { method: "POST", body: BODY, ...call }))).toEqual(expected);
});

it.for([
  ["never changes", () => "old", ["old at 0", "old at 5000"], "denied"],
  ["changes", () => (Date.now() < 2_000 ? "old" : "new"), ["old at 0", "new at 2000"], "answered"],
])("[WEB231] the requests with an expired token that %s", async ([, token, expected, outcome]) => {
  const sent = [];
  vi.stubGlobal("fetch", async (_, { headers }) => {
    const given = headers.get("authorization").slice("Bearer ".length);
    sent.push(`${given} at ${Date.now()}`);
    return given === "new" ? new Response("{}") : Response.json({ error: "expired", expired: true }, { status: 401 });
  });
  expect((await outcomeOf(requesterWith(token).send("documents")))[0]).toBe(outcome);
  expect(sent).toEqual(expected);
});

it.for([
  ["one distant peer", { a: 4_000 }, ["a"], ["answered", 4_000]],
  ["two distant peers", { a: 4_000, b: 4_000 }, ["a"], ["answered", 4_000]],
  ["a frozen and a near peer", { a: Infinity, b: 100 }, ["b"], ["answered", 2_100]],
  ["a frozen and a distant peer", { a: Infinity, b: 5_000 }, ["b"], ["answered", 7_000]],
  ["two frozen peers", { a: Infinity, b: Infinity }, [], ["unavailable", 8_000]],
])("[WEB13] a write of createFetch with %s", async ([, checkMs, expectedPeers, expected]) => {
  const written = [];
  vi.stubGlobal("fetch", async (url, { signal }) => {
    const [peer] = new URL(url).host.split(".");
    if (url.endsWith("/readyz")) return answerAfter(checkMs[peer], signal);
    written.push(peer);
    return new Response("{}");
  });
  const api = createFetch(startClient({ peers: Object.keys(checkMs).map((peer) => `ws://${peer}.test`) }));
  expect(await outcomeOf(api("/documents/a", { method: "POST" }))).toEqual(expected);
  expect(written).toEqual(expectedPeers);
});

it.for([
  ["unknown parameter storeOwner; this route accepts prefix, length, offset, upload", true],
  ['writes.0: Unrecognized key: "drafts"', true],
  ["prefix is given more than once", false],
])("[WEB860] the refusal %j asks to upgrade the peer: %s", async ([error, isOlder]) => {
  vi.stubGlobal("fetch", async () => Response.json({ error }, { status: 400 }));
  const refused = requesterWith().send("documents");
  const { message, reply } = await withFakeTime(refused.catch((failure) => failure));
  expect(message.includes("upgrade the peer")).toBe(isOlder);
  expect(reply.error.includes("upgrade the peer")).toBe(isOlder);
});
