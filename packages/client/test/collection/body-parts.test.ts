/** Request bodies that travel in parts. */
import { once } from "node:events";
import { request } from "node:http";
import { json } from "node:stream/consumers";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { BODY_PARTS_IDLE_MS } from "@yarrow/core/src/base/limits.ts";
import { uploads } from "@yarrow/core/src/base/memory/upload-budget.ts";
import { startPeer, until } from "@yarrow/core/test/peers.ts";
import {
  BODY_PART_BYTES,
  BODY_PART_BYTES_MAX,
  BODY_PART_BYTES_MIN,
  PUSH_BYTES_MAX,
} from "../../src/wire/collection-limits.ts";
import { authorize, base64, intercept, loadPumps, put, shown, stateOf, stored } from "./collections.ts";

const TEXT = "0123456789".repeat(BODY_PART_BYTES_MAX / 5);
/** The text in Base64. */
const BODY_BYTES = (TEXT.length * 4) / 3;

describe("a device", () => {
  /** Saves a large record. `route` gets each request that has a share of it, and may change its URL. */
  async function save(peer, route, options = {}) {
    const { pumps } = await loadPumps([peer], options);
    const send = fetch;
    const sizes = [];
    vi.stubGlobal("fetch", (url, init) => {
      if (!url.includes("/documents?") || init.body.length < 100) return send(url, init);
      sizes.push(init.body.length);
      return route({ url, number: sizes.length, size: init.body.length, send: (to = url) => send(to, init) });
    });
    onTestFinished(() => void vi.unstubAllGlobals());
    await pumps.patch("pumps/1", { text: TEXT });
    await pumps.saved();
    expect((await stored(peer, "pumps/1")).text === TEXT).toBe(true);
    return { sizes, sent: sizes.reduce((sum, size) => sum + size) };
  }

  it("[COL720] sends the parts of a write after a document's large message", async () => {
    const peer = await startPeer({ authorize, query: false });
    const { client, pumps } = await loadPumps([peer]);
    const note = client.open("note");
    await until(() => note.state.connection === "connected");
    const frames = vi.spyOn(WebSocket.prototype, "send");
    onTestFinished(() => frames.mockRestore());
    let sentBeforeParts;
    intercept((url, _body, send) => {
      if (url.includes("length=")) sentBeforeParts ??= frames.mock.calls.reduce((sum, [one]) => sum + one.length, 0);
      return send();
    });
    note.doc.getText("text").insert(0, TEXT);
    await pumps.patch("pumps/1", { text: TEXT });
    await Promise.all([note.saved(), pumps.saved()]);
    expect(sentBeforeParts).toBeGreaterThan(TEXT.length);
  });

  it("[COL350] saves a write that outlasts its tokens", async () => {
    // A token lasts for as long as the line takes to carry this much.
    const LIFE_BYTES = 1.2 * BODY_PART_BYTES_MAX;
    let carried = 0;
    const token = vi.fn<() => string>(() => String(carried + LIFE_BYTES));
    const peer = await startPeer({
      authorize: (asked) => ({ user: "ann", access: "write", until: carried > Number(asked.token) ? 1 : Infinity }),
    });
    const send = fetch;
    vi.stubGlobal("fetch", (url, init) => {
      carried += init.body?.length ?? 0;
      return send(url, init);
    });
    await save(peer, (request) => request.send(), { token });
    expect(token.mock.calls.length).toBeGreaterThan(2);
  });

  it.for([
    ["a request", () => Promise.reject(new TypeError("fetch failed"))],
    ["an answer", ({ send }) => send().then(() => Promise.reject(new TypeError("fetch failed")))],
    ["a busy peer", () => Response.json({ error: "busy" }, { status: 503 })],
  ])("[COL350] repeats only one part after losing %s", async ([, fail]) => {
    const peer = await startPeer({ authorize });
    const { sizes, sent } = await save(peer, (request) => (request.number === 3 ? fail(request) : request.send()));
    expect((sent - sizes[2]) / BODY_BYTES).toBeCloseTo(1, 2);
  });

  it.for([
    ["lost", () => Promise.reject(new TypeError("fetch failed"))],
    [
      "cut off",
      () => new Response(new ReadableStream({ pull: (stream) => stream.error(new TypeError("terminated")) })),
    ],
  ])("[COL405] repeats only the last part if the answer is %s", async ([, fail]) => {
    const peer = await startPeer({ authorize });
    const failOnce = vi.fn<(response: Response) => unknown>((response) => response).mockImplementationOnce(fail);
    const { sent } = await save(peer, async ({ send }) => {
      const response = await send();
      return response.status === 200 ? failOnce(response) : response;
    });
    expect(failOnce).toHaveBeenCalledTimes(2);
    expect(sent).toBeLessThan(BODY_BYTES + BODY_PART_BYTES_MAX + 1_000);
  });

  it("[COL402] makes a part smaller that outlasts every token", async () => {
    const peer = await startPeer({ authorize });
    const expire = () => Response.json({ error: "expired", expired: true }, { status: 401 });
    const route = ({ size, send }) => (size > BODY_PART_BYTES_MIN ? expire() : send());
    const { sizes } = await save(peer, route, { token: () => "ann" });
    expect(sizes.some((size) => size > BODY_PART_BYTES_MIN)).toBe(true);
  });

  it("[COL403] resumes a large write although the user patches another record after each failure", async () => {
    const peer = await startPeer({ authorize });
    const { pumps } = await loadPumps([peer]);
    const text = TEXT.slice(0, 2 * BODY_PART_BYTES);
    const offsets = [];
    intercept(async (url, _body, send) => {
      const parameters = new URL(url).searchParams;
      if (!parameters.has("length")) return send();
      offsets.push(Number(parameters.get("offset")));
      if (offsets.length !== 2) return send();
      await pumps.patch("pumps/2", { done: true });
      throw new TypeError("fetch failed");
    });
    await pumps.patch("pumps/1", { text });
    await pumps.saved();
    expect(offsets.slice(0, 3)).toEqual([0, BODY_PART_BYTES_MIN, BODY_PART_BYTES_MIN]);
    await expect.poll(() => stored(peer, "pumps/2")).toEqual({ done: true });
  });

  it.each([
    ["a new record", undefined],
    ["a small record", { note: "old" }],
    ["a large record, whose text it replaces", { text: "x".repeat(TEXT.length), other: TEXT }],
  ])("[COL404] does not get back the large write of %s", async (_, earlier) => {
    const peer = await startPeer({ authorize });
    if (earlier) await put(peer, "pumps/1", earlier);
    const { pumps } = await loadPumps([peer]);
    await until(() => pumps.state.records.length === (earlier ? 1 : 0));
    const answered = [];
    const { promise: written, resolve } = Promise.withResolvers();
    onTestFinished(resolve);
    intercept(async (url, _body, send) => {
      // The list must get the record from the answer to its write.
      if (url.includes("/changes?")) await written;
      const response = await send();
      if (url.includes("/documents?")) answered.push((await response.clone().text()).length);
      return response;
    });
    await pumps.patch("pumps/1", { text: TEXT });
    await pumps.saved();
    expect(Math.max(...answered)).toBeLessThan(1_000);
    expect(JSON.stringify(shown(pumps)[1]).length).toBe(JSON.stringify(await stored(peer, "pumps/1")).length);
    expect(shown(pumps)[1].text === TEXT).toBe(true);
  });

  describe("behind a balancer", () => {
    async function startBalanced() {
      const [peer, other] = await Promise.all([startPeer({ authorize }), startPeer({ authorize })]);
      return { peer, misdirect: (url) => url.replace(new URL(peer.url).port, new URL(other.url).port) };
    }

    it("[COL401] sends the body whole once a part has reached another peer", async () => {
      const { peer, misdirect } = await startBalanced();
      const { sizes } = await save(peer, ({ url, send }) => send(url.includes("upload=") ? misdirect(url) : url));
      expect(sizes).toEqual([BODY_PART_BYTES_MIN, expect.any(Number), expect.closeTo(BODY_BYTES, -3)]);
    });

    it("[COL401] repeats such parts instead if the whole body is too large for the proxy", async () => {
      const { peer, misdirect } = await startBalanced();
      const { sizes } = await save(peer, ({ url, number, send }) => {
        if (!url.includes("length=")) return new Response("<h1>Too large</h1>", { status: 413 });
        return send(number === 2 || number === 5 ? misdirect(url) : url);
      });
      const [, , whole, ...parts] = sizes;
      expect(whole).toBeCloseTo(BODY_BYTES, -3);
      expect(parts.reduce((sum, size) => sum + size) - parts[1]).toBe(whole);
    });
  });

  it("[COL350] starts again if the peer has lost the earlier parts", async () => {
    const peer = await startPeer({ authorize });
    const { sizes, sent } = await save(peer, ({ url, number, send }) =>
      send(number === 2 ? `${url.replace(/(upload=[^&]+)/, "$1x")}` : url),
    );
    expect((sent - sizes[0] - sizes[1]) / BODY_BYTES).toBeCloseTo(1, 2);
  });

  it("[COL350] sends the whole body to a peer that does not know the parameters", async () => {
    const peer = await startPeer({ authorize });
    const { sizes } = await save(peer, ({ url, send }) => send(url.replace("length=", "unknown=")));
    expect(sizes).toEqual([BODY_PART_BYTES_MIN, expect.closeTo(BODY_BYTES, -3)]);
  });
});

