/** The calls that end a document. With the `load` and `store` hooks, they also settle the application's row. */
import { isAlive } from "@yarrow/protocol";
import { checkName } from "@yarrow/replica";
import type { Actor } from "@yarrow/replica";
import type { CopyResult } from "../../api/copy.ts";
import { COPIES_TIMEOUT_MS } from "../../base/limits.ts";
import { NO_EVIDENCE } from "../../companions/row-marks.ts";
import type { EndDocument } from "../../companions/row-marks.ts";
import { finishErasure } from "../../documents/erasure-report.ts";
import type { ErasureReportParts } from "../../documents/erasure-report.ts";
import type { ErasedState } from "../../documents/erasures.ts";
import type { Kernel, Uses } from "../../documents/kernel.ts";
import { incarnationOf } from "../../documents/reader.ts";
import { rename } from "../lineage/index.ts";
import type { RenameOptions, RenameParts } from "../lineage/index.ts";
import type { Loader } from "../loading/index.ts";
import type { PeerRows } from "../storing/index.ts";

interface DeletionsParts extends RenameParts, ErasureReportParts {
  readonly loader: Loader | undefined;
  readonly rows: PeerRows | undefined;
}

export class Deletions {
  readonly #parts: DeletionsParts;

  constructor(kernel: Kernel, uses: Uses<DeletionsParts>) {
    this.#parts = { ...kernel, ...uses };
  }

  /** Every call that deletes, erases or renames a document goes through here. */
  readonly end: EndDocument = (call, work) => this.#parts.rows?.end(call, work) ?? work(NO_EVIDENCE);

  /** Resolves when the deletions of these names that are under way are committed. Undefined if there are none. */
  earlier(names: readonly string[]): Promise<unknown> | undefined {
    return this.#parts.rows?.pendingDeletions.wait(names);
  }

  async rename(from: string, to: string, options: RenameOptions): Promise<CopyResult> {
    const { token, records } = await this.end({ name: from, renamedTo: to }, (evidence) =>
      rename(this.#parts, from, to, options, evidence),
    );
    const timeoutMs = options.timeoutMs ?? COPIES_TIMEOUT_MS;
    await this.#parts.writer.awaitCopies(from, { ...options, timeoutMs }, records);
    return { token };
  }

  /** Resolves at the local commit, to true if the document existed. */
  async delete(name: string, by: Actor, expects?: string, bulk?: object): Promise<boolean> {
    const { store, writer, loader, assertMayDelete } = this.#parts;
    checkName(name);
    assertMayDelete(name);
    // A rule must see the content that the application has.
    if (writer.hasRule(name) && loader?.isNeeded(name) === true) await loader.load(name);
    return this.end({ name, bulk }, async (evidence) => {
      if (loader !== undefined && (await loader.deleteUnloaded(name, expects, evidence))) return true;
      const deletion = { name, by, expects, ending: "deleted" } as const;
      if (evidence === NO_EVIDENCE) return writer.delete(deletion);
      const present = store.syncs.peek(() => incarnationOf(store, name));
      return writer.delete({ ...deletion, ...(isAlive(present) && evidence(present + 1)) });
    });
  }

  readonly erase = (name: string, expects?: string): Promise<ErasedState> => {
    const { loader, erasures } = this.#parts;
    return this.end({ name }, async (evidence) => {
      if (loader !== undefined) await loader.deleteUnloaded(name, expects, evidence);
      return erasures.erase(name, expects, evidence);
    });
  };

  finishErasure(name: string, options: Parameters<typeof finishErasure>[2]): ReturnType<typeof finishErasure> {
    return finishErasure(this.#parts, name, options);
  }
}
