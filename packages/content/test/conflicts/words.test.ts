/** Joined words, from a replay to a restore, without a peer. */
import { congruential } from "@yarrow/testing/random";
import { seeds } from "@yarrow/testing/rounds";
import { createHeadlessEditor } from "@lexical/headless";
import { createBinding, syncLexicalUpdateToYjs, syncYjsChangesToLexical } from "@lexical/yjs";
import { $createParagraphNode, $createTextNode, $getRoot } from "lexical";
import { expect, it, onTestFinished, vi } from "vitest";
import * as Y from "yjs";
import { Replay, chooseWord, decodeFinding, difference, encodeFinding, idSetOf } from "../../src/conflicts.ts";
import { joinFinding, openWords, showWord, withAuthors } from "../../src/conflicts.ts";
import { Divergence } from "../../src/conflicts/words/divergence.ts";
import { editText } from "../../src/diff/edit-text.ts";
import { COMPARED_CHARACTERS_MAX } from "../../src/limits.ts";
import { docOf, edited } from "./sites.ts";

const row = (update, principal, unseen?) => ({
  arrivedMs: 0,
  isLive: false,
  segments: [{ update, principal, source: "local", unseen }],
});

/** The first user is connected, and each other one then arrives with a whole state. */
function merge(base, edits, { hasHistory = true } = {}) {
  const [own, ...late] = edits.map((edit, at) => edited(base, edit, 100 + at));
  const log = [...base, ...own];
  const replay = new Replay([]);
  if (hasHistory) replay.applyAll([...base.map((one) => row(one, "old")), ...own.map((one) => row(one, "user 0"))]);
  else replay.apply(row(Y.encodeStateAsUpdate(docOf(log)), ""));
  for (const [at, updates] of late.entries()) {
    const [ours, copy] = [Y.snapshot(replay.doc), docOf([...base, ...updates])];
    const theirs = Y.snapshot(copy);
    const lower = [...ours.sv].filter(([client]) => !theirs.sv.has(client)).map(([client]) => [client, 0] as const);
    const unseen = Y.encodeSnapshot(Y.createSnapshot(difference(ours.ds, theirs.ds), new Map(lower)));
    log.push(Y.encodeStateAsUpdate(copy, Y.encodeStateVector(replay.doc)));
    replay.apply(row(log.at(-1), `user ${at + 1}`, unseen));
  }
  const findings = replay.joins.map((join) =>
    decodeFinding(encodeFinding(joinFinding(withAuthors(join, replay.arrivals), 0))),
  );
  const open = (doc = docOf(log)) => openWords(doc, findings, idSetOf([]));
  /** Returns the document after the side of this user was restored. */
  const restore = (user, doc = docOf(log)) => {
    const side = open(doc).find(({ users }) => users[0] === `user ${user}`);
    const copy = docOf([Y.encodeStateAsUpdate(doc)]);
    Y.applyUpdate(copy, chooseWord(side, { fence: new Set() }, true));
    return copy;
  };
  return { log, findings, open, restore };
}

const REFUSED = "a refusal";
const textOf = (doc) => doc.getText("text");
const plain = (text) => edited([], (doc) => textOf(doc).insert(0, text), 1);
const wordsOf = (conflicts) => conflicts.map((one) => showWord(one, true).word.text);

/** Presses Backspace for each character that differs, and types the new ones. */
const correct =
  (old, fresh, find = textOf) =>
  (doc) => {
    const text = find(doc);
    const shown = text
      .toDelta()
      .map(({ insert }) => (typeof insert === "string" ? insert : "\0"))
      .join("");
    let [start, tail] = [0, 0];
    const most = Math.min(old.length, fresh.length);
    while (start < most && old[start] === fresh[start]) start++;
    while (tail < most - start && old.at(-1 - tail) === fresh.at(-1 - tail)) tail++;
    const at = shown.indexOf(old) + start;
    for (let left = old.length - start - tail; left > 0; left--) text.delete(at + left - 1, 1);
    for (const [offset, character] of fresh
      .slice(start, fresh.length - tail)
      .split("")
      .entries())
      text.insert(at + offset, character);
  };

