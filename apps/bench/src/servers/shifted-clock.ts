/**
 * Lets days pass at once for child processes. A preloaded library adds the seconds in a shared file to the system clock
 * and the monotonic one, in every thread, so that timers, expiries and schedules all become due as they would.
 */
import { writeFileSync } from "node:fs";
import { untilStopped } from "../measuring/thread-states.ts";
import { preloadedLibrary } from "./preloaded-library.ts";

/** libuv keeps the rest of a wait in 32 bits of milliseconds, which a longer step would overflow. */
export const ADVANCE_SECONDS_MAX = 20 * 86_400;

const SOURCE = `
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

/* On x86-64, the condition variables also have an obsolete version, which dlsym may prefer. */
#define ORIGINAL(name) \\
  static __typeof__(name) *original; \\
  if (!original) original = dlvsym(RTLD_NEXT, #name, "GLIBC_2.3.2") ?: dlsym(RTLD_NEXT, #name)

static time_t ahead(void) {
  static const volatile int32_t *seconds;
  if (!seconds) {
    int file = open(getenv("BENCH_CLOCK_FILE"), O_RDONLY);
    seconds = mmap(NULL, sizeof *seconds, PROT_READ, MAP_SHARED, file, 0);
    close(file);
  }
  return *seconds;
}

int clock_gettime(clockid_t clock, struct timespec *now) {
  ORIGINAL(clock_gettime);
  int result = original(clock, now);
  if (clock >= 0 && clock != CLOCK_PROCESS_CPUTIME_ID && clock != CLOCK_THREAD_CPUTIME_ID) now->tv_sec += ahead();
  return result;
}

int gettimeofday(struct timeval *now, void *zone) {
  ORIGINAL(gettimeofday);
  int result = original(now, zone);
  now->tv_sec += ahead();
  return result;
}

int pthread_cond_timedwait(pthread_cond_t *condition, pthread_mutex_t *mutex, const struct timespec *until) {
  ORIGINAL(pthread_cond_timedwait);
  struct timespec real = { until->tv_sec - ahead(), until->tv_nsec };
  return original(condition, mutex, &real);
}
`;

export class ShiftedClock {
  /** For the processes that follow this clock. */
  readonly environment: Readonly<Record<string, string>>;
  readonly #file: string;
  #aheadSeconds = 0;

  /** Creates the file. */
  constructor(file: string) {
    this.#file = file;
    writeFileSync(file, Int32Array.of(0));
    this.environment = { ...preloadedLibrary("shifted clock", SOURCE), BENCH_CLOCK_FILE: file };
  }

  /**
   * Moves the clock by at most {@link ADVANCE_SECONDS_MAX}. The kernel counts the wait of an event loop in real time, so
   * the processes are stopped and continued, which interrupts that wait in all their threads. See signal(7).
   */
  async advance(seconds: number, pids: readonly number[]): Promise<void> {
    this.#aheadSeconds += seconds;
    for (const pid of pids) process.kill(pid, "SIGSTOP");
    try {
      await untilStopped(pids);
      // The file must not be truncated while it is mapped.
      writeFileSync(this.#file, Int32Array.of(this.#aheadSeconds), { flag: "r+" });
    } finally {
      for (const pid of pids) process.kill(pid, "SIGCONT");
    }
  }
}
