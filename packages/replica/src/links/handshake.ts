/**
 * Version and cluster negotiation: decides from the two hellos whether a link may open. The table in
 * `test/links/handshake.test.ts` is the specification.
 */
import type { ClusterId, Hello, ProcessId, YarrowErrorCode } from "@yarrow/protocol";
import { FINGERPRINT_VERSION, PROTOCOL_VERSION, PROTOCOL_VERSION_MIN } from "@yarrow/protocol";

export type Verdict =
  | { readonly kind: "open"; readonly protocol: number }
  /** This peer has no cluster yet, and adopts the other peer's cluster id. */
  | { readonly kind: "adopt"; readonly protocol: number; readonly clusterId: ClusterId }
  | { readonly kind: "refuse"; readonly code: YarrowErrorCode; readonly detail: string };

export interface Identity {
  readonly processId: ProcessId;
  readonly clusterId: ClusterId | undefined;
}

export function judgeHello(mine: Identity, theirs: Hello): Verdict {
  if (theirs.protocolMin > theirs.protocolMax)
    return refuse("YARROW_FRAME_INVALID", "hello with an empty version range");
  if (theirs.processId === mine.processId) return refuse("YARROW_LINK_SELF", "this address leads back to this peer");
  const protocol = Math.min(PROTOCOL_VERSION, theirs.protocolMax);
  if (protocol < Math.max(PROTOCOL_VERSION_MIN, theirs.protocolMin)) {
    return refuse(
      "YARROW_PROTOCOL_UNSUPPORTED",
      `peer ${theirs.peerId} supports protocol versions ${theirs.protocolMin} to ${theirs.protocolMax}, ` +
        `and the rejecting peer supports ${PROTOCOL_VERSION_MIN} to ${PROTOCOL_VERSION}; upgrade the ` +
        (isOutdated(theirs) ? "former" : "latter"),
    );
  }
  if (theirs.fingerprintVersion !== FINGERPRINT_VERSION) {
    return refuse(
      "YARROW_FINGERPRINT_UNSUPPORTED",
      `this peer uses fingerprint version ${FINGERPRINT_VERSION}, and the other uses version ${theirs.fingerprintVersion}`,
    );
  }
  return judgeCluster(mine.clusterId, theirs.clusterId, protocol);
}

/** Whether the sender supports only retired protocol versions. */
export function isOutdated({ protocolMax }: Hello): boolean {
  return protocolMax < PROTOCOL_VERSION_MIN;
}

function judgeCluster(mine: ClusterId | undefined, theirs: ClusterId | undefined, protocol: number): Verdict {
  if (mine === undefined && theirs === undefined) {
    return refuse(
      "YARROW_CLUSTER_UNDECIDED",
      "neither peer has joined a cluster yet; start one of them with --cluster",
    );
  }
  if (mine === undefined && theirs !== undefined) return { kind: "adopt", protocol, clusterId: theirs };
  if (theirs !== undefined && mine !== theirs) {
    return refuse("YARROW_CLUSTER_MISMATCH", `this peer belongs to cluster ${mine}, the other to ${theirs}`);
  }
  return { kind: "open", protocol };
}

function refuse(code: YarrowErrorCode, detail: string): Verdict {
  return { kind: "refuse", code, detail };
}

/**
 * Decides which of two links to the same process stays. Both peers must agree without communicating, so they keep the
 * link dialled by the lower process id. If the same peer dialled both, they keep the newer one.
 */
export function newerLinkStays(
  older: { readonly weDialled: boolean },
  newer: { readonly weDialled: boolean },
  mine: ProcessId,
  theirs: ProcessId,
): boolean {
  if (older.weDialled === newer.weDialled) return true;
  return newer.weDialled === mine < theirs;
}
