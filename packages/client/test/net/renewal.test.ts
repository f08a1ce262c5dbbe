/** Tokens that expire while documents, collections and files are in use. */
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { idsOf, startWithDocument } from "@yarrow/core/test/features/files/helpers.ts";
import { startPeer, until } from "@yarrow/core/test/peers.ts";
import { LONG, sweep } from "@yarrow/testing/rounds";
import { collection } from "../../src/collection.ts";
import { addFile, fileUrl, uploads } from "../../src/files.ts";
import { Token, Tokens } from "../../src/net/token.ts";
import { outbox } from "../../src/outbox.ts";
import { EXPIRED_REPEATS } from "../../src/wire/limits.ts";
import { TRANSPORTS, openConnected, startClient, storedText, textOf, useTransport } from "../clients.ts";
import { put, stored } from "../collection/collections.ts";

const HOUR_MS = 3_600_000;
const NAME = "team/note";

const tokenFor = (lifeMs: number, user = "ann", access = "write") => `${user}.${access}.${Date.now() + lifeMs}`;

function authorize({ token }) {
  const [user, access, until] = token.split(".");
  return { user, access, until: Number(until) };
}

/** Ann's session is open with a grant that ends soon. `next` then answers for her token function. */
async function startExpiring(next, options = {}) {
  const first = "ann.write.first";
  let end = Infinity;
  const peer = await startPeer({
    authorize: (asked) => (asked.token === first ? { user: "ann", access: "write", until: end } : authorize(asked)),
    ...options,
  });
  const token = vi.fn<() => unknown>(() => next(first)).mockReturnValueOnce(first);
  const client = startClient({ peers: [peer.url], token });
  const ann = client.open(NAME);
  const bob = await openConnected({ peers: [peer.url], token: tokenFor(HOUR_MS, "bob") }, NAME);
  await until(() => ann.state.connection === "connected");
  for (const { provider } of [ann, bob]) provider.awareness.setLocalState({ isHere: true });
  await until(() => [ann, bob].every(({ provider }) => provider.awareness.getStates().size === 2));
  const gaps = [];
  ann.subscribe(({ connection, error }) => (connection !== "connected" || error) && gaps.push(connection));
  for (const { provider } of [ann, bob])
    provider.awareness.on("change", ({ removed }) => removed.length && gaps.push("presence"));
  const expire = (inMs = 1_500) => ((end = Date.now() + inMs), peer.recheck("ann"));
  return { peer, client, token, ann, bob, gaps, expire, hasEnded: () => Date.now() > end };
}

describe.each(sweep(TRANSPORTS))("a document, over %s", (transport) => {
  useTransport(transport);

  it("[AUT100] stays connected and present while its tokens are renewed", async () => {
    const { peer, token, ann, gaps, expire } = await startExpiring(() => tokenFor(600));
    await expire(600);
    await until(() => (textOf(ann).insert(0, "x"), token.mock.calls.length > 3));
    await ann.saved();
    expect([gaps, await storedText(peer, NAME)]).toEqual([[], textOf(ann).toJSON()]);
  });
});

