/** An application on loopback that answers signed requests, and clients for the peers that ask it. */
import { onTestFinished } from "vitest";
import { WebSocket } from "ws";
import { WebsocketProvider } from "y-websocket";
import * as Y from "yjs";
import { SECRET, startReceiver } from "../consumers/receiver.ts";
import { until } from "../peers.ts";

/** `answer(data, response)` returns a status, `[type, body, headers]`, a JSON value, or undefined to stay silent. */
export async function startApplication(answer) {
  const receiver = await startReceiver();
  const application = { url: receiver.url, secret: SECRET, answer, requests: receiver.attempts };
  receiver.respond = async ({ data }, response) => {
    const given = await application.answer(data, response);
    if (typeof given !== "object") return given;
    const [type, body, headers] = Array.isArray(given) ? given : ["application/json", JSON.stringify(given)];
    response.writeHead(200, { "content-type": type, ...headers }).end(body);
    return undefined;
  };
  return application;
}

/** A stock y-websocket provider. `closes` lists the close codes that it has received. */
export function openTab(peer, name, { token, headers, doc = new Y.Doc() } = {}) {
  class Socket extends WebSocket {
    constructor(url) {
      super(url, { headers });
    }
  }
  const options = { WebSocketPolyfill: Socket, disableBc: true, params: token === undefined ? {} : { token } };
  const provider = new WebsocketProvider(peer.url, encodeURIComponent(name), doc, options);
  const closes = [];
  provider.on("connection-close", (event) => event !== null && closes.push(event.code));
  onTestFinished(() => {
    provider.destroy();
    doc.destroy();
  });
  return { provider, doc, closes, text: doc.getText("text") };
}

export async function syncedTab(...given) {
  const tab = openTab(...given);
  await until(() => tab.provider.synced);
  return tab;
}

/** Returns a function that sends a request to the peer's main port. An object is sent as JSON. */
export function caller(peer, token, headers = {}) {
  return (method, path, body, type = typeof body === "string" ? "text/plain" : "application/json") =>
    fetch(peer.url.replace("ws", "http") + path, {
      method,
      body: typeof body === "object" && !(body instanceof Uint8Array) ? JSON.stringify(body) : body,
      headers: {
        ...(token === undefined ? {} : { authorization: `Bearer ${token}` }),
        ...(body === undefined ? {} : { "content-type": type }),
        ...headers,
      },
    });
}

export const statusOf = async (asked) => {
  const response = await asked;
  await response.arrayBuffer();
  return response.status;
};

export const byToken = ({ token }) => (token === undefined ? undefined : { user: token, access: "manage" });
