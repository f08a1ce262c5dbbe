/** Operations that write content under reused client ids, or move text that a user is typing in. */
import * as Y from "yjs";
import { waitUntil } from "./sites.ts";

const TEXT = { format: "text", root: "text" };
const MARKDOWN = { format: "markdown" };
/** Enough for the peer to start reusing its client ids. */
const WRITES = 3;

/** If a clock were used twice, a word would be lost or the peers would disagree. */
export function writeOften({ name, user, group, ledger }) {
  const words = Array.from({ length: WRITES }, () => ledger.newWord(user, group));
  return async (peer) => {
    for (const word of words) {
      const { content, fingerprint } = await peer.read(name, TEXT);
      try {
        await peer.write(name, `${content}${word} `, { ...TEXT, expects: fingerprint, principal: user });
        ledger.acknowledge(word);
      } catch (error) {
        if (error.code !== "YARROW_DOCUMENT_CHANGED") throw error;
      }
    }
  };
}

/** It uses a document of its own, which must end up in one of two states. */
export async function moveTyping({ peer, name, random, ledger }) {
  const own = `${name}/rich-${ledger.richText.size}`;
  const [typed, moved] = [
    "One is here. Two is over there.\n\nThree.\n",
    "Three.\n\nOne is here.\n\n- Two is over there.\n",
  ];
  const outcomes = { typed, moved, isMoved: false };
  ledger.richText.set(own, undefined);
  await peer.write(own, typed.replace("over ", ""), MARKDOWN);
  const base = random.chance(0.5)
    ? (await peer.read(own, MARKDOWN)).base
    : (await peer.saveVersion(own, { label: "base" })).id;
  await using handle = await peer.open(own);
  handle.doc.getXmlFragment("default").get(0).get(0).insert(typed.indexOf("over"), "over ");
  await handle.saved();
  ledger.richText.set(own, outcomes);
  return async (at) => {
    await at.write(own, moved.replace("over ", ""), { ...MARKDOWN, base });
    outcomes.isMoved = true;
  };
}

/** The typing of a user who was offline arrives after a write has moved its block. */
export async function typeLate({ peer, name, ledger }) {
  const own = `${name}/rich-${ledger.richText.size}`;
  ledger.richText.set(own, undefined);
  await peer.write(own, "One.\n\nTwo.\n\nThree.", MARKDOWN);
  const { base } = await peer.read(own, MARKDOWN);
  const user = new Y.Doc();
  Y.applyUpdate(user, (await peer.show(own)).update);
  user.getXmlFragment("default").get(0).get(0).insert(4, " Late");
  return async (at) => {
    await at.write(own, "Two.\n\nThree.\n\nOne.", { ...MARKDOWN, base });
    await at.importUpdate(own, Y.encodeStateAsUpdate(user));
    ledger.richText.set(own, { late: "One. Late" });
  };
}

/** A backend edits an element of a list and then moves it, while a user who is offline sets the same field. */
export async function editAndMove({ peer, name, ledger }) {
  const own = `${name}/list-${ledger.richText.size}`;
  const write = (at, list) => at.write(own, { list }, { format: "json", shared: true, overwrite: true });
  const others = [{ id: "b" }, { id: "c" }];
  ledger.richText.set(own, undefined);
  await write(peer, [{ id: "a", state: "open" }, ...others]);
  // With the highest client id, the user's value is the one that could replace the other.
  const user = Object.assign(new Y.Doc(), { clientID: 2 ** 32 - 1 });
  Y.applyUpdate(user, (await peer.show(own)).update);
  user.getMap("data").get("list").get(0).set("state", "late");
  await write(peer, [{ id: "a", state: "edited" }, ...others]);
  const { base } = await peer.read(own, { format: "json" });
  return async (at) => {
    await at.write(own, { list: [...others, { id: "a", state: "edited" }] }, { format: "json", shared: true, base });
    await at.importUpdate(own, Y.encodeStateAsUpdate(user));
    ledger.richText.set(own, { values: ["edited", "late"] });
  };
}

export function createBlocks({ name }) {
  return (at) => at.write(`${name}/blocks`, "One.\n\nTwo.\n\nThree.", { ...MARKDOWN, overwrite: true });
}

/**
 * A site that is cut off types in a block, which this site moves. Then this site renames the document.
 *
 * Without `createBlocks`, each site creates a document of its own, and the typing does not follow the rename. It may then
 * never reach this site, and is a conflict under the old name.
 */
export async function typeLateAndRename({ sites, peer, name, ledger }) {
  const far = sites.all.find((site) => site.isCut && site.peer !== peer)?.peer;
  if (far === undefined || [peer, far].some((one) => one.status().role !== "writer")) return undefined;
  const own = `${name}/blocks`;
  const isShared = (await far.show(own))?.state === "alive";
  // Equal content that creates a document is the same edit at both sites.
  for (const at of isShared ? [] : [peer, far]) await createBlocks({ name })(at);
  const { base } = await peer.read(own, MARKDOWN);
  const user = new Y.Doc();
  Y.applyUpdate(user, (await far.show(own)).update);
  user.getXmlFragment("default").get(0).get(0).insert(4, " Late");
  await far.importUpdate(own, Y.encodeStateAsUpdate(user));
  ledger.richText.set(own, { late: "One. Late", names: [own, `${own}-renamed`], mayStayBehind: !isShared });
  return async (at) => {
    await at.write(own, "Two.\n\nThree.\n\nOne.", { ...MARKDOWN, base });
    await at.rename(own, `${own}-renamed`);
  };
}

async function hasLateTyping(peer, name, late) {
  if ((await peer.show(name))?.state !== "alive") return false;
  return (await peer.read(name, MARKDOWN)).content.includes(late) || listsLateTyping(peer, name);
}

async function hasStayedBehind(peer, name) {
  return (await peer.show(name))?.state === "deleted" && listsLateTyping(peer, name);
}

async function listsLateTyping(peer, name) {
  return (await peer.conflicts({ name })).some(({ text }) => text.includes(" Late"));
}

async function keepsValues(peer, name, values) {
  const conflicts = await peer.conflicts({ name });
  const kept = JSON.stringify([
    (await peer.read(name, { format: "json" })).content,
    conflicts.map(({ value }) => value),
  ]);
  return values.every((value) => kept.includes(value));
}

export async function wrongRichText(sites, ledger) {
  const violations = [];
  for (const [name, outcomes] of ledger.richText) {
    if (outcomes?.values !== undefined) {
      for (const { peer, label } of sites.all)
        await waitUntil(`${label} shows or lists each value of ${name}`, () =>
          keepsValues(peer, name, outcomes.values),
        );
      continue;
    }
    if (outcomes?.late !== undefined) {
      const { late, names = [name], mayStayBehind = false } = outcomes;
      for (const { peer, label } of sites.all) {
        const isPresent = async () =>
          (await Promise.all(names.map((one) => hasLateTyping(peer, one, late)))).includes(true) ||
          (mayStayBehind && (await hasStayedBehind(peer, name)));
        await waitUntil(`${label} has the late typing of ${name}`, isPresent);
      }
      continue;
    }
    for (const { peer, label } of outcomes === undefined ? [] : sites.all) {
      const { content } = await peer.read(name, { format: outcomes.format ?? "markdown" });
      const isRight = content === outcomes.moved || (content === outcomes.typed && !outcomes.isMoved);
      if (!isRight) violations.push(`rich text: ${name} is ${JSON.stringify(content)} at ${label}`);
    }
  }
  return violations;
}
