/** Selections that are behind the end of the log, on a peer under load. */
import { encodeNameFilter } from "@yarrow/client/wire";
import { congruential } from "@yarrow/testing/random";
import { seeds } from "@yarrow/testing/rounds";
import { afterEach, expect, it, vi } from "vitest";
import { performance } from "../../../src/base/time/performance.ts";
import { Turns } from "../../../src/documents/feed/turns.ts";
import { Selection } from "../../../src/features/collections/pull/selection.ts";
import { ServedRecords } from "../../../src/features/collections/served-records.ts";
import { list, namesOf, numbered, recordsOf } from "../records/requests.ts";
import { until } from "../../peers.ts";
import { startWithDevices, stopQueue } from "./devices.ts";

const held = encodeNameFilter([]);

afterEach(() => vi.restoreAllMocks());

/** A poll waits for its backlog until the test opens the queue. */
async function startBehind(rows) {
  const started = await startWithDevices();
  const since = await started.now();
  await started.peer.writeRecords(numbered("a/", rows));
  vi.spyOn(Turns.prototype, "isOver", "get").mockReturnValue(true);
  const waiting = (count) => until(() => started.peer.counters().devicesWaiting === count);
  return { ...started, ...stopQueue({ isLoaded: true }), since, waiting };
}

it.each([0, 60_000])("[DEV3] selections share their backlog, and what follows it: waitMs %i", async (waitMs) => {
  const { peer, pull, since, open, waiting } = await startBehind(300);
  const examine = vi.spyOn(Selection.prototype, "examine");
  const wanted = numbered("a/", 300).slice(-40);
  const devices = wanted.map(({ value: { n } }) => pull({ since, where: { n }, held }, { waitMs, user: `u${n}` }));
  await waiting(40);
  await peer.writeRecords(numbered("a/later/", 200));
  open();
  const answers = await Promise.all(devices.map(({ answer }) => answer));
  expect(answers.map(({ names }) => names)).toEqual(wanted.map(({ name }) => [name]));
  // Each has been told only its own record.
  expect(examine).toHaveBeenCalledTimes(40);
});

it("[DEV3] selections at different cursors come to share one scan", async () => {
  const { peer, pull, now } = await startWithDevices();
  const cursors = [];
  for (let part = 0; part < 8; part++) {
    cursors.unshift(await now());
    await peer.writeRecords(numbered(`a/${part}/`, 10));
  }
  await peer.writeRecords(numbered("a/import/", 400));
  vi.spyOn(Turns.prototype, "isOver", "get").mockReturnValue(true);
  const { open } = stopQueue();
  const devices = [];
  // Each is behind all earlier ones, and so starts a scan.
  for (const since of cursors) {
    devices.push(pull({ since, where: { n: 399 }, held }));
    await until(() => peer.counters().devicesWaiting === devices.length);
  }
  const lookups = vi.spyOn(ServedRecords.prototype, "get");
  open();
  for (const { answer } of devices) expect((await answer).names).toEqual(["a/import/0399"]);
  expect(lookups.mock.calls.length).toBeLessThan(2 * 480);
});

it("[DEV3] a selection with an old cursor holds up no other", async () => {
  const { peer, pull, now } = await startWithDevices();
  const old = await now();
  await peer.writeRecords(numbered("a/", 600));
  const recent = await now();
  await peer.writeRecords(recordsOf({ "a/new": { n: -1 } }));
  const { get } = ServedRecords.prototype;
  const reads = vi.spyOn(ServedRecords.prototype, "get").mockImplementation(function (name, ...rest) {
    return name === "a/0000" ? new Promise(() => {}) : get.call(this, name, ...rest);
  });
  pull({ since: old, where: { n: -1 }, held });
  await until(() => reads.mock.calls.length > 0);
  expect((await pull({ since: recent, where: { n: -1 }, held }).answer).names).toEqual(["a/new"]);
});

it("[DEV2] a poll whose time ends in its backlog skips nothing, and does not claim to be complete", async () => {
  const { pull, since, open } = await startBehind(10);
  const body = { where: { n: 5 }, held };
  const first = await pull({ since, ...body }, { waitMs: 20 }).answer;
  expect(first).toMatchObject({ status: 200, names: [] });
  expect(first.completeMs).toBeUndefined();
  open();
  expect((await pull({ since: [first.cursor], ...body }).answer).names).toEqual(["a/0005"]);
});

it("[DEV4] a selection that throws in a shared pass fails only its own device", async () => {
  const { pull, since, open, waiting } = await startBehind(10);
  const { examine } = Selection.prototype;
  vi.spyOn(Selection.prototype, "examine").mockImplementation(function (name, record) {
    if (name === "a/0005" && this.conditions[0].operand === 5) throw new Error("a bug");
    examine.call(this, name, record);
  });
  const [broken, sound] = [5, 7].map((n) => pull({ since, where: { n }, held }));
  await waiting(2);
  open();
  expect((await broken.answer).status).toBe(500);
  expect((await sound.answer).names).toEqual(["a/0007"]);
});

it("[DEV1] a pass stops when its devices have left, and the next device gets a new one", async () => {
  const { pull, since, open, queue, waiting } = await startBehind(10);
  const body = { since, where: { n: 5 }, held };
  const device = pull(body);
  await waiting(1);
  device.leave();
  await until(() => queue.size === 0);
  open();
  expect((await pull(body).answer).names).toEqual(["a/0005"]);
});

it("[DEV7] a pass that keeps devices waiting is a problem, although it gets its turns at once", async () => {
  const { peer, pull, since, open } = await startBehind(40);
  const { now } = performance;
  let spentMs = 0;
  vi.spyOn(performance, "now").mockImplementation(() => now() + spentMs);
  vi.spyOn(Selection.prototype, "examine").mockImplementation(() => void (spentMs += 1_000));
  open();
  await pull({ since, where: { n: { $lt: 0 } }, held }, { waitMs: 0 }).answer;
  expect(peer.status().problems.map(({ part }) => part)).toContain("devices");
});

it.each(seeds(10))("[DEV1] selections miss no change, wherever their turns and polls end: seed %i", async (seed) => {
  const { below } = congruential(seed);
  const { peer, pull, now } = await startWithDevices();
  const first = await now();
  stopQueue({ isLoaded: true }).open();
  vi.spyOn(Turns.prototype, "isOver", "get").mockImplementation(() => below(3) === 0);
  const writer = { isDone: false };

  async function follow(crew) {
    const names = new Set<string>();
    let since = first;
    const poll = async (waitMs) => {
      const answer = await pull({ since, where: { crew }, held: encodeNameFilter([...names]) }, { waitMs }).answer;
      for (const name of answer.names) names.add(name);
      for (const name of answer.outside ?? []) names.delete(name);
      since = [answer.cursor];
    };
    do await poll([0, 1, 5, 50][below(4)]);
    while (!writer.isDone);
    await poll(0);
    return [...names].toSorted();
  }

  const crews = [0, 0, 1, 1, 2, 3, 4, 5];
  const devices = crews.map(follow);
  for (let step = 0; step < 30; step++) {
    const changes = Array.from({ length: 1 + below(40) }, () => [`a/${below(300)}`, { crew: below(8), step }]);
    await peer.writeRecords(recordsOf(Object.fromEntries(changes)));
    if (below(3) === 0) await peer.delete(changes[0][0]);
  }
  writer.isDone = true;
  const followed = await Promise.all(devices);
  const records = await list(peer, { prefix: "a/" });
  expect(followed).toEqual(crews.map((crew) => namesOf(records.filter(({ value }) => value.crew === crew))));
});
