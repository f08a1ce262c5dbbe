/** A transfer whose bytes move is not stalled, however long one frame takes. */
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { connect, createServer } from "node:net";
import { join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { BEATS_PER_STALL } from "../../src/database-transfer/stall.ts";
import { Attempt } from "../../src/links/attempt.ts";
import { ensureKeyFile } from "../../src/members/key-file.ts";
import { withDelays } from "../delays.ts";
import { temporaryFolder } from "../peers.ts";
import { atStage, outcomeOf, startGiver, startReceiver } from "./transfers.ts";

const STALL_MS = 20_000;
/** More than a TLS record, and a sixth of a frame. */
const STEP_BYTES = 20 * 1024;

/** Once it is slowed, the line buffers `bufferBytes` of what the giver sends, and delivers only on `step`. */
async function startLine(giver, bufferBytes) {
  const connected = Promise.withResolvers();
  const server = createServer((near) => {
    const far = connect({ port: Number(new URL(giver.url).port), host: "127.0.0.1", highWaterMark: bufferBytes });
    for (const socket of [near, far]) socket.on("error", () => {}).on("close", () => (near.destroy(), far.destroy()));
    near.pipe(far).pipe(near);
    connected.resolve({ near, far });
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  async function slow() {
    const { near, far } = await connected.promise;
    far.unpipe(near);
    async function step() {
      for (let left = STEP_BYTES; left > 0;) {
        while (far.readableLength === 0) await once(far, "readable");
        const bytes = far.read(Math.min(left, far.readableLength));
        near.write(bytes);
        left -= bytes.length;
      }
    }
    return { step, restore: () => far.pipe(near) };
  }
  return { url: `ws://127.0.0.1:${server.address().port}`, slow };
}

/** Resolves when the giver is sending its database over a slowed line, with the timers held. */
async function startSlowTransfer(fileBytes, bufferBytes) {
  const key = join(temporaryFolder(), "key");
  ensureKeyFile(key);
  const sent = Promise.withResolvers();
  const options = { key, ...withDelays({ transferStallMs: STALL_MS }) };
  const log = ({ message }) => void (message.startsWith("sent a copy") && sent.resolve());
  const giver = await startGiver({ ...options, log });
  await giver.addFile("shop/settings", randomBytes(fileBytes));
  const line = await startLine(giver, bufferBytes);
  const slowed = Promise.withResolvers();
  atStage("file yarrow.db", async (giving) => slowed.resolve({ giving, ...(await line.slow()) }));
  using dials = vi.spyOn(Attempt.prototype, "open");
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  onTestFinished(() => void vi.useRealTimers());
  const receiver = startReceiver([line], options);
  const { giving, step, restore } = await slowed.promise;
  const receiving = dials.mock.settledResults[0].value.response.socket;
  return { receiver, giving, receiving, step, restore, sent: sent.promise };
}

it.each([
  { when: "while the giver's socket is full", fileBytes: 16 * 2 ** 20, bufferBytes: 2 * STEP_BYTES, isSent: false },
  { when: "after the giver has sent its last frame", fileBytes: 2 ** 18, bufferBytes: 2 ** 24, isSent: true },
])("[DBT5] a frame may take longer than the stall timeout $when", LONG, async ({ fileBytes, bufferBytes, isSent }) => {
  const { receiver, giving, receiving, step, restore, sent } = await startSlowTransfer(fileBytes, bufferBytes);
  if (isSent) await sent;
  const closed = once(giving, "close");
  for (let steps = 0; steps < 5; steps++) {
    await Promise.race([Promise.all([once(receiving, "data"), step()]), closed]);
    vi.advanceTimersByTime(STALL_MS / BEATS_PER_STALL);
    await Promise.race([once(giving, "pong"), closed]);
    vi.advanceTimersByTime(STALL_MS / 2);
  }
  vi.useRealTimers();
  restore();
  expect(outcomeOf(await receiver)).toBe("copy");
});

it("[DBT5] the giver closes a connection whose last frames do not move", LONG, async () => {
  const { receiver, giving, receiving, sent } = await startSlowTransfer(2 ** 18, 2 ** 24);
  await sent;
  vi.advanceTimersByTime(STALL_MS);
  expect(giving.readyState).not.toBe(giving.OPEN);
  vi.useRealTimers();
  receiving.destroy();
  expect(outcomeOf(await receiver)).not.toBe("copy");
});
