import { expect, it } from "vitest";
import type { Message } from "../src/index.ts";
import { decodeMessage, decodePartial, encodeMessage, toHex } from "../src/index.ts";
import { SAMPLES } from "./samples.ts";

const header = { name: "plan", incarnation: 3, fence: [7] };
const updates = [Uint8Array.of(1, 2, 3), new Uint8Array(200).fill(4)];
const documents = updates.map((update) => ({ ...header, update, summary: { ...header, clients: [] } }));

it.each<Message>([
  { ...SAMPLES.documents, documents },
  { ...SAMPLES.stream, documents },
  { ...SAMPLES.broadcast, ...header, segments: updates.map((update) => ({ principal: "ada", update })) },
])("every beginning of a $type message yields a beginning of its updates", (message) => {
  const encoded = encodeMessage(message);
  const whole = updates.map(toHex).join();
  for (let length = 0; length < encoded.length; length++) {
    const found = decodePartial(encoded.subarray(0, length))
      .map(({ bytes }) => toHex(bytes))
      .join();
    expect(found).toBe(whole.slice(0, found.length));
  }
  expect(decodePartial(encoded)).toMatchObject(updates.map((bytes) => ({ ...header, bytes, total: bytes.length })));
});

it("[CNF400] an update is complete only together with the summary that follows it", () => {
  const encoded = encodeMessage({ ...SAMPLES.documents, documents });
  const beginnings = Array.from(encoded, (_, last) => encoded.subarray(0, last + 1));
  const complete = beginnings.flatMap(decodePartial).filter(({ bytes, total }) => bytes.length === total);
  expect(complete.length).toBeGreaterThan(0);
  for (const { summary } of complete) expect(summary).toEqual(documents[0].summary);
});

it.each([
  ["documents-ask", { mayPostpone: true }, "06"],
  ["stream-ask", { mayPostpone: true }, "06"],
  ["documents", { postponed: [{ name: "a", bytes: 300 }] }, "06010161ac02"],
  ["stream", { postponed: [{ name: "a", bytes: 300 }] }, "06010161ac02"],
] as const)("postponement only appends to %s", (type, field, hex) => {
  const message = { ...SAMPLES[type], ...field };
  expect(toHex(encodeMessage(message))).toBe(toHex(encodeMessage(SAMPLES[type])) + hex);
  expect(decodeMessage(encodeMessage(message))).toEqual(message);
});
