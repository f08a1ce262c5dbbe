/** The tokens that a client remembers, and the scopes for which it asks. */
import { readFileSync } from "node:fs";
import { runInNewContext } from "node:vm";
import { afterEach, expect, it, vi } from "vitest";
import { startPeer, until } from "@yarrow/core/test/peers.ts";
import { collection } from "../../src/collection.ts";
import { askPeers } from "../../src/ended/ask.ts";
import { createFetch } from "../../src/extras.ts";
import { Tokens } from "../../src/net/token.ts";
import { TOKEN_FALLBACK_MS } from "../../src/wire/limits.ts";
import { startClient } from "../clients.ts";
import { authorize } from "../collection/collections.ts";

afterEach(() => void vi.useRealTimers());

const outcome = (token) => token.get().catch(({ code }) => `error: ${code}`);

function failsWith(message, status?) {
  return ({ source }) => source.mockRejectedValueOnce(Object.assign(new Error(message), { status }));
}

async function remembering() {
  const source = vi.fn<(scope) => unknown>(async ({ prefix }) => `for ${prefix}`);
  const tokens = new Tokens(source);
  const open = (prefix) => tokens.forScope({ prefix });
  const first = open("a/");
  await Promise.all([first.get(), open("b/").get()]);
  source.mockRejectedValue(new Error("no uplink"));
  return { source, tokens, open, first };
}

it.for([
  ["collection", (client) => collection(client, "pumps/")],
  ["list", (client) => client.list("pumps/")],
  ["document", (client) => client.open("pumps/1")],
])("[WEB130] a %s opens again while the token function fails", async ([, open]) => {
  const token = vi.fn<(scope) => unknown>(async ({ name, prefix }) => name ?? prefix);
  const client = startClient({ peers: [(await startPeer({ authorize })).url], token });
  for (const calls of [1, 2]) {
    const opened = open(client);
    await until(() => opened.state.connection === "connected");
    expect(token).toHaveBeenCalledTimes(calls);
    opened.close();
    await until(() => opened.state.connection === "closed");
    token.mockRejectedValue(new Error("no uplink"));
  }
});

it("[WEB130] a token that a peer has refused is not sent again", async () => {
  const check = vi.fn<typeof authorize>(authorize);
  const token = vi.fn<(scope) => unknown>().mockResolvedValueOnce("ann").mockRejectedValue(new Error("no uplink"));
  const client = startClient({ peers: [(await startPeer({ authorize: check })).url], token });
  const request = () => createFetch(client, { prefix: "a/" })("/documents?prefix=a/");
  expect([(await request()).status, (await request()).status]).toEqual([200, 200]);
  check.mockClear().mockReturnValue(undefined);
  await expect(request()).rejects.toMatchObject({ code: "token" });
  await expect(request()).rejects.toMatchObject({ code: "token" });
  expect(check).toHaveBeenCalledTimes(1);
});

it("[WEB130] an empty result leaves a token to open collections only", async () => {
  const token = vi.fn<(scope) => unknown>().mockResolvedValueOnce("ann");
  const client = startClient({ peers: [(await startPeer({ authorize })).url], token });
  const first = collection(client, "pumps/");
  await until(() => first.state.loaded);
  collection(client, "pumps/").close();
  await first.patch("pumps/1", { hours: 1 });
  await first.saved();
  expect(token).toHaveBeenCalledTimes(2);
  // The unsent patch keeps the prefix's sender alive.
  void first.patch("pumps/1", { hours: 2 });
  first.close();
  const next = collection(client, "pumps/");
  await until(() => next.state.connection !== "connecting");
  expect(next.state.connection).toBe("refused");
});

it.for([
  ["a peer", ({ first }) => first.discard()],
  ["the application", (memory) => (failsWith("HTTP 403")(memory), memory.first.refresh(), outcome(memory.first))],
])("[WEB130] an empty result does not bring back a token that %s has refused", async ([, refuse]) => {
  const memory = await remembering();
  await refuse(memory);
  memory.source.mockResolvedValue(undefined);
  expect(await outcome(memory.first)).toBeUndefined();
});

it("[WEB8] concurrent requests with an expired token are all repeated with one new token", async () => {
  let valid = "old";
  const peer = await startPeer({ authorize: (request) => request.token === valid && authorize(request) });
  const token = vi.fn<(scope) => unknown>(() => valid);
  const api = createFetch(startClient({ peers: [peer.url], token }));
  const status = async () => (await api("/documents?prefix=a/")).status;
  await status();
  valid = "new";
  expect(await Promise.all([status(), status(), status()])).toEqual([200, 200, 200]);
  expect(token).toHaveBeenCalledTimes(2);
});

