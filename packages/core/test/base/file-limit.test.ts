import fs from "node:fs";
import { devNull } from "node:os";
import { expect, it, onTestFinished } from "vitest";
import { FileLimit } from "../../src/base/files/file-limit.ts";

it("the last files are kept from browsers, and the very last from every connection", () => {
  const opened: number[] = [];
  const openAnother = (): number => {
    const descriptor = fs.openSync(devNull, "r");
    opened.push(descriptor);
    return descriptor;
  };
  onTestFinished(() => opened.forEach((descriptor) => fs.closeSync(descriptor)));
  // Earlier tests leave gaps between the process's descriptors. Above the highest, numbers rise one by one.
  const highest = Math.max(...fs.readdirSync("/dev/fd").map(Number));
  const max = highest + 200;
  const limit = new FileLimit(max);
  const seen: string[] = [];
  while (openAnother() < max - 10) seen.push(limit.admits());
  expect([...new Set(seen)]).toEqual(["everybody", "peers", "nobody"]);
  expect(new FileLimit(Infinity).admits()).toBe("everybody");
  expect(new FileLimit().max).toBeGreaterThan(0);
});
