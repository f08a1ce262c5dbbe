/** Decides what `yarrow export` reads from a data folder that may have spaces. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { hasDocuments, spaceFolder, spaceOf, YarrowError } from "@yarrow/core";
import { storedSpaces } from "../commands/spaces.ts";
import { spaceRequired, withPeer } from "../control.ts";
import { DATABASE_FILE } from "./write-export.ts";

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
  /** Whether the documents belong to a space, in which case the export is full by default. */
  readonly isSpace: boolean;
  /** Says that a part of the folder is left out. */
  readonly note?: string | undefined;
}

/** A peer that does not report its spaces within this time is treated as stopped. */
const STATUS_TIMEOUT_MS = 5_000;

/** Errors: YARROW_USAGE, YARROW_SPACE_UNKNOWN, YARROW_SPACE_MISMATCH, YARROW_SPACE_REQUIRED. */
export async function findSource({ data, from, space, prefix }: SourceOptions): Promise<ExportSource> {
  const path = from ?? data;
  if (!existsSync(path)) throw new YarrowError("YARROW_USAGE", `${path} does not exist`);
  const stored = storedSpaces(path);
  if (space !== undefined) {
    if (from !== undefined && stored.length === 0) return { path, prefix: within(space, prefix), isSpace: true };
    if (stored.includes(space)) return spaceSource(path, space, prefix);
    throw new YarrowError("YARROW_SPACE_UNKNOWN", `${path} has no space named ${space}`, {
      hint: `To export documents that are not in a space yet, pass --prefix ${space}/ instead.`,
    });
  }
  const named = prefix === undefined ? undefined : spaceOf(`${prefix}/`);
  const hasOwn = (): boolean => existsSync(join(path, DATABASE_FILE)) && hasDocuments(path, prefix ?? "", "all");
  if (named !== undefined && stored.includes(named)) {
    if (!hasOwn()) return spaceSource(path, named, prefix);
    const note = `exporting the documents from before ${named} became a space; --space ${named} exports the space itself`;
    return { path, prefix, isSpace: true, note };
  }
  if (named !== undefined && from === undefined && (await isListed(data, named)))
    return { path, prefix, isSpace: true };
  if (stored.length === 0 || prefix?.includes("/") === true) return { path, prefix, isSpace: false };
  if (!hasOwn()) throw spaceRequired(stored);
  return { path, prefix, isSpace: false, note: "spaces are left out; export each of them with --space" };
}

/** Always has a prefix, because other peers may have replicated foreign names into the space. */
function spaceSource(folder: string, space: string, prefix: string | undefined): ExportSource {
  return { path: spaceFolder(folder, space), prefix: within(space, prefix), isSpace: true };
}

function within(space: string, prefix = ""): string {
  const all = `${space}/`;
  if (all.startsWith(prefix)) return all;
  if (prefix.startsWith(all)) return prefix;
  throw new YarrowError("YARROW_SPACE_MISMATCH", `no name in the space ${space} starts with ${prefix}`, {
    hint: `A prefix includes the space, as in --prefix ${all}${prefix}`,
  });
}

/** A space that is `away` has no folder, so only the running peer knows about it. */
async function isListed(data: string, space: string): Promise<boolean> {
  const asked = withPeer({ data }, (peer) => peer.ask("GET /status"), AbortSignal.timeout(STATUS_TIMEOUT_MS));
  const status = await asked.catch(() => undefined);
  return status?.spaces?.some(({ name }) => name === space) === true;
}
