/** Interval lookup over the clocks of Yjs clients. */

export interface Span {
  readonly from: number;
  /** One past the last clock. */
  readonly to: number;
}

/** Cuts a range where sorted, disjoint spans begin and end. Yields each part with the span that covers it, if any. */
export function* cutBy<S extends Span>(
  spans: readonly S[] = [],
  { from, to }: Span,
): Generator<Span & { readonly span: S | undefined }, void> {
  let index = 0;
  for (let high = spans.length; index < high;) {
    const middle = (index + high) >>> 1;
    if (spans[middle]!.to <= from) index = middle + 1;
    else high = middle;
  }
  for (let at = from; at < to;) {
    const next = spans[index];
    const span = next !== undefined && next.from <= at ? spans[index++] : undefined;
    const end = Math.min(to, span?.to ?? next?.from ?? to);
    yield { from: at, to: end, span };
    at = end;
  }
}