/** Each dose is one site's correction. `findAt` returns what one site finds when it receives those of the others. */
function disputeOfVaryingExtent(doses) {
  const base = plain("Give  10 mg.");
  const older = [...base, ...edited(base, (doc) => textOf(doc).insert(5, "thenn"), 2)];
  // An earlier deletion looks recent to the peer whose own user has made it.
  const deletion = edited(older, (doc) => textOf(doc).delete(9, 1), 3);
  const parted = [...older, ...deletion];
  const sides = doses.map((dose, at) => edited(parted, correct("10", dose), 100 + at));
  const findAt = (own, deleter) => {
    const replay = new Replay([]);
    const log = [older.map((one) => row(one, "old")), deletion.map((one) => row(one, deleter))].flat();
    replay.applyAll([...log, ...sides[own].map((one) => row(one, "local"))]);
    const unseen = Y.encodeSnapshot(Y.createSnapshot(idSetOf([]), new Map([[100 + own, 0]])));
    const theirs = docOf([...parted, ...sides.toSpliced(own, 1).flat()]);
    replay.apply(row(Y.encodeStateAsUpdate(theirs, Y.encodeStateVector(replay.doc)), "remote", unseen));
    return replay.joins.map((join) => joinFinding(join, 0));
  };
  const doc = docOf([...parted, ...sides.flat()]);
  return { findAt, listed: (findings, resolved = idSetOf([])) => openWords(doc, findings, resolved) };
}

it("[CNF1003] a word is listed once if two peers disagree about the extent of its dispute", () => {
  const { findAt, listed } = disputeOfVaryingExtent(["20", "30"]);
  const [wide, narrow] = [findAt(0, "local"), findAt(1, "remote")];
  expect(wordsOf(listed(narrow)).sort()).toEqual(["20", "30"]);
  const both = listed([...narrow, ...wide]);
  expect(wordsOf(both).sort()).toEqual(["then 20", "then 30"]);
  expect(listed([...narrow, ...wide], both[0].ids)).toEqual([]);
});

it("[CNF1003] a third site's version stays listed inside a longer dispute", () => {
  const { findAt, listed } = disputeOfVaryingExtent(["20", "30", "40"]);
  expect(wordsOf(listed([...findAt(0, "local"), ...findAt(1, "remote")]))).toContain("30");
});

it("skips the passages that exceed the limit of a text, and compares the others", () => {
  // Both sides together fill two thirds of the limit at each place.
  const paste = (digit) => (doc) => {
    for (const at of [6, 3]) textOf(doc).insert(at, digit.repeat(COMPARED_CHARACTERS_MAX / 3));
    correct("10 mg", `${digit}5 mg`)(doc);
  };
  const { open } = merge(plain("a: 0,  b: give 10 mg"), [paste("7"), paste("8")]);
  const lengths = wordsOf(open()).map(({ length }) => length);
  expect(lengths.toSorted((a, b) => a - b)).toEqual([2, 2, 83_334, 83_334]);
});

it("does not examine each character of a long deletion", () => {
  const lookUps = vi.spyOn(Divergence.prototype, "viewsOf");
  onTestFinished(() => lookUps.mockRestore());
  const remove = (doc) => {
    textOf(doc).delete(0, 100_000);
    correct("10", "15")(doc);
  };
  const { open } = merge(plain(`${"x".repeat(100_000)} Give 10 mg.`), [remove, correct("10", "20")]);
  expect(wordsOf(open()).toSorted()).toEqual(["15", "20"]);
  expect(lookUps.mock.calls.length).toBeLessThan(100);
});

it.each([
  ["Give 10 mg.", "Give 15 mg.", "Give 20 mg."],
  ["Give 10 mg.", "Give 20 mg.", "Give 20 mg."],
  ["Give 150 mg.", "Give 15 mg.", "Give 50 mg."],
  ["Give 15 mg.", "Give 1 mg.", "Give 5 mg."],
  ["15", "1", "5"],
  ["A cat ran.", "A dog ran.", "A bird ran."],
  ["Give  mg.", "Give 15 mg.", "Give 20 mg."],
  ["Do give it.", "Do not give it.", "Do not give it."],
  ["It is very good.", "It is good.", "It is vary good."],
  [
    "Hi. We will recieve the goods. Bye.",
    "Hi. Delivery is on Friday morning. Bye.",
    "Hi. We will receive the goods. Bye.",
  ],
  ["服用十五毫克", "服用二十五毫克", "服用十八毫克"],
  ["กินยาวันนี้", "กินข้าววันนี้", "กินนมวันนี้"],
])("[CNF383] in %s, restoring gives %s or %s", (old, ...texts) => {
  for (const sides of [texts, texts.toReversed()]) {
    const { open, restore } = merge(
      plain(old),
      sides.map((text) => correct(old, text)),
    );
    expect(open().map((one) => showWord(one, true).value)).toEqual(sides);
    expect([0, 1].map((user) => textOf(restore(user)).toString())).toEqual(sides);
  }
});

