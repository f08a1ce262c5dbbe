/** What the caller and the list of conflicts learn when a write with a base meets another change of the same thing. */
import { describe, expect, it } from "vitest";
import { startPeer } from "../../peers.ts";
import { MARKDOWN, contentOf } from "../conflicts/outage.ts";

const DISPUTED = { base: "10", current: "15", written: "20", line: "Give 20 mg daily.", column: 5 };
const replace = (peer, find, by) => peer.write("a", { find, replace: by }, { format: "replace" });

it("[CNT104] a refused write and its dry run list the words, and the corrected content takes the same base", async () => {
  const peer = await startPeer();
  await peer.write("a", "Give 10 mg.", MARKDOWN);
  const { base } = await peer.read("a", MARKDOWN);
  await replace(peer, "10", "15");
  for (const dryRun of [true, false])
    await expect(peer.write("a", "Give 20 mg daily.", { ...MARKDOWN, base, dryRun })).rejects.toMatchObject({
      code: "YARROW_BASE_UNKNOWN",
      words: [DISPUTED],
    });
  await peer.write("a", "Give 10 mg daily.", { ...MARKDOWN, base });
  expect(await contentOf(peer)).toBe("Give 15 mg daily.");
});

it("[CNT104] over HTTP, a user without history gets the words, and nothing that was deleted around their read", async () => {
  const peer = await startPeer({ authorize: () => ({ user: "guest", access: "write", history: false }) });
  const url = `${peer.url.replace("ws:", "http:")}/documents/a`;
  const headers = { authorization: "Bearer guest", "content-type": "text/markdown" };
  await peer.write("a", "Give secret mg.", MARKDOWN);
  await replace(peer, "secret", "10");
  const base = (await fetch(`${url}?format=markdown`, { headers })).headers.get("yarrow-base");
  await replace(peer, "10", "hidden");
  await replace(peer, "hidden", "15");
  const response = await fetch(`${url}?base=${base}`, { method: "PUT", headers, body: "Give 20 mg daily." });
  const body = await response.text();
  expect(response.status).toBe(409);
  expect(JSON.parse(body).words).toEqual([DISPUTED]);
  expect(body).not.toMatch(/secret|hidden/);
});

describe("a write with a base that undoes a removal", () => {
  const [kim, pat] = [{ id: "kim", dose: 1 }, { id: "pat" }];

  it.each([
    ["a key", [true, true, true], { name: "Kim", dose: 1 }, { name: "Kim" }, { name: "Kim", dose: 2 }, ["dose"]],
    ["a nested key", [true, true, true], { a: { b: 1, c: 1 } }, { a: { c: 1 } }, { a: { b: 2, c: 1 } }, ["a", "b"]],
    ["a plain field", [false, false, false], { a: { b: 1, c: 1 } }, { a: { c: 1 } }, { a: { b: 2, c: 1 } }, ["a", "b"]],
    [
      "a plain object that it shares",
      [false, false, true],
      { a: { b: 1 }, c: 1 },
      { c: 1 },
      { a: { b: 2 }, c: 1 },
      ["a"],
    ],
    ["an element", [false, false, false], [pat, kim], [pat], [pat, { ...kim, dose: 2 }], [1]],
  ])("[CNT107] lists it for %s, and a restore repeats it", async (_what, shared, old, removed, written, path) => {
    const peer = await startPeer();
    const json = { format: "json", root: "data" };
    const valueOf = async () => (await peer.read("a", json)).content;
    await peer.write("a", old, { ...json, shared: shared[0], principal: "kim" });
    const { base } = await peer.read("a", json);
    await peer.write("a", removed, { ...json, base, shared: shared[1], principal: "ann" });
    await peer.write("a", written, { ...json, base, shared: shared[2], principal: "bot" });
    await peer.write("a", written, { ...json, base, shared: shared[2], principal: "bot" });
    const conflicts = await peer.conflicts({ name: "a" });
    expect(await valueOf()).toEqual(written);
    expect(conflicts).toMatchObject([{ kind: "overwritten", path, value: null, by: "ann" }]);
    await peer.restoreConflict("a", conflicts[0].id);
    expect(await valueOf()).toEqual(removed);
  });
});
