/** What the parts of a client's record engine share. */
import type { RecordNews } from "../../base/record-news.ts";
import type { Environment } from "../environment.ts";
import type { Edit } from "../model/edit.ts";
import type { RowStore } from "../rows/row-store.ts";
import type { Rows } from "../rows/rows.ts";
import type { EditStore } from "./edit-store.ts";
import type { EditQueue } from "./queue.ts";
import type { Tabs } from "./tabs.ts";

export interface Offline {
  readonly rows: RowStore;
  readonly edits: EditStore;
  readonly tabs: Tabs;
  /** Whether the stored edits are in memory. `unread`: the store has failed, is too slow, or may have been cleared. */
  readonly state: "reading" | "read" | "unread" | "closed";
}

export interface Context {
  readonly environment: Environment;
  readonly rows: Rows;
  readonly queue: EditQueue;
  /** Undefined without an offline store. */
  readonly offline: Offline | undefined;
  /** The row or the edits of this name have changed. It is only noted. */
  touch(name: string): void;
  /** A step has ended, so the other parts and the application can see its changes. */
  publish(): void;
  /** The queue has an edit that no call of this client has made. */
  added(edit: Edit, origin: "tab" | "remade" | "early patches"): void;
  /** Tells the client's files. */
  tell(news: RecordNews): void;
}
