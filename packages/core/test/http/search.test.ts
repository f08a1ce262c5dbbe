/** Full-text search, as one tenant among several sees it. */
import { describe, expect, it } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { SEARCH_TEXT_LENGTH_MAX, SNIPPET_LENGTH } from "../../src/features/query/query-limits.ts";
import { snippetOf as snippetOfTerms } from "../../src/features/query/snippet.ts";
import { phrasesOf } from "../../src/features/query/words.ts";
import { startPeer } from "../peers.ts";
import { startTenants, write } from "./prefix-tenants.ts";

const snippetOf = (text, search) => snippetOfTerms(text, phrasesOf(search).flat());
const marked = ({ snippet, highlights }) => highlights.map(({ start, end }) => snippet.slice(start, end));

async function writeAll(peer, texts) {
  let waitFor;
  for (const [name, text] of Object.entries(texts)) waitFor = await write(peer, name, text);
  return { waitFor, timeoutMs: 60_000 };
}

describe("search", () => {
  it("[TEN20] with typeahead, takes only the last word as a beginning, and highlights whole words", async () => {
    const peer = await startPeer();
    const texts = { "a/1": `${"filler ".repeat(50)}Authentication by e-mail`, "a/2": "Zürich oauth 予算案" };
    const options = { ...(await writeAll(peer, texts)), prefix: "a/", typeahead: true };
    const cases = {
      auth: [["Authentication"]],
      "by AUTHENTICATION": [["Authentication", "by"]],
      "auth by": [],
      "e-ma": [["e", "mail"]],
      "oauth zu*": [["Zürich", "oauth"]],
      予: [["予"]],
      "*": [],
    };
    for (const [text, words] of Object.entries(cases))
      expect((await peer.search(text, options)).results.map(marked), text).toEqual(words);
    expect((await peer.search("auth", { ...options, typeahead: false })).total).toBe(0);
    await expect(peer.search("auth", { typeahead: "no" })).rejects.toMatchObject({ code: "YARROW_CONFIG_INVALID" });

    const alone = await peer.search("auth", options);
    const withOthers = await writeAll(peer, { "b/1": "author authority" });
    expect(await peer.search("auth", { ...options, ...withOthers })).toEqual(alone);
  });

  it("[TEN20] a beginning gives the same results when other prefixes have it very often", async () => {
    const peer = await startPeer();
    const texts = { "a/3": "tea, tea and toast", "a/1": "Tür e-ticket 予算案", "a/2": "two Teas", "a/4": "coffee" };
    const options = { ...(await writeAll(peer, texts)), prefix: "a/", typeahead: true };
    const searchAll = async (more) => {
      const found = [];
      for (const text of ["t", "tu", "tea t", "e-t", "予", "coffee t"])
        found.push(await peer.search(text, { ...options, ...more }));
      return found;
    };
    const alone = await searchAll({});
    expect(alone.map(({ total }) => total)).toEqual([3, 1, 1, 1, 1, 0]);
    expect(await searchAll(await writeAll(peer, { "b/1": "tea tune coffee 予定 ".repeat(2_000) }))).toEqual(alone);
  });

  it("[TEN3] ranks the documents that have all words, and takes its text literally", LONG, async () => {
    const peer = await startPeer();
    const options = await writeAll(peer, {
      long: `plum tart ${"filler ".repeat(50)}`,
      often: "plum plum plum tart",
      once: "Plum tart from Zürich",
      other: "pear tart or e-mail, NOT near",
      hindi: "हिन्दी भाषा",
    });
    const namesOf = async (text, more = {}) =>
      (await peer.search(text, { ...options, ...more })).results.map(({ name }) => name);
    expect(await namesOf("tart PLUM")).toEqual(["often", "once", "long"]);
    expect(await peer.search("plum", { ...options, limit: 1, offset: 1 })).toMatchObject({
      results: [{ name: "once" }],
      total: 3,
    });
    const cases = {
      zurich: ["once"],
      '"zurich': ["once"],
      "zurich * - ()": ["once"],
      "zurich\0plum": ["once"],
      "^zurich \ud800": ["once"],
      "zuri*": [],
      "plum OR pear": [],
      "tart NOT": ["other"],
      "NEAR(": ["other"],
      "text:plum": [],
      "e-mail": ["other"],
      "mail-e": [],
      हिन्दी: ["hindi"],
      "'; DROP TABLE documents; --": [],
      '"': [],
      "": [],
    };
    for (const [text, names] of Object.entries(cases)) expect([text, await namesOf(text)]).toEqual([text, names]);
    for (const [text, more] of [
      ["x".repeat(SEARCH_TEXT_LENGTH_MAX + 1)],
      [7],
      ["x", { limit: 101 }],
      ["x", { prefix: 7 }],
    ])
      await expect(peer.search(text, more)).rejects.toMatchObject({ code: "YARROW_CONFIG_INVALID" });
  });

  it("[TEN1, TEN4] answers a tenant the same, whatever other tenants write", LONG, async () => {
    const { peer, ask } = await startTenants();
    const own = await writeAll(peer, {
      "team/7/a": "merger plan",
      "team/7/b": "plan plan for the merger",
      "team/7/c": "plan",
    });
    const path = "/search?q=merger+plan&timeoutMs=60000";
    const before = await (await ask("GET", `${path}&prefix=team/7/&waitFor=${own.waitFor}`)).json();
    expect(before).toMatchObject({ total: 2, results: [{ name: "team/7/a", snippet: "merger plan" }, {}] });
    const foreign = await writeAll(peer, {
      "team/7": "merger plan",
      "team/70/a": "merger ".repeat(500),
      "team/8/a": "merger plan",
    });
    expect((await peer.search("merger", foreign)).total).toBe(5);
    expect(await (await ask("GET", `${path}&prefix=team/7/`)).json()).toEqual(before);
    for (const more of ["", "&prefix=team/7", `&prefix=team/7/&waitFor=${foreign.waitFor}`])
      expect((await ask("GET", path + more)).status).toBe(403);
  });
});

describe("[TEN5] a snippet", () => {
  it("leaves markup as text and gives the positions of the matches", () => {
    const found = snippetOf("😀 <b>Zürich</b>\n\0[zurich] zurichs ΟΔΟΣ", "ZURICH οδοσ");
    expect(found.snippet).toBe("😀 <b>Zürich</b> [zurich] zurichs ΟΔΟΣ");
    expect(marked(found)).toEqual(["Zürich", "zurich", "ΟΔΟΣ"]);
  });

  it("shows the passage with the most words", () => {
    const filler = "lorem ipsum ".repeat(100);
    const found = snippetOf(`plum ${filler} a plum tart ${filler}`, "tart plum");
    expect(found.snippet).toMatch(/^…(lorem|ipsum) .* a plum tart .* (lorem|ipsum)…$/);
    expect(marked(found)).toEqual(["plum", "tart"]);
  });

  it.each(["x", "😀", "-", "plum "])("stays short and well-formed among a million of %j", (unit) => {
    const found = snippetOf(`${unit.repeat(1e6)} plum ${unit.repeat(1e6)}`, "plum");
    expect([found.snippet.length <= SNIPPET_LENGTH + 2, found.snippet.includes("\ufffd")]).toEqual([true, false]);
    expect(marked(found)).toContain("plum");
  });
});
