/** Runs one long job and returns its result, on whichever thread calls it. */
import { YarrowError } from "@yarrow/protocol";
import { doWork } from "@yarrow/replica/content";
import { messageOf } from "../base/errors/error-message.ts";
import { describe } from "../documents/describe.ts";
import type { Job, JobResult, TaskModule, TaskResult, TaskWork } from "../engine/jobs.ts";
import type { Tasks } from "../engine/tasks.ts";
import { takeDamaged } from "../store/damage/found-damage.ts";

/** These modules pull in most of the engine or large libraries, so they are loaded on demand. */
const MODULES: Record<TaskModule, () => Promise<{ readonly TASKS: Tasks }>> = {
  copy: () => import("../documents/copy-content.ts"),
  records: () => import("../features/collections/record-tasks.ts"),
  streams: () => import("../features/content/stream-tasks.ts"),
  history: () => import("../features/history/history-jobs.ts"),
  versions: () => import("../features/versions/version-tasks.ts"),
  lineage: () => import("../features/lineage/plan.ts"),
  rows: () => import("../features/storing/row-tasks.ts"),
  collections: () => import("../features/collections/collection-tasks.ts"),
  conflicts: () => import("../features/conflicts/conflict-tasks.ts"),
  content: () => import("../features/content/content-jobs.ts"),
};

/** Importing a module again would resolve its path again. */
const loaded: Partial<Record<TaskModule, { readonly TASKS: Tasks }>> = {};

/** Never rejects. A failure is returned as a result. */
export async function doJob(job: Job): Promise<JobResult> {
  try {
    switch (job.kind) {
      case "describe":
        return { kind: "describe", aspects: describe(job, job) };
      case "task":
        return await doTask(job);
      default:
        return doWork(job);
    }
  } catch (error) {
    return { kind: "failed", detail: messageOf(error) };
  }
}

async function doTask({ module, task, folder, name, args }: TaskWork): Promise<TaskResult> {
  const { TASKS } = (loaded[module] ??= await MODULES[module]());
  try {
    return { kind: "task", value: TASKS[task]!(folder, name, ...(args as never[])), ...foundDamage() };
  } catch (error) {
    if (!(error instanceof YarrowError)) throw error;
    const { code, message, hint, words } = error;
    return { kind: "task", error: { code, message, hint, words }, ...foundDamage() };
  }
}

function foundDamage(): Pick<TaskResult, "damaged"> {
  const damaged = takeDamaged();
  return damaged.length === 0 ? {} : { damaged };
}
