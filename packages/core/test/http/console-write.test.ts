import { RESERVED_PREFIX } from "@yarrow/replica";
import { expect, it } from "vitest";
import { ConsoleAccess, TOKEN_LIFETIME_MS } from "../../src/http/console-access.ts";
import { ROUTES } from "../../src/http/route-list.ts";
import { askPeer } from "../ask.ts";
import { startPeer, temporaryFolder } from "../peers.ts";

const NAME = "shop/lamp";

async function start(options = {}) {
  const data = temporaryFolder();
  const peer = await startPeer({ data, admin: "127.0.0.1:0", authorize: () => false, ...options });
  await peer.writeRecords([{ name: NAME, value: { price: 1 } }]);
  const sender =
    (token) =>
    (method, path, body, base = peer.adminUrl) => {
      const headers = {
        authorization: `Bearer ${token}`,
        "content-type": "application/json",
        "tus-resumable": "1.0.0",
      };
      return fetch(base + path, { method, headers, body: JSON.stringify(body) });
    };
  const signIn = async (path) => {
    const [, code] = (await askPeer(data, "POST", path)).json().url.split("#code=");
    return sender((await (await sender(code)("POST", "/console/token")).json()).token);
  };
  return {
    peer,
    data,
    reader: await signIn("/console-url"),
    writer: await signIn("/console-url/write?principal=Zo%C3%AB"),
  };
}

it.each([
  ["with authentication", {}, ""],
  ["without authentication", { authorize: undefined }, ""],
  ["in a space", { spaces: { shop: {} } }, "/shop"],
])("[CON9] of all routes, a writing token opens five more than a read-only one, %s", async (_, options, base) => {
  const { reader, writer } = await start(options);
  const opened = async (send) => {
    const keys = [];
    for (const [key, { right }] of Object.entries(ROUTES)) {
      const [method, path] = key.replace("{name}", NAME).split(" ");
      const { status, body } = await send(method, `${base}${path}?waitMs=0`);
      await body?.cancel();
      if (right === "observe" || right === "read") expect(status, key).not.toBe(401);
      else if (status !== 401) keys.push(key);
    }
    return keys.sort();
  };
  expect(await opened(reader)).toEqual([]);
  expect(await opened(writer)).toEqual([
    "DELETE /conflicts/{name}",
    "DELETE /documents/{name}",
    "PATCH /documents/{name}",
    "POST /conflicts/{name}",
    "POST /revert/{name}",
  ]);
});

it("[CON9] it cannot write through routes that check each name, to reserved names or on the public port", async () => {
  const { peer, writer } = await start();
  const { root } = peer.status();
  const bulk = await writer("POST", "/records", { records: [{ name: NAME, delete: true }] });
  expect((await bulk.json()).results).toMatchObject([{ code: "YARROW_ACCESS_DENIED" }]);
  const device = await writer("POST", "/documents", {
    writes: [{ name: NAME, incarnation: 1, base: "AAA=", delete: true }],
  });
  expect((await device.json()).results).toMatchObject([{ outcome: "denied" }]);
  for (const path of [`/copy/${NAME}?to=b`, `/rename/${NAME}?to=b`, "/console/token"])
    expect((await writer("POST", path)).status, path).toBe(401);
  const name = encodeURIComponent(`${RESERVED_PREFIX}members`);
  for (const [method, path, body] of [
    ["PATCH", `/documents/${name}`, { a: 1 }],
    ["DELETE", `/documents/${name}`],
    ["POST", `/revert/${name}?at=-1`],
  ])
    expect(await (await writer(method, path, body)).json(), method).toMatchObject({ code: "YARROW_NAME_INVALID" });
  expect((await writer("DELETE", `/documents/${NAME}`, undefined, peer.url.replace("ws:", "http:"))).ok).toBe(false);
  expect(peer.status().root).toBe(root);
});

it("[CON9] it always writes under its own author", async () => {
  const { data, writer } = await start();
  expect((await writer("PATCH", `/documents/${NAME}?principal=other`, { price: 2 })).status).toBe(200);
  const { entries } = await (await writer("GET", `/history/${NAME}?togetherMs=0`)).json();
  expect(entries[0].writers.map(({ principal }) => principal)).toContain("Zoë");
  for (const principal of ["", "x".repeat(257)])
    expect((await askPeer(data, "POST", `/console-url/write?principal=${principal}`)).status).toBe(400);
});

it("[CON9] it expires, and its author cannot be changed, or added to a read-only token", () => {
  let now = 0;
  const access = new ConsoleAccess("secret", () => now);
  const callerOf = (token) => access.callerOf(token, "DELETE /documents/{name}");
  const [reading, writing] = [access.exchange("secret"), access.exchange(access.createCode("a.b"))];
  expect([callerOf(reading), callerOf(writing)]).toEqual([{ right: "read" }, { right: "manage", user: "a.b" }]);
  for (const changed of [reading.replace(".", ".Ym9i."), `${reading}.`, writing.replace(/\..*\./, ".Ym9i.")])
    expect(callerOf(changed), changed).toBeUndefined();
  now = TOKEN_LIFETIME_MS;
  expect(callerOf(writing)).toBeUndefined();
});
