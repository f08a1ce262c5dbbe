import { describe, expect, test } from "vitest";
import { findJoins } from "../../src/words/find-joins.ts";
import { splitWords } from "../../src/words/split-words.ts";
import { BASE, MERGED, MergedText, ONE, OTHER } from "../../src/words/stretches.ts";
import type { Run } from "../../src/words/stretches.ts";

const VIEWS: Record<string, number> = {
  "a+": ONE | MERGED,
  "b+": OTHER | MERGED,
  "a-": BASE | OTHER,
  "b-": BASE | ONE,
  "ab-": BASE,
};

/** `[a+x]` is text that Ann has inserted, `[b-x]` text that Bob has deleted, and `[ab-x]` text that both have deleted. */
function runsOf(notation: string): Run[] {
  return [...notation.matchAll(/\[(a\+|b\+|a-|b-|ab-)([^\]]*)\]|[^[]+/g)].map(([whole, edit, text]) =>
    edit === undefined ? { text: whole, views: BASE | ONE | OTHER | MERGED } : { text: text!, views: VIEWS[edit]! },
  );
}

const textOf = (notation: string) => new MergedText(runsOf(notation));

describe("words", () => {
  test.each([
    ["Give -2.5 mg, don't wait.", ["Give", "-2.5", "mg", "don't", "wait"]],
    ["1,000.50 or 1.000,50 or 2,5", ["1,000.50", "or", "1.000,50", "or", "2,5"]],
    ["on 2027-01-15 at 10:30, 1/2 of +3", ["on", "2027-01-15", "at", "10:30", "1/2", "of", "+3"]],
    ["7,12,30", ["7", "12", "30"]],
    ["1 000 000,50 or 2,50,000 or １，５００", ["1 000 000,50", "or", "2,50,000", "or", "１，５００"]],
    ["2027 100 and 10 20 and 5 1000", ["2027", "100", "and", "10", "20", "and", "5", "1000"]],
    [
      "$100,000,000 or -€5, 24,99 € or R$ 5 or 3 $-4",
      ["$100,000,000", "or", "-€5", "24,99 €", "or", "R$ 5", "or", "3", "$-4"],
    ],
    ["pump,7,12", ["pump", "7", "12"]],
    ["1.5,2.5", ["1.5", "2.5"]],
    ["well-known दवा دواء", ["well", "known", "दवा", "دواء"]],
    ["服用二十五毫克或10克", ["二十五", "10"]],
  ])("[CNF380] %s", (text, words) => {
    expect(splitWords(text).map(({ start, end }) => text.slice(start, end))).toEqual(words);
  });
});

