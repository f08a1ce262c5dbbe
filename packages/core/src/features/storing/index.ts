/** The `store` hook, which keeps documents and the application's rows equal. */
export { PeerRows, rowsFor } from "./peer-rows.ts";
export { watched } from "./silence-watch.ts";
