/** What the tests of conflicts share. */
import * as Y from "yjs";
import { settle, startLine, until } from "../../peers.ts";

export const MARKDOWN = { format: "markdown" };
export const PLAN = "The budget is agreed.\n\nThe roof needs a repair.\n\nThe kitchen opens in March.";
export const contentOf = async (peer, name = "a") => (await peer.read(name, MARKDOWN)).content.trim();
export const textsOf = async (peer, name = "a") => (await peer.conflicts({ name })).map(({ text }) => text);
export const patch = (peer, name, content, options?) =>
  peer.write(name, content, { format: "merge-patch", ...options });

export async function edit(peer, change, { name = "a", principal = "" } = {}) {
  await using handle = await peer.open(name, { principal });
  handle.doc.transact(() => change(handle.doc));
  await handle.saved();
}

/** Appends to the second paragraph. */
export const typing = (words) => (doc) => {
  const text = doc.getXmlFragment("default").get(1).get(0);
  text.insert(text.length, words);
};

export const removeRoof = (doc) => doc.getXmlFragment("default").delete(1);

/** As an editor does it: the paragraph is deleted, and its text is written again. */
export function roofAsHeading(doc) {
  const [fragment, heading] = [doc.getXmlFragment("default"), new Y.XmlElement("heading")];
  heading.setAttribute("level", 2);
  heading.insert(0, [new Y.XmlText(fragment.get(1).get(0).toString())]);
  fragment.delete(1);
  fragment.insert(1, [heading]);
}

/** Resumes the links, and waits until the peers have searched and are equal. */
export async function heal(peers) {
  for (const peer of peers) await peer.pauseLinks(false);
  await settle(...peers);
}

/** Peers in a line that all have the plan as `a`, and are then all cut off. */
export async function split(count = 2, options?) {
  const peers = await startLine(count, options);
  await peers[0].write("a", PLAN, MARKDOWN);
  await settle(...peers);
  await cut(peers);
  return peers;
}

export async function cut(peers) {
  for (const peer of peers) await peer.pauseLinks(true);
  await until(() => peers.every((peer) => peer.status().links.every(({ state }) => state !== "open")));
}

/** A copy of a document that stays offline. `send` makes an edit, and delivers only that. */
export async function offlineUser(peer, name = "a") {
  const doc = new Y.Doc();
  Y.applyUpdate(doc, (await peer.show(name)).update);
  const make = (change) => {
    let update;
    doc.once("update", (made) => (update = made));
    doc.transact(() => change(doc));
    return update;
  };
  return {
    doc,
    make,
    send: (change, { to = peer, as = name, principal = "" } = {}) => to.importUpdate(as, make(change), { principal }),
  };
}

/** One peer at which the paragraph is removed, and the words then arrive in it. Resolves to the conflict. */
export async function orphan(peer, words, { name = "a", principal = "" } = {}) {
  await peer.write(name, PLAN, MARKDOWN);
  const user = await offlineUser(peer, name);
  await edit(peer, roofAsHeading, { name });
  await user.send(typing(words), { principal });
  return (await peer.conflicts({ name })).find(({ text }) => text === words);
}
