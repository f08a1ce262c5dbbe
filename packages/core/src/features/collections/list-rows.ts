/** Reads the rows of many documents, a page at a time and in the turns of a request. */
import { PULL_RECORDS } from "@yarrow/client/wire";
import { listVisible } from "@yarrow/replica";
import type { DocumentRow, DocumentsQuery } from "@yarrow/replica";
import type { Turns } from "../../documents/feed/turns.ts";
import type { CollectionParts } from "./parts.ts";

type Parts = Pick<CollectionParts, "store" | "synced">;

/** The rows with a prefix, in order of name. */
export async function* listRows(
  { store, synced }: Parts,
  query: Pick<DocumentsQuery, "prefix" | "after" | "include">,
  turns: Turns,
): AsyncGenerator<DocumentRow[]> {
  for (let { after } = query; ; await turns.pause()) {
    await synced();
    const rows = listVisible(store, { ...query, after, limit: PULL_RECORDS });
    yield rows;
    if (rows.length < PULL_RECORDS) return;
    after = rows.at(-1)!.name;
  }
}

/** The rows of those of the names that have one. */
export async function* readRows(
  { store, synced }: Parts,
  names: readonly string[],
  turns: Turns,
): AsyncGenerator<DocumentRow[]> {
  for (let at = 0; at < names.length; at += PULL_RECORDS) {
    if (at > 0) await turns.pause();
    await synced();
    yield names.slice(at, at + PULL_RECORDS).flatMap((name) => store.readDocument(name) ?? []);
  }
}
