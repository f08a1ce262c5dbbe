/** JavaScript values that a program passes to `peer.write`. */
import { expect, it } from "vitest";
import * as Y from "yjs";
import { startPeer } from "../../peers.ts";

it("[CNT92] a write rejects values that JSON would turn into something else", async () => {
  const peer = await startPeer();
  const bytes = [Uint8Array.of(1), Buffer.of(1), new ArrayBuffer(1), Float32Array.of(1)];
  const others = [
    new Map([["a", 1]]),
    new Set([1]),
    /a/,
    new Error("a"),
    Promise.resolve(),
    new Date(NaN),
    NaN,
    Infinity,
  ];
  for (const format of ["json", "merge-patch"])
    for (const value of [...bytes, ...others])
      await expect(peer.write("a", { nested: { value } }, { format })).rejects.toMatchObject({
        code: "YARROW_CONTENT_INVALID",
        message: expect.stringContaining('the field "value" is'),
      });
  const embed = [{ insert: { image: Uint8Array.of(1) } }];
  await expect(peer.write("a", embed, { format: "delta" })).rejects.toThrow("of type Uint8Array");
  expect(peer.documents()).toEqual([]);
});

it("a write stores values that have a JSON form", async () => {
  const peer = await startPeer();
  const instance = new (class Point {
    x = 1;
  })();
  const value = {
    at: new Date(0),
    url: new URL("https://example.com/"),
    map: new Y.Doc().getMap(),
    instance,
    unset: undefined,
  };
  await peer.write("a", value, { format: "json" });
  expect((await peer.read("a", { format: "json" })).content).toEqual(JSON.parse(JSON.stringify(value)));
});
