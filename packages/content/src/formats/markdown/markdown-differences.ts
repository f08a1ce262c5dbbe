/** Collects the differences between the Markdown of a write and what is stored, or rejects the write because of them. */
import { YarrowError } from "@yarrow/protocol";
import type { ContentWarning } from "../../types.ts";
import { WARNINGS_MAX } from "../../limits.ts";
import { invalidContent } from "../../model/nodes.ts";
import type { Where } from "../../model/nodes.ts";

export class Differences {
  readonly isLossy: boolean;
  /** A line end became a space. That is what it means in CommonMark, but some editors show a line break. */
  joinsLines = false;
  /** The Markdown is an imported file, which any warning keeps from being stored unless the import is lossy. */
  readonly isFile: boolean;
  readonly #warnings = new WarningList();
  readonly #notes = new WarningList();

  constructor(isLossy: boolean, source: "write" | "file" = "write") {
    this.isLossy = isLossy;
    this.isFile = source === "file";
  }

  get warnings(): ContentWarning[] {
    return this.#warnings.sorted();
  }

  get notes(): ContentWarning[] {
    return this.#notes.sorted();
  }

  /** Records a difference that every import of a file accepts. Other writes list it among their warnings. */
  note(where: Where | undefined, message: string): void {
    if (this.isFile) this.#notes.add(where, message);
    else this.warn(where, message);
  }

  /** Records a difference that every write accepts. */
  warn(where: Where | undefined, message: string): void {
    this.#warnings.add(where, message);
  }

  /** Records a difference that only a lossy write accepts. Errors: YARROW_CONTENT_INVALID. */
  lose(where: Where | undefined, problem: string, outcome: string, hint?: string): void {
    if (!this.isLossy) throw offeringLossy(invalidContent(where, problem, hint));
    this.warn(where, `${problem}; ${outcome}`);
  }
}

export function offeringLossy({ code, message, hint }: YarrowError): YarrowError {
  return new YarrowError(code, `${message} (lossy=true stores the closest match)`, hint === undefined ? {} : { hint });
}

class WarningList {
  readonly #listed = new Map<string, ContentWarning>();
  #omitted: { line: number; count: number } | undefined;

  add(where: Where | undefined, message: string): void {
    const line = typeof where === "number" ? where : 1;
    if (this.#listed.size < WARNINGS_MAX) this.#listed.set(`${line} ${message}`, { line, message });
    else (this.#omitted ??= { line, count: 0 }).count++;
  }

  /** In order of their lines. */
  sorted(): ContentWarning[] {
    const listed = [...this.#listed.values()].sort((left, right) => left.line - right.line);
    if (this.#omitted === undefined) return listed;
    return [...listed, { line: this.#omitted.line, message: `${this.#omitted.count} more differences are not listed` }];
  }
}
