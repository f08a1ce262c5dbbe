import { expect, test } from "vitest";
import { YarrowError } from "@yarrow/protocol";
import { ChecksumError } from "../../../src/archive/object-store/object-store.ts";
import { WaitingStore } from "../../../src/archive/object-store/waiting-store.ts";
import { MemoryStore } from "../memory-store.ts";

const away = (cause = undefined) => new YarrowError("YARROW_ARCHIVE_UNREACHABLE", "away", { cause });

/** Each read and each listed key takes the next of `failures`, and throws it unless it is undefined. */
function open(failures, options = {}) {
  const memory = new MemoryStore();
  for (const key of ["a", "b", "c"]) memory.objects.set(key, Buffer.from(key));
  const failNext = () => {
    const failure = failures.shift();
    if (failure !== undefined) throw failure;
  };
  const flaky = Object.assign(Object.create(memory), {
    get: async (key) => (failNext(), memory.get(key)),
    async *list(prefix, after) {
      for await (const entry of memory.list(prefix, after)) yield (failNext(), entry);
    },
  });
  const told = [];
  const storage = new WaitingStore(flaky, { onWaiting: (error) => told.push(error?.message), pauseMs: 0, ...options });
  return { storage, told };
}

test("[ARC22] a listing continues after an outage, which is reported once", async () => {
  const { storage, told } = open([undefined, away(), away(), away()]);
  expect((await Array.fromAsync(storage.list(""))).map(({ key }) => key)).toEqual(["a", "b", "c"]);
  expect(told).toEqual(["away", undefined]);
});

test("[ARC22] a store that has never answered is not waited for", async () => {
  await expect(open([away()]).storage.get("a")).rejects.toThrow("away");
});

test.each([
  ["a refusal", new YarrowError("YARROW_ARCHIVE_REFUSED", "denied"), {}],
  ["a damaged object", away(new ChecksumError()), {}],
  ["an outage that outlasts the limit", away(), { limitMs: 0 }],
])("[ARC22] %s ends a call", async (_, failure, options) => {
  const { storage } = open([undefined, failure], options);
  await storage.get("a");
  await expect(storage.get("a")).rejects.toBe(failure);
});
