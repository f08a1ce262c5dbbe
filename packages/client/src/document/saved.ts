/** `saved()` of a document: waits for acknowledgements, also those of its subdocuments, and then for copies. */
import type { ClientError, DocumentState, SavedOptions } from "../base/api.ts";
import { timeoutSignal } from "../base/signals.ts";
import { clientError, stateError } from "../base/store.ts";
import type { Store } from "../base/store.ts";
import { COPIES_TIMEOUT_MS } from "../wire/limits.ts";
import type { Acknowledgements } from "./acknowledgements.ts";
import type { HiddenContent } from "./hidden.ts";
import type { ProviderDriver } from "./provider-driver.ts";

/** What waiting needs of a document. */
interface Owner extends Store<DocumentState> {
  readonly hidden: HiddenContent;
  readonly acknowledgements: Acknowledgements;
  readonly driver: ProviderDriver;
  readonly subdocuments: { readonly open: readonly Owner[]; assertSynced(): void };
  readonly exchange: { readonly refused: number };
  readonly hasStarted: boolean;
  readonly hasEnded: boolean;
  readonly isSilent: boolean;
  readonly mayBeSilent: boolean;
}

export async function waitUntilSaved(document: Owner, { copies = 0, timeoutMs }: SavedOptions): Promise<void> {
  const signal = timeoutMs === undefined ? undefined : timeoutSignal(timeoutMs);
  await untilSaved(document, signal);
  if (!copies) return;

  // The user may have no right to write the other subdocuments.
  const documents = [document, ...descendants(document).filter((part) => part.acknowledgements.queued)];
  const sent = await Promise.all(documents.map((one) => requestCopies(one, copies, timeoutMs, signal)));
  if (documents.every((one, index) => one.acknowledgements.queued === sent[index]))
    for (const one of documents) one.set({ copies: Math.max(copies, one.state.copies) });
}

/** Resolves when the offline copy has loaded or failed, or the document has ended. */
export function untilLoaded(document: Owner): Promise<void> {
  return new Promise((resolve) => {
    const check = (): void => {
      if (document.state.storage === "loading" && !document.hasEnded) return;
      unsubscribe();
      resolve();
    };
    const unsubscribe = document.subscribe(check);
    check();
  });
}

/** The open subdocuments at any depth. */
function descendants(document: Owner): Owner[] {
  return document.subdocuments.open.flatMap((part) => [part, ...descendants(part)]);
}

async function untilSaved(document: Owner, signal: AbortSignal | undefined): Promise<void> {
  const { acknowledgements } = document;
  // The offline copy may have unsaved edits too.
  await until(document, () => document.hasStarted, signal);
  const { queued } = acknowledgements;
  await until(document, () => acknowledgements.settled >= queued, signal);
  document.subdocuments.assertSynced();
  await Promise.all(document.subdocuments.open.map((part) => untilSaved(part, signal)));
}

/** Waits until other peers have the content. Returns the number of transactions that this covers. */
async function requestCopies(
  document: Owner,
  copies: number,
  timeoutMs = COPIES_TIMEOUT_MS,
  signal?: AbortSignal,
): Promise<number> {
  await until(document, () => document.state.connection === "connected", signal);
  const sent = document.acknowledgements.queued;
  // Writing the content again changes nothing, but the response waits until other peers have all of it.
  await document.driver
    .request("documents", {
      method: "POST",
      query: { copies, timeoutMs },
      headers: { "content-type": "application/octet-stream" },
      body: document.hidden.encode() as Uint8Array<ArrayBuffer>,
      waitMs: timeoutMs,
      signal: signal ?? timeoutSignal(COPIES_TIMEOUT_MS),
    })
    .catch((cause: ClientError) => {
      throw cause.code === "token" ? cause : clientError("copies", cause.message, cause);
    });
  return sent;
}

/** Waits for a condition. Rejects if the document stops, or cannot save its edits, before the condition holds. */
function until(document: Owner, condition: () => boolean, signal: AbortSignal | undefined): Promise<void> {
  const { queued } = document.acknowledgements;
  return new Promise((resolve, reject) => {
    const check = (): void => {
      const { connection, readOnly, error } = document.state;
      // An earlier refusal does not count, because the edits since then may be the correction.
      const isRefused = connection === "refused" || (queued && document.exchange.refused >= queued);
      if (document.mayBeSilent && !document.isSilent) return;
      if (connection !== "deleted" && !document.isSilent && condition()) resolve();
      else if (document.hasEnded || isRefused) reject(error!);
      else if (readOnly && connection === "connected") reject(stateError("read-only"));
      else if (signal?.aborted) reject(clientError("timeout", "the document is not saved", error));
      else return;
      unsubscribe();
    };
    const unsubscribe = document.on("update", check);
    signal?.addEventListener("abort", check);
    check();
  });
}
