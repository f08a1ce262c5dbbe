/** What of the facts about links reaches the log, and how loud. */
import type { Fact } from "@yarrow/replica";
import { describe, expect, it } from "vitest";
import { FactLog } from "../../src/engine/fact-log.ts";
import type { LogLine } from "../../src/base/monitoring/log.ts";

const MINUTE = 60_000;

function refused(changes: Partial<Extract<Fact, { kind: "link-refused" }>> = {}): Fact {
  return { kind: "link-refused", code: "YARROW_CLUSTER_MISMATCH", detail: "a stranger", url: undefined, ...changes };
}

function noLink(changes: Partial<Extract<Fact, { kind: "no-link" }>> = {}): Fact {
  return { kind: "no-link", url: "ws://b:1", configured: true, code: "ECONNREFUSED", detail: "refused", ...changes };
}

/** A log, and what it wrote of a fact at an instant. */
function createLog(): (fact: Fact, now?: number) => LogLine | undefined {
  let now = 0;
  let written: LogLine | undefined;
  const log = new FactLog(
    (line) => (written = line),
    () => now,
  );
  return (fact, at = 0) => {
    now = at;
    written = undefined;
    log.observe(fact);
    return written;
  };
}

describe("lines about links", () => {
  it("[LNK20] repeated rejections are logged once an hour for each peer", () => {
    const lineOf = createLog();
    const levels = [0, 1, 59, 61].map((minutes) => lineOf(refused(), minutes * MINUTE)?.level);
    expect(levels).toEqual(["warn", "debug", "debug", "warn"]);
    expect(lineOf(refused({ detail: "another" }))?.level).toBe("warn");
    expect(lineOf(refused({ code: "YARROW_LINK_PAUSED" }))?.level).toBe("debug");
  });

  it("[LNK20] the reason for a missing link is logged with a remedy, at a higher level for a configured address", () => {
    const lineOf = createLog();
    expect(lineOf(noLink())).toMatchObject({
      level: "warn",
      fields: { url: "ws://b:1", code: "ECONNREFUSED", hint: expect.stringContaining("Start the remote peer") },
    });
    expect(lineOf(noLink({ configured: false }))?.level).toBe("debug");
    const shutOut = { configured: false, code: "YARROW_CREDENTIAL_REFUSED", detail: "the peer there says: no member" };
    expect(lineOf(noLink(shutOut))?.level).toBe("warn");
    expect(lineOf(noLink({ ...shutOut, url: "ws://c:1" }))?.level).toBe("debug");
    expect(lineOf(noLink({ code: "YARROW_LINK_SELF" }))?.level).toBe("debug");
    expect(lineOf(noLink({ code: "YARROW_LINK_PAUSED" }))?.level).toBe("warn");
    expect(lineOf(refused({ url: "ws://b:1" }))?.level).toBe("debug");
  });
});
