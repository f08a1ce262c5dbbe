/** Imports of content that depends on updates which the input lacks. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import * as Y from "yjs";
import { startPeer, temporaryFolder } from "@yarrow/core/test/peers.ts";
import { say } from "../helpers/say.ts";

function typed(...words) {
  const doc = new Y.Doc();
  const updates = [];
  doc.on("update", (update) => updates.push(update));
  for (const word of words) doc.getText("text").insert(0, word);
  return updates;
}

test("[CLI95] an import names the documents that still have a gap at its end", async () => {
  const data = temporaryFolder();
  await startPeer({ data });
  const [first, second, third] = typed("one", "two", "three");
  const withGap = Y.mergeUpdates([first, third]);
  const lines = [
    ["whole", first],
    ["gap", withGap],
    ["closed", withGap],
    ["closed", second],
  ].map(([name, update]) => JSON.stringify({ name, update: Buffer.from(update).toString("base64") }));
  const file = join(temporaryFolder(), "input.jsonl");
  writeFileSync(file, lines.join("\n"));
  const { code, stdout, stderr } = await say(["import", file, "--data", data, "--into", "new/", "--json"]);
  expect(code).toBe(0);
  expect(JSON.parse(stdout).pending).toEqual(["new/gap"]);
  expect(stderr).toContain("incomplete: new/gap\n");
});

test("[CLI95] too much content behind a gap is answered with 409 and the reason", async () => {
  const peer = await startPeer({ authorize: () => ({ user: "ann", access: "write" }) });
  const [first, , third] = typed("one", "two", "x".repeat(1_100_000));
  const response = await fetch(new URL("/documents/a", peer.url.replace(/^ws/, "http")), {
    method: "POST",
    headers: { authorization: "Bearer ann", "content-type": "application/octet-stream" },
    body: Y.mergeUpdates([first, third]),
  });
  expect(response.status).toBe(409);
  expect(await response.json()).toMatchObject({
    code: "YARROW_PENDING_FULL",
    error: expect.stringContaining("missing"),
  });
});
