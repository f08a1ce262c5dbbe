/** Generated pairs of an edit and a write from its base. */
import { seeds } from "@yarrow/testing/rounds";
import { expect, it } from "vitest";
import { copyOf, read, write, written } from "../editor.ts";
import { inventedIn, outcomeOf, pairOf, statesOf } from "./pairs.ts";

it("[CNT103] a write is refused, or leaves no word that nobody wrote", () => {
  const merged = seeds(1_000).flatMap((seed) => {
    const pair = pairOf(seed);
    const { text } = outcomeOf(pair, statesOf(pair));
    return text === undefined ? [] : { seed, invented: inventedIn(text, pair) };
  });
  expect(merged.filter(({ invented }) => invented.length > 0)).toEqual([]);
  expect(merged.length / seeds(1_000).length).toBeGreaterThan(0.75);
});

it.each(["text", "markdown"])("[CNT1100] equal marks that two writes add to %s count once", (format) => {
  for (const fresh of ["Call (Ann) now.", "Call Ann now.!", "Call Ann - now."]) {
    const base = written("Call Ann now.\n\nEnd", { format });
    const doc = copyOf(base);
    write(doc, `${fresh}\n\nEnd`, { format, base });
    write(doc, `${fresh}\n\nThe end`, { format, base });
    expect(read(doc, format).trimEnd()).toBe(`${fresh}\n\nThe end`);
  }
});

it("[CNT1100] different embeds at one place both stay", () => {
  const options = { format: "delta", root: "text" };
  const page = (...images) => ({
    ops: [{ insert: "See " }, ...images.map((image) => ({ insert: { image } })), { insert: "\n" }],
  });
  const base = written(page(), options);
  const doc = copyOf(base);
  for (const image of ["a.png", "b.png"]) write(doc, page(image), { ...options, base });
  expect(read(doc, "delta").match(/png/g)).toHaveLength(2);
});
