export { decodeText, FrameReader } from "./frame-reader.ts";
export { awarenessMessage, awarenessOf, stateVectorMessage } from "./in-process-message.ts";
export { namedIncarnation } from "./named-incarnation.ts";
export { declaredClients } from "./own-clients.ts";
export { Relay } from "./relay.ts";
export type { RelayCounts, RelayOptions } from "./relay.ts";
export type { ReplicaPort } from "./replica-port.ts";
export type {
  DocumentEmptyThere,
  DocumentsAwaited,
  SessionAccess,
  SessionClosed,
  SessionCongested,
  SessionDrained,
  SessionEvent,
  SessionFrame,
  SessionOpened,
  SessionRights,
  StatelessBroadcast,
} from "./session-event.ts";
export type { SessionClose, SessionEffect, SessionSaved, SessionSend } from "./session-effect.ts";
export { isSyncStep2Frame, statelessFrame } from "./server-frame.ts";
export { StepPacer } from "./step-pacer.ts";
export { holdUntilSynced } from "./sync-hold.ts";
export type { AwarenessStep } from "./sync-hold.ts";
export { RELAY_DEFAULTS, createRelayConfig } from "./relay-limits.ts";
export type { RelayConfig } from "./relay-limits.ts";
export { buildBinaryFrame, payloadOf } from "./websocket-frame.ts";
