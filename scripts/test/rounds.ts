/** Round counts for randomized tests: the full count with `npm test -- --all` (as in CI), otherwise a quarter. */
export const IS_FULL_RUN = process.env["TEST_ALL"] !== undefined;

export function rounds(inFullRun: number): number {
  return IS_FULL_RUN ? inFullRun : Math.ceil(inFullRun / 4);
}

/** 1, 2, 3 and so on, one for each round. */
export function seeds(inFullRun: number): number[] {
  return Array.from({ length: rounds(inFullRun) }, (_, index) => index + 1);
}

/** The cases of a sweep, of which a plain run takes the first quarter. Put the most representative ones first. */
export function sweep<Case>(cases: readonly Case[]): readonly Case[] {
  return cases.slice(0, rounds(cases.length));
}
