/** The time limits of a load URL count silence, and not the time that a large answer takes. */
import { EventEmitter, once } from "node:events";
import { createServer } from "node:http";
import { expect, onTestFinished, test, vi } from "vitest";
import * as Y from "yjs";
import { REQUEST_PROGRESS_BYTES } from "../../../src/base/limits.ts";
import { performance } from "../../../src/base/time/performance.ts";
import { loadByUrl } from "../../../src/features/loading/load-by-url.ts";
import { DATABASE_SILENCE_MS, LOAD_TIMEOUT_MS, LOAD_TRICKLE_MS } from "../../../src/features/loading/load-limits.ts";
import { onProgress, reportProgress } from "../../../src/features/loading/load-progress.ts";
import { SilenceWatch } from "../../../src/features/storing/silence-watch.ts";
import { startPeer } from "../../peers.ts";
import { SECRET } from "../consumers/receiver.ts";

const PAUSE_MS = LOAD_TIMEOUT_MS - 1;
const TEXT = "x".repeat(20 * REQUEST_PROGRESS_BYTES);

/** Starts a load with the timers held. `send` lets almost the whole timeout pass, and then delivers the next bytes. */
async function startLoad() {
  const server = createServer();
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => server.close().closeAllConnections());
  const byUrl = loadByUrl({ url: `http://127.0.0.1:${server.address().port}`, secret: SECRET });
  const loader = new EventEmitter();
  let received = -1;
  const load = (question) => {
    onProgress(question.signal, (bytes) => loader.emit("progress", (received = bytes)));
    return byUrl(question);
  };
  const peer = await startPeer({ load, log: () => {} });
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  onTestFinished(() => void vi.useRealTimers());
  const shown = peer.show("page");
  const [, response] = await once(server, "request");
  response.setHeader("content-type", "application/octet-stream");
  const doc = new Y.Doc();
  doc.getText("text").insert(0, TEXT);
  const body = Y.encodeStateAsUpdate(doc);
  let sent = 0;
  async function send(bytes) {
    vi.advanceTimersByTime(PAUSE_MS);
    response.write(body.subarray(sent, sent + bytes));
    sent += bytes;
    for (const wanted = sent; ;) {
      if (received === wanted) return;
      await Promise.race([once(loader, "progress"), shown]);
    }
  }
  function finish() {
    vi.useRealTimers();
    response.end(body.subarray(sent));
  }
  return { peer, shown, send, finish };
}

test("[APP7] an answer that keeps arriving may take longer than any timeout", async () => {
  const { shown, send, finish } = await startLoad();
  for (let ms = 0; ms < 3 * LOAD_TRICKLE_MS; ms += PAUSE_MS) await send(REQUEST_PROGRESS_BYTES / 8);
  finish();
  expect((await shown).roots.text.value).toBe(TEXT);
});

test("[APP7] an answer that stops fails after 30 seconds of silence", async () => {
  const { peer, shown, send } = await startLoad();
  await send(100);
  vi.advanceTimersByTime(LOAD_TIMEOUT_MS);
  await expect(shown).rejects.toThrow("no further byte of the response within 30 s");
  expect(peer.documents()).toEqual([]);
});

test("[APP7] an answer that only trickles fails after five minutes", async () => {
  const { shown, send } = await startLoad();
  for (let ms = 0; ms < LOAD_TRICKLE_MS; ms += PAUSE_MS) await send(1);
  vi.advanceTimersByTime(PAUSE_MS);
  await expect(shown).rejects.toThrow("less than 16384 bytes of the response within 300 s");
});

test("[ROW10] a database is not silent while the bytes of a row arrive", async () => {
  using now = vi.spyOn(performance, "now").mockReturnValue(0);
  const watch = new SilenceWatch();
  const { signal } = new AbortController();
  const answer = Promise.withResolvers();
  const call = watch.observe("load", { name: "page", signal }, () => answer.promise);
  now.mockReturnValue(DATABASE_SILENCE_MS - 1);
  reportProgress(signal, 100);
  now.mockReturnValue(DATABASE_SILENCE_MS + 1);
  expect(watch.isSilent).toBe(false);
  now.mockReturnValue(2 * DATABASE_SILENCE_MS);
  expect(watch.isSilent).toBe(true);
  answer.resolve();
  await call;
});
