/** Decides what `yarrow export` reads from a data folder that may have spaces. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { YarrowError } from "@yarrow/core";
import { assertReadable, listNames, spaceFolder, spaceOf, storedReplicas, UNLISTED } from "@yarrow/core/command";
import { countDocuments, hasDocuments } from "@yarrow/core/export-documents";
import { storedSpaces } from "../commands/spaces.ts";
import { hostedSpaces, withPeer } from "../control.ts";
import type { StatusReport } from "../control.ts";

interface SourceOptions {
  readonly data: string;
  readonly from?: string | undefined;
  readonly space?: string | undefined;
  readonly prefix?: string | undefined;
}

export interface ExportSource {
  /** A data folder or a backup. */
  readonly path: string;
  readonly prefix: string | undefined;
  /** The spaces of `path` to read besides its unlisted documents. */
  readonly spaces?: readonly string[];
  /** The spaces that the export covers but cannot read, with the reason. Their old unlisted copies must be left out. */
  readonly unreadable?: ReadonlyMap<string | undefined, string>;
  /** Whether the documents belong to a space, in which case the export is full by default. */
  readonly isSpace: boolean;
  /** Says which parts of a folder with spaces are read. */
  readonly note?: string | undefined;
}

/** A peer that does not report its spaces within this time is treated as stopped. */
const STATUS_TIMEOUT_MS = 5_000;

/** Errors: YARROW_USAGE, YARROW_SPACE_UNKNOWN, YARROW_SPACE_MISMATCH. */
export async function findSource({ data, from, space, prefix }: SourceOptions): Promise<ExportSource> {
  const path = from ?? data;
  if (!existsSync(path)) throw new YarrowError("YARROW_USAGE", `${path} does not exist`);
  const stored = storedSpaces(path);
  const unlisted = storedReplicas(path).get(UNLISTED);
  if (space === UNLISTED && (unlisted !== undefined || stored.length === 0)) return { path, prefix, isSpace: false };
  if (space !== undefined) {
    if (from !== undefined && stored.length === 0) return { path, prefix: within(space, prefix), isSpace: true };
    if (stored.includes(space)) return spaceSource(path, space, prefix);
    throw new YarrowError("YARROW_SPACE_UNKNOWN", `${path} has no space named ${space}`, {
      hint: `To export documents that are not in a space yet, pass --prefix ${space}/ instead.`,
    });
  }
  const named = prefix === undefined ? undefined : spaceOf(`${prefix}/`);
  const hasOwn = (start: string): boolean =>
    unlisted !== undefined && hasDocuments(unlisted, start, "all", { spaces: [] });
  if (named !== undefined && stored.includes(named)) {
    if (!hasOwn(prefix ?? "")) return spaceSource(path, named, prefix);
    const note = `exporting the documents from before ${named} became a space; --space ${named} exports the space itself`;
    return { path, prefix, isSpace: true, note };
  }
  const hasSpaces = stored.length > 0 || existsSync(join(path, "spaces"));
  const status = from === undefined && (named !== undefined || hasSpaces) ? await statusOf(data) : undefined;
  // A space that is `away` has no folder, so only the running peer knows about it.
  if (status?.spaces?.some(({ name }) => name === named) === true) return { path, prefix, isSpace: true };
  // The folder of a space that is no longer hosted is out of date.
  const hosted = status === undefined ? stored : hostedSpaces(status);
  if (stored.length + hosted.length === 0 || (unlisted !== undefined && prefix?.includes("/") === true))
    return { path, prefix, isSpace: false };
  const covered = hosted.filter((name) => name.startsWith(prefix ?? ""));
  const hidden = covered.filter((name) => hasOwn(`${name}/`));
  const old = `; the copies from before ${listNames(hidden)} became spaces are left out, and --prefix NAME/ exports them`;
  const failures = findUnreadable(path, hosted);
  const spaces = hosted.filter((name) => !failures.has(name));
  const unreadable = new Map([...failures].filter(([name]) => covered.includes(name)));
  if (unlisted === undefined && spaces.length === 0 && failures.size > 0)
    throw new YarrowError("YARROW_STORE_FAILED", describeUnreadable(failures).join("; "));
  const included = covered.filter((name) => spaces.includes(name));
  const note = `the export includes the spaces ${listNames(included)}${hidden.length === 0 ? "" : old}`;
  return { path, prefix, spaces, unreadable, isSpace: false, note: included.length === 0 ? undefined : note };
}

/** One line for each space. */
export function describeUnreadable(unreadable: ExportSource["unreadable"]): string[] {
  return Array.from(unreadable ?? [], ([space, reason]) => `the export lacks the space ${space}: ${reason}`);
}

function findUnreadable(path: string, spaces: readonly string[]): Map<string, string> {
  const replicas = storedReplicas(path);
  const unreadable = new Map<string, string>();
  for (const space of spaces) {
    const replica = replicas.get(space) ?? spaceFolder(path, space);
    try {
      assertReadable(replica);
      countDocuments(replica, { spaces: [] });
    } catch (error) {
      if (!(error instanceof YarrowError)) throw error;
      unreadable.set(space, error.message);
    }
  }
  return unreadable;
}

/** Always has a prefix, because other peers may have replicated foreign names into the space. */
function spaceSource(folder: string, space: string, prefix: string | undefined): ExportSource {
  const path = storedReplicas(folder).get(space)!;
  assertReadable(path);
  return { path, prefix: within(space, prefix), isSpace: true };
}

function within(space: string, prefix = ""): string {
  const all = `${space}/`;
  if (all.startsWith(prefix)) return all;
  if (prefix.startsWith(all)) return prefix;
  throw new YarrowError("YARROW_SPACE_MISMATCH", `no name in the space ${space} starts with ${prefix}`, {
    hint: `A prefix includes the space, as in --prefix ${all}${prefix}`,
  });
}

function statusOf(data: string): Promise<StatusReport | undefined> {
  const asked = withPeer({ data }, (peer) => peer.ask("GET /status"), AbortSignal.timeout(STATUS_TIMEOUT_MS));
  return asked.catch(() => undefined);
}
