/** Calls the `store` hook within its time limit. */
import { inspect } from "node:util";
import { YarrowError } from "@yarrow/protocol";
import type { ContentFormat, ContentFormats, ReadOptions } from "../../api/content.ts";
import type { Revision, Store, StoreDeletion, StoreRequest } from "../../api/load.ts";
import { ChildController } from "../../base/concurrency/child-controller.ts";
import { HookErrors, hookErrorMessage } from "../../base/monitoring/hook-errors.ts";
import { unlessAborted } from "../../base/concurrency/unless-aborted.ts";
import { scopedTimeout } from "../../base/time/scoped-timeout.ts";
import { EMPTY_UPDATE } from "../../documents/writer.ts";
import { checkOptionNames } from "../../base/errors/known-options.ts";
import type { Kernel } from "../../documents/kernel.ts";
import { checkReadOptions, contentOf } from "../content/index.ts";
import type { PeerContent } from "../content/index.ts";
import { LOAD_TIMEOUT_MS } from "../loading/load-limits.ts";
import { isRevision, rememberStored } from "../loading/index.ts";
import type { Row } from "../loading/index.ts";
import type { Occasion } from "./row-parts.ts";

export interface RowWriterParts extends Pick<Kernel, "store" | "counters" | "log"> {
  readonly hook: Store;
  readonly content: PeerContent;
}

export class RowWriter {
  readonly #parts: RowWriterParts;
  readonly #errors: HookErrors;

  constructor(parts: RowWriterParts) {
    this.#parts = parts;
    this.#errors = new HookErrors(parts.log);
    parts.counters.hookFailures.store ??= 0;
  }

  /** Resolves to the new revision, or to undefined if the row has changed. Errors: YARROW_ROW_NOT_STORED. */
  async write(name: string, { revision }: Row, update: Uint8Array, occasion: Occasion): Promise<Revision | undefined> {
    const { editors, loaded } = occasion;
    // The hook gets a copy, because the peer may still need the bytes.
    const state = { update: update.slice(), read: this.#readerOf(name, update, loaded !== true) };
    const request = { type: "document.store", name, revision, ...state, editors, ...(loaded && { loaded }) } as const;
    const answer = await this.#call(name, occasion, (signal) => ({ ...request, signal }));
    if (answer === undefined || answer === null) return undefined;
    const { revision: stored } = answer as { readonly revision?: unknown };
    if (isRevision(stored)) {
      rememberStored(this.#parts.store.caches, name, update);
      return stored;
    }
    const shown = inspect(answer, { depth: -1, customInspect: false }).slice(0, 40);
    throw notStored(name, `store must return { revision }, or undefined if the row has changed, not ${shown}`);
  }

  /** Errors: YARROW_ROW_NOT_STORED. */
  async remove(name: string, { revision }: Row, type: StoreDeletion["type"], occasion: Occasion): Promise<void> {
    await this.#call(name, occasion, (signal) => ({ type, name, revision, signal }));
  }

  async #call(name: string, occasion: Occasion, request: (signal: AbortSignal) => StoreRequest): Promise<unknown> {
    occasion.signal.throwIfAborted();
    using late = new ChildController(occasion.signal);
    const expire = (): void => late.abort(new Error(`no answer within ${LOAD_TIMEOUT_MS / 1_000} s`));
    using _timer = scopedTimeout(expire, LOAD_TIMEOUT_MS);
    try {
      return await unlessAborted((async () => this.#parts.hook(request(late.signal)))(), late.signal);
    } catch (cause) {
      occasion.signal.throwIfAborted();
      this.#parts.counters.hookFailures.store! += 1;
      this.#errors.log({ level: "error", message: "the store hook failed", fields: { name } }, cause);
      throw notStored(name, hookErrorMessage(cause), cause);
    }
  }

  #readerOf(name: string, update: Uint8Array, isRepeated: boolean) {
    const { content } = this.#parts;
    return async <Format extends ContentFormat>(options: ReadOptions<Format>): Promise<ContentFormats[Format]> => {
      checkOptionNames("the store hook's read", options, ["format", "root"]);
      const { root, format } = checkReadOptions(options);
      const rendered = await content.render(name, update, { root, format, isRepeated }).catch((error: unknown) => {
        const lacksRoot = error instanceof YarrowError && error.code === "YARROW_DOCUMENT_NOT_FOUND";
        if (lacksRoot) return content.render(name, EMPTY_UPDATE, { root, format });
        throw error;
      });
      return contentOf(rendered) as ContentFormats[Format];
    };
  }
}

export function notStored(name: string, reason: string, cause?: unknown): YarrowError {
  return new YarrowError("YARROW_ROW_NOT_STORED", `cannot store ${JSON.stringify(name)}: ${reason}`, { cause });
}
