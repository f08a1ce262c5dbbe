/** Content that would expand far beyond its size. */
import { describe, expect, it } from "vitest";
import { LONG, sweep } from "@yarrow/testing/rounds";
import { JSON_CONTAINERS_MAX, LINES_MAX } from "../src/limits.ts";
import { FULL, written } from "./editor.ts";

describe("Markdown that expands", () => {
  const url = `/${"u".repeat(100_000)}`;
  const embedded = `\`\`\`yarrow-node\n{"type":"a","content":[${'{"type":"b"},'.repeat(130_000)}{"type":"b"}]}\n\`\`\`\n`;

  it.each(
    sweep([
      ["blank lines", "\n".repeat(LINES_MAX + 1), "1000000 lines"],
      ["a run of delimiters", `a ${"*".repeat(800_000)}b`, "250000 nodes"],
      ["a wide table", `${"|a".repeat(260_000)}\n${"|-".repeat(260_000)}`, "250000 nodes"],
      ["the lines of an HTML block", "<div>\n".repeat(130_000), "250000 nodes"],
      ["lazy lines in nested quotes", `${">".repeat(90)}${"a\n".repeat(40_000)}`, "pieces of Markdown syntax"],
      ["a link definition with many uses", `${"[a] ".repeat(200)}\n\n[a]: ${url}`, "characters in its links"],
      ["a link with many runs of text", `[${"*a* ".repeat(100)}](${url})`, "characters in its links"],
      ["several embedded nodes", embedded.repeat(2), "250000 nodes"],
    ]),
  )("[CNT91] is refused for %s", (_, markdown, cause) => {
    expect(() => written(markdown, { schema: FULL, lossy: true })).toThrow(cause);
  });
});

describe("content with too many parts", () => {
  it.each(
    sweep([
      ["JSON values", `[${"{},".repeat(JSON_CONTAINERS_MAX)}0]`, { format: "json" }, "2000000 objects and arrays"],
      [
        "attributes that BlockNote adds",
        "a\n\n".repeat(63_000),
        { root: "document-store" },
        "nodes, attributes and marks",
      ],
    ]),
  )("[CNT90] is refused for %s", (_, content, options, cause) => {
    expect(() => written(content, options)).toThrow(cause);
  });

  it("[CNT90] accepts as many numbers as fit into a write", LONG, () => {
    const doc = written(`{"mask":[${"0,".repeat(4_000_000)}0]}`, { format: "json" });
    expect(doc.getMap("data").get("mask")).toHaveLength(4_000_001);
  });

  it("does not count punctuation in JSON strings", () => {
    expect(written([`"${"[".repeat(JSON_CONTAINERS_MAX)}`], { format: "json" }).getArray("data")).toHaveLength(1);
  });
});
