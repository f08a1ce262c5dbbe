/**
 * What the `yarrow` command needs to talk to a peer that runs as another process: nothing of the engine, the store or the
 * sockets, so that a command starts in a moment. Importable as `@yarrow/core/command`.
 */
export { ARCHIVE_KEEP_MS_MIN } from "./archive/archive-limits.ts";
export { assertNoFolder } from "./backup/assert-new.ts";
export { BACKUP_EVERY_MS_MIN, BACKUPS_KEPT_MAX } from "./backup/schedule-limits.ts";
export { createApplicationKey } from "./auth/application-key.ts";
export { inspectToken, publicKeyOf, signToken } from "./auth/sign-token.ts";
export { collectWhenCalm, THOROUGH_COLLECTION } from "./engine/calm-collection.ts";
export type { Access } from "./sockets/authorize.ts";
export type { ControlClient } from "./http/control-client.ts";
export { connectControl, connectUrl } from "./http/control-client.ts";
export { connectToPeer } from "./http/control-connect.ts";
export { HOCUSPOCUS, readHocuspocusFrame, tokenFrame } from "./sockets/hocuspocus-frames.ts";
export type { BridgeFinding, BridgeNews } from "./sockets/bridge-door.ts";
export { BRIDGE_DOCUMENTS_MAX } from "./limits.ts";
export type { ResultOf } from "./http/client.ts";
export type { StatusReport } from "./http/status-report.ts";
export { nearestName } from "./nearest-name.ts";
export { formatKey, readPublicKey } from "./sockets/credentials.ts";
export { parseInvitation, SIGN_IN_UNTOLD } from "./members/invitation.ts";
export { Owner } from "./members/owner.ts";
export { normalOrigin } from "./sockets/origins.ts";
export { checkImport, joinUpdates } from "./transfer/prepare-import.ts";
export { decodeSavedText, SavedTextDecoder } from "./transfer/saved-text.ts";
export { COPIES_MAX, lastErasure, readPeerAddress, YarrowError } from "@yarrow/protocol";
