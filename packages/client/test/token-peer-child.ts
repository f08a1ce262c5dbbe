/** Runs a peer that accepts the tokens of a key, and prints its URL. The arguments are the folder, port, key and peers. */
import { authorizeByToken } from "@yarrow/core/src/auth/token-authorize.ts";
import { createPeer } from "@yarrow/core/src/peer/create-peer.ts";

const [data, port, key, ...peers] = process.argv.slice(2);
const authorize = authorizeByToken({ issuers: [{ keys: [key] }] });
const options = {
  data,
  listen: `127.0.0.1:${port}`,
  cluster: "test",
  query: false,
  insecureLinks: true,
  log: () => {},
};
const peer = await createPeer({ ...options, peers, authorize });
process.on("SIGTERM", () => void peer.close().then(() => process.exit()));
console.log(peer.url);
