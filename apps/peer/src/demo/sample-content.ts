/** The content that a new demo begins with: a text for the playground, and the records of a café for the console. */
import { randomUUID } from "node:crypto";
import { YarrowError } from "@yarrow/core/command";
import { withPeer } from "../control.ts";
import type { DemoCluster } from "./demo-cluster.ts";

const TEXT = "Welcome to Yarrow.\nEach peer has its own copy of this text.\nAdd a line, and watch the others follow.\n";

const ITEMS = [
  { title: "Espresso", category: "drinks", price: 2.5, available: true },
  { title: "Cappuccino", category: "drinks", price: 3.75, available: true },
  { title: "Lemonade", category: "drinks", price: 3, available: false },
  { title: "Croissant", category: "bakery", price: 2.25, available: true },
  { title: "Cheesecake", category: "bakery", price: 4.5, available: true },
];
const CASHIERS = ["Ada", "Ben", "Cleo"];
const RECEIPTS = [1037, 1038, 1039, 1040, 1041, 1042, 1043, 1044];

/** Leaves a folder alone if it has ever had a document. */
export async function addSampleContent({ peers: [first] }: DemoCluster): Promise<void> {
  if (first === undefined) return;
  await withPeer({ data: first.data }, async (peer) => {
    const { documents } = await peer.ask("GET /documents", { query: { limit: 1, deleted: true } });
    if (documents.length > 0) return;
    const query = { principal: "demo" };
    await peer.ask("PUT /documents/{name}", { name: "welcome", query: { ...query, root: "body" }, body: TEXT });
    const records = [
      ...ITEMS.map((value) => ({ name: `items/${value.title.toLowerCase()}`, value })),
      ...RECEIPTS.map((receipt) => ({ name: `orders/${randomUUID()}`, value: orderOf(receipt) })),
    ];
    const { results } = await peer.ask("POST /records", { query, body: { records } });
    const failed = results.find((result) => "error" in result);
    if (failed !== undefined) throw new YarrowError(failed.code, `cannot write ${failed.name}: ${failed.error}`);
  });
}

function orderOf(receipt: number): object {
  const sold = ITEMS.filter((_, index) => (receipt + index) % 3 === 1);
  const lines = sold.map(({ title, price }, index) => ({ item: title, price, quantity: 1 + ((receipt + index) % 2) }));
  return {
    receipt,
    cashier: CASHIERS[receipt % CASHIERS.length],
    status: receipt < 1043 ? "paid" : "open",
    total: lines.reduce((sum, { price, quantity }) => sum + price * quantity, 0),
    lines,
  };
}
