/** The removal of stored copies that have ended. A new client with the same user stands for a later visit. */
import { randomUUID } from "node:crypto";
import { expect, it, onTestFinished, vi } from "vitest";
import * as Y from "yjs";
import { LONG } from "@yarrow/testing/rounds";
import { cut, heal, split } from "@yarrow/core/test/features/conflicts/outage.ts";
import { append } from "@yarrow/core/test/features/versions/helpers.ts";
import { useIndexedDb } from "@yarrow/core/test/indexed-db.ts";
import { startPeer, until } from "@yarrow/core/test/peers.ts";
import { askPeers } from "../../src/ended/ask.ts";
import { addFile, fileUrl, uploads } from "../../src/files.ts";
import { filesOf } from "../../src/files/client-files.ts";
import { outbox } from "../../src/outbox.ts";
import { Wire, startClient, textOf } from "../clients.ts";

useIndexedDb();

const authorize = ({ name, prefix }) => !(name ?? prefix)?.includes("secret") && { user: "ann", access: "manage" };
const visitor =
  (offline = randomUUID()) =>
  (peer) =>
    startClient({ peers: [peer.url], token: "ann", offline });

async function create(peer, name) {
  await append(peer, name, "text");
  await peer.addFile(name, Buffer.from("theirs"), { id: "photo" });
}

/** Leaves a copy of each document, of its photo, and of a file that the device adds. */
async function look(client, names) {
  for (const name of names) {
    const note = client.open(name);
    await until(() => note.state.storage === "ready" && textOf(note).length > 0);
    await fileUrl(client, name, "photo");
    addFile(client, name, new Blob(["mine"]));
  }
  await uploads(client).saved();
  client.close();
}

async function storedOn(client) {
  const found = {};
  const note = (name, kind) => (found[name] = [...(found[name] ?? []), kind].toSorted((a, b) => a.localeCompare(b)));
  for (const name of await client.storage.copies()) note(name, "note");
  for (const { name, key } of await filesOf(client).cache.list()) note(name, key.includes(" ") ? "theirs" : "mine");
  return found;
}

/** Starts the outbox, and waits until its check has noted when the next one is due. */
async function checked(client) {
  outbox(client);
  const dueAt = () =>
    client.storage.visit(`${client.offline}\0ended`, { check: {} }, ({ check }) => check.get("dueAt"));
  await until(async () => (await dueAt()) > Date.now());
  return storedOn(client);
}

const ALL = ["mine", "note", "theirs"];

it("[WEB110] [WEB111] the outbox removes the copies of what has ended, once a day", LONG, async () => {
  const [peer, visit] = [await startPeer({ authorize }), visitor()];
  const names = ["alive", "a/deleted", "a/erased", "b/renamed", "b/removed", "b/moved"];
  for (const name of names) await create(peer, name);
  await look(visit(peer), names);
  await peer.delete("a/deleted");
  await peer.erase("a/erased");
  await create(peer, "a/erased");
  await peer.rename("b/renamed", "b/new");
  await peer.rename("b/moved", "b/gone");
  await peer.erase("b/gone");
  for (const { id } of await peer.files("b/removed")) await peer.removeFile("b/removed", id);
  const client = visit(peer);
  await checked(client);
  await expect
    .poll(() => storedOn(client))
    .toEqual({ alive: ALL, "a/deleted": ["mine"], "b/renamed": ALL, "b/removed": ["note"] });
  client.close();

  const wire = await Wire.to(peer);
  const later = visit(wire);
  const visits = vi.spyOn(later.storage, "visit");
  await outbox(later).saved();
  await until(() => visits.mock.calls.some(([name]) => name.endsWith("\0ended")));
  await checked(later);
  expect(wire.log).toEqual([]);
  await peer.erase("a/deleted");
  vi.useFakeTimers({ toFake: ["Date"], now: Date.now() + 25 * 3_600_000, shouldAdvanceTime: true });
  onTestFinished(() => void vi.useRealTimers());
  expect(await checked(visit(peer))).not.toHaveProperty("a/deleted");
});