describe("a document", () => {
  it.for([
    ["without shared connections", { hocuspocus: false }],
    ["with spaces", { spaces: { team: {} } }],
  ])("[AUT100] gets fewer rights on the open connection of a peer %s", LONG, async ([, options]) => {
    const { ann, gaps, expire } = await startExpiring(() => tokenFor(HOUR_MS, "ann", "read"), options);
    await expire();
    await until(() => ann.state.readOnly);
    expect(gaps).toEqual([]);
  });

  it.for([
    ["a new token", "write", /^(ab|ba)$/],
    ["a token that may only read", "read", /^b$/],
  ])("[AUT101] exchanges nothing from the end of its grant until %s", LONG, async ([, access, expected]) => {
    const late = Promise.withResolvers();
    const { peer, token, ann, bob, gaps, expire } = await startExpiring(() => late.promise);
    await expire(100);
    await until(() => token.mock.calls.length === 2);
    textOf(ann).insert(0, "a");
    textOf(bob).insert(0, "b");
    await bob.saved();
    expect([textOf(ann).toJSON(), await storedText(peer, NAME)]).toEqual(["a", "b"]);
    late.resolve(tokenFor(HOUR_MS, "ann", access));
    await until(() => textOf(ann).length === 2 && (ann.state.saved || ann.state.readOnly));
    expect([gaps, await storedText(peer, NAME)]).toEqual([[], expect.stringMatching(expected)]);
  });

  it.for([
    ["returns its cached token", (first) => first, 3],
    ["fails", () => Promise.reject(new Error("login is down")), 3],
    ["hangs", () => new Promise(() => {}), 1],
  ])("[WEB230] is closed only after its grant if the token function %s", LONG, async ([, next, callsMax]) => {
    const { peer, client, token, ann, bob, expire, hasEnded } = await startExpiring(next);
    const others = Array.from({ length: 10 }, (_, index) => client.open(`other-${index}`));
    await until(() => others.every(({ state }) => state.connection === "connected"));
    const closed = Promise.withResolvers();
    for (const document of [ann, ...others])
      document.subscribe(({ error }) => error && closed.resolve([error.code, hasEnded(), token.mock.calls.length - 1]));
    await expire();
    const [code, wasLate, calls] = await closed.promise;
    expect([code, wasLate]).toEqual(["token", true]);
    expect(calls).toBeLessThanOrEqual(callsMax);
    textOf(bob).insert(0, "b");
    await bob.saved();
    expect([textOf(ann).toJSON(), await storedText(peer, NAME)]).toEqual(["", "b"]);
  });

  it("[AUT101] is closed if it sends too much without a grant, and sends that again", LONG, async () => {
    const late = Promise.withResolvers();
    // On a shared connection, the token would overtake the edit.
    const { peer, token, ann, gaps, expire } = await startExpiring(() => late.promise, { hocuspocus: false });
    await expire(100);
    await until(() => token.mock.calls.length === 2);
    textOf(ann).insert(0, "a".repeat(300_000));
    // The token follows the edit, so it would be in time if the edit had been kept.
    late.resolve(tokenFor(HOUR_MS));
    await ann.saved();
    expect(gaps).toContain("connecting");
    expect(await storedText(peer, NAME)).toHaveLength(300_000);
  });

  it("[AUT102] reconnects for another user's token", LONG, async () => {
    const { peer, ann, expire, hasEnded } = await startExpiring(() => tokenFor(HOUR_MS, "cid"));
    const events = [];
    for (const event of ["session-closed", "session-opened"])
      peer.on(event, ({ user }) => events.push([event, user, hasEnded()]));
    await expire();
    await until(() => events.length === 2 && ann.state.connection === "connected");
    expect(events).toEqual([
      ["session-closed", "ann", true],
      ["session-opened", "cid", true],
    ]);
  });
});

describe("the token function", () => {
  async function documents(count: number, answer) {
    const source = vi.fn<(scope) => unknown>(answer);
    const tokens = new Tokens(source);
    const all = Array.from({ length: count }, (_, index) => tokens.forDocument(() => `note-${index}`));
    await Promise.all(all.map((token) => token.get()));
    source.mockClear();
    /** The documents are asked one after the other, as when their grants began at different times. */
    const ask = async (sent: string, round: number) => {
      const answers = [];
      for (const token of all) answers.push(await token.replace(sent, round));
      return answers;
    };
    return { source, tokens, all, ask };
  }

  it("[WEB230] is called once for each round, also at a later expiry of the same token", async () => {
    const { source, ask } = await documents(3, () => "old");
    const calls = [];
    for (const round of [0, 1, 2, 0, 0]) {
      await ask("old", round);
      calls.push(source.mock.calls.length);
    }
    expect(calls).toEqual([1, 2, 3, 4, 5]);
  });

  it("[WEB230] gives one new token to all documents, including those that open later", async () => {
    const { source, tokens, ask } = await documents(3, () => "old");
    source.mockReturnValue("new");
    expect(await ask("old", 0)).toEqual(["new", "new", "new"]);
    expect(await tokens.forDocument(() => "later").get()).toBe("new");
    expect(source).toHaveBeenCalledTimes(1);
  });

  it("[WEB230] that begins to read the name gives no document another's token", async () => {
    const { source, all } = await documents(2, () => "old");
    source.mockImplementation((scope) => Promise.resolve().then(() => scope.name));
    expect(await Promise.all(all.map((token) => token.replace("old", 0)))).toEqual(["note-0", "note-1"]);
    expect(await Promise.all(all.map((token) => token.get()))).toEqual(["note-0", "note-1"]);
  });

  it("[WEB230] that answers after `reconnect` does not bring back the earlier user", async () => {
    const { source, all } = await documents(1, () => "ann 1");
    const [token] = all;
    const late = Promise.withResolvers();
    source.mockReturnValueOnce(late.promise).mockReturnValue("bob");
    const renewal = token.replace("ann 1", 0);
    await until(() => source.mock.calls.length === 1);
    token.renew();
    await token.get();
    late.resolve("ann 2");
    await renewal;
    expect(await token.get()).toBe("bob");
  });
});

