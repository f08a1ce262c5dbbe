/**
 * Real clients follow one list at two peers, which are processes of their own. An office writes, deletes and causes
 * conflicts, while peers are killed and stopped, users are revoked, tokens expire, and lines are slow, cut or buffered.
 *
 * `TEST_SEEDS="$(seq 100 110)" vitest run packages/client/test/lines/random-feeds` tries other seeds. A seed fixes the
 * steps, but not the timing of the network.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { expect, it, onTestFinished, vi } from "vitest";
import * as Y from "yjs";
import { createApplicationKey } from "@yarrow/core/src/auth/application-key.ts";
import { signToken } from "@yarrow/core/src/auth/sign-token.ts";
import { temporaryFolder, until } from "@yarrow/core/test/peers.ts";
import { freePort } from "@yarrow/testing/free-port";
import { congruential } from "@yarrow/testing/random";
import { seeds } from "@yarrow/testing/rounds";
import { collection } from "../../src/collection.ts";
import { startClient } from "../clients.ts";
import { startFeedProxy } from "./feed-proxy.ts";
import { Line } from "./line.ts";

const STEPS = 150;
const CHECK_EVERY = 50;
const NAMES = 15;
/** Any other action has the weight 4. */
const WEIGHTS = { write: 50, writeMany: 15, kill: 1 };
const HOUR_MS = 3_600_000;
const CATCH_UP = { timeout: 90_000, interval: 100 };

/** Each gives the URL by which a device reaches a peer. */
const PATHS = {
  direct: async (peer) => peer,
  slow: (peer) => Line.to(peer, { kbits: 64, roundTripMs: 300 }),
  buffering: (peer) => startFeedProxy(peer, { holds: "response" }),
  cutting: (peer) => startFeedProxy(peer, { totalMs: 1_500 }),
};

async function startSite(key, others) {
  const port = await freePort();
  const script = join(import.meta.dirname, "../token-peer-child.ts");
  const words = ["--conditions=yarrow-src", script, temporaryFolder(), port, key, ...others.map(({ url }) => url)];
  let child;
  const start = async () => {
    child = spawn(process.execPath, words, { stdio: ["ignore", "pipe", "inherit"] });
    await once(child.stdout, "data");
  };
  const stop = (signal) => Promise.all([once(child, "exit"), child.kill(signal)]);
  onTestFinished(() => void child.kill("SIGKILL"));
  await start();
  return { url: `ws://127.0.0.1:${port}`, restart: (signal) => stop(signal).then(start) };
}

