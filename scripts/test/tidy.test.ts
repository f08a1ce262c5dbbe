import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { describe, expect, onTestFinished, test } from "vitest";
import { llmsText } from "../docs/llms.ts";
import { drawLayers } from "../tidy/layers.ts";
import { listedPaths } from "../tidy/listed-paths.ts";
import { judge } from "../tidy/rules.ts";
import { readWorkspace } from "../tidy/workspace.ts";
import type { Workspace } from "../tidy/workspace.ts";

type Tree = Readonly<Record<string, string>>;

/** The smallest workspace that keeps every rule. Each test below breaks it in one place. */
const TIDY: Tree = {
  "package.json": manifest({ lib0: "1.0.0", ws: "8.0.0", yjs: "13.0.0" }),
  "pnpm-workspace.yaml": "catalog:\n  yjs: 13.0.0\n",
  "docs/internals/SPEC.md": "- **GOS1** A duplicate is dropped.\n",
  "docs/reference/errors.md": "### YARROW_TIMEOUT\n",
  ...pack("packages/protocol", { lib0: "1.0.0" }),
  "packages/protocol/src/index.ts": 'export { YarrowError } from "./error.ts";\nexport type * from "./message.ts";\n',
  "packages/protocol/src/error.ts": 'export type YarrowErrorCode = "YARROW_TIMEOUT";\nexport class YarrowError {}\n',
  "packages/protocol/src/message.ts": "export interface Message { readonly at: number }\n",
  "packages/protocol/test/error.test.ts": 'test("[GOS1] a duplicate is dropped", () => "YARROW_TIMEOUT");\n',
  ...pack("packages/replica", { "@yarrow/protocol": "workspace:*", yjs: "catalog:" }),
  "packages/replica/src/index.ts": 'export { step } from "./step.ts";\n',
  "packages/replica/src/step.ts": 'import * as Y from "yjs";\nexport const step = (now: number) => [Y, now];\n',
  ...pack("packages/core", { "@yarrow/replica": "workspace:*", ws: "8.0.0" }),
  "packages/core/src/index.ts": 'export { work } from "./pool.ts";\nexport { VERSION } from "./version.ts";\n',
  "packages/core/src/pool.ts": 'export const work = new Worker(new URL("./worker.ts", import.meta.url));\n',
  "packages/core/src/worker.ts": "await Promise.resolve(Date.now());\n",
  "packages/core/src/base/version.ts": 'export const VERSION = "1.2.3";\n',
  ...pack("packages/simulator", { "@yarrow/replica": "workspace:*" }),
  "packages/simulator/src/index.ts": 'import "@yarrow/replica";\n',
  "packages/simulator/src/main.ts": 'import "./index-of-runs.ts";\n',
  "packages/simulator/src/index-of-runs.ts": "export {};\n",
  ...pack("apps/peer", { "@yarrow/core": "workspace:*" }, { bin: { yarrow: "bin/yarrow.js" } }),
  "apps/peer/bin/yarrow.js": 'import("../dist/main.js");\n',
  "apps/peer/src/main.ts": 'import "@yarrow/core";\nimport "./version.ts";\n',
  "apps/peer/src/version.ts": 'export const VERSION = "1.2.3";\n',
  ...pack("apps/playground", {}),
  "apps/playground/index.html": '<script type="module" src="/src/page.ts"></script>\n',
  "apps/playground/src/page.ts": "export {};\n",
};

test("a tidy workspace keeps every rule", () => {
  // The listed paths are those of this repository.
  const outcomes = judge(plant({})).filter(({ name }) => name !== "listed paths");
  expect(outcomes.flatMap(({ violations }) => violations)).toEqual([]);
});

test("the layers are drawn from the manifests", () => {
  expect(drawLayers(plant({})).replaceAll(/ +/g, " ").split("\n")).toEqual([
    " pure protocol lib0",
    " pure replica → protocol yjs",
    " core → replica ws",
    " simulator → replica",
    " peer → core",
    " playground",
  ]);
});

