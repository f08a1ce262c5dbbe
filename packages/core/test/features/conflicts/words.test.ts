/** Words that two sides have changed, at running peers. */
import { expect, it, onTestFinished } from "vitest";
import { WebsocketProvider } from "y-websocket";
import * as Y from "yjs";
import { CONFLICTS_MAX } from "../../../src/features/conflicts/limits.ts";
import { caller } from "../../integration/application.ts";
import { settle, startLine, startPeer, until } from "../../peers.ts";
import { MARKDOWN, contentOf, cut, edit, heal } from "./outage.ts";

const TEXT = { format: "text", root: "text" };
const paragraphIn = (doc) => doc.getXmlFragment("default").get(0).get(0);
const plainIn = (doc) => doc.getText("text");
const sidesAt = async (peer) =>
  (await peer.conflicts({ name: "a" })).map(({ by, word }) => `${by} ${word?.text}`).sort();
const json = async (response) => (await response).json();

const retype = (text, at, removed, added) => {
  text.delete(at, removed);
  text.insert(at, added);
};

/** Ann changes "10" to "15" at one site, and Bob to "20" at another. */
async function joinDose(options = MARKDOWN, find = paragraphIn) {
  const peers = await startLine(2);
  await peers[0].write("a", "Give 10 mg.", options);
  await settle(...peers);
  await cut(peers);
  await edit(peers[0], (doc) => retype(find(doc), 6, 1, "5"), { principal: "ann" });
  await edit(peers[1], (doc) => retype(find(doc), 5, 1, "2"), { principal: "bob" });
  await heal(peers);
  return peers;
}

/** Connects a tab with this copy, and resolves when the peer has what the copy has. */
async function connect(peer, token, doc = new Y.Doc()) {
  const provider = new WebsocketProvider(peer.url, "a", doc, {
    params: { token },
    disableBc: true,
    WebSocketPolyfill: WebSocket,
  });
  onTestFinished(() => provider.destroy());
  const saved = () =>
    until(async () => {
      const copy = new Y.Doc();
      Y.applyUpdate(copy, (await peer.show("a")).update);
      return provider.synced && Y.equalSnapshots(Y.snapshot(copy), Y.snapshot(doc));
    });
  await saved();
  return { doc, provider, saved };
}

it("[CNF383] [CNF387] both sites list each side with its author, and a restore closes both", async () => {
  const peers = await joinDose();
  expect(await sidesAt(peers[0])).toEqual(["ann 15", "bob 20"]);
  const listed = await peers[1].conflicts({ name: "a" });
  expect(await peers[0].conflicts({ name: "a" })).toEqual(listed);
  const bob = listed.find(({ by }) => by === "bob");
  expect(bob).toMatchObject({
    kind: "overwritten",
    root: "default",
    path: [0],
    value: "Give 20 mg.",
    current: "Give 25 mg.",
    word: { current: "25", group: listed[0].word.group },
  });
  await peers[0].restoreConflict("a", bob.id);
  await settle(...peers);
  for (const peer of peers) expect([await contentOf(peer), await sidesAt(peer)]).toEqual(["Give 20 mg.", []]);
});

it("[CNF1103] the hidden one of two new targets of a link is listed, and can be restored", async () => {
  const peers = await startLine(2);
  const targets = { ann: "https://a.example/", bob: "https://b.example/" };
  for (const name of ["a", "quiet"]) await peers[0].write(name, "See [the plan](https://old.example/) now.", MARKDOWN);
  await settle(...peers);
  await cut(peers);
  for (const [at, [principal, href]] of Object.entries(targets).entries())
    await edit(peers[at], (doc) => paragraphIn(doc).format(4, 8, { link: { href } }), { principal });
  await edit(peers[0], (doc) => paragraphIn(doc).format(4, 8, { link: { href: targets.ann } }), { name: "quiet" });
  await edit(peers[1], (doc) => paragraphIn(doc).format(4, 8, { bold: {} }), { name: "quiet" });
  await heal(peers);
  const [{ id, by, text, word }, ...others] = await peers[0].conflicts();
  expect([text, word.text, word.quotes, others]).toEqual([targets[by], "the plan", [by], []]);
  expect(await contentOf(peers[0])).not.toContain(text);
  await peers[0].restoreConflict("a", id);
  expect(await contentOf(peers[0])).toBe(`See [the plan](${text}) now.`);
});

it("[CNF383] two sites that choose different sides get a conflict again", async () => {
  const peers = await joinDose();
  const listed = await peers[0].conflicts({ name: "a" });
  await cut(peers);
  for (const [at, peer] of peers.entries()) await peer.restoreConflict("a", listed[at].id);
  await heal(peers);
  expect((await peers[0].conflicts({ name: "a" })).map(({ word }) => `${word.text}`).sort()).toEqual(["15", "20"]);
});

