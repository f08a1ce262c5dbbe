/** What it takes to claim a difference as a correction. */

export interface Correction {
  /** Matches the names of the observations, as the comparison prints them. */
  readonly observations: RegExp;
  /** Matches the JSON of their new outcome. Any other change to them is still a difference. */
  readonly outcome: RegExp;
  /** Why the earlier result was wrong. */
  readonly reason: string;
  /** A sentence of the changelog, from a section above that of the previous release. */
  readonly changelog: string;
}

export function claims(correction: Correction, observation: string, outcome: unknown): boolean {
  return correction.observations.test(observation) && correction.outcome.test(JSON.stringify(outcome));
}

/** Returns one line for each correction that lacks its reason or its sentence in the changelog. */
export function checkClaims(corrections: readonly Correction[], changelog: string, previous: string): string[] {
  const unwrap = (text: string): string => text.replaceAll(/\s+/g, " ").trim();
  const undated = changelog.replaceAll(/^(## \S+) - .*$/gm, "$1");
  const unreleased = unwrap(undated.split(`\n## ${previous}\n`)[0]!);
  return corrections.flatMap(({ observations, reason, changelog: sentence }) => {
    if (unwrap(reason) === "") return `The correction of /${observations.source}/ has no reason.`;
    const isListed = /\w \w.*\.$/.test(unwrap(sentence)) && unreleased.includes(unwrap(sentence));
    return isListed
      ? []
      : `The changelog since ${previous} lacks the sentence for /${observations.source}/: "${sentence}"`;
  });
}
