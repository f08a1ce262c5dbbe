/** Devices as bare requests to a peer in this process, and a queue of devices that the test can stop. */
import { onTestFinished } from "vitest";
import { DeviceQueue, REAL_TIME, replaceDeviceQueue } from "../../../src/documents/feed/device-queue.ts";
import { startPeer } from "../../peers.ts";

/** A token is its user's name. Eve may read only `e/`. */
const authorize = ({ token: user, name, prefix }) =>
  user === "eve" && !(name ?? prefix).startsWith("e/") ? undefined : { user, access: "manage" };

export async function startWithDevices(options = {}) {
  const peer = await startPeer({ authorize, query: false, ...options });
  const leaving = [];
  onTestFinished(() => leaving.forEach((one) => one.abort()));

  /** `answer` is the last line, with the records of all lines. `lines` grows while they arrive. */
  const send = (method, query, body, user) => {
    const abort = new AbortController();
    leaving.push(abort);
    const headers = { authorization: `Bearer ${user}`, "content-type": "application/json" };
    const url = `http://127.0.0.1/changes?${new URLSearchParams(query).toString()}`;
    const device = { lines: [], isAnswered: false, leave: () => abort.abort() };
    const read = async () => {
      const init = { method, headers, signal: abort.signal, ...(body && { body: JSON.stringify(body) }) };
      const response = await peer.fetch(new Request(url, init));
      for await (const text of response.body.pipeThrough(new TextDecoderStream()))
        for (const line of text.trim().split("\n")) device.lines.push(JSON.parse(line));
      device.isAnswered = true;
      const records = device.lines.flatMap((line) => line.records ?? []);
      return { status: response.status, ...device.lines.at(-1), records, names: records.map(({ name }) => name) };
    };
    return Object.assign(device, { answer: read().catch((error) => ({ failure: error })) });
  };
  const pull = (body, { prefix = "a/", waitMs = 60_000, user = "ann" } = {}) =>
    send("POST", { prefix, waitMs }, body, user);
  const list = (query, user = "ann") => send("GET", { prefix: "a/", updates: false, ...query }, undefined, user);
  const now = async () => [(await list({ waitMs: 0 }).answer).cursor];
  return { peer, pull, list, now };
}

/** The queue gives no turn until `open`. */
export function stopQueue({ isLoaded = false } = {}) {
  const held = [];
  let isOpen = false;
  const soon = (callback) => (isOpen ? REAL_TIME.soon(callback) : held.push(callback));
  const queue = new DeviceQueue({ ...REAL_TIME, soon });
  Object.defineProperty(queue, "isLoaded", { value: isLoaded });
  const usual = replaceDeviceQueue(queue);
  const open = () => {
    isOpen = true;
    for (const callback of held.splice(0)) REAL_TIME.soon(callback);
  };
  onTestFinished(() => {
    replaceDeviceQueue(usual);
    open();
  });
  return { queue, open, stop: () => void (isOpen = false) };
}