describe("layers", () => {
  test("a dependency that climbs is refused", () => {
    expectBroken("layers", { ...pack("packages/protocol", { "@yarrow/core": "workspace:*" }) }, [
      "packages/protocol/package.json protocol may not import core: imports run one way",
    ]);
  });

  test("an import that climbs is refused, whether static, dynamic, re-exported or of a type", () => {
    const source = [
      'import { a } from "@yarrow/core";',
      'import type { B } from "@yarrow/core";',
      'export { c } from "@yarrow/core/inside";',
      'const d = import("@yarrow/core");',
    ].join("\n");
    const message = "replica may not import core: imports run one way";
    expectBroken("layers", { "packages/replica/src/step.ts": source }, [
      `packages/replica/src/step.ts:1 ${message}`,
      `packages/replica/src/step.ts:2 ${message}`,
      `packages/replica/src/step.ts:3 ${message}`,
      `packages/replica/src/step.ts:4 ${message}`,
    ]);
  });

  test("the playground imports no Yarrow package", () => {
    expectBroken("layers", { "apps/playground/src/page.ts": 'import "@yarrow/protocol";' }, [
      "apps/playground/src/page.ts:1 playground may not import protocol: imports run one way",
    ]);
  });

  test("a pure layer imports only its own libraries, and nothing of Node", () => {
    const source = 'import fs from "node:fs";\nimport ws from "ws";\nimport encoding from "lib0/encoding";';
    expectBroken("layers", { "packages/protocol/src/message.ts": source }, [
      "packages/protocol/src/message.ts:1 protocol is pure and may not import node:fs",
      "packages/protocol/src/message.ts:2 protocol is pure and may not import ws",
    ]);
  });

  test("a relative path does not leave its package", () => {
    expectBroken(
      "layers",
      { "packages/core/src/pool.ts": 'import "../../replica/src/step.ts"; import "./worker.ts";' },
      ["packages/core/src/pool.ts:1 ../../replica/src/step.ts leaves the package"],
    );
  });

  test("a test may take a suite from a lower package and a tool from scripts, but nothing from above", () => {
    const suites = 'import "@yarrow/replica/test/suite.ts";\nimport "@yarrow/browsers/chromium";';
    expect(broken("layers", { "packages/core/test/store.test.ts": suites })).toEqual([]);
    expectBroken("layers", { "packages/replica/test/a.test.ts": 'import "@yarrow/core/test/suite.ts";' }, [
      "packages/replica/test/a.test.ts:1 replica may not import core: imports run one way",
    ]);
  });

  test.each(["../../replica/test/suite.ts", "../../../scripts/tool.ts"])("a test does not import %s", (path) => {
    expectBroken("layers", { "packages/core/test/a.test.ts": `import "${path}";` }, [
      `packages/core/test/a.test.ts:1 ${path} leaves the package`,
    ]);
  });

  test("sources import neither a private export nor a helper of tests", () => {
    const source = 'import "@yarrow/replica/src/step.ts";\nimport "@yarrow/testing/rounds";';
    expectBroken("layers", { "packages/core/src/pool.ts": source }, [
      "packages/core/src/pool.ts:1 @yarrow/replica/src/step.ts is private: only tests may import it",
      "packages/core/src/pool.ts:2 core may not import testing: imports run one way",
    ]);
  });

  test("a package that the table does not know is refused", () => {
    expectBroken("layers", { ...pack("packages/extra", {}), "packages/extra/src/index.ts": "export {};" }, [
      "packages/extra/package.json extra is not in the table of layers",
    ]);
  });
});

describe("entry files", () => {
  const core = "packages/core/src";

  test("a feature's other files are private, also their types", () => {
    const tree = {
      [`${core}/peer/features.ts`]: 'import "../features/files/index.ts";\nimport "../features/files/upload.ts";',
      [`${core}/archive/archiver.ts`]: 'import type { Report } from "../backup/progress.ts";',
      [`${core}/features/moves/move.ts`]: 'export * from "../files/inner/index.ts";',
    };
    expectBroken("entry files", tree, [
      `${core}/peer/features.ts:2 features/files/upload.ts is private: use features/files/index.ts`,
      `${core}/archive/archiver.ts:1 backup/progress.ts is private: use backup/index.ts`,
      `${core}/features/moves/move.ts:1 features/files/inner/index.ts is private: use features/files/index.ts`,
    ]);
  });

  test("routes, threads, limits, code on demand and the feature itself are allowed", () => {
    const entries = ["routes", "thread", "limits", "file-limits"].map(
      (name) => `import "../features/files/${name}.ts";`,
    );
    const tree = {
      [`${core}/http/files.ts`]: [...entries, 'await import("../features/files/upload.ts");'].join("\n"),
      [`${core}/features/files/inner/part.ts`]: 'import "../upload.ts";',
    };
    expectBroken("entry files", tree, []);
  });

  test("an exception holds until nothing needs it", () => {
    const excepted = { [`${core}/backup/assert-new.ts`]: "export {};" };
    expectBroken("entry files", { ...excepted, [`${core}/http/client.ts`]: 'import "../backup/assert-new.ts";' }, []);
    expectBroken("entry files", excepted, [
      `${core}/backup/assert-new.ts needs no exception: remove it from scripts/tidy/entry-files.ts`,
    ]);
  });
});

