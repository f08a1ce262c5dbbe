import fs from "node:fs";
import path from "node:path";
import { StoreFullError } from "@yarrow/replica";
import { afterEach, describe, expect, it, vi } from "vitest";
import { FREE_BYTES_MIN } from "../../src/store/startup/boot-check.ts";
import { openSqliteStore, recordBoot } from "../../src/store/open-store.ts";
import { OPENING_BYTES, openWithReservedSpace, SPARE_ROOM_BYTES } from "../../src/store/disk-space/reserved-space.ts";
import { makeTemporaryFolder } from "./temporary-folder.ts";

afterEach(() => vi.restoreAllMocks());

/** What the system says of the disk; the test's own has more. */
function leave(bytes: number): void {
  vi.spyOn(fs, "statfsSync").mockReturnValue({ bavail: bytes / 4_096, bsize: 4_096 } as fs.StatsFs);
}

describe("[STO36] reserved space for starting on a full disk", () => {
  it("is given up while the database is opened, and taken again", () => {
    const folder = makeTemporaryFolder();
    const file = path.join(folder, "spare-room");
    const sizeWhileOpening = (): number | undefined =>
      openWithReservedSpace(folder, () => fs.statSync(file, { throwIfNoEntry: false })?.size);
    expect(sizeWhileOpening()).toBeUndefined();
    expect(sizeWhileOpening()).toBe(SPARE_ROOM_BYTES);
    leave(FREE_BYTES_MIN - 1);
    expect(sizeWhileOpening()).toBeUndefined();
    expect(fs.statSync(file)).toMatchObject({ size: SPARE_ROOM_BYTES });
    expect(fs.statSync(file).mode & 0o777).toBe(0o600);
  });

  it("that is still too little refuses, before SQLite would map what is not there", () => {
    leave(OPENING_BYTES - 1);
    const open = vi.fn<() => void>();
    expect(() => openWithReservedSpace(makeTemporaryFolder(), open)).toThrow(
      expect.objectContaining({ code: "YARROW_DISK_SPACE_LOW" }),
    );
    expect(open).not.toHaveBeenCalled();
  });

  it("does not suffice for writing: the start is recorded with the first write that succeeds", () => {
    const folder = makeTemporaryFolder();
    const store = openSqliteStore({ folder, durability: "full", now: Date.now });
    const write = vi.spyOn(store, "writeBoot").mockImplementation(() => {
      throw new StoreFullError("there is no room left");
    });
    const { epoch } = recordBoot(store, 5);
    store.probeSpace();
    expect({ full: store.full, boots: store.listBoots() }).toEqual({ full: true, boots: [] });
    write.mockRestore();
    store.transaction(() => store.writeRole("writer"));
    expect(store.full).toBe(false);
    expect(store.listBoots()).toMatchObject([{ epoch, firstSequence: 1, startedMs: 5 }]);
    store.transaction(() => store.writeRole("writer"));
    expect(store.listBoots()).toHaveLength(1);
    store.close();
  });

  it("is kept for existing data: a nearly full disk creates no new replica, but opens an existing one", () => {
    const folder = makeTemporaryFolder();
    const open = (): void => openSqliteStore({ folder, durability: "full", now: Date.now }).close();
    leave(FREE_BYTES_MIN - 1);
    expect(open).toThrow(expect.objectContaining({ code: "YARROW_DISK_SPACE_LOW" }));
    vi.restoreAllMocks();
    open();
    leave(FREE_BYTES_MIN - 1);
    expect(open).not.toThrow();
  });
});
