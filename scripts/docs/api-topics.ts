/** The pages of the API reference. An export belongs to the first topic that matches the file that declares it. */

export interface Topic {
  /** The page's file name, without its extension. */
  readonly page: string;
  readonly title: string;
  /** The guide with examples, relative to docs/. */
  readonly guide: string;
  /** Matches paths such as `core/api/peer.ts`, which lack `packages/` and `src/`. */
  readonly sources: RegExp;
}

export const TOPICS: readonly Topic[] = [
  topic(
    "options",
    "Creating a peer",
    "EMBEDDING",
    /^core\/(peer\/create-peer|api\/(options|load)|base\/monitoring\/log)|^replica\/config/,
  ),
  topic("peer", "Peer", "EMBEDDING", /^core\/(api\/(peer|sessions|settled)|settling|http)/),
  topic(
    "documents",
    "Documents and content",
    "guides/content",
    /^core\/(api\/(documents|content|copy|files)|documents)|^content/,
  ),
  topic(
    "records",
    "Records and queries",
    "guides/records",
    /^core\/(api|features)\/(records|query|search)|record-types/,
  ),
  topic(
    "history",
    "History and conflicts",
    "guides/history",
    /^core\/(api|features)\/(history|versions|authors|conflicts)/,
  ),
  topic("access", "Access control", "guides/authentication", /^core\/(api\/(auth|validate|revoke)|auth|members)/),
  topic("consumers", "Consumers", "guides/webhooks", /^core\/api\/consumers/),
  topic("spaces", "Spaces", "guides/spaces", /^core\/(api\/(spaces|transfer)|scopes)/),
  topic("backups", "Backups and archives", "guides/backup-and-restore", /^core\/(api\/)?(backup|archive)/),
  topic("status", "Status and errors", "guides/monitoring", /^core\/(api\/status|base)|^replica|^protocol/),
  topic("client", "Client", "guides/client", /^client\/(index|base|extras|conflicts|net)/),
  topic("collections", "Collections", "guides/collections", /^client\/collection/),
  topic("device", "Outbox, files and SQLite", "guides/offline", /^client\/(outbox|files|sqlite)/),
  topic("react", "React hooks", "guides/frameworks", /^client\/react/),
];

/** Types whose members have a page of their own, relative to docs/reference/. */
export const LISTED_ELSEWHERE: Readonly<Record<string, string>> = {
  EngineLimits: "[Limits](limits.md#replication-engine) lists the fields and their defaults.",
  YarrowErrorCode: "One of the [error codes](errors.md).",
};

/** The variable that stands for an object in headings, as in `peer.open()`. */
export function receiverOf(type: string): string {
  return type.endsWith("Methods") ? "peer" : type.replace(/^./, (first) => first.toLowerCase());
}

function topic(page: string, title: string, guide: string, sources: RegExp): Topic {
  return { page, title, guide: `${guide}.md`, sources };
}