describe("folders", () => {
  test("the folders of core import downwards only, types included", () => {
    const tree = {
      "packages/core/src/http/route.ts": 'import "../store/table.ts";',
      "packages/core/src/store/table.ts": 'import type { Route } from "../http/route.ts";\nimport "../pool.ts";',
      "packages/core/src/misc/thing.ts": 'import "../store/table.ts";',
    };
    expect(broken("folders", tree).toSorted()).toEqual([
      "packages/core/src/misc/thing.ts:1 misc/ is not in the table of layers",
      "packages/core/src/store/table.ts:1 store/ may not import http/route.ts: imports go down only",
      "packages/core/src/store/table.ts:2 store/ may not import pool.ts: imports go down only",
    ]);
  });

  test("the folders of the replica's document import downwards only", () => {
    const path = "packages/replica/src/document/updates/merge.ts";
    const source = 'import "../encoding/ranges.ts";\nimport "../../store.ts";\nimport "../values/load-doc.ts";';
    expectBroken("folders", { [path]: source }, [
      `${path}:3 updates/ may not import values/load-doc.ts: imports go down only`,
    ]);
  });

  test("companions may import the reader, but nothing else of its folder", () => {
    const source = 'import "../documents/reader.ts";\nimport "../documents/writer.ts";';
    expectBroken("folders", { "packages/core/src/companions/names.ts": source }, [
      "packages/core/src/companions/names.ts:2 companions/ may not import documents/writer.ts: imports go down only",
    ]);
  });

  test("the folders of the replica import downwards only, apart from the files that all share", () => {
    const path = "packages/replica/src/document/updates/merge.ts";
    const tree = {
      [path]: 'import "../../effect.ts";\nimport type { Link } from "../../links/link.ts";\nimport "../../replica.ts";',
      "packages/replica/src/effect.ts": 'import type { Entry } from "./catalog/entry.ts";',
      "packages/replica/src/gossip/gossip.ts": 'import "../links/link.ts";\nimport "../misc/thing.ts";',
    };
    expectBroken("folders", tree, [
      `${path}:2 document/ may not import links/link.ts: imports go down only`,
      `${path}:3 document/ may not import replica.ts: imports go down only`,
      "packages/replica/src/gossip/gossip.ts:2 misc/ is not in the table of layers",
    ]);
  });

  test("an exception covers one pair of files", () => {
    const tree = {
      "packages/replica/src/links/link.ts": 'import "../lag/link-lag.ts";\nimport "../lag/lag.ts";',
      "packages/replica/src/links/lane.ts": 'import "../lag/link-lag.ts";',
    };
    expectBroken("folders", tree, [
      "packages/replica/src/links/link.ts:2 links/ may not import lag/lag.ts: imports go down only",
      "packages/replica/src/links/lane.ts:1 links/ may not import lag/link-lag.ts: imports go down only",
    ]);
  });

  test("an exception that is no longer needed must go", () => {
    expectBroken("folders", { "packages/replica/src/links/link.ts": 'import "./lane.ts";' }, [
      "packages/replica/src/links/link.ts needs no exception for lag/link-lag.ts: remove it from scripts/tidy/folders.ts",
    ]);
  });
});

