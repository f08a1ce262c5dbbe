import { once } from "node:events";
import { createServer } from "node:http";
import { json } from "node:stream/consumers";
import { connect } from "@yarrow/client";
import { collection } from "@yarrow/client/collection";
import { expect, it } from "vitest";
import { silent } from "../src/output/progress.ts";
import { waitUntil } from "../src/waiting.ts";
import { Deployment } from "../src/workloads/devices/deployment.ts";
import { runDevices } from "../src/workloads/devices/devices.ts";
import { SimulatedDevice } from "../src/workloads/devices/simulated-device.ts";

it.for([
  ["selections", "spaces", "a selection each (10 spaces)", "median delay, ms"],
  ["editors", "embedded", "editors with lists (embedded)", "median delay, ms"],
  ["list-failover", "tls", "failover, one list (TLS)", "all back, s"],
])("every change of the load %s reaches its devices in the setup %s", async ([load, setup, label, figure]) => {
  const sizes = { scale: 0.004, warmUp: 0, seconds: 1 };
  const { tables } = await runDevices({ only: [load], setups: [setup], ...sizes, progress: silent });
  const [{ head, rows }] = tables;
  const row = Object.fromEntries(head.map((name, at) => [name, rows[0][at]]));
  expect(row).toMatchObject({ load: label, faults: 0 });
  expect(row[figure]).toBeGreaterThan(0);
});

it("a simulated device compares and polls with the requests of the client", async () => {
  await using deployment = await Deployment.make("tokens");
  const peer = await deployment.addPeer();
  const prefix = `${deployment.tenantOf(0)}visits/`;
  await deployment.write(peer, [{ name: `${prefix}1`, value: { technician: "ann" } }]);
  let requests = [];
  await using proxy = createServer(async (request, response) => {
    const body = await json(request);
    // Cursors are encrypted afresh for each response.
    requests.push({ url: request.url, ...body, since: body.since?.length });
    if (body.since !== undefined) return;
    const headers = { authorization: request.headers.authorization, "content-type": "application/json" };
    const init = { method: "POST", headers, body: JSON.stringify(body) };
    response.end(await (await fetch(peer.url.replace("ws", "http") + request.url, init)).text());
  });
  await once(proxy.listen(0, "127.0.0.1"), "listening");
  const peers = [`ws://127.0.0.1:${proxy.address().port}`];
  const token = await deployment.tokenOf("ann", prefix);
  const where = { technician: "ann" };
  const requestsOf = async (device) => {
    await waitUntil(() => requests.length === 2).finally(() => device.close());
    proxy.closeAllConnections();
    const seen = requests;
    requests = [];
    return seen;
  };
  const client = connect({ peers, token });
  collection(client, prefix, { where });
  const real = await requestsOf(client);
  expect(await requestsOf(new SimulatedDevice({ peers, token, prefix, where, onChange: () => {} }))).toEqual(real);
});