async function startWorld(seed) {
  const { below } = congruential(seed * 7_919);
  const oneOf = (choices) => choices[below(choices.length)];
  const { privateKey, publicKey } = createApplicationKey();
  const sites = [await startSite(publicKey, [])];
  sites.push(await startSite(publicKey, sites));
  const sign = (user, forMs, documents = { "jobs/*": "read" }) =>
    signToken({ privateKey, user, documents, forMs, history: true });
  const authorization = `Bearer ${await sign("office", HOUR_MS, { "*": "manage" })}`;
  /** The office works at the first peer. It repeats a request only if a peer that is starting has refused it. */
  const ask = async (method, path, body?) => {
    const init = { method, headers: { authorization, "content-type": "application/json" }, body: JSON.stringify(body) };
    let response;
    await until(async () => (response = await fetch(sites[0].url.replace("ws", "http") + path, init)).status !== 503);
    const text = await response.text();
    expect(response.status, `${method} ${path}: ${text}`).toBeLessThan(300);
    return text;
  };

  /** By name, the step of the last write. */
  const written = new Map();
  const devices = [];
  const leaks = [];
  let step = 0;

  const addDevice = async (path, life) => {
    const user = `user-${devices.length}`;
    const order = below(2) ? sites : sites.toReversed();
    const peers = await Promise.all(order.map(async (site) => (await PATHS[path](site)).url));
    const fixed = await sign(user, life === "expiring" ? 4_000 : HOUR_MS);
    const token = life === "renewed" ? () => sign(user, 4_000) : fixed;
    const list = collection(startClient({ peers, token }), "jobs/");
    const endsAt = JSON.parse(Buffer.from(fixed.split(".")[1], "base64url")).exp * 1_000;
    const device = { user, path, life, list, endsAt, lastStep: Infinity };
    list.subscribe(({ records }) => {
      for (const { name, value } of records)
        if (value.step > device.lastStep)
          leaks.push(`${user} (${path}, ${life}) has ${name} of step ${Number(value.step)}`);
    });
    devices.push(device);
  };

  const write = async (count, bytes) => {
    const names = [...new Set(Array.from({ length: count }, () => `jobs/${below(NAMES)}`))];
    for (const device of devices) if (device.endsAt <= Date.now() && device.life === "expiring") end(device, step - 1);
    const value = { step, text: String(step % 10).repeat(bytes) };
    await ask("POST", "/records?prefix=jobs/", { records: names.map((name) => ({ name, value })) });
    for (const name of names) written.set(name, step);
  };
  const end = (device, lastStep) => (device.lastStep = Math.min(device.lastStep, lastStep));

  const actions = {
    write: () => write(1, 10),
    writeMany: () => write(8, 500),
    writeLarge: () => write(1, 3_000),
    writeElsewhere: () => ask("POST", "/records", { records: [{ name: "other/1", value: { step } }] }),
    async delete() {
      const name = `jobs/${below(NAMES)}`;
      if (written.delete(name)) await ask("DELETE", `/documents/${name}`);
    },
    async conflict() {
      const name = `jobs/disputed-${step}`;
      for (const task of ["one", "two"])
        await ask("POST", "/documents?prefix=jobs/", { writes: [creation(name, task)] });
      written.set(name, undefined);
    },
    join: () => addDevice(oneOf(Object.keys(PATHS)), oneOf(["lasting", "lasting", "renewed", "expiring"])),
    async revoke() {
      const candidates = devices.slice(Object.keys(PATHS).length).filter(({ life }) => life === "lasting");
      const device = oneOf(candidates);
      if (!device) return;
      // A token's time of issue is in whole seconds.
      await ask("POST", "/revoke", { user: device.user, before: Date.now() + 1_000 });
      end(device, step);
    },
    kill: () => oneOf(sites).restart(oneOf(["SIGKILL", "SIGKILL", "SIGTERM"])),
  };
  const lots = Object.keys(actions).flatMap((name) => Array(WEIGHTS[name] ?? 4).fill(name));

  const transcript = [];
  const takeStep = async (forced?) => {
    const name = forced ?? oneOf(lots);
    transcript.push(`${++step} ${name}`);
    await actions[name]();
    await pause(oneOf([0, 0, 20, 100, 250]));
  };

  const check = async () => {
    const rowOf = (name, at, conflicts) => [name, { step: at, conflicts }];
    const expected = Object.fromEntries([...written].map(([name, at]) => rowOf(name, at, at ? 0 : 1)));
    for (const { user, path, life, list, lastStep } of devices) {
      if (life === "expiring" || lastStep < Infinity) continue;
      const rows = () => list.state.records.map(({ name, value, conflicts = 0 }) => rowOf(name, value.step, conflicts));
      const message = `${user} (${path}, ${life}) after: ${transcript.join(", ")}`;
      await vi.waitFor(() => expect(Object.fromEntries(rows()), message).toEqual(expected), CATCH_UP);
    }
  };
  return { addDevice, takeStep, check, leaks, transcript };
}

/** As a device does that has not seen that the name is taken. */
function creation(name, task) {
  const doc = new Y.Doc();
  const base = Y.encodeStateAsUpdate(doc).toBase64();
  doc.getMap("data").set("task", task);
  const update = Y.encodeStateAsUpdate(doc).toBase64();
  return { name, incarnation: 0, base, update, client: doc.clientID, creator: doc.clientID };
}

it.for(seeds(2))("[COL1604] [DEV1603] no change is missed, and none reaches a revoked user (seed %i)", async (seed) => {
  const { addDevice, takeStep, check, leaks, transcript } = await startWorld(seed);
  // The first device of each path is never revoked.
  for (const path of [...Object.keys(PATHS), ...Object.keys(PATHS)]) await addDevice(path, "lasting");
  for (let step = 1; step <= STEPS; step++) {
    // Every run has a kill and a revocation.
    await takeStep({ 40: "revoke", 80: "kill" }[step]);
    if (step % CHECK_EVERY === 0) await check();
    expect(leaks, transcript.join(", ")).toEqual([]);
  }
});
