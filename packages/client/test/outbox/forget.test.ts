/** Removing a prefix from a device. Each client is a tab, and all of the team's content has the word SECRET. */
import { inspect } from "node:util";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { useIndexedDb } from "@yarrow/core/test/indexed-db.ts";
import { startPeer, until } from "@yarrow/core/test/peers.ts";
import { collection } from "../../src/collection.ts";
import { addFile, fileUrl, uploads } from "../../src/files.ts";
import { forget, outbox } from "../../src/outbox.ts";
import { UserStorage, privateDatabase } from "../../src/storage/user-storage.ts";
import { END_CHECKPOINT_NAMES_MIN } from "../../src/wire/limits.ts";
import { Wire, startClient, storedText, textOf } from "../clients.ts";
import { fillStore, intercept, put, stored } from "../collection/collections.ts";
import { BACKENDS, fail, faulty } from "../storage/backends.ts";

useIndexedDb();

const TEAM = "team/7/";
const SCHEMAS = {
  records: { rows: {}, edits: {}, complete: {} },
  calls: { calls: { autoIncrement: true } },
  queue: { entries: {} },
  files: { blobs: {}, unsent: {}, kept: {} },
  checkpoints: { checkpoints: {}, times: {} },
  forgotten: { marks: {} },
  ended: { check: {} },
  owner: { owner: {} },
  copy: { updates: {}, custom: {} },
};

const namesIn = ({ state }) => state.records.map(({ name }) => name);
const labelsOf = ({ unsent }) => unsent.map(({ kind, name }) => `${kind} ${name}`).sort();

async function connected(opened) {
  await until(() => opened.state.connection === "connected");
  return opened;
}

async function fromStore(opened) {
  await until(() => opened.state.storage === "ready");
  return opened;
}

async function textIn(value): Promise<string> {
  if (value instanceof Blob) return value.text();
  if (ArrayBuffer.isView(value)) return new TextDecoder().decode(value);
  if (typeof value !== "object" || !value) return inspect(value);
  return (await Promise.all((value instanceof Map ? [...value] : Object.entries(value)).flat().map(textIn))).join();
}

async function startDevice(backend) {
  let isMember = true;
  const authorize = ({ name, prefix }) =>
    (isMember || (name ?? prefix).startsWith("team/70/")) && { user: "ann", access: "manage" };
  const peer = await startPeer({ authorize, query: false });
  for (const id of ["a", "b", "shared/c"]) await put(peer, TEAM + id, { title: `SECRET-${id.at(-1)}`, open: true });
  await put(peer, "team/70/a", { title: "other", open: true });
  for (const name of [`${TEAM}a`, "team/70/a"])
    await peer.addFile(name, Buffer.from(name.startsWith(TEAM) ? "SECRET-photo" : "other"), { id: "photo" });
  const wire = await Wire.to(peer);
  const offline = crypto.randomUUID();
  const store = new UserStorage(backend, offline);
  return {
    peer,
    wire,
    store,
    tab: (storage = backend, line = wire) => startClient({ peers: [line.url], token: "ann", offline, storage }),
    setMember: (is) => ((isMember = is), peer.recheck("ann")),
    /** Those in any key or value of the user's databases. */
    async secrets() {
      const contents = [];
      for (const name of await store.list(store.namespace)) {
        const read = (stores) => Promise.all(Object.values(stores).flatMap((one) => [one.getAllKeys(), one.getAll()]));
        contents.push(await store.visit(name, SCHEMAS[name.split("\0")[1] ?? "copy"], read));
      }
      return [...new Set((await textIn(contents)).match(/(?<=SECRET-)(?:photo|name|[abc])/g))].sort();
    },
  };
}

async function openAll(client, prefix = TEAM) {
  const [list, selection, note, names] = await Promise.all(
    [
      collection(client, prefix),
      collection(client, prefix, { where: { open: true } }),
      client.open(`${prefix}a`),
      client.list(prefix),
    ].map(connected),
  );
  return { client, list, selection, note, names, url: await fileUrl(client, `${prefix}a`, "photo") };
}

