/** When to wake for a cache whose entries expire after a period without use. */

/** The wake-up comes this share of the period late, so that it evicts many entries instead of one per millisecond. */
const SLACK = 1 / 20;

export function idleDeadline(usedAt: number, idleMs: number): number {
  return usedAt + idleMs + Math.floor(idleMs * SLACK);
}
