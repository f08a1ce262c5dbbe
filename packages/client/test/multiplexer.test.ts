/** How the two ends of a shared connection size their batches, and when they acknowledge. */
import { beforeEach, expect, it, vi } from "vitest";
import { FRAGMENT_BYTES, HEADER_BYTES, MESSAGE, Multiplexer, WINDOW_BYTES } from "../src/wire/multiplexer.ts";

beforeEach(() => void vi.useFakeTimers({ toFake: ["performance"] }));

const ignore = () => {};

/** `download` sends a message over a line without delay, and returns the sizes of the batches in each direction. */
function connectEnds(isPaced: boolean) {
  const travelling = { down: [], up: [] };
  const peer = new Multiplexer((batch) => travelling.down.push(batch), ignore);
  peer.peer = { windows: 1 };
  const client = new Multiplexer((batch) => travelling.up.push(batch), ignore);
  peer.isPaced = client.isPaced = isPaced;
  return async function download(bytes: number, bytesPerMs: number) {
    const sizes = { down: [], up: [], inTransitMax: 0 };
    peer.send(1, MESSAGE, new Uint8Array(bytes));
    await Promise.resolve();
    while (travelling.down.length > 0) {
      const inTransit = travelling.down.reduce((sum, { length }) => sum + length, 0);
      sizes.inTransitMax = Math.max(sizes.inTransitMax, inTransit);
      const batch = travelling.down.shift();
      sizes.down.push(batch.length);
      vi.advanceTimersByTime(batch.length / bytesPerMs);
      client.receive(batch);
      for (const answer of travelling.up.splice(0)) {
        sizes.up.push(answer.length);
        peer.receive(answer);
      }
      await Promise.resolve();
    }
    return sizes;
  };
}

it.for([true, false])(
  "[LINE341] a fast line needs fewer batches than it has full fragments (paced: %s)",
  async (isPaced) => {
    const { down, up, inTransitMax } = await connectEnds(isPaced)(10_000_000, 100_000);
    const fragments = 10_000_000 / FRAGMENT_BYTES;
    expect(down.length).toBeLessThan(0.75 * fragments);
    expect(up.length).toBeLessThan(0.75 * fragments);
    expect(inTransitMax).toBeLessThan(1.3 * WINDOW_BYTES);
  },
);

it("[LINE341] a line that has become slow during a pause gets small batches, and few at a time", async () => {
  const download = connectEnds(true);
  await download(1_000_000, 100_000);
  vi.advanceTimersByTime(60_000);
  const { down, inTransitMax } = await download(200_000, 8);
  expect(Math.max(...down)).toBeLessThan(8_000);
  expect(inTransitMax).toBeLessThan(3 * 8_000);
});

it("[LINE341] typing adds no frame, and is acknowledged once in 64 KiB", async () => {
  const download = connectEnds(true);
  const batches = [];
  for (let count = 0; count < 1_000; count++) {
    vi.advanceTimersByTime(100);
    const { down, up } = await download(100, 8);
    batches.push(...down, ...up);
  }
  expect(batches.filter((size) => size !== HEADER_BYTES + 100)).toEqual([HEADER_BYTES]);
  expect(batches).toHaveLength(1_001);
});

it("[LINE720] a channel that closes sends its last edits at once, and leaves another one's large message paced", async () => {
  const sent = { 1: 0, 2: 0 };
  const client = new Multiplexer(ignore, ignore, (channel, _kind, payload) => (sent[channel] += payload.length));
  client.isPaced = true;
  client.send(1, MESSAGE, new Uint8Array(WINDOW_BYTES));
  await Promise.resolve();
  client.send(2, MESSAGE, new Uint8Array(10_000));
  client.close(2);
  expect(sent[2]).toBe(10_000);
  expect(sent[1]).toBeLessThan(WINDOW_BYTES / 4);
});
