/** Encoder for peer sampling messages. The counterpart is `decode-membership.ts`. */
import type { Encoder } from "./encode-fields.ts";
import { list, raw, text, uint } from "./encode-fields.ts";
import type { PeerId } from "./ids.ts";
import type { MemberEntry, MembershipMessage } from "./membership-message.ts";
import { EPHEMERAL_TAG } from "./membership-message.ts";
import { fromHex } from "./reader.ts";
import { encodeRevocations } from "./revocations-sum.ts";

export function encodeMembership(encoder: Encoder, message: MembershipMessage): void {
  switch (message.type) {
    case "neighbour":
      return encodeRevocations(encoder, message.revocations);
    case "disconnect":
      return list(encoder, message.neighbours, peerId);
    case "forward-join":
      encodeMember(encoder, message.peer);
      uint(encoder, message.walk);
      return encodeEphemeral(encoder, [message.peer]);
    case "shuffle":
      uint(encoder, message.walk);
      list(encoder, message.path, peerId);
      list(encoder, message.peers, encodeMember);
      return encodeEphemeral(encoder, message.peers);
    case "shuffle-reply":
      list(encoder, message.path, peerId);
      list(encoder, message.peers, encodeMember);
      return encodeEphemeral(encoder, message.peers);
  }
}

function encodeMember(encoder: Encoder, member: MemberEntry): void {
  peerId(encoder, member.peerId);
  uint(encoder, member.role === "writer" ? 0 : 1);
  uint(encoder, member.ageMs);
  list(encoder, member.urls, text);
}

function encodeEphemeral(encoder: Encoder, members: readonly MemberEntry[]): void {
  const positions = members.flatMap(({ ephemeral }, position) => (ephemeral ? position : []));
  if (positions.length === 0) return;
  uint(encoder, EPHEMERAL_TAG);
  list(encoder, positions, uint);
}

function peerId(encoder: Encoder, id: PeerId): void {
  raw(encoder, fromHex(id));
}
