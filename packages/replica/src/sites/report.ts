/** What is kept of a health report from another machine. */
import type { HealthReport } from "@yarrow/protocol";
import { HEALTH_PROBLEMS_MAX, isAppVersion } from "@yarrow/protocol";

/** The form of a state or of a problem's name. It is harmless in a page, in a terminal and in a metric's label. */
const WORD = /^[A-Za-z][\w-]{0,31}$/;
const MALFORMED_WORD = "other";

/** Keeps the words of later releases, and replaces anything else. */
export function cleanReport(report: HealthReport): HealthReport {
  const { state, problems, freePercent, repairs, quarantined, appVersion } = report;
  return {
    state: cleanWord(state),
    problems: [...new Set(problems.map(cleanWord))].slice(0, HEALTH_PROBLEMS_MAX),
    freePercent: freePercent === undefined ? undefined : Math.min(100, freePercent),
    repairs,
    quarantined,
    appVersion: isAppVersion(appVersion) ? appVersion : undefined,
  };
}

function cleanWord(word: string): string {
  return WORD.test(word) ? word : MALFORMED_WORD;
}