describe("requests with an expired token", () => {
  /** Pauses take no time here. The token function gives expired tokens until `stalePauses` of them have passed. */
  async function start(stalePauses: number, fixed?: string) {
    const { peer } = await startWithDocument({ authorize });
    let pauses = 0;
    const pause = vi.spyOn(Token.prototype, "pause").mockImplementation(async () => pauses++);
    onTestFinished(() => pause.mockRestore());
    const token = fixed ?? (() => tokenFor(pauses < stalePauses ? -1 : HOUR_MS));
    return { peer, pause, client: startClient({ peers: [peer.url], token }) };
  }

  const uses = {
    collection: (client) => {
      const pumps = collection(client, "pumps/");
      void pumps.patch("pumps/1", { hours: 1 });
      return pumps.saved();
    },
    outbox: (client) => (addFile(client, "a", new Blob(["scan"])), outbox(client).saved()),
    upload: (client) => (addFile(client, "a", new Blob(["scan"])), uploads(client).saved()),
  };

  it.for(Object.keys(uses))("[WEB231] of the %s wait for a new one", async (use) => {
    const { peer, client } = await start(EXPIRED_REPEATS);
    await uses[use](client);
    if (use === "collection") expect(await stored(peer, "pumps/1")).toEqual({ hours: 1 });
    else expect(await idsOf(peer, "a")).toHaveLength(1);
  });

  it("[WEB231] of a download wait for a new one", async () => {
    const { peer, client } = await start(EXPIRED_REPEATS);
    const other = startClient({ peers: [peer.url], token: tokenFor(HOUR_MS) });
    const id = addFile(other, "a", new Blob(["scan"]));
    await uploads(other).saved();
    expect(await fileUrl(client, "a", id)).toMatch(/^blob:/);
  });

  it.for(Object.keys(uses))(
    "[WEB231] of the %s are refused after that, and at once with a fixed token",
    async (use) => {
      const { peer, pause, client } = await start(Infinity);
      const fixed = startClient({ peers: [peer.url], token: tokenFor(-1) });
      await expect(uses[use](fixed)).rejects.toMatchObject({ code: "denied" });
      expect(pause).not.toHaveBeenCalled();
      await expect(uses[use](client)).rejects.toMatchObject({ code: "denied" });
      expect(pause.mock.calls.length).toBeGreaterThanOrEqual(EXPIRED_REPEATS);
    },
  );

  it("[WEB231] of a refused list do not wait again", async () => {
    const { pause, client } = await start(Infinity);
    const errors = new Set();
    client.list("pumps/", ({ error }) => error && errors.add(error));
    await until(() => errors.size === 2);
    expect(pause).toHaveBeenCalledTimes(EXPIRED_REPEATS);
  });

  it("[WEB231] wait if it expires between the start of a request and one of its writes", async () => {
    let issued = 0;
    const isExpired = ({ prefix }) => prefix === undefined && issued === 1;
    const peer = await startPeer({
      authorize: (asked) => ({ user: "ann", access: "write", until: isExpired(asked) ? 1 : Infinity }),
    });
    await uses.collection(startClient({ peers: [peer.url], token: () => String(++issued) }));
    expect([issued, await stored(peer, "pumps/1")]).toEqual([2, { hours: 1 }]);
  });

  it("[WEB231] wait if it expires during a poll", LONG, async () => {
    const peer = await startPeer({ authorize });
    const first = tokenFor(1_500);
    const end = Number(first.split(".")[2]);
    const token = vi.fn<() => string>(() => (Date.now() < end + 500 ? first : tokenFor(HOUR_MS)));
    const pumps = collection(startClient({ peers: [peer.url], token }), "pumps/");
    const errors = [];
    pumps.subscribe(({ error }) => error && errors.push(error.code));
    await until(() => token.mock.results.some(({ value }) => value !== first));
    await put(peer, "pumps/1", { hours: 1 });
    await until(() => pumps.state.records.length === 1);
    expect(errors).toEqual([]);
  });
});
