/** What worker threads use of this feature. */
export { PassRunner } from "./pass-runner.ts";
export type { ProjectionTenant } from "./pass-runner.ts";
