/** Runs a peer on the given folder, linked to the given peers, and prints its URL. */
import { createPeer } from "@yarrow/core/src/peer/create-peer.ts";

const [data = "", ...peers] = process.argv.slice(2);
const peer = await createPeer({ data, listen: "127.0.0.1:0", cluster: "test", peers });
console.log(peer.url);
