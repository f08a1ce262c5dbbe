/** Serves pages, a chat WebSocket and Yarrow documents on one port of a custom Next.js server. */
import { createServer } from "node:http";
import { createPeer } from "@yarrow/core";
import next from "next";
import { WebSocketServer } from "ws";

// A real application would look up a session or verify a signed token here.
const users = new Map([
  ["token-of-ann", { user: "ann", access: "write" }],
  ["token-of-rita", { user: "rita", access: "read" }],
]);
const peer = await createPeer({ data: process.env.DATA ?? "./data", authorize: ({ token }) => users.get(token) });

const app = next({ dev: process.env.NODE_ENV !== "production", dir: import.meta.dirname });
await app.prepare();
const showPage = app.getRequestHandler();
const server = createServer((request, response) => {
  if (request.url.startsWith("/documents/")) peer.handleRequest(request, response);
  else void showPage(request, response);
});

// Without `noServer`, the chat server would reject all other WebSocket requests.
const chat = new WebSocketServer({ noServer: true });
chat.on("connection", (socket) => socket.on("error", console.error).on("message", (text) => socket.send(text)));

// Next.js handles its own hot-reload WebSocket. It also closes any WebSocket whose path matches one of its pages, so no
// page may start with /notes.
server.on("upgrade", (request, socket, head) => {
  if (request.url.startsWith("/notes")) peer.handleUpgrade(request, socket, head);
  else if (request.url === "/chat")
    chat.handleUpgrade(request, socket, head, (client) => chat.emit("connection", client));
});
server.listen(process.env.PORT ?? 8080, "127.0.0.1", () => console.log(`http://127.0.0.1:${server.address().port}`));
