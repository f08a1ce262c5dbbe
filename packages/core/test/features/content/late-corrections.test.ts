/** Late edits that replace or touch older words and values in content that a write has moved. */
import { KEPT_RANGES_MAX } from "@yarrow/content/src/limits.ts";
import { LONG } from "@yarrow/testing/rounds";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import * as Y from "yjs";
import { settle, startSharedPeer, until } from "../../peers.ts";
import { connectSynced } from "../../stock-client.ts";
import { MARKDOWN, contentOf, edit, offlineUser, textsOf } from "../conflicts/outage.ts";

const [REST, DOSE] = ["Check the pulse.\n\nCall the doctor if it is over ninety.", "Give 10 mg until Monday."];
const doseIn = (doc) => doc.getXmlFragment("default").get(2).get(0);
/** The keys that replace `old` after the first `before`. */
const keys = (before, old, fresh) => {
  const end = (doc) => doseIn(doc).toString().indexOf(before) + before.length;
  return [
    ...old.split("").map((_, at) => (doc) => doseIn(doc).delete(end(doc) + old.length - at - 1, 1)),
    ...fresh.split("").map((key, at) => (doc) => doseIn(doc).insert(end(doc) + at, key)),
  ];
};
const atOnce = (...all) => [(doc) => all.flat().forEach((key) => key(doc))];
const CORRECTION = keys("Give ", "10", "25");
/** Another peer drops a deletion that is an update of its own. */
const [BACKSPACES, TYPING] = [CORRECTION.slice(0, 2), CORRECTION.slice(2)];

let [here, there, count] = [undefined, undefined, 0];
const closers = [];
beforeAll(async () => {
  const first = await startSharedPeer({ cluster: "test" });
  const second = await startSharedPeer({ cluster: "test", peers: [first.peer.url] });
  [here, there] = [first.peer, second.peer];
  closers.push(second.close, first.close);
});
afterAll(async () => {
  for (const close of closers) await close();
});

const CHANGES = {
  async write(name, dose) {
    await here.write(name, `${REST}\n\n${dose}`, MARKDOWN);
    return async () => {
      const { base } = await here.read(name, MARKDOWN);
      const move = () => here.write(name, `${REST}\n\n# ${dose}`, { ...MARKDOWN, base });
      await move();
      return move;
    };
  },
  async stream(name, dose) {
    await here.write(name, REST, MARKDOWN);
    const underline = Promise.withResolvers();
    async function* pieces() {
      yield `${dose} `;
      await underline.promise;
      yield "\n===\n";
    }
    const stream = here.write(name, pieces(), { ...MARKDOWN, append: true });
    await until(async () => (await contentOf(here, name)).includes(dose));
    return async () => {
      underline.resolve();
      await stream;
    };
  },
};

/** A page whose last paragraph `change` turns into a heading, and a user who does not hear of that. */
async function start(by = "write", dose = DOSE) {
  const name = `page-${count++}.`;
  const change = await CHANGES[by](name, dose);
  const user = await offlineUser(here, name);
  /** Each edit is merged before the next one arrives. */
  const send = async (to, edits) => {
    await settle(here, there);
    for (const one of edits) {
      await user.send(one, { to });
      await settle(here, there);
    }
  };
  const result = async () => {
    await settle(here, there);
    return [(await contentOf(here, name)).split("# ").at(-1), await textsOf(here, name)];
  };
  return { name, change, user, send, result };
}

