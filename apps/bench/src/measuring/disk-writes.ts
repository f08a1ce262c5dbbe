/**
 * Counts what a child process writes to disk, at its system calls. A block that is written repeatedly between two syncs
 * of its file counts once, because the kernel writes it once. `write_bytes` in `/proc/PID/io` is no substitute: it counts
 * whole folios of the page cache, which can be several times as much. Needs Linux and `cc`.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { preloadedLibrary } from "../servers/preloaded-library.ts";

export interface DiskUse {
  readonly bytes: number;
  readonly syncs: number;
}

const BLOCK_BYTES = 4_096;

/** Appends `write INODE OFFSET LENGTH` or `sync INODE 0 0` to the trace. */
const SOURCE = String.raw`
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

static int trace = -1;

__attribute__((constructor)) static void open_trace(void) {
  trace = open(getenv("WRITE_COUNTS_FILE"), O_WRONLY | O_APPEND | O_CLOEXEC);
}

/* An offset of -1 stands for the file's position. */
static long traced(const char *kind, int file, long offset, long result) {
  int error = errno;
  struct stat status;
  if (result >= 0 && fstat(file, &status) == 0 && (S_ISREG(status.st_mode) || S_ISDIR(status.st_mode))) {
    char line[96];
    if (offset < 0) offset = lseek(file, 0, SEEK_CUR) - result;
    int length = sprintf(line, "%s %lu %ld %ld\n", kind, (unsigned long)status.st_ino, offset, result);
    syscall(SYS_write, trace, line, length);
  }
  errno = error;
  return result;
}

ssize_t write(int file, const void *bytes, size_t length) {
  return traced("write", file, -1, syscall(SYS_write, file, bytes, length));
}
ssize_t pwrite(int file, const void *bytes, size_t length, off_t offset) {
  return traced("write", file, offset, syscall(SYS_pwrite64, file, bytes, length, offset));
}
ssize_t pwrite64(int file, const void *bytes, size_t length, off_t offset) { return pwrite(file, bytes, length, offset); }
int fsync(int file) { return traced("sync", file, 0, syscall(SYS_fsync, file)); }
int fdatasync(int file) { return traced("sync", file, 0, syscall(SYS_fdatasync, file)); }
`;

let preload: { readonly LD_PRELOAD: string } | undefined;

export class DiskWrites {
  /** For the processes whose writes are counted. */
  readonly environment: Readonly<Record<string, string>>;
  readonly #file: string;

  /** Creates the file. */
  constructor(file: string) {
    this.#file = file;
    preload ??= preloadedLibrary("count of disk writes", SOURCE);
    this.environment = { ...preload, WRITE_COUNTS_FILE: file };
    this.reset();
  }

  reset(): void {
    writeFileSync(this.#file, "");
  }

  /** The use since the last reset. */
  read(): DiskUse {
    const unsyncedBlocks = new Map<string, Set<number>>();
    let blocks = 0;
    let syncs = 0;
    for (const line of readFileSync(this.#file, "utf8").split("\n").slice(0, -1)) {
      const [kind, inode = "", offset, length] = line.split(" ");
      if (kind === "sync") {
        syncs++;
        unsyncedBlocks.delete(inode);
        continue;
      }
      const unsynced = unsyncedBlocks.getOrInsertComputed(inode, () => new Set());
      const before = unsynced.size;
      const end = Number(offset) + Number(length);
      for (let block = Math.floor(Number(offset) / BLOCK_BYTES); block * BLOCK_BYTES < end; block++)
        unsynced.add(block);
      blocks += unsynced.size - before;
    }
    return { bytes: blocks * BLOCK_BYTES, syncs };
  }
}