it.each([
  [
    ["dose 15 daily\nCall Kim", "dose 20"],
    ["dose 15 daily\nCall Kim", "dose 20 daily\nCall Kim"],
  ],
  [
    ["dose 20", "dose 15 daily\nCall Kim"],
    ["dose 20 daily\nCall Kim", "dose 15 daily\nCall Kim"],
  ],
  [
    ["dose about 35", "dose 27"],
    ["dose about 35", "dose about 27"],
  ],
  [
    ["dose 27", "dose about 35"],
    ["dose about 27", "dose about 35"],
  ],
  [["dose 10\nRoom 12", "dose 10\n3 pumps"], []],
])("[CNF382] after %j, a restore keeps what the other side has only added", (texts, restored) => {
  const { open, restore } = merge(
    plain("dose 10"),
    texts.map((text) => correct("dose 10", text)),
  );
  expect(open().map((_, user) => textOf(restore(user)).toString())).toEqual(restored);
});

it.each([
  ["Monday", "Friday and Sunday morning", "Tuesday", REFUSED],
  ["Monday", "Friday Sunday", "Tuesday", REFUSED],
  ["Monday", "next Friday", "Tuesday", REFUSED],
  ["Hauptstraße", "Strasse zusatz nachtrag", "Sträßchen", REFUSED],
  ["recieve", "receive it", "get", "get it"],
  ["10", "none, call room 12", "20", REFUSED],
  ["10", "15 daily with water", "20", "20 daily with water"],
  ["10", "about 15 or 30 daily", "20", REFUSED],
  ["10mg", "15 mg", "20mg", "20mg"],
])("[CNF382] [CNF740] if a write's diff spreads %s over %s, restoring %s gives %s", (old, written, typed, restored) => {
  for (const page of [(words) => words, (words) => `Note: ${words} is set.`]) {
    const edits = [(doc) => editText(textOf(doc), page(written)), correct(old, typed)];
    const texts = [page(written), restored === REFUSED ? REFUSED : page(restored)];
    expect(restoredTexts(merge(plain(page(old)), edits))).toEqual(texts);
    expect(restoredTexts(merge(plain(page(old)), edits.toReversed()))).toEqual(texts.toReversed());
  }
});

it.each([
  ["until Monday", "from Sunday only", "until Tuesday"],
  ["with water", "without milk please", "in water"],
  ["mg daily until", "ml twice from mild", "mg daily before"],
  ["daily until Monday", "twice from Friday today", "daily from Monday"],
  ["until", "only before", "from"],
  ["until Monday", "until today Tuesday never", "until Sunday"],
  ["We will recieve the goods", "Delivery is on Friday at noon", "We will receive the goods"],
])("[CNF382] [CNF740] if %s has become the longer %s, then %s cannot be restored", (old, longer, other) => {
  const page = (words) => `Note: ${words} is set.`;
  for (const rewrite of [(doc) => editText(textOf(doc), page(longer)), correct(old, longer)])
    for (const edits of [
      [rewrite, correct(old, other)],
      [correct(old, other), rewrite],
    ]) {
      const { open } = merge(plain(page(old)), edits);
      const user = `user ${1 - edits.indexOf(rewrite)}`;
      const values = open().flatMap((side) => (side.users[0] === user ? [showWord(side, true).value] : []));
      expect(values).toContain(null);
    }
});

it("[CNF382] [CNF384] a write that spreads a word keeps its additions if it meets the join of two other sides", () => {
  const write = (doc) => editText(textOf(doc), "capsule and later");
  const merged = merge(plain("tablet"), [correct("tablet", "tablets"), correct("tablet", "drops"), write]);
  expect(restoredTexts(merged).filter((text) => text !== REFUSED)).toEqual(["capsule and later"]);
});

