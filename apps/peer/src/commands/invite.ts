/**
 * `yarrow invite`: creates an invitation for one new peer. The command signs it with the owner's key, which no peer
 * holds.
 */
import { Option } from "commander";
import type { Command } from "commander";
import { SIGN_IN_UNTOLD, UNLISTED, YarrowError } from "@yarrow/core/command";
import { replicaStatus, withPeer } from "../control.ts";
import type { ControlClient, StatusReport } from "../control.ts";
import { EXIT_CODES } from "../exit-code.ts";
import type { ExitCode } from "../exit-code.ts";
import { usageError } from "../failure.ts";
import { parsePeerUrl } from "../config/address.ts";
import { printJson, printLine } from "../stdout.ts";
import { note } from "../terminal/note.ts";
import { printable } from "../terminal/paint.ts";
import { formatDuration } from "../terminal/quantity.ts";
import { choiceOption, durationArgument, pathArgument, peerOptions } from "./options.ts";
import type { ControlOptions } from "./options.ts";
import { afterAll, findOwner } from "./owner-key.ts";
import type { OwnedCluster } from "./owner-key.ts";
import { examples, addHelp } from "./help.ts";
import type { Block } from "./help.ts";

const FOR_MS = 3_600_000;
/** Limits how long a leaked invitation can be used. */
const FOR_MS_MAX = 30 * 24 * 3_600_000;

interface InviteOptions extends ControlOptions {
  readonly role: "writer" | "follower";
  readonly for: number;
  readonly address?: string;
  readonly ownerKey?: string;
}

export function defineInvite(command: Command, end: (code: ExitCode) => void): void {
  command
    .description(
      "Create an invitation for one new peer, which joins the running peer's cluster with `yarrow serve --join INVITATION`. " +
        "The first invitation gives the cluster an owner. From then on, members link only with other members.",
    )
    .addOption(
      choiceOption("--role <writer|follower>", "grant this role to the new peer", ["writer", "follower"]).default(
        "writer",
      ),
    )
    .addOption(
      new Option("--for <duration>", "expire the invitation after this time")
        .argParser(durationArgument)
        .default(FOR_MS, "1h"),
    )
    .option("--address <url>", "tell the new peer to connect to this address (default: the advertised address)")
    .option("--owner-key <file>", "sign with this owner's key (default: a file in ~/.config/yarrow)", pathArgument)
    .action(async (options: InviteOptions) => end(await invite(options)));
  peerOptions(command);
  addHelp(command, ...lesson);
}

const lesson: readonly Block[] = [
  "The first invitation creates the owner's key and prints its path. Only this key can admit peers, expel them, or promote one that was invited as a follower, so keep a secret copy on another machine. Peers do not need it to run or to accept an invitation.",
  "Treat the invitation as a password: the first peer that uses it before it expires is admitted. With --json: {invitation, role, until, ownerKey}.",
  examples(
    ["yarrow invite --data ./a", "yarrow-…"],
    "yarrow invite --data ./a --role follower --for 10m --address ws://site-a:4321",
    ["yarrow serve --data ./b --join yarrow-…", "on the new machine"],
  ),
];

async function invite(options: InviteOptions): Promise<ExitCode> {
  const { for: forMs, role, json } = options;
  if (forMs < 1_000 || forMs > FOR_MS_MAX) throw usageError("--for must be between 1 second and 30 days");
  return withPeer(options, async (peer) => {
    const status = await replicaStatus(peer, options.space);
    assertJoinable(status);
    const space = options.space === UNLISTED ? undefined : options.space;
    const address = addressOf(status, options.address, space);
    const cluster = findOwner(status, options.ownerKey);
    const { clusterId, owner, file } = cluster;
    if (status.members.owner === null) await own(peer, status, cluster);
    else if (!status.members.known.some(({ publicKey }) => publicKey === status.publicKey))
      await enrolHost(peer, status, cluster);
    const at = afterAll(status);
    const until = at + forMs;
    const isUntold = status.signInKeys?.length === 0;
    const signInKeys = isUntold ? [SIGN_IN_UNTOLD] : (status.signInKeys ?? []);
    const hasRules = status.hasRules === true;
    const host = status.publicKey;
    const invitation = owner.invite({ clusterId, host, address, signInKeys, hasRules, role, at, until });
    if (json) await printJson({ invitation, role, until: new Date(until).toISOString(), ownerKey: file });
    else await printLine(invitation);
    const usage = space === undefined ? "--join INVITATION" : `--spaces '${space}: { join: INVITATION }'`;
    note(`admits one ${role} within ${formatDuration(forMs)}: yarrow serve ${usage}`);
    if (isUntold) {
      note(
        "the invitation does not include this peer's authentication settings; start the new peer with the same --auth",
      );
    }
    if (hasRules && role === "writer")
      note("this peer has validation rules; start the new peer with the same --validate");
    return EXIT_CODES.good;
  });
}

