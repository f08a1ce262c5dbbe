/** `export`, `import` and `wait` on a peer with spaces. `apps/bench/test/move-space.e2e.test.ts` runs whole procedures. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { createPeer } from "@yarrow/core";
import { afterAll, expect, test } from "vitest";
import { rootsEqual } from "@yarrow/core/test/peers.ts";
import { eventually, run, Workbench } from "../helpers/command.ts";
import { say } from "../helpers/say.ts";

const bench = new Workbench();
afterAll(() => bench.clean());
const place = (name) => join(bench.folder, name);
const textOf = async (peer, name) => (await peer.show(name))?.roots["body"]?.value;
const equal = (one, other) => eventually(async () => rootsEqual([one, other]), Boolean);

async function append(peer, name, text) {
  await using handle = await peer.open(name);
  const body = handle.doc.getText("body");
  body.insert(body.length, text);
  await handle.saved();
}

async function exported(data, ...words) {
  const outcome = await say(["export", place("out.jsonl"), "--force", "--data", data, ...words]);
  const lines = outcome.code === 0 ? readFileSync(place("out.jsonl"), "utf8").split("\n").filter(Boolean) : [];
  const summary = lines.map((line) => JSON.parse(line)).map(({ name, incarnation }) => `${name}@${incarnation ?? ""}`);
  return { ...outcome, summary };
}

test("[MOV8] repeating a split brings in what an absent site did, and keeps what happened in the space", async () => {
  const data = place("hq");
  // Without a log, these peers would warn of kept edits on the stderr that they share with the commands.
  const log = () => {};
  const names = ["edited", "deleted-at-site", "deleted-in-space"].map((name) => `shop-7/${name}`);
  {
    await using plain = await createPeer({ data, cluster: "c" });
    for (const name of [...names, "shop-70/other"]) await append(plain, name, "old");
  }
  await using hq = await createPeer({ data, cluster: "c", listen: "127.0.0.1:0", spaces: {}, log });
  await using site = await createPeer({ data: place("site"), cluster: "c", peers: [hq.url], log });
  await equal(hq, site);
  await site.pauseLinks(true);
  const copy = async () => {
    await exported(data, "--prefix", "shop-7/");
    expect(await say(["import", place("out.jsonl"), "--data", data])).toMatchObject({ code: 0, stderr: "" });
  };
  await hq.setSpaces({ "shop-7": { closed: true } });
  await copy();
  await hq.setSpaces({ "shop-7": {} });

  for (const name of names)
    for (const [peer, text] of [
      [hq, " space"],
      [site, " site"],
    ])
      await append(peer, name, text);
  await site.delete(names[1]);
  await hq.delete(names[2]);
  await append(site, "shop-7/new", "new");
  await site.pauseLinks(false);
  await equal(hq, site);
  await copy();
  expect(
    hq
      .space("shop-7")
      .documents()
      .map(({ name }) => name),
  ).toEqual([names[0], "shop-7/new"]);
  expect((await textOf(hq, names[0])).split(" ").toSorted()).toEqual(["old", "site", "space"]);
  expect(await textOf(hq, "shop-70/other")).toBe("old");
});

test("[MOV4] a repeat lists the deletions that it cannot relate, and --force applies them", async () => {
  const data = place("repeat");
  const [typed, written, twice] = ["shop/typed", "shop/written", "shop/twice"];
  await using hq = await createPeer({ data, cluster: "c", listen: "127.0.0.1:0", keepUnlisted: true, spaces: {} });
  await using site = await createPeer({ data: place("late"), cluster: "c", peers: [hq.url] });
  await append(hq, typed, "old");
  await hq.write(written, "old", { root: "body", format: "text" });
  await equal(hq, site);
  await hq.setSpaces({ shop: {} });
  const copy = async (...words) => {
    await exported(data, "--prefix", "shop/");
    return say(["import", place("out.jsonl"), "--data", data, "--json", ...words]);
  };
  expect((await copy()).code).toBe(0);
  await append(site, twice, "site");
  for (const name of [typed, written, twice]) {
    await append(hq, name, " space");
    await site.delete(name);
  }
  await equal(hq, site);

  const careful = await copy();
  expect(careful).toMatchObject({ code: 1, stderr: expect.stringContaining("as after a split, --force") });
  expect(JSON.parse(careful.stdout).skipped.toSorted()).toEqual([twice, written]);
  expect(hq.documents().map(({ name }) => name)).toEqual([twice, written]);
  expect([(await copy("--force")).code, hq.documents()]).toEqual([0, []]);
});

test("[SPC15] a backup of a space needs its peer, and is not restored as another space", async () => {
  const file = place("a.backup");
  const backUp = () => say(["backup", file, "--space", "a", "--data", place("stopped")]);
  {
    await using peer = await createPeer({ data: place("stopped"), cluster: "c", spaces: { a: {} } });
    await append(peer, "a/one", "x");
    expect((await backUp()).code).toBe(0);
  }
  expect(await backUp()).toMatchObject({ code: 4, stderr: expect.stringMatching(/stopped\n.*No backup was written/) });
  const restore = (space) => say(["restore", file, "--space", space, "--cluster", "c", "--data", place("restored")]);
  expect(await restore("b")).toMatchObject({ code: 1, stderr: expect.stringContaining("is not a backup of b") });
  expect((await restore("a")).code).toBe(0);
  await using restored = await createPeer({ data: place("restored"), cluster: "c", spaces: { a: {}, b: {} } });
  expect([await textOf(restored, "a/one"), restored.status().documents.alive]).toEqual(["x", 1]);
});

test("[MOV9] an export of a space, or of a prefix that is listed as one, is full by default", async () => {
  const data = place("mixed");
  {
    await using plain = await createPeer({ data });
    for (const name of ["here/old", "away/gone", "rest/gone"]) await append(plain, name, "x");
    for (const name of ["away/gone", "rest/gone"]) await plain.delete(name);
  }
  await using peer = await createPeer({ data, spaces: { here: {}, fresh: {}, away: "away" } });
  for (const name of ["here/new", "fresh/a"]) await append(peer, name, "x");
  for (const [words, summary, stderr] of [
    ["--prefix here/", ["here/old@1"], "--space here"],
    ["--space here", ["here/new@1"], /^$/],
    ["--space here --no-full", ["here/new@"], /^$/],
    ["--prefix fresh/", ["fresh/a@1"], /^$/],
    ["--prefix away/", ["away/gone@2"], /^$/],
    ["--prefix rest/", [], "pass --full"],
    ["--json", ["fresh/a@", "here/new@"], "copies from before here became"],
    ["--space away", [], "YARROW_SPACE_UNKNOWN"],
    ["--space here --prefix new", [], "YARROW_SPACE_MISMATCH"],
  ]) {
    const outcome = await exported(data, ...words.split(" "));
    expect(outcome.summary, words).toEqual(summary);
    expect(outcome.stderr, words).toMatch(stderr);
  }
});

test("[MOV9] an import finds each document's space, and stores nothing in a wrong one", async () => {
  await using source = await createPeer({ data: place("only"), spaces: { a: {} } });
  await append(source, "a/one", "x");
  expect((await exported(place("only"))).summary).toEqual(["a/one@"]);
  await exported(place("only"), "--space", "a");
  await using target = await createPeer({ data: place("target"), spaces: { a: "away", b: {} } });
  const imported = (...words) => say(["import", place("out.jsonl"), "--data", place("target"), ...words]);
  expect((await imported()).stderr).toContain("YARROW_SPACE_AWAY");
  expect((await imported("--into", "c/")).stderr).toContain("YARROW_SPACE_UNKNOWN");
  await target.setSpaces({ a: {}, b: {} });
  expect((await imported("--space", "b")).stderr).toContain("YARROW_SPACE_MISMATCH");
  await expect(target.space("b").importState("a/one", { incarnation: 2, fence: [] })).rejects.toMatchObject({
    code: "YARROW_SPACE_MISMATCH",
  });
  expect(target.status().documents).toMatchObject({ alive: 0, deleted: 0 });
  expect((await imported()).code).toBe(0);
  expect(await textOf(target.space("a"), "a/one")).toBe("x");
});

test("[MOV10] wait checks every hosted space, or waits for the given one to be listed", async () => {
  const data = place("waiting");
  await using first = await createPeer({
    data: place("first"),
    cluster: "c",
    listen: "127.0.0.1:0",
    spaces: { a: {} },
  });
  await using second = await createPeer({ data, cluster: "c", spaces: { a: "away", b: {} } });
  const wait = (...words) => say(["wait", "--data", data, ...words]);
  expect(await wait("--space", "a", "--timeout", "200ms")).toMatchObject({
    code: 1,
    stderr: expect.stringContaining("timed out"),
  });
  const waiting = run(["wait", "--data", data, "--space", "a", "--equal"]);
  await second.setSpaces({ a: { peer: first.url }, b: {} });
  expect(await waiting).toMatchObject({ code: 0, stdout: "ready, and equal to 1 linked peer\n" });
  expect(await wait()).toMatchObject({ code: 0, stdout: "ready, 1 open link\n" });
  expect(await wait("--equal", "--timeout", "1s")).toMatchObject({
    code: 1,
    stderr: expect.stringContaining("space b: 0 of 1 link"),
  });
  await second.setSpaces({ a: { peer: first.url } });
  expect((await wait("--equal")).code).toBe(0);
});
