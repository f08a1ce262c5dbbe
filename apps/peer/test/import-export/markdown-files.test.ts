/** `yarrow import` and `yarrow export` with `--format markdown` and `--format text`. */
import { mkdirSync, readFileSync, readdirSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { createPeer } from "@yarrow/core";
import { afterAll, beforeAll, expect, test } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { Workbench } from "../helpers/command.ts";
import { say } from "../helpers/say.ts";

const MARKDOWN = { format: "markdown" };
const AS_TEXT = ["--format", "text"];
const bench = new Workbench();
const data = join(bench.folder, "data");
let peer;
let folders = 0;

beforeAll(async () => {
  peer = await createPeer({ data });
});
afterAll(async () => {
  await peer.close();
  await bench.clean();
});

const newPath = () => join(bench.folder, `folder-${folders++}`);
const read = async (name) => (await peer.read(name, MARKDOWN)).content;
const namesIn = (prefix) => peer.documents({ prefix }).map(({ name }) => name);
const reasons = (findings) => Object.fromEntries(findings.map(({ name, file = name, reason }) => [file, reason]));
const containing = (text) => expect.stringContaining(text);

function folderWith(files) {
  const folder = newPath();
  for (const [file, content] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, file)), { recursive: true });
    writeFileSync(join(folder, file), content);
  }
  return folder;
}

