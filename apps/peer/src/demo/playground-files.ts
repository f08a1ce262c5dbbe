/** Static file serving for the built playground page. */
import { existsSync, statSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { extname, join, sep } from "node:path";
import { PLAYGROUND_FOLDER } from "../runtime-paths.ts";

const MEDIA_TYPES = new Map([
  [".html", "text/html; charset=utf-8"],
  [".js", "text/javascript; charset=utf-8"],
  [".css", "text/css; charset=utf-8"],
  [".json", "application/json"],
  [".map", "application/json"],
  [".svg", "image/svg+xml"],
  [".png", "image/png"],
  [".ico", "image/x-icon"],
  [".woff2", "font/woff2"],
]);

/**
 * Returns the folder of the built page, or undefined if it was not built. It is next to this package, both in the
 * workspace and when installed.
 */
export function findPlayground(): string | undefined {
  return existsSync(join(PLAYGROUND_FOLDER, "index.html")) ? PLAYGROUND_FOLDER : undefined;
}

export interface StaticFile {
  readonly body: Buffer;
  readonly mediaType: string;
  /** Files under `assets/` have a content hash in their name, so they never change. */
  readonly immutable: boolean;
}

/** Returns the file for a decoded URL path, or undefined if it does not exist or the path leaves the folder. */
export async function readStaticFile(root: string, path: string): Promise<StaticFile | undefined> {
  if (path.includes("\0")) return undefined;
  const file = join(root, path.endsWith("/") ? `${path}index.html` : path);
  if (!file.startsWith(root + sep) || !existsSync(file) || !statSync(file).isFile()) return undefined;
  return {
    body: await readFile(file),
    mediaType: MEDIA_TYPES.get(extname(file)) ?? "application/octet-stream",
    immutable: path.startsWith("/assets/"),
  };
}
