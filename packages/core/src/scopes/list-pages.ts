/** The rules that keep a list from lacking documents without a sign of it. */
import { YarrowError } from "@yarrow/protocol";
import type { ListOptions } from "../api/documents.ts";
import type { Peer } from "../api/peer.ts";
import { DOCUMENTS_PAGE_MAX } from "../base/limits.ts";
import { isConsistencyToken, refuseTokenAsAfter } from "../base/text/consistency-token.ts";

interface Named {
  readonly name: string;
}

/** Refuses a consistency token as the cursor of a page. Errors: YARROW_CONFIG_INVALID. */
export function checkCursor(peer: Pick<Peer, "documents">, { prefix = "", after }: ListOptions): void {
  if (typeof after !== "string" || !isConsistencyToken(after)) return;
  // A user can give a document such a name, which must not stop the paging of everyone else.
  if (after.startsWith(prefix) && peer.documents({ prefix: after, limit: 1, deleted: true })[0]?.name === after) return;
  refuseTokenAsAfter(after);
}

/** Lists one page if the options have a `limit`, and otherwise all documents. Errors: YARROW_CONFIG_INVALID. */
export function listWhole<Row extends Named>(options: ListOptions, list: (page: ListOptions) => Row[]): Row[] {
  if (options.limit !== undefined) return list(pageOf(options, options.after, options.limit));
  const rows = list(pageOf(options, options.after, DOCUMENTS_PAGE_MAX));
  const last = rows[DOCUMENTS_PAGE_MAX - 1];
  if (last !== undefined && list(pageOf(options, last.name, 1)).length > 0) throw tooMany();
  return rows;
}

/** Like {@link listWhole}, for an asynchronous source. */
export async function listWholeAsync<Row extends Named>(
  options: ListOptions,
  list: (page: ListOptions) => Promise<Row[]>,
): Promise<Row[]> {
  if (options.limit !== undefined) return list(pageOf(options, options.after, options.limit));
  const rows = await list(pageOf(options, options.after, DOCUMENTS_PAGE_MAX));
  const last = rows[DOCUMENTS_PAGE_MAX - 1];
  if (last !== undefined && (await list(pageOf(options, last.name, 1))).length > 0) throw tooMany();
  return rows;
}

function pageOf({ prefix, deleted }: ListOptions, after: string | undefined, limit: number): ListOptions {
  return { prefix, deleted, after, limit };
}

function tooMany(): YarrowError {
  return new YarrowError(
    "YARROW_CONFIG_INVALID",
    `more than ${DOCUMENTS_PAGE_MAX} documents are too many for one list`,
    {
      hint: "List them in pages: pass limit, and the last name of each page as after.",
    },
  );
}
