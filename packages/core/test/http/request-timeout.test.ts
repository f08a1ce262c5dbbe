/** Node's timeout for a whole request, on a real peer. The tests trigger it by shortening it on the peer's server. */
import { once } from "node:events";
import { Server, request } from "node:http";
import { expect, it, onTestFinished, vi } from "vitest";
import { uploads } from "../../src/base/memory/upload-budget.ts";
import { startWithDocument } from "../features/files/helpers.ts";
import { until } from "../peers.ts";

const HALF = Buffer.alloc(100_000, "x");

/** Sends half of a body. After `timeOut`, a request that has made progress has `leftMs` for its next bytes. */
async function beginUpload(method, path, token = "ann", half = HALF) {
  let server;
  const { listen } = Server.prototype;
  const spy = vi.spyOn(Server.prototype, "listen").mockImplementation(function (...args) {
    server = Object.assign(this, { connectionsCheckingInterval: 10 });
    return listen.apply(this, args);
  });
  onTestFinished(() => spy.mockRestore());
  const { peer } = await startWithDocument({
    authorize: ({ token }) => token === "ann" && { user: "ann", access: "write" },
  });
  const headers = { authorization: `Bearer ${token}`, "content-type": "text/plain", "content-length": 2 * half.length };
  const upload = request(peer.url.replace("ws:", "http:") + path, { method, headers }).on("error", () => undefined);
  onTestFinished(() => void upload.destroy());
  const status = once(upload, "response").then(([response]) => response.resume().statusCode);
  upload.write(half);
  const timeOut = async (leftMs) => {
    Object.assign(server, { requestTimeout: 1, headersTimeout: 1 });
    server.prependOnceListener("clientError", () => (server.requestTimeout = leftMs));
    const [, socket] = await once(server, "clientError");
    return socket;
  };
  return { peer, server, upload, status, timeOut };
}

it.each([
  ["POST", "/files/a"],
  ["PUT", "/documents/b"],
])("[TUS8] %s %s outlasts the request timeout while it makes progress", async (method, path) => {
  const { upload, status, timeOut } = await beginUpload(method, path);
  await until(() => uploads.bytes === HALF.length);
  await timeOut(300_000);
  upload.end(HALF);
  expect(await status).toBe(200);
});

it("[STRM5] a stream outlasts the request timeout, however little it sends", async () => {
  const { peer, upload, status, timeOut } = await beginUpload("POST", "/stream/b?append=true", "ann", Buffer.from("x"));
  const written = async () => (await peer.read("b", { format: "text" }).catch(() => undefined))?.content;
  await until(async () => (await written()) === "x");
  expect((await timeOut(300_000)).writable).toBe(true);
  upload.end("y");
  expect([await status, await written()]).toEqual([200, "xy"]);
});

it("[TUS8] an upload that stalls is ended", async () => {
  const { status, timeOut } = await beginUpload("POST", "/files/a");
  await until(() => uploads.bytes === HALF.length);
  await timeOut(200);
  expect(await status).toBe(408);
  await until(() => uploads.bytes === 0);
});

it("[TUS8] the bytes of an unauthenticated request do not extend its time", async () => {
  const { server, status, timeOut } = await beginUpload("POST", "/files/a", "stranger");
  server.keepAliveTimeout = 0;
  expect(await status).toBe(401);
  expect((await timeOut(300_000)).writable).toBe(false);
});
