/**
 * A peer process that sends no local proof header, like releases before 0.2.0. It also forwards a second port to the
 * given address, as an embedding program might. Prints both URLs. Arguments: data folder, address, "dial" or "wait".
 */
import { once } from "node:events";
import { connect, createServer } from "node:net";
import { createPeer } from "../../src/peer/create-peer.ts";
import { LocalProofs } from "../../src/members/local-proof.ts";

const [data, target, mode] = process.argv.slice(2);
LocalProofs.prototype.write = () => undefined;
const peer = await createPeer({ data, listen: "127.0.0.1:0", cluster: "test", peers: mode === "dial" ? [target] : [] });
const forwarder = createServer((outer) => {
  const inner = connect(Number(new URL(target).port), "127.0.0.1");
  outer.on("error", () => inner.destroy()).pipe(inner);
  inner.on("error", () => outer.destroy()).pipe(outer);
}).listen(0, "127.0.0.1");
await once(forwarder, "listening");
console.log(peer.url, `ws://127.0.0.1:${forwarder.address().port}`);
