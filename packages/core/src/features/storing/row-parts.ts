/** What the modules of this folder share. */
import type { Incarnation } from "@yarrow/protocol";
import type { Kernel } from "../../documents/kernel.ts";
import type { RunTask } from "../../engine/tasks.ts";
import type { Loading } from "../loading/index.ts";
import type { PeerVersions } from "../versions/index.ts";
import type { RowMemory } from "./row-memory.ts";
import type { TASKS } from "./row-tasks.ts";
import type { RowWriter } from "./row-writer.ts";

export interface RowParts extends Pick<Kernel, "store" | "writer" | "log">, Loading {
  readonly versions: PeerVersions;
  readonly run: RunTask<typeof TASKS>;
  readonly memory: RowMemory;
  /** Undefined without the `store` hook, and while this peer may not store. */
  readonly rows: () => RowWriter | undefined;
  readonly incarnationOf: (name: string) => Incarnation;
  /** The open links to other peers. */
  readonly countLinks: () => number;
}

/** The reason for which a document is stored. */
export interface Occasion {
  readonly editors: readonly string[];
  readonly loaded?: true | undefined;
  /** Whether the call that has deleted the document is waiting for this work. */
  readonly isInCall?: () => boolean;
  readonly signal: AbortSignal;
}

/** `changed`: the row or the document's incarnation has changed since the row was read, so it must be read again. */
export type Attempt = "done" | "changed";