const ORDER = "Give 10 mg daily now.";
/** Each step replaces the first text by the second. */
const inSteps = (steps) => (doc) => {
  for (const [old, fresh] of steps) correct(old, fresh)(doc);
};

/** The text after a restore, for each side that is listed. */
function restoredTexts({ log, open }): string[] {
  return [...open().keys()].map((at) => {
    if (showWord(open()[at], true).value === null) return REFUSED;
    const update = chooseWord(open()[at], { fence: new Set() }, true);
    return textOf(docOf(update === undefined ? log : [...log, update])).toString();
  });
}

it.each([
  {
    kind: "a word between two corrections that the other side has rewritten as one",
    users: [
      [["mg daily", "kg"]],
      [
        ["mg", "ml slowly"],
        ["daily", "weekly"],
      ],
    ],
    restored: [REFUSED, "Give 10 ml slowly weekly now."],
  },
  {
    kind: "a word that shares its first letter with a word in a rewritten passage",
    users: [[["mg daily", "kg"]], [["daily", "diluted daily"]]],
    restored: ["Give 10 diluted kg now.", "Give 10 mg diluted daily now."],
  },
  {
    kind: "a word beside one that a second user has deleted, and a third has replaced",
    users: [[["10", "about 10"]], [["10 ", ""]], [["10", "37"]]],
    restored: ["Give about mg daily now.", "Give about 37 mg daily now."],
  },
  {
    kind: "a word after one that two other users have replaced",
    users: [[["daily", "daily slowly"]], [["mg daily", "kg"]], [["mg daily", "ounces"]]],
    restored: ["Give 10  slowly ounces now.", "Give 10  slowly mg daily now.", "Give 10  slowly kg now."],
  },
  {
    kind: "a word after a correction, although two other users have removed the space after it",
    users: [[["10 ", ""]], [["10", "20 whole"]], [["10 mg", "37"]]],
    restored: ["Give 20 whole mg daily now.", "Give 20 whole 37 daily now."],
  },
])("[CNF382] every restore keeps $kind", ({ users, restored }) => {
  expect(restoredTexts(merge(plain(ORDER), users.map(inSteps)))).toEqual(restored);
});

it("[CNF382] a restore keeps an added word that arrives in one update with another user's replacement", () => {
  const site = (doc) => {
    const base = [Y.encodeStateAsUpdate(doc)];
    const edits = [correct("daily", "daily slowly"), correct("mg daily", "kg")];
    for (const update of edits.flatMap((edit, at) => edited(base, edit, 200 + at))) Y.applyUpdate(doc, update);
  };
  expect(restoredTexts(merge(plain(ORDER), [correct("mg daily", "ounces"), site]))).toEqual([
    REFUSED,
    // The site showed this before the merge.
    "Give 10  slowlykg now.",
  ]);
});

it.each(seeds(300))(
  "[CNF382] no restore removes or repeats a word that one of up to three users added, seed %i",
  (seed) => {
    const { below } = congruential(seed * 7919 + 1);
    const old = ["Give", "10", "mg", "daily", "now"];
    const corrections = [
      ["Take", "15", "ml", "dayly", "soon"],
      ["Gave", "20", "kg", "weekly", "new"],
      ["Use", "37", "mcg", "twice", "not"],
    ];
    const first = below(3);
    const users = corrections.slice(0, seed % 3 === 0 ? 2 : 3).map((fresh, user) => {
      // A user's addition beside their own deletion would be a replacement, so each user makes only one of the two.
      const isAdding = below(3) > 0;
      const places = isAdding ? [first, first + 1].slice(below(2)) : [first + below(2)];
      return places.map((at) => {
        const [word, added] = [old[at], `X${user}Y${at}Z`];
        if (!isAdding) return below(2) === 0 ? [`${word} `, ""] : [`${word} ${old[at + 1]}`, fresh[at]];
        const texts = [fresh[at], `${word} ${added}`, `${added} ${word}`, `${word[0]}${added} ${word}`];
        return [word, [...texts, `${fresh[at]} ${added}`, `${added} ${fresh[at]}`][below(6)]];
      });
    });
    const addedIn = (text: string): string[] => (text.match(/X\dY\dZ/g) ?? []).toSorted();
    const restored = restoredTexts(merge(plain(ORDER), users.map(inSteps))).filter((text) => text !== REFUSED);
    for (const text of restored)
      expect(addedIn(text), `${JSON.stringify(users)} gives ${text}`).toEqual(addedIn(users.join()));
  },
);