it("[WEB111] a peer that lags, or has lost everything, makes the device remove nothing", LONG, async () => {
  const peers = await split(2, { authorize });
  const [ahead, behind] = peers;
  const names = ["restored", "reused", "added-again"];
  for (const name of names) await create(ahead, name);
  const version = await ahead.saveVersion("restored", { label: "before" });
  await ahead.delete("restored");
  await ahead.erase("reused");
  await ahead.removeFile("added-again", "photo");
  await heal(peers);
  await cut(peers);
  await ahead.restoreVersion("restored", version.id);
  for (const name of ["reused", "added-again", "new"]) await create(ahead, name);
  const stored = Object.fromEntries([...names, "new"].map((name) => [name, ALL]));
  for (const peer of [behind, await startPeer({ authorize })]) {
    const visit = visitor();
    await look(visit(ahead), Object.keys(stored));
    expect(await checked(visit(peer))).toEqual(stored);
  }
});

it.for(["delete", "erase"])("[WEB111] a peer that has seen the %s but not the import removes nothing", async (end) => {
  const [peers, visit] = [await split(2, { authorize }), visitor()];
  const [ahead, behind] = peers;
  const doc = new Y.Doc();
  doc.getText("body").insert(0, "text");
  const update = Y.encodeStateAsUpdate(doc);
  await ahead.importUpdate("note", update);
  await ahead[end]("note");
  await heal(peers);
  await cut(peers);
  const incarnation = (await ahead.show("note")).incarnation + 1;
  await ahead.importState("note", { incarnation, fence: [], update }, { force: true });
  await ahead.addFile("note", Buffer.from("theirs"), { id: "photo" });
  await look(visit(ahead), ["note"]);
  expect(await checked(visit(behind))).toEqual({ note: ALL });
});

it("[WEB111] a copy of an earlier release goes after an erasure, and stays after a deletion", async () => {
  const [peer, visit, names] = [await startPeer({ authorize }), visitor(), ["delete", "erase"]];
  for (const name of names) await create(peer, name);
  await look(visit(peer), names);
  const client = visit(peer);
  for (const name of names) {
    await client.storage.visit(client.offline + name, { custom: {} }, ({ custom }) => custom.delete(1));
    await peer[name](name);
  }
  await checked(client);
  await expect.poll(() => storedOn(client)).toEqual({ delete: ["mine", "note"] });
});

it("[WEB112] 1,000 names take under 100 KB, and refusals stay few and reveal nothing", async () => {
  const peer = await startPeer({ authorize });
  for (const name of ["notes/gone", "notes/secret"]) await append(peer, name, "text").then(() => peer.erase(name));
  const wire = await Wire.to(peer);
  let bytes = 0;
  wire.allow = (count) => ((bytes += count), count);
  const ask = async (names) => {
    const questions = names.map((name) => ({ name }));
    const { verdicts } = await askPeers(visitor()(wire), questions, false, new AbortController().signal);
    return [...verdicts].map(([{ name }, { fate }]) => [name, fate]);
  };
  const names = Array.from({ length: 998 }, (_, index) => `patient-${index}/visits/${randomUUID()}`);
  const answers = await ask(["notes/gone", "notes/secret", ...names]);
  expect([answers.length, answers.filter(([, fate]) => fate)]).toEqual([999, [["notes/gone", "erased"]]]);
  expect(bytes).toBeLessThan(100_000);
  wire.log.length = 0;
  expect(await ask(names.map((name) => `secret/${name}`))).toEqual([]);
  expect(wire.log).toHaveLength(2);

  const post = (query, body) =>
    fetch(`http${peer.url.slice(2)}/changes?${query}`, {
      method: "POST",
      headers: { "content-type": "application/json" },
      body: JSON.stringify(body),
    });
  expect((await post("name=notes/gone&prefix=notes/", {})).status).toBe(400);
  expect((await post("name=notes/secret", { copies: ["notes/gone"] })).status).toBe(401);
});
