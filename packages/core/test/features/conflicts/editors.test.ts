/** The merges of `editors.test.ts` in the content package that an editor repairs, on real peers. */
import { expect, it } from "vitest";
import { LONG, rounds } from "@yarrow/testing/rounds";
import { EDITORS, editApart, open, wordsIn } from "@yarrow/content/test/conflicts/bindings.ts";
import { cut, heal, split, textsOf } from "./outage.ts";

it.each(Object.keys(EDITORS))("[CNF11] opening a merged page in %s loses no word", LONG, async (editor) => {
  const [peers, pages] = [await split(), []];
  for (let seed = 1; pages.length < rounds(5) && seed < 1_000; seed++) {
    const page = { name: `page-${seed}`, ...editApart(editor, seed) };
    if (open(editor, [...page.base, ...page.sites.flat()], 99).updates.length > 0) pages.push(page);
  }
  expect(pages).toHaveLength(rounds(5));
  const save = async (peer, name, updates) => {
    for (const update of updates) await peer.importUpdate(name, update);
  };
  const openAt = async (peer, name, client) => open(editor, [(await peer.show(name)).update], client);
  for (const { name, base } of pages) await save(peers[0], name, base);
  await heal(peers);
  await cut(peers);
  for (const { name, sites } of pages) await Promise.all(peers.map((peer, at) => save(peer, name, sites[at])));
  for (const [index, peer] of peers.entries()) {
    await heal(peers);
    for (const { name } of pages) await save(peer, name, (await openAt(peer, name, 100 + index)).updates);
  }
  await heal(peers);
  for (const { name, kept, steps } of pages) {
    const found = [(await openAt(peers[1], name, 99)).text(), ...(await textsOf(peers[1], name))].join();
    expect([...kept.difference(wordsIn(found))], `lost with ${String(steps)}`).toEqual([]);
  }
});
