/** Every method of the client, on a device with an offline store that loses its connection and is reloaded. */
import "fake-indexeddb/auto";
import { resolveObjectURL } from "node:buffer";
import { connect } from "@yarrow/core/client";
import { collection } from "@yarrow/core/client/collection";
import { createFetch, sendOfflineEdits } from "@yarrow/core/client/extras";
import { addFile, fileUrl, uploads } from "@yarrow/core/client/files";
import { forget, outbox } from "@yarrow/core/client/outbox";
import { ITEMS, WHERE } from "./fixtures.mjs";
import { attempt, exact, inOrder, observe, offered, pick, see, until } from "./observe.mjs";
import { lineTo, site, sitesWithConflicts } from "./sites.mjs";

const plain = { format: "text" };
const textOf = (note) => note.doc.getText("text");
const names = ({ records }) => records.map(({ name }) => name);

/** Waits for a state, and records it. */
async function reach(label, source, condition, part = (state) => state) {
  await until(() => condition(source.state));
  observe(`the state of ${label}`, part(source.state));
}

export async function all() {
  for (const entry of ["", "/collection", "/extras", "/files", "/outbox"])
    offered.push(...Object.keys(await import(`@yarrow/core/client${entry}`)).filter((name) => /^[a-z]/.test(name)));
  const validate = { "": ({ after }) => (after?.data?.price < 0 ? "negative" : undefined) };
  const peer = await site("peer", { validate });
  await peer.writeRecords(ITEMS);
  const as = (token) => connect({ peers: [peer.url], token });
  await Promise.all(
    [documents, presence, lists, refusals, collections, files, offline]
      .map((part) => part(peer, as))
      .concat(conflicts()),
  );
  // The logout in `offline` lists every database, so no other may exist meanwhile.
  await forgetting(peer);
}

async function documents(peer, as) {
  await see(() => connect({ peers: [] }).open("a").state);
  await see(() => connect({ peers: ["ftp://127.0.0.1"] }).open("a").state);
  const scopes = [];
  const client = as((scope) => (scopes.push({ ...scope }), "ann"));
  const note = await see(
    () => client.open("notes/a"),
    ({ name, state }) => ({ name, state }),
  );
  await see(() => client.open("notes/a") === note);
  textOf(note).insert(0, "hello");
  await see(() => note.state.saved);
  await see(() => note.saved());
  await reach("a saved document", note, ({ saved, loaded }) => saved && loaded);
  await see(() => note.saved({ copies: 1, timeoutMs: 1000 }));
  await see(() => peer.read("notes/a", plain));
  const list = await see(
    () => client.list("notes/"),
    ({ state }) => state,
  );
  await reach("a list", list, ({ connection }) => connection === "connected");
  observe("the scopes of a token", scopes);
  await see(
    () => list.close(),
    () => list.state.connection,
  );
  const renamed = new Promise((resolve) => note.on("renamed", resolve));
  await peer.rename("notes/a", "notes/b");
  await see(
    () => renamed,
    (rename) => [rename, note.name],
  );
  await until(() => note.state.connection === "connected" && note.state.saved);
  const deleted = new Promise((resolve) => note.on("deleted", resolve));
  await peer.delete("notes/b");
  await see(
    () => deleted,
    (deletion) => ({ ...deletion, doc: textOf(deletion).toString() }),
  );
  await reach("a deleted document", note, ({ connection }) => connection === "deleted");
  await see(() => note.saved());
  await see(
    () => createFetch(client)("/documents/missing"),
    (response) => response.status,
  );
  await see(
    () => createFetch(client)("/records?prefix=items/2"),
    (response) => response.json(),
  );
  const other = client.open("notes/c");
  await see(
    () => client.close(),
    () => other.state,
  );
  await see(() => client.open("notes/c"));
  await see(() => collection(client, "items/"));
}

async function presence(peer, as) {
  const users = ["hidden", "ann", "bob"];
  const notes = users.map((user) => as(user).open("meeting"));
  await until(() => notes.every(({ state }) => state.loaded));
  const present = ({ provider }) =>
    inOrder([...provider.awareness.getStates().values()].flatMap(({ user }) => user ?? []));
  for (const [index, note] of notes.entries()) {
    note.provider.awareness.setLocalState({ user: users[index] });
    textOf(note).insert(0, "x");
    await note.saved();
  }
  await until(() => present(notes[1]).includes("bob") && present(notes[2]).includes("ann"));
  // This edit reaches each user after the awareness that the peer has sent so far.
  await peer.write("meeting", "over", plain);
  await until(() => notes.every((note) => textOf(note).toString() === "over"));
  observe("the users who see each other, if one has presence: false", notes.map(present));
}

