import { describe, expect, onTestFinished, test, vi } from "vitest";
import { Authorizer } from "../../src/auth/authorize.ts";
import { mayUseCookies } from "../../src/auth/origins.ts";
import { REVOCATION_PAUSES_MS } from "../../src/auth/repeated-revocations.ts";
import { authorizeByUrl } from "../../src/auth/url-authorize.ts";
import { Problems } from "../../src/base/monitoring/problems.ts";
import { defaultAuthorities } from "../../src/base/network/trusted-authorities.ts";
import { startPeer, until } from "../peers.ts";
import { caller, openTab, startApplication, statusOf, syncedTab } from "./application.ts";

const grant = ({ token, cookie, prefix }) => ({ user: token ?? cookie, access: "write", prefix });

async function start(answer = grant, { graceMs, ...options } = {}) {
  const application = await startApplication(answer);
  const { url, secret } = application;
  const peer = await startPeer({ authorize: authorizeByUrl({ url, secret, graceMs }), ...options });
  await peer.write("plan", "text", { format: "text" });
  const read = (token, headers) => statusOf(caller(peer, token, headers)("GET", "/documents/plan"));
  return { application, peer, read };
}

/** Moves the wall clock forward, which is what grants expire by. */
function advance(ms) {
  vi.useFakeTimers({ toFake: ["Date"], now: Date.now() + ms, shouldAdvanceTime: true });
  onTestFinished(() => vi.useRealTimers());
}

test("[APP1] the application gets one signed request per credential and subject", async () => {
  const { application, peer, read } = await start();
  const statuses = await Promise.all(Array.from({ length: 20 }, () => read("ann", { cookie: "id=1" })));
  expect(new Set(statuses)).toEqual(new Set([200]));
  await syncedTab(peer, "plan", { token: "ann", headers: { cookie: "id=1" } });
  await syncedTab(peer, "plan", { headers: { cookie: "id=2" } });
  expect(await statusOf(caller(peer, "ann")("GET", "/documents?prefix=p"))).toBe(200);
  expect(application.requests.map(({ type, data }) => [type, data])).toEqual([
    ["authorize", { name: "plan", token: "ann", cookie: "id=1" }],
    ["authorize", { name: "plan", cookie: "id=2" }],
    ["authorize", { prefix: "p", token: "ann" }],
  ]);
});

test("[APP1] a grant without until lasts five minutes, and refusals are not cached", async () => {
  const { application, read } = await start();
  await read("ann");
  application.answer = () => 403;
  advance(290_000);
  expect(await read("ann")).toBe(200);
  advance(11_000);
  expect(await read("ann")).toBe(403);
  application.answer = () => 401;
  expect(await read("ann")).toBe(401);
  application.answer = grant;
  expect(await read("ann")).toBe(200);
});

test("recheck asks the application again instead of the cache", async () => {
  const { application, peer } = await start();
  const tab = await syncedTab(peer, "plan", { token: "ann" });
  application.answer = () => 403;
  await peer.recheck("ann");
  await until(() => tab.closes.length > 0);
  expect(tab.closes[0]).toBe(4401);
});

test("[APP2] any other answer admits nobody, and shows in the status, the log and the counters", async () => {
  const lines = [];
  const { application, peer, read } = await start(grant, { log: (line) => lines.push(line) });
  const valid = { user: "ann", access: "write" };
  const answers = [
    () => 204,
    () => 404,
    () => 500,
    (_data, response) => void response.writeHead(307, { location: application.url }).end(),
    (_data, response) => void response.destroy(),
    () => ["text/html", "<h1>Sign in, secret-token</h1>"],
    () => ["application/json", ""],
    () => ["application/json", "null"],
    () => ({}),
    () => ({ ...valid, user: 7 }),
    () => ({ ...valid, access: "admin" }),
    () => ({ ...valid, until: "tomorrow" }),
    () => ({ ...valid, history: "no" }),
    () => ({ ...valid, padding: "x".repeat(70_000) }),
  ];
  for (const answer of answers) {
    application.answer = answer;
    expect([String(answer), await read("secret-token")]).toEqual([String(answer), 503]);
  }
  expect(peer.counters().hookFailures.authorize).toBe(answers.length);
  const tab = openTab(peer, "plan", { token: "secret-token" });
  await until(() => tab.closes[0] === 4501);
  expect(peer.status().problems).toMatchObject([{ part: "auth", detail: expect.stringContaining("authorize URL") }]);
  expect(JSON.stringify(lines)).toContain("HTTP 204");
  expect(JSON.stringify(lines)).not.toContain("secret-token");
  application.answer = grant;
  await until(() => tab.provider.synced);
  expect(peer.status().problems).toEqual([]);
});

const refuseWith = (status, type, body) => (_data, response) =>
  void response.writeHead(status, { "content-type": type }).end(body);

