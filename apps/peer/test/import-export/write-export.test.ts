/** An export that was reported is on the disk, whatever happens to the power. */
import fs from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { openExport } from "../../src/transfer/write-export.ts";

test.each(["jsonl", "update"] as const)(
  "[CLI38] the name of an export in the format %s is on the disk when it is finished",
  async (format) => {
    const folder = fs.mkdtempSync(join(tmpdir(), "yarrow-export-"));
    onTestFinished(() => {
      vi.restoreAllMocks();
      fs.rmSync(folder, { recursive: true });
    });
    const place = join(folder, "notes");
    const target = await openExport(`${place}/`, format, false);
    await target.write("notes/today", Uint8Array.of(0, 0));
    const synced: (readonly [file: number, named: boolean])[] = [];
    vi.spyOn(fs, "fsyncSync").mockImplementation((descriptor) => {
      synced.push([fs.fstatSync(descriptor).ino, fs.existsSync(place)]);
    });
    await target.finish();
    expect(synced.at(-1)).toEqual([fs.statSync(folder).ino, true]);
  },
);
