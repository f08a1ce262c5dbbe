/** Runs after each build: the site's search must find the right page for the usual terms of the field. */
import assert from "node:assert/strict";
import { globSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { test } from "node:test";
import { search } from "./search.ts";

const PAGES: Readonly<Record<string, string>> = {
  "partial replication": "guides/collections",
  "filtered replication": "guides/collections",
  "schema validation": "guides/validation",
  "schema migration": "guides/model-your-data",
  audit: "guides/monitoring",
  "encryption at rest": "guides/data-folder",
  "bulk update": "guides/records",
  "who deleted": "reference/authors",
  "backup restore": "guides/backup-and-restore",
  iOS: "guides/offline",
  "React Native": "guides/native",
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

for (const [term, page] of Object.entries(PAGES)) {
  await test(`"${term}" has ${page} among its first three results`, () => {
    const found: string[] = index
      .search(term)
      .slice(0, 3)
      .map(({ id }: { id: string }) => id);
    assert.ok(
      found.some((id) => id.includes(`/docs/${page}.html`)),
      `the first results are ${found.join(", ")}`,
    );
  });
}
