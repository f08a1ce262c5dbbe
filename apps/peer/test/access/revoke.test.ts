/** Daemons that check JWTs: revocation at linked, cut-off and restarted ones, and tokens without history. */
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { createApplicationKey } from "@yarrow/core/src/auth/application-key.ts";
import { signJwt, statusOf, syncedTab } from "@yarrow/core/test/integration/application.ts";
import { until } from "@yarrow/core/test/peers.ts";
import { LONG } from "@yarrow/testing/rounds";
import { LAYOUTS, duringPartition, startSite, userOf } from "../helpers/application-server.ts";
import { Workbench, run } from "../helpers/command.ts";
import { routesThatReveal } from "../helpers/deleted-word.ts";
import { soon } from "../helpers/spaces-daemon.ts";

const key = createApplicationKey();
const SELECTORS = ["user", "name", "prefix"];

const sign = (user, claims) => signJwt(key, user, { docs: { "*": "manage" }, ...claims });

/** Four sessions that no other test uses, the flags that revoke some of them, and which those are. */
async function scene(title, by) {
  const [ann, bob, team] = [`ann-${title}-${by}`, `bob-${title}-${by}`, `wiki/${title}-${by}`];
  const pairs = [
    [ann, `${team}/a`],
    [bob, `${team}/a`],
    [bob, `${team}/b`],
    [ann, `${team}-other`],
  ];
  const [value, revoked] = {
    user: [ann, [true, false, false, true]],
    name: [`${team}/a`, [true, true, false, false]],
    prefix: [`${team}/`, [true, true, true, false]],
  }[by];
  const sessions = await Promise.all(pairs.map(async ([user, name]) => ({ user, name, token: await sign(user) })));
  return { flags: [`--${by}`, value], sessions, revoked };
}

const open = (site, sessions) => Promise.all(sessions.map(({ name, token }) => syncedTab(site, name, { token })));
const isRefused = async (site, { name, token }) =>
  (await statusOf(userOf(site, token)("GET", `/documents/${name}`))) === 401;
const refusals = (site, sessions) => Promise.all(sessions.map((session) => isRefused(site, session)));

/** The other sessions must still deliver edits, on the connections that they had. */
async function expectClosed(site, tabs, { sessions, revoked }) {
  await until(() => tabs.every(({ closes }, index) => !revoked[index] || closes[0] === 4501));
  expect(await refusals(site, sessions)).toEqual(revoked);
  for (const [index, { name, token }] of sessions.entries()) {
    if (revoked[index]) continue;
    const word = crypto.randomUUID();
    tabs[index].text.insert(0, word);
    await soon(async () => (await userOf(site, token)("GET", `/documents/${name}`)).text()).toContain(word);
    expect(tabs[index].closes).toEqual([]);
  }
}

describe.each(LAYOUTS)("two daemons $layout", LONG, ({ hasSpaces }) => {
  let bench, a, b;
  const start = (name, peer) => startSite(bench, name, { hasSpaces, peer, auth: key.publicKey, authors: true });
  beforeAll(async () => {
    bench = new Workbench();
    a = await start("a");
    b = await start("b", a);
  });
  afterAll(() => bench.clean());

  test.each(SELECTORS)("[APP10] revoking by %s closes only the matching sessions at both", async (by) => {
    const given = await scene("linked", by);
    const [here, there] = await Promise.all([open(a, given.sessions), open(b, given.sessions)]);
    await a.yarrow("revoke", ...given.flags);
    await expectClosed(a, here, given);
    await expectClosed(b, there, given);
    const [{ user, name }] = given.sessions;
    there[0].text.insert(0, "typed while locked out");
    there[0].provider.params.token = await sign(user, { iat: Date.now() / 1_000 });
    const returned = await syncedTab(a, name, there[0].provider.params);
    await soon(() => returned.text.toJSON()).toContain("typed while locked out");
  });

  test.each(SELECTORS)("[APP10] revoking by %s reaches a cut-off daemon later, whose edits remain", async (by) => {
    const given = await scene("cut-off", by);
    const tabs = await open(b, given.sessions);
    await duringPartition(b, a, async () => {
      await a.yarrow("revoke", ...given.flags);
      tabs[0].text.insert(0, "typed meanwhile");
      await soon(() => tabs[1].text.toJSON()).toBe("typed meanwhile");
      expect(tabs.flatMap(({ closes }) => closes)).toEqual([]);
    });
    await expectClosed(b, tabs, given);
    expect(await a.text(given.sessions[0].name)).toContain("typed meanwhile");
  });

  test("[APP10] a daemon learns of revocations that it missed, and remembers them after a crash", async () => {
    const scenes = await Promise.all(SELECTORS.map((by) => scene("restarted", by)));
    await b.running.end();
    const tokens = [];
    for (const { flags } of scenes) tokens.push((await a.json("revoke", ...flags)).token);
    b = await start("b", a);
    const admin = userOf(b, await sign("admin", { iat: Date.now() / 1_000 }));
    for (const token of tokens) await soon(() => statusOf(admin("POST", `/wait?token=${token}`))).toBe(200);
    for (const { sessions, revoked } of scenes) expect(await refusals(b, sessions)).toEqual(revoked);

    await a.control("POST /links/pause");
    await b.running.end("SIGKILL");
    b = await start("b", a);
    const remembered = await Promise.all(scenes.map(({ sessions }) => refusals(b, sessions)));
    await a.control("POST /links/resume");
    expect(remembered).toEqual(scenes.map(({ revoked }) => revoked));
  });

  test("[APP6] with history: false in the token, no route returns a deleted word", async () => {
    // A revocation of any document in the prefix would keep older tokens from following it.
    const iat = Date.now() / 1_000;
    const [owner, guest] = await Promise.all([sign("owner", { iat }), sign("guest", { iat, history: false })]);
    expect(await routesThatReveal(a, owner, guest)).toEqual([]);
  });
});

test("[APP10] yarrow revoke fails if a space is away, and says where it has revoked", LONG, async () => {
  const bench = new Workbench();
  try {
    const site = await startSite(bench, "a", { spaces: { wiki: {}, shop: "away" }, auth: key.publicKey });
    const { code, stdout, stderr } = await run(["revoke", "--user", "ann", "--data", site.data]);
    expect([code, stdout, stderr]).toEqual([1, "", expect.stringMatching(/not done in shop .*; done in wiki/)]);
    expect(await isRefused(site, { name: "wiki/page", token: await sign("ann") })).toBe(true);
  } finally {
    await bench.clean();
  }
});
