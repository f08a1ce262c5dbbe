/** Search in many scripts, against the real index. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import Database from "better-sqlite3";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { runSearch } from "../../../src/features/query/run-search.ts";
import { indexedText, wordsOf } from "../../../src/features/query/words.ts";
import { write } from "../../http/prefix-tenants.ts";
import { startPeer, temporaryFolder } from "../../peers.ts";
import { openTable, put, wipe } from "./tables.ts";

function openIndex(...texts) {
  const folder = temporaryFolder();
  const table = openTable(folder);
  texts.forEach((text, index) => put(table, index + 1, text));
  const search = (text) => {
    const reader = new Database(join(folder, "query.db"), { readonly: true });
    try {
      return runSearch(reader, { text, prefix: "", end: undefined, limit: 20, offset: 0 }).results;
    } finally {
      reader.close();
    }
  };
  return { folder, table, search };
}

const marked = ({ snippet, highlights }) => highlights.map(({ start, end }) => snippet.slice(start, end));
const NFD = (text) => text.normalize("NFD");

describe("[LNG1] a search finds and highlights a word", () => {
  it.each([
    ["🫠melting🧊", "melting", "melting"],
    ["ℹ️notice", "notice", "notice"],
    ["costs 70₿", "70", "70"],
    ["\u2067Omar\u2069 joined", "omar", "Omar"],
    ["see the report² first", "report", "report"],
    ["less CO₂", "co2", "CO₂"],
    ["Donau\u00addampfer", "donaudampfer", "Donau\u00addampfer"],
    ["the ﬁnal ＰＤＦ", "final pdf", "ﬁnal", "ＰＤＦ"],
    ["Hauptstraße", "HAUPTSTRASSE", "Hauptstraße"],
    ["Białystok, Tromsø", "bialystok tromso", "Białystok", "Tromsø"],
    ["DİYARBAKIR", "diyarbakır", "DİYARBAKIR"],
    ["ΚΑΛΟΣ καιρός", "καλός καιρος", "ΚΑΛΟΣ", "καιρός"],
    ["Ещё за́мок", "еще замок", "Ещё", "за́мок"],
    ["мʼята", "м'ята", "м", "ята"],
    ["مَدْرَسَة أحمـــد", "مدرسة احمد", "مَدْرَسَة", "أحمـــد"],
    ["سال ۱۴۰۳", "1403", "۱۴۰۳"],
    ["בֹּקֶר טוֹב", "בקר", "בֹּקֶר"],
    ["यह किताब है", "किताब", "किताब"],
    ["下周在上海交通大学开会。", "交通大学", "交通大学"],
    ["合同已经签了，付款在下周。", "付款合同", "合同", "付款"],
    ["我家的猫很胖", "猫", "猫"],
    ["请看第３章的图", "第3章", "第３章"],
    ["我喜欢猫", "猫", "猫"],
    ["𠮷田さんに連絡", "𠮷田", "𠮷田"],
    ["先升级Linux内核到6版", "linux", "Linux"],
    ["先升级Linux内核", "Linux内核", "Linux", "内核"],
    ["新しいデータベースサーバーを買う", "サーバー", "サーバー"],
    ["ｶﾞｲﾄﾞを読む", "ガイド", "ｶﾞｲﾄﾞ"],
    [NFD("ごはんです"), "ごはん", NFD("ごはん")],
    [NFD("서울에서 만나요"), "서울", NFD("서울")],
    ["พรุ่งนี้เราจะไปโรงเรียนด้วยกัน", "พรุ่งนี้", "พรุ่ง", "นี้"],
    [`${"กิน".repeat(340)}ประเทศ${"กิน".repeat(9)}`, "ประเทศ", "ประเทศ"],
    ["ຂ້ອຍຮຽນພາສາລາວ", "ພາສາ", "ພາສາ"],
    ["ខ្ញុំចូលចិត្តសៀវភៅនេះ", "សៀវភៅ", "សៀវភៅ"],
  ])("case %#", (text, words, ...highlights) => {
    const found = openIndex(text, "unrelated 无关").search(words);
    expect(found.map((result) => marked(result).join(""))).toEqual([highlights.join("")]);
    expect(found[0].score).toBeGreaterThan(0);
  });
});

it.each([
  ["plans🙂", "plan"],
  ["काम", "कम"],
  ["かぎ", "かき"],
  ["한국", "하"],
  ["北，京", "北京"],
  ["上海", "海上"],
  ["第5章有3页", "第3章"],
  ["아버지가 방에", "가방"],
  ["ตามมา", "ตา"],
  ["🙂", "🙂"],
])("[LNG1] %s is not found by %s", (text, words) => expect(openIndex(text).search(words)).toEqual([]));

it("[LNG1] the index gets the same terms as searches and snippets, for any text", LONG, async () => {
  const unit = fc.oneof(
    fc.constantFrom(..."aZ9 _'é\u0301\u00ad\0語カกิ，⑴ﷺ\ud800".split("")),
    fc.string({ unit: "binary" }),
  );
  await fc.assert(
    fc.property(fc.string({ unit, maxLength: 40 }), (text) => {
      const lowered = indexedText(text).replaceAll(/[A-Z]/g, (letter) => letter.toLowerCase());
      expect(lowered.match(/[a-z0-9\x80-\uffff]+/g) ?? []).toEqual(Array.from(wordsOf(text), ({ term }) => term));
    }),
  );
});

it("[TEN4] replaced and removed text affects neither results nor scores", () => {
  const used = openIndex("天气 old old", "天气很好 rain", "天 rain");
  put(used.table, 1, "明天 rain");
  used.table.transaction(() => used.table.remove(3));
  const fresh = openIndex("明天 rain", "天气很好 rain");
  for (const words of ["天", "天气", "rain", "old"]) expect(used.search(words)).toEqual(fresh.search(words));
});

it("[ERA1] the terms of a removed document are scrubbed, also from an index that was already merged", () => {
  const { folder, table } = openIndex("Żółwiątko", "other");
  Array.from(table.purgeIndexes());
  table.transaction(() => table.remove(1));
  table.emptyLog();
  expect(readFileSync(join(folder, "query.db")).includes("zolwiatko")).toBe(true);
  wipe(folder, table);
  expect(readFileSync(join(folder, "query.db")).includes("zolwiatko")).toBe(false);
});

it(
  "[LNG2] a projection of version 2 is rebuilt at startup, and SQL still matches the original text",
  LONG,
  async () => {
    const data = temporaryFolder();
    const before = await startPeer({ data });
    const options = { waitFor: await write(before, "note", "Grüße aus 東京都"), timeoutMs: 60_000 };
    await before.search("aus", options);
    await before.close();
    new Database(join(data, "query.db")).exec("DROP TABLE search_index; PRAGMA user_version = 2").close();
    const peer = await startPeer({ data });
    expect((await peer.search("東京", { timeoutMs: 60_000 })).total).toBe(1);
    const sql = "SELECT highlight(documents_fts, 1, '[', ']') FROM documents_fts WHERE documents_fts MATCH 'grüß*'";
    expect((await peer.query(sql, [], { timeoutMs: 60_000 })).rows).toEqual([["[Grüße] aus 東京都"]]);
  },
);
