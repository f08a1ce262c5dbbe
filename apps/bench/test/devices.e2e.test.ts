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
import { startIncidents } from "../src/workloads/devices/incidents.ts";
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

it("a simulated device sends the requests of the client, also after a record has left and its cursor is lost", async () => {
  await using deployment = await Deployment.make("tokens");
  const peer = await deployment.addPeer();
  const prefix = `${deployment.tenantOf(0)}visits/`;
  const assign = (id, technician) => deployment.write(peer, [{ name: prefix + id, value: { technician } }]);
  let requests;
  let polls;
  let isCursorLost;
  await using proxy = createServer(async (request, response) => {
    const body = await json(request);
    // Cursors are encrypted afresh for each response.
    requests.push({ url: request.url, ...body, since: body.since?.length, digests: body.digests?.length });
    if (body.held !== undefined) polls++;
    if (body.held !== undefined && polls === 1) await assign(1, "bob");
    if (body.held !== undefined && polls === 2) isCursorLost = true;
    if (polls === 3) return;
    const headers = { authorization: request.headers.authorization, "content-type": "application/json" };
    const since = body.since && isCursorLost ? ["lost"] : body.since;
    const init = { method: "POST", headers, body: JSON.stringify({ ...body, since }) };
    const answer = await fetch(peer.url.replace("ws", "http") + request.url, init);
    response.writeHead(answer.status).end(await answer.text());
  });
  await once(proxy.listen(0, "127.0.0.1"), "listening");
  const peers = [`ws://127.0.0.1:${proxy.address().port}`];
  const token = await deployment.tokenOf("ann", prefix);
  const where = { technician: "ann" };
  const requestsOf = async (open) => {
    for (const id of [1, 2]) await assign(id, "ann");
    requests = [];
    polls = 0;
    isCursorLost = false;
    const device = open();
    await waitUntil(() => polls === 3).finally(() => device.close());
    proxy.closeAllConnections();
    return requests;
  };
  const real = await requestsOf(() => {
    const client = connect({ peers, token });
    collection(client, prefix, { where });
    return client;
  });
  expect(real.at(-1)).toMatchObject({ ends: true });
  const simulated = await requestsOf(() => new SimulatedDevice({ peers, token, prefix, where, onChange: () => {} }));
  expect(simulated).toEqual(real);
});

it("the incidents of a load delete records and make conflicts", async () => {
  await using deployment = await Deployment.make("tokens");
  const peer = await deployment.addPeer();
  const prefix = `${deployment.tenantOf(0)}visits/`;
  using incidents = await startIncidents(deployment, peer, prefix, 1);
  await waitUntil(async () => (await peer.backend.ask("GET", `/conflicts?prefix=${prefix}`)).conflicts.length > 0);
  const { documents } = await peer.backend.ask("GET", `/documents?prefix=${prefix}cancelled&deleted=true`);
  expect(documents).toMatchObject([{ state: "deleted" }]);
  expect(incidents.failures).toBe(0);
});