async function lists(peer) {
  for (const name of ["shelf/b", "shelf/d", "shelves/a"]) await peer.write(name, "text", plain);
  const line = await lineTo(peer);
  const client = connect({ peers: [line.url], token: "ann" });
  const list = client.list("shelf/");
  const listed = () => list.state.documents.map(({ name }) => name);
  await reach("a loaded list", list, () => listed().includes("shelf/d"), listed);
  await peer.delete("shelf/d");
  await reach("a list after a deletion", list, () => !listed().includes("shelf/d"), listed);
  line.cut();
  for (const name of ["shelves/b", "shelf/c", "shelf/a"]) textOf(client.open(name)).insert(0, "new");
  await reach("a list with documents that were created offline", list, () => listed().includes("shelf/a"), listed);
  client.close();
}

async function refusals(_, as) {
  for (const token of [undefined, "eve"]) {
    await reach(`a document of ${token}`, as(token).open("a"), ({ connection }) => connection === "refused");
    await reach(
      `a collection of ${token}`,
      collection(as(token), "items/"),
      ({ connection }) => connection === "refused",
    );
  }
  await reach("a wrong name", as("ann").open("a".repeat(2000)), ({ error }) => error);
  const failing = as(() => Promise.reject(new Error("no token")));
  await reach(
    "a document without a token",
    failing.open("a"),
    ({ error }) => error,
    ({ error }) => error.code,
  );
  const shown = as("ann:read").open("items/2");
  await reach("a read-only document", shown, ({ loaded, readOnly }) => loaded && readOnly);
  shown.doc.getMap("data").set("price", 1);
  await see(() => shown.saved());
  const ruled = as("ann").open("ruled");
  await until(() => ruled.state.loaded);
  ruled.doc.getMap("data").set("price", -1);
  await see(() => ruled.saved());
}

async function collections(peer, as) {
  const client = as("ann:write");
  for (const where of WHERE) {
    const found = await attempt(async () => {
      const some = collection(client, "items/", { where });
      await until(() => some.state.loaded || some.state.error);
      const { state } = some;
      some.close();
      return state.error ?? names(state);
    });
    observe(`a collection where ${exact(where)}`, found);
  }
  await see(() => collection(client, "items/", { were: {} }).close());
  await see(() => collection(client, 7).close());
  await peer.writeRecords([{ name: "own/a", value: { price: 1, box: { size: 1 }, tags: ["a"] } }]);
  const own = await see(
    () => collection(client, "own/"),
    ({ state }) => state,
  );
  await reach("a loaded collection", own, ({ loaded, connection }) => loaded && connection === "connected");
  await see(
    () => own.patch("own/a", { price: null, box: { open: true }, tags: ["a", "a"] }),
    () => own.state.records,
  );
  await see(
    () => own.patch("own/B", { when: new Date(0), none: undefined }),
    () => own.state.records,
  );
  await see(() => own.patch("other/a", {}));
  await see(() => own.patch("own/a", [1]));
  await see(() => own.patch("own/a", { long: "x".repeat(2 ** 24) }));
  await see(() => own.saved());
  await see(() => Array.fromAsync(peer.records({ prefix: "own/" })));
  for (const [label, write] of [
    ["patch", () => own.patch("own/a", { price: -1 })],
    ["deletion", () => own.delete("own/a")],
  ]) {
    await write();
    observe(`a refused ${label}`, { saved: await attempt(own.saved), state: pick(own.state, "records saved error") });
    await see(() => own.discard("own/a"));
    await reach(
      `a discarded ${label}`,
      own,
      ({ saved }) => saved,
      (state) => pick(state, "records error"),
    );
  }
  await peer.delete("own/a");
  await reach("a collection after a deletion", own, (state) => !names(state).includes("own/a"), names);
  await see(
    () => own.close(),
    () => own.state.connection,
  );
  await see(() => own.patch("own/a", {}));
}

