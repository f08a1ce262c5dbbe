import { gzipSync } from "node:zlib";
import { expect, it } from "vitest";
import { bundleClient } from "./bundle.ts";

it("[WEB12] the client adds at most 25 KiB gzipped to its dependencies, and imports nothing else", async () => {
  const code = await bundleClient([/^[^./\0]/]);
  const imports = new Set([...code.matchAll(/(?:from|import\()\s*["`]([\w:@/-]+)["`]/g)].map((match) => match[1]));
  expect(imports).toEqual(new Set(["lib0/decoding", "y-protocols/awareness", "y-websocket", "yjs"]));
  expect(gzipSync(code, { level: 9 }).length).toBeLessThanOrEqual(25 * 1024);
});
