/** Shorter pauses for the peers that a test starts in this process. Each lasts until the end of that test. */
import { onTestFinished } from "vitest";
import { delays } from "../src/base/delays.ts";

export function shortenArchiveDelays() {
  replace("archive", { turnMs: 50, ownMs: 100, othersMs: 700, othersYoungestMs: 500 });
}

/** For a test that waits by itself until the consumers have found each other. */
export function skipConsumerDiscovery() {
  replace("consumerDiscoveryMs", 0);
}

/** Call it before the peer starts. */
export function shortenDiskStall(ms = 200) {
  replace("diskStallMs", ms);
}

export function holdEarlyRequests(ms) {
  replace("earlyRequestMs", ms);
}

export function awaitLateRequests(ms) {
  replace("lateRequestMs", ms);
}

/** A restore waits until the deleting site's state has arrived, however busy the machine is. */
export function awaitDeletedStates() {
  replace("deletedStateWaitMs", 120_000);
}

function replace(name, value) {
  const usual = delays[name];
  delays[name] = value;
  onTestFinished(() => void (delays[name] = usual));
}
