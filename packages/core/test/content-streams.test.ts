import { request } from "node:http";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import * as Y from "yjs";
import { LONG } from "@yarrow/testing/rounds";
import { STREAMS_MAX } from "../src/features/content/limits.ts";
import { StreamSource } from "../src/features/content/stream-source.ts";
import { startLine, startPeer, until } from "./peers.ts";

const MARKDOWN = { format: "markdown" };
const APPEND = { ...MARKDOWN, append: true };
const PLAN = "# Plan\n\nTO BE WRITTEN\n\nEnd.\n";

/** A source that the test feeds. */
function feed() {
  let controller;
  const state = { isClosed: false };
  const source = new ReadableStream({
    start: (given) => void (controller = given),
    cancel: () => void (state.isClosed = true),
  });
  return Object.assign(state, {
    source,
    send: (piece) => controller.enqueue(piece),
    end: () => controller.close(),
    fail: (error) => controller.error(error),
  });
}

const contentOf = async (peer, name = "plan") => (await peer.read(name, MARKDOWN)).content;
const shows = (peer, text) => until(async () => (await contentOf(peer).catch(() => "")).includes(text));

/** Starts a stream into the plan, and waits until readers see its first piece. */
async function started(peer, options = {}) {
  await peer.write("plan", PLAN, MARKDOWN);
  const model = feed();
  const replacement = { find: "TO BE WRITTEN", replace: model.source };
  const ended = peer.write("plan", replacement, { format: "replace", ...options }).catch((error) => error);
  model.send("First words");
  await shows(peer, "First words");
  return { model, ended };
}

describe("peer.write with an async iterable", () => {
  test("[STRM1] [STRM4] shows text as it arrives, under one client id, and lets other writes through", async () => {
    const peer = await startPeer();
    const { model, ended } = await started(peer, { principal: "bot" });
    const clients = async (name) => Y.parseUpdateMeta((await peer.show(name)).update).to.size;
    await peer.write("untouched", PLAN, MARKDOWN);
    for (const piece of [" **and \ud83d", "\ude00**\n\n- a"]) model.send(piece);
    await shows(peer, "- a");
    expect(await clients("plan")).toBe((await clients("untouched")) + 1);
    await peer.write("plan", { find: "End.", replace: "Done." }, { format: "replace" });
    model.send("\n- b");
    model.end();
    expect(await ended).toEqual({ root: "default", changed: true, token: expect.any(String), others: [] });
    expect(await contentOf(peer)).toBe("# Plan\n\nFirst words **and 😀**\n\n- a\n- b\n\nDone.\n");
    expect(JSON.stringify(await peer.history("plan"))).toContain('"bot"');
  });

  test("[STRM2] appends to rich text and to plain text, and creates the document", async () => {
    const peer = await startPeer();
    for (const piece of ["- a", "- b\n\n[x]: /y\n\n[z][x]"]) await peer.write("plan", piece, APPEND);
    expect(await contentOf(peer)).toBe("- a\n- b\n\n[z](/y)\n");
    for (const piece of ["a\r\n", "b"]) await peer.write("log", piece, { format: "text", append: true });
    expect((await peer.read("log", { format: "text" })).content).toBe("a\nb");
    expect(await peer.write("empty", "", APPEND)).toMatchObject({ changed: true });
    expect(await contentOf(peer, "empty")).toBe("");
  });

  test("[STRM3] keeps what a user types at a cut-off peer into a block that the stream replaces", async () => {
    const [near, far] = await startLine(2);
    const { model, ended } = await started(near);
    await shows(far, "First words");
    await using handle = await far.open("plan");
    await far.pauseLinks(true);
    handle.doc.getXmlFragment("default").get(1).get(0).insert(5, " typed");
    await handle.saved({ copies: 0 });
    model.send("\n---\n");
    model.end();
    await ended;
    await far.pauseLinks(false);
    for (const peer of [near, far]) await shows(peer, "## First typed");
    for (const peer of [near, far]) await until(async () => (await peer.conflicts({ name: "plan" })).length === 0);
    expect(await contentOf(far)).toBe("# Plan\n\n## First typed words\n\nEnd.\n");
  });

  test.each([
    ["throws", ({ model }) => model.fail(new Error("overloaded")), "YARROW_STREAM_STOPPED", /overloaded/],
    ["yields an object", ({ model }) => model.send({ delta: "x" }), "YARROW_CONTENT_INVALID", /strings, not object/],
    ["yields half a character", ({ model }) => model.send("\udc00"), "YARROW_CONTENT_INVALID", /surrogate/],
    ["is too long", ({ model }) => model.send("x".repeat(8 << 20)), "YARROW_UPDATE_TOO_LARGE", /8388608 bytes/],
  ])("[STRM5] keeps the text of a source that %s", async (kind, act, code, message) => {
    const peer = await startPeer();
    const stream = await started(peer);
    stream.model.send("\n\n42");
    await new Promise(setImmediate);
    act(stream);
    const error = await stream.ended;
    expect(error).toMatchObject({ code, message: expect.stringMatching(message) });
    expect(error.message).toContain("the text that had arrived stays");
    expect(stream.model.isClosed).toBe(kind !== "throws");
    expect(await contentOf(peer)).toBe("# Plan\n\nFirst words\n\n42\n\nEnd.\n");
  });

  test.each([
    ["signal aborts", (_peer, controller) => controller.abort(), { name: "AbortError" }],
    ["document is deleted", (peer) => peer.delete("plan"), { code: "YARROW_DOCUMENT_DELETED" }],
    ["document is renamed", (peer) => peer.rename("plan", "next"), { code: "YARROW_DOCUMENT_DELETED" }],
    ["peer closes", (peer) => peer.close(), { code: "YARROW_PEER_CLOSED" }],
  ])("[STRM5] closes a silent source when the %s", async (kind, act, error) => {
    const [peer, controller] = [await startPeer(), new AbortController()];
    const { model, ended } = await started(peer, { signal: controller.signal });
    await act(peer, controller);
    expect(await ended).toMatchObject(error);
    expect(model.isClosed).toBe(true);
    if (kind === "signal aborts") expect(await contentOf(peer)).toContain("First words");
    if (kind.endsWith("renamed")) expect(await contentOf(peer, "next")).toContain("First words");
    if (kind.startsWith("document")) expect((await peer.show("plan")).state).toBe("deleted");
  });

  test("[STRM5] stops a source that sends no text, and leaves the passage", async () => {
    const peer = await startPeer();
    await peer.write("plan", PLAN, MARKDOWN);
    async function* nothing() {
      for (;;) yield "";
    }
    for (const replace of [feed().source, nothing()]) {
      const written = peer.write("plan", { find: "TO BE", replace }, { format: "replace", timeoutMs: 20 });
      await expect(written).rejects.toMatchObject({ code: "YARROW_TIMEOUT", message: /no text for 20 ms$/ });
    }
    expect(await contentOf(peer)).toBe(PLAN);
  });

  test.each([
    [{ ...APPEND, base: "x" }, "YARROW_CONFIG_INVALID"],
    [{ ...APPEND, dryRun: true }, "YARROW_CONFIG_INVALID"],
    [{ ...APPEND, format: "json" }, "YARROW_CONFIG_INVALID"],
    [MARKDOWN, "YARROW_CONFIG_INVALID"],
    [{ ...APPEND, expects: "" }, "YARROW_DOCUMENT_CHANGED"],
    [{ ...APPEND, format: "text" }, "YARROW_CONTENT_INVALID"],
    [{ format: "replace" }, "YARROW_PASSAGE_NOT_FOUND"],
  ])("[STRM5] refuses %j before it reads the source, and closes it", async (options, code) => {
    const [peer, model] = [await startPeer(), feed()];
    await peer.write("plan", PLAN, MARKDOWN);
    model.send("text");
    const content = options.format === "replace" ? { find: "absent", replace: model.source } : model.source;
    await expect(peer.write("plan", content, options)).rejects.toMatchObject({ code });
    expect([model.isClosed, await contentOf(peer)]).toEqual([true, PLAN]);
  });
});