describe("owners", () => {
  test.each([
    ["SingleEdit.write(host, edit);", "SingleEdit"],
    ["new LiveDocument(host, name);", "new LiveDocument"],
    ["new OwnWritesTable();", "OwnWritesTable"],
    ['ask({ type: "import" });', 'type: "import"'],
    ['submit({ type: "edit" });', 'type: "edit"'],
  ])("a feature writes only through the writer, and not with %s", (code, use) => {
    expectBroken("owners", { "packages/core/src/features/versions/save.ts": `\n${code}` }, [
      `packages/core/src/features/versions/save.ts:2 ${use} bypasses the writer: use documents/writer.ts`,
    ]);
  });

  test.each([
    ["replica.read(name, now);", "replica.read"],
    ['import { loadDoc, readStored } from "@yarrow/replica";', "readStored"],
    ['import { readRows } from "@yarrow/replica";', "readRows"],
    ['import { isLost } from "@yarrow/replica";', "isLost"],
    ["new Inspector(store, clusterId).document(name);", "new Inspector"],
    ['store.readSnapshot(id, incarnation, "head");', "store.readSnapshot"],
    ["store.readLog(id, incarnation, 0, 16);", "store.readLog"],
    ['database.prepare("SELECT segments FROM update_log");', "FROM update_log"],
  ])("a feature reads only through the reader, and not with %s", (code, use) => {
    const tree = {
      "packages/core/src/features/versions/save.ts": `\n${code}\nstore.readLog(id, incarnation, after, 1);`,
      "packages/core/src/store/table.ts": code,
    };
    expectBroken("owners", tree, [
      `packages/core/src/features/versions/save.ts:2 ${use} bypasses the reader: use documents/reader.ts`,
    ]);
  });

  test.each([
    ['indexedDB.open("name");', "indexedDB"],
    ["let store: IDBObjectStore;", "IDBObjectStore"],
    ['import "lib0/indexeddb";', "indexeddb"],
  ])("only the client's storage uses IndexedDB, as in %s", (code, use) => {
    const tree = {
      "packages/client/package.json": '{ "name": "@yarrow/client" }',
      "packages/client/src/storage/back-end.ts": code,
      "packages/client/src/files/store.ts": `// As indexedDB does.\n${code}`,
    };
    expectBroken("owners", tree, [
      `packages/client/src/files/store.ts:2 ${use} bypasses the owner of storage: use client.storage`,
    ]);
  });
});

describe("listed paths", () => {
  const repository = readWorkspace(fileURLToPath(new URL("../..", import.meta.url)));

  test.each([
    ["entry-files.ts", "packages/core/src/backup/restore-target.ts"],
    ["folders.ts", "packages/replica/src/gossip/"],
    ["folders.ts", "packages/replica/src/links/role-faults.ts"],
    ["folders.ts", "packages/replica/src/roles.ts"],
    ["owners.ts", "packages/core/src/documents/own-clients.ts"],
    ["layers.ts", "apps/peer/deploy/test/"],
    ["layers.ts", "apps/acceptance/manual/", "@yarrow/acceptance/manual/"],
    ["layers.ts", "apps/site/", "@yarrow/site/"],
    ["browser-level.ts", "apps/console/src/"],
    ["words.ts", "scripts/test/tidy.test.ts"],
    ["workspace.ts", ".ci/"],
  ])("%s may not list %s once that has gone", (file, gone, listed = gone) => {
    const { packages, manifest } = repository;
    const files = new Map(repository.files.entries().filter(([path]) => !path.startsWith(gone)));
    expect(listedPaths({ packages, manifest, files, modules: new Map() })).toEqual([
      { rule: "listed paths", where: `scripts/tidy/${file}`, message: `lists ${listed}, which does not exist` },
    ]);
  });
});

describe("one package", () => {
  test("what users install names the dependencies of all that is in it, at the same versions, and no other", () => {
    expectBroken("one package", { "package.json": manifest({ lib0: "1.0.0", yjs: "12.0.0", zod: "4.0.0" }) }, [
      'package.json needs the dependency "ws": "8.0.0"',
      'package.json needs the dependency "yjs": "13.0.0"',
      "package.json has the unused dependency zod",
    ]);
  });

  test("the modules that tell the version tell that of the package", () => {
    expectBroken("one package", { "package.json": manifest({ lib0: "1.0.0", ws: "8.0.0", yjs: "13.0.0" }, "1.3.0") }, [
      "packages/core/src/base/version.ts must declare version 1.3.0",
      "apps/peer/src/version.ts must declare version 1.3.0",
    ]);
  });

  test("a source file does not import its own package by name", () => {
    expectBroken("layers", { "packages/replica/src/step.ts": 'import { b } from "@yarrow/replica";' }, [
      "packages/replica/src/step.ts:1 replica may not import replica: imports run one way",
    ]);
  });
});

