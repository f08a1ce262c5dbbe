/** What rules may return, and the writes that take more than one commit or one peer. */
import { describe, expect, it } from "vitest";
import * as Y from "yjs";
import { z } from "zod";
import { LONG } from "@yarrow/testing/rounds";
import { runWithTimeout } from "../../src/base/time/run-with-timeout.ts";
import { createRules } from "../../src/engine/write-rules.ts";
import { WriteRefusedError } from "../../src/index.ts";
import { MARKDOWN, contentOf, offlineUser, textsOf } from "../features/conflicts/outage.ts";
import { settle, startPeer } from "../peers.ts";
import { PATCH, base64, edit, setItem, startShop } from "./paths.ts";

const NAME = "orders/1";
const noWine = ({ after, access }) =>
  access !== "manage" && JSON.stringify(after ?? {}).includes("wine") ? "no wine" : undefined;
const neverWine = (write) => noWine({ ...write, access: "write" });
const itemAt = async (peer, name = NAME) => (await peer.show(name))?.roots.data?.value.item;
const fail = (thrown) => () => {
  throw thrown;
};

async function push({ http }, { base, update, ...rest }, token = "ann:write") {
  const write = { name: NAME, incarnation: 1, base: base64(base), update: update && base64(update), ...rest };
  return (await http(token, "POST /documents?prefix=orders/", { writes: [write] })).results[0];
}

describe("the result of a rule", () => {
  const judgeTwice = (...list) => {
    const lines = [];
    const rules = createRules(
      list,
      (line) => lines.push(line),
      () => 0,
    );
    const write = { name: NAME, by: { user: "", access: "write" }, after: { data: { lines: [{ qty: "2" }] } } };
    rules.judge(write);
    return { reason: rules.judge(write), lines };
  };
  const Order = z.object({ lines: z.array(z.object({ qty: z.number("not a number") })) });

  it.each([
    ["an error", fail(new Error("paid")), "paid"],
    ["a thrown string", fail("paid"), "paid"],
    ["a thrown undefined", fail(undefined), "the write is not allowed"],
    ["an empty string", () => "", "the write is not allowed"],
    ["a schema's issues", ({ after }) => void Order.parse(after.data), "lines.0.qty: not a number"],
    ["control characters", () => "a\r\n\u001b[2J\u202e<b>", "a [2J <b>"],
    ["a long text", () => "😀".repeat(300), `${"😀".repeat(249)}\ufffd…`],
  ])("[RULE3] %s gives a reason of one line, which is not logged", (_title, rule, reason) => {
    expect(judgeTwice(["orders/", rule])).toEqual({ reason, lines: [] });
  });

  it.each([() => true, () => false, () => null, ({ after }) => after, async () => fail(new Error("late"))()])(
    "[RULE3] nonsense refuses, and is logged once: %#",
    (rule) => {
      const { reason, lines } = judgeTwice(["orders/", rule]);
      expect(reason).toContain("faulty");
      expect(lines).toMatchObject([{ level: "error", fields: { prefix: "orders/" } }]);
    },
  );

  it("[RULE1] every matching rule runs, and no other", () => {
    expect(judgeTwice(["notes/", () => "a"], ["", () => {}], ["ord", () => "c"]).reason).toBe("c");
  });

  it.each([[noWine], [new Map([["a", noWine]])], [[noWine]], [{ a: undefined }], [null], [{ "orders/*": noWine }]])(
    "[RULE1] an option that would check nothing is an error: %#",
    (validate) => expect(startPeer({ validate })).rejects.toMatchObject({ code: "YARROW_CONFIG_INVALID" }),
  );
});

