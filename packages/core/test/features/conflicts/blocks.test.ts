/** Blocks that both sides of an outage have deleted, and at least one has copied. */
import { FULL, shown, type, written } from "@yarrow/content/test/editor.ts";
import { pageOf, perform } from "@yarrow/content/test/pages.ts";
import { LONG, seeds } from "@yarrow/testing/rounds";
import { describe, expect, it } from "vitest";
import * as Y from "yjs";
import { settle, startLine, startPeer } from "../../peers.ts";
import { contentOf, cut, edit, heal, offlineUser } from "./outage.ts";

const [FIRST, ORDER, LAST] = ["Check the pulse.", "Give 10 mg tonight.", "Call the doctor."];
const page = (...blocks) => blocks.join("\n\n");
const inPlace = (...blocks) => page(FIRST, ...blocks, LAST);
const REMOVED = inPlace();

/** Takes a document through these Markdown texts, as an editor does. */
const typing = (states) => (doc) => {
  for (const markdown of [states].flat()) type(doc, shown(written(markdown, { schema: FULL })).toJSON().content);
};

/** Unlike `edit`, it keeps the transactions of `change` apart. */
async function editInSteps(peer, name, change, principal = "") {
  await using handle = await peer.open(name, { principal });
  change(handle.doc);
  await handle.saved();
}

/** Each way creates the pages, lets Ann and Bob make their edits during an outage, and resolves to the peers. */
const WAYS = {
  async tab(pages) {
    const peer = await startPeer();
    for (const { name, create, ann, bob } of pages) {
      await editInSteps(peer, name, create);
      const { doc } = await offlineUser(peer, name);
      await editInSteps(peer, name, ann, "ann");
      bob(doc);
      await peer.importUpdate(name, Y.encodeStateAsUpdate(doc), { principal: "bob" });
    }
    await settle(peer);
    return [peer];
  },
  async link(pages) {
    const peers = await startLine(2);
    for (const { name, create } of pages) await editInSteps(peers[0], name, create);
    await settle(...peers);
    await cut(peers);
    for (const { name, ann, bob } of pages)
      await Promise.all([editInSteps(peers[0], name, ann, "ann"), editInSteps(peers[1], name, bob, "bob")]);
    // A search before the return leaves an outline, which must not let the copy pass.
    for (const peer of peers) await settle(peer);
    await heal(peers);
    return peers;
  },
};

async function meet(way, old, ann, bob) {
  return WAYS[way]([{ name: "a", create: typing(old), ann: typing(ann), bob: typing(bob) }]);
}

async function choose(peers, name, user) {
  const { id } = (await peers[0].conflicts({ name })).find(({ by }) => by === user) ?? expect.unreachable(name);
  await peers[0].restoreConflict(name, id);
}

