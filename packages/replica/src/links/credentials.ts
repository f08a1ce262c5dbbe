/**
 * Peer authentication by challenge and response. Each peer has a key pair. A peer with a list of trusted keys, or whose
 * cluster has an owner, admits only peers that prove an admitted key, and in no higher role than that key was granted.
 * The proof is a signature over both hellos, so it is valid for one link, one role and one handshake. It does not
 * protect later traffic: that is left to TLS or the network.
 */
import type { Hello, Role, YarrowErrorCode } from "@yarrow/protocol";
import { equalBytes, fromHex } from "@yarrow/protocol";
import * as encoding from "lib0/encoding";
import type { LinkOpened } from "../event.ts";

export interface Credentials {
  /** Ed25519, 32 bytes. */
  readonly publicKey: Uint8Array;
  /** Returns 16 unpredictable bytes. */
  readonly nonce: () => Uint8Array;
  /** Returns a signature of 64 bytes. */
  readonly sign: (statement: Uint8Array) => Uint8Array;
  readonly verify: (publicKey: Uint8Array, statement: Uint8Array, signature: Uint8Array) => boolean;
  /**
   * Returns the highest role that a key may have, or undefined if it is not admitted. If absent, no key is required.
   */
  readonly roleOf?: ((publicKey: Uint8Array) => Role | undefined) | undefined;
  /**
   * Explains why a key is not admitted, as text that follows "peer ID". The default says that the key is not listed.
   */
  readonly whyNot?: ((publicKey: Uint8Array) => string) | undefined;
  /**
   * Explains why a link without peer TLS is rejected, as text that follows "peer ID". Returns undefined to allow it.
   * `isEmbedded` means that this key has signed, for this connection, that its server lacks peer TLS.
   */
  readonly whyNotClear?:
    | ((publicKey: Uint8Array, dialled: string | undefined, isEmbedded: boolean) => string | undefined)
    | undefined;
  /** Called when a link has opened over peer TLS with this key. */
  readonly encrypted?: ((publicKey: Uint8Array) => void) | undefined;
  /** If absent, this peer neither stores nor forwards membership statements. */
  readonly statements?: KnownStatements | undefined;
}

/** The membership statements signed by the cluster's owner. Only the implementation of this interface can read them. */
export interface KnownStatements {
  /** Returns the statements that this peer presents about itself in a handshake. */
  readonly shown: () => readonly Uint8Array[];
  readonly all: () => readonly Uint8Array[];
  /** Returns a digest that is equal on peers with the same statements, and empty if no owner is known. */
  readonly digest: () => Uint8Array;
  /**
   * Merges statements from a peer that has proved its key, and returns the new ones. Ignores any that the owner did not
   * sign.
   */
  readonly take: (statements: readonly Uint8Array[]) => readonly Uint8Array[];
}

/** The credentials of a peer that admits only known keys. */
export type Asking = Credentials & { readonly roleOf: NonNullable<Credentials["roleOf"]> };

export function asks(credentials: Credentials | undefined): credentials is Asking {
  return credentials?.roleOf !== undefined;
}

export interface Refusal {
  readonly code: YarrowErrorCode;
  readonly detail: string;
}

const LABEL = "yarrow peer proof 1";

/** Returns the bytes that the sender of a hello signs. The order of the hellos keeps a proof from being reflected. */
export function proofStatement(sender: Hello, receiver: Hello): Uint8Array {
  const encoder = encoding.createEncoder();
  encoding.writeVarString(encoder, LABEL);
  for (const hello of [sender, receiver]) {
    encoding.writeVarString(encoder, hello.clusterId ?? "");
    encoding.writeUint8Array(encoder, fromHex(hello.peerId));
    encoding.writeUint8Array(encoder, fromHex(hello.processId));
    encoding.writeUint8(encoder, hello.role === "writer" ? 0 : 1);
    encoding.writeUint8(encoder, hello.follows ? 1 : 0);
    encoding.writeVarUint8Array(encoder, hello.publicKey);
    encoding.writeVarUint8Array(encoder, hello.nonce);
  }
  return encoding.toUint8Array(encoder);
}

/** These last words are part of the protocol: nothing else tells this refusal from that of an unknown key. */
const NOT_A_WRITER = "is admitted as a follower, not as a writer";

/** Whether another peer has refused this one only because it claims to be a writer. */
export function isRoleRefusal(code: string, detail: string): boolean {
  return code === "YARROW_CREDENTIAL_REFUSED" && detail.endsWith(NOT_A_WRITER);
}

/** Checks the key and role that a hello claims. Returns undefined if they are admitted, subject to proof of the key. */
export function judgeCredential({ roleOf, whyNot }: Asking, { publicKey, peerId, role }: Hello): Refusal | undefined {
  const highest = publicKey.length === 0 ? undefined : roleOf(publicKey);
  if (highest === undefined) {
    const why = whyNot?.(publicKey) ?? "has a key that is not on the list of trusted keys";
    return refuse(`peer ${peerId} ${why}`);
  }
  if (role === "writer" && highest === "follower") {
    return refuse(`peer ${peerId} ${NOT_A_WRITER}`);
  }
  return undefined;
}

/**
 * Checks that the hello comes from the other end of the TLS connection. A man in the middle can relay the handshake,
 * but cannot hold the peer's key.
 */
export function judgeCarrier(
  credentials: Credentials,
  link: Pick<LinkOpened, "key" | "dialled" | "noTlsKey">,
  { publicKey, peerId }: Hello,
): Refusal | undefined {
  if (link.key === undefined) {
    const isEmbedded = link.noTlsKey !== undefined && equalBytes(link.noTlsKey, publicKey);
    const why = credentials.whyNotClear?.(publicKey, link.dialled, isEmbedded);
    return why === undefined ? undefined : refuse(`peer ${peerId} ${why}`);
  }
  return equalBytes(link.key, publicKey)
    ? undefined
    : refuse(`the connection to peer ${peerId} is intercepted: its TLS key is not that peer's key`);
}

/** Checks the key in a hello against the keys that the connection was admitted for, if it is restricted to any. */
export function judgeExpectedKey(
  expected: readonly Uint8Array[] | undefined,
  { publicKey, peerId }: Hello,
): Refusal | undefined {
  if (expected === undefined || expected.some((key) => equalBytes(key, publicKey))) return undefined;
  return refuse(`peer ${peerId} is not the peer that holds this connection`);
}

export function notProved({ peerId }: Hello): Refusal {
  return refuse(`peer ${peerId} failed to prove the key that it presented`);
}

function refuse(detail: string): Refusal {
  return { code: "YARROW_CREDENTIAL_REFUSED", detail };
}
