/** Peers with the option `databaseTransfer`, and control over the frames that a giver sends. */
import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { expect, onTestFinished, vi } from "vitest";
import { WebSocket } from "ws";
import { stagingFolder } from "../../src/database-transfer/staging.ts";
import { namesAt, PATIENT, put, start } from "../deploys/instances.ts";
import { withDelays } from "../delays.ts";

/** No transfer stalls unless a test makes it, however busy the machine is. */
const NO_STALLS = withDelays({ transferStallMs: 120_000 });

export async function startLogged(peers, options) {
  const lines = [];
  const log = (line) => void lines.push(line);
  const peer = await start(peers, { databaseTransfer: true, ...NO_STALLS, log, ...options });
  const logged = (text) => lines.filter(({ message }) => message.includes(text));
  return Object.assign(peer, { logged });
}

/** A lasting writer with one document, and with a projection if `query` is set. */
export async function startGiver(options = {}, peers = []) {
  const giver = await startLogged(peers, options);
  if (peers.length > 0 || options.spaces !== undefined) return giver;
  await put(giver, "shop/settings", { text: "blue" });
  if (options.query === true) await giver.search("blue");
  return giver;
}

export const startReceiver = (peers, options = {}) => startLogged(peers, { ephemeral: PATIENT, ...options });

/** "copy", or the reason why the peer has started empty. */
export function outcomeOf(receiver) {
  if (receiver.logged("starting from a copy").length > 0) return "copy";
  return receiver.logged("without a database transfer")[0]?.fields.reason;
}

export const hasStaging = ({ data }) => existsSync(stagingFolder(data));

/** Another process reads the files, because closing them here would drop SQLite's locks. */
export function filesWith(folder, text) {
  return spawnSync("grep", ["-rlaF", "-D", "skip", text, folder], { encoding: "utf8" }).stdout;
}

export async function expectSyncedInstead(receiver, giver, reason) {
  expect(outcomeOf(receiver)).toMatch(reason);
  expect(hasStaging(receiver)).toBe(false);
  await receiver.ready();
  expect(namesAt(receiver)).toEqual(namesAt(giver));
}

/** What a giver with a projection sends, in order. Each file's bytes may take several frames. */
export const STAGES = ["offer", "file query.db", "bytes query.db", "file yarrow.db", "bytes yarrow.db", "end"];

/**
 * Calls `act` once, before a giver sends the first frame of a stage. The frame waits for it, and is replaced if it
 * resolves to a string or a Buffer.
 */
export function atStage(wanted, act) {
  const send = Reflect.get(WebSocket.prototype, "send");
  const files = new WeakMap();
  let isDone = false;
  const spy = vi.spyOn(WebSocket.prototype, "send").mockImplementation(function (frame, ...rest) {
    const message = typeof frame === "string" ? JSON.parse(frame) : { type: "bytes" };
    if (message.type === "file") files.set(this, message.name);
    const stage = ["file", "bytes"].includes(message.type) ? `${message.type} ${files.get(this)}` : message.type;
    if (isDone || stage !== wanted) return send.call(this, frame, ...rest);
    isDone = true;
    void Promise.resolve(act(this, frame)).then((other) => {
      const isFrame = typeof other === "string" || Buffer.isBuffer(other);
      return send.call(this, isFrame ? other : frame, ...rest);
    });
  });
  onTestFinished(() => spy.mockRestore());
}

/** Holds a transfer at a stage. `reached` resolves when it is there. */
export function holdAt(stage) {
  const reached = Promise.withResolvers();
  const released = Promise.withResolvers();
  atStage(stage, () => {
    reached.resolve();
    return released.promise;
  });
  return { reached: reached.promise, release: () => released.resolve() };
}
