/** A user in a browser profile of their own, with a network connection that a test can cut, or make hang. */
import { once } from "node:events";
import { createServer, request as forward } from "node:http";
import { connect } from "node:net";
import type { AddressInfo, Socket } from "node:net";
import { buffer } from "node:stream/consumers";
import type { Editor } from "@tiptap/core";
import type { Browser, BrowserContextOptions } from "playwright-core";

export type Visitor = Awaited<ReturnType<typeof visit>>;

/** A `filtering` proxy refuses WebSockets, and passes a response on only when it is complete. */
type ProxyKind = "open" | "filtering";

/** `up` leads to the peer. */
type Way = "up" | "down" | "both";

export async function visit(
  browser: Browser,
  url: string,
  options: BrowserContextOptions = {},
  proxy: ProxyKind = "open",
) {
  const network = await startProxy(proxy);
  const context = await browser.newContext({ ...options, proxy: { server: network.url } });
  context.setDefaultTimeout(50_000);
  const page = await context.newPage();
  const errors: string[] = [];
  page.on("pageerror", (error) => errors.push(String(error.stack)));
  await page.goto(url);
  const editor = page.locator(".tiptap:not(aside *):visible");
  return {
    page,
    errors,
    editor,
    accessLog: network.accessLog,
    /** The editor's text, without the labels of other users' cursors. */
    text: () =>
      editor.evaluate((element) => {
        const copy = element.cloneNode(true) as Element;
        for (const caret of copy.querySelectorAll(".collaboration-carets__caret")) caret.remove();
        return copy.textContent;
      }),
    async append(text: string) {
      await editor.evaluate((element) => {
        const tiptap = (element as unknown as { editor: Editor }).editor;
        tiptap.commands.focus("end");
        // The command only schedules the focus.
        tiptap.view.focus();
      });
      await page.keyboard.insertText(text);
    },
    async setOffline(isOffline: boolean) {
      network.setCut(isOffline);
      await context.setOffline(isOffline);
    },
    /** Open WebSockets deliver nothing in these directions until the returned function is called. */
    async hang(way: Way | "browser") {
      // Chromium's offline mode holds the messages of an open WebSocket, but answers its pings.
      if (way === "browser") await context.setOffline(true);
      else network.hang(way);
      return () => (way === "browser" ? context.setOffline(false) : network.release());
    },
    async close() {
      await context.close();
      network.close();
    },
  };
}

/** A proxy to loopback ports. The browser's own offline mode does not cover service workers, and closes no WebSocket. */
async function startProxy(kind: ProxyKind) {
  const accessLog: string[] = [];
  const sockets = new Set<Socket>();
  const tunnels = new Set<{ up: Socket; down: Socket }>();
  let isCut = false;
  const server = createServer((request, response) => {
    const { hostname, port, pathname, search } = new URL(request.url!);
    if (hostname !== "127.0.0.1") return void response.destroy();
    const { method, headers } = request;
    accessLog.push(request.url!);
    const onward = forward({ hostname, port, path: pathname + search, method, headers, agent: false }, (reply) => {
      reply.on("error", () => response.destroy());
      response.writeHead(reply.statusCode!, reply.headers);
      if (kind === "open") reply.pipe(response);
      else
        buffer(reply).then(
          (body) => response.end(body),
          () => response.destroy(),
        );
    });
    response.on("close", () => onward.destroy());
    request.pipe(onward.on("error", () => response.destroy()));
  });
  server.on("connect", (request, socket: Socket) => {
    const [host, port] = request.url!.split(":");
    if (host !== "127.0.0.1" || kind === "filtering") return void socket.destroy();
    const onward = connect(Number(port), host, () => {
      socket.write("HTTP/1.1 200 OK\r\n\r\n");
      socket.pipe(onward).pipe(socket);
      const tunnel = { up: socket, down: onward };
      tunnels.add(tunnel);
      socket.on("close", () => tunnels.delete(tunnel));
    });
    onward.on("error", () => socket.destroy());
    socket.on("close", () => onward.destroy());
  });
  server.on("connection", (socket) => {
    sockets.add(socket.on("error", () => undefined).on("close", () => sockets.delete(socket)));
    if (isCut) socket.destroy();
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const setCut = (value: boolean): void => {
    isCut = value;
    if (isCut) for (const socket of sockets) socket.destroy();
  };
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    setCut,
    hang(way: Way) {
      for (const tunnel of tunnels)
        for (const end of way === "both" ? Object.values(tunnel) : [tunnel[way]]) end.pause();
    },
    release() {
      for (const end of [...tunnels].flatMap(Object.values)) end.resume();
    },
    accessLog,
    close() {
      setCut(true);
      server.close();
    },
  };
}
