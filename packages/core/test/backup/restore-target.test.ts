import fs, { existsSync, mkdirSync, readdirSync, symlinkSync, writeFileSync } from "node:fs";
import path from "node:path";
import { expect, it, vi } from "vitest";
import { RestoreTarget } from "../../src/backup/restore-target.ts";
import { openSqliteStore } from "../../src/store/open-store.ts";
import { makeTemporaryFolder } from "../store/temporary-folder.ts";

const open = (folder: string): void => openSqliteStore({ folder, durability: "full", now: Date.now }).close();

/** Does what a restore does, with an empty replica. */
function restoreInto(folder: string, meanwhile: () => void = () => undefined): void {
  const place = new RestoreTarget(folder);
  try {
    open(place.made);
    meanwhile();
    place.take();
  } finally {
    place.release();
  }
}

it("[BAK19] an empty volume, and a link to one, are restored into as they stand", () => {
  const above = makeTemporaryFolder();
  const volume = path.join(above, "volume");
  mkdirSync(path.join(volume, "lost+found"), { recursive: true });
  symlinkSync("volume", path.join(above, "link"));
  restoreInto(path.join(above, "link"), () => expect(existsSync(path.join(volume, "yarrow.db"))).toBe(false));
  expect(readdirSync(volume).toSorted()).toEqual(["lock.db", "lost+found", "spare-room", "yarrow.db"]);
  open(volume);
});

it("[BAK19] no peer begins an empty replica where a restore is under way, or was killed", () => {
  const folder = path.join(makeTemporaryFolder(), "peer");
  const refused = (code: string): void => expect(() => open(folder)).toThrow(expect.objectContaining({ code }));
  restoreInto(folder, () => refused("YARROW_STORE_LOCKED"));
  open(folder);
  // What the process leaves that is killed before the last rename.
  const killed = makeTemporaryFolder();
  mkdirSync(path.join(killed, "restoring-0123abcd"));
  writeFileSync(path.join(killed, "restoring-0123abcd", "yarrow.db"), "half");
  writeFileSync(path.join(killed, "lock.db"), "");
  expect(() => open(killed)).toThrow(expect.objectContaining({ message: expect.stringContaining("was interrupted") }));
  restoreInto(killed);
  expect(readdirSync(killed).toSorted()).toEqual(["lock.db", "spare-room", "yarrow.db"]);
  open(killed);
});

it("[BAK19] a restore killed at any point of its final move leaves a whole replica or a folder that accepts the next restore", () => {
  const folder = makeTemporaryFolder();
  const killed: string[] = [];
  const keep = (): void => {
    killed.push(makeTemporaryFolder());
    // Opening a lock would end it.
    fs.cpSync(folder, killed.at(-1)!, { recursive: true, filter: (file) => path.basename(file) !== "lock.db" });
  };
  const { renameSync } = fs;
  const renames = vi.spyOn(fs, "renameSync").mockImplementation((from, to) => {
    keep();
    renameSync(from, to);
    keep();
  });
  restoreInto(folder);
  renames.mockRestore();
  expect(killed.length).toBeGreaterThan(2);
  for (const left of killed) {
    if (!existsSync(path.join(left, "yarrow.db"))) restoreInto(left);
    open(left);
  }
});
