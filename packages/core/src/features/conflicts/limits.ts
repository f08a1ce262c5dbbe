/** Limits on conflicts, and on the search for them. */

/** Open conflicts per document. Beyond it, the peer keeps one version of the losing side instead. */
export const CONFLICTS_MAX = 1_000;
/** The size of one document's conflicts. Beyond it, the peer keeps such a version too. */
export const CONFLICT_BYTES_MAX = 4 * 1024 * 1024;
/** The size of conflicts that any document may have, however small it is. */
export const CONFLICT_BYTES_FREE = 16 * 1024;
/** What each byte of the document adds to that, so that a client cannot make the peer store much more than it wrote. */
export const CONFLICT_BYTES_PER_BYTE = 32;
/** The longest pause before the version of the losing side is replaced. It starts at a second, and doubles each time. */
export const SURPLUS_PAUSE_MAX_MS = 3_600_000;

/** The finding of a word that is gone is kept for at least this long. It may return, or a third side may need it. */
export const GONE_WORDS_KEPT_MS = 86_400_000;
/** The texts that one listing has as the `value` of joined words. Further ones have only the word. */
export const WORD_VALUES_CHARACTERS_MAX = 1024 * 1024;
/** Findings of blocks that a peer remembers to have looked up in its log. It looks up a forgotten one again. */
export const WITNESSED_BLOCKS_MAX = 10_000;

/** The pause between a change and its examination, in which further changes gather. */
export const SEARCH_DELAY_MS = 500;
/** For this long after a link has come up, there is no such pause. */
export const SEARCH_AT_ONCE_MS = 2_000;
/** Searches of a document in a row that may find nothing before the next one has to wait. */
export const SEARCH_MISSES_FREE = 3;
/** That pause, as a multiple of the time that the last search took. */
export const SEARCH_PAUSE_FACTOR = 20;
/** The shortest such pause. */
export const SEARCH_PAUSE_MIN_MS = 2_000;
/** The longest such pause. */
export const SEARCH_PAUSE_MAX_MS = 10_000;
/** The longest pause before a search that keeps failing is tried again. */
export const SEARCH_RETRY_MAX_MS = 600_000;

/** The end of a promoted follower's log in which its writer may have left work even without a backlog. */
export const INHERITED_RECENT_MS = 60_000;
/** The documents that a promoted follower searches. Those that have changed last are chosen. */
export const INHERITED_DOCUMENTS_MAX = 50_000;
/** The log rows in which it looks for them. */
export const INHERITED_ROWS_MAX = 1_000_000;
/** Each time that such a search has run out of time, its time limit doubles, up to this. */
export const INHERITED_TIMEOUT_MAX_MS = 7 * 86_400_000;
/** A follower's search marks are handed to the store this long after they have moved. */
export const MARKS_WRITE_MS = 5_000;

/** Log rows that are checked on the event loop, instead of being searched in the worker thread. */
export const CHECK_ROWS_MAX = 256;
/** The size of those rows. Checking them takes about two milliseconds. */
export const CHECK_BYTES_MAX = 32 * 1024;
/** An outline that has not been used for this long is dropped. */
export const OUTLINE_IDLE_MS = 3_600_000;

/** Documents with hidden content that is no conflict, whose every change is examined. */
export const HIDDEN_NAMES_MAX = 50_000;
/** Documents for which the last write that did not come from a connected editor is remembered. */
export const OFFLINE_NAMES_MAX = 10_000;

/** The states that devices have made their latest writes on, which are kept until those writes have been searched. */
export const BASES_BYTES_MAX = 16 * 1024 * 1024;
/** Such states per document. */
export const BASES_MAX = 4;
/** How long one is kept if its write needs no search. */
export const BASE_IDLE_MS = 10_000;

/** The deletions of returning clients, which are kept until they have been searched. */
export const SENT_DELETIONS_BYTES_MAX = 16 * 1024 * 1024;
/** Such clients per document. */
export const SENT_DELETIONS_MAX = 64;

/** Documents whose conflicts are dismissed at a time, so that they share their commits. */
export const DISMISSALS_AT_ONCE = 64;

/** From this many conflicts of a document on, one is dismissed, or a word restored, without reading the others. That takes memory for each. */
export const CLOSINGS_MIN = 32;

/** The JSON of the `changes` in one document's conflicts. Further conflicts get theirs when these are resolved. */
export const CHANGES_CHARACTERS_MAX = 16 * 1024 * 1024;
/** The copies of a document in which conflicts that only add content are tried out, to list their `changes`. */
export const PREVIEW_BYTES_MAX = 4 * 1024 * 1024;
/** The pause between a restore's checks for the state in which another site has deleted the document. */
export const DELETED_STATE_POLL_MS = 50;

/** How long the other sides of a joined text or array can still be restored after one of them. */
export const CLOSED_RIVALS_MS = 3_600_000;
/** Such sides that a peer remembers. The oldest go first. */
export const CLOSED_RIVALS_MAX = 1_000;
/** The JSON of the sides of one text or array that it remembers. */
export const CLOSED_RIVALS_CHARACTERS_MAX = 64 * 1024;
