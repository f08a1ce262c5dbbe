/** A webhook receiver on loopback that verifies every request with the Standard Webhooks reference library. */
import { once } from "node:events";
import fs from "node:fs";
import http from "node:http";
import https from "node:https";
import { text } from "node:stream/consumers";
import { Webhook } from "standardwebhooks";
import { onTestFinished } from "vitest";
import * as Y from "yjs";

export const SECRET = `whsec_${Buffer.from("a secret that only tests ever use").toString("base64")}`;

export const byName = (a, b) => a.localeCompare(b);

/** `receiver.respond` returns a status, or undefined if it handles the response itself. */
export async function startReceiver({ secret = SECRET, certificate } = {}) {
  const receiver = {
    url: "",
    attempts: [],
    accepted: [],
    respond: (_event, _response) => 204,
    names: () => receiver.accepted.map(({ data }) => data.name).sort(byName),
  };
  const handle = async (request, response) => {
    let event;
    try {
      const payload = new Webhook(secret).verify(await text(request), request.headers);
      event = { ...payload, id: request.headers["webhook-id"], path: request.url, headers: request.headers };
    } catch {
      return void response.writeHead(401).end();
    }
    receiver.attempts.push(event);
    const status = await Promise.resolve(receiver.respond(event, response));
    if (status === undefined) return;
    if (status < 300) receiver.accepted.push(event);
    response.writeHead(status).end();
  };
  const tls = certificate && { cert: fs.readFileSync(certificate.cert), key: fs.readFileSync(certificate.key) };
  const server = tls ? https.createServer(tls, handle) : http.createServer(handle);
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => server.close().closeAllConnections());
  receiver.url = `${tls ? "https" : "http"}://127.0.0.1:${server.address().port}/hook`;
  return receiver;
}

export function write(peer, name, content = "x") {
  const doc = new Y.Doc();
  doc.getText("text").insert(0, content);
  return peer.importUpdate(name, Y.encodeStateAsUpdate(doc));
}

/** Writes documents named `prefix0`, `prefix1` and so on, and returns their names in sorted order. */
export async function writeMany(peer, prefix, count) {
  const names = Array.from({ length: count }, (_, index) => `${prefix}${index}`);
  for (let from = 0; from < count; from += 500) {
    await Promise.all(names.slice(from, from + 500).map((name) => write(peer, name)));
  }
  return names.sort(byName);
}

export const statusOf = (peer) => peer.status().consumers[0];
