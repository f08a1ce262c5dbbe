/** Helpers for tests of spaces. */
import { once } from "node:events";
import { request } from "node:http";
import { join } from "node:path";
import * as release4 from "@hocuspocus/provider";
import Database from "better-sqlite3";
import * as release2 from "hocuspocus-provider-2";
import * as release3 from "hocuspocus-provider-3";
import { onTestFinished } from "vitest";
import { WebSocket } from "ws";
import * as Y from "yjs";
import { ProviderSocket } from "../provider-socket.ts";

export const put = (peer, name, text) => peer.write(name, text, { root: "body", format: "text", overwrite: true });
export const textOf = async (peer, name) => (await peer.show(name))?.roots.body?.value;
export const namesOf = (peer, options = {}) => peer.documents(options).map(({ name }) => name);
export const stateOf = (peer, space) => peer.status().spaces.find(({ name }) => name === space)?.state;
export const isLinked = (peer) => peer.status().links.some(({ state }) => state === "open");

export function updateOf(text) {
  const doc = new Y.Doc();
  doc.getText("body").insert(0, text);
  return Y.encodeStateAsUpdate(doc);
}

/** Every name in a folder's database, whether or not it is served. */
export function storedNames(folder) {
  const database = new Database(join(folder, "yarrow.db"), { readonly: true });
  try {
    return database.prepare("SELECT name FROM document ORDER BY name").pluck().all();
  } finally {
    database.close();
  }
}

/** Takes the token as a user's name and grants every right. */
export const anyUser = ({ token }) => (token ? { user: token, access: "manage" } : undefined);

/** Sends an HTTP request to a URL, or to the control socket of a folder. */
export async function ask(to, method, path, { token = "ann", body, headers: more } = {}) {
  const { hostname, port } = to.startsWith("/") ? {} : new URL(to);
  const target = to.startsWith("/") ? { socketPath: join(to, "control.sock") } : { hostname, port };
  const type = typeof body === "object" ? "application/json" : "text/plain";
  const headers = { ...(token && { authorization: `Bearer ${token}` }), ...(body && { "content-type": type }) };
  const sent = request({ ...target, method, path, headers: { ...headers, ...more }, agent: false });
  sent.end(typeof body === "object" ? JSON.stringify(body) : body);
  const [response] = await once(sent, "response");
  const text = (await response.toArray()).join("");
  const isJson = method !== "HEAD" && response.headers["content-type"] === "application/json";
  return { status: response.statusCode, text, json: isJson ? JSON.parse(text) : undefined };
}

/** Connects as y-websocket does, sends an edit at once, and returns how the connection was closed. */
export async function refusalOf(url) {
  const socket = new WebSocket(url);
  onTestFinished(() => socket.terminate());
  const update = updateOf("stray");
  socket.on("open", () => socket.send(Uint8Array.of(0, 2, update.length, ...update)));
  const [code, reason] = await once(socket, "close");
  return `${code} ${reason}`;
}

/** Opens a Hocuspocus socket. `open` attaches a provider, whose `denials` lists the reasons that it was given. */
export function hocuspocus(url, release = 4) {
  const { HocuspocusProvider, HocuspocusProviderWebsocket } = { 2: release2, 3: release3, 4: release4 }[release];
  const closes = [];
  const onClose = ({ event }) => closes.push(event.code);
  const options = { url, WebSocketPolyfill: ProviderSocket, onClose, delay: 100, minDelay: 50, maxDelay: 200 };
  const websocketProvider = new HocuspocusProviderWebsocket(options);
  onTestFinished(() => websocketProvider.destroy());
  const open = (name, token = "ann") => {
    const denials = [];
    const onAuthenticationFailed = ({ reason }) => denials.push(reason);
    const provider = new HocuspocusProvider({
      websocketProvider,
      name,
      token,
      broadcast: false,
      onAuthenticationFailed,
    });
    provider.attach?.();
    onTestFinished(() => provider.destroy());
    return Object.assign(provider, { denials, text: provider.document.getText("body") });
  };
  return { open, closes };
}
