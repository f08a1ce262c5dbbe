/** A deletion in a block that the other side has moved, where no remembered write can apply it. */
import { LONG } from "@yarrow/testing/rounds";
import { expect, it } from "vitest";
import * as Y from "yjs";
import { settle, startLine, startPeer } from "../../peers.ts";
import { connectSynced } from "../../stock-client.ts";
import { MARKDOWN, contentOf, cut, edit, heal, offlineUser } from "./outage.ts";

const REST = "Check the pulse every hour.\n\nCall the doctor if it is over ninety.";
const DOSE = "Do not give 1,000 mg tonight.";
const lastText = (type) => (type instanceof Y.XmlText ? type : lastText(type.get(type.length - 1)));
const remove = (before, old) => (doc) => {
  const text = lastText(doc.getXmlFragment("default"));
  text.delete(text.toString().indexOf(before + old) + before.length, old.length);
};
const rewrite = async (peer, name, markdown) =>
  peer.write(name, markdown, { ...MARKDOWN, base: (await peer.read(name, MARKDOWN)).base });
const wordsOf = async (peer, name) =>
  (await peer.conflicts({ name })).map(({ word, by }) => [word.current, word.text, by]);
async function restoreAll(peer, name) {
  for (const { id } of await peer.conflicts({ name })) await peer.restoreConflict(name, id);
}

/** What Ann deletes, each in an update of its own, what the other site writes, and what remains of the dose. */
const PAGES = {
  word: [[remove("Do ", "not ")], (dose) => `${dose}\n\n${REST}`, "Do give 1,000 mg tonight."],
  digit: [[remove("1,00", "0")], (dose) => `${REST}\n\n- ${dose}`, "Do not give 1,00 mg tonight."],
  keys: [
    [remove("Do no", "t"), remove("Do n", "o"), remove("Do ", "n"), remove("Do ", " "), remove("mg", " tonight")],
    (dose) => `${REST}\n\n# ${dose} Thanks.`,
    "Do give 1,000 mg.",
  ],
};

it("[CNT101] a deletion in a block that another site moves is listed, whichever site asks first", LONG, async () => {
  const peers = await startLine(2);
  for (const [ward, office] of [peers, peers.toReversed()]) {
    const prefix = ward === peers[0] ? "first-" : "second-";
    const pages = Object.entries(PAGES).map(([name, page]) => [prefix + name, page]);
    const seen = `${prefix}seen`;
    for (const name of [...pages.map(([one]) => one), seen]) await office.write(name, `${REST}\n\n${DOSE}`, MARKDOWN);
    await settle(...peers);
    await edit(ward, remove("Do ", "not "), { name: seen });
    await settle(...peers);
    await cut(peers);
    await rewrite(office, seen, `${REST}\n\n- Do give 1,000 mg tonight.`);
    for (const [name, [deletions, move]] of pages) {
      for (const deletion of deletions) await edit(ward, deletion, { name, principal: "ann" });
      await rewrite(office, name, move(DOSE));
    }
    await heal(peers);

    expect(await wordsOf(office, seen)).toEqual([]);
    expect(await wordsOf(office, `${prefix}word`)).toEqual([["not ", "", "ann"]]);
    expect(await wordsOf(office, `${prefix}digit`)).toEqual([["1,000", "1,00", "ann"]]);
    for (const [name, [, move, left]] of pages) {
      await restoreAll(office, name);
      expect(await contentOf(office, name)).toBe(move(left));
    }
  }
});

it("[CNT102] a tab's deletion is listed by a peer that has only received the move", LONG, async () => {
  const [office, ward] = await startLine(2);
  await office.write("a", `${REST}\n\n${DOSE}`, MARKDOWN);
  await settle(office, ward);
  const tab = await connectSynced(ward.url, "a");
  tab.provider.disconnect();
  await rewrite(office, "a", `${REST}\n\n- ${DOSE}`);
  await settle(office, ward);
  remove("1,00", "0")(tab.doc);
  tab.provider.connect();
  await expect.poll(() => wordsOf(office, "a")).toEqual([["1,000", "1,00", null]]);
});

it("[CNT102] a state's claim to have deleted text lists only what the document shows", async () => {
  const peer = await startPeer();
  await peer.write("a", `${REST}\n\n${DOSE} The code is secret.`, MARKDOWN);
  const guest = await offlineUser(peer);
  await edit(peer, (doc) => {
    const heading = new Y.XmlElement("heading");
    heading.insert(0, [new Y.XmlText(DOSE)]);
    doc.getXmlFragment("default").delete(2);
    doc.getXmlFragment("default").push([heading]);
  });
  remove("Do ", "not ")(guest.doc);
  remove("is sec", "r")(guest.doc);
  await peer.importUpdate("a", Y.encodeStateAsUpdate(guest.doc), { principal: "guest" });
  await settle(peer);
  expect(await wordsOf(peer, "a")).toEqual([["not ", "", "guest"]]);
  expect(JSON.stringify(await peer.conflicts())).not.toMatch(/code|sec/);
});

it("[CNT101] a block that was split before the outage lists nothing when both halves move", LONG, async () => {
  const peers = await startLine(2);
  await peers[0].write("a", "Check the pulse. Call the doctor now.", MARKDOWN);
  await rewrite(peers[0], "a", "Check the pulse.\n\nCall the doctor now.");
  await settle(...peers);
  await cut(peers);
  await rewrite(peers[1], "a", "- Check the pulse.\n- Call the doctor now.");
  await heal(peers);
  expect(await peers[0].conflicts()).toEqual([]);
});
