/** `yarrow export --format markdown` or `text`: writes each page as a file, in a folder for each part of its name. */
import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { YarrowError } from "@yarrow/core";
import { loadMarkdownExport, removeAsync, spaceOf, syncFolder } from "@yarrow/core/command";
import { countDocuments } from "@yarrow/core/export-documents";
import type { ExitCode } from "../../exit-code.ts";
import { onStopSignal } from "../../signals.ts";
import { printable } from "../../terminal/paint.ts";
import { createProgressBar } from "../../terminal/progress-bar.ts";
import { count, formatBytes } from "../../terminal/quantity.ts";
import type { ExportSource } from "../export-source.ts";
import { startFolder, takeName } from "../write-export.ts";
import { ENTRY_BYTES_MAX, EXTENSION, collisionKey, entryOf } from "./file-names.ts";
import { Findings } from "./findings.ts";
import { keepHeapSmall } from "./small-heap.ts";

export interface MarkdownExportOptions {
  readonly format: "markdown" | "text";
  readonly flattenTables?: true;
  readonly root?: string;
  readonly lossy?: true;
  readonly json?: boolean | undefined;
}

interface OpenFolder {
  /** The part of the names that it stands for. */
  readonly part: string;
  readonly path: string;
  /** For each collision key, how many entries have asked for it. */
  readonly taken: Map<string, number>;
}

const OTHER_CONTENT = {
  markdown: "it has no rich text",
  text: "it has rich text or other content, and is not a plain-text page",
} as const;
const TOO_LONG = "its name is too long for a file; rename the document";
const ATTACHED = "`yarrow files get` downloads them";

/** Errors: YARROW_BACKUP_EXISTS, YARROW_BACKUP_FAILED, and those of the source and of the file system. */
export async function exportMarkdown(
  place: string,
  { path, prefix = "", spaces = [], unreadable }: ExportSource,
  { format, root, flattenTables, lossy, json = false }: MarkdownExportOptions,
): Promise<ExitCode> {
  const documents = (await loadMarkdownExport()).exportMarkdown(path, prefix, { spaces, format, root, flattenTables });
  keepHeapSmall();
  const total = countDocuments(path, { spaces });
  const { whole, partial } = await startFolder(place);
  const tree = new FileTree(partial);
  const bar = createProgressBar(json);
  const findings = new Findings(json, bar);
  const totals = { documents: 0, bytes: 0 };
  const stop = onStopSignal();
  let isStopped = false;
  void stop.requested.then(() => (isStopped = true));
  try {
    let done = 0;
    for (const { name, rendering, files } of documents) {
      if (isStopped) throw new YarrowError("YARROW_BACKUP_FAILED", "the export was interrupted by a signal");
      if (unreadable?.has(spaceOf(name)) === true) continue;
      bar.at("exporting documents", done++, total);
      if (rendering.kind === "other") findings.add("ignored", { name, reason: OTHER_CONTENT[format] });
      if (rendering.kind === "failed") findings.add("leftOut", { name, reason: rendering.reason });
      if (rendering.kind !== "markdown") continue;
      const differences = rendering.omissions.map((omission) => `the file lacks ${omission}`);
      if (differences.length > 0 && lossy !== true) {
        findings.add("leftOut", {
          name,
          reason: "Markdown cannot hold all of it; --lossy writes the rest",
          differences,
        });
      } else if (await tree.write(name, rendering.text)) {
        totals.documents += 1;
        totals.bytes += Buffer.byteLength(rendering.text);
        if (differences.length > 0)
          findings.add("lossy", { name, reason: "Markdown cannot hold all of it", differences });
        if (rendering.notes.length > 0)
          findings.add("notes", {
            name,
            reason: "Markdown has no syntax for a part of it",
            differences: rendering.notes,
          });
        if (files > 0) findings.add("ignored", { name, reason: `its attached files (${files}); ${ATTACHED}` });
      } else findings.add("leftOut", { name, reason: TOO_LONG });
    }
    tree.close();
    await takeName(partial, whole);
  } catch (error) {
    await removeAsync(partial, { recursive: true, force: true });
    throw error;
  } finally {
    bar.end();
    stop.release();
  }
  const summary = `${count(totals.documents, "document")}, ${formatBytes(totals.bytes)}, to ${printable(place)}`;
  return findings.report(totals, summary);
}

/**
 * Names come in order, so those of one folder follow each other, and only the entries along the current path are
 * remembered. A folder is opened again only for a document that was renamed during the export.
 */
class FileTree {
  readonly #open: OpenFolder[];
  /** The paths of the folders, by the start of the names that they hold. */
  readonly #folders = new Map<string, string>();

  constructor(path: string) {
    this.#open = [{ part: "", path, taken: new Map() }];
  }

  /** Resolves to false if the name does not fit the file system. */
  async write(name: string, text: string): Promise<boolean> {
    const folders = name.split("/");
    const last = folders.pop()!;
    let shared = 0;
    while (shared < folders.length && this.#open[shared + 1]?.part === folders[shared]) shared++;
    this.close(shared + 1);
    for (const part of folders.slice(shared)) {
      const start = folders.slice(0, this.#open.length).join("/");
      const path =
        this.#folders.get(start) ?? (await this.#create(part, "", (folder) => mkdir(folder, { mode: 0o700 })));
      if (path === undefined) return false;
      this.#folders.set(start, path);
      this.#open.push({ part, path, taken: new Map() });
    }
    const options = { flag: "wx", mode: 0o600, flush: true };
    return (await this.#create(last, EXTENSION, (file) => writeFile(file, text, options))) !== undefined;
  }

  /** Syncs the open folders from this depth on. */
  close(depth = 0): void {
    for (const { path } of this.#open.splice(depth)) syncFolder(path);
  }

  /** Resolves to the path of a new entry in the innermost folder, or to undefined if it would be too long. */
  async #create(
    part: string,
    extension: typeof EXTENSION | "",
    create: (path: string) => Promise<unknown>,
  ): Promise<string | undefined> {
    const { path: parent, taken } = this.#open.at(-1)!;
    const key = collisionKey(entryOf(part, extension, 1));
    // Each round passes an entry that exists, because this file system has further aliases, such as Windows' short names.
    for (let number = (taken.get(key) ?? 0) + 1; ; number++) {
      taken.set(key, number);
      const entry = entryOf(part, extension, number);
      if (Buffer.byteLength(entry) > ENTRY_BYTES_MAX) return undefined;
      try {
        await create(join(parent, entry));
        return join(parent, entry);
      } catch (error) {
        const { code } = error as NodeJS.ErrnoException;
        if (code === "ENAMETOOLONG") return undefined;
        if (code !== "EEXIST") throw error;
      }
    }
  }
}
