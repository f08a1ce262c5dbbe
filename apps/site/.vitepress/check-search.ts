/** Runs after each build: the site's search must find the right page for the usual terms of the field. */
import assert from "node:assert/strict";
import { globSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { test } from "node:test";
import { search } from "./search.ts";

const PAGES: Readonly<Record<string, string>> = {
  "partial replication": "guides/collections",
  "filtered replication": "guides/collections",
  "schema validation": "guides/validation",
  "schema migration": "guides/change-your-data-model",
  audit: "guides/monitoring",
  "encryption at rest": "guides/data-folder",
  "bulk update": "guides/records",
  "who deleted": "reference/documents",
  "backup restore": "guides/backup-and-restore",
  iOS: "guides/offline",
  "React Native": "guides/native",
  Firebase: "guides/identity-providers",
  Firestore: "COMPARISON",
  "migrate from Firestore": "COMPARISON",
  "download URL": "guides/files",
  "row-level security": "guides/authentication",
  "server timestamp": "guides/model-your-data",
  bigint: "guides/model-your-data",
  "count records": "guides/model-your-data",
  pagination: "guides/model-your-data",
  "orderBy limit": "guides/collections",
  "multiple tabs": "guides/collections",
  "pending writes": "guides/offline",
  "who is online": "guides/editors",
  "automatic versions": "guides/recipes-data",
};

// The same library, index and defaults as in VitePress's search box.
const MiniSearch = createRequire(import.meta.resolve("vitepress"))("minisearch");
const [chunk = ""] = globSync(join(import.meta.dirname, "../dist/assets/chunks/@localSearchIndex*.js"));
const index = MiniSearch.loadJSON((await import(chunk)).default, {
  fields: ["title", "titles", "text"],
  storeFields: ["title", "titles"],
  searchOptions: { prefix: true, boost: { title: 4, text: 2, titles: 1 }, ...search.miniSearch?.searchOptions },
  ...search.miniSearch?.options,
});

const find = (term: string): string[] => index.search(term).map(({ id }: { id: string }) => id);

await test("the name of each function and method finds its description", () => {
  const names = readFileSync(join(import.meta.dirname, "../../../docs/reference/api.md"), "utf8");
  const calls = [...names.matchAll(/\[((?:\w+\.)?(\w+))\(\)\]\((.+?)\)/g)];
  assert.ok(calls.length > 100, `the index lists only ${calls.length} functions and methods`);
  for (const [, fullName, name, link] of calls) {
    const namesakes = calls.filter((call) => call[2] === name).length;
    const isAmong = (ids: string[]) => ids.some((id) => id.endsWith(link.replace(".md", ".html")));
    assert.ok(isAmong(find(name).slice(0, namesakes)), `"${name}" does not find ${link}`);
    if (fullName !== name) assert.ok(isAmong(find(fullName).slice(0, 1)), `"${fullName}" does not find ${link}`);
  }
});

for (const [term, page] of Object.entries(PAGES)) {
  await test(`"${term}" has ${page} among its first three results`, () => {
    const found = find(term).slice(0, 3);
    assert.ok(
      found.some((id) => id.includes(`/docs/${page}.html`)),
      `the first results are ${found.join(", ")}`,
    );
  });
}
