/** Moves a space to another group of peers while tabs type, following the steps of docs/guides/move-a-space.md. */
import { SwitchedProxy } from "../move/switched-proxy.ts";
import { type Progress, silent } from "../../output/progress.ts";
import type { Result } from "../../output/results.ts";
import { makeScratch } from "../../scratch.ts";
import { quantile } from "../../measuring/statistics.ts";
import { pause } from "../../waiting.ts";
import { Group, SPACE } from "./group.ts";
import { type Typed, Typists, typingChecks } from "./typists.ts";

/** The longest allowed time from a keystroke until another tab shows it. */
const WAIT_MS_MAX = 3_000;

export interface MoveSpaceOptions {
  readonly tabs: number;
  readonly documents: number;
  /** Peers in each group. */
  readonly peers: number;
  /** Time between two characters of one tab. */
  readonly paceMs: number;
  /** How long the tabs keep typing after each step. */
  readonly stepSeconds: number;
}

export interface MoveSpaceReport extends Typed {
  /** How long each `yarrow wait --equal` took. */
  readonly equalMs: readonly number[];
}

export async function runMoveSpace(options: MoveSpaceOptions, progress: Progress = silent): Promise<MoveSpaceReport> {
  const { tabs, documents, peers, paceMs, stepSeconds } = options;
  await using scratch = await makeScratch("move-space");
  await using old = await Group.start(scratch, "old", peers, { [SPACE]: {} });
  await using fresh = await Group.start(scratch, "new", peers, { [SPACE]: "away" });
  await using routers = new AsyncDisposableStack();
  const routes: SwitchedProxy[] = [];
  for (const peer of old.peers) routes.push(routers.use(await SwitchedProxy.open(peer.options.port)));
  await old.waitUntilEqual(peers - 1);
  using typists = new Typists(
    routes.map(({ url }) => url),
    tabs,
    documents,
  );
  const typeOn = (): Promise<void> => pause(1_000 * stepSeconds);
  const equalMs: number[] = [];
  const waitUntilEqual = async (): Promise<void> => {
    const began = performance.now();
    await fresh.waitUntilEqual(2 * peers - 1);
    equalMs.push(performance.now() - began);
  };
  await typists.start(paceMs);
  await typeOn();

  progress.say("hosting the space in both groups");
  const both = { peer: [...fresh.urls, ...old.urls] };
  await Promise.all([old.list(both), fresh.list(both)]);
  await waitUntilEqual();
  await typeOn();

  progress.say("switching the route");
  // The first router drops its connections. The others keep theirs, so both groups take writes for a while.
  for (const [at, route] of routes.entries())
    route[at === 0 ? "switchTo" : "redirectTo"](fresh.peers[at]!.options.port);
  await typeOn();
  await waitUntilEqual();

  progress.say("removing the space from the old group");
  await Promise.all([old.list("away"), fresh.list({})]);
  await typeOn();
  return { ...(await typists.finish(fresh.urls)), equalMs };
}

export function moveSpaceResult(report: MoveSpaceReport, options: MoveSpaceOptions): Result {
  const { characters, lost, doubled, waitsMs, equalMs } = report;
  const longestMs = waitsMs.at(-1) ?? Number.POSITIVE_INFINITY;
  const waits = [quantile(waitsMs, 0.5).toFixed(1), longestMs.toFixed(0), Math.max(...equalMs).toFixed(0)];
  return {
    workload: "move-space",
    summary: `${options.tabs} tabs type while their space moves to another group of ${options.peers} peers`,
    options: { ...options },
    tables: [
      {
        title: "Move",
        head: ["characters", "lost", "duplicated", "p50 ms", "max ms", "wait --equal ms"],
        rows: [[characters, lost, doubled, ...waits]],
      },
    ],
    checks: [
      ...typingChecks(report, options.tabs),
      {
        name: `no latency exceeds ${WAIT_MS_MAX / 1_000} s`,
        good: longestMs <= WAIT_MS_MAX,
        found: `${longestMs.toFixed(0)} ms`,
      },
    ],
  };
}
