/** The limits of files in the client. `npm run docs` lists them in the reference. */

/** Size of one file, which is the most that a peer takes. */
export const UPLOAD_BYTES_MAX = 100 * 1024 * 1024;
/** Files that may wait for a peer. */
export const UPLOADS_MAX = 10_000;
/** Size and number of the files that a device keeps although a peer has them. The least recently shown go first. */
export const KEPT_BYTES_MAX = 256 * 1024 * 1024;
export const KEPT_FILES_MAX = 2_000;

/** Delay before an upload is tried again. It doubles up to the maximum. */
export const UPLOAD_RETRY_MS = 250;
export const UPLOAD_RETRY_MS_MAX = 10_000;
/** Delay before a refused file is offered again. */
export const REFUSED_RETRY_MS = 300_000;
/** Time between looks for the pending files of other tabs, and between attempts to use storage that has failed. */
export const SCAN_MS = 5_000;

/** How long a peer may take to begin its answer, or to send the next part of a download. */
export const ANSWER_MS = 10_000;
/** An upload gets this much more time for each KiB, because a page cannot see its progress. */
export const UPLOAD_MS_PER_KIB = 250;
/** How long a file on the device waits for a peer to confirm that it still exists and that the user may read it. */
export const CONFIRM_MS = 1_000;
