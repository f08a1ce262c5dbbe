/** Names of spaces, and the folders and URLs that derive from them. A space is the first segment of a document's name. */
import path from "node:path";
import { usablePath } from "../base/files/windows-path.ts";

/** The most spaces that one process hosts. */
export const SPACES_MAX = 256;
/** The most spaces in a list, including those that are away. */
export const SPACES_LISTED_MAX = 10_000;

/** The subfolder for spaces in a data folder, a backup folder and an archive. */
export const SPACES_FOLDER = "spaces";

/** Selects the unlisted documents wherever a space can be chosen. No space can have this name. */
export const UNLISTED = "_unlisted";

const DNS_LABEL = /^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$/;

/** First segments of the peer's own HTTP paths. A router could not tell such a space from the route. */
const RESERVED: ReadonlySet<string> = new Set(
  (
    "alive authors backup bridge changes compact console console-url copy documents erase healthz history import " +
    "links members metrics past quarantine query readyz rename revert role search status stop verify versions wait " +
    "writers"
  ).split(" "),
);

/** Returns why a name is not valid for a space, or undefined if it is valid. */
export function spaceNameProblem(name: unknown): string | undefined {
  if (typeof name === "string" && DNS_LABEL.test(name))
    return RESERVED.has(name) ? `"${name}" cannot name a space, because /${name} is a path of the HTTP API` : undefined;
  return (
    `${JSON.stringify(String(name).slice(0, 80))} is not a valid space name; use 1 to 63 lowercase letters, digits ` +
    "and hyphens, with no hyphen at either end"
  );
}

/** The space that a document name or prefix would lie in: the part before its first slash, if that is a valid name. */
export function spaceOf(name: string): string | undefined {
  const end = name.indexOf("/");
  const space = name.slice(0, Math.max(end, 0));
  return DNS_LABEL.test(space) && !RESERVED.has(space) ? space : undefined;
}

/** A space's own folder inside a data folder or a backup folder. */
export function spaceFolder(folder: string, space: string): string {
  return space === UNLISTED ? folder : usablePath(path.join(folder, SPACES_FOLDER, space));
}

/** Where a data folder keeps the copy of a space's members; see `members/member-copy.ts`. */
export function spaceMembersFolder(folder: string, space: string): string {
  return path.join(folder, "space-members", space);
}

/** A space's own location inside an archive. The URL's query is kept. */
export function spaceArchiveUrl(url: string, space: string): string {
  if (space === UNLISTED) return url;
  const [location = ""] = url.split(/[?#]/, 1);
  return `${location.replace(/\/$/, "")}/${SPACES_FOLDER}/${space}${url.slice(location.length)}`;
}

/** The name of a space's cluster. `cluster` is that of the process, if it has one. */
export function spaceClusterName(cluster: string | undefined, space: string): string {
  return `${cluster ?? ""}/${space}`;
}