describe.each(["write", "stream"])("after a %s has replaced a block", LONG, (by) => {
  it.each([
    ["a correction in one update", atOnce(CORRECTION), "Give 25 mg until Monday."],
    ["a correction key by key", CORRECTION, "Give 25 mg until Monday."],
    ["a plural", keys("Monday", "", "s"), "Give 10 mg until Mondays."],
  ])("[EDT301] that peer merges %s", async (_what, edits, expected) => {
    const { change, send, result } = await start(by);
    await change();
    await send(here, edits);
    expect(await result()).toEqual([expected, []]);
  });

  it.each([
    ["a correction", [...BACKSPACES, ...atOnce(TYPING)], DOSE, ["25"]],
    ["a plural", keys("Monday", "", "s"), DOSE, ["s"]],
    ["a word after another", keys("Give", "", " it"), "Give it 10 mg until Monday.", []],
    ["a word before another", keys("Give ", "", "a "), "Give a 10 mg until Monday.", []],
    [
      "a word and a correction",
      [...BACKSPACES, ...atOnce(TYPING, keys("until", "", " next"))],
      "Give 10 mg until next Monday.",
      ["25"],
    ],
    [
      "a correction of late typing",
      [...atOnce(keys("Give", "", " it")), ...atOnce(keys("Give ", "it", "us"))],
      "Give it 10 mg until Monday.",
      ["us"],
    ],
  ])("[EDT300] %s from another peer joins no older word", async (_what, edits, expected, listed) => {
    const { change, send, result } = await start(by);
    await change();
    await send(there, edits);
    expect(await result()).toEqual([expected, listed]);
  });
});

describe("a deletion without typing in a block that a write has replaced", () => {
  const elsewhere = (doc) => doc.getXmlFragment("default").get(0).get(0).insert(0, "Now ");

  it.each([
    ["one Backspace", keys("Give 1", "0", ""), "Give 1 mg until Monday."],
    ["a word, key by key", keys("mg ", "until ", ""), "Give 10 mg Monday."],
    ["a word, with typing in another block", atOnce(keys("mg ", "until ", ""), elsewhere), "Give 10 mg Monday."],
    [
      "a digit, before a new word",
      [...keys("Give ", "1", ""), ...keys("until", "", " a")],
      "Give 0 mg until a Monday.",
    ],
  ])("[CNT100] is applied by the peer of the write: %s", async (_what, edits, expected) => {
    const { change, send, result } = await start();
    await change();
    await send(here, edits);
    expect(await result()).toEqual([expected, []]);
  });
});

it("[CNT100] settled waits for the deletion of a returning tab, which is synced before its state arrives", async () => {
  const { name, change } = await start();
  const tab = await connectSynced(here.url, name);
  tab.provider.disconnect();
  await change();
  await settle(here, there);
  keys("Give 1", "0", "")[0](tab.doc);
  tab.provider.connect();
  const { ws } = tab.provider;
  const send = ws.send.bind(ws);
  ws.send = (frame) => setTimeout(() => send(frame), 20);
  await new Promise((resolve) => tab.provider.once("sync", resolve));
  await settle(here);
  expect(await contentOf(here, name)).toBe(`${REST}\n\n# Give 1 mg until Monday.`);
});

it("[EDT301] a tab that returns to an old page gets its correction merged, and its delete set is not logged", async () => {
  const { name, change, result } = await start();
  const tab = await connectSynced(here.url, name);
  const first = tab.doc.getXmlFragment("default").get(0).get(0);
  tab.doc.transact(() => {
    for (let typos = 0; typos < 2 * KEPT_RANGES_MAX; typos++) {
      doseIn(tab.doc).insert(0, "x");
      doseIn(tab.doc).delete(0, 1);
      first.insert(0, " ");
    }
  });
  await until(async () => (await here.show(name)).roots.default.value.includes("   "));
  tab.provider.disconnect();
  await change();
  await settle(here, there);
  const storedBytes = () => here.documents({ prefix: name })[0].bytes + there.documents({ prefix: name })[0].bytes;
  const before = storedBytes();
  for (const key of CORRECTION) key(tab.doc);
  tab.provider.connect();
  await expect.poll(result).toEqual(["Give 25 mg until Monday.", []]);
  expect(storedBytes() - before).toBeLessThan(KEPT_RANGES_MAX);
});

