/** Serves pages, a chat WebSocket and Yarrow documents on one port of an Express application. */
import { createServer } from "node:http";
import { createPeer } from "@yarrow/core";
import express from "express";
import { WebSocketServer } from "ws";

// A real application would look up a session or verify a signed token here.
const users = new Map([
  ["token-of-ann", { user: "ann", access: "write" }],
  ["token-of-rita", { user: "rita", access: "read" }],
]);
const peer = await createPeer({ data: process.env.DATA ?? "./data", authorize: ({ token }) => users.get(token) });

const app = express();
// Register this before body parsers such as `express.json()`, which would consume the request body.
app.all("/documents/{*name}", peer.handleRequest);
app.get("/", (request, response) => response.send("my pages"));

// Without `noServer`, the chat server would reject all other WebSocket requests.
const chat = new WebSocketServer({ noServer: true });
chat.on("connection", (socket) => socket.on("error", console.error).on("message", (text) => socket.send(text)));

// Express does not handle WebSockets, so route them on the underlying server.
const server = createServer(app);
server.on("upgrade", (request, socket, head) => {
  if (request.url.startsWith("/notes")) peer.handleUpgrade(request, socket, head);
  else if (request.url === "/chat")
    chat.handleUpgrade(request, socket, head, (client) => chat.emit("connection", client));
  else socket.destroy();
});
server.listen(process.env.PORT ?? 8080, "127.0.0.1", () => console.log(`http://127.0.0.1:${server.address().port}`));
