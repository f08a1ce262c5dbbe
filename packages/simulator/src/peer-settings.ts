/** A simulated peer's settings, which persist across restarts. */
import type { Role } from "@yarrow/protocol";
import type { CopiesPolicy } from "@yarrow/replica";
import type { HostName } from "./network.ts";

export interface PeerSettings {
  readonly place: HostName;
  readonly url: string;
  readonly durability: "full" | "normal";
  /** The addresses to dial. */
  readonly peers: readonly string[];
  readonly discovery: boolean;
  readonly metered?: boolean;
  readonly ephemeral?: boolean;
  /** It is behind NAT, and announces no address. */
  readonly dialsOnly?: boolean;
  /** The initial role. */
  readonly role: Role;
  /** The replica acknowledgements that an edit waits for. */
  readonly copies?: CopiesPolicy;
}
