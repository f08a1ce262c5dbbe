/**
 * The numbers that decide which edit a write makes, and whether it is refused. They are part of the edit's format: peers
 * with different values would apply a repeated request twice. `test/recorded-writes.test.ts` notices a change to any.
 */

// Blocks and elements of arrays

/** The weight of an `id`, which decides similarity by itself. */
export const ID_WEIGHT = 1_000;
/** The share of the weight of both elements that they must have in common to be paired anywhere. */
export const MOVED_SHARE = 0.5;
/** The share of the weight of the smaller element that they must have in common to be paired in place. */
export const RECORD_SHARE = 0.5;
export const PROSE_SHARE = 0.2;
/** The largest number of combinations that are all compared. */
export const COMPARISONS_MAX = 400;
/** A word that is in more elements than this does not help to find the counterpart of an element. */
export const HOLDERS_MAX = 8;
/** How many unchanged elements are read to learn which words are common. */
export const SAMPLE_MAX = 50;
/** Unrelated sentences share words of up to this length, such as articles. They have weight 1. */
export const SHORT_WORD_MAX = 3;
export const WORD_WEIGHT = 3;
/** The first cell of a row usually names its subject. */
export const SUBJECT_WEIGHT = 6;
/** The largest edit distance that is searched among repeated elements. The time grows with its square. */
export const EDIT_DISTANCE_MAX = 200;
/** How often a gap is divided again at elements that are unique within it. */
export const ROUNDS_MAX = 8;
/** How many stored values in one place decide whether a new value is a shared type. */
export const EXAMPLES_MAX = 64;
/** A stored record is such an example for a new one if they have more than this share of the smaller one's keys in common. */
export const COMMON_KEYS_SHARE = 0.5;

// Words of rich text

/** A longer run of letters counts as several words. */
export const WORD_LETTERS_MAX = 256;
/** Equal words that show a move by themselves, wherever they are. */
export const PASSAGE_WORDS = 4;
/** A block was split off or joined on if another block has at least this many of its words, and this share of them. */
export const SPLIT_WORDS = 2;
export const SPLIT_SHARE = 0.5;
/** Runs belong to one passage if at most this many tokens between them have changed. */
export const CHANGED_TOKENS_MAX = 3;
/** A block that keeps a smaller share of its characters is rewritten, and keeps none. */
export const KEPT_SHARE = 0.15;
/** A block is also rewritten if it has this many longer words before and after, and keeps none of them. */
export const REWRITTEN_WORDS = 4;
/** A comment on exactly the words that are replaced passes to the new ones if there are at most this many tokens. */
export const CORRECTION_TOKENS_MAX = 3;
/** Changed blocks whose words are in memory together. A passage is not followed from one batch into another. */
export const BATCH_BLOCKS_MAX = 10_000;

// Plain text

/** The largest edit distance, in characters, for which a minimal diff is searched. The time grows with its square. */
export const CHARACTER_EDITS_MAX = 1_000;
/** Characters in both texts for which it is searched. The diff makes a string of each. */
export const COMPARED_CHARACTERS_MAX = 4_000_000;
/** Changes in one text. Each takes up to three Yjs items, so beyond this number neighbouring changes are joined. */
export const CHANGES_MAX = 30_000;
/** Lines or words of one piece that are compared. The search makes a string of each. */
export const COMPARED_TOKENS_MAX = 500_000;
/** The largest edit distance, in lines, for which a minimal diff of whole lines is searched. */
export const LINE_EDITS_MAX = 1_000;

// Merging with concurrent edits

/** Characters on each side of a change whose ids are not trusted. */
export const CONTEXT_CHARACTERS = 200;
/** Runs belong to one passage if at most this many characters between them have changed. */
export const CHANGED_CHARACTERS_MAX = 30;
/** A passage that a user has typed again can have moved only if more than this share of its characters is equal. */
export const RETYPED_SHARE = 0.5;
/** Plain text that a write may replace in one piece around a user's typing, which ends up at its edge. */
export const REPLACED_CHARACTERS_MAX = 200;
/** Runs of concurrent typing that one write may move. Each adds a client id to the document. */
export const CARRIED_RUNS_MAX = 1_000;