const LIST = "- one item\n- another item";
const IMAGE = "![chart](/chart.png)";
/** The old page, what the chosen and the other user do, and the page after the choice. */
const CLASHES = {
  "removed, and made a bullet": [inPlace(ORDER), REMOVED, inPlace(`- ${ORDER}`), REMOVED],
  "removed with another, and made a bullet": [inPlace(ORDER), [REMOVED, FIRST], inPlace(`- ${ORDER}`), FIRST],
  "removed before typing, and moved": [
    inPlace(ORDER),
    [REMOVED, `${REMOVED} Soon.`],
    [REMOVED, page(ORDER, FIRST, LAST)],
    `${REMOVED} Soon.`,
  ],
  "removed, and moved": [inPlace(ORDER), REMOVED, [REMOVED, page(FIRST, LAST, ORDER)], REMOVED],
  "removed, and typed into": [inPlace(ORDER), REMOVED, inPlace(`# ${ORDER} Ask Kim.`), inPlace("# Ask Kim.")],
  "two headings": [inPlace(ORDER), inPlace(`# ${ORDER}`), inPlace(`# ${ORDER}`), inPlace(`# ${ORDER}`)],
  "two moves": [
    inPlace(ORDER),
    [REMOVED, page(ORDER, FIRST, LAST)],
    [REMOVED, page(FIRST, LAST, ORDER)],
    page(ORDER, FIRST, LAST),
  ],
  "typing in both copies": [
    inPlace(ORDER),
    inPlace(`# Urgent: ${ORDER} Thanks.`),
    inPlace("- Give 15 mg **slowly** tonight. Ask Kim."),
    inPlace("# Urgent: Give 15 mg **slowly** tonight. Thanks. Ask Kim."),
  ],
  "two corrections of one word": [
    inPlace(ORDER),
    inPlace("# Give 15 mg tonight."),
    [REMOVED, page(FIRST, LAST, "Give 20 mg tonight.")],
    page(FIRST, "# Give 15 mg tonight.", LAST, "20"),
  ],
  "a list": [
    inPlace(LIST),
    [REMOVED, page(LIST, FIRST, LAST)],
    [REMOVED, page(FIRST, LAST, LIST)],
    page(LIST, FIRST, LAST),
  ],
  "an image": [
    inPlace(IMAGE),
    [REMOVED, page(IMAGE, FIRST, LAST)],
    [REMOVED, page(FIRST, LAST, IMAGE)],
    page(IMAGE, FIRST, LAST),
  ],
  "a script without spaces": [inPlace("今日は晴れです"), REMOVED, inPlace("- 今日は晴れです"), REMOVED],
};

/** The states before the outage, and what the two users do. */
const QUIET = {
  "one move": [inPlace(ORDER), [REMOVED, page(ORDER, FIRST, LAST)], page(FIRST, ORDER, LAST, "Thanks.")],
  "two removals": [inPlace(ORDER), REMOVED, REMOVED],
  "two equal additions": [REMOVED, inPlace(ORDER), inPlace(ORDER)],
  "a removal, and an equal addition": [inPlace(ORDER), REMOVED, page(FIRST, ORDER, LAST, ORDER)],
  "two removals, and a move of an equal block": [
    page(FIRST, ORDER, LAST, ORDER),
    page(FIRST, LAST, ORDER),
    [page(FIRST, LAST, ORDER), page(FIRST, LAST, `# ${ORDER}`)],
  ],
  "an earlier restyling, and another": [[inPlace(ORDER), inPlace(`# ${ORDER}`)], [], inPlace(`- ${ORDER}`)],
  "an earlier removal, and the same text": [
    [inPlace(ORDER), REMOVED, `${REMOVED} Soon.`],
    [],
    `${inPlace(ORDER)} Soon.`,
  ],
};

/** Each entry twice, with the users' roles exchanged. */
const inBothOrders = (table) =>
  Object.entries(table).flatMap(([what, [old, one, other, result]]) =>
    [
      { user: "ann", ann: typing(one), bob: typing(other) },
      { user: "bob", ann: typing(other), bob: typing(one) },
    ].map((sides) => ({ ...sides, name: `${what} ${sides.user}`, create: typing(old), result })),
  );

