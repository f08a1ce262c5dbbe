import { PassThrough } from "node:stream";
import { expect, it } from "vitest";
import { linesOf } from "../../src/base/text/lines.ts";

it("ends a line only at a line feed, wherever a chunk ends", async () => {
  const lines = ["Desk\u2028lamp\u2029", "", "é\u0085😀"];
  const bytes = Buffer.from(lines.join("\n"));
  for (let cut = 0; cut <= bytes.length; cut++) {
    const stream = new PassThrough();
    const found = Array.fromAsync(linesOf(stream));
    stream.write(bytes.subarray(0, cut), () => stream.end(bytes.subarray(cut)));
    expect(await found).toEqual(lines);
  }
});
