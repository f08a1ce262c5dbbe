/** The progress of the daily check of all documents. It is one value in `meta`: a time, and a position if there is one. */
import type { DocumentKey } from "@yarrow/protocol";
import type { ScrubMark } from "@yarrow/replica";
import type { Connection } from "../connections/connection.ts";

const KEY = "scrub";

export class ScrubMarkRow {
  readonly #connection: Connection;

  constructor(connection: Connection) {
    this.#connection = connection;
  }

  /** Undefined if none is stored or the value is unreadable. */
  read(): ScrubMark | undefined {
    const stored = this.#connection.meta.read(KEY) ?? "";
    const [, began, stage, after = ""] =
      /^(\d{1,15})(?: (documents|log|snapshots) ([0-9a-f]{0,16}))?$/.exec(stored) ?? [];
    if (began === undefined) return undefined;
    const beganMs = Number(began);
    if (stage === "documents" || stage === "snapshots")
      return { beganMs, position: { stage, after: after as DocumentKey } };
    return stage === undefined ? { beganMs } : { beganMs, position: { stage: "log", after: Number(after) || 0 } };
  }

  write({ beganMs, position }: ScrubMark): void {
    const value = position === undefined ? String(beganMs) : `${beganMs} ${position.stage} ${position.after}`;
    this.#connection.meta.write(KEY, value);
  }
}
