/** What sessions and requests receive between a revocation and the next answer of `authorize`. */
import { setImmediate } from "node:timers/promises";
import { HocuspocusProvider } from "@hocuspocus/provider";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import * as Y from "yjs";
import { TRANSPORTS, startClient, useTransport } from "@yarrow/client/test/clients.ts";
import { SESSION_BUFFER_BYTES_MAX } from "../../../src/base/limits.ts";
import { includes } from "../../../src/http/rights.ts";
import { ROUTES } from "../../../src/http/route-list.ts";
import { caller, openTab, syncedTab } from "../../integration/application.ts";
import { settle, startPeer, until } from "../../peers.ts";
import { ProviderSocket } from "../../provider-socket.ts";
import { slowDisk } from "../../store/slow-disk.ts";

const NAME = "team/plan";

/** A peer whose `authorize` stops answering for a revoked user until the test lets it. */
async function startTeam(options = {}) {
  const held = new Map();
  const authorize = async ({ token: user }) => {
    held.get(user)?.asked.resolve();
    const access = await (held.get(user)?.answer.promise ?? "manage");
    return access && { user, access };
  };
  const peer = await startPeer({ authorize, ...options });
  const write = (text) => peer.write(NAME, text, { format: "text", root: "text", overwrite: true });
  /** Resolves when `authorize` is asked again, to a function that gives its answer. */
  const revoke = async (user) => {
    const question = { asked: Promise.withResolvers(), answer: Promise.withResolvers() };
    held.set(user, question);
    const applied = peer.revoke({ user });
    await question.asked.promise;
    return (access) => {
      question.answer.resolve(access);
      return applied;
    };
  };
  await write("before");
  return { peer, write, revoke };
}

function openStock(peer, token) {
  const { text, closes } = openTab(peer, NAME, { token });
  return { text, wasClosed: () => closes.length > 0 };
}

function openHocuspocus(peer, token) {
  const document = new Y.Doc();
  const onClose = vi.fn<() => void>();
  const provider = new HocuspocusProvider({
    WebSocketPolyfill: ProviderSocket,
    url: peer.url,
    name: NAME,
    token,
    document,
    onClose,
  });
  onTestFinished(() => provider.destroy());
  return { provider, text: document.getText("text"), wasClosed: () => onClose.mock.calls.length > 0 };
}

function openClient(peer, token) {
  const note = startClient({ peers: [peer.url], token: () => token }).open(NAME);
  return { text: note.doc.getText("text"), wasClosed: () => note.state.connection !== "connected" };
}

const shows = (reader, text) => until(() => reader.text.toString() === text);

async function checkSessions(open, options) {
  const { peer, write, revoke } = await startTeam(options);
  const [removed, kept, other] = ["removed", "kept", "other"].map((user) => open(peer, user));
  for (const reader of [removed, kept, other]) await shows(reader, "before");
  const answerRemoved = await revoke("removed");
  const answerKept = await revoke("kept");
  await write("after");
  await shows(other, "after");
  await Promise.all([answerRemoved(undefined), answerKept("write")]);
  await until(removed.wasClosed);
  await shows(kept, "after");
  expect(removed.text.toString()).toBe("before");
  expect(kept.wasClosed()).toBe(false);
}

describe("[REV2] a matching session gets later writes only once it is allowed again", () => {
  test("with y-websocket", () => checkSessions(openStock));
  test("with Hocuspocus", () => checkSessions(openHocuspocus));
  test("in a space", () => checkSessions(openStock, { spaces: { team: {} } }));

  describe.each(TRANSPORTS)("with the client over %s", (transport) => {
    useTransport(transport);
    test("on a shared connection", () => checkSessions(openClient));
  });

  test("which a new token can do", async () => {
    const { peer, write, revoke } = await startTeam();
    let token = "old";
    const reader = openHocuspocus(peer, () => token);
    await shows(reader, "before");
    const answer = await revoke("old");
    await write("after");
    token = "new";
    await reader.provider.sendToken();
    await shows(reader, "after");
    await answer(undefined);
    expect(reader.wasClosed()).toBe(false);
  });

  test.each([
    [undefined, 4401],
    ["write", 4404],
  ])("after a deletion, the answer %s closes it with %i", async (access, code) => {
    const { peer, revoke } = await startTeam();
    const tab = await syncedTab(peer, NAME, { token: "ann" });
    const other = await syncedTab(peer, NAME, { token: "bob" });
    const answer = await revoke("ann");
    await peer.delete(NAME);
    await until(() => other.closes.length > 0);
    await answer(access);
    await expect.poll(() => tab.closes[0]).toBe(code);
  });

  test("and reconnects if its frames do not fit", async () => {
    const { peer, write, revoke } = await startTeam();
    const reader = openHocuspocus(peer, "ann");
    await shows(reader, "before");
    const answer = await revoke("ann");
    await write("after");
    peer.broadcastStateless(NAME, "x".repeat(SESSION_BUFFER_BYTES_MAX), { local: true });
    await until(reader.wasClosed);
    expect(reader.text.toString()).toBe("before");
    await answer("write");
    await shows(reader, "after");
  });

  test("also while the revocation waits for the disk", async () => {
    const disk = slowDisk();
    const { peer, revoke } = await startTeam();
    await syncedTab(peer, NAME, { token: "ann" });
    await settle(peer);
    disk.stall();
    const answer = await revoke("ann");
    expect(disk.stalled).not.toEqual([]);
    disk.release();
    await answer(undefined);
  });
});

