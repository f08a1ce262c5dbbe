/**
 * Error codes for operating errors: those that a user, an operator, a network or a disk can cause. Programmer errors go
 * through {@link assert} instead and stop the peer.
 */

/**
 * Every code that a Yarrow error can carry. `npm run docs` turns the comments below into docs/reference/errors.md, so
 * their links are relative to that page.
 */
export type YarrowErrorCode =
  // Input
  /**
   * A client, handle or peer sent bytes that are not a valid Yjs update, or a program edited
   * a handle's Y.Doc after it had been replaced. The peer stores none of the update and closes a client's session with
   * code 4400. Look for a modified or broken client. In an embedding program, read `handle.doc` again after the
   * `replaced` event, and never throw inside a Yjs listener.
   */
  | "YARROW_UPDATE_INVALID"
  /**
   * A single update exceeds the document size limit of 32 MiB. The session is closed with code 4413. Split the content
   * across several documents.
   */
  | "YARROW_UPDATE_TOO_LARGE"
  /**
   * A frame is malformed or arrived out of order. Only the session (close code 4400) or link that sent it is closed. On
   * a link, the cause is a program other than Yarrow, a proxy that alters data, or a bug; the link reconnects
   * automatically. On a session, the client is not a supported provider.
   */
  | "YARROW_FRAME_INVALID"
  /**
   * A message between peers exceeds its size limit, and the link is closed. Peers of the same release never send such
   * messages, so check for mixed versions.
   */
  | "YARROW_FRAME_TOO_LARGE"
  /**
   * The document name is empty, is longer than 256 bytes of UTF-8, contains NUL, or has the same hash as another name.
   * Clients get close code 4400. Choose another name.
   */
  | "YARROW_NAME_INVALID"
  /**
   * The document already holds 1 MiB of pending updates (updates that depend on others that have not arrived), and
   * received another. A session is closed with code 1013 and resends its edits when it reconnects; a link is scheduled
   * for anti-entropy. The error clears when the missing updates arrive. If it persists, a client lost part of its local
   * state, or every peer lost the missing updates: reload the browser tab.
   */
  | "YARROW_PENDING_FULL"
  // Documents
  /**
   * The document was deleted while it was open, or a client or handle reconnected with content from before the
   * deletion. Sessions are closed with code 4404. A handle gets a new, empty Y.Doc and emits `replaced`. No action is
   * needed: a deletion wins over concurrent edits. `show --format text` also reports this code for a deleted document.
   */
  | "YARROW_DOCUMENT_DELETED"
  /**
   * The condition of a write (`expects`, `If-Match` or `If-None-Match`) does not hold on this peer: the document has
   * changed, is missing, or already exists. Nothing was written. Read the document again before you retry.
   */
  | "YARROW_DOCUMENT_CHANGED"
  /**
   * A write of whole content would replace existing content, and does not say which state it has seen (HTTP 428).
   * Nothing was written. Pass the `base` of a read, `If-Match` or `expects`. To replace whatever is there, pass
   * `overwrite: true`, `?overwrite=true` or `--overwrite`.
   */
  | "YARROW_BASE_REQUIRED"
  /**
   * A rule of the `validate` option has refused the write (HTTP 422), and nothing of it was stored. The message has the
   * rule's reason. Correct the content, or write as a user who may make this change.
   */
  | "YARROW_WRITE_REFUSED"
  /** The target of a copy or rename already exists. Nothing was written. Choose another name, or delete it first. */
  | "YARROW_DOCUMENT_EXISTS"
  /**
   * Markdown or JSON cannot be stored faithfully, violates the editor schema, or does not fit the kind of the root.
   * Nothing was written. The message gives the cause and the line or JSON path. See
   * [reading and writing content](../guides/content.md).
   */
  | "YARROW_CONTENT_INVALID"
  /**
   * The `base` of a write is malformed, has left this peer's history window, is a state that this peer never had, or is
   * from before the document was deleted. Nothing was written. Read the document again and use the new base.
   *
   * The write may also [conflict with an edit](content.md#writes-that-are-refused) that was made since its base. If the
   * error has `words`, take back your change of those words, and write again with the same base.
   */
  | "YARROW_BASE_UNKNOWN"
  /**
   * The passage to replace is not in the document. Nothing was written. Read the document again, as Markdown if it is
   * rich text, and copy the passage exactly.
   */
  | "YARROW_PASSAGE_NOT_FOUND"
  /** The passage to replace occurs more than once. Nothing was written. Include more of the text around it. */
  | "YARROW_PASSAGE_AMBIGUOUS"
  /**
   * A streamed write ended early, because its source failed or a user deleted the block that it was writing. The text
   * that had arrived stays. Read the document before you write the rest. `cause` has the error of the source.
   */
  | "YARROW_STREAM_STOPPED"
  /**
   * The document or root does not exist on this peer. Check the spelling with `yarrow documents --prefix`. Commands
   * take names without URL encoding.
   */
  | "YARROW_DOCUMENT_NOT_FOUND"
  /**
   * The document has no [version](../guides/history.md) with this id on this peer. It was removed, or has not arrived
   * yet. `yarrow versions list NAME` shows the ids.
   */
  | "YARROW_VERSION_NOT_FOUND"
  /**
   * The document is too large for a version, or its versions have reached their [limit](limits.md) in number or total
   * size. Remove versions that you no longer need. If tombstones make the document too large,
   * [continue in a copy](../guides/troubleshooting.md#a-document-is-close-to-a-limit).
   */
  | "YARROW_VERSION_LIMIT"
  /**
   * The document has no open [conflict](../guides/conflicts.md) with this id on this peer. It was restored or dismissed,
   * or has not arrived yet. `yarrow conflicts NAME` shows the ids.
   */
  | "YARROW_CONFLICT_NOT_FOUND"
  /** The document has no place for the conflict's content. Copy it from the list of conflicts, and then dismiss it. */
  | "YARROW_CONFLICT_UNRESTORABLE"
  /**
   * The document has no [file](../guides/files.md) with this id on this peer. It was removed, or has not arrived yet.
   */
  | "YARROW_FILE_NOT_FOUND"
  /** Some pieces of the file have not reached this peer. HTTP returns 503. Try again later, or use another peer. */
  | "YARROW_FILE_INCOMPLETE"
  /** The document has a file with this id and different content. Files cannot be changed, so choose another id. */
  | "YARROW_FILE_EXISTS"
  /** The file is larger than the [limit](limits.md). Nothing was stored. Split or compress it. */
  | "YARROW_FILE_TOO_LARGE"
  /** The document's files would exceed their [limit](limits.md) in number or total size. Remove some of them. */
  | "YARROW_FILE_LIMIT"
  /**
   * The document has never been written here, and could not be loaded from the application. Nothing was stored. HTTP
   * returns 503, and sessions close with 1013. `yarrow status` shows the cause. On a follower, open it on a writer first.
   */
  | "YARROW_LOAD_FAILED"
  /**
   * The application has refused to load the document, and the message is its reason. HTTP returns 403, and sessions close
   * with 4401. Do not retry.
   */
  | "YARROW_LOAD_REFUSED"
  /**
   * The `store` hook has failed, or the document and its row cannot be made equal. The peer keeps the document, and the
   * message says what to do. HTTP returns 503.
   */
  | "YARROW_ROW_NOT_STORED"
  /**
   * The caller has used up their quota of revocations at this peer for today (UTC). HTTP returns 429. Send further ones
   * to another peer, or revoke a whole prefix at once.
   */
  | "YARROW_REVOCATION_LIMIT"
  /**
   * The document cannot be deleted while `yarrow bridge` is running, because the other server would bring it back. Stop
   * the bridge, then delete the document on both servers.
   */
  | "YARROW_DOCUMENT_BRIDGED"
  /**
   * The document is quarantined, for one of two reasons. Either it has a damaged row or content that Yjs cannot read
   * (see [the data folder](../guides/data-folder.md)), or a bug in Yarrow threw an exception while processing it. In
   * the second case the document is closed for a minute and then retried. Its sessions end with code 1011 and resend
   * unacknowledged edits when they reconnect, other documents are unaffected, and the log contains the exception.
   * `yarrow quarantine list` shows both kinds, and `yarrow quarantine release NAME` retries immediately. If the error
   * returns every minute, export the document from a healthy peer and report the bug. When more than 16 documents fail
   * at once, the peer stops and must reload its state from disk.
   */
  | "YARROW_DOCUMENT_QUARANTINED"
  /**
   * The write would make the document larger than 32 MiB. The session is closed with code 4413, and the document stays
   * unchanged and readable. The limit applies to current content: if more than that is stored, the write waits for
   * compaction. Delete some content or split the document. Space freed by small deletions becomes available within a
   * minute. Updates that another peer has already accepted are never rejected for their size. Reading or writing
   * Markdown, JSON or a Delta also fails with this code if the conversion needs more memory than its limit.
   * Tombstones of earlier changes count too, and only `yarrow copy` sheds them. Offline edits stay behind in the original.
   */
  | "YARROW_DOCUMENT_TOO_LARGE"
  /**
   * A [follower](../guides/followers.md) received an edit or a deletion, and stored none of it. A client gets close code
   * 4403. An embedded handle is replaced, and its `saved()` rejects. The message lists the connected writers or, if
   * there are none, this follower's upstream peers. Programs can get the same list from `GET /writers`.
   */
  | "YARROW_FOLLOWER"
  /**
   * Too few peers acknowledged a write or a deletion before the timeout (`timeoutMs`, or `--timeout`). The call or the
   * peer has asked for `copies`, or the peer is ephemeral. The error lists the peers that did acknowledge. The write is
   * committed locally and still replicates. Check the links, ask for fewer copies, or wait longer. With
   * `--when-missing wait`, a client that has too many unacknowledged edits also gets this error, with close code 1013;
   * it reconnects and resends them.
   */
  | "YARROW_COPIES_MISSING"
  /**
   * The change feed cannot continue from this cursor. The cursor belongs to another peer, the data folder was restored
   * from an older copy, or later changes have left the history window. A consumer that falls behind the history window
   * gets this error too, so no change is ever skipped silently. Get a new cursor, then read all documents again, and
   * follow from that cursor. A longer `--history` lets consumers stay away longer.
   *
   * A sorted list of records gives it if a page ended between two long values that begin alike, and both have changed.
   * Start that list again.
   */
  | "YARROW_CURSOR_LOST"
  /**
   * The consistency token passed to `waitFor`, `--wait-for` or `?waitFor=` is truncated, altered, or from a later release.
   * Pass it exactly as `saved` returned it. A token from another cluster gives `YARROW_CLUSTER_MISMATCH`.
   */
  | "YARROW_TOKEN_INVALID"
  /**
   * The time passed to `show --at`, `revert --to` or `peer.at` is before the start of this peer's
   * [history](../guides/history.md). The message gives the earliest available time. Use a peer with a longer
   * `--history`, or restore a backup from that time.
   */
  | "YARROW_HISTORY_GONE"
  // Records
  /**
   * Some [records](../guides/records.md) of `writeRecords` have failed, and the others are written. The error's `results`
   * give the reason for each. Correct those records and send them again.
   */
  | "YARROW_RECORDS_FAILED"
  /**
   * The caller may not write to this record of `POST /records`, or the peer at `--url` has refused the token or needs one
   * in `--admin-token`. With the status 401, `authorize` has returned undefined or the token is revoked. Check the token's
   * rights or the `authorize` hook.
   */
  | "YARROW_ACCESS_DENIED"
  /**
   * This record of `POST /records` was not written, because the user has reached their hourly limit of new documents or
   * of bytes. Send it again later, import as the operator, or raise `--user-documents` or `--user-bytes`.
   */
  | "YARROW_USER_LIMIT"
  // Spaces
  /**
   * The document lies in no space that this peer lists, or there is no such space. Nothing was stored. WebSocket
   * clients get close code 4421, and HTTP returns 421. Start the name with a listed space and a slash, correct the
   * router, or add the space to the `spaces` setting.
   */
  | "YARROW_SPACE_UNKNOWN"
  /**
   * The space is listed as `away`: other peers host it. WebSocket clients get close code 1013 and keep trying, and HTTP
   * returns 421. Direct the client or the router to a peer that hosts the space.
   */
  | "YARROW_SPACE_AWAY"
  /**
   * The space is closed to clients, is starting, or has failed and is being retried; `yarrow status` says which, and
   * why. WebSocket clients get close code 1013 and keep trying, and HTTP returns 503. Other spaces are not affected.
   */
  | "YARROW_SPACE_UNAVAILABLE"
  /**
   * A request for one space names a document of another, or a copy or rename would cross from one space to another.
   * Nothing was stored. Send the request to the document's own space. To move content between spaces, read it from one
   * and write it to the other.
   */
  | "YARROW_SPACE_MISMATCH"
  /**
   * The peer hosts spaces, and the request does not say which one it is for. Add `--space NAME` to a command or
   * `?space=NAME` to a URL, or call the method on `peer.space(name)`.
   */
  | "YARROW_SPACE_REQUIRED"
  // Links
  /**
   * The other peer belongs to a different cluster, or `--cluster` does not match the data folder. A link is rejected
   * and retried; `serve` exits with code 1. Correct the name or the address, or start with an empty folder. To move a
   * backup to another cluster, run `yarrow restore FILE --cluster NAME`.
   */
  | "YARROW_CLUSTER_MISMATCH"
  /**
   * Two new peers connected to each other and neither belongs to a cluster yet, or a write or `yarrow link skip-sync` came
   * before the peer joined one. Give one of the peers `--cluster`, or the address of a peer that is already in a cluster.
   */
  | "YARROW_CLUSTER_UNDECIDED"
  /**
   * The two peers have no protocol version in common. The link is rejected and retried. The message says which peer to
   * upgrade. The newer one reports the problem `replication`, with the step. A command also fails with this code if
   * the peer's release is too old for it.
   */
  | "YARROW_PROTOCOL_UNSUPPORTED"
  /**
   * The two peers compute fingerprints differently, so every document would appear to differ. The link is rejected and
   * retried. Upgrade the older peer.
   */
  | "YARROW_FINGERPRINT_UNSUPPORTED"
  /**
   * A peer failed authentication. The message gives the reason: it is not a member of the cluster, its invitation is
   * used or expired, something intercepts the connection, or it claims to be a writer but is admitted as a follower. To
   * admit it, run `yarrow invite` on a member. If you use a list of trusted keys (`--trust`), add a line with `writer`
   * or `follower` and the output of `yarrow key --data DIR` to every peer's list. Peers reload the list within two
   * seconds.
   */
  | "YARROW_CREDENTIAL_REFUSED"
  /**
   * A configured or discovered address leads back to this peer. This is harmless. A configured address is retried with
   * increasing delays, because it may be [a DNS name for several peers](../guides/clusters.md).
   */
  | "YARROW_LINK_SELF"
  /**
   * Two links connected the same pair of peers, usually because both connected at once, and one was closed. This is
   * harmless.
   */
  | "YARROW_LINK_DUPLICATE"
  /**
   * An operator paused links on one of the two peers, or one of them is an [isolated
   * copy](../guides/backup-and-restore.md). The other peer retries about once a second. Run `yarrow link resume` on the
   * paused peer.
   */
  | "YARROW_LINK_PAUSED"
  /**
   * The other peer sent no handshake for 5 s, or nothing at all for 15 s. The link is closed and reconnects. Check the
   * network, and whether the other peer's event loop is blocked (its `yarrow_loop_delay_seconds` metric).
   */
  | "YARROW_LINK_SILENT"
  /**
   * The peer already has 1,024 links. This happens when that many followers, or sites that can reach no other peer,
   * list it in `--peer`. Spread them across several peers, or chain the followers. `yarrow link
   * pause` and `yarrow link limit` also report this code when 1,024 peers are already paused or limited by name: resume
   * some, or pause all links at once.
   */
  | "YARROW_LINK_LIMIT"
  /**
   * The peer or address given to `yarrow link pause` or `yarrow link limit` is unknown. `yarrow link list` shows the
   * valid names.
   */
  | "YARROW_LINK_NOT_FOUND"
  /**
   * `yarrow link forget` cannot remove a peer that is connected or listed in `--peer`. Stop that peer first, or remove
   * it from the settings and restart.
   */
  | "YARROW_LINK_KEPT"
  /** Two peers in a large cluster had more links than they need and closed this one. No action is needed. */
  | "YARROW_LINK_SHED"
  /**
   * In a cluster of more than 12 peers, the contacted peer already has enough links. It suggests other peers, which are
   * tried next. No action is needed as long as `yarrow status` shows links. If a peer gets only this reply, it can
   * reach too few peers: give it another address.
   */
  | "YARROW_VIEW_FULL"
  /**
   * A follower sent changes to a peer that does not follow it. The link is closed and the changes are discarded. A
   * correct peer never does this, so check who runs that peer and which release it is.
   */
  | "YARROW_NOT_A_WRITER"
  /**
   * A peer changed its role or became a member of a cluster that has an owner. Its links close with this code and
   * reconnect immediately. This is harmless.
   */
  | "YARROW_ROLE_CHANGED"
  // Store
  /** The disk is full. See [the data folder](../guides/data-folder.md). */
  | "YARROW_STORE_FULL"
  /**
   * The disk failed, the data folder is unusable (wrong permissions, a file at its path, an interrupted restore), or
   * its files were removed or replaced while the peer was running. The peer exits with code 1. Acknowledged edits are
   * on the disk, as far as the disk can be trusted. Check the system log for disk errors and restart the peer. If the
   * disk is broken, start on another one with an empty folder and `--peer`.
   */
  | "YARROW_STORE_FAILED"
  /**
   * Another process is using this data folder, and only one peer can use a folder at a time. Stop the other process
   * (`yarrow status --data DIR` shows whether it is a peer) or choose another folder. The lock ends with its process,
   * so there is never a stale lock to remove.
   */
  | "YARROW_STORE_LOCKED"
  /**
   * A later release wrote this folder, which is left untouched. Open it with that release or a newer one, or restore a
   * backup taken before the upgrade.
   */
  | "YARROW_STORE_NEWER"
  /**
   * `yarrow.db` is damaged or a read has failed, so the peer stops or does not start. The next start checks the file.
   * If it is damaged, a peer that has ever taken changes from another
   * [repairs the file](../guides/data-folder.md#repair-a-damaged-file) at its next start, up to three times a day. For
   * any other, restore a backup or run `yarrow repair`.
   */
  | "YARROW_STORE_CORRUPT"
  /**
   * The loaded SQLite is older than 3.51.3 and could corrupt the database. Install the dependency versions that this
   * release specifies (`npm run setup` in a checkout).
   */
  | "YARROW_SQLITE_UNSUPPORTED"
  /**
   * Creating a replica, a backup or a restore needs 16 MiB of free disk space, and opening an existing replica needs 64
   * KiB. Free some space and retry. A command also reports this code when its output is redirected to a full disk.
   */
  | "YARROW_DISK_SPACE_LOW"
  // Backups
  /**
   * The backup or export would overwrite a file. Choose another name, or pass `--force` (option `force`) to replace the
   * file atomically once the new one is complete.
   */
  | "YARROW_BACKUP_EXISTS"
  /**
   * The backup is damaged, and nothing was restored. If the message names pages, the file was changed or truncated, or
   * is not a backup. If it names rows, they were already damaged on the disk that was backed up. Use another backup or,
   * if other peers have the documents, start with an empty folder and `--peer`. `yarrow export --from` reports this
   * code for a file that is not a database.
   */
  | "YARROW_BACKUP_DAMAGED"
  /**
   * A backup or restore could not finish and left no files behind. The message gives the cause, such as permissions,
   * disk space, or a write-ahead log that reached [`BACKUP_WAL_BYTES_MAX`](limits.md). It also reports a
   * [doubtful backup](storage.md#doubtful-backups), which is kept.
   */
  | "YARROW_BACKUP_FAILED"
  /**
   * The target folder is not empty (`lost+found` is ignored). A restore never overwrites files, so choose a new folder.
   * To restore a peer in place, stop it and move its folder aside first.
   */
  | "YARROW_RESTORE_REFUSED"
  // Archive
  /**
   * The archive's object store is unreachable, timed out or reported a server error, even after
   * [retries](storage.md#retries). The error clears when the store recovers. The message names the store and quotes its
   * response.
   */
  | "YARROW_ARCHIVE_UNREACHABLE"
  /**
   * The archive's object store rejected the request, and retrying will not help. Typical causes are wrong credentials,
   * missing permissions, a missing bucket, a full disk or a wrong clock. The message and hint say which. See [settings
   * and permissions](../guides/archive.md). An erasure also fails with it if the store
   * [lists out of order](storage.md#compatible-stores).
   */
  | "YARROW_ARCHIVE_REFUSED"
  /**
   * An archive object, named in the message, is damaged. `yarrow archive verify` lists all such objects. The rest of
   * the archive stays readable, and [running peers can repair it](storage.md#missing-or-damaged-objects).
   */
  | "YARROW_ARCHIVE_DAMAGED"
  // Queries
  /**
   * The SQL is not a single read-only statement, refers to something that does not exist, or has the wrong parameters.
   * Errors that SQLite found carry SQLite's message. Commands exit with code 2, and HTTP returns 400. See [SQL
   * queries](../guides/sql.md).
   */
  | "YARROW_QUERY_INVALID"
  /**
   * The peer runs with `--no-query` (option `query: false`). Query another peer, or restart this one without the
   * option.
   */
  | "YARROW_QUERY_OFF"
  /**
   * The SQL projection was not complete when the query timed out. It is either being built (after the first query,
   * `--rebuild` or an upgrade) or failing. The message shows its progress. Retry later. If it is failing, the peer logs
   * the cause and retries automatically.
   */
  | "YARROW_QUERY_NOT_READY"
  /** The queue already holds 64 queries. Send fewer at once, or make the slow ones more selective. */
  | "YARROW_QUERY_BUSY"
  /**
   * The query exceeded its timeout (5 s by default, including time in the queue) and was cancelled. Make it more
   * selective, or raise `--timeout` (option `timeoutMs`) to at most 60 s.
   */
  | "YARROW_QUERY_TIMEOUT"
  /**
   * The query used more than 512 MiB of memory, or a single row exceeds the result limit of 4 MiB. Select fewer or
   * smaller columns, and sort or group less data. `yarrow query --csv` also reports this if it has left out rows.
   */
  | "YARROW_QUERY_TOO_LARGE"
  /**
   * The SQL projection could not be read, or the query process exited unexpectedly. Retry, and if the error persists,
   * run `yarrow query --rebuild`. The documents themselves are not affected.
   */
  | "YARROW_QUERY_FAILED"
  // Peer and command line
  /**
   * A peer or handle was used after it had closed or failed; `error.cause` gives the reason. Create a new peer. `yarrow
   * demo` also reports this code when all its peers have exited.
   */
  | "YARROW_PEER_CLOSED"
  /**
   * No peer is running on this data folder (exit code 4), or the peer exited during the command. Check `--data`, or
   * start the peer.
   */
  | "YARROW_PEER_NOT_RUNNING"
  /**
   * A peer may be running, but the command cannot reach it (exit code 1). The message gives the cause: the folder
   * belongs to another user (run the command as that user or as root), the peer's socket is visible only inside its
   * container or systemd unit, or the server at `--url` is not a peer.
   */
  | "YARROW_PEER_UNREACHABLE"
  /**
   * The peer is running but does not respond (exit code 1). It is starting or stopping, was silent for 10 s, or is
   * already serving too many commands. This usually clears by itself. If it does not, check the log, and whether the
   * process is suspended (`kill -STOP`). Users also get it from a full peer that sends them to another, and
   * `/readyz` then says so. During its initial sync, a new peer refuses requests and commands for documents, and
   * `peer.documents()`, with this code. Wait with `yarrow wait` or `peer.ready()`. `yarrow status` says how to
   * serve without that sync.
   */
  | "YARROW_PEER_BUSY"
  /**
   * An ephemeral peer has closed before another writer confirmed that it has all of its data. The message says what is
   * missing. The data folder is intact: keep it, and start a peer on it once a writer is reachable.
   * `yarrow demote` also fails with it: keep the folder, remove the cause, and repeat the command.
   */
  | "YARROW_HANDOVER_FAILED"
  /**
   * The command line is invalid (exit code 2). The hint suggests a correction, and `yarrow COMMAND --help` shows the
   * usage.
   */
  | "YARROW_USAGE"
  /**
   * A setting is invalid (exit code 2). Each problem is listed with its flag, environment variable, or file and line.
   * In an embedding program, an option of `createPeer` or an argument of a method is invalid.
   */
  | "YARROW_CONFIG_INVALID"
  /**
   * The peer could not listen and did not start. The port is in use, the address does not belong to this machine, or a
   * port below 1024 needs privileges. Choose another `--listen` or `--admin` address, or stop the process that uses the
   * port.
   */
  | "YARROW_LISTEN_FAILED"
  /**
   * Other machines can reach the `--listen` address, but authentication or TLS is missing and `--insecure` is not set.
   * See [TLS](../guides/tls.md). With `--trust` or `--key`, the port can serve other peers without either.
   */
  | "YARROW_LISTEN_INSECURE"
  /** Yarrow needs Node.js 26 or later, without `--permission`. */
  | "YARROW_NODE_UNSUPPORTED"
  /**
   * The files that the peer's threads start from are missing, because `@yarrow/core` was bundled or its installation
   * was interrupted. Nothing was opened. [Exclude the package from the bundle](../EMBEDDING.md), or reinstall it.
   */
  | "YARROW_INSTALL_INCOMPLETE"
  /**
   * An operation timed out. No data is lost; retry, or use a longer timeout. `yarrow wait` reports which condition was
   * not met. For `waitFor` and `--wait-for`, the peer does not have the token's edits yet: check its links and the peer
   * that accepted the edits. For `waitUntilFresh`, the message gives the replication lag. For a revert or an import,
   * the message says whether anything was written. In `yarrow demo`, a peer was not ready within 30 s, usually because
   * the machine is very busy; its last log lines are shown.
   */
  | "YARROW_TIMEOUT";

