/** `apps/acceptance/install/packages.ts` runs real Yarn, but cannot see whether a sync reaches the disk. */
import fs from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { openFile } from "../../src/base/files/open-file.ts";
import { temporaryFolder } from "../peers.ts";

test.each(["sync", "datasync"])(
  "under Plug'n'Play, %s reaches the descriptor and reports a failure",
  async (method) => {
    process.versions["pnp"] = "3";
    onTestFinished(() => void delete process.versions["pnp"]);
    await using file = await openFile(join(temporaryFolder(), "file"), "w");
    const call = vi.spyOn(fs, `f${method}`);
    await file[method]();
    expect(call).toHaveBeenCalledExactlyOnceWith(file.fd, expect.any(Function));
    call.mockImplementationOnce((_descriptor, done) => done(new Error("EIO")));
    await expect(file[method]()).rejects.toThrow("EIO");
  },
);
