/** The command table, in help order. Commands load lazily, so listing them or running one does not load the others. */
import type { Command } from "commander";
import type { ExitCode } from "../exit-code.ts";

/** Defines a command's options and action. The action passes its exit code to `end`. */
type Define = (command: Command, end: (code: ExitCode) => void) => void;

interface Entry {
  readonly summary: string;
  /** Names that other tools use for this command. Typing one of them suggests the right name. */
  readonly others?: string;
  /** For a command that copies, checks or removes data: what a signal or the loss of the peer leaves unfinished. */
  readonly unfinished?: string;
  readonly load: () => Promise<Define>;
}

export const COMMAND_GROUPS: Readonly<Record<string, Readonly<Record<string, Entry>>>> = {
  "Run a peer:": {
    serve: {
      summary: "Run a peer",
      others: "start run up server daemon listen launch init create new join connect peer node",
      load: async () => (await import("./serve.ts")).defineServe,
    },
    demo: {
      summary: "Run a local cluster with a playground",
      others: "try playground example quickstart dev",
      load: async () => (await import("./demo.ts")).defineDemo,
    },
    status: {
      summary: "Show peer status",
      others: "info stat stats health ping ps state monitor",
      load: async () => (await import("./status.ts")).defineStatus,
    },
    top: {
      summary: "Show the busiest documents and users",
      others: "busy activity usage sessions limits",
      load: async () => (await import("./top.ts")).defineTop,
    },
    console: {
      summary: "Open a peer's web console",
      others: "ui web gui dashboard admin browser",
      load: async () => (await import("./console.ts")).defineConsole,
    },
    wait: {
      summary: "Wait until a peer is ready, linked or in sync",
      others: "sync ready until",
      unfinished: "the condition has not been confirmed",
      load: async () => (await import("./wait.ts")).defineWait,
    },
  },
  "Documents:": {
    documents: {
      summary: "List documents",
      others: "ls list dir docs docs-list keys names tree document",
      load: async () => (await import("./documents.ts")).defineDocuments,
    },
    show: {
      summary: "Show a document and its content",
      others: "cat get read print view open dump-document less head text content",
      load: async () => (await import("./show.ts")).defineShow,
    },
    query: {
      summary: "Query documents with SQL",
      others: "sql select",
      load: async () => (await import("./query.ts")).defineQuery,
    },
    search: {
      summary: "Search the text of documents",
      others: "find grep",
      load: async () => (await import("./search.ts")).defineSearch,
    },
    append: {
      summary: "Append a line to a document",
      others: "add echo insert push",
      load: async () => (await import("./append.ts")).defineAppend,
    },
    write: {
      summary: "Write Markdown, JSON or text to a document",
      others: "put set edit replace patch",
      load: async () => (await import("./write.ts")).defineWrite,
    },
    records: {
      summary: "Import, export and delete JSON records",
      others: "record csv spreadsheet rows",
      unfinished: "only some of the records may have been processed",
      load: async () => (await import("./records.ts")).defineRecords,
    },
    copy: {
      summary: "Copy a document to a new name",
      others: "cp duplicate clone fork",
      unfinished: "the copy may be missing or incomplete",
      load: async () => (await import("./copy.ts")).defineCopy,
    },
    rename: {
      summary: "Rename a document on all peers",
      others: "mv move",
      unfinished: "the rename may be incomplete; repeat it to finish it",
      load: async () => (await import("./copy.ts")).defineRename,
    },
    delete: {
      summary: "Delete a document on all peers",
      others: "rm remove del drop destroy unlink",
      unfinished: "the document may not have been deleted",
      load: async () => (await import("./delete.ts")).defineDelete,
    },
    erase: {
      summary: "Permanently erase a document and its history",
      others: "purge shred wipe forget redact gdpr",
      unfinished: "the erasure may be incomplete; repeat it",
      load: async () => (await import("./erase.ts")).defineErase,
    },
    history: {
      summary: "Show the history of a document",
      others: "log changes timeline",
      load: async () => (await import("./history.ts")).defineHistory,
    },
    revert: {
      summary: "Revert a document to an earlier time",
      others: "undo rollback reset checkout",
      load: async () => (await import("./revert.ts")).defineRevert,
    },
    versions: {
      summary: "Save, compare and restore named versions",
      others: "revisions tag checkpoint",
      load: async () => (await import("./versions.ts")).defineVersions,
    },
    conflicts: {
      summary: "List, restore and dismiss conflicts",
      others: "conflict resolve",
      load: async () => (await import("./conflicts.ts")).defineConflicts,
    },
    files: {
      summary: "Add, list, download and remove a document's files",
      others: "file attach attachments upload download",
      unfinished: "the file may not have been transferred or removed",
      load: async () => (await import("./files.ts")).defineFiles,
    },
    authors: {
      summary: "Show who wrote which text",
      others: "blame annotate",
      load: async () => (await import("./authors.ts")).defineAuthors,
    },
  },
  "Authentication:": {
    auth: {
      summary: "Create or show the key that signs access tokens",
      load: async () => (await import("./auth.ts")).defineAuth,
    },
    token: {
      summary: "Create or inspect an access token",
      load: async () => (await import("./token.ts")).defineToken,
    },
    revoke: {
      summary: "Revoke users' sessions and tokens on all peers",
      load: async () => (await import("./revoke.ts")).defineRevoke,
    },
  },
  "Cluster membership:": {
    invite: {
      summary: "Invite a peer to the cluster",
      others: "invitation admit allow enroll enrol",
      load: async () => (await import("./invite.ts")).defineInvite,
    },
    expel: {
      summary: "Remove a peer from the cluster",
      others: "kick ban evict exclude block",
      load: async () => (await import("./expel.ts")).defineExpel,
    },
  },
  "Backup and migration:": {
    backup: {
      summary: "Back up a running peer",
      others: "snapshot save",
      load: async () => (await import("./backup.ts")).defineBackup,
    },
    restore: {
      summary: "Restore a backup or an archive to a new folder",
      others: "recover unpack",
      load: async () => (await import("./restore.ts")).defineRestore,
    },
    archive: {
      summary: "Inspect or verify an archive",
      others: "bucket s3 objects",
      unfinished: "the archive has not been processed completely",
      load: async () => (await import("./archive.ts")).defineArchive,
    },
    export: {
      summary: "Export documents as Yjs updates",
      others: "dump",
      load: async () => (await import("./export.ts")).defineExport,
    },
    import: {
      summary: "Import documents into a peer",
      others: "load merge upload migrate convert",
      unfinished: "the import is incomplete; it is safe to repeat",
      load: async () => (await import("./import.ts")).defineImport,
    },
    bridge: {
      summary: "Sync documents with another Yjs server",
      others: "mirror proxy follow migrate-live move",
      load: async () => (await import("./bridge.ts")).defineBridge,
    },
  },
  "Replication:": {
    link: {
      summary: "List, pause, resume and limit peer links",
      others: "links peers connections network",
      load: async () => (await import("./link.ts")).defineLink,
    },
    verify: {
      summary: "Check integrity and compare with other peers",
      others: "check fsck doctor validate compare diff test",
      unfinished: "the check is incomplete",
      load: async () => (await import("./verify.ts")).defineVerify,
    },
    promote: {
      summary: "Make a peer a writer",
      others: "leader primary master failover writer",
      load: async () => (await import("./role.ts")).definePromote,
    },
    demote: {
      summary: "Make a peer a read-only follower",
      others: "follower secondary replica readonly",
      unfinished: "the peer may still be a writer, or have unconfirmed changes",
      load: async () => (await import("./demote.ts")).defineDemote,
    },
    key: {
      summary: "Print this peer's public key",
      others: "id identity keygen pubkey fingerprint",
      load: async () => (await import("./key.ts")).defineKey,
    },
  },
  "Maintenance:": {
    compact: {
      summary: "Compact all documents now",
      others: "gc vacuum optimize optimise clean squash flush",
      unfinished: "the compaction is incomplete",
      load: async () => (await import("./compact.ts")).defineCompact,
    },
    quarantine: {
      summary: "List and retry quarantined documents",
      others: "errors damaged",
      load: async () => (await import("./quarantine.ts")).defineQuarantine,
    },
    repair: {
      summary: "Repair the damaged database of a stopped peer",
      others: "salvage fix rescue",
      unfinished: "the repair is incomplete; repeat it",
      load: async () => (await import("./repair.ts")).defineRepair,
    },
  },
};

/** The name of the command that a command line selects. */
export function commandIn(words: readonly string[]): string | undefined {
  return words.find((word) => !word.startsWith("-") && word !== "help");
}

/** See {@link Entry.unfinished}. */
export function unfinishedBy(words: readonly string[]): string | undefined {
  const name = commandIn(words) ?? "";
  return Object.values(COMMAND_GROUPS).find((group) => Object.hasOwn(group, name))?.[name]?.unfinished;
}
