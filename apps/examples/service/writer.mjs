/** The lasting writer of the service in server.mjs. It has a persistent disk and a fixed address. */
import { createPeer } from "@yarrow/core";
import { authorize, validate } from "./protections.mjs";

const { DATA = "./writer-data", HOST = "127.0.0.1", PEER_PORT = 4321, PEER_KEY } = process.env;

// The cluster, the key, the login and the rules are those of the instances.
const listen = `${HOST}:${PEER_PORT}`;
const peer = await createPeer({ data: DATA, cluster: "shop", key: PEER_KEY, listen, authorize, validate });
await peer.consume("mail", ({ name }) => console.log(`mail for ${name}`), { prefix: "orders/" });

const stop = () => void peer.close();
process.on("SIGTERM", stop).on("SIGINT", stop);
console.log(peer.url);