describe("a peer with a rule", () => {
  it("[RULE2] reloads a handle with the edits that came before the refused one, and stops a stream", async () => {
    const { peer } = await startShop(neverWine);
    await using handle = await peer.open(NAME);
    const replaced = new Promise((resolve) => handle.on("replaced", resolve));
    setItem("tea")(handle.doc);
    const first = handle.saved();
    for (const item of ["wine", "milk"]) setItem(item)(handle.doc);
    await expect(handle.saved()).rejects.toBeInstanceOf(WriteRefusedError);
    await first;
    expect((await replaced).reason).toBe("no wine");
    expect(handle.doc.getMap("data").toJSON()).toEqual({ item: "tea" });

    const note = handle.doc.getText("note");
    async function* pieces() {
      yield "tea and ";
      await expect.poll(() => note.toJSON()).toContain("tea");
      yield "wine";
    }
    const streaming = peer.write(NAME, pieces(), { format: "text", root: "note", append: true });
    await expect(streaming).rejects.toMatchObject({ reason: "no wine" });
    expect(note.toJSON()).toBe("tea and ");
  });

  it("[RULE2] records no conflict for a refused write from a stale base", async () => {
    const { peer } = await startShop(neverWine);
    await peer.write(NAME, { item: "tea" }, PATCH);
    const { base } = await peer.read(NAME, { format: "json" });
    await peer.write(NAME, { item: "milk" }, PATCH);
    await settle(peer);
    const { root } = peer.status();
    await expect(peer.write(NAME, { item: "cola", gift: "wine" }, { ...PATCH, base })).rejects.toThrow("no wine");
    await settle(peer);
    expect(peer.status().root).toBe(root);
    await peer.write(NAME, { item: "cola" }, { ...PATCH, base });
    expect(await peer.conflicts({ name: NAME })).toHaveLength(1);
  });

  it("[RULE1] uses the access to each name, and not that to the source or the prefix", async () => {
    const authorize = ({ name, prefix }) => ({ user: "ann", access: (name ?? prefix) === NAME ? "write" : "manage" });
    const { peer, http } = await startShop(noWine, { authorize });
    await peer.write("draft", { item: "wine" }, PATCH);
    for (const verb of ["copy", "rename"])
      await expect(http("t", `POST /${verb}/draft?to=${NAME}`)).rejects.toThrow("no wine");
    const records = [NAME, "orders/2"].map((name) => ({ name, value: { item: "wine" } }));
    const { results } = await http("t", "POST /records?prefix=orders/", { records });
    expect(results).toMatchObject([{ reason: "no wine" }, { changed: true }]);
  });

  it("[RULE6] takes loaded content unchecked, shows it to the rule before a deletion, and can erase it", async () => {
    const doc = new Y.Doc();
    setItem("wine")(doc);
    const load = () => ({ format: "update", content: Y.encodeStateAsUpdate(doc) });
    const { peer, http } = await startShop(({ before }) => `it has ${before?.data.item}`, { load });
    await expect(peer.delete(NAME)).rejects.toThrow("it has wine");
    await expect(http("ann:manage", "POST /import/orders/2?force=true", { incarnation: 2 })).rejects.toThrow(
      "it has wine",
    );
    expect(await peer.erase(NAME)).toMatchObject({ was: "alive" });
  });

  it("[RULE1] checks full names in a space", async () => {
    const { peer } = await startShop(neverWine, { spaces: { orders: {} } });
    await expect(peer.write(NAME, { item: "wine" }, PATCH)).rejects.toThrow("no wine");
  });

  it("[RULE7] keeps refused typing in a moved block as a conflict", LONG, async () => {
    const { peer } = await startShop(neverWine);
    await peer.write(NAME, "One day.\n\nTwo.\n\nThree.\n\nFour.", MARKDOWN);
    const user = await offlineUser(peer, NAME);
    const moved = "Two.\n\nThree.\n\nFour.\n\nOne day.";
    await peer.write(NAME, moved, { ...MARKDOWN, overwrite: true });
    await user.send((doc) => doc.getXmlFragment("default").get(0).get(0).insert(8, " wine"));
    await settle(peer);
    expect([await contentOf(peer, NAME), await textsOf(peer, NAME)]).toEqual([moved, [" wine"]]);
  });

  it.each([
    ["ann:write", "tea", 1],
    ["eve:manage", "wine", 0],
  ])("[RULE7] checks the stale edit of %s under the new name", async (token, item, conflicts) => {
    const shop = await startShop(noWine);
    const { peer } = shop;
    await peer.write(NAME, { item: "tea" }, PATCH);
    const { base, update, doc } = await edit(peer, NAME, setItem("wine"));
    await peer.rename(NAME, "orders/2");
    expect(await push(shop, { base, update, client: doc.clientID }, token)).toEqual({ outcome: "saved" });
    await settle(peer);
    expect(await itemAt(peer, "orders/2")).toBe(item);
    expect(await peer.conflicts({ prefix: "orders/" })).toHaveLength(conflicts);
  });

  it("[RULE9] interrupts work that does not end", () => {
    let rounds = 0;
    runWithTimeout(() => {
      for (;;) rounds++;
    }, 20);
    runWithTimeout(() => (rounds = -1), 60_000);
    expect(rounds).toBe(-1);
  });
});

describe("a device under a rule", () => {
  const INVALID = { outcome: "invalid", message: "no wine" };

  it("[RULE6] [RULE8] cannot bring a manager's edit, and is saved once replication has brought it", async () => {
    const shop = await startShop((write) => (write.before?.data.item === "wine" ? undefined : noWine(write)));
    const office = await startPeer({ cluster: "shop", peers: [shop.peer.url] });
    await shop.peer.write(NAME, { item: "tea" }, PATCH);
    await settle(shop.peer, office);
    await office.pauseLinks(true);
    await office.write(NAME, { item: "wine" }, PATCH);
    const { base, update } = await edit(office, NAME, (doc) => doc.getMap("data").set("qty", 2));
    expect(await push(shop, { base, update })).toEqual(INVALID);
    await office.pauseLinks(false);
    await settle(shop.peer, office);
    expect(await push(shop, { base, update })).toEqual({ outcome: "saved" });
    expect((await shop.peer.show(NAME)).roots.data.value).toEqual({ item: "wine", qty: 2 });
  });

  it("[RULE8] saves an edit or a deletion that corrects its refused base", async () => {
    const shop = await startShop(neverWine);
    await shop.peer.write(NAME, { item: "tea" }, PATCH);
    const { whole, doc } = await edit(shop.peer, NAME, setItem("wine"));
    expect(await push(shop, { base: whole })).toEqual(INVALID);
    const vector = Y.encodeStateVector(doc);
    setItem("milk")(doc);
    await push(shop, { base: whole, update: Y.encodeStateAsUpdate(doc, vector), client: doc.clientID });
    expect(await itemAt(shop.peer)).toBe("milk");
    setItem("wine")(doc);
    await push(shop, { base: Y.encodeStateAsUpdate(doc), delete: true }, "eve:manage");
    expect(shop.peer.documents()).toEqual([]);
  });

  it("[RULE8] refills a recreated record as a new document, or not at all", async () => {
    const shop = await startShop((write) => (write.before ? "it exists" : noWine(write)), { cluster: undefined });
    const { cluster } = await shop.http("ann:write", "POST /documents?prefix=orders/", { writes: [] });
    const lost = { cluster: "x".repeat(cluster.length), incarnation: 3 };
    const refill = async (item) => push(shop, { ...lost, base: (await edit(shop.peer, NAME, setItem(item))).whole });
    expect(await refill("wine")).toEqual(INVALID);
    expect(shop.peer.documents({ deleted: true })).toEqual([]);
    expect(await refill("tea")).toEqual({ outcome: "saved" });
    expect(await itemAt(shop.peer)).toBe("tea");
  });
});
