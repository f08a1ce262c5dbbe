import { once } from "node:events";
import { describe, expect, it } from "vitest";
import { WebSocket } from "ws";
import { SESSIONS_MAX } from "../../src/base/limits.ts";
import type { LogLine } from "../../src/base/monitoring/log.ts";
import { SessionLimit } from "../../src/sessions/session-limit.ts";
import { startPeer, until } from "../peers.ts";
import { RawClient } from "../raw-clients.ts";

describe("the limit of browser sessions", () => {
  it("[LNK10] is what was asked for, as far as files can be opened", () => {
    expect(new SessionLimit({ openFilesMax: 1_000_000 }).max).toBe(SESSIONS_MAX);
    expect(new SessionLimit({ maxSessions: 50_000, openFilesMax: 1_000_000 }).max).toBe(50_000);
    const { max } = new SessionLimit({ maxSessions: 50_000, openFilesMax: 1_024 });
    expect(max).toBeGreaterThan(500);
    expect(max).toBeLessThan(1_024);
  });

  it("[LNK10] is logged once a minute while it is reached, with the setting that raises it", () => {
    const lines: LogLine[] = [];
    let now = 0;
    const log = (line: LogLine): void => void lines.push(line);
    const limit = new SessionLimit({ maxSessions: 2, log, clock: () => now });
    expect([0, 1, 2, 2, 2].map((sessions) => limit.admits(sessions))).toEqual([true, true, false, false, false]);
    expect(lines).toMatchObject([{ level: "warn", fields: { sessions: 2, maxSessions: 2, refused: 1 } }]);
    expect(lines[0]?.message).toContain("max-sessions");
    now = 60_000;
    limit.admits(2);
    expect(lines).toMatchObject([{}, { fields: { refused: 3 } }]);
    new SessionLimit({ maxSessions: 50_000, log, openFilesMax: 1_024 }).admits(1_000);
    expect(lines.at(-1)?.message).toContain("ulimit -n");
  });

  it("[LNK10] is configurable, and a client beyond it is admitted after another disconnects", async () => {
    const lines: LogLine[] = [];
    const peer = await startPeer({ maxSessions: 2, log: (line) => lines.push(line) });
    const url = peer.url ?? "";
    const first = await RawClient.browser(url, "a");
    await RawClient.browser(url, "b");
    const [refusal] = (await once(new WebSocket(`${url}/c`), "error")) as [Error];
    expect(refusal.message).toContain("503");
    expect(lines.filter(({ message }) => message.includes("max-sessions"))).toHaveLength(1);
    first.close();
    await until(() => peer.status().sessions === 1);
    await RawClient.browser(url, "c");
    expect(peer.status().sessions).toBe(2);
  });

  it.each([0, 1.5, -1, Number.NaN, "9"])("[API1] refuses %s", async (maxSessions) => {
    await expect(startPeer({ maxSessions: maxSessions as number })).rejects.toMatchObject({
      code: "YARROW_CONFIG_INVALID",
    });
  });
});
