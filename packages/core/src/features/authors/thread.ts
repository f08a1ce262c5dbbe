/** What worker threads use of this feature. */
export { planPruning } from "./plan-pruning.ts";
export { readAuthors, readAuthorsJson } from "./read-authors.ts";