it.each(seeds(200))("[CNF382] no restore removes a word that was added among rewritten words, seed %i", (seed) => {
  const { below } = congruential(seed * 7919 + 1);
  const pick = (list) => list[below(list.length)];
  const choices = [
    ["10", "15", "20", "100"],
    ["mg", "ml", "kg", "drops"],
    ["daily", "weekly", "dayly", "twice"],
    ["until", "till", "before", "from"],
    ["Monday", "Friday", "Sunday", "Tuesday"],
  ];
  const old = choices.map(([word]) => word);
  const page = (words) => `Give ${words.join(" ")} now.`;
  const count = 1 + below(3);
  const start = below(old.length - count + 1);
  const added = pick(["slowly", "only", "today", "mild", "dry", "unless"]);
  const fresh = choices.slice(start, start + count).map((words) => pick(words.slice(1)));
  const rewritten = page(old.toSpliced(start, count, ...fresh.toSpliced(below(count + 1), 0, added)));
  const at = start + below(count);
  const corrected = page(old.with(at, pick(choices[at].slice(1))));
  const edits = [rewritten, corrected].map((text) =>
    pick([correct(page(old), text), (doc) => editText(textOf(doc), text)]),
  );
  const restored = restoredTexts(merge(plain(page(old)), pick([edits, edits.toReversed()])));
  for (const text of restored.filter((one) => one !== REFUSED))
    expect(text.split(" "), `${rewritten} and ${corrected} give ${text}`).toContain(added);
});

it("[CNF383] a passage is restored whole if its editor has stored each key as a difference from the left", () => {
  const [old, fresh] = ["We will recieve the goods.", "Delivery is on Friday."];
  const page = (passage: string): string => `Hello. ${passage} Bye.`;
  const retype = (doc) => {
    for (let length = 1; length <= fresh.length; length++)
      correct(textOf(doc).toString(), page(fresh.slice(0, length)))(doc);
  };
  const edits = [retype, correct("recieve", "receive")];
  const texts = [page(fresh), page("We will receive the goods.")];
  for (const order of [
    [0, 1],
    [1, 0],
  ]) {
    const merged = merge(
      plain(page(old)),
      order.map((at) => edits[at]),
    );
    expect(restoredTexts(merged)).toEqual(order.map((at) => texts[at]));
    expect(merged.open().map(({ users }) => users)).toEqual([["user 0"], ["user 1"]]);
  }
});

/** Selects a passage and types over it, in an editor that stores each key as a difference from the left. */
const typeOver = (page, fresh) => (doc) => {
  for (let length = 1; length <= fresh.length; length++)
    correct(textOf(doc).toString(), page(fresh.slice(0, length)))(doc);
};

it.each([
  ["3 May", "4 June", "5 July"],
  ["10 mg", "15 mg", "20 mg"],
  ["Ann Lee, room 4", "Kim Park, hall 7", "Bob Stone, yard 9"],
  ["12 000", "13 000", "12 500"],
  ["$19.99", "$24.99", "€19.99"],
])("[CNF1100] [CNF380] one choice settles %s, which two users have typed over", (old, ...passages) => {
  const page = (passage: string): string => `Meet on ${passage} now.`;
  const edits = passages.map((fresh) => typeOver(page, fresh));
  expect(restoredTexts(merge(plain(page(old)), edits))).toEqual(passages.map(page));
});

it("[CNF1100] no choice leaves two added words that have run together", () => {
  const page = (passage: string): string => `Give ${passage} now.`;
  const edits = ["about 4", "say 5"].map((fresh) => typeOver(page, fresh));
  const restored = restoredTexts(merge(plain(page("20")), edits));
  expect(restored).toHaveLength(2);
  expect(restored.join()).not.toContain("aboutsay");
});

