/** The memory of streams. */
import { PassThrough } from "node:stream";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import * as Y from "yjs";
import { STREAM_LOAD_BYTES } from "../../../src/features/content/limits.ts";
import { StreamBudget, streamBudget } from "../../../src/features/content/stream-budget.ts";
import { errorBody } from "../../../src/http/error-reply.ts";
import { startPeer, until } from "../../peers.ts";

const MARKDOWN = { format: "markdown" };
const APPEND = { ...MARKDOWN, append: true };
const [BUSY, TOO_LARGE] = [{ code: "YARROW_PEER_BUSY" }, { code: "YARROW_UPDATE_TOO_LARGE" }];
const paragraphs = (count) => "Again.\n\n".repeat(count);

function started(budget, user, bytes) {
  const lease = budget.lease(user);
  lease.resize(bytes);
  lease.start();
  return lease;
}

describe("the budget", () => {
  it("[STRM7] leaves space for a user's running streams to grow, and for other users", () => {
    const budget = new StreamBudget(1_000);
    const [first] = [started(budget, "ann", 250), started(budget, "ann", 250)];
    expect(() => started(budget, "ann", 1)).toThrow(expect.objectContaining(BUSY));
    first.resize(500);
    expect(() => first.resize(501)).toThrow(expect.objectContaining(BUSY));
    expect(() => first.resize(751)).toThrow(expect.objectContaining(TOO_LARGE));
    started(budget, "bob", 187);
    expect(() => started(budget, "eve", 48)).toThrow(expect.objectContaining(BUSY));
    started(budget, "eve", 47);
  });

  it("[STRM7] takes back the memory of finished streams, the oldest first and only as needed", () => {
    const [budget, evicted] = [new StreamBudget(1_000), []];
    for (const id of [1, 2, 3, 4]) started(budget, "ann", 200).finish(() => evicted.push(id));
    expect(evicted).toEqual([1, 2]);
  });
});

describe("a peer whose streams share 8 MiB", () => {
  function startSmallPeer() {
    const small = new StreamBudget(8 * 2 ** 20);
    const spies = [
      vi.spyOn(streamBudget, "lease").mockImplementation((user) => small.lease(user)),
      vi.spyOn(streamBudget, "parseBytesMax", "get").mockReturnValue(small.parseBytesMax),
    ];
    onTestFinished(() => spies.forEach((spy) => spy.mockRestore()));
    return startPeer();
  }

  /** Resolves when the stream has written its first word. */
  async function begin(peer, principal) {
    const [source, before] = [new PassThrough({ encoding: "utf8" }), peer.documents()[0]?.fingerprint];
    const ended = peer.write("plan", source, { ...APPEND, principal }).catch((error) => error);
    source.write("Begun");
    await until(() => peer.documents()[0]?.fingerprint !== before);
    return { source, ended };
  }

  it("[STRM7] refuses a user's further copies of a long document, but not those of another user", async () => {
    const peer = await startSmallPeer();
    await peer.write("plan", paragraphs(1_200), MARKDOWN);
    const append = (principal) => peer.write("plan", "More.", { ...APPEND, principal });
    const { source, ended } = await begin(peer, "ann");
    const shown = await append("ann").catch((error) => errorBody(error, true));
    expect(shown).toMatchObject({ ...BUSY, error: expect.stringContaining("this user's share") });
    expect(await append("bob")).toMatchObject({ changed: true });
    source.end();
    expect(await ended).toMatchObject({ changed: true });
    expect(await append("ann")).toMatchObject({ changed: true });
  });

  it("[STRM7] charges a copy that was loaded in parts while its stream waits for the first word", async () => {
    const peer = await startPeer();
    const doc = new Y.Doc();
    doc.getText("long").insert(0, "x".repeat(2 * STREAM_LOAD_BYTES));
    doc.getArray("rows").push(Array.from({ length: 5_000 }, () => new Y.Text("row")));
    await peer.importUpdate("plan", Y.encodeStateAsUpdate(doc));
    const lease = new StreamBudget(64 * 2 ** 20).lease("ann");
    const resize = vi.spyOn(lease, "resize");
    const spy = vi.spyOn(streamBudget, "lease").mockReturnValue(lease);
    onTestFinished(() => spy.mockRestore());
    let whileWaiting;
    async function* model() {
      [whileWaiting] = resize.mock.lastCall;
      yield "Begun";
    }
    await peer.write("plan", model(), { ...APPEND, root: "default" });
    const [atEnd] = resize.mock.lastCall;
    expect(whileWaiting / atEnd).toBeCloseTo(1, 1);
  });

  it("[STRM7] does not invite a retry of a stream that outgrows its share", async () => {
    const peer = await startSmallPeer();
    const { source, ended } = await begin(peer, "ann");
    started(streamBudget, "bob", 5.5 * 2 ** 20);
    source.end(paragraphs(1_500));
    expect(await ended).toMatchObject({ ...TOO_LARGE, message: expect.stringMatching(/share.*stays/) });
  });

  it("[STRM7] stops a stream whose document grows through another write, and refuses the next", async () => {
    const peer = await startSmallPeer();
    const { source, ended } = await begin(peer, "ann");
    await peer.write("plan", { rows: Array.from({ length: 100_000 }, () => ({})) }, { format: "json", root: "data" });
    expect([await ended, source.destroyed]).toMatchObject([TOO_LARGE, true]);
    await expect(peer.write("plan", "More.", APPEND)).rejects.toMatchObject(TOO_LARGE);
    expect((await peer.read("plan", MARKDOWN)).content).toBe("Begun\n");
  });

  it.each([
    ["many blocks", paragraphs(5_000), /that one stream may use.*had arrived stays/],
    ["a table of omitted cells", `${"|a".repeat(200)}\n${"|-".repeat(200)}\n${"|a\n".repeat(200)}`, /^parsing/],
  ])("[STRM7] stops a stream of %s, and gets its memory back", async (_what, text, message) => {
    const peer = await startSmallPeer();
    const refusal = { ...TOO_LARGE, message: expect.stringMatching(message) };
    await expect(peer.write("plan", text, { ...APPEND, check: false })).rejects.toMatchObject(refusal);
    expect(await peer.write("other", paragraphs(500), APPEND)).toMatchObject({ changed: true });
  });
});
