/** The worker thread that maintains the query index (projection) of every peer in the process. `projection.ts` starts it. */
import { collectWhenIdle } from "../base/memory/idle-gc.ts";
import { lowerThreadPriority } from "../base/threads/lower-priority.ts";
import { serveTenants } from "../base/threads/shared-thread.ts";
import { PassRunner } from "../features/query/thread.ts";
import type { ProjectionTenant } from "../features/query/thread.ts";

lowerThreadPriority(2);
collectWhenIdle(globalThis.gc);
serveTenants((tenant: ProjectionTenant) => new PassRunner(tenant).run());
