/** A node of the set tree, and arithmetic on its sums. */

/** Four wrapping 32-bit lanes. They are stored as small integers to save memory with a million nodes. */
export type Sum = [number, number, number, number];

/** What the leaves below a node add up to, or a change of that. */
export interface Totals {
  readonly sum: Sum;
  readonly count: number;
  readonly stamp: number;
}

export class TreeNode implements Totals {
  #a = 0;
  #b = 0;
  #c = 0;
  #d = 0;
  /** Documents below it. */
  count = 0;
  /** Identifies the stored leaves from which the sum was computed. See `BranchCache`. */
  stamp = 0;
  /** A branch whose totals come from the cache. The nodes below it are not in memory. */
  isUnread = false;
  /** 16 slots, undefined where a child is empty. Undefined for a leaf. */
  children: (TreeNode | undefined)[] | undefined = undefined;
  /** The tree's epoch in which this node was last saved for rollback. */
  savedIn = 0;

  add({ sum: [a, b, c, d], count, stamp }: Totals): void {
    this.count += count;
    this.stamp = (this.stamp + stamp) | 0;
    this.#a = (this.#a + a) | 0;
    this.#b = (this.#b + b) | 0;
    this.#c = (this.#c + c) | 0;
    this.#d = (this.#d + d) | 0;
  }

  get sum(): Sum {
    return [this.#a, this.#b, this.#c, this.#d];
  }

  set sum([a, b, c, d]: Sum) {
    this.#a = a;
    this.#b = b;
    this.#c = c;
    this.#d = d;
  }
}

export function subtract(a: Totals, b: Totals): Totals {
  const { sum } = b;
  return {
    sum: a.sum.map((lane, at) => (lane - sum[at]!) | 0) as Sum,
    count: a.count - b.count,
    stamp: a.stamp - b.stamp,
  };
}

export function zeroSum(): Sum {
  return [0, 0, 0, 0];
}

export function addSum(sum: Sum, other: Sum): void {
  for (let lane = 0; lane < 4; lane++) sum[lane] = (sum[lane]! + other[lane]!) | 0;
}

/** The lanes as 16 bytes, each little-endian. */
export function sumBytes(sum: Sum): Uint8Array {
  const bytes = new Uint8Array(16);
  for (let at = 0; at < bytes.length; at++) bytes[at] = sum[at >> 2]! >>> (8 * (at & 3));
  return bytes;
}

/** The hex digit at an index of a path or key, from 0 to 15. */
export function digitAt(path: string, at: number): number {
  const code = path.charCodeAt(at);
  return code >= 97 ? code - 87 : code - 48;
}
