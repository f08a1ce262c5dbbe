/** A wiki with Docmost's behaviour, as an HTTP application on loopback, and the daemons that work for it. */
import { once } from "node:events";
import { createServer } from "node:http";
import { connectControl } from "@yarrow/core/command";
import { SECRET } from "@yarrow/core/test/features/consumers/receiver.ts";
import { caller, readSigned, statusOf } from "@yarrow/core/test/integration/application.ts";
import { IS_FULL_RUN } from "@yarrow/testing/rounds";
import { eventually } from "./command.ts";
import { serve } from "./spaces-daemon.ts";

/** Every document's name starts with `wiki/`, so the same tests run with and without spaces. */
export const LAYOUTS = [{ layout: "with spaces", hasSpaces: true }].concat(
  IS_FULL_RUN ? { layout: "without spaces", hasSpaces: false } : [],
);

/** Each request has its own connection. On a busy machine, the daemon may close an idle one just as it is reused. */
export const userOf = (site, token) => caller(site, token, { connection: "close" });

export const reply =
  (status, type = "text/plain", body = "", headers = {}) =>
  (response) =>
    response.writeHead(status, { "content-type": type, ...headers }).end(body);
export const asJson = (value) => reply(200, "application/json", JSON.stringify(value));
export const asMarkdown = (source) => reply(200, "text/markdown", source);
export const asUpdate = (update) => reply(200, "application/octet-stream", update);

/**
 * `pages` maps a name to the function that answers its load, and `users` a token to the one that answers for it. Any
 * other token is the name of a user who may do everything. After an event, the page is stored as Yjs bytes.
 */
export async function startWiki() {
  const wiki = { pages: new Map(), users: new Map(), stored: new Map(), sites: new Map(), requests: [] };
  const store = async ({ name, token }, site) => {
    const response = await wiki.sites.get(site).ask("GET", `/documents/${name}?format=update&waitFor=${token}`);
    const update = new Uint8Array(await response.arrayBuffer());
    if (!response.ok) return reply(response.status === 404 ? 204 : 500);
    wiki.stored.set(name, update);
    return reply(204);
  };
  const answerFor = ({ type, data }, site) => {
    if (type === "authorize")
      return wiki.users.get(data.token) ?? asJson({ user: data.token, access: "manage", prefix: "" });
    if (type !== "document.load") return store(data, site);
    return wiki.pages.get(data.name) ?? reply(204);
  };
  const handle = async (request, response) => {
    const message = await readSigned(request);
    const site = request.url.slice(1);
    wiki.requests.push({ type: message.type, site, ...message.data });
    (await answerFor(message, site))(response, { site, ...message.data });
  };
  const server = createServer((request, response) => void handle(request, response).catch(() => response.destroy()));
  await once(server.listen(0, "127.0.0.1"), "listening");
  return Object.assign(wiki, {
    url: `http://127.0.0.1:${server.address().port}`,
    received: (type, name) => wiki.requests.filter((request) => request.type === type && request.name === name),
    close: () => server.close().closeAllConnections(),
  });
}

/** Starts a daemon, or starts it again on its folder. `ask` sends requests as the user `backend`. */
export async function startSite(bench, name, { hasSpaces, peer, ...settings }) {
  const links = peer === undefined ? {} : { peer: peer.url };
  const layout = hasSpaces ? { spaces: { wiki: links, other: links } } : links;
  const daemon = await serve(bench, name, { ...layout, ...settings }, { YARROW_WEBHOOK_SECRET: SECRET });
  const control = async (route) => {
    await using client = await connectControl(daemon.data);
    return await client.ask(route);
  };
  const replica = () => daemon.status(hasSpaces ? "wiki" : undefined);
  await eventually(
    () => statusOf(userOf(daemon)("GET", hasSpaces ? "/wiki/readyz" : "/readyz")),
    (status) => status === 200,
  );
  return { ...daemon, control, replica, ask: userOf(daemon, "backend") };
}

/** Cuts `site` off from `other` while `work` runs, and waits until both have the same documents again. */
export async function duringPartition(site, other, work) {
  await site.control("POST /links/pause");
  try {
    await eventually(site.replica, ({ links }) => links.every(({ state }) => state !== "open"));
    await work();
  } finally {
    await site.control("POST /links/resume");
  }
  await eventually(
    () => Promise.all([site.replica(), other.replica()]),
    ([one, two]) => one.root === two.root,
  );
}
