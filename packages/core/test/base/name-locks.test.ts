import { expect, it } from "vitest";
import { nextTurn } from "../../src/base/time/background.ts";
import { NameLocks } from "../../src/base/concurrency/name-locks.ts";

it("grants a lock in order and to one holder, also after an early release and a cancelled wait", async () => {
  const [locks, waiting, holders] = [new NameLocks(), new AbortController(), new Map()];
  const hold = (who, signal) =>
    locks.hold("a", signal, (release) => new Promise((end) => holders.set(who, { release, end })));
  const begun = () => nextTurn().then(() => [...holders.keys()]);
  const [, cancelled] = [hold(1), hold(2, waiting.signal), hold(3), hold(4)];
  waiting.abort(new Error("gone"));
  await expect(cancelled).rejects.toThrow("gone");
  expect(await begun()).toEqual([1]);
  holders.get(1).release();
  expect(await begun()).toEqual([1, 3]);
  holders.get(1).end();
  expect(await begun()).toEqual([1, 3]);
  holders.get(3).end();
  expect(await begun()).toEqual([1, 3, 4]);
});
