/** Starts the example: two local peers, the backend, and on the first run a few sample notes. */
import { once } from "node:events";
import { existsSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { createBackend } from "./backend.ts";
import { loadKey, startPeers } from "./local-peers.ts";
import { writeSamples } from "./samples.ts";

const { values: options } = parseArgs({
  options: {
    port: { type: "string", default: "4330" },
    data: { type: "string", default: join(import.meta.dirname, "../data") },
  },
});
const port = Number(options.port);
const password = process.env["NOTES_PASSWORD"] ?? "yarrow";

// Exit normally on these signals, so that the handlers that stop the peers run.
for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) process.on(signal, () => process.exit());

const server = createServer().listen(port, "127.0.0.1");
await once(server, "listening");

const isFirstRun = !existsSync(join(options.data, "a"));
const { privateKey, publicKey } = loadKey(options.data);
const peers = await startPeers(options.data, publicKey, port === 0 ? [0, 0] : [port + 1, port + 2]);
server.on("request", createBackend({ peers, privateKey, password }));
if (isFirstRun) await writeSamples(peers, privateKey);

console.log(`
Yarrow Notes is running at http://127.0.0.1:${(server.address() as AddressInfo).port}
Sign in with any name and ${password === "yarrow" ? 'the password "yarrow"' : "the password from NOTES_PASSWORD"}.
Use a private window for a second user. To see failover, run \`kill -9 PID\` on a peer while you type.
To look inside a peer, run: npm run yarrow -- console --data ${resolve(options.data, "a")}`);
