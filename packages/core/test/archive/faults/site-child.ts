/** The process of one site. It calls the functions below, or else the peer's methods, for its parent. */
import { createPeer } from "../../../src/peer/create-peer.ts";
import { settled } from "../../../src/settling/settled.ts";
import { withDelays } from "../../delays.ts";
import { dieInUpload, setClockAhead } from "./preload.ts";
import { documentsOf, rootOf } from "./state.ts";

const DELAYS = { turnMs: 100, ownMs: 100, othersMs: 700, othersYoungestMs: 500, maintenanceMs: 500 };

let peer;
const calls = {
  setClockAhead,
  dieInUpload,
  async start(options) {
    peer = await createPeer({ ...options, ...withDelays({ archive: DELAYS }), log() {} });
    return peer.url;
  },
  isReady: () => [peer.status(), ...(peer.status().spaces ?? [])].every(({ state }) => state === "ready"),
  settle: () => settled(peer, { timeoutMs: 120_000 }),
  root: (space) => rootOf(peer, space),
  documents: (space) => documentsOf(peer, space),
};

process.on("disconnect", () => process.exit());
process.on("message", async ({ id, method, args }) => {
  try {
    process.send({ id, result: await (method in calls ? calls[method](...args) : peer[method](...args)) });
  } catch (error) {
    process.send({ id, error: { code: error.code, message: `${method}: ${error.stack}` } });
  }
});
