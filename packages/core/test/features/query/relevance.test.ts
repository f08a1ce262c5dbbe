/** What a search covers besides the text, and how it ranks. */
import { describe, expect, it } from "vitest";
import * as Y from "yjs";
import { searchFieldsOf } from "../../../src/features/query/search-fields.ts";
import { startTenants } from "../../http/prefix-tenants.ts";
import { startPeer } from "../../peers.ts";

const PATIENT = { timeoutMs: 60_000 };

/** Strings become rich text, and objects records. */
async function writeAll(peer, contents) {
  for (const [name, value] of Object.entries(contents))
    await (typeof value === "string"
      ? peer.write(name, value, { format: "markdown", check: false, overwrite: true })
      : peer.writeRecords([{ name, value }]));
}

/** Each result's name, followed by its highlighted words. */
async function found(peer, text, options) {
  const { results } = await peer.search(text, { ...PATIENT, ...options });
  return results.map(({ name, snippet, highlights }) =>
    [name, ...highlights.map(({ start, end }) => snippet.slice(start, end))].join(" "),
  );
}

describe("[TEN21] titles", () => {
  const long = "word ".repeat(50);
  it.each([
    ["a record's title", { data: { name: "Other", title: "Über uns" } }, "uber uns"],
    ["a record's name", { data: { name: "Lamp", title: 7 } }, "lamp"],
    ["no other field", { data: { author: "Ann" } }, ""],
    ["a root of that name", { body: "First line", title: "Plan" }, "plan"],
    ["front matter", { text: '---\r\nid: 1\r\ntitle: "Plan B"\r\n---\r\n# Other' }, "plan b"],
    [
      "the front matter of rich text",
      { default: "<heading>Other</heading>", frontMatter: "---\ntitle: Plan\n---" },
      "plan",
    ],
    ["an early heading", { text: "---\nid: 1\n---\nDraft\n\n# Plan\n" }, "plan"],
    ["a short first line", { text: `\nPlan\n${long}\n# Other` }, "plan"],
    ["no long first line", { text: long }, ""],
    [
      "a heading with marks",
      { default: '<image></image><heading level="1"><b>R</b>&amp;D pl<i>an</i></heading>' },
      "r d plan",
    ],
    ["a heading with a line break", { default: "<heading>Plan<hardbreak></hardbreak>B</heading>" }, "plan b"],
    [
      "a short first paragraph",
      { default: `<paragraph>Plan</paragraph><p>${long}</p><heading>Other</heading>` },
      "plan",
    ],
  ])("come from %s", (_title, roots, titleTerms) => {
    const kinds = JSON.stringify({ default: "xml" });
    expect(searchFieldsOf({ name: "a/b", kinds, body: JSON.stringify(roots) }, "")).toMatchObject({ titleTerms });
  });

  it("come from the first block of Slate, which has no tags", async () => {
    const peer = await startPeer();
    const pages = { page: ["Onboarding", long], note: ["Week", "Onboarding, onboarding."] };
    for (const [name, blocks] of Object.entries(pages)) {
      const doc = new Y.Doc();
      doc.get("content", Y.XmlText).applyDelta(blocks.map((text) => ({ insert: new Y.XmlText(text) })));
      await peer.importUpdate(name, Y.encodeStateAsUpdate(doc));
    }
    expect((await peer.search("onboarding", PATIENT)).results).toMatchObject([{ name: "page" }, { name: "note" }]);
  });

  it("rank a document without changing which ones match, and follow an edit", async () => {
    const peer = await startPeer();
    const steps = "Ask for the next account. ".repeat(40);
    await writeAll(peer, {
      "wiki/1": `# Onboarding\n\n${steps}`,
      "wiki/2": `# Onboarding of contractors abroad\n\n${steps}`,
      "wiki/3": "# Week\n\nOnboarding, onboarding.",
      "wiki/Onboarding": `${steps} That is onboarding.`,
      "wiki/old/Onboarding": "Moved.",
    });
    const names = async () => (await peer.search("onboarding", PATIENT)).results.map(({ name }) => name);
    expect(await names()).toEqual(["wiki/1", "wiki/Onboarding", "wiki/2", "wiki/3"]);
    await writeAll(peer, { "wiki/1": `# Accounts\n\nOnboarding. ${steps}` });
    expect((await names()).at(-1)).toBe("wiki/1");
  });
});

it("[TEN22] finds and shows attributes, which SQL's text does not have", async () => {
  const peer = await startPeer();
  const filler = "More text. ".repeat(30);
  await writeAll(peer, {
    "a/page": `See the [ticket](https://tracker.example/OPS-142). ${filler}`,
    "a/picture": "![Leaking valve](v.png)",
    "b/other": "valley ".repeat(3_000),
  });
  expect(await found(peer, "tracker.example/ops-142")).toEqual(["a/page tracker example OPS 142"]);
  expect(await found(peer, "leaking val", { prefix: "a/", typeahead: true })).toEqual(["a/picture Leaking valve"]);
  expect((await peer.search("valve", PATIENT)).results[0].score).toBeGreaterThan(0);
  const sql = "SELECT name FROM documents WHERE text LIKE '%tracker%' UNION SELECT name FROM documents_fts('tracker')";
  expect((await peer.query(sql, [], PATIENT)).rows).toEqual([]);
  await writeAll(peer, { "a/page": `See the [ticket](https://tracker.example/OPS-7). ${filler}` });
  expect([await found(peer, "142"), await found(peer, "7")]).toEqual([[], ["a/page 7"]]);
});

