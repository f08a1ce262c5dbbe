/** What the modules of this folder share. */
import type { Incarnation } from "@yarrow/protocol";
import type { LogLine } from "../../base/monitoring/log.ts";
import type { Writer } from "../../documents/writer.ts";
import type { RunTask } from "../../engine/tasks.ts";
import type { SqliteStore } from "../../store/sqlite-store.ts";
import type { Loading } from "../loading/reloader.ts";
import type { PeerVersions } from "../versions/peer-versions.ts";
import type { RowMemory } from "./row-memory.ts";
import type { TASKS } from "./row-tasks.ts";
import type { RowWriter } from "./row-writer.ts";

export interface RowParts extends Loading {
  readonly store: SqliteStore;
  readonly writer: Writer;
  readonly versions: PeerVersions;
  readonly run: RunTask<typeof TASKS>;
  readonly memory: RowMemory;
  /** Undefined without the `store` hook, and while this peer may not store. */
  readonly rows: () => RowWriter | undefined;
  readonly incarnationOf: (name: string) => Incarnation;
  /** The open links to other peers. */
  readonly countLinks: () => number;
  readonly log: (line: LogLine) => void;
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
