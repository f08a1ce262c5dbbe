/** Public types: full-text search. */

export interface SearchMethods {
  /**
   * Finds the documents that contain every word of `text`, best match first. The text is plain: no character has a
   * special meaning, and case and accents are ignored. Results depend only on the documents within `prefix`.
   * Errors: YARROW_CONFIG_INVALID, YARROW_QUERY_OFF, YARROW_QUERY_NOT_READY (the index is being built),
   * YARROW_QUERY_BUSY, YARROW_QUERY_TIMEOUT, YARROW_QUERY_FAILED.
   */
  search(text: string, options?: SearchOptions): Promise<SearchResults>;
}

export interface SearchOptions {
  /** Searches only documents whose names start with this prefix. */
  readonly prefix?: string | undefined;
  /** Lets the last word of the text match every word that begins with it, as a search box needs. Default false. */
  readonly typeahead?: boolean | undefined;
  /**
   * Matches more, for a search box: other endings of a word, the part of the name after its last slash, and a record's
   * integers. One of the words is then enough, and documents with more of them rank higher. Default false.
   */
  readonly loose?: boolean | undefined;
  /** The most results to return. Default 20, at most 100. */
  readonly limit?: number | undefined;
  /** How many results to skip, for paging. Default 0. */
  readonly offset?: number | undefined;
  /** A consistency token. The search waits, within its timeout, until the index includes that write. */
  readonly waitFor?: string | undefined;
  /**
   * The timeout in milliseconds. Default 5,000, at most 60,000. It does not limit the wait for recent edits to be
   * indexed, which can take seconds, so use `signal` for a firm deadline.
   */
  readonly timeoutMs?: number | undefined;
  /** Ends the search and all of its waits. `AbortSignal.timeout(200)` is a firm deadline. */
  readonly signal?: AbortSignal | undefined;
}

export interface SearchResults {
  /** Ordered by score, then by name. */
  readonly results: readonly SearchResult[];
  /** The number of matching documents, regardless of `limit` and `offset`. */
  readonly total: number;
  /** Up to 100 names within `prefix` that were not searched, because their content is lost. Absent if there are none. */
  readonly unreadable?: readonly string[] | undefined;
}

export interface SearchResult {
  readonly name: string;
  /** The relevance of the text (BM25) and the title. Higher is better. Scores of different searches are not comparable. */
  readonly score: number;
  /** An excerpt of up to about 200 characters. It is plain text, so display it as text and never as HTML. */
  readonly snippet: string;
  /** The matching words in `snippet`, in order, as UTF-16 offsets for `snippet.slice(start, end)`. */
  readonly highlights: readonly { readonly start: number; readonly end: number }[];
}