async function files(peer, as) {
  const client = as("ann");
  await peer.write("album", "photos", plain);
  const photo = new File(["abc"], "a.png", { type: "image/png" });
  const id = await see(
    () => addFile(client, "album", photo),
    (added) => typeof added,
  );
  await see(
    () => uploads(client).saved(),
    () => uploads(client).state,
  );
  observe(
    "a device's file on the peer",
    (await peer.files("album")).map((file) => ({ ...file, id: file.id === id })),
  );
  await see(
    () => fileUrl(as("bob"), "album", id),
    (url) => resolveObjectURL(url).text(),
  );
  await see(() => fileUrl(client, "album", "unknown"));
  await see(() => addFile(client, "album", "text"));
  const reader = as("ann:read");
  const refused = addFile(reader, "album", photo);
  await see(() => uploads(reader).saved());
  await see(() => uploads(reader).state.pending.map((file) => ({ ...file, id: file.id === refused })));
  await see(
    () => uploads(reader).discard(refused),
    () => uploads(reader).state,
  );
}

async function offline(peer) {
  const line = await lineTo(peer);
  const load = () => connect({ peers: [line.url], token: "ann", offline: "ann" });
  await peer.writeRecords(["a", "b", "c"].map((key) => ({ name: `kept/${key}`, value: { count: 1 } })));
  await peer.write("diary", "Monday", plain);
  let client = load();
  let [diary, kept] = [client.open("diary"), collection(client, "kept/")];
  await until(() => textOf(diary).length > 0 && diary.state.storage === "ready" && kept.state.loaded);
  line.cut();
  await until(() => diary.state.connection === "offline" && kept.state.connection === "offline");
  textOf(diary).insert(0, "Since ");
  await see(() => diary.saved({ timeoutMs: 10 }));
  await see(() => kept.patch("kept/a", { count: 2 }));
  await see(() => kept.delete("kept/b"));
  await see(() => kept.patch("kept/d", { count: 4 }));
  addFile(client, "diary", new File(["abc"], "a.txt"));
  await until(() => uploads(client).state.pending[0].stored);
  client.close();

  client = load();
  const box = await see(
    () => outbox(client),
    ({ state }) => state,
  );
  const items = (state) => ({ ...state, items: inOrder(state.items.map((item) => pick(item, "kind name"))) });
  await reach("an outbox after a reload", box, ({ loaded }) => loaded, items);
  [diary, kept] = [client.open("diary"), collection(client, "kept/")];
  await reach(
    "a stored document",
    diary,
    ({ loaded }) => loaded,
    (state) => [state.storage, textOf(diary).toString()],
  );
  await reach(
    "a stored collection",
    kept,
    ({ loaded }) => loaded,
    (state) => pick(state, "records saved storage"),
  );
  await see(() => box.discard(box.state.items.find(({ name }) => name === "kept/d")));
  await peer.writeRecords([{ name: "kept/a", value: { note: "meanwhile" } }]);
  line.heal();
  await see(() => sendOfflineEdits(client));
  await see(
    () => box.saved(),
    () => box.state,
  );
  await see(() => Array.fromAsync(peer.records({ prefix: "kept/" })));
  observe("offline work on the peer", [(await peer.read("diary", plain)).content, (await peer.files("diary")).length]);
  await see(
    () => client.logout(),
    () => indexedDB.databases(),
  );
}

async function forgetting(peer) {
  const line = await lineTo(peer);
  const load = () => connect({ peers: [line.url], token: "bob", offline: "bob" });
  await peer.writeRecords(["left/a", "left/b", "stays/a"].map((name) => ({ name, value: { count: 1 } })));
  let client = load();
  let lists = ["left/", "stays/"].map((prefix) => collection(client, prefix));
  await until(() => lists.every(({ state }) => state.loaded));
  line.cut();
  await until(() => lists.every(({ state }) => state.connection === "offline"));
  await lists[0].patch("left/b", { count: 2 });
  await see(() => forget(client, "left"));
  await see(
    () => forget(client, "left/"),
    ({ unsent }) => unsent.map((item) => pick(item, "kind name")),
  );
  client.close();

  client = load();
  lists = ["left/", "stays/"].map((prefix) => collection(client, prefix));
  await until(() => lists.every(({ state }) => state.records.length > 0));
  observe(
    "the stored records after forget",
    lists.map(({ state }) => names(state)),
  );
  line.heal();
  await see(() => lists[0].saved());
  await reach("a forgotten list that is opened again", lists[0], ({ records }) => records.length === 2, names);
}

async function conflicts() {
  const { shop } = await sitesWithConflicts(["a"]);
  const client = connect({ peers: [shop.url], token: "ann" });
  await reach("a document with a conflict", client.open("a"), (state) => state.loaded && state.conflicts > 0);
  await reach(
    "a collection with a conflict",
    collection(client, ""),
    ({ records }) => records[0]?.conflicts,
    ({ records }) => records,
  );
}