describe("links", () => {
  test("a link leads to a heading as it is written there", () => {
    const page = [
      "# A page\n\n## The `--data` folder, twice\n\n## Twice\n\n## Twice",
      "[own](#the---data-folder-twice) [second](#twice-1) [other](guide.md#a-guide) [folder](../packages) [web](https://a.b/c)",
      "[none](guide.md#gone) [none](#twice-2)\n```sh\n[in code](#gone)\n```",
    ];
    expectBroken("links", { "docs/page.md": page.join("\n"), "docs/guide.md": "# A guide\n" }, [
      "docs/page.md guide.md#gone is a broken link",
      "docs/page.md #twice-2 is a broken link",
    ]);
  });

  test("a page that code names is there", () => {
    expectBroken("links", { "packages/core/src/worker.ts": "// See docs/gone.md and docs/internals/SPEC.md.\n" }, [
      "packages/core/src/worker.ts names docs/gone.md, which does not exist",
    ]);
  });
});

describe("the manual", () => {
  test("a packed page links only to packed files", () => {
    const files = ["llms.txt", "docs", "!docs/internals", "apps/examples/a.ts"];
    const advice = 'add that to "files" in package.json, or name it without a link';
    const tree = {
      "package.json": JSON.stringify({ files }),
      "README.md": "[page](docs/page.md#top) [own](#top) [web](https://a.b/c) [near](docs-old/page.md)",
      "llms.txt": "- [Contributing](CONTRIBUTING.md)",
      "docs/page.md": "[a](../apps/examples/a.ts) [b](../apps/examples/b.ts) [spec](internals/SPEC.md)",
      "CONTRIBUTING.md": "[spec](docs/internals/SPEC.md)",
    };
    expectBroken("packed manual", tree, [
      `README.md links to docs-old/page.md; ${advice}`,
      `llms.txt links to CONTRIBUTING.md; ${advice}`,
      `docs/page.md links to apps/examples/b.ts; ${advice}`,
      `docs/page.md links to docs/internals/SPEC.md; ${advice}`,
    ]);
  });

  test("llms.txt has the entries of the index, with paths from the root", () => {
    const index = [
      "# Guides\n\nSee [this](a.md).",
      "## Start\n\n- [Overview](../../README.md#limits)",
      "## Build\n\n### Editors\n\n- [Client](client.md): failover and\n  [tokens](../reference/client.md)",
      "## Notes\n\nNo entries.",
    ];
    const text = llmsText(plant({ "docs/guides/README.md": index.join("\n\n") }));
    expect(text.split("\n\n").slice(3)).toEqual([
      "## Start",
      "- [Overview](README.md#limits)",
      "## Build: Editors",
      "- [Client](docs/guides/client.md): failover and [tokens](docs/reference/client.md)\n",
    ]);
  });
});

describe("error codes", () => {
  test("each code is a heading of the reference, and each heading a code", () => {
    expectBroken("error codes", { "docs/reference/errors.md": "YARROW_TIMEOUT\n### YARROW_TIMEOUTS\n" }, [
      'docs/reference/errors.md has no heading "### YARROW_TIMEOUT"',
      "docs/reference/errors.md YARROW_TIMEOUTS is not an error code",
    ]);
  });

  test("each code occurs in a test, as a whole word", () => {
    const test = 'test("[GOS1] a duplicate is dropped", () => "YARROW_TIMEOUT_EXTERNAL");';
    expectBroken("error codes", { "packages/protocol/test/error.test.ts": test }, [
      "docs/reference/errors.md YARROW_TIMEOUT occurs in no test",
    ]);
  });

  test("an empty list of codes does not pass", () => {
    expectBroken("error codes", { "packages/protocol/src/error.ts": "export class YarrowError {}" }, [
      "packages/protocol/src/error.ts declares no error code",
    ]);
  });
});

