/** Finds, lists and restores content that a merge has hidden. */
export { PeerConflicts } from "./peer-conflicts.ts";
export { conflictNotFound, visibleTo, withoutRemoved } from "./visibility.ts";
