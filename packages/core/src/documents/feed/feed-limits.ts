/** The limits of the change feed, and of the queue in which devices wait for the main thread. */

/** How long the feed keeps a page of the log, and the peer a record that devices have asked for. */
export const FEED_CACHE_MS = 5_000;
/** The names for which the feed remembers whether their next change only edits a document that exists. */
export const SEEN_NAMES_MAX = 1_024;

/** How long one request works before it queues again. Higher: a keystroke waits longer. */
export const TURN_MS = 2;
/** How long a request works before it queues, when it arrives or its time is up. */
export const UNQUEUED_TURN_MS = 0.25;
/** The most time and the most turns that devices get in one iteration of the event loop. */
export const ROUND_MS_MAX = 5;
export const ROUND_TURNS_MAX = 32;
/** The most time in one iteration for the work that keeps pace with the writers. */
export const PACE_MS_MAX = 100;
/** An iteration of the event loop with less other work than this leaves its time to devices. */
export const QUIET_ITERATION_MS = 0.1;
/** The time that devices get for each millisecond of other work, so that a busy peer does not starve them. */
export const BUSY_SHARE = 1 / 3;
/**
 * The time that polls get for each millisecond in which the main thread is idle, and for each that passes. The request
 * that follows an answer costs about as much again. Higher: changes arrive sooner under load, and take more processor time.
 */
export const POLL_IDLE_SHARE = 0.6;
export const POLL_FLOOR_SHARE = 0.05;
/** The time that polls can save up. It lets one change reach about a thousand devices without a pause. */
export const POLL_BURST_MS = 250;
/** The pause of polls that have used up their time. */
export const POLL_PAUSE_MS = 4;
/** The peer is loaded if polls have to pause, or if their turns take this share of such a time span. It stays so for a while. */
export const LOAD_SHARE = 0.08;
export const LOAD_SPAN_MS = 2_000;
export const LOAD_MEMORY_MS = 30_000;
/** While connections keep arriving, devices get their turns only this often. Lower: a new connection waits longer. */
export const ACCEPTING_MS_MAX = 50;
/** The longest that the first request of a returning device waits before it is authenticated. It gets no heartbeat yet. */
export const ARRIVAL_WAIT_MS_MAX = 2_000;
/** Under load, how long after the last change of its prefix a list's poll stays open while documents are only edited. */
export const LIST_GATHER_MS = 2_000;

/** How long the response of a poll stays open, give or take a half. */
export const OPEN_RESPONSE_MS = 300_000;
/** How old a grant without an end may be before such a response sends anything more. An idle poll asks as often. */
export const OPEN_GRANT_MS = 10_000;
/** The least time between two shared answers with news. Lower: devices store and render more often while users type. */
export const GATHER_MS = 50;
/** The size of the largest shared answer. A peer may have to buffer it for each device. */
export const SHARED_ANSWER_BYTES_MAX = 65_536;
/** How long a shared answer waits for turns. The other devices then get it at once, before they count as behind. */
export const SHARING_MS_MAX = 1_000;

/** A device that waits this long for a turn is late. The status has a problem when devices are late for the second time span. */
export const LATE_TURN_MS = 2_000;
export const LATE_LASTING_MS = 30_000;
/** After this long without a late turn, devices are on time again. */
export const ON_TIME_MS = 15_000;
