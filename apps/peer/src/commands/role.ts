/**
 * `yarrow promote`, and the role change that `yarrow demote` shares with it. A running peer changes its role without a
 * restart and without closing sessions.
 */
import type { Command } from "commander";
import { listNames, YarrowError } from "@yarrow/core/command";
import { replicasOf, replicaStatus } from "../control.ts";
import type { ControlClient, StatusReport } from "../control.ts";
import type { ExitCode } from "../exit-code.ts";
import { note } from "../terminal/note.ts";
import { ink, printable } from "../terminal/paint.ts";
import { count } from "../terminal/quantity.ts";
import { reportOnPeer } from "./each-space.ts";
import type { Report } from "./each-space.ts";
import { pathArgument, peerOptions } from "./options.ts";
import type { ControlOptions } from "./options.ts";
import { afterAll, findOwner } from "./owner-key.ts";
import { examples, addHelp } from "./help.ts";

type Role = StatusReport["role"];

interface RoleOptions extends ControlOptions {
  readonly ownerKey?: string;
}

export const SWITCHOVER_EXAMPLE = [
  "yarrow demote --data ./a && yarrow promote --data ./b",
  "planned switchover to ./b, which is linked with ./a",
] as const;

export function definePromote(command: Command, end: (code: ExitCode) => void): void {
  command
    .description(
      "Make a running peer a writer. It accepts writes immediately, and other peers replicate them. No client is disconnected. " +
        "The role is saved in the data folder and overrides --role on later starts.",
    )
    .option(
      "--owner-key <file>",
      "sign with this cluster owner key; needed if the peer was invited as a follower (default: the key that `yarrow invite` created)",
      pathArgument,
    )
    .action(async (options: RoleOptions) => end(await promote(options)));
  peerOptions(command);
  addHelp(
    command,
    "Any other writer stays a writer, even one that is offline now. Both accept writes, and the writes are merged. Demote the other peer if you want a single writer. With --json: {peerId, role, before, writers}.",
    examples(SWITCHOVER_EXAMPLE, [
      "yarrow promote --data ./b",
      "failover; unsent edits of ./a are merged when it returns",
    ]),
  );
}

/** `earlier` is the status from before a request to the whole peer, which may have changed the role already. */
export async function changeRole(
  peer: ControlClient,
  space: string | undefined,
  role: Role,
  earlier?: StatusReport,
): Promise<Report> {
  const current = await replicaStatus(peer, space);
  const before = earlier ?? current;
  const hasChanged = before.role !== role && current.role === role;
  if (!hasChanged) await peer.setRole(role);
  const { peerId, writers } = await replicaStatus(peer, space);
  const verb = before.role === role ? "was already" : "is now";
  const does = role === "writer" ? "accepts writes" : "rejects writes";
  const done = `peer ${peerId} ${verb} a ${role}: it ${does}, and keeps this role after a restart`;
  const others = before.writers.filter((writer) => writer.peerId !== peerId);
  const remark = noteOn(role, others);
  return {
    json: { peerId, role, before: before.role, writers },
    text: remark === undefined ? done : `${done}\n${remark}`,
  };
}

function promote(options: RoleOptions): Promise<ExitCode> {
  const run = async (peer: ControlClient, space: string | undefined): Promise<Report> => {
    const status = await replicaStatus(peer, space);
    await letWrite(peer, status, options.ownerKey);
    const report = await changeRole(peer, space, "writer");
    warnOfTrustList(status);
    warnOfMissingRules(await replicaStatus(peer, space));
    return report;
  };
  return reportOnPeer(options, run, { check: assertNoFollowerByEntry });
}

/** It is only a warning, because the other peers' lists decide, and a script may change them next. */
function warnOfTrustList({ members: { trust }, publicKey }: StatusReport): void {
  if (trust?.role !== "follower") return;
  note(
    `warning: ${printable(trust.file)} lists this peer as a follower, so peers with that list refuse it and get none of its writes`,
    `Change its line to "writer ${publicKey}" in the list of every peer. They need no restart.`,
  );
}

/** A follower needs no rules, so their lack shows only now. The promotion stands, because the failover may be urgent. */
function warnOfMissingRules({ problems }: StatusReport): void {
  const missing = problems.find(({ part }) => part === "missing-rules");
  if (missing !== undefined) note(`warning: ${printable(missing.detail)}`);
}

/** A failover must not turn a site's read-only copy of a space into a writer. */
function assertNoFollowerByEntry(status: StatusReport): void {
  const followers = (status.spaces ?? [])
    .filter((space) => space.configuredRole === "follower")
    .map(({ name }) => name);
  if (followers.length === 0) return;
  const message = `the whole peer cannot be promoted, because its settings give the role follower to ${listNames(followers)}`;
  throw new YarrowError("YARROW_SPACE_REQUIRED", message, {
    hint: `Promote each space with --space NAME. This peer has ${replicasOf(status).join(", ")}.`,
  });
}

/**
 * Signs a membership statement that makes the peer a writer. Without it, other members would still treat the peer as a
 * follower and reject its writes.
 */
async function letWrite(peer: ControlClient, status: StatusReport, ownerKey: string | undefined): Promise<void> {
  const { decidedBy, known } = status.members;
  const here = known.find(({ publicKey }) => publicKey === status.publicKey);
  if (decidedBy !== "owner" || here?.standing !== "follower") return;
  const { clusterId, owner } = findOwner(status, ownerKey);
  const { peerId, publicKey } = here;
  const statement = owner.say({ clusterId, peerId, publicKey, standing: "writer", at: afterAll(status) });
  await peer.ask("POST /members", { body: { owner: owner.publicKey, statements: [statement] } });
}

function noteOn(role: Role, others: StatusReport["writers"]): string | undefined {
  const urls = others.map(({ peerId, url }) => printable(url ?? peerId)).join(", ");
  if (role === "writer") {
    return others.length === 0 ? undefined : `${count(others.length, "other writer")} linked as well: ${urls}`;
  }
  if (others.length > 0) return `linked writers: ${urls}`;
  return `${ink("no writer is linked", "yellow")}: this peer gets no new writes until a writer links to it or you promote it`;
}