describe("joins", () => {
  test.each([
    ["Give [b-1][b+2][a-0][a+5] mg", "15", "20", "25"],
    ["Give [ab-1][a+2][b+2]0 mg", "20", "20", "220"],
    ["Give [b-1]5[a-0] mg", "15", "50", "5"],
    ["Give 1[a+0][b+5] mg", "10", "15", "105"],
    ["Give [b-15][a-20] mg", "15", "20", ""],
    ["Give [ab-10 ][a+15 ][b+20 ]mg", "15", "20", "15 20"],
    ["Give [ab-10][b+20][a- ][a+15 ]mg", "15", "20", "2015"],
    ["[a-1][a+2],[b-0][b+5]00 euros", "2,000", "1,500", "2,500"],
    ["Pay 1[a-2][a+3] [b-0][b+5]00 now", "13 000", "12 500", "13 500"],
    ["Pay [a-1][a+2] 000 [b-0][b+5]00 now", "2 000 000", "1 000 500", "2 000 500"],
    ["Pay [a-1][a+2],[b-0][b+5]0,000", "2,00,000", "1,50,000", "2,50,000"],
    ["[a-１][a+２]，[b-０][b+５]００円", "２，０００", "１，５００", "２，５００"],
    ["Pay [b-$][b+€][a-19][a+24].99", "$24.99", "€19.99", "€24.99"],
    ["Pay [ab-10][a+early][b+late] 250 now", "early", "late", "earlylate"],
    ["Pay [a-19][a+24] [b-€][b+$] now", "24 €", "19 $", "24 $"],
    ["on [ab-3][a+4][b+5] [ab-May][a+June][b+July] at", "4 June", "5 July", "45 JuneJuly"],
    ["on [ab-May][a+June][b+July], [ab-3][a+4][b+5].", "June, 4", "July, 5", "JuneJuly, 45"],
    ["at [a+-][b-5][b+7] degrees", "-5", "7", "-7"],
    ["It is[a- ][ab-very][b- ]good", "is good", "is good", "isgood"],
    ["It is [a-v][ab-e][b+a][a-ry ]good", "good", "vary good", "agood"],
    ["Give [a+15][b+20] mg", "15", "20", "1520"],
    ["Do [a+not ][b+not ]give", "not", "not", "not not"],
    ["at [a+-][b+-]2.5 degrees", "-2.5", "-2.5", "--2.5"],
    ["at [b+7][a+-][b-5] degrees", "-5", "7", "7-"],
    ["Hi. [a-We rec][ab-ie][b+ei][a-ve it.][a+It] [a+is late. ]Bye.", "It is late.", "We receive it.", "eiIt is late."],
    ["Do no[a+t no][b+t no]w", "not now", "not now", "not not now"],
    ["Give [ab-10 ][a+10 ][b+15 ]mg", "10", "15", "10 15"],
    ["a [b-b][b+f][a+ig b]ox", "big box", "big fox", "fig box"],
    ["服用[a+二]十[b-五][b+八]毫克", "二十五", "十八", "二十八"],
    ["今日は[ab-晴れ][a+曇り][b+雨]です", "曇り", "雨", "曇り雨"],
    ["今日は[a-晴][a+曇][b-れ][b+天]です", "曇れ", "晴天", "曇天"],
    ["Vote: [b-👍][a+🏽][b+🎉]", "👍🏽", "🎉", "🏽🎉"],
    ["Vote: [ab-👍][a+👎][b+🎉]", "👎", "🎉", "👎🎉"],
    ["Hi. [a-We will ][ab-go][b+run][a- home.] Bye.", "", "We will run home.", "run"],
    ["Hi. [a-We rec][ab-ie][b+ei][a-ve it.][a+It is late.] Bye.", "It is late.", "We receive it.", "eiIt is late."],
  ])("[CNF381] %s is a join", (notation, one, other, merged) => {
    const found = findJoins(textOf(notation)).map((join) => [...join.sides, join.merged].map(({ text }) => text));
    expect(found).toEqual([[one, other, merged]]);
  });

  test.each([
    "Give 1[a-0][a+5] m[b-g][b+l]",
    "the ad[b+d]ress[a+,] and",
    "the [a+big ][b+red ]pill",
    "Done.[a+ Go home.][b+ Call Kim.]",
    "Log\n[a+Ordered two seals][b+Night round done]",
    "It is [ab-very ]good",
    "a b[a+ig b][b-ox][b+ag]",
    "a b[a+ig b][b+ad b]ox",
    "It is v[a-ery v][b-a][b+o]gue",
    "It is [a-very ][b-good][b+fine]",
    "[a-one ][ab-two ][b-three ]four",
    "It is [ab-very][b+quite] good",
    "[a-We like ][b+fresh ][a-tea.]",
    "[a-7][a+8],12,3[b+0]",
    "今日は[a-晴れ][a+曇り]で明日は[b-雨][b+雪]です",
    "今日は[a+とても][b+少し]寒い",
    "服用1[a-0][a+5][b-毫][b+微]克",
  ])("[CNF381] %s is no join", (notation) => {
    expect(findJoins(textOf(notation))).toEqual([]);
  });

  test.each([
    ["dose [b-1][b+2][a-0][a+5 daily\nCall Kim]", "15", "20", "25"],
    ["dose [b-1][ab-0][a+5 daily][b+20 at night]", "15", "20", "520"],
    ["dose [ab-10][b+20][a+about 15]", "15", "20", "2015"],
    ["the [b-pill][a+ now][b+tablet]", "pill", "tablet", "tablet"],
    ["[a-We rec][ab-ie][b+ei][a-ve it.][a+It is late. Call Kim.]", "It is late.", "We receive it.", "eiIt is late."],
    ["今日は[b-晴れ][b+曇り][a+のち雨]です", "晴れ", "曇り", "曇り"],
  ])("[CNF382] what a side has only added is no part of the join in %s", (notation, one, other, merged) => {
    const found = findJoins(textOf(notation)).map((join) => [...join.sides, join.merged].map(({ text }) => text));
    expect(found).toEqual([[one, other, merged]]);
  });

  test("[CNF382] two longer additions that join two numbers have a seam", () => {
    expect(findJoins(textOf("[a+Room 12][b+3 pumps]"))).toMatchObject([{ merged: { text: "123" }, seam: 7 }]);
  });
});