describe.for(BACKENDS.slice(0, 2))("in %s", ([, newBackend]) => {
  it("[WEB143] a prefix leaves all tabs and stores, others stay, and it loads again", async () => {
    const { wire, tab, secrets } = await startDevice(newBackend());
    const { client, list, selection, note, names, url } = await openAll(tab());
    const other = await openAll(client, "team/70/");
    expect(await secrets()).toEqual(["a", "b", "c", "photo"]);
    wire.cut();
    await forget(tab(), TEAM);
    await until(() => [list, selection, note, names].every(({ state }) => state.connection === "closed"));
    expect(await forget(tab(), TEAM)).toEqual({ unsent: [] });
    expect([...list.state.records, ...selection.state.records, ...names.state.documents]).toEqual([]);
    await expect(fetch(url)).rejects.toThrow("fetch failed");
    expect(namesIn(other.list)).toEqual(["team/70/a"]);
    expect(await secrets()).toEqual([]);

    const next = tab();
    for (const where of [undefined, { open: true }]) {
      expect((await fromStore(collection(next, TEAM, { where }))).state).toMatchObject({ loaded: false, records: [] });
      expect((await fromStore(collection(next, "team/70/", { where }))).state).toMatchObject({
        loaded: true,
        records: [{}],
      });
    }
    expect((await fromStore(next.open("team/70/a"))).state.loaded).toBe(true);
    expect(await (await fetch(await fileUrl(next, "team/70/a", "photo"))).text()).toBe("other");
    wire.mode = "up";
    expect(namesIn((await openAll(tab())).list)).toHaveLength(3);
    expect(await secrets()).toEqual(["a", "b", "c", "photo"]);
  });

  it.for(["sent", "discarded"])("[WEB144] unsent work stays until it is %s", LONG, async (fate) => {
    const { peer, wire, tab, secrets, setMember } = await startDevice(newBackend());
    const { client, list, selection, note } = await openAll(tab());
    wire.cut();
    await setMember(false);
    await list.patch(`${TEAM}b`, { open: false });
    addFile(client, `${TEAM}b`, new Blob(["mine"]));
    // An open list might take the typing as a change of its record too.
    for (const opened of [list, selection]) opened.close();
    textOf(note).insert(0, "typed");
    await until(() => uploads(client).state.pending[0].stored);
    wire.mode = "up";
    expect(labelsOf(await forget(client, TEAM))).toEqual([`document ${TEAM}a`, `file ${TEAM}b`, `record ${TEAM}b`]);
    expect(await secrets()).toEqual(["a", "b"]);
    client.close();

    await setMember(fate === "sent");
    const next = tab();
    const box = outbox(next);
    if (fate === "discarded") for (const item of (await forget(next, TEAM)).unsent) await box.discard(item);
    await until(() => box.state.saved);
    const arrived = {
      patch: !(await stored(peer, `${TEAM}b`)).open,
      text: (await storedText(peer, `${TEAM}a`)) === "typed",
      file: (await peer.files(`${TEAM}b`)).length === 1,
    };
    expect(arrived).toEqual({ patch: fate === "sent", text: fate === "sent", file: fate === "sent" });
    expect(await forget(next, TEAM)).toEqual({ unsent: [] });
    expect(await secrets()).toEqual([]);
  });

  it.for(["records", "files", "documents"])(
    "[WEB145] a tab that missed the message writes no %s back",
    LONG,
    async (kind) => {
      const backend = newBackend();
      const { peer, tab, secrets } = await startDevice(backend);
      const deaf = tab(faulty(backend, { hears: false }).backend);
      const opened = await connected(kind === "documents" ? deaf.open(`${TEAM}a`) : collection(deaf, TEAM));
      await expect.poll(() => forget(tab(), TEAM)).toEqual({ unsent: [] });
      if (kind === "records") await put(peer, `${TEAM}b`, { open: false });
      if (kind === "files") await fileUrl(deaf, `${TEAM}a`, "photo").catch(() => {});
      await until(() => opened.state.connection === "closed");
      expect(await secrets()).toEqual([]);
    },
  );

  it("[WEB145] a call that stops at any point rejects, and the next one finishes", LONG, async () => {
    const backend = newBackend();
    const { tab, secrets } = await startDevice(backend);
    let outcome;
    for (let allowed = 0; outcome !== "done"; allowed += 4) {
      expect(allowed).toBeLessThan(200);
      (await openAll(tab())).client.close();
      const { backend: dying, faults } = faulty(backend);
      let left = allowed;
      for (const call of ["transact", "list", "delete"]) faults[call] = (run) => (left-- > 0 ? run() : fail());
      const client = tab(dying);
      outcome = await forget(client, TEAM).then(
        () => "done",
        ({ code }) => code,
      );
      client.close();
      expect(outcome).toBeOneOf(allowed ? ["done", "storage"] : ["storage"]);
      const next = tab();
      if (outcome !== "done") await forget(next, TEAM);
      next.close();
      expect(await secrets()).toEqual([]);
    }
  });
});

const [[, indexedDb]] = BACKENDS;

it.for([undefined, { open: true }])(
  "[WEB143] a wider list with %j loses the rows, and loads them again",
  async (where) => {
    const { wire, tab, secrets } = await startDevice(indexedDb());
    const client = tab();
    const wider = await connected(collection(client, "team/", { where }));
    const reopened = async () => (await fromStore(collection(tab(), "team/", { where }))).state;
    wire.cut();
    await forget(client, "team/8/");
    expect([wider.state, await reopened()]).toMatchObject([{ loaded: true }, { loaded: true }]);
    await forget(client, TEAM);
    const rest = { loaded: false, records: [{ name: "team/70/a" }] };
    expect([wider.state, await reopened()]).toMatchObject([rest, rest]);
    expect(await secrets()).toEqual([]);
    wire.mode = "up";
    client.reconnect();
    await until(() => wider.state.loaded);
    expect(namesIn(wider)).toHaveLength(4);
  },
);

