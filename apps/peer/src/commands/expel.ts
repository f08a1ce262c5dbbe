/** `yarrow expel`: removes a peer from the cluster. */
import type { Command } from "commander";
import { YarrowError } from "@yarrow/core/command";
import { replicaStatus, withPeer } from "../control.ts";
import type { StatusReport } from "../control.ts";
import { EXIT_CODES } from "../exit-code.ts";
import type { ExitCode } from "../exit-code.ts";
import { usageError } from "../failure.ts";
import { printJson, printLine } from "../stdout.ts";
import { note } from "../terminal/note.ts";
import { printable } from "../terminal/paint.ts";
import { withName } from "../terminal/peer-name.ts";
import { pathArgument, peerOptions } from "./options.ts";
import type { ControlOptions } from "./options.ts";
import { afterAll, findOwner } from "./owner-key.ts";
import { examples, addHelp } from "./help.ts";

type Link = StatusReport["links"][number];
type Member = StatusReport["members"]["known"][number];

interface ExpelOptions extends ControlOptions {
  readonly ownerKey?: string;
}

export function defineExpel(command: Command, end: (code: ExitCode) => void): void {
  command
    .description("Remove a peer from the cluster. Its links are closed, and no member links with it again.")
    .argument("<peer>", "peer id (or a prefix of it) or public key, as listed by `yarrow status`")
    .option(
      "--owner-key <file>",
      "sign with this owner's key (default: the file that `yarrow invite` created)",
      pathArgument,
    )
    .action(async (peer: string, options: ExpelOptions) => end(await expel(peer, options)));
  peerOptions(command);
  addHelp(
    command,
    "The expelled peer need not be reachable, and it keeps the data on its disk. Members that are offline learn of the change when they reconnect. With --json: {expelled, notChecking[{peerId, name}]}.",
    "Exit code 1 also means that the expulsion is recorded, but a linked peer does not check members, so the expelled peer can still replicate through it. The command is safe to repeat.",
    examples("yarrow expel 5b12c0 --data ./a"),
  );
}

async function expel(given: string, options: ExpelOptions): Promise<ExitCode> {
  return withPeer(options, async (peer) => {
    const status = await replicaStatus(peer, options.space);
    assertNotName(status, given.trim());
    assertNotShared(status, given.trim());
    const member = findMember(status, given);
    if (member.publicKey === status.publicKey) {
      throw usageError(
        "a peer cannot expel itself, because other members would stop listening to it",
        "Run the command on another member, with --data DIR or --url. If there is no other member, stop this peer.",
      );
    }
    const { clusterId, owner } = findOwner(status, options.ownerKey);
    const at = afterAll(status);
    // Admissions signed by the expelled peer become invalid, so the owner re-signs the peers that it admitted.
    const others = status.members.known.filter(({ admittedBy }) => admittedBy === member.publicKey);
    const statements = [
      ...others.map(({ peerId, publicKey, standing }) => owner.say({ clusterId, peerId, publicKey, standing, at })),
      owner.say({ clusterId, peerId: member.peerId, publicKey: member.publicKey, standing: "expelled", at }),
    ];
    await peer.ask("POST /members", { body: { owner: owner.publicKey, statements } });
    const notChecking = findNotChecking(await replicaStatus(peer, options.space), member);
    if (options.json) await printJson({ expelled: member.peerId, notChecking });
    else await printLine(`expelled peer ${member.peerId}; other members learn of this as soon as they are linked`);
    if (notChecking.length === 0) return EXIT_CODES.good;
    const names = notChecking.map(({ peerId, name }) => withName(peerId!, name)).join(", ");
    note(
      `the expelled peer may still read and write through these linked peers, which do not check members: ${names}`,
      `Restart each of them with --owner ${owner.publicKey}, and repeat this command. At a peer with --trust, remove ${member.publicKey} from the list instead.`,
    );
    return EXIT_CODES.failed;
  });
}

/** The linked peers that ignore expulsions, because they know no owner or go by a list of trusted keys. */
function findNotChecking({ links, version }: StatusReport, expelled: Member): Pick<Link, "peerId" | "name">[] {
  const others = links.filter(({ state, publicKey }) => state === "open" && publicKey !== expelled.publicKey);
  if (others.some((link) => !Object.hasOwn(link, "checksMembers")))
    note(`warning: this peer runs Yarrow ${version}, which cannot tell whether its linked peers check members`);
  return others.filter(({ checksMembers }) => checksMembers === false).map(({ peerId, name }) => ({ peerId, name }));
}

/**
 * A peer chooses its own name, and a thief can change it, so a name never selects a member. It must not select another
 * member either, whose id happens to begin with it.
 */
function assertNotName(status: StatusReport, given: string): void {
  const { known } = status.members;
  if (known.some(({ peerId, publicKey }) => given === peerId || given === publicKey)) return;
  const named = [status, ...known, ...status.indirect].filter(({ name }) => name === given);
  const ids = known.map(({ peerId }) => peerId).filter((id) => named.some(({ peerId }) => peerId === id));
  if (ids.length === 0) return;
  const message = `"${printable(given)}" is the name of ${ids.length === 1 ? "member" : "members"} ${ids.join(" and ")}`;
  throw new YarrowError("YARROW_LINK_NOT_FOUND", `${message}; no peer was expelled`, {
    hint: `A peer chooses its own name, so give its id: \`yarrow expel ${ids.length === 1 ? ids[0] : "ID"}\`.`,
  });
}

/** Membership belongs to a key. An operator who names one peer must not expel all holders of its key unawares. */
function assertNotShared(status: StatusReport, given: string): void {
  const peers = [status, ...status.links, ...status.members.known].filter(({ publicKey }) => publicKey !== null);
  const named = peers.filter(({ peerId }) => given !== "" && peerId?.startsWith(given) === true);
  if (new Set(named.map(({ peerId }) => peerId)).size !== 1) return;
  const key = named[0]!.publicKey;
  const ids = new Set(peers.filter(({ publicKey }) => publicKey === key).map(({ peerId }) => peerId));
  if (ids.size === 1) return;
  throw usageError(
    `peer ${printable(given)} shares its key with other peers, and cannot be expelled alone`,
    key === status.publicKey
      ? "Stop that peer. If the key was stolen, restart the others with a new --key."
      : `To expel all of them, run \`yarrow expel ${key}\`.`,
  );
}

function findMember({ members }: StatusReport, given: string): Member {
  const wanted = given.trim();
  const found = members.known.filter(
    ({ peerId, publicKey }) => publicKey === wanted || (wanted !== "" && peerId.startsWith(wanted)),
  );
  const [only] = found;
  if (found.length > 1)
    throw usageError(`"${printable(given)}" matches ${found.length} peer ids`, "Give a longer prefix.");
  if (only !== undefined) return only;
  throw new YarrowError("YARROW_LINK_NOT_FOUND", `peer ${printable(given)} is not a member of this cluster`, {
    hint:
      members.owner === null
        ? "This cluster has no owner or members yet. The first `yarrow invite` creates them."
        : "`yarrow status` lists the members.",
  });
}
