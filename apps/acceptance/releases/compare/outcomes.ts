/**
 * Decides whether two releases differ in one observation.
 *
 * Yjs breaks ties by random client ids, so one program can have several right outcomes. The releases agree if they have
 * the same set. They differ if one keeps producing an outcome that the other never has. Until either is the case, both
 * are sampled again, equally often. Equal releases produce each outcome with equal probability, so the chance that all
 * its n occurrences fall to one of them is at most 2 / 2^n.
 */

export interface Sample {
  /** Each round starts new processes, so its samples owe nothing to the timing of another round. */
  readonly round: number;
  readonly outcome: unknown;
}

export interface Plan {
  /** The samples that each round takes. */
  readonly rounds: readonly number[];
  /** An outcome is a difference once it has occurred this often, in this many rounds. */
  readonly timesMin: number;
  readonly roundsMin: number;
}

/** For scenarios whose outcomes depend on random ids. */
export const RANDOM: Plan = { rounds: [1, 4, 8, 8, 14, 14, 15], timesMin: 20, roundsMin: 4 };
/** For scenarios with one outcome. Only a timeout on a busy machine adds another. */
export const FIXED: Plan = { rounds: [1, 1, 1], timesMin: 3, roundsMin: 3 };

export type Verdict =
  | { readonly kind: "equal" | "open" }
  | { readonly kind: "different"; readonly lines: readonly string[] };

const SHOWN_LENGTH_MAX = 300;

/** `isClaimed` says whether an outcome of the newer release is a correction. */
export function judge(
  older: readonly Sample[],
  newer: readonly Sample[],
  plan: Plan,
  isClaimed: (outcome: unknown) => boolean,
): Verdict {
  const [before, after] = [tally(older), tally(newer)];
  const pairs = before.flatMap((was) =>
    after.map((now) => {
      const lines = differences(was.outcome, now.outcome);
      return { was, now, lines: lines.length > 0 && isClaimed(now.outcome) ? [] : lines };
    }),
  );
  const unmatched = [...after, ...before]
    .map((own) => ({ own, others: pairs.filter(({ was, now }) => was === own || now === own) }))
    .filter(({ others }) => others.every(({ lines }) => lines.length > 0));
  if (unmatched.length === 0) return { kind: "equal" };
  const proven = unmatched.find(({ own }) => own.times >= plan.timesMin && own.rounds >= plan.roundsMin);
  if (proven === undefined || Math.min(older.length, newer.length) < plan.timesMin) return { kind: "open" };
  const [nearest] = proven.others.toSorted((a, b) => a.lines.length - b.lines.length);
  return { kind: "different", lines: nearest!.lines };
}

/** One line for each place in which two JSON values differ. A key that only the newer one has is no difference. */
export function differences(was: unknown, now: unknown, path = ""): string[] {
  const isComparable = Array.isArray(was)
    ? Array.isArray(now) && now.length === was.length
    : isObject(was) && isObject(now) && !Array.isArray(now);
  if (!isComparable) return was === now ? [] : [`${path || "."} was ${show(was)}, and is ${show(now)}`];
  return Object.entries(was as object).flatMap(([key, inner]) =>
    differences(inner, (now as Record<string, unknown>)[key], `${path}.${key}`),
  );
}

function tally(samples: readonly Sample[]): { outcome: unknown; times: number; rounds: number }[] {
  return [...Map.groupBy(samples, ({ outcome }) => JSON.stringify(outcome)).values()].map((equal) => ({
    outcome: equal[0]!.outcome,
    times: equal.length,
    rounds: new Set(equal.map(({ round }) => round)).size,
  }));
}

function isObject(value: unknown): value is object {
  return typeof value === "object" && value !== null;
}

function show(value: unknown): string {
  const text = value === undefined ? "missing" : JSON.stringify(value).replaceAll('\\"', "'");
  return text.length > SHOWN_LENGTH_MAX ? `${text.slice(0, SHOWN_LENGTH_MAX)}…` : text;
}
