import { HocuspocusProvider, HocuspocusProviderWebsocket } from "@hocuspocus/provider";
import { RESERVED_PREFIX } from "@yarrow/replica";
import { expect, it, onTestFinished } from "vitest";
import * as Y from "yjs";
import { LONG } from "@yarrow/testing/rounds";
import { countDocuments, exportDocuments } from "../../src/backup/export-documents.ts";
import { withSnapshot } from "../../src/store/connections/snapshots.ts";
import { ROUTES } from "../../src/http/route-list.ts";
import { startPeer, temporaryFolder, until } from "../peers.ts";
import { connectClient } from "../stock-client.ts";
import { append, call } from "../features/versions/helpers.ts";
import { ProviderSocket } from "../provider-socket.ts";

async function withCompanions() {
  const data = temporaryFolder();
  const peer = await startPeer({ data, authors: true, authorize: () => ({ user: "ann", access: "manage" }) });
  const since = peer.cursor();
  await append(peer, "a", "text", "ann");
  await peer.saveVersion("a", { label: "first" });
  const list = () =>
    withSnapshot(data, (store) => store.listDocuments({ prefix: RESERVED_PREFIX, limit: 9, include: "all" }));
  await until(() => list().length === 3);
  // The status shows the root of the last commit that is on the disk, and a read waits for that.
  await peer.show("a");
  return { peer, data, since, names: list().map(({ name }) => name) };
}

it("[VER3] companion documents appear in no list, count, feed, query or export", LONG, async () => {
  const { peer, data, since } = await withCompanions();
  await append(peer, "b", "text");
  const namesOf = (documents) => Array.from(documents, ({ name }) => name);
  expect(namesOf(peer.documents({ deleted: true }))).toEqual(["a", "b"]);
  expect(namesOf(await peer.at(-1).documents({ limit: 1 }))).toEqual(["a"]);
  expect(namesOf(exportDocuments(data))).toEqual(["a", "b"]);
  expect([peer.status().documents.alive, countDocuments(data)]).toEqual([2, 2]);
  const changed = [];
  for await (const { name } of peer.changes({ since })) if (changed.push(name) && name === "b") break;
  expect(changed).toEqual(["a", "b"]);
  await expect
    .poll(async () => (await peer.query("SELECT name FROM documents ORDER BY name")).rows)
    .toEqual([["a"], ["b"]]);
});

it("[VER3] companion documents cannot be reached through any route, method or socket", async () => {
  const { peer, names } = await withCompanions();
  const { root } = peer.status();
  const [name] = names;
  const update = Y.encodeStateAsUpdate(new Y.Doc());
  const calls = [
    ...["open", "show", "delete", "erase", "history", "versions", "authors"].map((method) => () => peer[method](name)),
    ...["addFile", "files", "readFile", "removeFile"].map((method) => () => peer[method](name)),
    () => peer.importUpdate(name, update),
    () => peer.importState(name, { incarnation: 1, fence: [], update }),
    () => peer.seed(name, update),
    () => peer.revert(name, -1),
    () => peer.at(-1).open(name),
    () => peer.saveVersion(name, { label: "x" }),
  ];
  for (const run of calls) await expect(run()).rejects.toMatchObject({ code: "YARROW_NAME_INVALID" });

  for (const [key, route] of Object.entries(ROUTES)) {
    if (!key.endsWith("{name}") || route.right === "operate") continue;
    const [method, path] = key.replace("{name}", encodeURIComponent(name)).split(" ");
    const { shape } = route.query;
    const others = {
      "DELETE /versions/{name}": "?version=v",
      "DELETE /files/{name}": "?file=f",
      "POST /conflicts/{name}": "?conflict=c",
      "DELETE /conflicts/{name}": "?conflict=c",
    };
    const query =
      "at" in shape ? "?at=-1" : "to" in shape ? "?to=b" : "upload" in shape ? "?upload=u" : (others[key] ?? "");
    const body = key === "POST /import/{name}" ? '{"incarnation":2}' : '{"label":"x"}';
    const request = route.body === undefined ? {} : { type: route.body.types[0], body };
    // The response to a real HEAD request would have no body.
    const more = { "x-http-method-override": method };
    const { json } = await call(peer, method === "HEAD" ? "POST" : method, path + query, { ...request, more });
    expect([key, json.code]).toEqual([key, "YARROW_NAME_INVALID"]);
  }

  const post = (path, body) => call(peer, "POST", path, { type: "application/json", body: JSON.stringify(body) });
  const writes = names.map((one, index) => ({ name: one, incarnation: 1, base: "AAA=", delete: index === 0 }));
  expect((await post("/documents", { writes })).json).toMatchObject({
    results: names.map(() => ({ outcome: "invalid" })),
    records: [],
  });
  for (const prefix of ["", RESERVED_PREFIX]) {
    const headers = { "content-type": "application/json" };
    const url = `http://127.0.0.1/changes?prefix=${encodeURIComponent(prefix)}`;
    const text = await (
      await peer.fetch(new Request(url, { method: "POST", headers, body: JSON.stringify({ where: {} }) }))
    ).text();
    expect(text.match(/"name":"[^"]*"/g) ?? []).toEqual(prefix === "" ? ['"name":"a"'] : []);
  }

  const client = connectClient(peer.url, encodeURIComponent(name));
  await until(() => client.closes.length > 0);
  const websocketProvider = new HocuspocusProviderWebsocket({ url: peer.url, WebSocketPolyfill: ProviderSocket });
  let isRefused = false;
  const provider = new HocuspocusProvider({
    name,
    websocketProvider,
    onAuthenticationFailed: () => (isRefused = true),
  });
  provider.attach();
  onTestFinished(() => [provider, websocketProvider].forEach((each) => each.destroy()));
  await until(() => isRefused);
  expect([client.doc.store.clients.size, provider.document.store.clients.size, peer.status().root]).toEqual([
    0,
    0,
    root,
  ]);
});
