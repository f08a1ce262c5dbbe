/** Decoder for peer sampling messages. The counterpart is `encode-membership.ts`. */
import { flag, list, url, varUint } from "./decode-fields.ts";
import type { PeerId } from "./ids.ts";
import { ADDRESSES_MAX, VIEW_PEERS_MAX, WALK_MAX } from "./limits.ts";
import type { MemberEntry, MembershipMessage, LinkPriority } from "./membership-message.ts";
import { EPHEMERAL_TAG } from "./membership-message.ts";
import type { Message } from "./message.ts";
import type { Reader } from "./reader.ts";
import { decodeRevocations } from "./revocations-sum.ts";

/** A wish is encoded as its index in this list. Only append; never reorder. */
export const WISHES: readonly LinkPriority[] = ["low", "high", "join", "keep"];

export function decodeMembership(type: Message["type"], reader: Reader): MembershipMessage | undefined {
  switch (type) {
    case "neighbour":
      return { type, ...decodeRevocations(reader) };
    case "disconnect":
      return { type, neighbours: list(reader, 16, VIEW_PEERS_MAX, peerId) };
    case "forward-join": {
      const peer = decodeMember(reader);
      const walk = reader.count(0, WALK_MAX);
      return { type, peer: markEphemeral(reader, [peer])[0]!, walk };
    }
    case "shuffle":
      return { type, walk: reader.count(0, WALK_MAX), path: decodePath(reader), peers: decodeMembers(reader) };
    case "shuffle-reply":
      return { type, path: decodePath(reader), peers: decodeMembers(reader) };
    default:
      return undefined;
  }
}

export function decodeLinkPriority(reader: Reader): LinkPriority {
  const value = reader.varUint();
  return WISHES[value] ?? reader.fail(`wish of value ${value}`);
}

function decodeMembers(reader: Reader): MemberEntry[] {
  return markEphemeral(reader, list(reader, 19, VIEW_PEERS_MAX, decodeMember));
}

function markEphemeral(reader: Reader, members: MemberEntry[]): MemberEntry[] {
  if (reader.remaining === 0 || reader.byte() !== EPHEMERAL_TAG) return members;
  const positions = list(reader, 1, members.length, varUint);
  return members.map((member, position) => (positions.includes(position) ? { ...member, ephemeral: true } : member));
}

function decodeMember(reader: Reader): MemberEntry {
  return {
    peerId: peerId(reader),
    role: flag(reader) ? "follower" : "writer",
    ageMs: reader.varUint(),
    urls: list(reader, 1, ADDRESSES_MAX, url),
  };
}

function decodePath(reader: Reader): PeerId[] {
  return list(reader, 16, WALK_MAX, peerId);
}

function peerId(reader: Reader): PeerId {
  return reader.hex(16) as PeerId;
}
