/** An application that decides by names must not grant lists, searches or queries by accident. */
import { setImmediate } from "node:timers/promises";
import { inspect } from "node:util";
import { describe, expect, test } from "vitest";
import { createApplicationKey } from "../../src/auth/application-key.ts";
import { Authorizer } from "../../src/auth/authorize.ts";
import { authorizeByToken } from "../../src/auth/token-authorize.ts";
import { authorizeByUrl } from "../../src/auth/url-authorize.ts";
import { caller, signJwt, startApplication, statusOf } from "../integration/application.ts";
import { startPeer } from "../peers.ts";

const BOB = { user: "bob", access: "write" };
const DIARY = "private/diary";
const byName = ({ name }) => (name === DIARY ? undefined : BOB);
const byBoth = ({ name, prefix }) => ((name ?? prefix) === DIARY ? undefined : BOB);
const problemOf = (peer) => peer.status().problems.find(({ part }) => part === "auth")?.detail;

/** Whether the hook grants one document, a prefix, and all documents. */
async function grantsOf(authorize, token = "bob") {
  const authorizer = new Authorizer({ authorize, log: () => undefined });
  const ask = (subject) => authorizer.ask({ headers: { authorization: `Bearer ${token}` } }, subject);
  const answers = await Promise.all(["notes/1", { prefix: "notes/" }, undefined].map(ask));
  return answers.map(({ granted }) => granted);
}

async function expectNoLists(peer, reason) {
  const bob = caller(peer, "bob");
  for (const request of [
    ["GET", "/documents"],
    ["GET", "/search?q=quitting"],
    ["GET", "/records?prefix=private/"],
    ["GET", "/changes?waitMs=0"],
    ["POST", "/query", { sql: "SELECT body FROM documents" }],
  ]) {
    const response = await bob(...request);
    const { error } = await response.json();
    expect([request, response.status, error]).toEqual([request, 403, expect.stringContaining(reason)]);
  }
  expect(await statusOf(bob("GET", "/documents/notes/1"))).toBe(404);
}

describe("[TEN1] an authorize function", () => {
  test.each([
    ["destructures name", byName],
    ["reads name after waiting", async (question) => (await setImmediate(), byName(question))],
    ["logs its argument", (question) => inspect(question) && byName(question)],
    ["passes on only some fields", ({ request, name, token }) => byBoth({ request, name, token })],
    ["spreads its argument", (question) => byName({ ...question })],
    ["takes the rest of its argument", ({ name, ...rest }) => byName({ ...rest, name })],
    ["serializes its argument", (question) => JSON.stringify(question) && byName(question)],
    ["serializes its argument afterwards", (question) => byName(question) && JSON.stringify(question) && BOB],
    ["logs each field twice", (asked) => Object.keys(asked).map((key) => [typeof asked[key], asked[key]]) && BOB],
    ["spreads its argument into the grant", (question) => byName(question) && { ...question, ...BOB }],
  ])("grants only single documents if it %s", async (_how, authorize) => {
    expect(await grantsOf(authorize)).toEqual([true, false, false]);
  });

  test.each([
    [null, [true, false, false]],
    ["notes/7/", [true, false, false]],
    ["notes/", [true, true, false]],
    ["", [true, true, true]],
  ])("that copies its argument grants no more than the prefix %j of its grant", async (prefix, expected) => {
    expect(await grantsOf((question) => byName({ ...question }) && { ...BOB, prefix })).toEqual(expected);
  });

  test.each([
    ["ignores names", () => BOB],
    ["ignores names and logs its argument", (question) => inspect(question).includes("token: 'bob'") && BOB],
    ["reads both fields", byBoth],
    ["reads prefix after waiting", async (asked) => asked.name !== DIARY && (await setImmediate(), byBoth(asked))],
    ["tests for the field", (asked) => ("prefix" in asked ? BOB : byName(asked))],
    ["names prefix before the rest of its argument", ({ name, prefix, ...rest }) => byBoth({ ...rest, name, prefix })],
    [
      "copies its argument and repeats the prefix",
      (asked) => byBoth({ ...asked }) && { ...BOB, prefix: asked.prefix ?? "" },
    ],
    ["changes its argument", (question) => Object.assign(question, { token: "ann" }).token === "ann" && BOB],
  ])("grants prefixes if it %s", async (_how, authorize) => {
    expect(await grantsOf(authorize)).toEqual([true, true, true]);
  });

  test.each([
    ["only name", (inner) => (asked) => (asked.name === DIARY ? undefined : inner(asked)), false],
    ["both fields", (inner) => (asked) => byBoth(asked) && inner(asked), true],
    ["a copy", (inner) => (asked) => byName({ ...asked }) && inner({ ...asked }), false],
    [
      "each field",
      (inner) =>
        ({ request, name, prefix, token }) =>
          inner({ request, name, prefix, token }),
      true,
    ],
    ["neither field", (inner) => (asked) => inner(asked), true],
  ])("that wraps one of Yarrow's functions is judged by its own reading of %s", async (_what, wrap, grantsLists) => {
    const key = createApplicationKey();
    const backendToken = "b".repeat(32);
    const { url, secret } = await startApplication(() => ({ ...BOB, prefix: "notes/" }));
    const byToken = wrap(authorizeByToken({ issuers: [{ keys: [key.publicKey] }] }));
    const byUrl = wrap(authorizeByUrl({ url, secret, backendToken }));
    expect(await grantsOf(byToken, await signJwt(key, "bob"))).toEqual([true, grantsLists, grantsLists]);
    expect(await grantsOf(byUrl)).toEqual([true, grantsLists, false]);
    expect(await grantsOf(byUrl, backendToken)).toEqual([true, true, true]);
  });

  test.each([{}, { spaces: { private: {}, notes: {} } }])(
    "that reads only name is explained to the caller and the operator, with %j",
    async (options) => {
      const peer = await startPeer({ authorize: byName, ...options });
      await expectNoLists(peer, "must repeat prefix in its grant");
      expect(problemOf(peer)).toContain("only if the user may read every document under it");
    },
  );

  test("that refuses questions without a name causes no problem", async () => {
    const peer = await startPeer({ authorize: ({ name }) => name && BOB });
    expect(await statusOf(caller(peer, "bob")("GET", "/documents"))).toBe(401);
    expect(problemOf(peer)).toBeUndefined();
  });
});

describe("[APP1] an authorize URL", () => {
  test.each([
    [undefined, [true, false, false]],
    [null, [true, false, false]],
    [[], [true, false, false]],
    ["other/", [true, false, false]],
    ["notes/7/", [true, false, false]],
    ["notes/", [true, true, false]],
    ["", [true, true, true]],
  ])("grants no more than the prefix %j of its answer", async (prefix, expected) => {
    const { url, secret } = await startApplication(() => ({ ...BOB, prefix }));
    expect(await grantsOf(authorizeByUrl({ url, secret }))).toEqual(expected);
  });

  test("that does not repeat the prefix is a problem until it does", async () => {
    const application = await startApplication(() => BOB);
    const peer = await startPeer({ authorize: authorizeByUrl({ url: application.url, secret: application.secret }) });
    await expectNoLists(peer, "lacks their prefix");
    expect(problemOf(peer)).toContain('add "prefix" to the answer');
    application.answer = ({ prefix }) => ({ ...BOB, prefix });
    expect(await statusOf(caller(peer, "bob")("GET", "/records?prefix=private/"))).toBe(200);
    expect(problemOf(peer)).toBeUndefined();
  });
});