it.for([
  ["a refresh", ({ first }) => first.refresh(), ["for a/", "for b/"]],
  ["a peer's refusal", ({ first }) => first.discard(), ["error: token", "for b/"]],
  ["the refusal of an older token", ({ first }) => first.discard("older"), ["for a/", "for b/"]],
  ["the application's 403", ({ source }) => source.mockRejectedValueOnce({ status: 403 }), ["error: token", "for b/"]],
  ["its 401", ({ source }) => source.mockRejectedValueOnce({ status: 401 }), ["error: token", "error: token"]],
  ["the message HTTP 401", failsWith("HTTP 401"), ["error: token", "error: token"]],
  ["the message HTTP 403", failsWith("HTTP 403"), ["error: token", "for b/"]],
  ["another message with that number", failsWith("HTTP 401 from the proxy"), ["for a/", "for b/"]],
  ["that message with another status", failsWith("HTTP 401", 502), ["for a/", "for b/"]],
  ["a logout", ({ tokens }) => tokens.close(), ["error: token", "error: token"]],
])("[WEB130] the tokens that stand in after %s", async ([, happen, expected]) => {
  const memory = await remembering();
  happen(memory);
  expect([await outcome(memory.open("a/")), await outcome(memory.open("b/"))]).toEqual(expected);
  expect(await outcome(memory.open("a/other/"))).toBe("error: token");
});

it.for([
  ["token", (late) => late.resolve("new"), "new"],
  ["refusal", (late) => late.reject({ status: 403 }), "error: token"],
])("[WEB130] a token stands in for a function that hangs, until its late %s", async ([, settle, expected]) => {
  const { source, open } = await remembering();
  const late = Promise.withResolvers();
  source.mockReturnValueOnce(late.promise);
  vi.useFakeTimers();
  const token = open("a/");
  const pending = token.get();
  await vi.advanceTimersByTimeAsync(TOKEN_FALLBACK_MS);
  expect(await pending).toBe("for a/");
  settle(late);
  await vi.advanceTimersByTimeAsync(0);
  expect(await outcome(token)).toBe(expected);
});

it.for([
  ["an outage", 502, "", "ann"],
  ["a captive portal", 200, "<html>", "ann"],
  ["a 401", 401, "", "error: token"],
  ["a 403", 403, "", "error: token"],
])("[WEB130] the guide's stored token after %s", async ([, status, body, expected]) => {
  const guide = readFileSync(new URL("../../../../docs/guides/recipes-access.md", import.meta.url), "utf8");
  const [, code] = /## Keep tokens[^]*?```js\nimport.*([^]*?)```/.exec(guide);
  const localStorage = Object.create({
    getItem: (key) => localStorage[key],
    setItem: (key, value) => (localStorage[key] = value),
    removeItem: (key) => delete localStorage[key],
  });
  const fetch = vi.fn<typeof globalThis.fetch>().mockRejectedValue(new TypeError("no uplink"));
  fetch.mockResolvedValueOnce(new Response("ann")).mockResolvedValueOnce(new Response(body, { status }));
  const connect = ({ token }) => startClient({ peers: [], token });
  const globals = { connect, fetch, localStorage, URLSearchParams, AbortSignal };
  const load = (id) => runInNewContext(`${code}; client`, { ...globals, user: { id } });
  const ask = (client, prefix = "a/") => outcome(client.tokens.forScope({ prefix }));
  const page = load("ann");
  expect([await ask(page), await ask(page), await ask(load("ann"))]).toEqual(["ann", expected, expected]);
  expect([await ask(load("ben")), await ask(page, "b/")]).toEqual(["error: token", "error: token"]);
  await page.logout();
  expect(Object.keys(localStorage)).toEqual([]);
});

it("[WEB133] the daily check asks for the prefixes that were used, and otherwise for documents", async () => {
  const peer = await startPeer({
    authorize: ({ token, name, prefix }) => (name ?? prefix).startsWith(token) && { user: "ann", access: "read" },
  });
  const token = vi.fn<(scope) => unknown>(({ name, prefix }) => name ?? prefix);
  const client = startClient({ peers: [peer.url], token });
  client.list("a/pump-").close();
  token.mockClear();
  const questions = ["a/pump-1", "a/pump-2", "a/note", "x", "y"].map((name) => ({ name }));
  const { verdicts } = await askPeers(client, questions, false, new AbortController().signal);
  expect(verdicts.size).toBe(questions.length);
  const scopes = token.mock.calls.map(([scope]) => Object.entries(scope).join());
  expect(scopes.toSorted()).toEqual(["name,a/note", "name,x", "name,y", "prefix,a/pump-"]);
});
