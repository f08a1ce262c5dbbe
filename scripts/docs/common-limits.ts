/** The limits that applications meet, by subject. `{NAME}` is replaced with the value of that limit. */
export const COMMON_LIMITS: Readonly<Record<string, readonly (readonly [what: string, limit: string])[]>> = {
  "Document limits": [
    ["Size of a document", "{DOCUMENT_BYTES_MAX}"],
    ["Length of a document name", "{NAME_BYTES_MAX} of UTF-8"],
    ["[Markdown or JSON](../guides/content.md#limits) in one write", "{CONTENT_BYTES_MAX} and {NODES_MAX} nodes"],
    ["Duration of a [stream](../guides/agents.md#stream-an-answer)", "{STREAM_MS_MAX}"],
    [
      "[Named versions](../guides/versions.md) per document",
      "{VERSIONS_MAX}, of {VERSION_BYTES_MAX} each and {VERSIONS_BYTES_MAX} in total",
    ],
    [
      "Open [conflicts](../guides/conflicts.md) per document",
      "{CONFLICTS_MAX} or {CONFLICT_BYTES_MAX}; further ones are kept in a version",
    ],
    ["Age of the [history](../guides/history.md)", "{historyMs}, or `--history`"],
  ],
  "File limits": [
    ["Size of a [file](../guides/files.md)", "{FILE_BYTES_MAX}"],
    ["Files per document", "{FILES_MAX}, of {FILES_BYTES_MAX} in total"],
    ["Files on a device that wait for a peer", "{UPLOADS_MAX}"],
    ["Pause in a resumable upload", "{RESUMABLE_IDLE_MS}"],
  ],
  "Record and query limits": [
    ["Records in a [collection](../guides/collections.md)", "{RECORDS_MAX}"],
    ["[Records](../guides/records.md) in one page", "{RECORDS_PAGE_MAX}, or about {RECORDS_PAGE_BYTES}"],
    ["Records in one HTTP write", "{RECORDS_PAGE_MAX}, of {RECORDS_BYTES_MAX} in total"],
    ["Fields in a `where`", "{WHERE_FIELDS_MAX}"],
    ["Values of an `$in` or `$all`", "{WHERE_VALUES_MAX}"],
    ["Indexed fields", "{INDEXES_MAX}"],
    ["Size of a document that queries and search cover", "{PROJECTED_DOCUMENT_BYTES_MAX}"],
    [
      "Rows of an [SQL](../guides/sql.md) result",
      "{QUERY_ROWS_MAX} ({QUERY_ROWS} by default), of {QUERY_ANSWER_BYTES_MAX} in total",
    ],
    ["Duration of an SQL query", "{QUERY_TIMEOUT_MAX_MS} ({QUERY_TIMEOUT_MS} by default)"],
    ["Results of a [search](../guides/search.md)", "{SEARCH_RESULTS_MAX} ({SEARCH_RESULTS} by default)"],
  ],
  "User and connection limits": [
    ["Client sessions per peer", "{SESSIONS_MAX}, or `--max-sessions`"],
    ["Sessions per user", "{USER_SESSIONS_MAX}, or `--user-sessions`"],
    ["New documents per user and hour", "{USER_DOCUMENTS_MAX}, or `--user-documents`"],
    ["Data that a user sends per hour", "{USER_BYTES_MAX}, or `--user-bytes`"],
    ["Streams per user", "{STREAMS_MAX}"],
    ["Size of an awareness state", "{presenceStateBytesMax}"],
    ["Duration of an `authorize` call", "{AUTHORIZE_TIMEOUT_MS}"],
    ["Duration of a `load` call", "{LOAD_TIMEOUT_MS}"],
    ["Links to other peers", "{linksMax}"],
  ],
};