it("[WEB143] rows leave under all their keys, and names leave the checkpoints", async () => {
  const { peer, store, tab, secrets } = await startDevice(indexedDb());
  const recordOf = (_, id) => ({ name: `${TEAM}SECRET-name${id}`, value: { id } });
  await peer.writeRecords(Array.from({ length: END_CHECKPOINT_NAMES_MIN }, recordOf));
  (await openAll(tab())).client.close();
  await store.visit(privateDatabase(store.namespace, "records"), SCHEMAS.records, async ({ rows }) => {
    const row = await rows.get(`${TEAM}a`);
    for (const key of [
      [1, row.name],
      [0, "earlier", row.name],
    ])
      rows.put(row, key);
    for (const key of [[row.name], [0, "earlier", [row.name]]]) rows.put([row], key);
  });
  await forget(tab(), TEAM);
  expect(await secrets()).toEqual([]);
});

it("[WEB143] a saved edit leaves too, if the tab that has made it has failed to remove it", async () => {
  const { wire, tab, secrets } = await startDevice(BACKENDS[0][1]());
  const client = tab();
  const list = await connected(collection(client, TEAM));
  wire.cut();
  await list.patch(`${TEAM}a`, { open: false });
  let free;
  intercept((_url, body, send) => {
    if (body.includes('"update"')) free ??= fillStore("entries");
    return send();
  });
  wire.mode = "up";
  client.reconnect();
  await list.saved();
  await until(() => list.state.storage === "failed");
  free();
  wire.cut();
  expect(await forget(client, TEAM)).toEqual({ unsent: [] });
  expect(await secrets()).toEqual([]);
});

it("[WEB145] answers that were on their way are not stored", async () => {
  const { tab, secrets, setMember } = await startDevice(indexedDb());
  const { promise: released, resolve: release } = Promise.withResolvers<void>();
  let held = 0;
  intercept(async (_url, _body, send) => {
    const response = await send();
    const body = await response.arrayBuffer();
    held++;
    await released;
    return new Response(body, response);
  });
  const client = tab();
  const wider = collection(client, "team/");
  const url = fileUrl(client, `${TEAM}a`, "photo");
  await until(() => held === 2);
  await setMember(false);
  await forget(client, TEAM);
  release();
  await expect(url).rejects.toMatchObject({ code: "unavailable" });
  await until(() => wider.state.connection === "refused");
  expect({ shown: namesIn(wider), stored: await secrets() }).toEqual({ shown: [], stored: [] });
});

it("[WEB145] a mark closes nothing in a later client, even if the clock was set back", async () => {
  const { tab } = await startDevice(indexedDb());
  const now = Date.now.bind(Date);
  const clock = vi.spyOn(Date, "now").mockImplementation(() => now() + 3_600_000);
  onTestFinished(() => clock.mockRestore());
  await forget(tab(), TEAM);
  clock.mockRestore();
  expect(namesIn((await openAll(tab())).list)).toHaveLength(3);
});

it("[WEB143] a copy leaves although two tabs have had parts of it from different peers", async () => {
  const { peer, wire, tab, secrets } = await startDevice(indexedDb());
  const other = await startPeer({ authorize: () => ({ user: "ann", access: "manage" }), peers: [peer.url] });
  expect(await stored(other, `${TEAM}a`)).toMatchObject({ open: true });
  const otherWire = await Wire.to(other);
  const first = await connected(tab().open(`${TEAM}a`));
  const second = await connected(tab(undefined, otherWire).open(`${TEAM}a`));
  await other.pauseLinks(true);
  await put(peer, `${TEAM}a`, { here: 1 });
  await put(other, `${TEAM}a`, { there: 1 });
  await until(() => first.doc.getMap("data").has("here") && second.doc.getMap("data").has("there"));
  wire.cut();
  otherWire.cut();
  expect(await forget(tab(), TEAM)).toEqual({ unsent: [] });
  expect(await secrets()).toEqual([]);
});

it("[WEB144] without a store, a refusal removes nothing, and refused changes outlive their list", async () => {
  const { peer, setMember } = await startDevice(indexedDb());
  const client = startClient({ peers: [peer.url], token: "ann" });
  const list = await connected(collection(client, TEAM));
  await setMember(false);
  await list.patch(`${TEAM}b`, { open: false });
  await expect(list.saved()).rejects.toMatchObject({ code: "denied" });
  expect(namesIn(list)).toHaveLength(3);
  expect(labelsOf(await forget(client, TEAM))).toEqual([`record ${TEAM}b`]);
  await setMember(true);
  await collection(client, TEAM).saved();
  expect(await stored(peer, `${TEAM}b`)).toMatchObject({ open: false });
});

it("[WEB143] it takes only a prefix that ends in a slash, and an open client", async () => {
  const client = startClient({ peers: [] });
  for (const prefix of ["team/7", "", undefined])
    await expect(forget(client, prefix)).rejects.toMatchObject({ code: "config" });
  client.close();
  await expect(forget(client, TEAM)).rejects.toMatchObject({ code: "closed" });
});
