/**
 * Tells the refusal of a user from that of a missing, invalid or expired credential. Both are answered with 401, but only
 * the first makes a device delete its copy of a file.
 */
const answers = new WeakMap<object, string | undefined>();

/** Marks an answer of `authorize`, or the refusal that is made from one. `reason` explains an expired grant. */
export function refusingUser<Answer extends object>(answer: Answer, reason?: string): Answer {
  answers.set(answer, reason);
  return answer;
}

export function refusesUser(answer: object): boolean {
  return answers.has(answer);
}

export function reasonToRefuse(answer: object): string | undefined {
  return answers.get(answer);
}
