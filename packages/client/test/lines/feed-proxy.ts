/** An HTTP proxy with the habits that matter to responses which stay open. It follows the global timers, real or fake. */
import { once } from "node:events";
import { createServer, request as send } from "node:http";
import { buffer } from "node:stream/consumers";
import { onTestFinished } from "vitest";

interface Habits {
  /** What it holds back until the response has ended. */
  holds?: "response" | "body";
  /** It ends each response after this time: by closing the connection, or as if the body were complete. */
  totalMs?: number;
  endsCleanly?: boolean;
  /** It answers as a peer that does not know the field `stay`. */
  isOld?: boolean;
}

/** `requests` has the body of each request to `/changes`. The habits can be changed. */
export async function startFeedProxy(peer, habits: Habits = {}) {
  const proxy = {
    url: "",
    habits,
    requests: [],
    open: new Set(),
    opened: () => proxy.requests.filter((one) => one.stay),
  };
  const server = createServer({ keepAliveTimeout: 0, noDelay: true }, async (request, response) => {
    const body = await buffer(request).catch(() => Buffer.alloc(0));
    const fields = request.url.startsWith("/changes") && body.length > 0 ? JSON.parse(String(body)) : undefined;
    if (fields) proxy.requests.push(fields);
    if (fields?.stay && habits.isOld) return void response.writeHead(400).end('{"error":"Unrecognized key: stay"}');
    if (fields?.stay) proxy.open.add(response);
    const { method, headers } = request;
    const onward = send(peer.url.replace("ws", "http") + request.url, { method, headers, agent: false }, (answer) => {
      const { connection: _, ...passed } = answer.headers;
      response.writeHead(answer.statusCode, passed);
      if (!habits.holds) return void answer.on("error", fail).pipe(response);
      if (habits.holds === "body") response.flushHeaders();
      buffer(answer).then((whole) => response.end(whole), fail);
    });
    const fail = () => response.writableEnded || response.destroy();
    const end = () => (habits.endsCleanly ? response.end('{"records":[{"na') : response.destroy());
    const timer = habits.totalMs && setTimeout(end, habits.totalMs);
    response.on("close", () => {
      clearTimeout(timer);
      proxy.open.delete(response);
      onward.destroy();
    });
    onward.on("error", fail).end(body);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => server.close().closeAllConnections());
  proxy.url = `ws://127.0.0.1:${server.address().port}`;
  return proxy;
}
