import { expect, it } from "vitest";
import { OTHER_PATH_MS, SPARE_DELAY_MS } from "../../src/gossip/spare-copies.ts";
import { stage } from "./puppet.ts";

function triangle() {
  const { cluster, puppets } = stage(2);
  const [typist, reader] = puppets;
  reader.say({
    type: "interest",
    origin: reader.processId,
    version: 1,
    base: 0,
    everything: true,
    added: [],
    removed: [],
  });
  const move = (sequence) => ({ type: "presence", origin: typist.processId, sequence, name: "n", states: [] });
  const forwarded = () => reader.types().filter((type) => type === "presence").length;
  return { cluster, typist, reader, move, forwarded };
}

it("awareness goes to a neighbour in batches only while that neighbour has another path", () => {
  const { cluster, typist, reader, move, forwarded } = triangle();
  typist.say(move(1));
  expect(forwarded()).toBe(1);
  reader.say(move(1));
  typist.say(move(2)).say(move(3));
  expect(forwarded()).toBe(0);
  cluster.run(SPARE_DELAY_MS);
  expect(forwarded()).toBe(2);
  cluster.run(OTHER_PATH_MS - SPARE_DELAY_MS - 1);
  typist.say(move(4));
  expect(forwarded()).toBe(0);
  cluster.run(1);
  typist.say(move(5));
  expect(forwarded()).toBe(2);
});

it("the spare copies of a lone typist go twice a second, and none is left out", () => {
  const { cluster, typist, reader, move, forwarded } = triangle();
  const counts = [];
  for (let sequence = 1; sequence <= 7; sequence++) {
    typist.say(move(sequence));
    reader.say(move(sequence));
    cluster.run(190);
    counts.push(forwarded());
  }
  expect(counts).toEqual([1, 1, 0, 0, 3, 0, 2]);
});
