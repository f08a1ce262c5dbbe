import { gzipSync } from "node:zlib";
import { expect, it } from "vitest";
import { bundleClient, firstChunksOf } from "./bundle.ts";

it("[WEB12] the client adds at most 29 KiB gzipped to its dependencies, and imports nothing else", async () => {
  const code = await bundleClient([/^[^./\0]/]);
  const imports = new Set([...code.matchAll(/(?:from|import\()\s*["`]([\w:@/-]+)["`]/g)].map((match) => match[1]));
  expect(imports).toEqual(new Set(["lib0/decoding", "y-protocols/awareness", "y-websocket", "yjs"]));
  expect(gzipSync(code, { level: 9 }).length).toBeLessThanOrEqual(29 * 1024);
});

it("[WEB703] a page with an outbox starts with at most 1.2 times the code of one without", async () => {
  const sizeOf = async (page) => (await firstChunksOf(page)).reduce((sum, code) => sum + gzipSync(code).length, 0);
  const withoutOutbox = await sizeOf({ connect: "index.ts" });
  const withOutbox = await sizeOf({ connect: "index.ts", outbox: "outbox.ts" });
  expect(withOutbox / withoutOutbox).toBeLessThanOrEqual(1.2);
});
