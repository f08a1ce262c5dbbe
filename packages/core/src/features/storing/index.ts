/** The `store` hook, which keeps documents and the application's rows equal. */
import type { Kernel } from "../../documents/kernel.ts";
import type { Consumers } from "../consumers/index.ts";
import { PeerRows } from "./peer-rows.ts";
import type { PeerRowsParts } from "./peer-rows.ts";

export { rowsFor } from "./peer-rows.ts";
export type { PeerRows } from "./peer-rows.ts";
export { watched } from "./silence-watch.ts";

interface Uses extends Pick<PeerRowsParts, "hook" | "loading" | "content" | "versions"> {
  readonly consumers: Consumers;
}

export function createRows(kernel: Kernel, uses: Uses): PeerRows {
  return new PeerRows({ ...kernel, ...uses, onBehind: (name) => uses.consumers.repeat(name) });
}
