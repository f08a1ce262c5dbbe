import { execFile } from "node:child_process";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { expect, it } from "vitest";
import { LONG } from "@yarrow/testing/rounds";

it("a garbage collection during the checksum of a short array does not abort the process", LONG, async () => {
  const module = fileURLToPath(new URL("../../src/store/damage/checksum.ts", import.meta.url));
  // Each round optimizes a function for the shape of an object that then dies, so the next full collection discards that code.
  const script = `
    const { checksumOf } = await import(process.argv[1]);
    const large = [];
    for (let round = 0; round < 2; round++) {
      const key = "field" + round;
      const sum = new Function("checksumOf", "return (row) => checksumOf(new Uint8Array(16), row." + key + ")")(checksumOf);
      const kept = { [key]: 1 };
      let dying = { other: 1, [key]: 1 };
      for (let at = 0; at < 3e4; at++) sum(at % 2 ? kept : dying);
      dying = undefined;
      for (let at = 0; at < 3e5; at++) {
        sum(kept);
        if (at % 3e3 === 0) large[at % 7] = new ArrayBuffer(2e7);
      }
    }
    console.log("running");`;
  const { stdout } = await promisify(execFile)(process.execPath, ["--input-type=module", "-e", script, module]);
  expect(stdout).toBe("running\n");
});
