/** Valid and invalid writes at once, through every path of one peer. */
import { expect, it } from "vitest";
import { seeds } from "@yarrow/testing/rounds";
import { Random } from "../faults/random.ts";
import { settle, startPeer } from "../peers.ts";
import { PATCH, PATHS, preparePath, startShop } from "./paths.ts";

const SHARED = ["orders/a", "orders/b"];

/** No order may have a wrong item, and one with a final item stays as it is. */
function rule({ before, after }) {
  return /wrong\d+/.exec(JSON.stringify(after ?? {}))?.[0] ?? /final\d+/.exec(JSON.stringify(before ?? {}))?.[0];
}

it.each(seeds(4))("[RULE2] no reader, log row, conflict or other peer gets an invalid write, seed %i", async (seed) => {
  const random = new Random(seed);
  const shop = await startShop(rule);
  const { peer } = shop;
  const other = await startPeer({ cluster: "shop", peers: [peer.url] });
  const cursors = [peer.cursor(), other.cursor()];
  const seen = [];
  for (const name of SHARED) {
    await peer.write(name, { item: "first" }, PATCH);
    (await peer.open(name)).doc.on("update", (update) => seen.push(update));
  }
  const attempt = async (path, index) => {
    // Each value goes to a key of its own, or the rule would not see one that loses against a concurrent write.
    const isAlone = path.isNew || path.deletes || path.restores || ["JSON", "base"].includes(path.variant);
    const name = isAlone ? `orders/${index}x` : random.pick(SHARED);
    const isValid = random.chance(0.5);
    const item = `${isValid ? "good" : path.deletes || path.restores ? "final" : "wrong"}${index}`;
    const write = await preparePath(shop, path, name, path.restores ? `good${index}` : item, isAlone ? "item" : item);
    if (path.restores && !isValid) await peer.write(name, { status: item }, PATCH);
    const reason = await write().then(
      () => undefined,
      (error) => error.reason ?? error,
    );
    expect(reason, `${path.operation}: ${path.variant}`).toBe(isValid ? undefined : item);
  };
  const order = [...random.shuffled(PATHS).entries()];
  while (order.length > 0) await Promise.all(order.splice(0, 8).map(([index, path]) => attempt(path, index)));

  await peer.write("orders/last", { item: "last" }, PATCH);
  await settle(peer, other);
  await peer.delete("orders/last");
  for (const [index, reader] of [peer, other].entries()) {
    for await (const { name, kind, updates } of reader.changes({ since: cursors[index], prefix: "orders/" })) {
      if (name === "orders/last" && kind === "delete") break;
      seen.push(...updates.map(({ update }) => update));
    }
    seen.push(Buffer.from(JSON.stringify(await reader.conflicts({ prefix: "orders/" }))));
  }
  const everything = Buffer.concat(seen).toString("latin1");
  expect(everything).toMatch(/good\d/);
  expect(everything).not.toMatch(/wrong\d/);
});
