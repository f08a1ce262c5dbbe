/** Builds the services that every feature may use, on top of the running engine. */
import { showWith } from "../documents/document-detail.ts";
import type { Kernel } from "../documents/kernel.ts";
import { DocumentReader } from "../documents/reader.ts";
import type { ReaderParts } from "../documents/reader.ts";
import { Writer } from "../documents/writer.ts";
import { NameQueue } from "../engine/name-queue.ts";
import { TaskRunner } from "../engine/tasks.ts";
import type { CheckedOptions } from "./options.ts";

type Built = "reader" | "show" | "writer" | "queue" | "tasks" | "synced";

export function createKernel(
  given: Omit<Kernel, Built>,
  { folder, copies }: CheckedOptions,
  hasLostName: ReaderParts["hasLostName"],
): Kernel {
  const { store, replica, closing } = given;
  const synced = (): Promise<void> => store.syncs.synced().then(() => closing.throwIfAborted());
  const reader = new DocumentReader({ ...given, synced, hasLostName });
  const tasks = new TaskRunner({ ...given, folder, reader });
  return {
    ...given,
    synced,
    reader,
    tasks,
    show: showWith(reader, tasks.reads, replica),
    writer: new Writer(given.handles, copies, (name) => replica.hasRule(name), store.caches),
    queue: new NameQueue(store, given.problems, given.scheduler),
  };
}
