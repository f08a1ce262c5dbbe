/** The wire format of a database transfer. docs/PROTOCOL.md specifies it. */
import type { IncomingMessage } from "node:http";
import type { ClusterId } from "@yarrow/protocol";
import { targetOf } from "../base/network/http-messages.ts";
import { PROJECTION_FILE } from "../features/query/index.ts";
import { DATABASE_FILE } from "../store/database-file.ts";

export const TRANSFER_VERSION = 1;

/** The files in the order in which they are copied and sent. The projection must never be ahead of the replica. */
export const TRANSFER_FILES: readonly string[] = [PROJECTION_FILE, DATABASE_FILE];

/** It travels in the query of a link's upgrade request. */
export interface TransferRequest {
  readonly version: number;
  /** Undefined if the receiver joins the first cluster that it reaches. */
  readonly clusterId: string | undefined;
  /** The oldest and the newest schema version that the receiver takes. */
  readonly schema: number;
  readonly schemaMax?: number;
  readonly keepsDeleted: boolean;
  readonly wantsProjection: boolean;
}

/** The giver's text frames. The receiver sends only pongs. */
export type TransferMessage =
  /** `statements` are the giver's own membership statements, in base64url. */
  | { readonly type: "offer"; readonly clusterId: ClusterId; readonly statements: readonly string[] }
  | { readonly type: "working" }
  /** Binary frames with this many bytes follow. */
  | { readonly type: "file"; readonly name: string; readonly bytes: number }
  | { readonly type: "end" };

/** The status line of a declined request has this text and then the reason. */
export const DECLINED = "Transfer Declined: ";

const VERSION_PARAMETER = "database-transfer";
const CLUSTER_ID = /^[0-9a-f]{32}$/;

export function requestUrl(address: string, request: TransferRequest): string {
  const url = new URL(address);
  url.searchParams.set(VERSION_PARAMETER, String(request.version));
  if (request.clusterId !== undefined) url.searchParams.set("cluster", request.clusterId);
  url.searchParams.set("schema", String(request.schema));
  if (request.schemaMax !== undefined) url.searchParams.set("schema-max", String(request.schemaMax));
  url.searchParams.set("keep-deleted", String(request.keepsDeleted));
  url.searchParams.set("projection", String(request.wantsProjection));
  return url.href;
}

/** Returns undefined for an ordinary link. */
export function readRequest(upgrade: IncomingMessage): TransferRequest | undefined {
  const { search } = targetOf(upgrade);
  if (!search.has(VERSION_PARAMETER)) return undefined;
  return {
    version: Number(search.get(VERSION_PARAMETER)),
    clusterId: search.get("cluster") ?? undefined,
    schema: Number(search.get("schema")),
    schemaMax: Number(search.get("schema-max") ?? search.get("schema")),
    keepsDeleted: search.get("keep-deleted") === "true",
    wantsProjection: search.get("projection") === "true",
  };
}

/** Throws unless the text is a valid message. */
export function parseMessage(text: string): TransferMessage {
  const message = JSON.parse(text) as TransferMessage | null;
  if (message === null || !isValid(message)) throw new Error("the other peer sent an invalid message");
  return message;
}

function isValid(message: TransferMessage): boolean {
  switch (message.type) {
    case "offer":
      return (
        typeof message.clusterId === "string" &&
        CLUSTER_ID.test(message.clusterId) &&
        Array.isArray(message.statements) &&
        message.statements.every((statement) => typeof statement === "string")
      );
    case "file":
      return TRANSFER_FILES.includes(message.name) && Number.isSafeInteger(message.bytes) && message.bytes > 0;
    case "working":
    case "end":
      return true;
    default:
      return false;
  }
}
