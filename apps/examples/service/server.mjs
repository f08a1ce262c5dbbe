/** An Express service whose instances get a new disk and address at every deploy. See docs/guides/deploy-a-service.md. */
import { createServer } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";
import { createPeer } from "@yarrow/core";
import express from "express";
import { authorize, validate } from "./protections.mjs";

const { DATA = "./data", HOST = "127.0.0.1", PORT = 8080, PEER_PORT = 4321, PEER_KEY, PEERS, STOP_MS } = process.env;

const peer = await createPeer({
  data: DATA,
  ephemeral: STOP_MS ? { timeoutMs: Number(STOP_MS) } : true,
  cluster: "shop",
  key: PEER_KEY,
  listen: `${HOST}:${PEER_PORT}`,
  peers: PEERS?.split(",") ?? [],
  authorize,
  validate,
});

// A real service would authenticate these requests.
const app = express().use(express.json());
app.get("/readyz", (request, response) => response.sendStatus(peer.status().state === "ready" ? 200 : 503));
app.get("/records/*name", async (request, response) => {
  const record = await peer.record(request.params.name.join("/"));
  if (record) response.json(record.value);
  else response.sendStatus(404);
});
app.put("/records/*name", async (request, response) => {
  await peer.write(request.params.name.join("/"), request.body, { format: "json", overwrite: true });
  response.sendStatus(204);
});
const DEFAULTS = { signups: "closed" };
app.get("/settings", async (request, response) => {
  response.json({ ...DEFAULTS, ...(await peer.record("settings"))?.value });
});
app.patch("/settings", async (request, response) => {
  await peer.write("settings", request.body, { format: "merge-patch", shared: true });
  response.sendStatus(204);
});
app.use((error, request, response, next) => {
  if (error.code === "YARROW_PEER_CLOSED") response.set({ "retry-after": "1", connection: "close" }).sendStatus(503);
  else if (error.code === "YARROW_COPIES_MISSING") response.sendStatus(504);
  else if (error.code === "YARROW_WRITE_REFUSED") response.status(422).json({ error: error.reason });
  else next(error);
});
const server = createServer(app);

async function stop() {
  server.close();
  try {
    await peer.close();
  } catch (error) {
    console.error(error.message);
    process.exitCode = 1;
  }
  server.closeIdleConnections();
}
// Some platforms send SIGINT, and some send a signal several times, even before the start has ended.
process.on("SIGTERM", stop).on("SIGINT", stop);

console.error("waiting for the cluster's data");
while (peer.status().state === "joining") await sleep(100);
if (peer.status().state !== "closing")
  server.listen(PORT, HOST, () => console.log(`http://${HOST}:${server.address().port} ${peer.url}`));