describe("[TEN24] a word that only attributes have", () => {
  const links = (word) => `[task](https://example.com/${word} "${word}") `.repeat(20);
  const namesOf = async (peer, text, options) =>
    (await peer.search(text, { ...PATIENT, ...options })).results.map(({ name }) => name);

  it.each([
    ["Jira", "jira", {}],
    ["Jira", "jir", { typeahead: true }],
    ["invoices", "invoice", { loose: true }],
    ["Zürich", "zurich", {}],
    ["OPS-142", "ops-142", {}],
    ["予算案", "予算案", {}],
  ])("ranks below the longest text that has %s, in a search for %s", async (word, text, options) => {
    const peer = await startPeer();
    const pages = { long: `${"More text. ".repeat(2_000)} ${word}`, title: `# OPS 予算\n\n${links(word)}` };
    for (let week = 0; week < 10; week++) pages[`week/${week}`] = links(word);
    await writeAll(peer, pages);
    const { results, total } = await peer.search(text, { ...PATIENT, ...options });
    expect({ first: results[0].name, total }).toEqual({ first: "long", total: 12 });
    expect(results.at(-1).score).toBeGreaterThan(0);
  });

  it("adds nothing to a text that has it, counts for less among several words, and leaves a name its rank", async () => {
    const peer = await startPeer();
    const steps = "Ask for an account. ".repeat(20);
    await writeAll(peer, {
      "1": `${steps} ${links("jira")}`,
      "2": `${steps} Jira ${links("jira")}`,
      "3": `${steps} Jira, Jira ${links("other")}`,
      Jira: `${steps} ${links("jira")}`,
    });
    for (const text of ["jira", "jira account"])
      expect(await namesOf(peer, text), text).toEqual(["Jira", "3", "2", "1"]);
  });
});

describe("[TEN23] loose", () => {
  const contents = {
    "a/Travel expenses": "Keep every receipt.",
    "a/1": "Open invoices of our customers, by e-mail",
    "a/2": "Invoice after invoice",
    "a/3": "Условия договора",
    "a/4": "The invoicing of a cart",
    "a/order": { number: 20260117, lines: [{ article: 4711, price: 9.5 }], state: "paid" },
  };

  it("ranks a text with both words above a title with one", async () => {
    const peer = await startPeer();
    const both = { title: "Login problem", body: "The invoice page fails after authentication" };
    await writeAll(peer, { "a/1": { title: "Auth" }, "a/2": { title: "Invoice" }, "a/3": both });
    const [first] = await found(peer, "invoice auth", { loose: true, typeahead: true });
    expect(first).toBe("a/3 invoice authentication");
  });

  it("matches names, integers, other endings and some of the words, and highlights them", async () => {
    const peer = await startPeer();
    await writeAll(peer, contents);
    const cases = {
      "travel expense": ["a/Travel expenses Travel expenses"],
      "receipts travel": ["a/Travel expenses Travel receipt"],
      "20260117 paid": ["a/order paid 20260117"],
      4711: ["a/order 4711"],
      "invoice customer": ["a/1 invoices customers", "a/2 Invoice invoice", "a/4 invoicing"],
      "договор unknown": ["a/3 договора"],
      "e-mails": ["a/1 e mail"],
      "mail-e": [],
      2026: [],
      9: [],
      car: [],
    };
    for (const [text, results] of Object.entries(cases)) {
      expect(await found(peer, text, { loose: true }), text).toEqual(results);
      expect(await found(peer, text), text).toEqual([]);
    }
    expect(await found(peer, "paid 2026", { loose: true, typeahead: true })).toEqual(["a/order paid 20260117"]);
    await expect(peer.search("x", { loose: "yes" })).rejects.toMatchObject({ code: "YARROW_CONFIG_INVALID" });

    await writeAll(peer, { "a/order": { ...contents["a/order"], number: 5150 } });
    await peer.delete("a/Travel expenses");
    expect(await found(peer, "20260117 travel", { loose: true })).toEqual([]);
    expect(await found(peer, "5150", { loose: true })).toEqual(["a/order 5150"]);
  });

  it("[TEN4] answers a tenant the same over HTTP, whatever other tenants write", async () => {
    const { peer, ask } = await startTenants();
    await writeAll(
      peer,
      Object.fromEntries(Object.entries(contents).map(([name, value]) => [`team/7/${name}`, value])),
    );
    const path = "/search?prefix=team/7/&q=invoice+travel+20&loose=true&typeahead=true&timeoutMs=60000";
    const alone = await (await ask("GET", path)).json();
    expect(alone.total).toBe(5);
    const numbers = Array.from({ length: 2_000 }, (_, index) => 200_000 + index);
    await writeAll(peer, { "team/8/travel": { title: "invoices ".repeat(2_000), numbers } });
    expect(await (await ask("GET", path)).json()).toEqual(alone);
  });
});
