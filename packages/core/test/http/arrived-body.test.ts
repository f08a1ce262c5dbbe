/** A small body that has already arrived is taken at once. Its request must end like any other. */
import { once } from "node:events";
import { createServer } from "node:http";
import { connect } from "node:net";
import { text } from "node:stream/consumers";
import { expect, it, onTestFinished } from "vitest";
import { startPeer } from "../peers.ts";

function put(name, body, connection) {
  const headers = `Host: localhost\r\nContent-Type: text/plain\r\nContent-Length: ${body.length}\r\nConnection: ${connection}`;
  return `PUT /documents/${name} HTTP/1.1\r\n${headers}\r\n\r\n${body}`;
}

it("bodies that arrive with their headers or in parts are stored whole, and their requests end", async () => {
  const peer = await startPeer({ authorize: () => ({ user: "ann", access: "write" }) });
  const ended = [];
  const server = createServer((request, response) => {
    request.on("end", () => ended.push(request.url));
    peer.handleRequest(request, response);
  }).listen(0, "127.0.0.1");
  onTestFinished(() => void server.close());
  await once(server, "listening");
  const socket = connect(server.address().port, "127.0.0.1");
  const answers = text(socket);
  const second = put("split", "second", "close");
  socket.write(put("whole", "first", "keep-alive") + second.slice(0, -3));
  await expect.poll(() => peer.documents().length).toBe(1);
  socket.write(second.slice(-3));

  expect((await answers).match(/HTTP\/1.1 20\d/g)).toHaveLength(2);
  expect((await peer.read("whole", { format: "text" })).content).toBe("first");
  expect((await peer.read("split", { format: "text" })).content).toBe("second");
  expect(ended).toEqual(["/documents/whole", "/documents/split"]);
});
