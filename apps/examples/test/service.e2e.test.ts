/** Deploys the example of "Deploy a service" under load, as real processes whose disks are destroyed when they exit. */
import { spawn } from "node:child_process";
import { generateKeyPairSync } from "node:crypto";
import { once } from "node:events";
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { expect, it, onTestFinished } from "vitest";
import { startPeer, temporaryFolder, until } from "@yarrow/core/test/peers.ts";

const SERVER = fileURLToPath(new URL("../service/server.mjs", import.meta.url));
const WRITER = fileURLToPath(new URL("../service/writer.mjs", import.meta.url));
const REQUESTS_MAX = 5_000;
const CARTS = 60;
const USERS = 3;

function createKey() {
  const key = join(temporaryFolder(), "peer.key");
  const pem = generateKeyPairSync("ed25519").privateKey.export({ type: "pkcs8", format: "pem" });
  writeFileSync(key, pem, { mode: 0o600 });
  return key;
}

/** Node's arguments for the example as the guide changes it without a lasting writer: each instance has the consumer. */
function serverWithConsumer() {
  const [consumer] = readFileSync(WRITER, "utf8").match(/^await peer\.consume.*\n/m);
  const source = readFileSync(SERVER, "utf8").replace(/^(?=.*waiting for the cluster's data)/m, () => consumer);
  return ["--input-type=module", "--eval", source];
}

function launch(key, others, data, args = [SERVER]) {
  const PEERS = others.map(({ peerUrl }) => peerUrl).join() || undefined;
  const env = {
    ...process.env,
    DATA: data,
    HOST: "127.0.0.1",
    PORT: "0",
    PEER_PORT: "0",
    PEER_KEY: key,
    PEERS,
    STOP_MS: "120000",
  };
  const child = spawn(process.execPath, args, { cwd: dirname(SERVER), env, stdio: ["ignore", "pipe", "pipe"] });
  child.stderr.pipe(process.stderr);
  const exited = once(child, "close");
  onTestFinished(() => (child.kill("SIGKILL"), exited));
  return { child, exited };
}

async function startWriter(key) {
  const { child } = launch(key, [], temporaryFolder(), [WRITER]);
  const lines = [];
  createInterface(child.stdout).on("line", (line) => lines.push(line));
  await until(() => lines.length > 0);
  return { peerUrl: lines[0], mails: () => lines.slice(1) };
}

async function startInstance(key, others, { data = temporaryFolder(), args, mails } = {}) {
  const { child, exited } = launch(key, others, data, args);
  const ready = Promise.withResolvers();
  createInterface(child.stdout).on("line", (line) =>
    line.startsWith("http") ? ready.resolve(line) : mails.push(line),
  );
  void exited.then(() => ready.reject(new Error("the instance ended before it was ready")));
  const [url, peerUrl] = (await ready.promise).split(" ");
  const signal = (name) => child.kill(name);
  const stop = async () => {
    signal("SIGTERM");
    const [code] = await exited;
    rmSync(data, { recursive: true });
    return code;
  };
  return { url, peerUrl, signal, stop, exited };
}

async function put({ url }, name, value) {
  const request = { method: "PUT", headers: { "content-type": "application/json" }, body: JSON.stringify(value) };
  return (await fetch(`${url}/records/${name}`, request)).status;
}

async function get({ url }, name) {
  const response = await fetch(`${url}/records/${name}`);
  return response.ok ? response.json() : response.status;
}

/** Resolves at the instance's own commit, while the request still waits for the writer. */
async function putUnconfirmed(instance, name, value) {
  void put(instance, name, value).catch(() => "refused");
  await expect.poll(() => get(instance, name)).toEqual(value);
}

const settingsAt = async ({ url }) => (await fetch(`${url}/settings`)).json();

async function changeSettings({ url }, fields) {
  const request = { method: "PATCH", headers: { "content-type": "application/json" }, body: JSON.stringify(fields) };
  expect((await fetch(`${url}/settings`, request)).status).toBe(204);
}

/** Replaces a fleet twice amid 21 orders, checks that nothing is lost or reset, and returns its last instance. */
async function replaceUnderLoad(startBeside, mails) {
  let serving = [await startBeside([])];
  expect(await settingsAt(serving[0])).toEqual({ signups: "closed" });
  expect(await get(serving[0], "settings")).toBe(404);
  const negative = { method: "PUT", headers: { "content-type": "application/json" }, body: '{"total":-1}' };
  expect((await fetch(`${serving[0].url}/records/orders/refund`, negative)).status).toBe(422);
  await changeSettings(serving[0], { signups: "open" });
  for (let order = 0; order < 20; order++) await put(serving[0], `orders/${order}`, { order });
  await until(() => mails().length === 20);

  const acknowledged = [];
  const statuses = new Set();
  let sent = 0;
  const load = async (isDone) => {
    while (sent < REQUESTS_MAX && !isDone()) {
      const count = sent++;
      // As a load balancer does, this keeps sending requests to an instance that is stopping.
      const status = await put(serving[count % serving.length], `carts/${count}`, { count }).catch(() => "refused");
      statuses.add(status);
      if (status === 204) acknowledged.push(count);
    }
  };

  for (const size of [2, 1]) {
    const old = serving;
    const goal = sent + CARTS;
    const starting = Array.from({ length: size }, () => startBeside(old));
    const [added] = await Promise.all([Promise.all(starting), load(() => sent >= goal)]);
    for (const instance of added) expect(await settingsAt(instance)).toEqual({ signups: "open" });
    serving = [...old, ...added];
    let hasStopped = false;
    const users = Array.from({ length: USERS }, () => load(() => hasStopped));
    await until(() => sent >= goal + CARTS);
    const codes = await Promise.all(old.map(({ stop }) => stop()));
    hasStopped = true;
    await Promise.all(users);
    expect(codes).toEqual(old.map(() => 0));
    serving = added;
  }

  const [last] = serving;
  for (const count of acknowledged) expect(await get(last, `carts/${count}`)).toEqual({ count });
  expect([204, 503, "refused"]).toEqual(expect.arrayContaining([...statuses]));
  await put(last, "orders/last", { order: 20 });
  await until(() => mails().includes("mail for orders/last"));
  return last;
}

it("[EPH1, EPH4] a fleet without a lasting peer is replaced under load, and loses, resets and repeats nothing", async () => {
  const key = createKey();
  const mails = [];
  const startBeside = (others) => startInstance(key, others, { args: serverWithConsumer(), mails });
  const last = await replaceUnderLoad(startBeside, () => mails);
  expect(mails).toHaveLength(21);
  await changeSettings(last, { signups: null });
  expect(await settingsAt(last)).toEqual({ signups: "closed" });
});

it("[EPH1, EPH4] a fleet with a lasting writer is replaced under load, and loses, resets and repeats nothing", async () => {
  const key = createKey();
  const writer = await startWriter(key);
  await replaceUnderLoad(() => startInstance(key, [writer]), writer.mails);
  expect(writer.mails()).toHaveLength(21);
});

it("[EPH11] an instance that restarts while its writer is away listens, and resets no setting", async () => {
  const key = createKey();
  const data = temporaryFolder();
  const lasting = await startPeer({ cluster: "shop", key });
  const others = [{ peerUrl: lasting.url }];
  const crashed = await startInstance(key, others, { data });
  crashed.signal("SIGKILL");
  await crashed.exited;
  await lasting.pauseLinks(true);
  await lasting.writeRecords([{ name: "settings", value: { signups: "open" } }]);

  const instance = await startInstance(key, others, { data });
  await changeSettings(instance, { banner: "Sale" });
  expect(await settingsAt(instance)).toEqual({ signups: "closed", banner: "Sale" });
  await lasting.pauseLinks(false);
  expect(await instance.stop()).toBe(0);
  expect((await lasting.record("settings")).value).toEqual({ signups: "open", banner: "Sale" });
});

it.each(["SIGINT", "SIGTERM"])(
  "[EPH14] an instance hands over after %s, and after a further SIGTERM",
  async (first) => {
    const key = createKey();
    const lasting = await startPeer({ cluster: "shop", key });
    const instance = await startInstance(key, [{ peerUrl: lasting.url }]);
    await lasting.pauseLinks(true);
    await putUnconfirmed(instance, "carts/1", { count: 1 });
    instance.signal(first);
    await until(async () => (await get(instance, "carts/1").catch(() => "refused")).count === undefined);
    const stopped = instance.stop();
    await lasting.pauseLinks(false);
    expect(await stopped).toBe(0);
    expect((await lasting.record("carts/1")).value).toEqual({ count: 1 });
  },
);

it("[EPH14] an instance that restarts on its folder hands over after a signal that comes before it is ready", async () => {
  const [key, data] = [createKey(), temporaryFolder()];
  const lasting = await startPeer({ cluster: "shop", key });
  const others = [{ peerUrl: lasting.url }];
  const crashed = await startInstance(key, others, { data });
  await lasting.pauseLinks(true);
  await putUnconfirmed(crashed, "carts/1", { count: 1 });
  crashed.signal("SIGKILL");
  await crashed.exited;

  const { child, exited } = launch(key, others, data);
  let errors = "";
  child.stderr.on("data", (chunk) => (errors += chunk));
  await until(() => errors.includes("waiting for the cluster's data"));
  child.kill("SIGTERM");
  await lasting.pauseLinks(false);
  expect(await exited).toEqual([0, null]);
  expect((await lasting.record("carts/1")).value).toEqual({ count: 1 });
});
