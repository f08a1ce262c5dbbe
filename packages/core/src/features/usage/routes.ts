/** What the routes use of this feature. It loads with the HTTP API. */
export { reportTop } from "./top-report.ts";
