import { mkdirSync, mkdtempDisposableSync, realpathSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { judgeBrowserLevel } from "../tidy/browser-level.ts";

const NEWER = "(key: string) => new Map<string, number>().getOrInsert(key, 1)";
const USING = "() => {\n  using nothing = null;\n  return nothing;\n}";
const TREE = {
  "packages/client/src/index.ts": 'export { forClient, releasing } from "@yarrow/replica";',
  "apps/console/src/main.ts": 'export { forConsole } from "@yarrow/replica";',
  "packages/replica/package.json": JSON.stringify({
    name: "@yarrow/replica",
    type: "module",
    sideEffects: false,
    exports: { ".": { "yarrow-src": "./src/index.ts" } },
  }),
  "packages/replica/src/index.ts": ["for-client", "for-console", "for-peer", "releasing"]
    .map((name) => `export * from "./${name}.ts";`)
    .join("\n"),
  "packages/replica/src/for-client.ts": [
    'import type { Count } from "./for-peer.ts";',
    'import { indirect } from "./indirect.ts";',
    'export const forClient = (): Count => indirect("a");',
  ].join("\n"),
  "packages/replica/src/indirect.ts": `export const indirect = ${NEWER};`,
  "packages/replica/src/for-console.ts": "export const forConsole = (bytes: Uint8Array) => bytes.toHex();",
  "packages/replica/src/releasing.ts": `export const releasing = ${USING};`,
  "packages/replica/src/for-peer.ts": [
    "export type Count = number;",
    `export const forPeer = ${NEWER};`,
    `export const releasingInPeer = ${USING};`,
  ].join("\n"),
};

test("newer built-ins and `using` are refused in the files that reach a browser, and in no others", async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), "yarrow-tidy-"));
  const root = realpathSync(folder.path);
  for (const [path, text] of Object.entries(TREE)) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text);
  }
  mkdirSync(join(root, "node_modules/@yarrow"), { recursive: true });
  symlinkSync(join(root, "packages/replica"), join(root, "node_modules/@yarrow/replica"));

  const { violations } = await judgeBrowserLevel(root);
  expect(violations.map(({ where, message }) => `${where} ${message}`)).toEqual([
    expect.stringContaining("packages/replica/src/for-console.ts:1 Property 'toHex' does not exist"),
    expect.stringContaining("packages/replica/src/indirect.ts:1 Property 'getOrInsert' does not exist"),
    expect.stringContaining("packages/replica/src/releasing.ts:2 Safari and React Native lack `using`"),
  ]);
});
