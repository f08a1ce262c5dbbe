import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, onTestFinished, test } from "vitest";
import { LISTED_PATHS, affectedTests, usedByAllTests } from "../changed/affected-tests.ts";
import { changedFiles } from "../changed/changed-files.ts";
import { readWorkspace } from "../tidy/workspace.ts";
import { LONG } from "@yarrow/testing/rounds";

const TREE = {
  "packages/protocol/package.json": JSON.stringify({
    name: "@yarrow/protocol",
    exports: { ".": { "yarrow-src": "./src/index.ts" } },
  }),
  "packages/protocol/src/index.ts": 'export * from "./codec.ts";',
  "packages/protocol/src/codec.ts": "",
  "packages/protocol/test/codec.test.ts": 'import "../src/codec.ts"; import "./deleted.ts";',
  "packages/core/src/peer.ts": 'import "@yarrow/protocol"; import "./base/threads/thread-files.ts";',
  "packages/core/src/base/threads/thread-files.ts": "export const here = import.meta.url;",
  "packages/core/src/threads/work-thread.ts": 'import "../job.ts";',
  "packages/core/src/job.ts": "",
  "packages/core/test/peer.test.ts": 'await import("../src/peer.ts");',
  "apps/peer/src/main.ts": "",
  "apps/peer/test/command.ts": 'import "node:child_process";',
  "apps/peer/test/bundle.test.ts": 'import "./command.ts";',
  "apps/peer/test/guide.test.ts": 'new URL("../../../README.md", import.meta.url);',
};

test.for([
  { changed: [], tests: "" },
  { changed: ["packages/core/test/peer.test.ts"], tests: "peer" },
  { changed: ["README.md"], tests: "guide" },
  { changed: ["apps/peer/src/main.ts"], tests: "bundle guide" },
  { changed: ["packages/core/src/job.ts"], tests: "bundle guide peer" },
  { changed: ["packages/protocol/test/deleted.ts"], tests: "bundle codec guide" },
  { changed: ["packages/protocol/src/codec.ts"], tests: "bundle codec guide peer" },
  { changed: ["pnpm-lock.yaml"], tests: "bundle codec guide peer" },
  { changed: ["scripts/test/shared-process.ts"], tests: "bundle codec guide peer" },
])("a change of $changed selects the tests $tests", ({ changed, tests }) => {
  const selected = affectedTests(readWorkspace(write(TREE)), changed).map((path) => basename(path, ".test.ts"));
  expect(selected.toSorted().join(" ")).toBe(tests);
});

test("a change of a helper selects the tests of other packages that import it", () => {
  const tree = { ...TREE, "packages/core/test/user.test.ts": 'import "@yarrow/protocol/test/samples.ts";' };
  const selected = affectedTests(readWorkspace(write(tree)), ["packages/protocol/test/samples.ts"]);
  expect(selected).toContain("packages/core/test/user.test.ts");
});

test("the selection names the files for which it takes every test", () => {
  expect(usedByAllTests(["README.md", "pnpm-lock.yaml", "packages/core/src/job.ts"])).toEqual(["pnpm-lock.yaml"]);
});

test("every path that the selection lists exists", () => {
  expect(LISTED_PATHS.filter((path) => !existsSync(new URL(`../../${path}`, import.meta.url)))).toEqual([]);
});

test("the selection knows each module of the library that locates files by itself", LONG, () => {
  const { files } = readWorkspace(fileURLToPath(new URL("../..", import.meta.url)));
  const loaders = [...files].filter(
    ([path, text]) =>
      /^packages\/(?!browsers|simulator|testing)\w+\/src\/.*\.ts$/.test(path) && /import\.meta/.test(text),
  );
  expect(loaders.length).toBeGreaterThan(0);
  for (const [path] of loaders) expect(files.get("scripts/changed/affected-tests.ts")).toContain(`"${path}"`);
});

test("the changes are those of the branch and of the working tree", () => {
  const root = write({ ".gitignore": "ignored", edited: "1", old: "2", same: "3" });
  const identity = ["-c", "user.name=Yarrow", "-c", "user.email=yarrow@localhost", "-c", "commit.gpgsign=false"];
  const git = (...args: string[]) => execFileSync("git", [...identity, ...args], { cwd: root, stdio: "pipe" });
  git("init", "--initial-branch=main");
  git("add", ".");
  git("commit", "--message=first");
  git("branch", "topic");
  git("rm", "same");
  git("commit", "--message=only on main");
  git("switch", "topic");
  git("mv", "old", "new");
  git("commit", "--message=rename");
  for (const path of ["edited", "ignored", "untracked ü"]) writeFileSync(join(root, path), "changed");
  expect(changedFiles(root, "main")).toEqual(["edited", "new", "old", "untracked ü"]);
  expect(changedFiles(root, "HEAD")).toEqual(["edited", "untracked ü"]);
  expect(() => changedFiles(root, "missing")).toThrow("missing");
});

function write(tree: Record<string, string>): string {
  const root = mkdtempSync(join(tmpdir(), "yarrow-changed-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  for (const [path, text] of Object.entries(tree)) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text);
  }
  return root;
}
