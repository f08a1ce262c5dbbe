/** Every command and settings file in the manual and in `--help` is accepted by the real parsers. */
import { globSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { PROBLEMS } from "@yarrow/protocol/src/problems.ts";
import { checkPage, COMMANDS } from "./manual.ts";
import { say } from "@yarrow/peer/test/helpers/say.ts";

const root = join(import.meta.dirname, "../../..");
const pages = globSync(["*.md", "docs/**/*.md", "{apps,apps/examples,packages}/*/README.md"], { cwd: root });
const folder = mkdtempSync(join(tmpdir(), "yarrow-manual-"));
afterAll(() => rmSync(folder, { recursive: true }));

const block = (language, body) => `\`\`\`${language}\n${body}\n\`\`\`\n`;

test.each(pages)("[OPS5] the commands and settings in %s are valid", async (page) => {
  expect((await checkPage(readFileSync(join(root, page), "utf8"), folder)).faults).toEqual([]);
});

test.each(["", ...COMMANDS])("[OPS5] the examples in yarrow %s --help are valid", async (name) => {
  const { stdout } = await say([name, "--help"].filter((word) => word !== ""));
  const file = /^ {2}# \S+\.yaml\n(?: {2}.*\n?)+/m.exec(stdout)?.[0].replaceAll(/^ {2}/gm, "") ?? "";
  const { faults, checked } = await checkPage(block("text", stdout) + block("yaml", file), folder);
  expect(faults).toEqual([]);
  expect(checked).toBeGreaterThan(0);
});

test.each([
  [block("sh", "yarrow serve --data ./a \\\n  --archive file:///a --archive-keep 1x > log 2>&1 &"), "not a duration"],
  [block("sh", "yarrow serve --archive-keep 1y"), "archive-keep needs archive"],
  [block("sh", "yarrow serv"), "unknown command"],
  [block("sh", "yarrow show"), "missing required argument"],
  [block("sh", 'key="$(yarrow auth show app.key --jsn)"'), "--jsn"],
  [block("sh", "docker exec a yarrow wait --timeout 5 | cat"), "has no unit"],
  [block("ini", "ExecStart=/usr/bin/yarrow serve --listen 4321"), "HOST:PORT"],
  [block("dockerfile", 'CMD ["yarrow", "serve", "--rol", "writer"]'), "--rol"],
  [block("dockerfile", "ENV YARROW_HISTORY=7"), "has no unit"],
  [block("text", "Examples:\n  yarrow link pause --all-of-them  # a note"), "--all-of-them"],
  [block("yaml", "data: /a\nhistroy: 7d"), "histroy"],
  [block("yaml", "issuers:\n  - isuer: a"), "isuer"],
  ["Run `yarrow show NAME\n--at someday`.", "someday"],
  ["Run `yarrow restore URL --data DIR --untill TIME`.", "--untill"],
  ["Set `--copies 1 --when-missing never`.", "must be one of"],
])("[OPS5] a mistake is found in %j", async (markdown, fault) => {
  expect((await checkPage(markdown, folder)).faults).toEqual([expect.stringContaining(fault)]);
});

test("the troubleshooting page explains every part that can report a problem", () => {
  const read = (file) => readFileSync(join(root, file), "utf8");
  const parts = Object.keys(PROBLEMS);
  const table = read("docs/guides/troubleshooting.md").split("| part |")[1];
  expect(parts).toContain("admin");
  expect(parts.filter((part) => !table.includes(`\n| \`${part}\` |`))).toEqual([]);
});
