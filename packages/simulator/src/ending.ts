/**
 * The end of a run: heals all faults, reads all stored data, waits for the cluster to go idle, and runs every checker.
 */
import { isAlive } from "@yarrow/protocol";
import { checkAlongRules, findLag, findUnreportedGap } from "./checkers/along-rules.ts";
import { checkAwareness } from "./checkers/awareness.ts";
import { checkStoredBounds } from "./checkers/bounds.ts";
import { checkConvergence, checkEditor, haveEqualRoots } from "./checkers/convergence.ts";
import { checkFingerprints } from "./checkers/fingerprints.ts";
import { checkViews } from "./checkers/views.ts";
import { checkWaiting } from "./checkers/waiting.ts";
import type { Cluster } from "./cluster.ts";
import type { SimulatedPeer } from "./peer.ts";
import { violated } from "./witness.ts";

/** Healed peers must converge within this time: twice the longest dial and anti-entropy backoffs. */
const SETTLE_MS = 120_000;
/** Long enough for every pending dial and anti-entropy round to start. */
const IDLE_MS = 60_000;

/** Makes every peer read all its data, so that corruption is detected and repaired from other peers. */
export function scrub({ peers }: Cluster): void {
  for (const peer of peers) peer.submit({ type: "verify", request: peer.nextId(), deep: false, timeoutMs: 60_000 });
}

/** Checks convergence under the current roles, and that data which cannot replicate is reported. */
export function settleAlongRules(cluster: Cluster): void {
  const { peers } = cluster;
  cluster.runUntil(() => findLag(peers) === undefined, SETTLE_MS);
  cluster.run(IDLE_MS);
  cluster.runUntil(() => findLag(peers) === undefined && findUnreportedGap(peers) === undefined, SETTLE_MS);
  checkAlongRules(peers);
}

export function settle(cluster: Cluster): void {
  const agreed = cluster.runUntil(() => isSettled(cluster), SETTLE_MS);
  if (agreed) cluster.run(IDLE_MS);
  if (agreed && isSettled(cluster)) return;
  checkConvergence(cluster.peers);
  const waiting = cluster.browsers.filter((browser) => !browser.attached && !browser.stale);
  violated("convergence", `${waiting.map(({ place, name }) => `${place} in ${name}`).join(", ")} did not get through`);
}

function isSettled({ peers, browsers, handles }: Cluster): boolean {
  return (
    haveEqualRoots(peers) &&
    browsers.every((browser) => browser.attached || browser.stale) &&
    handles.every((handle) => handle.attached)
  );
}

export function checkEnd(cluster: Cluster): void {
  const { peers } = cluster;
  const agreed = checkConvergence(peers);
  for (const [name, { document, digest }] of agreed) {
    if (isAlive(document.row.incarnation)) cluster.authorship.checkContent(name, document, digest);
  }
  cluster.ledger.check();
  // All data has been read by now, so no corruption may remain.
  for (const peer of peers) checkDisk(cluster, peer);
  for (const browser of cluster.browsers) {
    if (browser.attached) checkEditor(browser.editor, browser.place, agreed);
  }
  checkAwareness(cluster);
  checkViews(cluster);
  for (const { editor, peer } of cluster.handles) checkEditor(editor, `a handle of ${peer.place}`, agreed);
}

export function checkDisk({ monotony, refusals }: Cluster, peer: SimulatedPeer): void {
  // Check this first. A lost row fails two checkers, and this one says what was lost.
  monotony.check(peer);
  checkFingerprints(peer);
  checkStoredBounds(peer);
  checkWaiting(peer);
  refusals.check(peer);
}