test("[APP2] a page from a CSRF check or a proxy is a failure of the hook", async () => {
  const { application, peer, read } = await start();
  const pages = [
    ["text/html", "<h1>Forbidden <span>(403)</span></h1><p>CSRF verification failed. Request aborted.</p>"],
    ["application/json", '{"detail":"CSRF Failed: CSRF cookie not set."}'],
    ["text/plain", "Cross-site POST form submissions are forbidden"],
    ["text/html", "<html><body><center><h1>403 Forbidden</h1></center><hr><center>nginx/1.22.1</center></body></html>"],
  ];
  for (const page of pages) {
    application.answer = refuseWith(403, ...page);
    expect(await read("ann"), page[1]).toBe(503);
  }
  expect(peer.status().problems).toMatchObject([{ part: "auth", detail: expect.stringContaining("CSRF check") }]);
});

test("[APP90] a web server's page is a refusal once the application has admitted a user, but a firewall's is not", async () => {
  const { application, read } = await start();
  await read("bob");
  application.answer = refuseWith(401, "text/html", "<h1>401</h1><hr><center>nginx</center>");
  expect(await read("ann")).toBe(401);
  application.answer = refuseWith(403, "text/html", '<html><div id="cf-wrapper"></div></html>');
  expect(await read("ann")).toBe(503);
});

test("[APP90] other pages are refusals, and a problem only until the application has admitted a user", async () => {
  const page = '<html><meta name="csrf-token"><script>let csrf = 1 < 2</script><h1>403 Forbidden</h1></html>';
  const { application, peer, read } = await start(refuseWith(403, "text/html", page));
  expect([await read("ann"), peer.status().problems.length]).toEqual([403, 1]);
  application.answer = grant;
  await read("bob");
  for (const body of [page, "", "Forbidden", "No access to notes/csrf", "x".repeat(70_000)]) {
    application.answer = refuseWith(403, "text/html", body);
    expect([await read("ann"), peer.status().problems]).toEqual([403, []]);
  }
});

test("[APP91] a request on a connection that the application has just closed is repeated on a new one", async () => {
  const used = new WeakSet();
  const { application, peer, read } = await start((data, { socket }) => {
    if (used.has(socket)) return void socket.destroy();
    used.add(socket);
    return grant(data);
  });
  const users = ["a", "b", "c", "d"];
  await Promise.all(users.map((user) => read(user)));
  for (const user of users) expect(await read(`${user}2`)).toBe(200);
  expect(application.requests.length).toBeGreaterThan(2 * users.length);
  expect(peer.counters().hookFailures.authorize).toBe(0);
});

test("[APP14] the backend tokens manage all documents without a request to the application", async () => {
  const application = await startApplication(() => 401);
  const { url, secret } = application;
  const tokens = ["o".repeat(32), "n".repeat(40)];
  const peer = await startPeer({ authorize: authorizeByUrl({ url, secret, backendToken: tokens.join(" ") }) });
  for (const ask of tokens.map((token) => caller(peer, token))) {
    expect(await statusOf(ask("PUT", "/documents/plan", "text"))).toBe(200);
    expect(await statusOf(ask("POST", "/revoke", { name: "plan" }))).toBe(200);
    expect(await statusOf(ask("GET", "/documents"))).toBe(200);
  }
  expect(application.requests).toEqual([]);
  for (const token of [undefined, "o".repeat(31), tokens.join(" "), secret])
    expect(await statusOf(caller(peer, token)("GET", "/documents/plan"))).toBe(401);
  for (const backendToken of ["", "short", `${tokens[0]} short`, 7])
    expect(() => authorizeByUrl({ url, secret, backendToken })).toThrow("at least 32 characters");
});

