/**
 * Parses the output of `strace -f -y` to find write-ahead log appends, disk syncs and socket writes. A call that
 * another thread interrupts is logged in two parts, and returns at the second.
 */

export interface SystemCall {
  readonly name: string;
  /** What the call's file descriptor refers to: a path, `TCP:[...]` or `socket:[...]`. */
  readonly target: string;
  readonly text: string;
  /** Lines of the log at which the call began and returned. */
  readonly beganAt: number;
  readonly endedAt: number;
}

const BEGUN = /^(?<pid>\d+)\s+(?<name>\w+)\(\d+<(?<target>.*?)>(?:[,)]| <unfinished)/u;
const RESUMED = /^(?<pid>\d+)\s+<\.\.\. (?<name>\w+) resumed>/u;

export function readSystemCalls(log: string): SystemCall[] {
  const calls: SystemCall[] = [];
  const openByThread = new Map<string, { name: string; target: string; text: string; beganAt: number }>();
  log.split("\n").forEach((line, at) => {
    const resumed = RESUMED.exec(line)?.groups;
    if (resumed !== undefined) {
      const key = `${resumed["pid"]} ${resumed["name"]}`;
      const open = openByThread.get(key);
      openByThread.delete(key);
      if (open !== undefined) calls.push({ ...open, endedAt: at });
      return;
    }
    const begun = BEGUN.exec(line)?.groups;
    if (begun === undefined) return;
    const call = { name: begun["name"] ?? "", target: begun["target"] ?? "", text: line, beganAt: at };
    if (line.includes("<unfinished ...>")) openByThread.set(`${begun["pid"]} ${call.name}`, call);
    else calls.push({ ...call, endedAt: at });
  });
  return calls.sort((a, b) => a.beganAt - b.beganAt);
}

/** The system calls found for one write. */
export interface WriteOrder {
  readonly appended: boolean;
  readonly synced: boolean;
  readonly echoed: boolean;
  /** The sync returned before the first byte of the echo was written. */
  readonly inOrder: boolean;
}

/** Checks that `token` was appended to a write-ahead log, the log was synced, and only then was the token sent. */
export function orderOf(calls: readonly SystemCall[], token: string): WriteOrder {
  const carrying = calls.filter((call) => call.text.includes(token));
  const append = carrying.find((call) => call.target.endsWith("-wal"));
  const echo = carrying.find((call) => /^(?:TCP|socket)/u.test(call.target));
  const sync =
    append && calls.find((call) => isSync(call) && call.target === append.target && call.beganAt > append.endedAt);
  return {
    appended: append !== undefined,
    synced: sync !== undefined,
    echoed: echo !== undefined,
    inOrder: sync !== undefined && echo !== undefined && sync.endedAt < echo.beganAt,
  };
}

function isSync(call: SystemCall): boolean {
  return call.name === "fdatasync" || call.name === "fsync";
}