it("[EDT301] a deletion that changes nothing leaves no trace in the history or in a list", async () => {
  const { name, change, send } = await start();
  await change();
  await settle(here, there);
  const state = async () => [await here.history(name), here.documents({ prefix: name }), await here.versions(name)];
  const before = await state();
  await send(there, keys("Give ", "10", ""));
  expect(await state()).toEqual(before);
});

it("[EDT300] a correction is a conflict if its client lists the whole block as deleted, even in a trimmed update", async () => {
  const { name, change, user, result } = await start();
  await edit(
    here,
    (doc) => {
      const text = doc.getXmlFragment("default").get(0).get(0);
      text.insert(0, "x ".repeat(400));
      for (let at = 0; at < 400; at++) text.delete(at, 1);
    },
    { name },
  );
  await change();
  const correction = user.make(atOnce(CORRECTION)[0]);
  const { update } = await here.show(name);
  await here.importUpdate(
    name,
    Y.mergeUpdates([correction, Y.diffUpdate(update, Y.encodeStateVectorFromUpdate(update))]),
  );
  expect(await result()).toEqual([DOSE, ["25"]]);
});

it("[EDT300] a correction of a word that was typed after the write's base is a conflict", async () => {
  const { name, send, result } = await start();
  const { base } = await here.read(name, MARKDOWN);
  await send(here, atOnce(keys("Give", "", " it")));
  await here.write(name, `${REST}\n\n# ${DOSE}`, { ...MARKDOWN, base });
  await send(here, atOnce(keys("Give ", "it", "us")));
  expect(await result()).toEqual(["Give it 10 mg until Monday.", ["us"]]);
});

it("[EDT300] a retry of the write joins no correction to the old word", async () => {
  const { change, send, result } = await start();
  const retry = await change();
  await send(there, CORRECTION);
  await retry();
  expect(await result()).toEqual([DOSE, ["25"]]);
});

it("[EDT300] corrections in a block that the write has deleted stay apart", async () => {
  const { name, send } = await start();
  await here.write(name, REST, { ...MARKDOWN, overwrite: true });
  await send(here, atOnce(CORRECTION, keys("until ", "Monday", "Friday")));
  expect(await contentOf(here, name)).toBe(`${REST}\n\n25 Friday`);
});

it("[EDT300] text without spaces from another peer is a conflict", async () => {
  const { change, send, result } = await start("write", "毎日十錠を飲む");
  await change();
  await send(there, keys("毎日", "十", "二"));
  expect(await result()).toEqual(["毎日十錠を飲む", ["二"]]);
});

describe("a value that replaces another in an array of a moved element", () => {
  const [a, b] = [{ id: "a" }, { id: "b" }];
  async function replaceAt(peer) {
    const name = `list-${count++}`;
    const write = (steps) => here.write(name, { steps }, { format: "json", shared: true, overwrite: true });
    await write([a, b, { id: "c", doses: [10, 7] }]);
    await settle(here, there);
    const user = await offlineUser(here, name);
    await write([{ id: "c", doses: [10, 7] }, a, b]);
    await settle(here, there);
    const doses = user.doc.getMap("data").get("steps").get(2).get("doses");
    await user.send(() => doses.delete(0), { to: peer });
    await user.send(() => doses.insert(0, [25]), { to: peer });
    await settle(here, there);
    return { name, doses: async () => (await here.read(name, { format: "json" })).content.steps[0].doses };
  }

  it("[EDT301] is merged by the peer of the write", async () => {
    const { name, doses } = await replaceAt(here);
    expect([await doses(), await textsOf(here, name)]).toEqual([[25, 7], []]);
  });

  it("[EDT300] [CNF300] is a conflict if it comes from another peer, and is not restored beside the old one", async () => {
    const { name, doses } = await replaceAt(there);
    const [{ id }] = await here.conflicts({ name });
    await expect(here.restoreConflict(name, id)).rejects.toMatchObject({ code: "YARROW_CONFLICT_UNRESTORABLE" });
    expect(await doses()).toEqual([10, 7]);
  });
});
