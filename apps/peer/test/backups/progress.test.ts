import { expect, onTestFinished, test, vi } from "vitest";
import { withBackupProgress } from "../../src/commands/backup.ts";

test.each([
  { json: false, line: "waiting for the archive: no answer\n" },
  { json: true, line: '{"stage":"documents","done":1,"total":2,"waiting":"no answer"}\n' },
])("[ARC22] a command says at once that it waits for the archive (json: $json)", async ({ json, line }) => {
  const write = vi.spyOn(process.stderr, "write").mockReturnValue(true);
  onTestFinished(() => write.mockRestore());
  await withBackupProgress(json, async (onProgress) =>
    onProgress({ stage: "documents", done: 1, total: 2, waiting: "no answer" }),
  );
  expect(write).toHaveBeenCalledWith(line);
});
