/** Commands that name no space, on a peer that has two spaces and unlisted documents. */
import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { createPeer, exportDocuments, restoreArchive, summarizeArchive } from "@yarrow/core";
import { countDocuments } from "@yarrow/core/export-documents";
import { verifyArchive } from "@yarrow/core";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { Workbench } from "../helpers/command.ts";
import { say } from "../helpers/say.ts";

const bench = new Workbench();
const place = (name) => join(bench.folder, name);
const SPACES = ["_unlisted", "one", "two"];
const NAMES = ["notes/a", "one/a", "other", "two/a"];
const OPTIONS = { cluster: "acme", spaces: { one: {}, two: {} } };
const [data, archive] = [place("hq"), pathToFileURL(place("archive")).href];
const put = (peer, name) => peer.write(name, name, { root: "body", format: "text" });
const namesIn = (source, ...rest) => Array.from(exportDocuments(source, ...rest), ({ name }) => name);
const yarrow = (...words) => say([...words, "--data", data]);
let host;

async function json(words, code = 0) {
  const outcome = await say([...words, "--json"]);
  expect(outcome, outcome.stderr).toMatchObject({ code });
  return JSON.parse(outcome.stdout);
}

async function expectRestored(folder) {
  await using peer = await createPeer({ ...OPTIONS, data: folder });
  expect(peer.documents().map(({ name }) => name)).toEqual(NAMES);
  for (const space of SPACES) expect(peer.space(space).status().root).toBe(roots[space]);
}

const roots = {};
beforeAll(async () => {
  const before = await createPeer({ data, cluster: "acme" });
  for (const name of ["notes/a", "other", "two/hidden"]) await put(before, name);
  await before.close();
  host = await createPeer({ ...OPTIONS, data, archive: { url: archive } });
  // A host does not wait long for a space that is slow to open its archive.
  await vi.waitFor(() => SPACES.map((space) => host.space(space)), { timeout: 120_000 });
  for (const name of ["one/a", "two/a"]) await put(host, name);
  for (const space of SPACES) roots[space] = host.space(space).status().root;
});
afterAll(async () => {
  await host.close();
  await bench.clean();
});

