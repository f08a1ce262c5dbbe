/** Public types: waiting until embedded peers have finished. See docs/guides/testing.md. */

export interface SettledOptions {
  /** Default 30,000. */
  readonly timeoutMs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
}
