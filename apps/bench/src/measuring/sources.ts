/** Identifies the state of the product. A commit cannot, because committing a result or a page changes it too. */
import { createHash } from "node:crypto";
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";

const PRODUCT = "{packages/{client,content,core,protocol,relay,replica},apps/peer}";
const SOURCES = [`${PRODUCT}/{src,bin}/**/*.{ts,js}`, `${PRODUCT}/*.config.ts`, "pnpm-lock.yaml"];

/** A digest of the product's sources and dependencies in a checkout, including changes that are not committed. */
export function digestSources(checkout: string): string {
  const digest = createHash("sha256");
  for (const path of globSync(SOURCES, { cwd: checkout }).sort())
    digest.update(`${path}\0`).update(readFileSync(join(checkout, path)));
  return digest.digest("hex").slice(0, 12);
}