describe("[SPC23] without --space", () => {
  test.each([["verify"], ["compact"], ["quarantine", "list"], ["link", "list"]])(
    "%s reports on every replica",
    async (...words) => {
      expect((await yarrow(...words)).stdout).toMatch(/^unlisted documents[^]*^space one\n[^]*^space two\n/m);
      const [whole, one] = [
        await json([...words, "--data", data]),
        await json([...words, "--space", "one", "--data", data]),
      ];
      expect(Object.keys(whole)).toEqual([...Object.keys(one), "spaces"]);
      expect(whole.spaces.map(({ name }) => name)).toEqual(SPACES);
    },
  );

  test("[SPC91] verify gives the totals that the embedded peer gives", async () => {
    const { root, local } = await host.verify();
    expect(await json(["verify", "--data", data])).toMatchObject({
      equal: true,
      root,
      local: { ...local, checked: 5 },
    });
  });

  test.each([
    ["demote --allow-unconfirmed", "promote", "role", ["follower", "writer"]],
    ["link pause", "link resume", "paused", [true, false]],
  ])("[SPC91] %s and %s change every replica", async (first, second, key, values) => {
    for (const [index, command] of [first, second].entries()) {
      expect((await yarrow(...command.split(" "))).code).toBe(0);
      expect(SPACES.map((space) => host.space(space).status()[key])).toEqual(SPACES.map(() => values[index]));
    }
  });

  test.each([
    ["query", "SELECT 1"],
    ["search", "a"],
    ["invite"],
    ["expel", "abc"],
    ["link", "forget", "abc"],
    ["bridge", "ws://127.0.0.1:1"],
  ])("[SPC92] %s lists the choices", async (...words) => {
    expect(await yarrow(...words)).toMatchObject({ code: 2, stderr: expect.stringContaining("_unlisted, one, two") });
  });

  test("query --all-spaces includes the unlisted documents, which _unlisted selects alone", async () => {
    const query = async (...words) =>
      (await json(["query", "SELECT min(name) FROM documents", "--timeout", "60s", ...words, "--data", data])).rows;
    expect(await query("--all-spaces")).toEqual([
      [null, "notes/a"],
      ["one", "one/a"],
      ["two", "two/a"],
    ]);
    expect(await query("--space", "_unlisted")).toEqual([["notes/a"]]);
  });

  test("export has every served document, in order of name", async () => {
    const { stderr } = await yarrow("export", place("all.jsonl"));
    const lines = readFileSync(place("all.jsonl"), "utf8").trim().split("\n");
    expect(lines.map((line) => JSON.parse(line).name)).toEqual(NAMES);
    expect(stderr).toContain("copies from before two");
    expect([namesIn(data), countDocuments(data)]).toEqual([NAMES, NAMES.length]);
    expect([namesIn(data, "o"), namesIn(data, "one/")]).toEqual([["one/a", "other"], ["one/a"]]);
    expect(namesIn(data, "", { spaces: [] })).toEqual(["notes/a", "other", "two/hidden"]);
  });

  test("[SPC24] backup writes a set that is verified, exported and restored whole, or one space at a time", async () => {
    const set = place("all.backup");
    writeFileSync(set, "an earlier backup");
    expect((await yarrow("backup", set)).stderr).toContain("YARROW_BACKUP_EXISTS");
    for (const _ of ["replaces the file", "replaces the set"])
      expect((await yarrow("backup", set, "--force")).code).toBe(0);
    expect(readdirSync(bench.folder).filter((name) => name.startsWith("all.backup"))).toEqual(["all.backup"]);
    expect(host.space("one").status().backup.last.file).toBe(join(set, "one.backup"));
    expect((await json(["backup", "--verify", set])).spaces).toMatchObject(
      SPACES.map((name) => ({ name, root: roots[name] })),
    );
    expect(namesIn(set)).toEqual(NAMES);
    await json(["restore", set, "--data", place("from-set"), "--cluster", "acme"]);
    await expectRestored(place("from-set"));
    await json(["restore", set, "--data", place("only-two"), "--space", "two"]);
    expect(namesIn(place("only-two"))).toEqual(["two/a"]);

    writeFileSync(join(set, "notes.txt"), "mine");
    expect((await yarrow("backup", set, "--force")).stderr).toContain("also contains notes.txt");
    rmSync(join(set, "two.backup"));
    for (const words of [
      ["backup", "--verify", set],
      ["restore", set, "--data", place("never")],
    ])
      expect(await say(words)).toMatchObject({ code: 1, stderr: expect.stringContaining("space two") });
    expect(existsSync(place("never"))).toBe(false);
  });

  test("[SPC24] an archive is checked, listed and restored whole", async () => {
    const isArchived = ({ isComplete, waitingRows }) => isComplete && waitingRows === 0;
    await expect.poll(() => SPACES.every((space) => isArchived(host.space(space).status().archive))).toBe(true);
    for (const command of ["status", "verify"])
      expect((await json(["archive", command, archive])).spaces.map(({ name }) => name)).toEqual(SPACES);
    expect((await json(["archive", "list", archive])).documents.map(({ name }) => name)).toEqual(NAMES);
    expect((await say(["archive", "erase", archive, "two/hidden"])).stderr).toContain("not done in _unlisted");
    expect((await say(["restore", archive, "--data", place("from-archive")])).stdout).toContain("--spaces one,two");
    await expectRestored(place("from-archive"));
    for (const call of [verifyArchive, summarizeArchive, (url) => restoreArchive(url, place("never"))])
      await expect(call(archive)).rejects.toMatchObject({
        code: "YARROW_SPACE_REQUIRED",
        hint: expect.stringContaining("one, two"),
      });
  });

  test("[SPC91] a command fails if a space is not running, and a promotion spares a configured follower", async () => {
    const folder = place("partial");
    await using other = await createPeer({ data: join(folder, "spaces/locked") });
    await using peer = await createPeer({
      data: folder,
      spaces: { mirror: { role: "follower" }, locked: {}, own: {} },
    });
    const run = (...words) => say([...words, "--data", folder]);
    for (const words of [["verify"], ["demote"], ["backup", place("partial.backup")]])
      expect(await run(...words)).toMatchObject({
        code: 1,
        stderr: expect.stringContaining("space locked has failed"),
      });
    expect(readdirSync(bench.folder).filter((name) => name.startsWith("partial."))).toEqual([]);
    expect(await run("promote")).toMatchObject({ code: 2, stderr: expect.stringContaining("follower to mirror") });
    expect([peer.space("mirror").role, peer.space("own").role, other.role]).toEqual(["follower", "follower", "writer"]);
  });
});

describe("[SPC25] a space whose folder is replaced", () => {
  test.each(["a backup", "nothing"])("by %s keeps its latest members", async (source) => {
    const folder = place(`replaced by ${source}`);
    const [own, backup] = [join(folder, "spaces/shop"), `${folder}.backup`];
    const run = (...words) => json([...words, "--space", "shop", "--data", folder]);
    const owner = ["--owner-key", place("owner.key")];
    const listen = "127.0.0.1:0";
    await using hq = await createPeer({ data: folder, listen, spaces: { shop: {} } });
    await put(hq, "shop/a");
    await run("backup", backup);
    const { invitation } = await run("invite", ...owner);
    await using shop = await createPeer({ data: `${folder}-shop`, spaces: { shop: { join: invitation } } });
    await expect.poll(() => shop.documents().length).toBe(1);
    const { members } = hq.space("shop").status();
    const replace = async (change) => {
      await hq.setSpaces({ shop: "away" });
      await change();
      await hq.setSpaces({ shop: {} });
      return hq.space("shop").status().members;
    };
    const kept = await replace(async () => {
      rmSync(own, { recursive: true });
      if (source === "a backup") await run("restore", backup);
    });
    // A name is learned from a link, and is not part of the membership.
    expect(kept).toEqual({ ...members, known: members.known.map((one) => ({ ...one, name: undefined })) });
    await hq.pauseLinks(false);
    await put(shop, "shop/b");
    await expect.poll(() => hq.documents().length).toBe(2);
    expect((await run("verify")).missing).toEqual([]);
    // Deleting the list is the documented way to change the owner.
    expect((await replace(() => rmSync(join(own, "members")))).decidedBy).toBe("nobody");
  });
});
