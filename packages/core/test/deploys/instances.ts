/** Instances of a service for the tests of deploys. */
import { onTestFinished } from "vitest";
import * as Y from "yjs";
import { createPeer } from "../../src/peer/create-peer.ts";
import { temporaryFolder } from "../peers.ts";

/** Nothing listens there. */
export const NOWHERE = "ws://127.0.0.1:1";
/** For a close that must succeed. It only catches hangs. */
export const PATIENT = { timeoutMs: 120_000 };
/** For a close that must fail. */
export const BRIEF = { timeoutMs: 300 };
const QUICK = { redialMinMs: 20, redialMaxMs: 100, digestSettleMs: 20, roundBackoffMinMs: 20 };

/** Peers close in the reverse order of their start, so an ephemeral one normally finds a writer. */
export async function start(peers = [], options = {}) {
  const data = options.data ?? temporaryFolder();
  const warnings = [];
  const peer = await createPeer({
    listen: "127.0.0.1:0",
    cluster: "service",
    yjs: Y,
    authorize: () => ({ user: "ann", access: "manage" }),
    peers: peers.map((one) => one.url ?? one),
    log: ({ level, message }) => void (level === "warn" && warnings.push(message)),
    ...options,
    limits: { ...QUICK, ...options.limits },
    data,
  });
  onTestFinished(() => peer.close().catch((error) => error.code === "YARROW_HANDOVER_FAILED" || Promise.reject(error)));
  return Object.assign(Object.create(peer), { peer, data, warnings });
}

export async function startReady(peers, options = {}) {
  const instance = await start(peers, { ephemeral: PATIENT, ...options });
  await instance.ready();
  return instance;
}

export const put = (peer, name, value = { name }) => peer.write(name, value, { format: "json", overwrite: true });
export const namesAt = (peer, prefix = "") => peer.documents({ prefix, limit: 1_000 }).map(({ name }) => name);
export const statusOf = async (peer, path) =>
  (await fetch(peer.url.replace("ws", "http") + path, { headers: { authorization: "Bearer ann" } })).status;
export const openLinks = (peer) => peer.status().links.filter(({ state }) => state === "open").length;

/** Resolves to what the peer is waiting for, or to undefined if it is ready. */
export const awaitedBy = (peer) => peer.ready({ timeoutMs: 0 }).catch(({ message }) => message);
