/**
 * The format of membership statements. A statement says, on the owner's authority, that a key is a member with a
 * certain role, or has been expelled. The owner's public key is enough to verify it, so the owner need not be online.
 *
 *     statement = 0, cluster (16), peer id (16), key (32), standing, at (6), the owner's signature (64)
 *               | 1, admission: see `permission.ts`
 *
 * An invited peer that has no statement yet presents the byte 2 and its application instead.
 */
import type { KeyObject } from "node:crypto";
import { fromHex, Reader, unlessInvalid } from "@yarrow/protocol";
import type { ClusterId, PeerId, Role } from "@yarrow/protocol";
import {
  isSignedHere,
  joined,
  readAdmission,
  readApplication,
  readInstant,
  signAdmission,
  signed,
} from "./permission.ts";
import type { Application, Permission } from "./permission.ts";

export type Standing = Role | "expelled";

export interface Statement {
  readonly cluster: ClusterId;
  readonly peerId: PeerId;
  /** Ed25519, 32 bytes. */
  readonly publicKey: Uint8Array;
  readonly standing: Standing;
  /**
   * Whole milliseconds since the Unix epoch, by the signer's clock. Of two statements about a key, the newer one wins.
   */
  readonly at: number;
  /** The invitation with which the peer joined. Undefined if the owner signed the statement directly. */
  readonly invited?: Permission | undefined;
}

/** A standing is encoded as its index here, and the later one wins a tie in time. Only append to this list. */
export const STANDINGS: readonly Standing[] = ["writer", "follower", "expelled"];

const SAYS = "yarrow member statement\0";
const SAID = 0;
const ADMITTED = 1;
/** Marks an application, which an invited peer presents until it has a statement. */
const APPLIES = 2;

export function signStatement(owner: KeyObject, { cluster, peerId, publicKey, standing, at }: Statement): Uint8Array {
  const tail = Buffer.alloc(7);
  tail.writeUInt8(STANDINGS.indexOf(standing));
  tail.writeUIntBE(at, 1, 6);
  return signed(owner, SAYS, joined(Buffer.of(SAID), fromHex(cluster), fromHex(peerId), publicKey, tail));
}

export function showApplication(application: Uint8Array): Uint8Array {
  return joined(Buffer.of(APPLIES), application);
}

export function isApplication(bytes: Uint8Array): boolean {
  return bytes[0] === APPLIES;
}

export interface Shown extends Application {
  /** Returns the membership statement that results when the host signs the application. */
  readonly admitted: (host: KeyObject) => Uint8Array;
}

/** Returns undefined if the owner did not sign the permission, or the application was not signed with the secret. */
export function readShown(owner: Uint8Array, bytes: Uint8Array): Shown | undefined {
  const reader = new Reader(bytes, 1);
  const application = unlessInvalid(() => readApplication(owner, reader));
  if (application === undefined || reader.remaining > 0) return undefined;
  const admitted = (host: KeyObject): Uint8Array => joined(Buffer.of(ADMITTED), signAdmission(host, bytes.subarray(1)));
  return { ...application, admitted };
}

/** Returns undefined if the statement is damaged, from a later release, or not signed for this owner. */
export function readStatement(owner: Uint8Array, bytes: Uint8Array): Statement | undefined {
  const reader = new Reader(bytes);
  return unlessInvalid(() => {
    const form = reader.byte();
    const statement =
      form === SAID ? readSaid(owner, reader) : form === ADMITTED ? readAdmitted(owner, reader) : undefined;
    if (statement !== undefined) reader.finish();
    return statement;
  });
}

function readSaid(owner: Uint8Array, reader: Reader): Statement | undefined {
  const cluster = reader.hex(16) as ClusterId;
  const peerId = reader.hex(16) as PeerId;
  const publicKey = new Uint8Array(reader.take(32));
  const standing = STANDINGS[reader.byte()];
  const at = readInstant(reader);
  if (!isSignedHere(owner, SAYS, reader, 0) || standing === undefined) return undefined;
  return { cluster, peerId, publicKey, standing, at };
}

/** An admission has its permission's time, so a later statement by the owner wins no matter when the peer joined. */
function readAdmitted(owner: Uint8Array, reader: Reader): Statement | undefined {
  const admission = readAdmission(owner, reader);
  if (admission === undefined) return undefined;
  const { permission, peerId, publicKey } = admission;
  const { cluster, role, at } = permission;
  return { cluster, peerId, publicKey, standing: role, at, invited: permission };
}
