/** Hangs the disk under one data folder, for peers in this process. It needs no test runner. */
import fs from "node:fs";
import { join } from "node:path";
import { DATABASE_FILE } from "../../src/store/database-file.ts";
import { SyncedFile } from "../../src/store/durability/sync-file.ts";

export interface HungDisk {
  /** The syncs in the thread pool that have not returned. */
  readonly waiting: number;
  /** The syncs on the main thread meanwhile. They succeed here, but a real disk would have blocked the process. */
  readonly blocking: number;
  /** Lets the syncs return. It may be called again. */
  release(): void;
}

interface Hang {
  readonly inodes: readonly bigint[];
  readonly waiting: (() => void)[];
  blocking: number;
}

const { prototype } = SyncedFile;
const usual = Object.getOwnPropertyDescriptors(prototype);
const hangs = new Set<Hang>();

/** The folder's peer must be running. Its next commit waits. Release the disk before closing that peer. */
export function hangDisk(folder: string): HungDisk {
  const files = [DATABASE_FILE, `${DATABASE_FILE}-wal`].map((name) => join(folder, name));
  const hang: Hang = { inodes: files.map((file) => fs.statSync(file, { bigint: true }).ino), waiting: [], blocking: 0 };
  if (hangs.add(hang).size === 1) intercept();
  return {
    get waiting() {
      return hang.waiting.length;
    },
    get blocking() {
      return hang.blocking;
    },
    release: () => {
      if (hangs.delete(hang) && hangs.size === 0) Object.defineProperties(prototype, usual);
      for (const resume of hang.waiting.splice(0)) resume();
    },
  };
}

function hangOf(file: SyncedFile): Hang | undefined {
  const { ino } = fs.fstatSync(file.descriptor, { bigint: true });
  return [...hangs].find(({ inodes }) => inodes.includes(ino));
}

function intercept(): void {
  // Only a slow disk is synced in the thread pool.
  Object.defineProperty(prototype, "isSlow", {
    get(this: SyncedFile) {
      return hangOf(this) !== undefined || usual.isSlow.get!.call(this);
    },
  });
  prototype.syncNow = function () {
    const hang = hangOf(this);
    if (hang !== undefined) hang.blocking++;
    usual.syncNow.value!.call(this);
  };
  prototype.syncLater = function (done) {
    const sync = (): void => usual.syncLater.value!.call(this, done);
    const hang = hangOf(this);
    if (hang === undefined) sync();
    else hang.waiting.push(sync);
  };
}