test("[APP15] a revocation outlasts the application's cache, also for a session that opens meanwhile", async () => {
  const { application, peer, read } = await start();
  const [ann, early] = await Promise.all(["ann", "bob"].map((token) => syncedTab(peer, "plan", { token })));
  const timers = vi.spyOn(globalThis, "setTimeout");
  await peer.revoke({ name: "plan" });
  const late = await syncedTab(peer, "plan", { token: "bob" });
  for (const pauseMs of REVOCATION_PAUSES_MS) {
    const findPause = () => timers.mock.calls.findIndex(([wake, ms]) => ms === pauseMs && /#pass/.test(wake));
    await until(() => findPause() >= 0);
    expect([early.closes, late.closes]).toEqual([[], []]);
    if (pauseMs === REVOCATION_PAUSES_MS.at(-1))
      application.answer = (data) => (data.token === "bob" ? 403 : grant(data));
    clearTimeout(timers.mock.results[findPause()].value);
    timers.mock.calls[findPause()][0]();
  }
  await until(() => early.closes[0] === 4401 && late.closes[0] === 4401);
  expect([await read("bob"), ann.closes]).toEqual([403, []]);
});

test("[APP3] the grace period extends cached grants during an outage, and nothing else", async () => {
  const { application, peer, read } = await start((data) => ({ ...grant(data), until: Date.now() + 30_000 }), {
    graceMs: 200_000,
  });
  await Promise.all([read("ann"), read("bob"), read("cy")]);
  advance(31_000);
  application.answer = () => 404;
  expect(await read("ann")).toBe(503);
  application.answer = () => 502;
  expect([await read("ann"), await read("bob"), await read("new")]).toEqual([200, 200, 503]);
  expect(await statusOf(caller(peer, "ann")("GET", "/documents/other"))).toBe(503);

  application.answer = () => 403;
  expect(await read("bob")).toBe(200);
  advance(61_000);
  expect(await read("bob")).toBe(403);
  application.answer = (_data, response) => void response.destroy();
  expect([await read("ann"), await read("bob")]).toEqual([200, 503]);
  advance(140_000);
  expect([await read("ann"), await read("cy")]).toEqual([503, 503]);
});

test("[APP3] a silent application gets at most 100 requests at once, and delays no cached grant", async () => {
  const application = await startApplication(grant);
  const authorize = authorizeByUrl({ url: application.url, secret: application.secret });
  const authorizer = new Authorizer({ authorize, log: () => undefined });
  const problems = new Problems(() => undefined);
  onTestFinished(authorizer.attach({ authorities: defaultAuthorities(), problems }));
  // No timeout may fire, however slow the machine is.
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  onTestFinished(() => vi.useRealTimers());
  vi.spyOn(AbortSignal, "timeout").mockImplementation(() => new AbortController().signal);
  const ask = async (token) => (await authorizer.ask({ headers: {}, url: `/?token=${token}` }, "plan")).granted;
  await ask("ann");
  const [full, release] = [Promise.withResolvers(), Promise.withResolvers()];
  application.answer = (data) => {
    if (application.requests.length === 101) full.resolve();
    return release.promise.then(() => grant(data));
  };
  const sent = vi.spyOn(defaultAuthorities(), "fetch");
  const waiting = Array.from({ length: 130 }, (_, index) => ask(`user${index}`));
  await full.promise;
  expect([await ask("ann"), sent.mock.calls.length]).toEqual([true, 100]);
  release.resolve();
  expect(new Set(await Promise.all(waiting))).toEqual(new Set([true]));
});

describe("[APP4] cookies", () => {
  test("a page from another origin is admitted without its cookies", async () => {
    const answer = (data) => (data.cookie === undefined ? 401 : grant(data));
    const { read } = await start(answer, { allowOrigins: ["*", "https://app.example"] });
    const from = (origin) => read(undefined, { cookie: "id=1", origin });
    expect([await from("https://app.example"), await from("https://other.example")]).toEqual([200, 401]);
  });

  test.each([
    [{}, undefined, true],
    [{ "sec-fetch-site": "same-origin" }, undefined, true],
    [{ "sec-fetch-site": "cross-site" }, undefined, false],
    [{ "sec-fetch-site": "same-site" }, undefined, false],
    [{ origin: "https://sync.example" }, undefined, true],
    [{ origin: "https://sync.example" }, ["*"], true],
    [{ origin: "http://sync.example:3000" }, undefined, true],
    [{ origin: "http://sync.example:3000" }, ["https://app.example"], false],
    [{ origin: "http://sync.example", "x-forwarded-proto": "https" }, undefined, false],
    [{ origin: "https://app.example", "x-forwarded-host": "app.example" }, undefined, true],
    [{ origin: "https://user.sync.example" }, undefined, false],
    [{ origin: "http://localhost:3000" }, undefined, false],
    [{ origin: "http://localhost:3000" }, ["http://localhost:3000"], true],
    [{ origin: "chrome-extension://sync.example" }, undefined, false],
    [{ origin: "null" }, ["null"], false],
  ])("a request with %j and the allowed origins %j uses them: %s", (headers, listed, expected) => {
    expect(mayUseCookies({ headers: { host: "sync.example", ...headers } }, listed)).toBe(expected);
  });
});

test("invalid options are rejected without quoting the URL", () => {
  const secret = `whsec_${"A".repeat(32)}`;
  const url = "http://127.0.0.1/authorize";
  expect(() => authorizeByUrl({ url: "ftp://ann:password@host", secret })).toThrow(/^the authorize hook URL must be/);
  expect(() => authorizeByUrl({ url })).toThrow("needs a secret");
  expect(() => authorizeByUrl({ url, secret, graceMs: "1h" })).toThrow("graceMs");
  expect(() => authorizeByUrl({ url, secret, grace: 1 })).toThrow("grace is not an option");
});
