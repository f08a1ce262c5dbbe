/** The parts of `GET /status` that the console reads. The HTTP reference describes each field. */

export interface Status {
  readonly peerId: string;
  readonly name: string;
  readonly version: string;
  readonly clusterId: string | null;
  readonly role: string;
  readonly state: "starting" | "joining" | "ready" | "read-only" | "closing";
  readonly url: string | null;
  readonly root: string;
  readonly documents: Readonly<Record<"alive" | "deleted" | "pending" | "quarantined", number>>;
  readonly links: readonly Link[];
  readonly membership: { readonly mode: "mesh" | "views" | "listed" };
  readonly sessions: number;
  readonly conflicts: number;
  readonly store: { readonly bytes: number; readonly logRows: number; readonly synchronous: string };
  readonly copies: {
    readonly wanted: number;
    readonly state: "off" | "synchronous" | "degraded";
    readonly waiting: { readonly edits: number; readonly oldestMs: number };
  };
  readonly query: { readonly state: string; readonly progress: number | null };
  readonly paused: boolean;
  readonly apart: boolean;
  readonly filling: string | null;
  readonly duplicateIdentity: boolean;
  readonly rolledBack: readonly { readonly peerId: string; readonly behind: number; readonly here: boolean }[];
  readonly backup: { readonly running: object | null; readonly last: { readonly takenMs: number } | null };
  readonly archive: Archive | null;
  readonly problems: readonly { readonly part: string; readonly detail: string; readonly sinceMs: number }[];
  readonly signInKeys: readonly string[] | null;
  /** Null for a peer without spaces, and in the status of one space. */
  readonly spaces: readonly Space[] | null;
}

export interface Space {
  readonly name: string;
  readonly state: "starting" | "joining" | "ready" | "read-only" | "failed" | "away";
  readonly closed: boolean;
  /** Null while the space is not running. */
  readonly role: string | null;
  readonly documents: number;
  readonly bytes: number;
  readonly sessions: number;
  readonly links: number;
  readonly equalLinks: number;
  readonly downLinks: number;
}

export interface Link {
  readonly peerId: string | null;
  readonly name: string | null;
  readonly url: string | null;
  readonly state: "connecting" | "open" | "paused" | "waiting";
  readonly role: string | null;
  readonly version: string | null;
  readonly equal: boolean;
  readonly congested: boolean;
  readonly lastEqualMs: number | null;
  readonly via: string | null;
  readonly sentBytes: number;
  readonly receivedBytes: number;
  readonly rttMs: number | null;
  readonly lagMs: number | null;
  readonly unansweredMs: number | null;
  readonly metered: boolean;
  readonly feedsUs: boolean;
  readonly follower: { readonly lagMs: number | null } | null;
  readonly theyHoldMore: number;
  readonly catchUp: { readonly documents: number; readonly total: number } | null;
  readonly trouble: { readonly detail: string; readonly hint: string | null } | null;
}

export interface Archive {
  readonly url: string;
  readonly behindMs: number;
  readonly waitingRows: number;
  readonly isComplete: boolean;
  readonly written: { readonly objects: number; readonly bytes: number };
  readonly failure: string | null;
}

export type Tone = "good" | "warning" | "bad";
