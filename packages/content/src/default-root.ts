/** The rule that every choice of a default root shares. It imports nothing, so that a command can load it. */

/** The text root in which an import keeps the front matter of a page with rich text. */
export const FRONT_MATTER_ROOT = "frontMatter";

/** The roots that a request without a root may mean. Front matter never makes that choice ambiguous. */
export function defaultRootCandidates(roots: readonly string[]): readonly string[] {
  return roots.length > 1 ? roots.filter((root) => root !== FRONT_MATTER_ROOT) : roots;
}