function filesIn(folder) {
  const files = readdirSync(folder, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
  const paths = files.map(({ parentPath, name }) => join(parentPath, name));
  return Object.fromEntries(paths.map((path) => [relative(folder, path), readFileSync(path, "utf8")]));
}

async function transfer(command, folder, ...words) {
  const { code, stdout } = await say([command, folder, "--format", "markdown", "--json", "--data", data, ...words]);
  return { code, ...JSON.parse(stdout) };
}

async function exported(prefix, ...words) {
  const folder = newPath();
  const result = await transfer("export", folder, "--prefix", prefix, ...words);
  return { ...result, folder, files: filesIn(folder) };
}

test("[MOV18] [MOV20] files as people save them are imported, and exported with their front matter", async () => {
  const page =
    "---\n# A comment\ntitle: 'Größe'\ndate: 2026-01-02\n---\n\n# Größe\n\nSee [[Other]] and [it](a/Other.md).\n";
  const folder = folderWith({
    "plain.md": page,
    "a/bom.MD": `\uFEFF${page.replaceAll("\n", "\r\n")}`,
    "a/b/wide.Markdown": Buffer.from(`\uFEFF${page}`, "utf16le"),
    "Cafe\u0301.md": "+++\ntitle = 'only'\n+++\n",
    "empty.md": "",
    "a/photo.png": "picture",
    ".obsidian/hidden.md": "hidden",
    "a/._bom.MD": "attributes",
  });
  const first = await transfer("import", folder, "--into", "saved/");
  expect(first).toMatchObject({ code: 0, created: 5, leftOut: [], lossy: [] });
  expect(reasons(first.ignored)).toEqual({ ".obsidian/": "it is hidden", "a/photo.png": "it is not a Markdown file" });
  expect(await read("saved/a/bom")).toBe(page.slice(page.indexOf("# Größe")));
  expect(await read("saved/Café")).toBe("");

  const before = peer.documents({ prefix: "saved/" });
  const out = await exported("saved/");
  expect(out).toMatchObject({ code: 0, documents: 5 });
  expect(out.files).toEqual({
    "saved/plain.md": page,
    "saved/a/bom.md": page,
    "saved/a/b/wide.md": page,
    "saved/Café.md": "+++\ntitle = 'only'\n+++\n",
    "saved/empty.md": "",
  });
  expect(await transfer("import", folder, "--into", "saved/")).toMatchObject({ code: 0, created: 0, equal: 5 });
  expect(await transfer("import", out.folder)).toMatchObject({ code: 0, created: 0, equal: 5 });
  expect(peer.documents({ prefix: "saved/" })).toEqual(before);
});

test("[MOV18] used names are listed, and --replace overwrites only the documents that differ", async () => {
  for (const name of ["differs", "front", "deleted", "erased", "renamed"])
    await peer.write(`used/${name}`, "Old", MARKDOWN);
  await peer.write("used/record", { a: 1 }, { format: "json" });
  await peer.delete("used/deleted");
  await peer.erase("used/erased");
  await peer.rename("used/renamed", "elsewhere");
  const files = ["differs", "deleted", "erased", "renamed", "record", "new"].map((name) => [`used/${name}.md`, "New"]);
  const folder = folderWith({ ...Object.fromEntries(files), "used/front.md": "---\na: 1\n---\nOld" });
  const never = {
    "used/deleted.md": containing("was deleted"),
    "used/erased.md": containing("was erased"),
    "used/renamed.md": containing("or renamed"),
    "used/record.md": containing("is a map"),
  };
  const trial = await transfer("import", folder, "--dry-run", "--replace");
  expect(trial).toMatchObject({ code: 1, created: 1, replaced: 2 });
  const first = await transfer("import", folder);
  expect(first).toMatchObject({ code: 1, created: 1, replaced: 0 });
  const differing = { "used/differs.md": containing("--replace"), "used/front.md": containing("--replace") };
  expect(reasons(first.leftOut)).toEqual({ ...never, ...differing });
  expect(await read("used/differs")).toBe("Old\n");

  const second = await transfer("import", folder, "--replace");
  expect(second).toMatchObject({ code: 1, created: 0, replaced: 2, equal: 1 });
  expect(reasons(second.leftOut)).toEqual(never);
  expect(await read("used/differs")).toBe("New\n");
  expect(namesIn("used/")).toEqual(["used/differs", "used/front", "used/new", "used/record"]);
});

test("[MOV19] a file that would lose something is stored only with --lossy, and a bad one never", async () => {
  const folder = folderWith({
    "a.md": "---\nkey: 1\n---\n![map](map.png)\n\n<b>Bold</b>\n",
    "latin.md": Buffer.from("One\nGröße", "latin1"),
    "nul.md": "Some\0thing",
    "large.md": "x".repeat(8 * 1024 * 1024 + 1),
    [`${"n".repeat(252)}.md`]: "Long name",
    "twin.MD": "First",
    "twin.md": "Second",
    "z.md": "Fine",
  });
  const strict = await transfer("import", folder, "--into", "lossy/");
  expect(strict).toMatchObject({ code: 1, created: 2, lossy: [] });
  expect(reasons(strict.leftOut)).toEqual({
    "a.md": containing("--lossy"),
    "latin.md": containing("it is not valid UTF-8"),
    "nul.md": containing("NUL"),
    "large.md": containing("larger than"),
    [`${"n".repeat(252)}.md`]: containing("document name"),
    "twin.md": containing("twin.MD gives the same name"),
  });
  expect(namesIn("lossy/")).toEqual(["lossy/twin", "lossy/z"]);

  const words = ["--format", "markdown", "--into", "lossy/", "--prefix", "a", "--lossy", "--data", data];
  const { code, stdout, stderr } = await say(["import", folder, ...words]);
  expect([code, stdout]).toEqual([0, "1 created, 0 replaced, 0 equal; 1 lossy\n"]);
  expect(stderr).toMatch(/lossy: a\.md: .*\n {2}line 4: .*"map\.png" became a link\n {2}line 6: the HTML/);
});

test("[MOV19] joined lines are reported, and --line-breaks keeps them", async () => {
  const folder = folderWith({ "poem.md": "Roses\nare red\n" });
  const { code, stderr } = await say(["import", folder, "--format", "md", "--into", "lines/", "--data", data]);
  expect([code, stderr, await read("lines/poem")]).toEqual([0, containing("--line-breaks"), "Roses are red\n"]);
  const kept = await transfer("import", folder, "--into", "lines/", "--line-breaks", "--replace");
  expect(kept).toMatchObject({ replaced: 1, joined: 0 });
  expect((await exported("lines/")).files).toEqual({ "lines/poem.md": "Roses  \nare red\n" });
});

test("[MOV21] symbolic links are not followed", async () => {
  const outside = folderWith({ "secret.md": "Secret" });
  const folder = folderWith({ "page.md": "Page" });
  symlinkSync(join(outside, "secret.md"), join(folder, "file.md"));
  symlinkSync(outside, join(folder, "folder"));
  symlinkSync(folder, join(folder, "loop"));
  const { ignored } = await transfer("import", folder, "--into", "links/");
  expect(ignored).toEqual(["file.md", "folder", "loop"].map((file) => ({ file, reason: "it is a symbolic link" })));
  expect(namesIn("links/")).toEqual(["links/page"]);
});

test("[MOV21] unsafe and colliding names stay inside the folder, apart, and return as they were", async () => {
  const paths = {
    "../../up": "%2E%2E/%2E%2E/up.md",
    "/root": "%~1/root.md",
    "C:\\x": "C%3A%5Cx.md",
    "Docs/a": "Docs/a.md",
    "docs/a": "docs%~2/a.md",
    PLAN: "PLAN.md",
    Plan: "Plan%~2.md",
    plan: "plan%~3.md",
    "plan.md/x": "plan.md%~4/x.md",
    "plan/": "plan/%~1.md",
    "aux/nul": "%61ux/%6Eul.md",
    é: "é.md",
    "e\u0301": "e%CC%81.md",
  };
  const long = `odd/${"?".repeat(100)}`;
  for (const [index, name] of Object.keys(paths).entries()) await peer.write(`odd/${name}`, `Page ${index}`, MARKDOWN);
  await peer.write(long, "Long", MARKDOWN);
  const out = await exported("odd/");
  const expected = Object.values(paths).map((path, index) => [`odd/${path}`, `Page ${index}\n`]);
  expect(out.files).toEqual(Object.fromEntries(expected));
  expect([out.code, reasons(out.leftOut)]).toEqual([1, { [long]: containing("too long") }]);
  expect(await transfer("import", out.folder)).toMatchObject({ code: 0, created: 0, equal: expected.length });
});

test("[MOV19] an export lists what files would lack, and writes those only with --lossy", async () => {
  const underlined = { type: "text", text: "Mine", marks: [{ type: "underline" }] };
  const doc = { type: "doc", content: [{ type: "paragraph", content: [underlined] }] };
  await peer.write("out/marked", doc, { format: "prosemirror" });
  for (const name of ["meta", "photo", "two"]) await peer.write(`out/${name}`, "Text", MARKDOWN);
  await peer.write("out/meta", { owner: "ann" }, { format: "json", root: "meta" });
  await peer.write("out/two", "Title", { ...MARKDOWN, root: "title" });
  await peer.write("out/record", { a: 1 }, { format: "json" });
  await peer.addFile("out/photo", Buffer.from("picture"));

  const strict = await exported("out/");
  expect([strict.code, Object.keys(strict.files)]).toEqual([1, ["out/photo.md"]]);
  expect(strict.leftOut).toMatchObject([
    { name: "out/marked", differences: ['the file lacks the mark "underline"'] },
    { name: "out/meta", differences: ['the file lacks the root "meta"'] },
    { name: "out/two", reason: containing("several roots") },
  ]);
  expect(reasons(strict.ignored)).toEqual({ "out/photo": containing("attached"), "out/record": "it has no rich text" });
  const lossy = await exported("out/", "--lossy", "--root", "default");
  expect(lossy).toMatchObject({ code: 0, documents: 4, leftOut: [], files: { "out/marked.md": "Mine\n" } });
  expect(lossy.lossy).toHaveLength(3);
});

test("[MOV22] files that rich text cannot hold return from plain text unchanged", async () => {
  const page = "---\ntitle: Größe\n---\n<Tabs>\n\n!!! tip\n\tBody 🌿 \u00a0\n\n\n* \\[x]  ";
  const folder = folderWith({
    "plain.md": page,
    "a/bom.MD": `\uFEFF${page.replaceAll("\n", "\r\n")}`,
    "a/wide.markdown": Buffer.from(`\uFEFF${page.replaceAll("\n", "\r")}`, "utf16le"),
    "empty.md": "",
  });
  const rich = await say(["import", folder, "--format", "markdown", "--dry-run", "--data", data]);
  expect(rich.stderr).toMatch(/skipped 3 files .* --format text/);
  const run = (...words) => transfer("import", folder, ...AS_TEXT, "--into", "source/", ...words);
  expect(await run("--dry-run")).toMatchObject({ code: 0, created: 4 });
  expect(await run()).toMatchObject({ code: 0, created: 4, notes: [] });
  expect((await peer.show("source/plain")).roots).toEqual({ text: { kind: "text", value: page } });
  const out = await exported("source/", ...AS_TEXT);
  expect(out.files).toEqual({
    "source/plain.md": page,
    "source/a/bom.md": page,
    "source/a/wide.md": page,
    "source/empty.md": "",
  });

  await peer.write("source/plain", "Edited", { format: "text", overwrite: true });
  await peer.delete("source/a/bom");
  expect(reasons((await run()).leftOut)).toEqual({
    "plain.md": containing("--replace"),
    "a/bom.MD": containing("deleted"),
  });
  expect(await run("--replace")).toMatchObject({ code: 1, created: 0, replaced: 1, equal: 2 });
});

test("[MOV22] plain text leaves rich text and other roots alone, and lists them", async () => {
  await transfer("import", folderWith({ "kinds/rich.md": "---\na: 1\n---\nRich" }));
  await peer.write("kinds/code", "Old", { format: "text", root: "monaco" });
  const before = await peer.show("kinds/rich");
  const folder = folderWith({ "kinds/rich.md": "New", "kinds/code.md": "New" });
  const run = (...words) => transfer("import", folder, ...AS_TEXT, "--replace", ...words);
  const rich = { "kinds/rich.md": containing("has rich text") };
  expect(reasons((await run()).leftOut)).toEqual({ ...rich, "kinds/code.md": containing("monaco") });
  expect(reasons((await run("--root", "monaco")).leftOut)).toEqual(rich);
  expect((await peer.show("kinds/rich")).fingerprint).toBe(before.fingerprint);

  const ops = [{ insert: "Bold", attributes: { bold: true } }, { insert: "\n" }];
  await peer.write("kinds/styled", { ops }, { format: "delta", root: "text" });
  const out = await exported("kinds/", ...AS_TEXT);
  expect(out.files).toEqual({});
  expect(reasons(out.ignored)).toEqual({ "kinds/rich": containing("rich text") });
  expect(reasons(out.leftOut)).toEqual({
    "kinds/code": containing("in monaco"),
    "kinds/styled": containing("--lossy"),
  });
  expect((await exported("kinds/", ...AS_TEXT, "--root", "monaco")).files).toEqual({ "kinds/code.md": "New" });
});

test("[MOV23] front matter does not make the default root ambiguous", async () => {
  const front = "---\nday: Monday\n---\n";
  await transfer("import", folderWith({ "front/page.md": `${front}On Monday` }));
  await peer.write("front/page", { find: "Monday", replace: "Friday" }, { format: "replace" });
  expect(await read("front/page")).toBe("On Friday\n");
  expect((await peer.authors("front/page")).root).toBe("default");
  expect((await say(["show", "front/page", ...AS_TEXT, "--data", data])).stdout).toContain("On Friday");
  expect((await peer.read("front/page", { format: "text" })).content).toBe(front);
  await peer.write("front/page", "Title", { format: "text", root: "title" });
  await expect(peer.write("front/page", { find: "On", replace: "By" }, { format: "replace" })).rejects.toThrow(
    "several roots",
  );
});

test("[MOV24] [MOV26] notes name their pages, and do not change the exit code", async () => {
  const folder = folderWith({ "noted/tip.md": "!!! tip\n    Body" });
  const imported = await say(["import", folder, "--format", "markdown", "--data", data]);
  expect(imported).toMatchObject({ code: 0, stdout: "1 created, 0 replaced, 0 equal\n" });
  expect(imported.stderr).toMatch(/note: noted\/tip\.md: .*\n {2}line 2: the indentation/);

  const node = (type, ...content) => ({ type, content });
  const lines = ["a", "b"].map((text) => node("paragraph", { type: "text", text }));
  const table = node("table", node("tableRow", node("tableHeader", ...lines)));
  await peer.write("noted/table", node("doc", table), { format: "prosemirror", check: false });
  const named = { code: 0, notes: [{ name: "noted/table" }] };
  expect(await exported("noted/")).toMatchObject({ ...named, files: { "noted/table.md": containing("yarrow-node") } });
  const flat = await exported("noted/", "--flatten-tables");
  expect(flat).toMatchObject({ ...named, files: { "noted/table.md": "| a<br>b |\n| --- |\n" } });
});

test("[MOV18] mistakes are explained, and change nothing", async () => {
  const folder = folderWith({ "page.md": "Page" });
  const cases = [
    [["import", folder], "pass --format markdown"],
    [["import", folder, "--lossy"], "need --format markdown"],
    [["import", join(folder, "page.md"), "--format", "markdown"], "needs a folder"],
    [["import", folderWith({ "a.txt": "" }), "--format", "markdown"], "no Markdown files"],
    [["export", folder, "--format", "markdown", "--force"], "already exists"],
    [["export", "-", "--format", "markdown"], "writes a folder"],
    [["export", newPath(), "--format", "markdown", "--full"], "--full cannot be used"],
    [["export", "-", ...AS_TEXT], "writes a folder"],
    [["export", newPath(), ...AS_TEXT, "--flatten-tables"], "needs --format markdown"],
    [["export", newPath(), "--lossy"], "need --format markdown"],
  ];
  for (const [words, message] of cases) {
    const { code, stderr } = await say([...words, "--data", data]);
    expect([code === 0, stderr]).toEqual([false, containing(message)]);
  }
  expect([namesIn("page"), filesIn(folder)]).toEqual([[], { "page.md": "Page" }]);
});

test("[MOV18] each file goes to its space, and a file outside all spaces is listed", LONG, async () => {
  const hosted = newPath();
  await using host = await createPeer({ data: hosted, spaces: { rome: {}, oslo: {} } });
  const pages = { "oslo/a.md": "Oslo\n", "rome/b/c.md": "---\na: 1\n---\nRome\n" };
  const folder = folderWith({ ...pages, "README.md": "Top ".repeat(500_000), "paris/a.md": "Paris" });
  const run = (command, place, ...words) => transfer(command, place, "--data", hosted, ...words);

  const one = await run("import", folder, "--space", "rome");
  expect([one.code, one.created, one.leftOut.length]).toEqual([1, 1, 3]);
  const all = await run("import", folder);
  expect(all).toMatchObject({ code: 1, created: 1, equal: 1 });
  expect(Object.keys(reasons(all.leftOut)).sort()).toEqual(["README.md", "paris/a.md"]);
  expect((await host.space("oslo").read("oslo/a", MARKDOWN)).content).toBe("Oslo\n");

  const [whole, part] = [newPath(), newPath()];
  expect([(await run("export", whole)).code, filesIn(whole)]).toEqual([0, pages]);
  expect([(await run("export", part, "--space", "oslo")).code, filesIn(part)]).toEqual([0, { "oslo/a.md": "Oslo\n" }]);
});