it("[CNF385] a stored finding whose word is a part of a number stays open", () => {
  const { log, findings } = merge(plain("Pay # 10 000"), [correct("10 000", "15"), correct("10 000", "20")]);
  const { hasWholeNumbers: _, ...clue } = findings[0].join.clue;
  const stored = { ...findings[0], join: { ...findings[0].join, clue } };
  const doc = docOf([...log, ...edited(log, correct("# ", "$"))]);
  const [open, closed] = [stored, findings[0]].map((finding) => openWords(doc, [finding], idSetOf([])));
  expect(closed).toEqual([]);
  chooseWord(open[0], { fence: new Set() }, true);
  expect(textOf(doc).toString()).toBe("Pay $15");
});

it("[CNF382] restoring either side parts two additions that have joined two numbers", () => {
  const { restore } = merge(plain("Log\n"), [correct("Log\n", "Log\nRoom 12"), correct("Log\n", "Log\n3 pumps")]);
  expect([0, 1].map((user) => textOf(restore(user)).toString())).toEqual([
    "Log\nRoom 12 3 pumps",
    "Log\nRoom 12 3 pumps",
  ]);
});

it("[CNF384] three sides of one word are listed, and the join of the first two is not", () => {
  const { open, restore } = merge(
    plain("Give 10 mg."),
    ["15", "20", "37"].map((word) => correct("10", word)),
  );
  expect(wordsOf(open()).sort()).toEqual(["15", "20", "37"]);
  expect(new Set(open().map(({ group }) => group)).size).toBe(1);
  expect(textOf(restore(1)).toString()).toBe("Give 20 mg.");
});

/** A write with a base inserts before it deletes. */
const writeThree = (doc) => {
  textOf(doc).insert(5, "3");
  textOf(doc).delete(6, 1);
};

it.each([
  {
    old: "2.5",
    edits: [writeThree, correct("2.5", "-2.5"), correct("2.5", "2.75")],
    merged: "3-.75",
    words: ["-2.5", "2.75", "3.5"],
  },
  {
    old: "tablet",
    edits: ["capsule", "capsule", "tablets"].map((word) => correct("tablet", word)),
    merged: "capsulecapsules",
    words: ["capsule", "capsule", "tablets"],
  },
])(
  "[CNF384] three sides of $merged are listed if two sites already share one of them",
  ({ old, edits, merged, words }) => {
    const base = plain(`Give ${old} daily.`);
    const [ann, bob, cyd] = edits.map((edit, at) => edited(base, edit, 200 + at));
    const having = (updates) => (doc) => updates.forEach((update) => Y.applyUpdate(doc, update));
    const atAnn = merge(base, [ann, bob].map(having));
    const atBob = merge(base, [bob, cyd, [...ann, ...bob]].map(having));
    const open = () => openWords(docOf(atBob.log), [...atAnn.findings, ...atBob.findings], idSetOf([]));
    const restored = wordsOf(open()).map((word, at) => {
      const choice = chooseWord(open()[at], { fence: new Set() }, true);
      return [word, textOf(docOf([...atBob.log, choice])).toString()];
    });
    expect(textOf(docOf(atBob.log)).toString()).toBe(`Give ${merged} daily.`);
    expect(restored.toSorted()).toEqual(words.map((word) => [word, `Give ${word} daily.`]));
  },
);

it("[CNF384] a restore removes a sign that arrives in one update with another user's rewritten number", () => {
  const base = plain("Give 2.5 daily.");
  const rewrite = (doc) => {
    textOf(doc).delete(5, 3);
    textOf(doc).insert(5, "25");
  };
  const edits = [correct("2.5", "-2.5"), rewrite, correct("2.5", "2.75")];
  const [ann, bob, cyd] = edits.map((edit, at) => edited(base, edit, 200 + at));
  const having = (updates) => (doc) => updates.forEach((update) => Y.applyUpdate(doc, update));
  const atAnn = merge(base, [ann, bob].map(having));
  const atCyd = merge(base, [cyd, [...ann, ...bob]].map(having));
  const open = () => openWords(docOf(atCyd.log), [...atAnn.findings, ...atCyd.findings], idSetOf([]));
  const restored = wordsOf(open()).map((word, at) => {
    const choice = chooseWord(open()[at], { fence: new Set() }, true);
    return [word, textOf(docOf([...atCyd.log, choice])).toString()];
  });
  expect(restored.toSorted()).toEqual(["-2.5", "2.75", "25"].map((word) => [word, `Give ${word} daily.`]));
});

