/** Searches the deleted documents of a folder. The query index lacks them, so their last content comes from the history. */
import { ApiError, ask } from "./api.ts";
import { fieldsOf } from "./document-content.ts";
import type { Content } from "./document-content.ts";
import type { Listed, ListPage } from "./folders.ts";
import type { NamedRecord } from "./listing.ts";
import { readableText } from "./rich-text.ts";
import { fold, isIn } from "./search-words.ts";
import type { Word } from "./search-words.ts";
import { keysAndValuesOf } from "./values.ts";

type Past = Content & { readonly changedAt: string | null };

const NAMES_PER_REQUEST = 2_000;
/** Only the latest deletions are searched by content, because each takes a request. */
const CONTENTS_MAX = 500;
const CONCURRENT_REQUESTS = 4;
const STEPS_BACK_MAX = 10;

/** The latest deletion comes first. */
export async function searchDeleted(
  folder: string,
  words: readonly Word[],
  signal: AbortSignal,
): Promise<{ readonly rows: NamedRecord[]; readonly notice: string | undefined }> {
  const deleted = words.length === 0 ? [] : await listDeleted(folder, signal);
  const rows: NamedRecord[] = [];
  for (let at = 0; at < deleted.length; at += CONCURRENT_REQUESTS) {
    const batch = deleted.slice(at, at + CONCURRENT_REQUESTS);
    const contents = at < CONTENTS_MAX ? await Promise.all(batch.map((one) => readLastContent(one, signal))) : [];
    for (const [index, { name }] of batch.entries()) {
      const content = contents[index];
      const lines = content === undefined ? [] : linesOf(content);
      const folded = fold([name, ...lines].join("\n"));
      if (!words.every((word) => isIn(folded, word))) continue;
      const text = lines.find((line) => isIn(fold(line), words.flat())) ?? "";
      rows.push({ name, text, value: (content && fieldsOf(content)) ?? {}, isDeleted: true });
    }
  }
  const limit = `Deletions before the latest ${CONTENTS_MAX} are found only by name.`;
  return { rows, notice: deleted.length > CONTENTS_MAX ? limit : undefined };
}

async function listDeleted(prefix: string, signal: AbortSignal): Promise<Listed[]> {
  const deleted: Listed[] = [];
  for (let after: string | null = ""; after !== null;) {
    const query = { prefix, after, deleted: true, limit: NAMES_PER_REQUEST };
    const page: ListPage = await ask("documents", { query, signal });
    deleted.push(...page.documents.filter(({ state }) => state === "deleted"));
    after = page.next;
  }
  return deleted.sort((one, other) => Date.parse(other.changedAt) - Date.parse(one.changedAt));
}

/** Undefined if the history no longer has it. */
async function readLastContent({ name, changedAt }: Listed, signal: AbortSignal): Promise<Content | undefined> {
  try {
    let before = changedAt;
    // The edits of a disconnected site can arrive after the deletion, and count as later changes.
    for (let step = 0; step < STEPS_BACK_MAX; step++) {
      const past = await ask<Past>("past/", { query: { name, at: Date.parse(before) - 1 }, signal });
      if (past.state !== "deleted" || past.changedAt === null) return past;
      before = past.changedAt;
    }
  } catch (error) {
    if (!(error instanceof ApiError && error.code === "YARROW_HISTORY_GONE")) throw error;
  }
  return undefined;
}

function linesOf({ roots }: Content): string[] {
  return Object.values(roots).flatMap(({ kind, value }) =>
    keysAndValuesOf(kind === "xml" && typeof value === "string" ? readableText(value) : value),
  );
}
