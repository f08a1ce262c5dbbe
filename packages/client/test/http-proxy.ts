/** A proxy that refuses WebSockets, and buffers each request and response whole. */
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { buffer } from "node:stream/consumers";
import { onTestFinished } from "vitest";
import type { Peer } from "@yarrow/core/src/api/peer.ts";

type Route = (
  path: string,
  forward: (peer: Pick<Peer, "url">, path?: string) => Promise<Response>,
) => Promise<Response>;

/** `route` answers each request, usually by forwarding it. Returns the proxy's URL. */
export async function startHttpProxy(route: Route): Promise<string> {
  const server = createServer(async (request, response) => {
    if (request.method !== "POST") return void response.writeHead(403).end();
    const abort = new AbortController();
    response.on("close", () => abort.abort());
    try {
      const init = { method: "POST", body: await buffer(request), signal: abort.signal };
      const reply = await route(request.url!, ({ url }, path = request.url) =>
        fetch(`http${url!.slice(2)}${path}`, init),
      );
      const body = await reply.bytes();
      response.writeHead(reply.status).end(body);
    } catch {
      response.destroy();
    }
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => server.close().closeAllConnections());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}
