/** Which clients a follower keeps when their Y.Doc removes redundant formatting. */
import { expect, it, onTestFinished } from "vitest";
import * as Y from "yjs";
import { rivalUpdates } from "@yarrow/replica/test/engine/rivals.ts";
import { update } from "./desk.ts";
import { Site, run } from "./site.ts";
import { StockClient } from "./stock-client.ts";

it.each([
  { client: "a stock provider with client=yarrow", messages: [], codes: [] },
  { client: "Yarrow's client", messages: [[118], [118, 1]], codes: [] },
])("[ROL19] $client gets the close codes $codes", ({ messages, codes }) => {
  const site = new Site(1, 0);
  const [author, viewer] = [new StockClient(), new StockClient()];
  onTestFinished(() => [author, viewer].forEach((client) => client.destroy()));
  const updates = rivalUpdates("the same formatting twice");
  site.connect(author);
  author.outgoing.push(...updates.map((one) => update(one)));
  let now = run([site], 0, 50);
  site.inbox.push({ type: "set-role", request: 1, role: "follower" });
  viewer.document.getText("t");
  Y.applyUpdate(viewer.document, updates[0]);
  site.connect(viewer);
  Object.assign(site.inbox.at(-1), { backsOff: true });
  viewer.outgoing.push(...messages.map((bytes) => Uint8Array.from(bytes)));
  now = run([site], now, 50);
  run([site], now, 6_000);
  expect(site.closes.map(({ code }) => code)).toEqual(codes);
});
