/** Finds the space that an HTTP request names. It never looks at the list of spaces, so it can run before authentication. */
import { spaceOf } from "../scopes/space-name.ts";

/** Splits `/shop-7/changes` into the space and `/changes`. No route starts with a valid space name. */
export function splitSpacePath(path: string): { readonly space: string | undefined; readonly path: string } {
  const space = spaceOf(path.slice(1));
  const rest = path.slice(1 + (space ?? "").length);
  return space === undefined || rest === "/" ? { space: undefined, path } : { space, path: rest };
}
