import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { createApplicationKey } from "../../../src/auth/application-key.ts";
import { RevocationList } from "../../../src/auth/revocation-list.ts";
import { authorizeByToken } from "../../../src/auth/token-authorize.ts";
import { authorizeByUrl } from "../../../src/auth/url-authorize.ts";
import { Quota } from "../../../src/features/revocations/quota.ts";
import { rootsEqual, startPeer, temporaryFolder, until } from "../../peers.ts";
import { caller, openTab, signJwt, startApplication, statusOf, syncedTab } from "../../integration/application.ts";

const DAY_MS = 86_400_000;
const key = createApplicationKey();
const start = (options) =>
  startPeer({ cluster: "test", authorize: authorizeByToken({ issuers: [{ keys: [key.publicKey] }] }), ...options });

const sign = (user, claims) => signJwt(key, user, claims);

/** 404 means that the token was accepted. */
const probe = async (peer, token, path = "/documents/none") => statusOf(caller(peer, await token)("GET", path));

describe("[APP10] revocation", () => {
  test.each([
    [{ user: "ann" }, ["ann team/a", "ann team/b", "ann other"]],
    [{ name: "team/a" }, ["ann team/a", "bob team/a"]],
    [{ prefix: "team/" }, ["ann team/a", "ann team/b", "bob team/a"]],
    [{ user: "bob", prefix: "team/" }, ["bob team/a"]],
  ])("%j closes only the matching sessions, here and at a linked peer", async (selector, expected) => {
    const a = await start();
    const b = await start({ peers: [a.url] });
    const sessions = ["ann team/a", "ann team/b", "ann other", "bob team/a", "bob other"];
    const open = async (peer, [user, name]) => syncedTab(peer, name, { token: await sign(user) });
    const tabs = await Promise.all([a, b].flatMap((peer) => sessions.map((one) => open(peer, one.split(" ")))));
    await b.waitFor(await a.revoke(selector));
    await until(() => [a, b].every((peer) => peer.status().sessions === sessions.length - expected.length));
    await until(() => tabs.filter(({ closes }) => closes[0] === 4501).length === 2 * expected.length);
    const closed = [...sessions, ...sessions].filter((_, index) => tabs[index].closes.length > 0);
    expect(closed).toEqual([...expected, ...expected]);
    expect(b.documents({ deleted: true })).toEqual([]);
  });

  test("a cut-off peer applies it when it reconnects, keeps the edits, and remembers it after a restart", async () => {
    const a = await start();
    const data = temporaryFolder();
    const b = await start({ data, peers: [a.url] });
    const token = await sign("ann");
    const tab = await syncedTab(b, "plan", { token });
    await b.pauseLinks(true);
    await a.revoke({ user: "ann", before: Date.now() - 5_000 });
    await b.revoke({ user: "ann", before: Date.now() - 60_000 });
    tab.text.insert(0, "typed meanwhile");
    await until(() => b.documents().length === 1);
    expect(tab.closes).toEqual([]);
    await b.pauseLinks(false);
    await until(() => tab.closes[0] === 4501 && rootsEqual([a, b]));
    expect((await a.show("plan")).roots.text.value).toBe("typed meanwhile");
    await Promise.all([a.close(), b.close()]);
    const again = await start({ data });
    const tokens = [token, sign("ann", { iat: undefined }), sign("ann", { iat: Date.now() - 10_000 })];
    expect(await Promise.all(tokens.map((one) => probe(again, one)))).toEqual([401, 401, 401]);
    expect(await probe(again, sign("ann", { iat: Date.now() / 1_000 }))).toBe(404);
    expect(await probe(again, sign("bob", { iat: undefined }))).toBe(404);
  });

  test.each([
    ["is missing", undefined],
    ["is in milliseconds", Date.now()],
  ])("the refusal and the log name iat if it %s, also after another failure", async (_, iat) => {
    const lines = [];
    const peer = await start({ log: (line) => lines.push(line) });
    await peer.revoke({ user: "ann" });
    const read = async (token) => caller(peer, token)("GET", "/documents/none");
    const dated = await (await read(await sign("ann"))).json();
    expect(dated.error).toContain("valid until");

    const token = await sign("ann", { iat });
    const response = await read(token);
    const refusal = await response.json();
    expect(response.status).toBe(401);
    expect(refusal).toEqual({ ...dated, error: expect.stringContaining("the claim iat") });
    const { provider } = openTab(peer, "plan", { token });
    const { code, reason } = await new Promise((resolve) => provider.once("connection-close", resolve));
    expect({ code, reason }).toEqual({ code: 4501, reason: refusal.error });
    const logged = lines.filter(({ message }) => message.includes("iat claim"));
    expect(logged).toMatchObject([{ level: "warn", fields: { user: "ann" } }]);
  });

  test("it ends a request that follows a prefix with the revoked document", async () => {
    const peer = await start();
    const token = await sign("ann");
    const following = caller(peer, token)("GET", "/changes?prefix=team/&waitMs=30000").then((one) => one.text());
    await peer.revoke({ user: "ann", name: "team/a" });
    await peer.write("team/a", "later", { format: "text" });
    expect(await following.catch(() => "")).not.toContain("team/a");
    expect(await probe(peer, token, "/documents?prefix=other/")).toBe(200);
  });

  test("it drops cached grants, also in their grace period, and keeps users who still have the right", async () => {
    const application = await startApplication(({ token }) => ({ user: token, access: "write" }));
    const { url, secret } = application;
    const peer = await start({ authorize: authorizeByUrl({ url, secret, graceMs: DAY_MS }) });
    const [ann, bob, cy] = await Promise.all(["ann", "bob", "cy"].map((token) => syncedTab(peer, "plan", { token })));
    application.answer = ({ token }) => (token === "ann" ? 403 : { user: token, access: "write" });
    await peer.revoke({ name: "plan" });
    await until(() => ann.closes[0] === 4401);
    application.answer = () => 502;
    await peer.revoke({ user: "bob" });
    await until(() => bob.closes[0] === 4501);
    expect([cy.closes, await probe(peer, "cy", "/documents/plan")]).toEqual([[], 404]);
  });

  test("an answer that was on its way is not used", async () => {
    const stale = Promise.withResolvers();
    const application = await startApplication(() => stale.promise);
    const peer = await start({ authorize: authorizeByUrl({ url: application.url, secret: application.secret }) });
    const first = probe(peer, "ann");
    await until(() => application.requests.length === 1);
    application.answer = () => 403;
    await peer.revoke({ user: "ann" });
    stale.resolve({ user: "ann", access: "write" });
    expect([await first, await probe(peer, "ann")]).toEqual([403, 403]);
  });

  test("with spaces it reaches each affected space, and a space's records apply only to its names", async () => {
    const hq = await start({ spaces: { a: {}, b: {} } });
    const shop = await start({ spaces: { b: { peer: hq.url } } });
    const [ann, bob] = await Promise.all([sign("ann"), sign("bob")]);
    const tab = await syncedTab(shop, "b/plan", { token: ann });
    await hq.space("a").revoke({ user: "ann" });
    expect([await probe(hq, ann, "/documents/a/x"), await probe(hq, ann, "/documents/b/x")]).toEqual([401, 404]);
    const response = await caller(hq, await sign("admin", { docs: { "*": "manage" } }))("POST", "/revoke", {
      user: "ann",
    });
    const { token } = await response.json();
    await Promise.all([hq.waitFor(token), shop.waitFor(token)]);
    expect(await probe(shop, ann, "/documents/b/x")).toBe(401);
    await until(() => tab.closes[0] === 4501);
    await shop.waitFor(await hq.revoke({ user: "bob", prefix: "b" }));
    expect([await probe(hq, bob, "/documents/a/x"), await probe(shop, bob, "/documents/b/x")]).toEqual([404, 401]);
    await expect(hq.space("a").revoke({ name: "b/x" })).rejects.toMatchObject({ code: "YARROW_SPACE_MISMATCH" });
  });

  test("it fails if an affected space is away, after it has revoked in the others", async () => {
    const host = await start({ spaces: { a: {}, c1: "away", c2: "away" } });
    const away = (message) => ({ code: "YARROW_SPACE_AWAY", message: expect.stringMatching(message) });
    await expect(host.revoke({ user: "ann" })).rejects.toMatchObject(away(/^not done in c1, c2 .*; done in a$/));
    expect(await probe(host, sign("ann"), "/documents/a/x")).toBe(401);
    await expect(host.revoke({ prefix: "c" })).rejects.toMatchObject(away(/c1, c2/));
    await expect(host.revoke({ prefix: "c1/" })).rejects.toMatchObject(away(/c1/));
    await host.waitFor(await host.revoke({ prefix: "a" }));
  });

  test("revoking and waiting fail while an affected space is not running", async () => {
    const [data, spaces] = [temporaryFolder(), { a: {}, b: {} }];
    const before = await start({ data, spaces });
    const token = await before.revoke({ user: "ann" });
    await before.close();
    writeFileSync(join(data, "spaces", "b", "yarrow.db"), "not a database".repeat(100));
    const host = await start({ data, spaces });
    const unavailable = { code: "YARROW_SPACE_UNAVAILABLE", message: expect.stringContaining("space b") };
    await expect(host.waitFor(token)).rejects.toMatchObject(unavailable);
    await expect(host.revoke({ user: "bob" })).rejects.toMatchObject(unavailable);
    expect(await probe(host, sign("bob"), "/documents/a/x")).toBe(401);
  });

  test("a space may be named revoke", async () => {
    const host = await start({ spaces: { revoke: {} } });
    const ask = caller(host, await sign("admin", { docs: { "*": "manage" } }));
    for (const path of ["/revoke", "/revoke/revoke"])
      expect(await statusOf(ask("POST", path, { user: "ann" }))).toBe(200);
    expect(await statusOf(ask("GET", "/revoke/documents"))).toBe(200);
  });

  test.each([
    [{ name: "a/1" }, { prefix: "a/" }, true],
    [{ name: "a/1" }, { prefix: "a/1/" }, false],
    [{ name: "a/1" }, "a/10", false],
    [{ name: "a/1" }, undefined, true],
    [{ prefix: "a/" }, { prefix: "a/1/" }, true],
    [{ prefix: "a/1/" }, { prefix: "a/" }, true],
    [{ prefix: "a/" }, { prefix: "b/" }, false],
  ])("a record for %j affects a request about %j: %s", (record, subject, expected) => {
    const list = new RevocationList();
    list.add({ ...record, before: 2 });
    list.add({ ...record, before: 1 });
    const revokedAt = (issuedAtMs) => list.revokedAt({ user: "ann", issuedAtMs }, subject);
    expect([revokedAt(1) === 2, revokedAt(2)]).toEqual([expected, undefined]);
  });
});

