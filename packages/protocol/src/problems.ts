/**
 * Every problem that a peer can report while it keeps serving. The status type, the log, the metrics and the console all
 * derive from this list. The names also travel in health reports, so none may change.
 */
import { MARK_NAMES, PROTECTIONS } from "./protections.ts";
import type { MarkName } from "./protections.ts";

interface ProblemKind {
  /** The log message when it begins. It is constant, so that operators can search for it. */
  readonly message?: string;
  /** It is logged as a warning. The others are errors. */
  readonly isWarning?: true;
  /** What the console shows. Backticks in a remedy mark code. */
  readonly title: string;
  readonly remedy: string;
}

/** Those without a message are logged by the part that finds them. */
export const PROBLEMS = {
  ...missingProtections(),
  /** The HTTP listener for metrics and status cannot be opened. */
  admin: {
    message: "cannot listen on the admin address; retrying",
    title: "The admin address is in use",
    remedy: "Stop the process that uses it, or change `--admin`.",
  },
  /** The object store cannot be written, or lacks older content. */
  archive: {
    message: "the archive is failing or incomplete; changes are kept locally until it recovers",
    title: "The archive is failing or incomplete",
    remedy: "Check the store, its credentials and the line to it. Changes are kept locally until it recovers.",
  },
  /**
   * The keys of an identity provider cannot be fetched, the issuer file could not be reloaded, or the `authorize` hook
   * or URL is failing.
   */
  auth: {
    message: "token authentication is impaired",
    title: "Token authentication is impaired",
    remedy:
      "Check the `authorize` hook, the URL of the identity provider or the application, the network and the issuer file, or pass `--tls-ca`.",
  },
  /** The author records of a document cannot be written. */
  authors: {
    message: "the authors of some edits could not be recorded",
    title: "The authors of some edits are not recorded",
    remedy: "Run `yarrow quarantine list`. If the records are too large, continue in a copy made with `yarrow copy`.",
  },
  /** The last scheduled backup failed, is overdue, or is doubtful, for example because of damaged rows. */
  backup: {
    message: "a scheduled backup failed",
    title: "A scheduled backup failed",
    remedy: "Check the backup folder's free space and permissions.",
  },
  /** The TLS certificate is invalid or expires soon. */
  certificate: {
    message: "the TLS certificate is invalid or expires soon",
    title: "The TLS certificate is invalid or expires soon",
    remedy: "Replace its files. No restart is needed.",
  },
  /** A collection that devices use has 80 % or more of the records that it can have. */
  collection: {
    message: "a collection is close to its limit on records",
    isWarning: true,
    title: "A collection is close to its limit",
    remedy: "Give the collection a narrower `where` or a longer prefix, or delete old records.",
  },
  /** The control socket that the `yarrow` command uses cannot be opened. */
  commands: {
    message: "cannot open the control socket; commands cannot reach this peer",
    title: "Commands cannot reach this peer",
    remedy: "Fix the cause, and use `--url` instead of `--data` until then.",
  },
  /** A handler given to `peer.consume` keeps failing or is too slow. */
  consumer: {
    message: "a consumer is failing or behind; its events are kept until it recovers",
    title: "A consumer is failing or behind",
    remedy: "Fix the handler that was given to `peer.consume`. Its events are kept and retried.",
  },
  /** A write has waited too long for other peers to confirm it. */
  copies: {
    message: "too few peers confirm copies; writes are not acknowledged",
    title: "Writes are waiting for other peers",
    remedy: "Bring back the missing peers, or restart this one with a lower `--copies`.",
  },
  /** The background check has found damage in the database file. */
  damage: {
    message: "the database file is damaged and needs a repair",
    title: "The database file is damaged",
    remedy: "Restart the peer if it has neighbours. Otherwise restore a backup.",
  },
  /** Polls and comparisons have been waiting for the main thread for a while. */
  devices: {
    message: "the peer is too busy to answer devices promptly",
    isWarning: true,
    title: "Devices get their changes late",
    remedy: "Spread the devices over more peers, or give them narrower prefixes.",
  },
  /** A disk sync has not returned for several seconds. */
  disk: {
    message: "the disk is not responding; edits are waiting",
    title: "The disk is not responding",
    remedy: "Check the volume and the kernel log. The peer needs no restart.",
  },
  /** Less than 5 % and less than 1 GiB of the disk is free, or the peer turns users away for lack of space. */
  "disk-space": {
    message: "the disk is nearly full",
    title: "The disk is nearly full",
    remedy: "Free some space or enlarge the volume, before edits are refused.",
  },
  /** Recent edits may be missing, because the database came without its write-ahead log. */
  edits: {
    message: "recent edits may be missing",
    title: "Recent edits may be missing",
    remedy: "Linked peers and open tabs resend what they have. Copy a running peer only with `yarrow backup`.",
  },
  /** A link to a peer on the list of trusted keys is plaintext. */
  encryption: {
    message: "a link to a trusted peer is not encrypted",
    isWarning: true,
    title: "A link is not encrypted",
    remedy: "Give both peers `--trust`, and link to a peer's own port or to a `wss://` address.",
  },
  /** The open file limit is nearly reached. */
  files: {
    message: "too many open files; rejecting new connections",
    title: "Too many files are open",
    remedy: "Raise `ulimit -n` or `LimitNOFILE`.",
  },
  /** A document uses 80 % or more of a limit, such as that on its size or its versions. */
  limit: {
    message: "a document is close to a limit",
    isWarning: true,
    title: "A document is close to a limit",
    remedy:
      "The Activity tab has the figures. Delete content or versions. Only a copy made with `yarrow copy` sheds tombstones; offline edits stay behind in the original.",
  },
  /** Authentication is on, but a setting lets peers link without a credential. */
  links: {
    message: "peers can link without a key although authentication is on",
    isWarning: true,
    title: "Peers can link without a key",
    remedy: "Give all peers the same `--key`, or authenticate them with `yarrow invite` or `--trust`.",
  },
  /** The `load` hook or URL is failing. */
  load: {
    message: "a document could not be loaded from the application",
    title: "A document could not be loaded",
    remedy: "Check the application behind `--load-url`, and the content that it returns.",
  },
  /** Nothing reads the log output. */
  log: {
    title: "Log lines are being dropped",
    remedy: "Restart the log collector, or free space on its disk.",
  },
  /** A job was recently stopped at the memory limit of its worker thread. */
  memory: {
    message: "a job was stopped because it needs too much memory",
    title: "A document needs too much memory",
    remedy:
      "Give the peer more memory, or continue in a copy made with `yarrow copy`. Offline edits stay with the original.",
  },
  /** The HTTP listener that serves only metrics cannot be opened. */
  metrics: {
    message: "cannot listen on the metrics address; retrying",
    title: "The metrics address is in use",
    remedy: "Stop the process that uses it, or change `--metrics`.",
  },
  /** An invited peer has no address to dial, and no other peer has dialled it. */
  peers: {
    message: "this invited peer has no address to dial",
    title: "This peer has no address to dial",
    remedy: "Start it with `--peer`.",
  },
  /** A reverse proxy drops WebSocket headers. */
  proxy: {
    message: "a reverse proxy is blocking WebSocket connections",
    title: "A proxy is blocking WebSockets",
    remedy: "Make the reverse proxy forward the `Upgrade` and `Connection` headers.",
  },
  /** Documents have lost all or part of their content. */
  quarantine: {
    message: "documents have lost content",
    title: "Documents have lost content",
    remedy: "Link a peer that has them, or accept the loss with `yarrow quarantine release`.",
  },
  /** Reading a record for devices needs too much memory or time, so their collections lack it or its changes. */
  record: {
    message: "a record is too large to be sent to devices",
    title: "Collections lack a record",
    remedy: "Replace the record with a smaller one, or delete it.",
  },
  /** The peer has created a cluster in an empty folder, and devices have brought it the records of another. */
  refill: {
    message: "devices have refilled this peer from another cluster; check that it runs on the right data folder",
    title: "Devices have refilled this peer from another cluster",
    remedy:
      "If it runs on the wrong data folder, move its documents with `yarrow export` and `yarrow import`. If the old folder is lost, delete the file `refilled` in the new one.",
  },
  /** The database was damaged and has been repaired. */
  repair: {
    message: "the database was damaged and has been repaired; check the disk",
    title: "The database was damaged and has been repaired",
    remedy: "Check the disk. Linked peers supply what was lost.",
  },
  /** Documents keep differing from those of a linked peer, all configured peers refuse this one, or a peer is too old. */
  replication: {
    message: "some documents do not replicate; retrying",
    title: "Some documents do not replicate",
    remedy: "Run `yarrow link list` and `yarrow verify`, and check both peers' logs.",
  },
  /** The documents under a validation rule have recently needed more memory than the peer has for them. */
  rules: {
    message: "documents under a validation rule need more memory",
    isWarning: true,
    title: "Validation rules need more memory",
    remedy: "Give the peer more memory, or spread the users of large documents over more peers.",
  },
  /** The daemon could not reload its list of spaces. */
  settings: {
    title: "The list of spaces cannot be reloaded",
    remedy: "Fix the configuration file. It is reloaded automatically.",
  },
  /** A space has failed, has a full disk, or cannot reach a peer for its initial sync. */
  space: {
    title: "A space is not working",
    remedy: "Fix the cause. A failed space is retried, and the other spaces keep working.",
  },
  /** The list of trusted keys could not be reloaded. */
  trust: {
    message: "cannot reload the list of trusted keys",
    title: "The trusted keys cannot be reloaded",
    remedy: "Fix the file. It is reloaded automatically.",
  },
  /** No peer has had a link with a member of the cluster for a long time. */
  unreachable: {
    message: "a member of the cluster stays unreachable; retrying until it returns or is forgotten",
    isWarning: true,
    title: "A member of the cluster stays unreachable",
    remedy:
      "Start that peer or repair the network. If it was removed permanently, remove it from `--peer`, and run `yarrow link forget PEER`.",
  },
  /** Edits to a deleted or renamed document exist only in this peer's history so far. */
  unsaved: {
    message: "edits to a deleted or renamed document cannot be saved yet; retrying",
    title: "Edits to a deleted or renamed document are not saved yet",
    remedy: "Remove the cause that the detail names. The peer keeps the edits and retries.",
  },
  /** The webhook's receiver keeps failing or is too slow. */
  webhook: {
    message: "the webhook is failing or behind; its events are kept until it recovers",
    title: "Webhook deliveries are failing or behind",
    remedy: "Check that the receiver is reachable and returns a 2xx status. Deliveries are retried.",
  },
} as const satisfies Record<string, ProblemKind>;

export type ProblemPart = keyof typeof PROBLEMS;

/** False for a name that only a peer of another release reports. */
export function isProblemPart(part: string): part is ProblemPart {
  return Object.hasOwn(PROBLEMS, part);
}

type MissingProtection = (typeof PROTECTIONS)[MarkName]["problem"];

/** One problem for each setting that the data folder has a mark for, and that a start can lack. */
function missingProtections() {
  const entries = MARK_NAMES.map((name) => {
    const { problem, noun, effect, waiver } = PROTECTIONS[name];
    const message = `the ${noun} of this data folder is missing; ${effect}`;
    const remedy = `Start the peer with its usual \`--${name}\`, or once with \`--${name} none\` to ${waiver}.`;
    return [problem, { message, title: `The ${noun} is missing, and ${effect}`, remedy }];
  });
  return Object.fromEntries(entries) as Record<MissingProtection, ProblemKind & { readonly message: string }>;
}