describe.each(Object.keys(WAYS))("after the outage of a %s", (way) => {
  it("[CNF1101] [CNF1102] one choice settles a block that both sides have deleted", async () => {
    const pages = inBothOrders(CLASHES);
    const peers = await WAYS[way](pages);
    for (const { name, user } of pages) await choose(peers, name, user);
    await settle(...peers);
    for (const { name, result } of pages) expect(await contentOf(peers.at(-1), name), name).toBe(result);
    expect(await peers.at(-1).conflicts()).toEqual([]);
  });

  it("[CNF1101] equal text alone lists nothing, and neither does one side's move", async () => {
    const [peer] = await WAYS[way](inBothOrders(QUIET));
    expect((await peer.conflicts()).map(({ name }) => name)).toEqual([]);
  });

  it("[CNF1100] [CNF1101] [CNF1102] random pages are quiet, or one choice gives one side's text", LONG, async () => {
    const pages = seeds(400).map((seed) => {
      const { blocks, sides, ...rest } = pageOf(seed);
      const [ann, bob] = (seed % 2 === 0 ? sides : sides.toReversed()).map((states) => (doc) => perform(doc, states));
      return { ...rest, seed, name: `page-${seed}`, create: (doc) => perform(doc, [blocks]), ann, bob };
    });
    const peers = await WAYS[way](pages);
    const failed = [];
    for (const { name, seed, kind, results, others } of pages) {
      const conflicts = await peers[0].conflicts({ name });
      const restorable = conflicts.filter(({ value }) => value !== null);
      if (kind === "quiet" && conflicts.length > 0) failed.push({ name, problem: "is listed" });
      // A passage that may have additions in it cannot be restored.
      if (kind === "quiet" || (kind === "retyped" && conflicts.length > 0 && restorable.length === 0)) continue;
      if (conflicts.length > 0) await peers[0].restoreConflict(name, restorable[seed % restorable.length].id);
      const texts = (await contentOf(peers[0], name)).replaceAll(/^(?:##|-|>) |\\/gm, "").split(/\n+/);
      const contested = texts.filter((text) => !others.includes(text));
      const isSettled =
        (await peers[0].conflicts({ name })).length === 0 && texts.length === others.length + contested.length;
      if (!isSettled || !results.includes(contested.join("\n") || null))
        failed.push({ name, kind, contested, results });
    }
    expect(failed).toEqual([]);
  });
});

it("[CNF1101] [CNF1102] each copy is a side with its author, and keeps what is typed into it later", async () => {
  const peers = await meet("link", inPlace(ORDER), inPlace(`# ${ORDER}`), [REMOVED, page(FIRST, LAST, ORDER)]);
  await edit(peers[1], (doc) => doc.getXmlFragment("default").get(3).get(0).insert(5, "only "));
  await settle(...peers);
  const listed = await peers[1].conflicts();
  expect(await peers[0].conflicts()).toEqual(listed);
  const value = "Give only 10 mg tonight.";
  expect(listed.toSorted((a, b) => a.path[0] - b.path[0])).toMatchObject([
    { by: "ann", kind: "overwritten", path: [1], value, current: ORDER, word: { text: ORDER } },
    { by: "bob", path: [3], value, current: value, word: { group: listed[0].word.group } },
  ]);
  await edit(peers[1], (doc) => doc.getXmlFragment("default").delete(1));
  expect(await peers[1].conflicts()).toEqual([]);
});

it("[CNF1102] two sites that choose the same copy keep it once, and different copies are a conflict again", async () => {
  for (const users of [
    ["ann", "ann"],
    ["ann", "bob"],
  ]) {
    const peers = await meet("link", inPlace(ORDER), inPlace(`# ${ORDER}`), inPlace(`## ${ORDER}`));
    await cut(peers);
    for (const [at, user] of users.entries()) await choose([peers[at]], "a", user);
    await heal(peers);
    const count = new Set(users).size;
    expect((await contentOf(peers[0])).split(ORDER)).toHaveLength(1 + count);
    expect(await peers[0].conflicts()).toHaveLength(count === 1 ? 0 : 2);
  }
});

it("[CNF1101] a deletion from just before the outage of a link lists nothing", async () => {
  const old = [inPlace(ORDER), REMOVED];
  const [peer] = await WAYS.link(
    inBothOrders({
      "a paste": [old, page(ORDER, FIRST, LAST), []],
      "a paste, and typing": [old, page(ORDER, FIRST, LAST), `${REMOVED} Soon.`],
    }),
  );
  expect(await peer.conflicts()).toEqual([]);
});

it("[CNF1101] a removal is listed if the copy reaches its site through a third one", async () => {
  const peers = await startLine(3);
  await editInSteps(peers[0], "a", typing(inPlace(ORDER)));
  await settle(...peers);
  await cut([peers[2]]);
  await editInSteps(peers[0], "a", typing(REMOVED), "ann");
  await editInSteps(peers[2], "a", typing(inPlace(`- ${ORDER}`)), "bob");
  await settle(peers[0], peers[1]);
  await heal(peers);
  expect(await peers[2].conflicts()).toMatchObject([{ by: "ann", value: "", current: ORDER, word: { text: "" } }]);
});
