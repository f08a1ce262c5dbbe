import { readFileSync } from "node:fs";
import { runInThisContext } from "node:vm";
import { expect, test } from "vitest";
import * as Y from "yjs";
import { startPeer } from "../peers.ts";

const guide = readFileSync(new URL("../../../../docs/guides/comments.md", import.meta.url), "utf8");
const [, code] = /```js\n([^]*?)```/.exec(guide);
const { addComment, locate } = runInThisContext(`(Y) => { ${code}; return { addComment, locate }; }`)(Y);

test("[APP12] the comments guide's anchors follow their text, and keep the quote when it is gone", async () => {
  const peer = await startPeer();
  const write = (markdown) => peer.write("plan", markdown, { format: "markdown" });
  await write("We ship in **March** at the latest.");
  const own = new Y.Doc();
  addComment(own, (await peer.open("plan")).doc.getXmlFragment("default").get(0).get(0), 11, 16, "Really?");
  const [comment] = own.getMap("comments").values();
  const find = async () => locate((await peer.open("plan")).doc, comment);
  await write("Good news. We ship in **March** at the latest.");
  await peer.compact();
  expect(await find()).toMatchObject({ from: 22, to: 27 });
  await write("Cancelled.");
  expect([await find(), comment.quote]).toEqual([undefined, "March"]);
});