test("[STRM5] refuses one stream more than the limit, until another has ended", async () => {
  const peer = await startPeer();
  const append = ({ source }) => peer.write("log", source, { format: "text", append: true });
  await peer.write("log", "Start.", { format: "text" });
  const [models, extra] = [Array.from({ length: STREAMS_MAX }, feed), feed()];
  const running = models.map(append);
  await expect(append(extra)).rejects.toMatchObject({ code: "YARROW_PEER_BUSY" });
  expect(extra.isClosed).toBe(true);
  expect(await peer.write("other", "Hello", { ...APPEND, principal: "bob" })).toMatchObject({ changed: true });
  models[0].end();
  await running[0];
  expect(await append({ source: " More." })).toMatchObject({ changed: true });
  for (const model of models.slice(1)) model.end();
  await Promise.all(running);
});

test("[STRM5] says that a synchronous generator must be asynchronous", async () => {
  const peer = await startPeer();
  await peer.write("plan", PLAN, MARKDOWN);
  function* model() {
    yield "text";
  }
  const refusal = { code: "YARROW_CONTENT_INVALID", message: expect.stringContaining("must be an async iterable") };
  for (const options of [APPEND, MARKDOWN])
    await expect(peer.write("plan", model(), options)).rejects.toMatchObject(refusal);
  const replacement = { find: "End.", replace: model() };
  await expect(peer.write("plan", replacement, { format: "replace" })).rejects.toMatchObject(refusal);
  expect(await contentOf(peer)).toBe(PLAN);
});

