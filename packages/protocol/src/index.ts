export type { ClusterId, DocumentKey, PeerId, ProcessId } from "./ids.ts";
export * from "./incarnation.ts";
export type { ProblemPart } from "./problems.ts";
export { isProblemPart, PROBLEMS } from "./problems.ts";
export type { Mark, MarkName, Protection, ValueName } from "./protections.ts";
export { describeMissing, MARK_NAMES, PROTECTION_NAMES, PROTECTIONS } from "./protections.ts";
export type { DisputedWord, YarrowErrorCode, YarrowErrorOptions } from "./error.ts";
export { YarrowError, assert } from "./error.ts";
export { unlessInvalid } from "./unless-invalid.ts";
export {
  ADDRESSES_MAX,
  ADDRESS_BYTES_MAX,
  BATCH_BYTES,
  BATCH_DOCUMENTS_MAX,
  APPLIED_TAGS_MAX,
  BROADCAST_STATE_BYTES_MAX,
  BEAT_WRITERS_MAX,
  COPIES_MAX,
  DOCUMENT_BYTES_MAX,
  FENCE_IDS_MAX,
  PEER_NAME_LENGTH_MAX,
  FRAGMENTS_IN_FLIGHT_MAX,
  HEALTH_PROBLEMS_MAX,
  APP_VERSION_BYTES_MAX,
  INTEREST_KEYS_MAX,
  KEPT_UPDATES_MAX,
  LINK_FRAME_BYTES,
  LINK_FRAME_BYTES_MAX,
  LINK_MESSAGE_BYTES_MAX,
  METERED_HOPS_MAX,
  NAME_BYTES_MAX,
  NODES_PER_MESSAGE_MAX,
  NONCE_BYTES,
  ORIGINS_PER_MESSAGE_MAX,
  PRESENCE_STATES_MAX,
  PRESENCE_STATE_BYTES_MAX,
  PRINCIPAL_BYTES_MAX,
  PUBLIC_KEY_BYTES,
  RANGES_PER_ORIGIN_MAX,
  SEGMENTS_PER_MESSAGE_MAX,
  SIGNATURE_BYTES,
  STATEMENTS_MAX,
  VERIFY_PAGE_MAX,
  VIEW_PEERS_MAX,
  WALK_MAX,
} from "./limits.ts";
export {
  DEMOTION_ROUND_MIN,
  EXPRESS_ROUND,
  FEATURE_COMPRESSION,
  FEATURE_EPHEMERAL,
  FEATURE_LATE_STAGE,
  FEATURE_LOGIN,
  FEATURE_METERED,
  FEATURE_METERING,
  FEATURE_PIECES_LAST,
  FEATURE_RULES,
  FEATURE_UNPROVEN,
  FINGERPRINT_VERSION,
  HAND_OVER_ROUND_MIN,
  LINK_SUBPROTOCOL,
  PROTOCOL_VERSION,
  PROTOCOL_VERSION_MIN,
  REVOCATIONS_ROUND,
} from "./version.ts";
export type {
  Acknowledge,
  Beat,
  BeatWriter,
  AppliedChanges,
  Broadcast,
  BroadcastSegment,
  CoverAsk,
  Digest,
  DocumentDifference,
  DocumentSummary,
  Documents,
  DocumentsAsk,
  DocumentsTaken,
  Features,
  Filling,
  Fragment,
  FragmentTaken,
  Follow,
  Hello,
  Interest,
  LagReport,
  Message,
  NodeContent,
  NodePath,
  Nodes,
  NodesAsk,
  Ping,
  Pong,
  Postponed,
  Presence,
  PresenceState,
  Proof,
  Refuse,
  Role,
  Segment,
  Statements,
  Stream,
  StreamAsk,
  TreeItem,
  VerifyAsk,
  VerifyEntry,
  VerifyPage,
} from "./message.ts";
export { FILLINGS } from "./message.ts";
export type { Custody, CustodyAsk, PendingUpdate } from "./departure-message.ts";
export { isAppVersion, isPeerName } from "./labels.ts";
export type { Health, HealthMessage, HealthReport, RelayedHealth } from "./health-message.ts";
export type { BeatAsk, InterestOffer } from "./metered-message.ts";
export type { Gone, Graft, Have, OrdinalRange, OriginRanges, Prune } from "./tree-message.ts";
export type {
  Disconnect,
  ForwardJoin,
  MemberEntry,
  Shuffle,
  ShuffleReply,
  LinkPriority,
} from "./membership-message.ts";
export { decodeFrame, decodeMessage, decodePresenceFrame, encodeFrame, encodeMessage, isGossipFrame } from "./codec.ts";
export { encodeWith } from "./encode-with.ts";
export type { PartialUpdate } from "./decode-partial.ts";
export { beginsDemotionReply, decodePartial } from "./decode-partial.ts";
export type { Deflated, Kept, KeptUpdate, Remainder } from "./transfer-message.ts";
export { REPORTED_WRITERS_MAX } from "./search-progress.ts";
export type { SearchMarks, SearchProgress } from "./search-progress.ts";
export type { StatementRange } from "./wanted-and-ranges.ts";
export { STATEMENT_HASH_BYTES, STATEMENT_HASHES_MAX, STATEMENT_RANGES_MAX } from "./wanted-and-ranges.ts";
export type { PeerAddress } from "./peer-address.ts";
export { normalPeerAddress, readPeerAddress } from "./peer-address.ts";
export { Reader, equalBytes, fromHex, toHex } from "./reader.ts";