/** A word, passage or line that both a write and another edit have changed since the write's base. It has no markup. */
export interface DisputedWord {
  /** What the base had. Empty if both have added something. */
  readonly base: string;
  /** What the document has now. */
  readonly current: string;
  /** What the write has. Empty if it has deleted the word. */
  readonly written: string;
  /** The line or paragraph of the write's content, up to 500 characters from the word. Empty if the write deletes it. */
  readonly line: string;
  /** The index in `line` at which `written` begins. */
  readonly column: number;
}

export interface YarrowErrorOptions {
  readonly cause?: unknown;
  /** One sentence that tells the operator what to do. */
  readonly hint?: string | undefined;
  readonly words?: readonly DisputedWord[] | undefined;
}

/**
 * An operating error with a stable `code`. The `message` says what failed, for which peer or document, and with which
 * limit and value.
 */
export class YarrowError extends Error {
  override readonly name: string = "YarrowError";
  readonly code: YarrowErrorCode;
  readonly hint: string | undefined;
  /** The words for which a write with a base was refused. Only YARROW_BASE_UNKNOWN can have them. */
  declare readonly words?: readonly DisputedWord[];

  constructor(code: YarrowErrorCode, message: string, options: YarrowErrorOptions = {}) {
    super(message, options.cause === undefined ? undefined : { cause: options.cause });
    this.code = code;
    this.hint = options.hint;
    if (options.words !== undefined) this.words = options.words;
  }
}

/** Checks an invariant of Yarrow's own code. A failure is a bug and must stop the peer; never catch and ignore it. */
export function assert(condition: unknown, message: string): asserts condition {
  if (!condition) throw new Error(`assertion failed: ${message}`);
}
