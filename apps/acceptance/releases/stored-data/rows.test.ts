/** Opens the peers and tables that earlier releases have written with `write/wiki.mjs`. */
import { join } from "node:path";
import { deserialize } from "node:v8";
import { describe, expect, it } from "vitest";
import { hooksOf } from "./write/table.mjs";
import { startPeer, temporaryFolder } from "@yarrow/core/test/peers.ts";
import { readStored, releasesWith, unpackStored } from "./stored.ts";

async function openStored(release, site, changeRows) {
  const data = temporaryFolder();
  unpackStored(release, `${site}.db`, join(data, "yarrow.db"));
  const rows = deserialize(readStored(release, `${site}-rows.bin`));
  changeRows?.(rows);
  const peer = await startPeer({ data, cluster: "corpus", ...hooksOf(rows) });
  const read = async (name, options) => (await peer.read(name, { format: "markdown", ...options })).content.trim();
  return { peer, rows, read };
}

describe.for(releasesWith("wiki.db"))("the wiki of %s", (release) => {
  const upgrade = (changeRows) => openStored(release, "wiki", changeRows);

  it("[ROW3] recognizes the revision of its last store", async () => {
    const { peer, read } = await upgrade((rows) => {
      rows.set("stored", { revision: rows.get("stored").revision, markdown: "Without its bytes" });
    });
    await peer.write("stored", "Again", { format: "markdown", overwrite: true });
    await expect.poll(() => JSON.stringify(peer.status().problems)).toMatch(/stored.*bytes/);
    expect(await read("stored")).toBe("Again");
  });

  it("[ROW6] removes the row that it owes, and loads one that was inserted again", async () => {
    const { peer, rows, read } = await upgrade((table) => table.set("removed", { revision: 1, markdown: "New" }));
    await peer.flush("owed");
    await peer.flush("removed");
    expect([...rows.keys()]).toEqual(["stored", "rewritten", "removed"]);
    await peer.open("removed");
    expect(await read("removed")).toBe("New");
  });

  it("has the version of a rewrite, and the front matter of an imported file", async () => {
    const { peer, read } = await upgrade();
    const [{ id }] = await peer.versions("rewritten");
    expect(await read("rewritten")).toBe("Rewritten");
    expect(await read("rewritten", { version: id })).toBe("Edited");
    expect(await read("imported")).toBe("# Green");
    expect(await read("imported", { format: "text", root: "frontMatter" })).toBe("---\ntitle: Tea\n---");
  });
});

describe.for(releasesWith("deletions.db"))("the unsettled deletions of %s", (release) => {
  const NAMES = ["deleted", "erased", "renamed"];

  it("[ROW11] remove the rows that their calls saw", async () => {
    const { peer, rows } = await openStored(release, "deletions", (table) => {
      expect([...table.keys()]).toEqual([...NAMES, "target"]);
    });
    for (const name of NAMES) await peer.flush(name);
    expect([...rows.keys()]).toEqual(["target"]);
  });

  it.for(NAMES)("[ROW11] keep another row under that name, even with the same revision: %s", async (name) => {
    const { peer, rows } = await openStored(release, "deletions", (table) => {
      table.set(name, { revision: table.get(name).revision, markdown: "New" });
    });
    await expect.poll(() => JSON.stringify(peer.status().problems)).toMatch(new RegExp(`${name}.*row remains`));
    expect(rows.get(name).markdown).toBe("New");
  });
});
