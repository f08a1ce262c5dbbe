/** Serves pages, a chat WebSocket and Yarrow documents on one port of a Fastify application. */
import { EventEmitter } from "node:events";
import websocket from "@fastify/websocket";
import { createPeer } from "@yarrow/core";
import fastify from "fastify";

// A real application would look up a session or verify a signed token here.
const users = new Map([
  ["token-of-ann", { user: "ann", access: "write" }],
  ["token-of-rita", { user: "rita", access: "read" }],
]);
const peer = await createPeer({ data: process.env.DATA ?? "./data", authorize: ({ token }) => users.get(token) });

const app = fastify();
app.get("/", () => "my pages");
// Use a hook, because Fastify consumes the request body before it calls a handler.
const toPeer = async (request, reply) => {
  reply.hijack();
  peer.handleRequest(request.raw, reply.raw);
};
app.all("/documents/*", { onRequest: toPeer }, () => undefined);

// @fastify/websocket would take every WebSocket request, so pass it only those that are not for the peer.
const others = new EventEmitter();
await app.register(websocket, { options: { server: others } });
app.get("/chat", { websocket: true }, (socket) => socket.on("message", (text) => socket.send(text)));

app.server.on("upgrade", (request, socket, head) => {
  if (request.url.startsWith("/notes")) peer.handleUpgrade(request, socket, head);
  else others.emit("upgrade", request, socket, head);
});
console.log(await app.listen({ port: process.env.PORT ?? 8080, host: "127.0.0.1" }));