/** The input that a request needs to reach its handler, whose result may be an error. */
const INPUTS = {
  "POST /query": { body: { sql: "select 1" } },
  "POST /wait": { query: "token=none" },
  "GET /changes": { query: "waitMs=0" },
  "POST /changes": { body: { where: {} } },
  "POST /documents": { body: { writes: [] } },
  "POST /records/find": { body: {} },
  "POST /records/keys": { body: { names: [] } },
  "POST /records": { body: { records: [] } },
  "GET /search": { query: "q=secret" },
  "POST /documents/{name}": { body: Uint8Array.of(0, 0), type: "application/octet-stream" },
  "PUT /documents/{name}": { query: "root=text&dryRun=true", body: "mine" },
  "PATCH /documents/{name}": { query: "root=fields", body: { done: true } },
  "POST /copy/{name}": { query: "to=team/copy" },
  "POST /rename/{name}": { query: "to=team/renamed" },
  "POST /import/{name}": { body: { incarnation: 1 } },
  "PUT /import/{name}": { query: "root=page", body: "mine", type: "text/markdown" },
  "POST /stream/{name}": { query: "root=text&append=true", body: "mine" },
  "POST /versions/{name}": { body: { label: "draft" } },
  "DELETE /versions/{name}": { query: "version=none" },
  "POST /conflicts/{name}": { query: "conflict=none" },
  "DELETE /conflicts": { query: "field=none" },
  "DELETE /conflicts/{name}": { query: "conflict=none" },
  "POST /files/{name}": { body: "bytes" },
  "DELETE /files/{name}": { query: "file=none" },
  "HEAD /uploads/{name}": { query: "upload=none" },
  "PATCH /uploads/{name}": { query: "upload=none", body: "bytes", type: "application/offset+octet-stream" },
  "DELETE /uploads/{name}": { query: "upload=none" },
};

/** These handlers wait for `authorize` themselves. */
const ASKS_AGAIN = new Set(["POST /copy/{name}", "POST /rename/{name}", "POST /stream/{name}", "POST /files/{name}"]);

/**
 * Sends a request. Just before its handler runs, the user is revoked and the team writes. `authorize` answers with
 * `access` only after the handler has produced its result, its error or its first line.
 */
async function revokeDuring({ peer, write, revoke }, key, access, headers = {}) {
  const user = crypto.randomUUID();
  const route = ROUTES[key];
  const handle = route.handle.bind(route);
  const held = async (produce) => {
    const answer = await revoke(user);
    await write(`secret ${user}`);
    const produced = Promise.try(produce);
    void Promise.allSettled(ASKS_AGAIN.has(key) ? [] : [produced])
      .then(() => setImmediate())
      .then(() => answer(access));
    return produced;
  };
  async function* heldLines(context) {
    const lines = handle(context)[Symbol.asyncIterator]();
    yield (await held(() => lines.next())).value;
    await lines.return();
  }
  const spy = vi.spyOn(route, "handle");
  spy.mockImplementation(route.kind === "lines" ? heldLines : (context) => held(() => handle(context)));
  const [method, path] = key.replace("{name}", NAME).split(" ");
  const { query = "", body, type } = INPUTS[key] ?? {};
  const response = await caller(peer, user, { "tus-resumable": "1.0.0", ...headers })(
    method,
    `${path}?${query}`,
    body,
    type,
  );
  const text = await response.text();
  expect(spy, `${key} needs an entry in INPUTS: ${text}`).toHaveBeenCalledOnce();
  spy.mockRestore();
  return { status: response.status, text };
}

describe("[REV3] a matching request", () => {
  test("gets only a refusal from every route that users can call", async () => {
    const team = await startTeam();
    for (const [key, { right, kind, isForOperators }] of Object.entries(ROUTES)) {
      if (isForOperators || !includes("manage", right) || key === "POST /revoke") continue;
      for (const accept of kind === "long" ? ["*/*", "application/x-ndjson"] : ["*/*"]) {
        const { status, text } = await revokeDuring(team, key, undefined, { accept });
        expect(status, key).toBe(401);
        expect(text, key).not.toContain("secret");
      }
    }
  });

  test("gets its result if the user may still read", async () => {
    const team = await startTeam();
    expect((await revokeDuring(team, "GET /documents/{name}", "read")).text).toContain("secret");
    expect((await revokeDuring(team, "PATCH /documents/{name}", "read")).status).toBe(200);
  });

  test("is told that its write may have been stored", async () => {
    const { text } = await revokeDuring(await startTeam(), "PATCH /documents/{name}", undefined);
    expect(JSON.parse(text).hint).toContain("may have been stored");
  });
});
