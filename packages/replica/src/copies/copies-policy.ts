/**
 * The write concern: how many other peers must commit an edit before it is acknowledged, and what happens if they do
 * not.
 */
import { COPIES_MAX, assert } from "@yarrow/protocol";

export interface CopiesPolicy {
  /** Number of distinct other peers. With 0, an edit is acknowledged as soon as it is committed here. */
  readonly copies: number;
  /** `wait`: wait indefinitely. `degrade`: after `timeoutMs`, acknowledge without copies until the peers are back. */
  readonly whenMissing: "wait" | "degrade";
  /** Milliseconds that an edit waits before the peer degrades or, with `wait`, reports it as overdue. */
  readonly timeoutMs: number;
  /** Nobody has asked for `copies`, so they are required only while a writer is expected (`expected-writer.ts`). */
  readonly isAutomatic?: boolean;
}

export const NO_COPIES: CopiesPolicy = { copies: 0, whenMissing: "wait", timeoutMs: 10_000 };

/** Fills in defaults and checks the values. */
export function createCopiesPolicy(given: Partial<CopiesPolicy> = {}): CopiesPolicy {
  const policy = { ...NO_COPIES, ...given };
  const { copies, whenMissing, timeoutMs } = policy;
  assert(
    Number.isInteger(copies) && copies >= 0 && copies <= COPIES_MAX,
    `copies must be a whole number from 0 to ${COPIES_MAX}, not ${copies}`,
  );
  assert(
    whenMissing === "wait" || whenMissing === "degrade",
    `whenMissing must be wait or degrade, not ${whenMissing}`,
  );
  assert(Number.isFinite(timeoutMs) && timeoutMs >= 1, `timeoutMs must be a number of at least 1, not ${timeoutMs}`);
  return policy;
}
