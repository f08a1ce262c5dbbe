/**
 * Writes a peer that has the `store` hook, and its application's table, with rows in each state that the peer remembers.
 * `../rows.test.ts` says what must become of them.
 */
import { copyFileSync, readFileSync, writeFileSync } from "node:fs";
import { serialize } from "node:v8";
import { settle, site } from "./sites.mjs";
import { hooksOf } from "./table.mjs";

const MARKDOWN = { format: "markdown", overwrite: true };

export async function writeWiki() {
  const names = ["stored", "rewritten", "removed", "owed"];
  const rows = new Map(names.map((name) => [name, { revision: 1, markdown: "First" }]));
  const wiki = await site("wiki", hooksOf(rows));
  for (const name of names) {
    await wiki.write(name, "Edited", MARKDOWN);
    await wiki.flush(name);
  }
  rows.set("rewritten", { revision: 100, markdown: "Rewritten" });
  await wiki.flush("rewritten");
  await wiki.delete("removed");
  await wiki.flush("removed");
  await settle(wiki);
  await wiki.close();

  const withoutHooks = await site("wiki", { admin: "127.0.0.1:0" });
  await withoutHooks.erase("owed");
  await importFile(withoutHooks, "imported", "---\ntitle: Tea\n---\n\n# Green\n");
  await settle(withoutHooks);
  await withoutHooks.close();
  copyFileSync("wiki/yarrow.db", "out/wiki.db");
  writeFileSync("out/wiki-rows.bin", serialize(rows));
}

/** Each call has read its row, and the database has then failed to remove it. */
export async function writeDeletions() {
  const names = ["deleted", "erased", "renamed"];
  const rows = new Map(names.map((name) => [name, { revision: 1, markdown: "First" }]));
  const { load, store } = hooksOf(rows);
  const storeOnly = (event) => (event.type === "document.store" ? store(event) : Promise.reject(new Error("down")));
  const wiki = await site("deletions", { load, store: storeOnly });
  for (const name of names) {
    await wiki.write(name, "Edited", MARKDOWN);
    await wiki.flush(name);
  }
  rows.set("target", { revision: 1 });
  await wiki.delete("deleted");
  await wiki.erase("erased");
  await wiki.rename("renamed", "target");
  await wiki.flush("target");
  await wiki.close();
  copyFileSync("deletions/yarrow.db", "out/deletions.db");
  writeFileSync("out/deletions-rows.bin", serialize(rows));
}

async function importFile(peer, name, body) {
  const token = readFileSync("wiki/admin.token", "utf8").trim();
  const headers = { authorization: `Bearer ${token}`, "content-type": "text/markdown" };
  const response = await fetch(`${peer.adminUrl}/import/${name}`, { method: "PUT", headers, body });
  if (!response.ok) throw new Error(await response.text());
}
