/** Starts the wait for copies of a document's present state. A deletion has no subscriber that could wait for it. */
import type { Catalog } from "../catalog/catalog.ts";
import { Contribution, decodeContribution } from "../document/lattice/contribution.ts";
import type { AwaitDocument } from "../event.ts";
import type { Confirmations } from "./confirmations.ts";
import type { CopyRequests } from "./copies.ts";

interface AwaitDocumentParts {
  readonly catalog: Catalog;
  readonly confirmations: Confirmations;
  readonly copies: CopyRequests;
}

/** Call when nothing is staged. */
export function awaitDocument(parts: AwaitDocumentParts, event: AwaitDocument, now: number): void {
  const { request, name, copies, timeoutMs } = event;
  const { incarnation, alive, lattice } = parts.catalog.entry(name, now);
  const state = { name, incarnation, contribution: alive ? decodeContribution(lattice.encode()) : new Contribution() };
  if (incarnation === 0) parts.confirmations.awaitStates({ request, states: [], timeoutMs }, now);
  else if (copies === undefined) parts.confirmations.awaitStates({ request, states: [state], timeoutMs }, now);
  else parts.copies.start({ request, copies, timeoutMs }, state, now, () => {});
}
