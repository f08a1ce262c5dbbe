/** The peer's handle on one query subprocess. The process runs one query at a time, and is killed to cancel a query. */
import { YarrowError, assert } from "@yarrow/protocol";
import { OUT_OF_MEMORY_LINE } from "./out-of-memory.ts";
import type { Child } from "../../base/threads/child.ts";
import { messageOf } from "../../base/errors/error-message.ts";
import { startQueryProcess } from "../../base/threads/start-thread.ts";
import { memoryTest } from "../../base/threads/thread-memory.ts";
import { QUERY_MEMORY_BYTES_MAX } from "./query-limits.ts";
import type { QueryAnswer } from "./query-message.ts";
import type { QueryJob, QueryOutcome } from "./run-query.ts";

export interface QueryReply {
  readonly outcome: QueryOutcome;
  /** The text of a JSON array of arrays. */
  readonly rows: Buffer;
}

/** How often a running query is compared with the memory that is left in the container. */
const MEMORY_CHECK_MS = 20;
const OVER_LIMIT = `the query took more than ${QUERY_MEMORY_BYTES_MAX} bytes of memory`;

export class QueryChild {
  readonly #onEnd: () => void;
  /** Starts with the first query. */
  #child: Child<QueryJob, QueryAnswer> | undefined;
  /** Rejects the running query. */
  #reject: ((reason: unknown) => void) | undefined;
  #memoryTimer: NodeJS.Timeout | undefined;
  #ended = false;

  /** `onEnd` is called exactly once, however the process ends. */
  constructor(onEnd: () => void) {
    this.#onEnd = onEnd;
  }

  get isFree(): boolean {
    return this.#reject === undefined && !this.#ended;
  }

  /**
   * Errors: YARROW_QUERY_TOO_LARGE if the query exceeds the memory limit, YARROW_QUERY_FAILED if the process ends for
   * another reason.
   */
  run(job: QueryJob): Promise<QueryReply> {
    assert(this.isFree, "a process must run only one query at a time");
    return new Promise((resolve, reject) => {
      this.#reject = reject;
      let rows: Buffer = Buffer.of();
      const opened = (this.#child ??= this.#start())?.open((answer) => {
        if (Buffer.isBuffer(answer)) return void (rows = answer);
        opened?.close();
        clearInterval(this.#memoryTimer);
        this.#reject = undefined;
        if (answer.isSpent) this.kill(undefined);
        resolve({ outcome: answer.outcome, rows });
      });
      opened?.send(job);
      if (this.#child !== undefined) this.#watchMemory(this.#child);
    });
  }

  /** Kills the process and rejects its running query with `reason`. */
  kill(reason: unknown): void {
    if (this.#ended) return;
    this.#ended = true;
    clearInterval(this.#memoryTimer);
    this.#child?.kill();
    this.#onEnd();
    this.#reject?.(reason);
  }

  /** The process may have no watchdog, and knows neither the peer's memory nor that of the other queries. */
  #watchMemory(child: Child<QueryJob, QueryAnswer>): void {
    const running = this.#reject;
    let isTooMuch: ReturnType<typeof memoryTest> | undefined;
    const check = async (): Promise<void> => {
      const used = await child.memory();
      if (this.#reject !== running) return;
      if (used.buffers > QUERY_MEMORY_BYTES_MAX) this.kill(tooLarge(OVER_LIMIT));
      else if ((isTooMuch ??= memoryTest(Infinity))(used))
        this.kill(tooLarge("the query took more memory than the peer has left"));
    };
    this.#memoryTimer = setInterval(() => void check(), MEMORY_CHECK_MS).unref();
  }

  #start(): Child<QueryJob, QueryAnswer> | undefined {
    try {
      const child = startQueryProcess<QueryJob, QueryAnswer>().keepAlive(false);
      void child.ended.then(({ code, error }) =>
        this.kill(
          messageOf(error).includes(OUT_OF_MEMORY_LINE)
            ? tooLarge(OVER_LIMIT)
            : new YarrowError("YARROW_QUERY_FAILED", `the query process exited: ${code} ${messageOf(error)}`),
        ),
      );
      return child;
    } catch (error) {
      this.kill(new YarrowError("YARROW_QUERY_FAILED", `cannot start the query process: ${messageOf(error)}`));
      return undefined;
    }
  }
}

export function tooLarge(message: string): YarrowError {
  return new YarrowError("YARROW_QUERY_TOO_LARGE", message, {
    hint: "Select fewer or smaller columns, or sort and group fewer rows.",
  });
}