it("[CNF384] three sides of one word are listed once in a script without spaces", () => {
  const words = ["大阪", "東京", "東北"];
  const { open } = merge(
    plain("場所は京都です"),
    words.map((word) => correct("京都", word)),
  );
  expect(open().map((one) => showWord(one, true).value)).toEqual(
    ["東北", "大阪", "東京"].map((word) => `場所は${word}です`),
  );
});

it("[CNF384] two sides that a third has removed with their neighbours are still listed apart", () => {
  const edits = [correct("10", "15"), correct("10", "20"), correct("Give 10 mg now", "Stop")];
  expect(wordsOf(merge(plain("Give 10 mg now."), edits).open()).sort()).toEqual([
    "Give 15 mg now",
    "Give 20 mg now",
    "Stop",
  ]);
});

it("[CNF384] a join stays listed if a third side adds a word inside it", () => {
  const edits = [correct("32 ab", "ab"), correct("32", "15"), correct(" ab", " new ab")];
  expect(wordsOf(merge(plain("Say 32 ab."), edits).open()).sort()).toEqual(["15 ab", "32 new ab", "ab"]);
});

it("[CNF383] a word keeps the formats of its place, and a passage its own, as in Quill", () => {
  const delta = [
    { insert: "Give " },
    { insert: "10", attributes: { bold: true } },
    { insert: " mg daily" },
    { insert: { image: "x" } },
    { insert: "\n", attributes: { header: 1 } },
  ];
  const base = edited([], (doc) => textOf(doc).applyDelta(delta), 1);
  const word = merge(base, [correct("10", "15"), correct("10", "17")]);
  expect(textOf(word.restore(1)).toDelta()).toEqual(delta.with(1, { insert: "17", attributes: { bold: true } }));
  const passage = merge(base, [correct("Give 10 mg daily", "Stop"), correct("daily", "dayly")]);
  expect(textOf(passage.restore(1)).toDelta()).toEqual(delta.with(2, { insert: " mg dayly" }));
});

it("[CNF383] Lexical shows a restored word", () => {
  const withEditor = (doc, load, change) => {
    const editor = createHeadlessEditor({ onError: expect.unreachable });
    const provider = { awareness: { getLocalState: () => null, getStates: () => new Map() } };
    const binding = createBinding(editor, provider, "page", doc, new Map([["page", doc]]));
    editor.registerUpdateListener(
      ({ prevEditorState, editorState, dirtyElements, dirtyLeaves, normalizedNodes, tags }) =>
        syncLexicalUpdateToYjs(
          binding,
          provider,
          prevEditorState,
          editorState,
          dirtyElements,
          dirtyLeaves,
          normalizedNodes,
          tags,
        ),
    );
    binding.root.getSharedType().observeDeep((events, { origin }) => {
      if (origin !== binding) syncYjsChangesToLexical(binding, provider, events, false, () => {});
    });
    for (const update of load) Y.applyUpdate(doc, update);
    editor.update(() => {}, { discrete: true });
    editor.update(change, { discrete: true });
    return editor.getEditorState().read(() => $getRoot().getTextContent());
  };
  const line = () =>
    $createParagraphNode().append(
      $createTextNode("Give "),
      $createTextNode("10").toggleFormat("bold"),
      $createTextNode(" mg."),
    );
  const base = edited([], (doc) => withEditor(doc, [], () => void $getRoot().append(line())), 1);
  const typing = (word) => (doc) => {
    const copy = Object.assign(new Y.Doc(), { clientID: doc.clientID + 10 });
    withEditor(copy, base, () => void $getRoot().getAllTextNodes()[1].setTextContent(word));
    Y.applyUpdate(doc, Y.encodeStateAsUpdate(copy));
  };
  const { restore } = merge(base, [typing("15"), typing("20")]);
  const shown = [0, 1].map((user) => withEditor(new Y.Doc(), [Y.encodeStateAsUpdate(restore(user))], () => {}));
  expect(shown).toEqual(["Give 15 mg.", "Give 20 mg."]);
});

it.each([
  ["25", "26", 0],
  ["25", "250", 0],
  ["25", "-25", 0],
  ["25", "2.5", 0],
  ["25 mg", "25 ml", 2],
  ["Give 25", "Never give about 25", 2],
])("[CNF385] a change from %s to %s leaves %i conflicts", (old, fresh, count) => {
  const { log, open } = merge(plain("Give 10 mg.\nGive 25 mg at night."), [correct("10", "15"), correct("10", "20")]);
  expect(open(docOf([...log, ...edited(log, correct(old, fresh))]))).toHaveLength(count);
});

