/**
 * The log of a peer that has no `log` option. Such a peer would otherwise fail in silence, so each new problem and each
 * reason for a rejected link becomes one process warning.
 */
import type { LogLine } from "./log.ts";
import { isProblemMessage } from "./problems.ts";

/** The other peer is merely not running or not reachable, or an operator has paused the link. */
const NO_REJECTION = /^(?:E(?!RR_)[A-Z_]+|.*TIMEOUT.*|YARROW_LINK_PAUSED)$/;
/** Warnings per peer. Codes can come from other peers, so their number needs a limit. */
const WARNINGS_MAX = 100;

export function logAsWarnings(): (line: LogLine) => void {
  const warned = new Set<string>();
  return ({ level, message, fields: { fact, code = "", detail, url, hint } }) => {
    const isLink = fact === "link-refused" || fact === "no-link";
    if (isLink ? level === "debug" || NO_REJECTION.test(String(code)) : !isProblemMessage(message)) return;
    const key = `${message} ${String(code)}`;
    if (warned.has(key) || warned.size >= WARNINGS_MAX) return;
    warned.add(key);
    const facts = [message, url, detail].filter((part) => typeof part === "string").join(": ");
    const advice = [hint, "Pass `log` to createPeer to receive all messages."].filter(
      (part) => typeof part === "string",
    );
    process.emitWarning(facts, { type: "YarrowWarning", detail: advice.join(" ") });
  };
}