it.each([0, 1])("[CNF741] only the site %i knows whether one of its users has rewritten a passage", async (site) => {
  const peers = await startLine(2);
  for (const name of ["one", "two"]) await peers[0].write(name, "Give 10 mg daily now.", TEXT);
  await settle(...peers);
  await cut(peers);
  for (const [name, deleter] of Object.entries({ one: "ann", two: "carl" })) {
    await edit(peers[site], (doc) => plainIn(doc).insert(16, " very slowly"), { name, principal: "ann" });
    await edit(peers[site], (doc) => plainIn(doc).delete(7, 9), { name, principal: deleter });
    await edit(peers[1 - site], (doc) => retype(plainIn(doc), 11, 5, "weekly"), { name, principal: "bob" });
  }
  await heal(peers);
  const restoreBob = async (name: string): Promise<unknown> => {
    const { id } = (await peers[0].conflicts({ name })).find(({ by }) => by === "bob");
    await peers[0].restoreConflict(name, id).catch(({ code }) => expect(code).toBe("YARROW_CONFLICT_UNRESTORABLE"));
    return (await peers[0].read(name, TEXT)).content;
  };
  expect(await restoreBob("one")).toBe("Give 10 mg weekly now.");
  expect(await restoreBob("two")).toContain("very slowly");
});

it("[CNF385] moving the paragraph keeps the conflict, and editing the word closes it", async () => {
  const peers = await joinDose();
  const rewrite = async (content) => {
    const { base } = await peers[0].read("a", MARKDOWN);
    await peers[0].write("a", content, { ...MARKDOWN, base });
    await settle(...peers);
  };
  await rewrite("# Plan\n\n- Give 25 mg.");
  expect(await sidesAt(peers[1])).toEqual(["ann 15", "bob 20"]);
  await rewrite("# Plan\n\n- Give 18 mg.");
  expect(await sidesAt(peers[1])).toEqual([]);
});

it("[CNF385] a line that is cut and later pasted has its conflict again", async () => {
  const [peer] = await joinDose(TEXT, plainIn);
  await edit(peer, (doc) => retype(plainIn(doc), 0, 11, "Plan\n"));
  expect(await sidesAt(peer)).toEqual([]);
  await edit(peer, (doc) => plainIn(doc).insert(5, "Give 25 mg."));
  expect(await sidesAt(peer)).toEqual(["ann 15", "bob 20"]);
});

it("[CNF383] a word takes the place of the rivals in it, also after its dismissal", async () => {
  const peers = await startLine(2);
  await peers[0].write("a", "Give 10 mg.", TEXT);
  await settle(...peers);
  await cut(peers);
  for (const [at, peer] of peers.entries())
    await edit(peer, (doc) => retype(plainIn(doc), 5, 1, "23"[at]), { principal: `user${at}` });
  await heal(peers);
  expect(await sidesAt(peers[0])).toEqual(["user0 20", "user1 30"]);
  const [{ id }] = await peers[0].conflicts({ name: "a" });
  await peers[0].dismissConflict("a", id);
  await settle(...peers);
  for (const peer of peers) expect(await sidesAt(peer)).toEqual([]);
});

it("[CNF388] a user without history learns of the word, but gets no deleted character of another user", async () => {
  const peer = await startPeer({
    authorize: ({ token }) => ({ user: token, access: "write", history: token === "ann" }),
  });
  await peer.write("a", "Offer: ", TEXT);
  const [ann, guest] = [await connect(peer, "ann"), await connect(peer, "guest")];
  plainIn(ann.doc).insert(7, "4,200 euros");
  await until(() => plainIn(guest.doc).length === 18);
  guest.provider.destroy();
  retype(plainIn(ann.doc), 7, 5, "5,000");
  await ann.saved();
  plainIn(guest.doc).insert(8, "1");
  await connect(peer, "guest", guest.doc);
  expect(await sidesAt(peer)).toEqual(["ann 5,000", "guest 41,200"]);
  const { conflicts } = await json(caller(peer, "guest")("GET", "/conflicts/a"));
  const own = conflicts.find(({ by }) => by === "guest");
  expect([conflicts.length, own.value, own.word]).toMatchObject([2, null, { text: null, current: "15,000" }]);
  expect(JSON.stringify(conflicts)).not.toMatch(/,200|"ann"/);
  expect((await caller(peer, "guest")("POST", `/conflicts/a?conflict=${own.id}`)).status).toBe(409);
  expect((await caller(peer, "ann")("POST", `/conflicts/a?conflict=${own.id}`)).status).toBe(200);
  expect((await peer.read("a", TEXT)).content).toBe("Offer: 41,200 euros");
});

it("[CNF389] beyond the limit, the first words are listed, and one conflict stands for the rest", async () => {
  const peers = await startLine(2);
  await peers[0].write("a", Array.from({ length: 600 }, (_, at) => `Item ${at + 100} costs 10 euros`).join("\n"), TEXT);
  await settle(...peers);
  await cut(peers);
  for (const [side, peer] of peers.entries())
    await edit(peer, (doc) => {
      for (const { index } of plainIn(doc).toString().matchAll(/ 10 /g))
        retype(plainIn(doc), index + 1 + side, 1, "25"[side]);
    });
  await heal(peers);
  const listed = await peers[1].conflicts({ name: "a" });
  const words = listed.filter(({ word }) => word !== undefined);
  const [rest, ...others] = listed.filter(({ word }) => word === undefined);
  expect([listed.length, others, words.length / 2 + rest.unlisted]).toEqual([CONFLICTS_MAX - 1, [], 600]);
  await expect(peers[1].restoreConflict("a", rest.id)).rejects.toMatchObject({ code: "YARROW_CONFLICT_UNRESTORABLE" });
  expect(await peers[1].dismissConflict("a", rest.id)).toBe(true);
  expect(await peers[1].conflicts({ name: "a" })).toHaveLength(words.length);
});
