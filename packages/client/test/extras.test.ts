import { randomUUID } from "node:crypto";
import { expect, it, onTestFinished, vi } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import type { Authorize } from "@yarrow/core/src/api/auth.ts";
import { ROUTES } from "@yarrow/core/src/http/route-list.ts";
import { createFetch } from "../src/extras.ts";
import { startPeer, until } from "@yarrow/core/test/peers.ts";
import { Wire, startClient, storedText, textOf } from "./clients.ts";
import { useIndexedDb } from "@yarrow/core/test/indexed-db.ts";

useIndexedDb();

const authorize: Authorize = () => ({ user: "ann", access: "manage" });
const append = { method: "POST", headers: { "content-type": "text/plain" }, body: "line" };

it.each(["down", "frozen"] as const)(
  "[WEB13] a write skips a peer that is %s, and later requests do too",
  LONG,
  async (mode) => {
    const peer = await startPeer({ authorize });
    const wire = await Wire.to(peer);
    wire.mode = mode;
    const api = createFetch(startClient({ peers: [wire.url, peer.url!] }));
    expect((await api("/documents/note", append)).status).toBe(200);
    const { connections } = wire;
    expect(await (await api("/documents/note?format=text")).text()).toBe("line\n");
    expect(wire.connections).toBe(connections);
  },
);

it("[WEB13] a lost response repeats a read on the next peer, but not a write", async () => {
  const wires: Wire[] = [];
  const cutting: Authorize = (request) => {
    wires[0]!.cut();
    return authorize(request);
  };
  const [first, second] = [await startPeer({ authorize: cutting }), await startPeer({ authorize })];
  const wire = await Wire.to(first);
  wires.push(wire);
  const api = createFetch(startClient({ peers: [wire.url, second.url!] }));
  await expect(api("/documents/note", append)).rejects.toMatchObject({ code: "unavailable" });
  expect(second.documents()).toEqual([]);
  wire.mode = "up";
  expect((await api("/documents")).status).toBe(200);
  expect(wire.mode).toBe("down");
});

it("[WEB13] a token is reused until it is rejected, and a new one that is rejected gives a 401", async () => {
  let valid = "1";
  let issued = 0;
  const peer = await startPeer({ authorize: (request) => (request.token === valid ? authorize(request) : undefined) });
  const api = createFetch(startClient({ peers: [peer.url!], token: () => String(++issued) }));
  const status = async () => [(await api("/documents")).status, issued];
  expect([await status(), await status()]).toEqual([
    [200, 1],
    [200, 1],
  ]);
  valid = "2";
  expect(await status()).toEqual([200, 2]);
  valid = "none";
  expect(await status()).toEqual([401, 3]);
});

it("rejects a request with invalid peers, an invalid path or an aborted signal", async () => {
  await expect(createFetch(startClient({ peers: [] }))("/documents")).rejects.toMatchObject({ code: "config" });
  const api = createFetch(startClient({ peers: [(await startPeer({ authorize })).url!] }));
  await expect(api("documents")).rejects.toMatchObject({ code: "config" });
  await expect(api("/documents", { signal: AbortSignal.abort("stop") })).rejects.toBe("stop");
});

it("[WEB14] a new client sends unsaved copies without connecting saved ones, and hands over deleted ones", async () => {
  const peer = await startPeer();
  const wire = await Wire.to(peer);
  const offline = randomUUID();
  const before = startClient({ peers: [wire.url], offline });
  const notes = ["saved", "edited", "deleted"].map((name) => before.open(name));
  for (const note of notes) textOf(note).insert(0, "old");
  await Promise.all(notes.map((note) => note.saved()));
  wire.cut();
  for (const note of notes.slice(1)) textOf(note).insert(3, " new");
  before.close();
  await peer.delete("deleted");

  const opened: string[] = [];
  const token = ({ name = "" }) => (opened.push(name), "token");
  const handed: unknown[] = [];
  startClient({ peers: [peer.url!], offline, token }).on("deleted", (deletion) =>
    handed.push([deletion.name, textOf(deletion).toString(), deletion.unsaved]),
  );
  await until(async () => handed.length > 0 && (await storedText(peer, "edited")) === "old new");
  expect(handed).toEqual([["deleted", "old new", true]]);
  expect(opened).not.toContain("saved");
});

it("[REV7] a write that is refused after it has started is not repeated, and the next one has a new token", async () => {
  let valid = "1";
  let issued = 0;
  const peer = await startPeer({ authorize: (request) => (request.token === valid ? authorize(request) : undefined) });
  const route = ROUTES["POST /documents/{name}"];
  const handle = route.handle.bind(route);
  // The revocation arrives between the write and its response.
  const spy = vi.spyOn(route, "handle").mockImplementationOnce(async (context) => {
    const result = await handle(context);
    valid = "2";
    await peer.revoke({ user: "ann" });
    return result;
  });
  onTestFinished(() => spy.mockRestore());
  const api = createFetch(startClient({ peers: [peer.url!], token: () => String(++issued) }));
  await api("/documents");
  const refused = await api("/documents/note", append);
  expect([refused.status, refused.headers.get("yarrow-write-started"), issued]).toEqual([401, "true", 1]);
  expect((await api("/documents/note", append)).status).toBe(200);
  // A write that is refused before it starts is repeated.
  valid = "3";
  await peer.revoke({ user: "ann" });
  expect((await api("/documents/note", append)).status).toBe(200);
  expect((await peer.read("note", { format: "text" })).content).toBe("line\n".repeat(3));
});