describe("spec", () => {
  test("each rule is in the title of a test; elsewhere in a test does not count", () => {
    const elsewhere = 'test("a duplicate is dropped", () => ["[GOS1]", "YARROW_TIMEOUT"]); // [GOS1]';
    expectBroken("spec", { "packages/protocol/test/error.test.ts": elsewhere }, [
      "docs/internals/SPEC.md:1 no test has [GOS1] in its title",
    ]);
  });

  test("each id in a title is a rule, in every way a test can be written", () => {
    const titles = [
      'test("[GOS1] one", () => {});',
      'test.each([1])("[GOS2] two", () => {});',
      "describe(`[GOS3, GOS4] ${name}`, () => it.for([])('[GOS5] five', () => {}));",
    ];
    expectBroken("spec", { "packages/protocol/test/error.test.ts": titles.join("\n") }, [
      "packages/protocol/test/error.test.ts:2 [GOS2] is not a rule of the specification",
      "packages/protocol/test/error.test.ts:3 [GOS3] is not a rule of the specification",
      "packages/protocol/test/error.test.ts:3 [GOS4] is not a rule of the specification",
      "packages/protocol/test/error.test.ts:3 [GOS5] is not a rule of the specification",
    ]);
  });

  test("a rule stands once and is written one way", () => {
    const text = "- **GOS1** A duplicate is dropped.\n- **GOS1** Again.\nGOS2: A rule.\n**GOS-3** A rule.\n";
    expectBroken("spec", { "docs/internals/SPEC.md": text }, [
      "docs/internals/SPEC.md:2 GOS1 is already defined at docs/internals/SPEC.md:1",
      'docs/internals/SPEC.md:3 write the rule as "- **GOS2** …"',
      'docs/internals/SPEC.md:4 write the rule as "- **GOS3** …"',
    ]);
  });

  test("a rule has at most 80 words, including its indented lines", () => {
    const rule = `- **GOS1**${" word".repeat(40)}\n  -${" word".repeat(40)}\n`;
    expect(broken("spec", { "docs/internals/SPEC.md": `${rule}\n## Next section\n` })).toEqual([]);
    expectBroken("spec", { "docs/internals/SPEC.md": `${rule}  more\n` }, [
      "docs/internals/SPEC.md:1 GOS1 has 81 words; split it into rules of at most 80",
    ]);
  });

  test("a missing specification does not pass", () => {
    const { "docs/internals/SPEC.md": _spec, ...rest } = TIDY;
    expect(judgeOf("spec", plantWhole(rest))).toContain("docs/internals/SPEC.md is missing");
  });
});

describe("words", () => {
  test("unfinished work and paths of machines are found in code and documents", () => {
    const tree = { "docs/guide.md": "See /home/anna/notes.\n", "packages/core/src/worker.ts": "\n// TODO: later\n" };
    expectBroken("words", tree, [
      'docs/guide.md:1 "/home/a": machine-specific path',
      'packages/core/src/worker.ts:2 "TODO": unfinished work belongs in an issue, not in a comment',
    ]);
  });

  test("an address with such a path in it is no path of a machine", () => {
    expect(broken("words", { "docs/guide.md": "Open http://127.0.0.1/work/notes or data/root/a.\n" })).toEqual([]);
  });
});

test("the rules read this repository, and find its packages", () => {
  const workspace = readWorkspace(fileURLToPath(new URL("../..", import.meta.url)));
  const names = workspace.packages.map(({ name }) => name).toSorted();
  expect(names).toEqual([
    "acceptance",
    "bench",
    "browsers",
    "client",
    "console",
    "content",
    "core",
    "examples",
    "native",
    "notes",
    "peer",
    "playground",
    "protocol",
    "relay",
    "replica",
    "simulator",
    "site",
    "testing",
    "ui",
  ]);
});

function expectBroken(rule: string, changes: Tree, violations: string[]): void {
  expect(broken(rule, changes).toSorted()).toEqual(violations.toSorted());
}

function broken(rule: string, changes: Tree): string[] {
  return judgeOf(rule, plant(changes));
}

function judgeOf(rule: string, workspace: Workspace): string[] {
  const outcome = judge(workspace).find(({ name }) => name === rule);
  if (outcome === undefined) throw new Error(`no rule is called ${rule}`);
  return outcome.violations.map(({ where, message }) => `${where} ${message}`);
}

/** The tidy workspace with some files changed, written to a folder of its own and read back. */
function plant(changes: Tree): Workspace {
  return plantWhole({ ...TIDY, ...changes });
}

function plantWhole(tree: Tree): Workspace {
  const root = mkdtempSync(join(tmpdir(), "yarrow-tidy-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  for (const [path, text] of Object.entries(tree)) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text);
  }
  return readWorkspace(root);
}

/** Of the root: the package that users install. */
function manifest(dependencies: Tree, version = "1.2.3"): string {
  const scripts = { simulate: "node packages/simulator/dist/main.js" };
  return JSON.stringify({ name: "@yarrow/core", version, scripts, dependencies });
}

function pack(folder: string, dependencies: Tree, more: object = {}): Tree {
  const name = `@yarrow/${folder.split("/")[1]}`;
  const exported = folder.startsWith("packages/") ? { ".": { "yarrow-src": "./src/index.ts" } } : {};
  const manifest = { name, dependencies, exports: exported, ...more };
  return { [`${folder}/package.json`]: JSON.stringify(manifest) };
}
