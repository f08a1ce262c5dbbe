/**
 * Finds the evidence that tells a template from a document's own state, among the states that the `load` hook returns. Both share writers with
 * the document, but merging an edited template would rewrite every document that was made from it.
 *
 * A state may be a template if it has nothing that was written to this document, and another document began from it too. The
 * evidence is in the documents, so it is the same at every peer, whenever they were loaded.
 */
import { listVisible, loadedWritersTest, originsOf, showCommonHistory, withoutContainers } from "@yarrow/replica";
import type { DocumentRow, Store } from "@yarrow/replica";
import { fenceOf } from "../../companions/records.ts";
import { readAlive, unlessDamaged } from "../../documents/reader.ts";
import { LineageReader } from "./destinations.ts";

/** The documents to compare with: these names, and up to `limit` from the nearest folders. */
export interface Search {
  readonly latest: readonly string[];
  readonly limit: number;
  /** The most documents to return. */
  readonly count: number;
}

/** The search ends when it has found this many. */
const ALIKE_MAX = 32;

/**
 * The other documents that began from a state, those with the fewest writers first. Empty if it is this document's own.
 * `writers` are the client ids of the state.
 */
export function findAlike(store: Store, name: string, writers: readonly number[], search: Search): string[] {
  const candidates = withoutContainers(writers);
  const row = store.readDocument(name)!;
  const clocks = clocksOf(store, row);
  const common = candidates.filter((client) => clocks.has(client));
  const reader = new LineageReader(store);
  const sources = reader.sourcesOf([row]);
  const origins = originsOf(fenceOf(row), row.incarnation);
  const sourceNames = new Set(sources.map((source) => source.name));
  const loads = [...sourceNames].flatMap((source) => loadedWritersTest(reader.stateOf(source).fence, origins) ?? []);
  const isAsLoaded = loads.some((wereLoaded) => wereLoaded(common));
  if (loads.length > 0 && !isAsLoaded) return [];
  // A seed that was not loaded has been written to this document, although others may have an equal one.
  if (!isAsLoaded && origins.length > 0 && !showCommonHistory(common)) return [];

  const ownNames = new Set([...sourceNames, ...reader.targetsOf(sources.at(-1)!).map((target) => target.name)]);
  const found: { readonly other: string; readonly size: number }[] = [];
  for (const other of new Set([...search.latest, ...neighboursOf(store, name, search.limit)])) {
    const document = ownNames.has(other) ? undefined : store.readDocument(other);
    if (document === undefined) continue;
    // The fence has the writers of a document that has been deleted or renamed since.
    const [fence, theirs] = [fenceOf(document), clocksOf(store, document)];
    const has = (client: number): boolean => theirs.has(client) || fence.has(client);
    // The other document may have been loaded before the template had all these writers.
    const isAlike =
      common.every(has) || (isAsLoaded && loadedWritersTest(fence, originsOf(fence, 1))?.(candidates.filter(has)));
    if (isAlike === true && found.push({ other, size: theirs.size + fence.size }) === ALIKE_MAX) break;
  }
  found.sort((left, right) => left.size - right.size);
  return found.slice(0, search.count).map(({ other }) => other);
}

function clocksOf(store: Store, row: DocumentRow): ReadonlyMap<number, number> {
  return unlessDamaged(() => readAlive(store, row)?.clocks) ?? new Map();
}

function neighboursOf(store: Store, name: string, limit: number): Set<string> {
  const [names, folders] = [new Set<string>(), name.split("/")];
  while (folders.pop() !== undefined && names.size < limit) {
    const prefix = folders.map((folder) => `${folder}/`).join("");
    for (const row of listVisible(store, { prefix, limit, include: "all" })) names.add(row.name);
  }
  return names;
}
