/** The short and full forms of long tests. `npm test -- --all` runs the full forms. */
export const IS_FULL_RUN = process.env["TEST_ALL"] !== undefined;

/**
 * The options of a test that a plain `npm test` skips: a run at full scale or a complete end-to-end scenario. A shorter
 * test of the same feature must remain. Running the file by itself includes the test.
 */
export const LONG = { tags: ["long"] };

/** The number of rounds of a randomized test. A plain run takes a tenth, and at least one. */
export function rounds(inFullRun: number): number {
  return IS_FULL_RUN ? inFullRun : Math.ceil(inFullRun / 10);
}

/** The seeds in the variable `TEST_SEEDS`, or else the fixed ones. */
export function seedsOr(fixed: number[]): number[] {
  return process.env["TEST_SEEDS"]?.match(/\d+/g)?.map(Number) ?? fixed;
}

/** 1, 2, 3 and so on up to `last`, even in a plain run, unless `TEST_SEEDS` names others. */
export function seedsUpTo(last: number): number[] {
  return seedsOr(Array.from({ length: last }, (_, index) => index + 1));
}

/** 1, 2, 3 and so on, one for each round, unless `TEST_SEEDS` names others. */
export function seeds(inFullRun: number): number[] {
  return seedsUpTo(rounds(inFullRun));
}

/** The cases of a sweep, of which a plain run takes the first tenth. Put the most representative ones first. */
export function sweep<Case>(cases: readonly Case[]): readonly Case[] {
  return cases.slice(0, rounds(cases.length));
}
