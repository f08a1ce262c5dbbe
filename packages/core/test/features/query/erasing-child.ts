/** A peer that writes, searches and erases until it is killed. It prints each erasure when it is committed and complete. */
import { congruential } from "@yarrow/testing/random";
import { createPeer } from "../../../src/peer/create-peer.ts";
import { fillerOf, secretOf } from "./secrets.ts";

const [data, seed] = process.argv.slice(2);
const { below } = congruential(Number(seed));
const peer = await createPeer({ data, query: true, durability: "normal", log: () => {} });
const alive = [];
for (let step = 0; step < 1_000; step++) {
  const name = `${seed}-${step}`;
  await peer.write(name, `${secretOf(name)} ${fillerOf(name, [1, 500, 15_000][below(3)])}`, { format: "text" });
  await peer.search("any", { timeoutMs: 60_000 });
  alive.push(name);
  if (below(8) === 0) void peer.compact().catch(() => {});
  if (below(2) === 0) continue;
  const [erased] = alive.splice(below(alive.length), 1);
  await peer.erase(erased, { timeoutMs: 1 + below(30) }).catch((error) => {
    if (error.code !== "YARROW_TIMEOUT") throw error;
  });
  console.log(`committed ${erased}`);
  if (below(4) === 0) peer.rebuildProjection();
  await peer.erase(erased, { timeoutMs: 600_000 });
  console.log(`complete ${erased}`);
}
