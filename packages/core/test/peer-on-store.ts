/** A peer whose store the test holds in its hands, to fill its disk or to make it fail. */
import { randomBytes } from "node:crypto";
import type { ClusterId, ProcessId } from "@yarrow/protocol";
import { Replica } from "@yarrow/replica";
import { onTestFinished } from "vitest";
import type { Peer } from "../src/api/peer.ts";
import { createCredentials } from "../src/members/credentials.ts";
import { Listener } from "../src/server/listener.ts";
import { createClock } from "../src/base/time/clock.ts";
import { Scheduler } from "../src/base/time/scheduler.ts";
import { FolderMarks } from "../src/peer/folder-marks.ts";
import { checkOptions } from "../src/peer/options.ts";
import { ArrivalTimes } from "../src/features/history/arrival-times.ts";
import { RunningPeer } from "../src/peer/peer.ts";
import { openSqliteStore, recordBoot } from "../src/store/open-store.ts";
import type { SqliteStore } from "../src/store/sqlite-store.ts";

export interface PeerOnStore {
  readonly peer: Peer;
  readonly store: SqliteStore;
}

/** Opens the folder and starts a listening peer on it; closed after the test. */
export async function startOnStore(data: string): Promise<PeerOnStore> {
  const options = checkOptions({ data, listen: "127.0.0.1:0" });
  const clock = createClock();
  const store = openSqliteStore({ folder: options.folder, durability: "full", now: clock });
  const marks = new FolderMarks(options, store, false);
  recordBoot(store, clock());
  const listener = new Listener({ host: "127.0.0.1", port: 0 });
  await listener.listen();
  const processId = randomBytes(8).toString("hex") as ProcessId;
  const replica = new Replica({
    store,
    random: Math.random,
    processId,
    clusterId: "c".repeat(32) as ClusterId,
    addresses: [],
    peers: [],
    discovery: false,
    now: clock(),
  });
  const running = new RunningPeer({
    credentials: createCredentials(options.folder, options.trust, options.log),
    addresses: [],
    options,
    marks,
    scheduler: new Scheduler(),
    store,
    replica,
    listener,
    processId,
    clock,
    times: new ArrivalTimes(clock, store),
    random: Math.random,
  });
  const { peer } = running;
  onTestFinished(() => peer.close());
  await running.start();
  return { peer, store };
}
