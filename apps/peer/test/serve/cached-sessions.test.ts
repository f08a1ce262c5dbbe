import { EventEmitter } from "node:events";
import { expect, it } from "vitest";
import { withCachedSessions } from "../../src/serve/cached-sessions.ts";

it("reads the peer's status after a session has opened or closed, and otherwise every sixth time", () => {
  let reads = 0;
  const peer = Object.assign(new EventEmitter(), { status: () => ({ sessions: ++reads }) });
  const view = withCachedSessions(peer as never);
  const ask = (): number => view.status().sessions;
  expect(Array.from({ length: 8 }, ask)).toEqual([1, 1, 1, 1, 1, 1, 2, 2]);
  peer.emit("session-opened");
  expect([ask(), ask()]).toEqual([3, 3]);
  peer.emit("session-closed");
  expect([ask(), ask()]).toEqual([4, 4]);
});