describe("[APP11] requests and limits", () => {
  test("the caller needs manage on the name or prefix, and invalid requests revoke nothing", async () => {
    const peer = await start();
    const { root } = peer.status();
    const fresh = { iat: Date.now() / 1_000 + 3_600 };
    const tenant = caller(peer, await sign("t", { docs: { "team/*": "manage", "*": "write" }, ...fresh }));
    const admin = caller(peer, await sign("admin", { docs: { "*": "manage" }, ...fresh }));
    for (const [status, ask, body] of [
      [401, caller(peer), { user: "ann" }],
      [401, caller(peer), undefined],
      [403, tenant, { user: "ann" }],
      [403, tenant, { prefix: "team" }],
      [403, tenant, { name: "other" }],
      [400, tenant, { name: "team/a", prefix: "" }],
      [400, tenant, { name: "team/a", prefix: "team/" }],
      [400, admin, { users: "ann" }],
      [400, admin, { user: "" }],
      [400, admin, { user: null }],
      [400, admin, { user: "x".repeat(257) }],
      [400, admin, { before: Date.now() + 600_000 }],
      [400, admin, { before: Math.floor(Date.now() / 1_000) }],
      [400, admin, []],
    ])
      expect([body, await statusOf(ask("POST", "/revoke", body))]).toEqual([body, status]);
    await expect(peer.revoke("ann")).rejects.toMatchObject({ code: "YARROW_CONFIG_INVALID" });
    expect(peer.status().root).toBe(root);
    const response = await tenant("POST", "/revoke", { prefix: "team/", before: new Date() });
    const { token } = await response.json();
    expect([response.status, await statusOf(tenant("POST", `/wait?token=${token}`))]).toEqual([200, 200]);
    // The tenant's revocation does not affect the backend, but the backend's own one does.
    const backend = caller(peer, await sign("backend", { docs: { "*": "manage" } }));
    const revokeOwn = () => statusOf(backend("POST", "/revoke", { user: "backend" }));
    expect([await statusOf(backend("GET", "/documents")), await revokeOwn(), await revokeOwn()]).toEqual([
      200, 200, 401,
    ]);
  });

  test.each([
    ["without spaces", undefined],
    ["in a space", { org: {} }],
  ])("a user's revocation reaches no further than the user manages, %s", async (_where, spaces) => {
    const a = await start({ spaces });
    const b = await start(spaces ? { spaces: { org: { peer: a.url } } } : { peers: [a.url] });
    const revoke = async (docs, body) => {
      const response = await caller(a, await sign("tom", { docs }))("POST", "/revoke", body);
      await b.waitFor((await response.json()).token);
    };
    const [reader, backend] = [sign("ann"), sign("backend", { docs: { "*": "manage" } })];
    const paths = ["/documents/org/t1/a", "/documents?prefix=org/t1/", "/documents?prefix=org/", "/documents"];
    const statuses = (token) => Promise.all(paths.map((path) => probe(b, token, path)));
    await revoke({ "org/t1/a": "manage", "*": "read" }, { name: "org/t1/a" });
    expect(await statuses(reader)).toEqual([401, 200, 200, 200]);
    await revoke({ "org/t1/*": "manage" }, { user: "ann", name: "org/t1/b" });
    expect(await statuses(reader)).toEqual([401, 401, 200, 200]);
    expect(await statuses(backend)).toEqual([404, 200, 200, 200]);
    await revoke({ "*": "manage" }, { name: "org/t1/a" });
    for (const token of [reader, backend]) expect(await statuses(token)).toEqual([401, 401, 401, 401]);
  });

  test("[APP94] a user who has used their share leaves the quotas of others, also across a restart", LONG, async () => {
    vi.useFakeTimers({ toFake: ["Date"], now: Math.floor(Date.now() / DAY_MS) * DAY_MS, shouldAdvanceTime: true });
    onTestFinished(() => vi.useRealTimers());
    const data = temporaryFolder();
    const authorize = ({ token }) => ({ user: decodeURIComponent(token), access: "manage" });
    let peer = await start({ data, authorize });
    // JSON needs six bytes for each of these characters, so few requests use up the share.
    const long = "\u0001".repeat(256);
    const revoke = (user, body = { user: long, prefix: long }) =>
      statusOf(caller(peer, encodeURIComponent(user))("POST", "/revoke", body));
    const statuses = [];
    for (let round = 0; round < 12; round++)
      statuses.push(...(await Promise.all(Array.from({ length: 50 }, () => revoke(long)))));
    expect(new Set(statuses)).toEqual(new Set([200, 429]));
    await peer.close();
    peer = await start({ data, authorize });
    expect([await revoke(long), await revoke("bob"), await revoke("backend", { user: "tom" })]).toEqual([
      429, 200, 200,
    ]);
    await peer.revoke({ user: "tom" });
  });

  test("[APP94] one user gets 10,000 records a day, a thousand greedy users each get some, and the total is bounded", () => {
    const quota = new Quota();
    const takeAll = (by) => {
      let taken = 0;
      for (; quota.refusal({ by, before: 0 }) === undefined; taken++) quota.count({ by, before: 0 });
      return taken;
    };
    const taken = Array.from({ length: 2_000 }, (_, index) => takeAll(`user${index}`));
    expect([taken[0], taken[1], taken[1_000]]).toEqual([10_000, 8_000, 10]);
    expect(taken.reduce((sum, one) => sum + one)).toBe(60_000);
  });

  test("a follower applies records, but cannot write them", async () => {
    const writer = await start();
    const follower = await start({ peers: [writer.url], role: "follower" });
    await follower.waitFor(await writer.revoke({ user: "ann" }));
    expect(await probe(follower, sign("ann"))).toBe(401);
    await expect(follower.revoke({ user: "bob" })).rejects.toMatchObject({ code: "YARROW_FOLLOWER" });
  });

  test("[APP94] a peer accepts 10,000 records a day, also across a restart", async () => {
    const noon = Math.floor(Date.now() / DAY_MS) * DAY_MS + DAY_MS / 2;
    vi.useFakeTimers({ toFake: ["Date"], now: noon, shouldAdvanceTime: true });
    onTestFinished(() => vi.useRealTimers());
    const data = temporaryFolder();
    const token = await sign("user7");
    let peer = await start({ data });
    const restart = async (days) => {
      await peer.close();
      vi.setSystemTime(Date.now() + days * DAY_MS);
      peer = await start({ data });
    };
    await Promise.all(Array.from({ length: 9_999 }, (_, index) => peer.revoke({ user: `user${index}` })));
    await restart(0);
    await peer.revoke({ user: "last" });
    await expect(peer.revoke({ user: "ann" })).rejects.toMatchObject({ code: "YARROW_REVOCATION_LIMIT" });
    const admin = caller(peer, await sign("admin", { docs: { "*": "manage" } }));
    expect(await statusOf(admin("POST", "/revoke", { user: "ann" }))).toBe(429);
    await restart(1);
    await peer.revoke({ user: "ann" });
    expect(await probe(peer, token)).toBe(401);
  });
});