/** Runs before anything is changed, because the first invitation cuts off every peer that is not a member. */
function assertJoinable({ members, publicKey, url, apart }: StatusReport): void {
  if (members.known.some((member) => member.publicKey === publicKey && member.standing === "expelled")) {
    throw usageError(
      "this peer was expelled and cannot admit others",
      "Run the command on a member, with --data DIR or --url.",
    );
  }
  if (apart) {
    throw new YarrowError("YARROW_CONFIG_INVALID", "this peer is an isolated copy, which accepts no links", {
      hint: "Run the command on a peer of the cluster, or end the isolation with `yarrow link resume`.",
    });
  }
  if (url === null) {
    const message = "this peer has no port of its own, and an invited peer cannot link through your HTTP server";
    throw new YarrowError("YARROW_CONFIG_INVALID", message, {
      hint:
        'Create a key with `yarrow key --file peer.key`, and give createPeer the options listen: "0.0.0.0:4321" and key: "peer.key". ' +
        "To link through your server instead, list the peers' keys in the option trust.",
    });
  }
}

/** Gives the cluster its owner. The currently linked peers become members, because they would otherwise be cut off. */
async function own(
  peer: ControlClient,
  status: StatusReport,
  { clusterId, owner, file, isNew }: OwnedCluster,
): Promise<void> {
  const linked = status.links.filter(({ state }) => state === "open");
  const keyless = linked.filter(({ publicKey }) => publicKey === null);
  if (keyless.length > 0) {
    const names = keyless.map(({ peerId, url }) => printable(peerId ?? url ?? "unknown")).join(", ");
    throw new YarrowError(
      "YARROW_CREDENTIAL_REFUSED",
      `these peers have proved no key, so they cannot be members: ${names}`,
      {
        hint: "Pause their links with `yarrow link pause PEER`, and invite them afterwards.",
      },
    );
  }
  const at = Date.now();
  const keys = new Set([status, ...linked].map(({ publicKey }) => publicKey!));
  const statements = [...keys].map((key) => owner.say({ clusterId, ...describeKey(status, key), at }));
  await peer.ask("POST /members", { body: { owner: owner.publicKey, statements } });
  if (isNew)
    note(
      `created the cluster owner's key: ${file}`,
      "Only this key can admit peers, expel them, or promote one that was invited as a follower. Keep a secret copy on another machine.",
    );
  const away = status.links
    .filter(({ state }) => state !== "open")
    .map(({ peerId, url }) => printable(url ?? peerId ?? ""));
  if (away.length > 0) note(`these peers are not linked now and will need an invitation: ${away.join(", ")}`);
  if (linked.length === 0) return;
  const names = linked.map(({ peerId }) => printable(peerId ?? "").slice(0, 12)).join(", ");
  note(
    `these linked peers are now members, but do not check membership themselves yet: ${names}`,
    `Restart each of them once with --owner ${owner.publicKey}, or with its own invitation (--join).`,
  );
}

/** A peer that learned its owner from `--owner` is no member yet, so the invited peer would reject it. */
async function enrolHost(peer: ControlClient, status: StatusReport, { clusterId, owner }: OwnedCluster): Promise<void> {
  const statement = owner.say({ clusterId, ...describeKey(status, status.publicKey), at: afterAll(status) });
  await peer.ask("POST /members", { body: { owner: owner.publicKey, statements: [statement] } });
}

/** A statement applies to every peer that shares the key, so the key may write if one of them is a writer. */
function describeKey(status: StatusReport, publicKey: string) {
  const holders = [status, ...status.links].filter((holder) => holder.publicKey === publicKey);
  const standing = holders.some(({ role }) => role === "writer") ? "writer" : "follower";
  return { peerId: holders[0]!.peerId!, publicKey, standing } as const;
}

function addressOf({ addresses }: StatusReport, given: string | undefined, space: string | undefined): string {
  if (given !== undefined) {
    const parsed = parsePeerUrl(given);
    if ("problem" in parsed) throw usageError(`--address: ${parsed.problem}`);
    // A link chooses its space by the last segment of the path.
    return space === undefined || parsed.value.endsWith(`/${space}`) ? parsed.value : `${parsed.value}/${space}`;
  }
  const [address] = addresses;
  if (address !== undefined) return address;
  throw new YarrowError(
    "YARROW_CONFIG_INVALID",
    "this peer does not know the address at which other peers can reach it",
    {
      hint: "Pass --address ws://HOST:PORT, or start the peer with --advertise.",
    },
  );
}
