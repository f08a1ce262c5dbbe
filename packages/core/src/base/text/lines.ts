/** Splits a stream at line feeds only. `readline` also ends a line at U+2028 and U+2029, which JSON does not escape. */
import type { Readable } from "node:stream";

/** If the caller stops early, the rest is discarded and the stream stays open, so that its socket can be used again. */
export async function* linesOf(stream: Readable): AsyncGenerator<string, void> {
  let rest = "";
  try {
    for await (const chunk of stream.setEncoding("utf8").iterator({ destroyOnReturn: false })) {
      const [first = "", ...others] = (chunk as string).split("\n");
      const lines = [rest + first, ...others];
      rest = lines.pop()!;
      yield* lines;
    }
    if (rest !== "") yield rest;
  } finally {
    stream.resume();
  }
}