describe("a peer", () => {
  const write = { name: "pumps/1", incarnation: 0, base: base64(stateOf({ hours: 1 })) };
  const body = JSON.stringify({ writes: [write] });

  /** Returns a peer that has the first 10 bytes of the body. */
  async function start(options = {}) {
    const peer = await startPeer({ authorize, ...options });
    const send = async (query, text, token = "ann") => {
      const params = new URLSearchParams({ prefix: "pumps/", length: body.length, ...query });
      const headers = { "content-type": "application/json", authorization: `Bearer ${token}` };
      const response = await fetch(`${peer.url.replace("ws", "http")}/documents?${params}`, {
        method: "POST",
        headers,
        body: text,
      });
      return { status: response.status, ...(await response.json()) };
    };
    const bytesBefore = uploads.bytes;
    const { status, upload } = await send({}, body.slice(0, 10));
    expect(status).toBe(202);
    const finish = async (token?) => (await send({ upload, offset: 10 }, body.slice(10), token)).status;
    return { peer, send, upload, finish, heldBytes: () => uploads.bytes - bytesBefore };
  }

  it("[COL351] applies a body once, at its last part, and then frees its memory", async () => {
    const { peer, finish, heldBytes } = await start();
    expect([await stored(peer, "pumps/1"), heldBytes() > 0]).toEqual([undefined, true]);
    expect(await finish()).toBe(200);
    expect([await stored(peer, "pumps/1"), heldBytes()]).toEqual([{ hours: 1 }, 0]);
  });

  it("[COL405] repeats its reply to a complete body, but only for the same user and prefix", async () => {
    const { peer, send, upload, finish } = await start();
    const last = { upload, offset: 10 };
    const reply = await send(last, body.slice(10));
    await peer.delete("pumps/1");
    expect(await send(last, body.slice(10))).toEqual(reply);
    expect(await stored(peer, "pumps/1")).toBeUndefined();
    expect([await finish("ben"), (await send({ ...last, prefix: "other/" }, body.slice(10))).status]).toEqual([
      410, 410,
    ]);
  });

  it("[COL405] keeps a complete body whose request is cut off before its reply", async () => {
    const cut = Promise.withResolvers();
    const line = new AbortController();
    // The write asks for its own name once the body is complete.
    const cutting = async (asked) => {
      if (asked.prefix === undefined && !line.signal.aborted) {
        const closed = once(asked.request.socket, "close");
        line.abort();
        cut.resolve(await closed);
      }
      return authorize(asked);
    };
    const { peer, upload, finish } = await start({ authorize: cutting });
    const params = new URLSearchParams({ prefix: "pumps/", length: body.length, upload, offset: 10 });
    const headers = { "content-type": "application/json", authorization: "Bearer ann" };
    const init = { method: "POST", headers, body: body.slice(10), signal: line.signal };
    await expect(fetch(`${peer.url.replace("ws", "http")}/documents?${params}`, init)).rejects.toThrow("aborted");
    await cut.promise;
    await expect.poll(() => finish()).toBe(200);
    expect(await stored(peer, "pumps/1")).toEqual({ hours: 1 });
  });

  it("[COL351] applies nothing for another user or after the grant's end, and keeps the body for a new token", async () => {
    const ending = (asked) =>
      asked.token === "ending"
        ? { user: "ann", access: "write", until: asked.prefix ? Infinity : 1 }
        : authorize(asked);
    const { peer, finish } = await start({ authorize: ending });
    expect([await finish("ben"), await finish(""), await finish("ending")]).toEqual([410, 401, 401]);
    expect(await stored(peer, "pumps/1")).toBeUndefined();
    expect(await finish()).toBe(200);
  });

  it("[COL402] calls a token expired that ends during a part, even if the hook gives no reason", async () => {
    const ends = vi.fn<() => object | undefined>();
    ends.mockImplementationOnce(() => ({ user: "ann", access: "write", until: Date.now() + 500 }));
    const { peer, upload, finish } = await start({
      authorize: (asked) => (asked.token === "ending" ? ends() : authorize(asked)),
    });
    const params = new URLSearchParams({ prefix: "pumps/", length: body.length, upload, offset: 10 });
    const headers = { "content-type": "application/json", authorization: "Bearer ending" };
    const part = request(`${peer.url.replace("ws", "http")}/documents?${params}`, { method: "POST", headers });
    onTestFinished(() => void part.destroy());
    part.write(body.slice(10, 20));
    const [response] = await once(part, "response");
    expect([response.statusCode, await json(response)]).toMatchObject([401, { expired: true }]);
    expect(await finish()).toBe(200);
  });

  it("[COL351] refuses parts that do not fit, and keeps the body", async () => {
    const { send, upload, finish } = await start();
    expect({
      gap: (await send({ upload, offset: 11 }, body.slice(11))).status,
      otherLength: (await send({ upload, offset: 10, length: 11 }, "x")).status,
      tooLong: (await send({ upload, offset: 10 }, body)).status,
      tooLarge: (await send({ length: PUSH_BYTES_MAX + 1 }, "x")).status,
      unnamed: (await send({ offset: 10 }, "x")).status,
      last: await finish(),
    }).toEqual({ gap: 410, otherLength: 410, tooLong: 400, tooLarge: 413, unnamed: 400, last: 200 });
  });

  it("[COL351] forgets a body that is not continued", async () => {
    const timers = vi.spyOn(globalThis, "setTimeout");
    onTestFinished(() => timers.mockRestore());
    const { finish, heldBytes } = await start();
    const [expire] = timers.mock.calls.findLast(([, delayMs]) => delayMs === BODY_PARTS_IDLE_MS);
    expire();
    await until(() => heldBytes() === 0);
    expect(await finish()).toBe(410);
  });
});
