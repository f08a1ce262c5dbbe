/**
 * Remembers the Markdown of each block between two stores of a document, in the worker thread. Writing and verifying the
 * blocks takes twice as long as decoding the document, and a few seconds of typing change only one or two.
 */
import { hash } from "node:crypto";
import { renderRoot } from "@yarrow/content/algorithms";
import type * as Y from "yjs";
import { taskCaches } from "../../base/caches/space-caches.ts";

/** A document that has not been stored for this long is no longer being edited. */
const LIFETIME_MS = 120_000;
/** The memory of an entry apart from its Markdown, in characters. */
const BLOCK_SIZE = 100;

/** By the digest of a block's content, so an entry cannot be outdated. */
type Blocks = Map<string, string>;

/** Gives the same result as `renderRoot`. */
export function renderMarkdownAgain(
  folder: string,
  name: string,
  doc: Y.Doc,
  root: string | undefined,
): ReturnType<typeof renderRoot> {
  const cache = taskCaches(folder).of<string, Blocks>("stored-markdown", { lifetimeMs: LIFETIME_MS });
  const place = JSON.stringify([name, root]);
  const earlier = cache.get(place);
  const blocks: Blocks = new Map();
  const rendered = renderRoot(doc, root, "markdown", (key, write) => {
    const digest = hash("sha256", key, "base64");
    const markdown = earlier?.get(digest) ?? write();
    if (markdown !== undefined) blocks.set(digest, markdown);
    return markdown;
  });
  cache.set(place, blocks, rendered.text.length + BLOCK_SIZE * blocks.size);
  return rendered;
}