it.each([
  ["10", "15", "20"],
  ["15", "1", "5"],
])("[CNF385] the sides of %s follow their paragraph", (old, ...words) => {
  const paragraph = (text) => {
    const element = new Y.XmlElement("paragraph");
    element.insert(0, [new Y.XmlText(text)]);
    return element;
  };
  const fragment = (doc) => doc.getXmlFragment("default");
  const base = edited([], (doc) => fragment(doc).push([`Give ${old} mg now.`, "Room 25 is free."].map(paragraph)), 1);
  const { log, open, restore } = merge(
    base,
    words.map((word) => correct(old, word, (doc) => fragment(doc).get(0).get(0))),
  );
  const moved = edited(log, (doc) => {
    const text = fragment(doc).get(0).get(0).toString();
    fragment(doc).delete(0);
    fragment(doc).push([paragraph(text)]);
  });
  expect(open(docOf([...log, moved[0]]))).toEqual([]);
  const after = open(docOf([...log, ...moved]));
  expect(after.map(({ id }) => id)).toEqual(open().map(({ id }) => id));
  const { path, word } = showWord(after[0], true);
  const doc = docOf([...log, ...moved]);
  const indexes = [word.from, word.to].map(
    (json) => Y.createAbsolutePositionFromRelativePosition(Y.createRelativePositionFromJSON(json), doc).index,
  );
  expect([path, indexes]).toEqual([[1], [5, 5 + word.current.length]]);
  expect(
    fragment(restore(1, docOf([...log, ...moved])))
      .get(1)
      .get(0)
      .toString(),
  ).toBe(`Give ${words[1]} mg now.`);
});

it("[CNF386] after the history has expired, a side whose characters are unknown is listed without its word", () => {
  const { open } = merge(plain("Give 10 mg."), [correct("10", "15"), correct("10", "20")], { hasHistory: false });
  expect(wordsOf(open())).toEqual(["15", null]);
});

it("[CNF383] two sites that restore the same side write it once", () => {
  const { log, restore } = merge(plain("Give 10 mg."), [correct("10", "15"), correct("10", "20")]);
  expect(textOf(docOf([...log, ...[restore(0), restore(0)].map((doc) => Y.encodeStateAsUpdate(doc))])).toString()).toBe(
    "Give 15 mg.",
  );
});

it.each(seeds(200))("[CNF381] [CNF383] random corrections are listed exactly where they clash, seed %i", (seed) => {
  const { below } = congruential(seed * 7919 + 1);
  const alphabets = ["0123456789", "abcdefgh", "абвгд"];
  const wordIn = (alphabet) => Array.from({ length: 2 + below(3) }, () => alphabet[below(alphabet.length)]).join("");
  const old = Array.from({ length: 12 }, (_, at) => wordIn(alphabets[at % 3]));
  const sides = [0, 1].map(() => old.map((word, at) => (below(3) === 0 ? wordIn(alphabets[at % 3]) : word)));
  const edits = sides.map((words) => (doc) => {
    for (const at of words.keys()) correct(`<${at}> ${old[at]} `, `<${at}> ${words[at]} `)(doc);
  });
  const { log, open } = merge(plain(old.map((word, at) => `<${at}> ${word} `).join("")), edits);
  const read = (doc) =>
    textOf(doc)
      .toString()
      .split(/<\d+> /)
      .slice(1)
      .map((word) => word.slice(0, -1));
  const merged = read(docOf(log));
  const isJoined = (at) => sides.every((words) => words[at] !== merged[at]);
  expect(wordsOf(open()).sort()).toEqual(
    [...old.keys()]
      .filter(isJoined)
      .flatMap((at): string[] => sides.map((words) => words[at]))
      .sort(),
  );
  const user = below(2);
  for (let side; (side = open(docOf(log)).find(({ users }) => users[0] === `user ${user}`));)
    log.push(chooseWord(side, { fence: new Set() }, true));
  expect(read(docOf(log))).toEqual(merged.map((word, at) => (isJoined(at) ? sides[user][at] : word)));
});
