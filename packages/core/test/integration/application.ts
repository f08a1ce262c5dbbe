/** An application on loopback that answers signed requests, and clients for the peers that ask it. */
import { createPrivateKey } from "node:crypto";
import { text } from "node:stream/consumers";
import { SignJWT } from "jose";
import { Webhook } from "standardwebhooks";
import { onTestFinished } from "vitest";
import { WebSocket } from "ws";
import { WebsocketProvider } from "y-websocket";
import * as Y from "yjs";
import { SECRET, startReceiver } from "../features/consumers/receiver.ts";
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

/** Reads a peer's request, and throws unless the Standard Webhooks reference library accepts its signature. */
export const readSigned = async (request) => new Webhook(SECRET).verify(await text(request), request.headers);

/** By default, the token was issued ten seconds ago. */
export function signJwt(key, user, { docs = { "*": "write" }, ...claims } = {}) {
  return new SignJWT({ docs, iat: Math.floor(Date.now() / 1_000) - 10, ...claims })
    .setProtectedHeader({ alg: "ES256" })
    .setSubject(user)
    .setExpirationTime("1y")
    .sign(createPrivateKey(key.privateKey));
}

/** A stock y-websocket provider. `closes` lists the close codes that it has received. */
export function openTab(peer, name, { token, headers, doc = new Y.Doc() } = {}) {
  class Socket extends WebSocket {
    constructor(url) {
      super(url, { headers });
    }
  }
  const options = { WebSocketPolyfill: Socket, disableBc: true, params: token === undefined ? {} : { token } };
  // Each provider listens for the exit of the process.
  process.setMaxListeners(process.getMaxListeners() + 1);
  const provider = new WebsocketProvider(peer.url, encodeURIComponent(name), doc, options);
  const closes = [];
  provider.on("connection-close", (event) => event !== null && closes.push(event.code));
  onTestFinished(() => {
    provider.destroy();
    doc.destroy();
    process.setMaxListeners(process.getMaxListeners() - 1);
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
