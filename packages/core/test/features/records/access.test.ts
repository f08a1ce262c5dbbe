/** Records as the users of an application see them. */
import { expect, it } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { createApplicationKey } from "../../../src/auth/application-key.ts";
import { checkBackendTokens } from "../../../src/auth/backend-token.ts";
import { signToken } from "../../../src/auth/sign-token.ts";
import { SIGN_IN_FAILURES_MAX } from "../../../src/base/limits.ts";
import { authorizeByToken } from "../../../src/index.ts";
import { startPeer, temporaryFolder } from "../../peers.ts";
import { anyUser, ask } from "../../spaces/hosts.ts";
import { get, namesOf, numbered, outcomesOf, post, recordsOf } from "./requests.ts";

it("[BLK6] a tenant gets the same responses whether or not other tenants have records", LONG, async () => {
  const { privateKey, publicKey } = createApplicationKey();
  const peer = await startPeer({
    authorize: authorizeByToken({ issuers: [{ keys: [publicKey] }] }),
    indexes: ["even"],
  });
  const token = await signToken({ privateKey, user: "ann", documents: { "b/*": "write" }, forMs: 3_600_000 });
  const [own, others] = [numbered("b/", 3), ["a/", "b0", "c/"].flatMap((prefix) => numbered(prefix, 3))];
  expect((await post(peer.url, { prefix: "b/", principal: "bob" }, own, token)).status).toBe(200);
  expect(JSON.stringify(await peer.history("b/0000"))).toContain('"ann"');
  const observe = async () => {
    const responses = [];
    for (const prefix of ["", "b", "c/"]) {
      const refused = [await get(peer.url, { prefix }, token), await post(peer.url, { prefix }, others, token)];
      expect(refused).toMatchObject([{ status: 403 }, { status: 403 }]);
      responses.push(...refused);
      expect((await get(peer.url, { prefix, count: true }, token)).status).toBe(403);
    }
    for (const where of ["{}", '{"even":true}', '{"n":2}'])
      for (const after of ["", "a/", "b/0001", "b/0002", "b0", "c/"])
        for (const limit of [1, 3, 4])
          responses.push(await get(peer.url, { prefix: "b/", where, after, limit }, token));
    for (const where of ["{}", '{"even":true}'])
      responses.push(await get(peer.url, { prefix: "b/", where, count: true }, token));
    for (const sort of ["even", "-n"]) responses.push(await get(peer.url, { prefix: "b/", sort, limit: 2 }, token));
    return [...responses, await post(peer.url, { prefix: "b/" }, [...own, ...others], token)];
  };
  const alone = await observe();
  expect(alone.map(({ json }) => json)).toContainEqual({ records: own, next: null });
  expect(alone.flatMap(({ json }) => json.total ?? [])).toEqual([3, 2]);
  expect(namesOf(peer.documents())).toEqual(namesOf(own));
  await peer.writeRecords(others);
  expect(await observe()).toEqual(alone);
});

it("[BLK6] the hook decides about each name, and its refusals do not lock the caller out", async () => {
  const authorize = ({ name, prefix }) => {
    if (name === "fails") throw new Error("the database is down");
    return (name ?? prefix)?.startsWith("no/") ? undefined : { user: "ann", access: name === "own" ? "write" : "read" };
  };
  const loaded = [];
  const peer = await startPeer({ authorize, load: ({ name }) => loaded.push(name) && "empty" });
  const denied = [...numbered("no/", SIGN_IN_FAILURES_MAX + 10), { name: "read-only", value: {} }];
  const { status, json } = await post(peer.url, {}, [...denied, ...recordsOf({ fails: {}, own: {} })]);
  expect(status).toBe(422);
  expect(outcomesOf(json.results)).toEqual([...denied.map(() => "YARROW_ACCESS_DENIED"), "YARROW_PEER_BUSY", true]);
  expect(namesOf((await get(peer.url, {})).json.records)).toEqual(["own"]);
  expect(loaded).toEqual(["own"]);
});

it("[BLK6] a right that is withdrawn during a load writes nothing", async () => {
  let access = "write";
  const load = () => {
    access = "read";
    return "empty";
  };
  const peer = await startPeer({ authorize: () => ({ user: "ann", access }), load });
  expect(outcomesOf((await post(peer.url, {}, numbered("", 1))).json.results)).toEqual(["YARROW_ACCESS_DENIED"]);
  expect(peer.documents()).toEqual([]);
});

it("[BLK7] only the operator and the backend token may create any number of records", async () => {
  const [data, backendToken] = [temporaryFolder(), "b".repeat(32)];
  const asBackend = checkBackendTokens(backendToken);
  const authorize = (question) => asBackend(question) ?? anyUser(question);
  const peer = await startPeer({ data, authorize, userLimits: { documents: 2 } });
  const { results } = (await post(peer.url, {}, numbered("a/", 3), "backend")).json;
  expect(outcomesOf(results)).toEqual([true, true, "YARROW_USER_LIMIT"]);
  expect(results[2].error).toMatch(/2 new documents per hour.*yarrow records import/);
  expect((await post(peer.url, {}, numbered("b/", 3), backendToken)).status).toBe(200);
  expect((await ask(peer.url, "PUT", "/documents/single", { token: backendToken, body: "x" })).status).toBe(429);
  expect((await post(data, {}, numbered("c/", 3))).status).toBe(200);
  expect((await post(peer.url, {}, recordsOf({ "c/0000": { n: 5 } }), "backend")).status).toBe(200);
});
