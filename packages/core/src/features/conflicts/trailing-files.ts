/**
 * Copies the files that reach a peer after it has restored the edits which name them. Files travel behind edits, from a
 * device as from another site, and a restore cannot tell that one is missing. So it leaves a receipt in the ledger, and
 * this handler examines each file that arrives for a deleted document.
 */
import { isAlive } from "@yarrow/protocol";
import type { FileInfo } from "../../api/files.ts";
import { ledgerRecord } from "../../companions/conflict-ledger.ts";
import { incarnationOf } from "../../documents/reader.ts";
import { hashId, homeKeyOf, listHomes, listUploads, uploadPathOf } from "../../companions/stored-file.ts";
import type { Kernel } from "../../documents/kernel.ts";
import type { Change, DueNames, Handler } from "../../engine/name-queue.ts";
import type { RunTask } from "../../engine/tasks.ts";
import type { LogMark } from "../../store/metadata/log-mark.ts";
import type { TASKS } from "./conflict-tasks.ts";
import type { Files } from "../files/index.ts";

export interface TrailingFilesParts extends Pick<Kernel, "store" | "queue" | "isFollower"> {
  readonly files: Files;
}

export class TrailingFiles implements Handler {
  readonly mark: LogMark;
  /** A database without a stored position has no receipts either. */
  readonly skipsPast = true;
  readonly due: DueNames;
  readonly #parts: TrailingFilesParts;
  readonly #run: RunTask<typeof TASKS>;
  readonly #restoring: string[] = [];

  constructor(parts: TrailingFilesParts, run: RunTask<typeof TASKS>) {
    this.#parts = parts;
    this.#run = run;
    this.mark = parts.store.filesMark;
    this.due = parts.queue.register("conflicts", this);
  }

  /** A file that arrives during the restore waits for its receipt and its edit. */
  async during<T>(name: string, restore: () => Promise<T>): Promise<T> {
    this.#restoring.push(name);
    try {
      return await restore();
    } finally {
      this.#restoring.splice(this.#restoring.indexOf(name), 1);
    }
  }

  /** The description or any piece may be the last part of a file to arrive. */
  dueAfter({ name, kind }: Change): string[] {
    const key = kind === "written" ? homeKeyOf(name) : undefined;
    return key !== undefined && (this.#parts.store.readDocumentByKey(key)?.incarnation ?? 0) > 1 ? [name] : [];
  }

  async handle(part: string): Promise<boolean> {
    const { store, files, isFollower } = this.#parts;
    await store.syncs.synced();
    const row = store.readDocumentByKey(homeKeyOf(part)!);
    if (row === undefined || isFollower()) return true;
    const { name, incarnation: target } = row;
    if (this.#restoring.includes(name)) return false;
    if (!isAlive(target) || incarnationOf(store, ledgerRecord(name)) === 0) return true;
    const upload = listHomes(store, name)
      .flatMap((home) => listUploads(store, home).map((one) => ({ ...one, source: home.incarnation })))
      .find(({ path }) => path === uploadPathOf(part));
    if (upload === undefined || upload.source >= target) return true;
    const arrived: FileInfo[] = [];
    const has = (file: FileInfo): boolean =>
      file.complete && hashId(file.id) === upload.idHash && arrived.push(file) > 0;
    const copy = await files.prepareCopy(name, { incarnation: upload.source, has });
    if (
      arrived.length > 0 &&
      (await this.#run("awaitsFile", name, { incarnation: upload.source, target }, arrived[0]!))
    )
      await copy?.write({ name, incarnation: target }, { copies: 0 });
    return true;
  }
}
