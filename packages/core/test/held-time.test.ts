/** A peer in a program's tests that hold the time. */
import { performance } from "node:perf_hooks";
import { expect, it, onTestFinished, vi } from "vitest";
import { sleep } from "../src/base/time/background.ts";
import { startPeer } from "./peers.ts";

it.each(["before", "after"])("[API8] a peer that is opened %s time stands still goes on saving", async (when) => {
  const hold = (): void => void vi.useFakeTimers({ now: new Date("2020-02-02") });
  if (when === "after") hold();
  const peer = await startPeer();
  if (when === "before") hold();
  const note = await peer.open("n");
  note.doc.getText("body").insert(0, "kept");
  await note.saved();
  vi.advanceTimersByTime(3_600_000);
  expect((await peer.show("n"))?.roots["body"]?.value).toBe("kept");
  await peer.close();
});

it("[HOST2] consumers, streams and the query index go on under fake timers", async () => {
  vi.useFakeTimers();
  // Sinon stops this clock too.
  const clock = vi.spyOn(performance, "now").mockReturnValue(0);
  onTestFinished(() => clock.mockRestore());
  const peer = await startPeer();
  const handled = Promise.withResolvers();
  await peer.consume("store", ({ name }) => handled.resolve(name), { debounceMs: 5 });
  async function* source() {
    yield "lemons ";
    await handled.promise;
    yield "and limes";
  }
  const { token } = await peer.write("n", source(), { format: "markdown", append: true });
  expect(await handled.promise).toBe("n");
  expect((await peer.search("limes", { waitFor: token })).total).toBe(1);
  await peer.close();
});

it("[HOST2] advancing fake timers ends a consumer's debounce, and changing the clock does not", async () => {
  vi.useFakeTimers();
  const [peer, hour, names] = [await startPeer(), 3_600_000, []];
  await peer.consume("store", ({ name }) => void names.push(name), { debounceMs: hour, maxWaitMs: hour });
  const waitUntil = async (holds) => {
    while (!holds(peer.status().consumers[0])) await sleep(5);
  };
  await peer.write("skipped", "One", { format: "markdown" });
  await waitUntil(({ waiting }) => waiting === 1);
  vi.advanceTimersByTime(hour);
  await waitUntil(({ waiting, delivered }) => waiting === 0 && delivered === 1);
  await peer.write("waiting", "One", { format: "markdown" });
  await waitUntil(({ waiting }) => waiting === 1);
  vi.useRealTimers();
  vi.spyOn(globalThis.performance, "now").mockReturnValue(1_000 * hour);
  await peer.write("later", "One", { format: "markdown" });
  await waitUntil(({ waiting, delivered }) => waiting + delivered === 3);
  expect(names).toEqual(["skipped"]);
  await peer.close();
});
