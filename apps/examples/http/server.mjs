/** Serves pages, a chat WebSocket and Yarrow documents on one port of Node's own HTTP server. */
import { createServer } from "node:http";
import { createPeer } from "@yarrow/core";
import { WebSocketServer } from "ws";

// A real application would look up a session or verify a signed token here.
const users = new Map([
  ["token-of-ann", { user: "ann", access: "write" }],
  ["token-of-rita", { user: "rita", access: "read" }],
]);
const peer = await createPeer({ data: process.env.DATA ?? "./data", authorize: ({ token }) => users.get(token) });

const server = createServer((request, response) => {
  if (request.url.startsWith("/documents/")) peer.handleRequest(request, response);
  else response.end("my pages");
});

// Without `noServer`, the chat server would reject all other WebSocket requests.
const chat = new WebSocketServer({ noServer: true });
chat.on("connection", (socket) => socket.on("error", console.error).on("message", (text) => socket.send(text)));

server.on("upgrade", (request, socket, head) => {
  if (request.url.startsWith("/notes")) peer.handleUpgrade(request, socket, head);
  else if (request.url === "/chat")
    chat.handleUpgrade(request, socket, head, (client) => chat.emit("connection", client));
  else socket.destroy();
});
server.listen(process.env.PORT ?? 8080, "127.0.0.1", () => console.log(`http://127.0.0.1:${server.address().port}`));
