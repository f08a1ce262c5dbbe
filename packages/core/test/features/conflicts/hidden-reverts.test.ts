/** One site reverts a value word by word, while another removes or moves the object or block that has it. */
import { expect, it } from "vitest";
import * as Y from "yjs";
import { schedulerOf } from "../../delays.ts";
import { rootsEqual, settle, until } from "../../peers.ts";
import { MARKDOWN, PLAN, cut, edit, heal, roofAsHeading, split } from "./outage.ts";

const DATA = { format: "json", root: "cards" };
const cardOf = (value) =>
  new Y.Map([
    ["id", 1],
    ["value", typeof value === "string" ? new Y.Text(value) : Y.Array.from(value)],
  ]);
const remove = (doc) => doc.getArray("cards").delete(0);
const move = (doc) => (doc.getArray("cards").push([doc.getArray("cards").get(0).clone()]), remove(doc));
const lines = (word) => Array.from({ length: 70 }, (_, at) => `${at} ${word}\n`).join("");

const card = (name, old, value, hide) => ({
  name,
  hide,
  format: DATA,
  create: (peer) => edit(peer, (doc) => doc.getArray("cards").push([cardOf(old)]), { name }),
  changed: [{ id: 1, value }],
});

/** Resolves to the peers and the cases, each with its version and the content of that. */
async function hideReverts(cases, reconnect = heal) {
  const peers = await split();
  const [peer, other] = peers;
  const saved = [];
  for (const one of cases) {
    const { name, create, changed, format } = one;
    await create?.(peer);
    saved.push({ ...one, ...(await peer.read(name, format)), version: await peer.saveVersion(name, { label: "old" }) });
    await peer.write(name, changed, { ...format, overwrite: true });
  }
  await heal(peers);
  await cut(peers);
  for (const { name, version, hide } of saved) {
    await peer.restoreVersion(name, version.id);
    await edit(other, hide, { name });
  }
  await reconnect(peers);
  return { peers, saved };
}

/** One site has the findings of the other before it searches. */
const searchingFirst = (at) => async (peers) => {
  const release = schedulerOf(peers[1 - at]).hold("conflicts");
  for (const peer of peers) await peer.pauseLinks(false);
  await until(() => rootsEqual(peers));
  await peers[at].conflicts();
  await until(() => rootsEqual(peers));
  release();
  await settle(...peers);
};

it("[CNF26] the parts of a hidden revert are refused at both sites, and repeating it brings all back", async () => {
  const { peers, saved } = await hideReverts([
    card("removed", "one and two and three", "six and ten and four", remove),
    card("moved", "one and two and three", "six and ten and four", move),
    card("long", lines("ab"), lines("xy"), remove),
    card("numbers", [1, 2], [3, 4], remove),
    { name: "a", format: MARKDOWN, changed: PLAN.replace("needs a ", ""), hide: roofAsHeading },
  ]);
  for (const { name, format, content, version } of saved) {
    const conflicts = await peers[0].conflicts({ name });
    for (const [at, peer] of peers.entries())
      await expect(peer.restoreConflict(name, conflicts[at].id), name).rejects.toMatchObject({
        code: "YARROW_CONFLICT_UNRESTORABLE",
        message: expect.stringContaining("repeat the revert"),
      });
    await peers[0].restoreVersion(name, version.id);
    expect((await peers[0].read(name, format)).content).toEqual(content);
  }
});

it("[CNF26] a revert's only word, and its elements with ids, are restored", async () => {
  const { peers } = await hideReverts([
    card("word", "pump:on", "pump:", remove),
    card("ids", [{ id: 2 }, { id: 3 }], [], remove),
  ]);
  const valueOf = async (name) => (await peers[0].read(name, DATA)).content[0].value;
  for (const { name, id } of await peers[0].conflicts()) await peers[0].restoreConflict(name, id);
  expect([await valueOf("word"), new Set(await valueOf("ids"))]).toEqual(["pump:on", new Set([{ id: 2 }, { id: 3 }])]);
});

it.each([
  ["reverting", 0],
  ["removing", 1],
])("[CNF26] elements with ids are restored in any order if the %s site has searched first", async (_site, at) => {
  const elements = [{ id: 2 }, { id: 3 }];
  const orders = { forwards: elements, backwards: elements.toReversed() };
  const cards = Object.keys(orders).map((name) => card(name, elements, [], remove));
  const { peers } = await hideReverts(cards, searchingFirst(at));
  for (const [name, order] of Object.entries(orders)) {
    const conflicts = await peers[0].conflicts({ name });
    for (const element of order)
      await peers[0].restoreConflict(name, conflicts.find(({ value }) => value[0].id === element.id).id);
    expect((await peers[0].read(name, DATA)).content).toEqual([{ id: 1, value: order }]);
  }
});
