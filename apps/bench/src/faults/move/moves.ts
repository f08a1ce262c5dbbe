/** Runs the live migration test from each supported server in turn. */
import { installCompetitors } from "../../servers/contenders.ts";
import { silent } from "../../output/progress.ts";
import type { Result } from "../../output/results.ts";
import { moveResult } from "./judge.ts";
import { type MoveOptions, type MoveReport, runMove } from "./move.ts";
import { OLD_SERVERS } from "./old-servers.ts";

export interface MovesOptions extends MoveOptions {
  /** Only the servers whose name contains this. */
  readonly from?: string;
}

export async function runMoves({ from = "", progress = silent, ...rest }: MovesOptions): Promise<Result> {
  const servers = OLD_SERVERS.filter(({ name }) => name.includes(from));
  if (servers.length === 0)
    throw new Error(`There is no "${from}" among ${OLD_SERVERS.map(({ name }) => name).join(", ")}.`);
  await installCompetitors((words) => progress.say(words));
  const reports: MoveReport[] = [];
  for (const server of servers) reports.push(await runMove(server, { ...rest, progress }));
  return moveResult(reports, rest);
}
