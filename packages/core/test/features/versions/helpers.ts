import { spawnSync } from "node:child_process";
import { onTestFinished } from "vitest";
import { WebSocket } from "ws";
import { WebsocketProvider } from "y-websocket";
import * as Y from "yjs";
import { settle, until } from "../../peers.ts";

export async function edit(peer, name, change, principal?) {
  await using note = await peer.open(name, { principal });
  change(note.doc.getText("body"), note.doc);
  await note.saved();
}

export const append = (peer, name, text, principal?) =>
  edit(peer, name, (body) => body.insert(body.length, text), principal);

export const textOf = async (peer, name) => (await peer.show(name))?.roots.body?.value ?? "";

export const synced = (...peers) => settle(...peers);

export async function cut(peer) {
  await peer.pauseLinks(true);
  await until(() => peer.status().links.every(({ state }) => state !== "open"));
}

/** Every token is the name of a user who may manage all documents. */
export const byName = ({ token }) => token && { user: token, access: "manage" };

export async function tab(peer, name, user, doc = new Y.Doc()) {
  const options = { WebSocketPolyfill: WebSocket, disableBc: true, params: { token: user } };
  const provider = new WebsocketProvider(peer.url, name, doc, options);
  onTestFinished(() => provider.destroy());
  await until(() => provider.synced);
  return { doc, provider, body: doc.getText("body") };
}

export async function call(peer, method, path, { user = "ann", body, type = "application/json", more } = {}) {
  const headers = { authorization: `Bearer ${user}`, "content-type": type, ...more };
  const response = await peer.fetch(new Request(`http://localhost${path}`, { method, headers, body }));
  return { status: response.status, json: await response.json() };
}

/** The files that contain the text. Another process reads them, because closing them here would drop SQLite's locks. */
export function filesWith(folder, text) {
  return spawnSync("grep", ["-rlaF", "-D", "skip", text, folder], { encoding: "utf8" })
    .stdout.split("\n")
    .filter(Boolean);
}
