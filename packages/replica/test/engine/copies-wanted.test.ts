/** A change that waits for copies costs only as many acknowledgements as it needs. */
import type { Message } from "@yarrow/protocol";
import { expect, it } from "vitest";
import type { Peer } from "./cluster.ts";
import { Cluster, Editor } from "./cluster.ts";

const SHOPS = 8;

/** A till that wants copies, and other shops. All reach only the office. */
function chain(copies: number) {
  const cluster = new Cluster();
  const office = cluster.add({ discovery: false });
  const add = (options: Parameters<Cluster["add"]>[0] = {}): Peer =>
    cluster.add({ peers: [office.url], discovery: false, metered: true, ...options });
  const till = add({ copies: { copies } });
  const shops = Array.from({ length: SHOPS }, () => add());
  cluster.run(3_000);
  cluster.latencyMs = 5;
  cluster.records = true;
  const editor = new Editor(cluster, till, "sales", { session: true });
  cluster.run(0);
  /** Returns how many edits have been confirmed in all. */
  const sell = (ms = 100): number => {
    editor.take().type("x");
    cluster.run(ms);
    return editor.take().echoed;
  };
  const count = (type: Message["type"], to: readonly Peer[]): number =>
    cluster.sent.filter((sent) => sent.message.type === type && to.includes(sent.to)).length;
  return { cluster, office, till, shops, add, editor, sell, count };
}

it.each([
  { copies: 1, asked: 0 },
  { copies: 2, asked: 2 },
  { copies: SHOPS + 1, asked: SHOPS },
])("[COP13] the author gets as many acknowledgements as it wants, and few sites are asked: %o", ({ copies, asked }) => {
  const { till, shops, sell, count } = chain(copies);
  expect(sell()).toBe(1);
  expect(count("acknowledge", [till])).toBe(copies);
  expect(count("cover-ask", shops)).toBe(asked);
});

it("[COP13] metered sites take turns to acknowledge", () => {
  const { shops, sell, count } = chain(2);
  for (let sale = 0; sale < 40; sale++) sell();
  expect(Math.max(...shops.map((shop) => count("cover-ask", [shop])))).toBeLessThan(20);
});

it("[COP13] a request for more copies than there are peers is not confirmed", () => {
  expect(chain(SHOPS + 2).sell(5_000)).toBe(0);
});

it("[COP13] a repeated query reaches the only site that still answers", () => {
  const { cluster, shops, sell } = chain(2);
  cluster.loses = ({ from }) => shops.slice(1).includes(from);
  expect([1, 2, 3].map(() => sell(1_000))).toEqual([1, 2, 3]);
});

it("[COP13] acknowledgements that are lost with a link are sent again", () => {
  const { cluster, office, till, editor, sell } = chain(3);
  cluster.loses = ({ to }) => to === till;
  expect(sell()).toBe(0);
  cluster.cut(till, office);
  cluster.loses = () => false;
  cluster.run(2_000);
  expect(editor.take().echoed).toBe(1);
});

it("[COP7, COP13] a clone of the author does not take the place of a copy", () => {
  const cluster = new Cluster();
  const author = cluster.add({ discovery: false, copies: { copies: 2 } });
  const office = cluster.add({ discovery: false, peers: [author.url] });
  const clone = cluster.add({ discovery: false, peers: [office.url], store: author.store.clone() });
  cluster.add({ discovery: false, peers: [clone.url] });
  cluster.run(3_000);
  const editor = new Editor(cluster, author, "sales", { session: true });
  cluster.run(0);
  editor.take().type("x");
  cluster.run(1_000);
  expect(editor.take().echoed).toBe(1);
});

it("[COP7] an explicit request for copies does not count a clone of the author", () => {
  const cluster = new Cluster();
  const author = cluster.add({ discovery: false });
  const office = cluster.add({ discovery: false, peers: [author.url] });
  cluster.add({ discovery: false, peers: [office.url], store: author.store.clone() });
  cluster.run(3_000);
  const editor = new Editor(cluster, author, "sales").type("x");
  cluster.run(0);
  cluster.step(author, {
    type: "await-copies",
    request: 1,
    subscriber: editor.subscriber,
    copies: 2,
    timeoutMs: 1_000,
  });
  cluster.run(2_000);
  expect(author.of("copies")).toMatchObject([{ reached: [office.store.readPeerId()], failure: expect.anything() }]);
});

it("[COP13] a query without a number gets every acknowledgement", () => {
  const { cluster, till, sell, count } = chain(2);
  cluster.alters = (message) => (message.type === "cover-ask" ? { ...message, wanted: undefined } : message);
  expect(sell()).toBe(1);
  expect(count("acknowledge", [till])).toBe(SHOPS + 1);
});