describe("a source on a simulated clock", () => {
  function start() {
    vi.useFakeTimers();
    onTestFinished(() => void vi.useRealTimers());
    const [model, batches] = [feed(), [] as string[]];
    const clock = { setTimeout, clearTimeout, now: () => performance.now() };
    const read = async () => {
      for await (const batch of new StreamSource(
        model.source,
        { bytesMax: 1_000, silenceMs: 120_000 },
        clock,
      ).batches())
        batches.push(batch);
    };
    const send = (piece, waitMs) => (model.send(piece), vi.advanceTimersByTimeAsync(waitMs));
    return { model, batches, send, ended: read().catch((error) => error) };
  }

  test("[STRM1] has a piece after a pause written at once, and the next ones together", async () => {
    const { model, batches, send, ended } = start();
    await send("a", 1);
    expect(batches).toEqual(["a"]);
    for (const piece of "bcde") await send(piece, 20);
    expect(batches).toEqual(["a"]);
    await vi.advanceTimersByTimeAsync(20);
    expect(batches).toEqual(["a", "bcde"]);
    await vi.advanceTimersByTimeAsync(100);
    await send("f", 1);
    expect(batches).toEqual(["a", "bcde", "f"]);
    model.end();
    await ended;
  });

  test("[STRM5] is stopped after an hour, although it keeps sending", async () => {
    const { model, batches, send, ended } = start();
    for (let minute = 0; minute < 60; minute++) await send("x", 59_999);
    expect(model.isClosed).toBe(false);
    await vi.advanceTimersByTimeAsync(60);
    expect(model.isClosed).toBe(true);
    expect(await ended).toMatchObject({ code: "YARROW_TIMEOUT", message: expect.stringContaining("did not end") });
    expect(batches).toHaveLength(60);
  });
});

test("[STRM5] stops a source that never ends and never waits, without blocking the peer", LONG, async () => {
  const peer = await startPeer();
  let [isClosed, turns] = [false, 0];
  async function* endless() {
    try {
      for (;;) yield `${"word ".repeat(2_000)}end\n\n`;
    } finally {
      isClosed = true;
    }
  }
  const timer = setInterval(() => turns++);
  const error = await peer.write("plan", endless(), APPEND).catch((reason) => reason);
  clearInterval(timer);
  expect(error).toMatchObject({ code: "YARROW_UPDATE_TOO_LARGE", message: expect.stringContaining("stays") });
  expect([isClosed, turns > 0]).toEqual([true, true]);
});

describe("POST /stream", () => {
  function post(peer, query) {
    const url = `${peer.url.replace("ws:", "http:")}/stream/plan?${query}`;
    const sent = request(url, { method: "POST", headers: { authorization: "Bearer ann" }, agent: false });
    sent.flushHeaders();
    const answer = new Promise((resolve) => {
      sent.on("error", resolve).on("response", async (response) => {
        resolve({ status: response.statusCode, text: Buffer.concat(await response.toArray()).toString() });
        sent.destroy();
      });
    });
    return { sent, answer };
  }

  async function serve() {
    const grant = { user: "ann", access: "write" };
    const options = {
      listen: "127.0.0.1:0",
      authorize: () => ({ ...grant }),
      userLimits: { sessions: 1 },
    };
    const peer = await startPeer(options);
    await peer.write("plan", PLAN, MARKDOWN);
    return { peer, grant };
  }

  test("[STRM2] [STRM6] decodes a character that is cut, and counts as a session until it ends", async () => {
    const { peer } = await serve();
    const { sent, answer } = post(peer, "find=TO+BE+WRITTEN");
    const bytes = Buffer.from("Sent 😀");
    sent.write(bytes.subarray(0, 7));
    await shows(peer, "Sent");
    expect(await post(peer, "append=true").answer).toMatchObject({ status: 429 });
    sent.end(bytes.subarray(7));
    expect(await answer).toMatchObject({ status: 200 });
    const next = post(peer, "append=true");
    next.sent.end("*More*");
    expect(await next.answer).toMatchObject({ status: 200 });
    expect(await contentOf(peer)).toBe("# Plan\n\nSent 😀\n\nEnd.\n\n*More*\n");
  });

  test("[STRM5] keeps the text when the right is withdrawn, the bytes are invalid or the connection drops", async () => {
    const { peer, grant } = await serve();
    const stays = expect.stringContaining("the text that had arrived stays");
    const start = async (text) => {
      const stream = post(peer, "append=true");
      stream.sent.write(`${text}\n\n7`);
      await shows(peer, text);
      return stream;
    };
    const invalid = await start("One");
    invalid.sent.write(Buffer.of(0xff));
    expect(await invalid.answer).toEqual({ status: 400, text: stays });
    const withdrawn = await start("Two");
    grant.access = "read";
    await peer.recheck();
    expect(await withdrawn.answer).toEqual({ status: 403, text: stays });
    grant.access = "write";
    await peer.recheck();
    (await start("Three")).sent.destroy();
    await shows(peer, "End.\n\nOne\n\n7\n\nTwo\n\n7\n\nThree\n\n7\n");
    for (const query of ["", "find=a&append=true"])
      expect(await post(peer, query).answer).toMatchObject({ status: 400 });
  });
});
