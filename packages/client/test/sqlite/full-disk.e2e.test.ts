/** SQLite on a disk that is really full: a small tmpfs, in a mount namespace of the test's own. */
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { expect, it } from "vitest";
import { temporaryFolder } from "@yarrow/core/test/peers.ts";

const CHILD = join(import.meta.dirname, "../full-disk-child.ts");
const UNSHARE = ["--map-root-user", "--mount"];

it.for([
  ["a logout removes a file that is larger than the free space", "logout"],
  ["the next start finishes a logout that was killed after any commit", "kill"],
  ["copies make space for new files", "evict"],
  ["files leave space for other writes and for a logout", "fill"],
])("[NAT4, NAT7] on a nearly full disk, %s", ([, scenario]) => {
  const folder = temporaryFolder();
  const script = 'mount -t tmpfs -o size=12m tmpfs "$0" && exec "$@"';
  const words = [...UNSHARE, "sh", "-c", script, folder, process.execPath, "--no-warnings", CHILD, folder, scenario];
  const { status, stderr } = spawnSync("unshare", words, { encoding: "utf8" });
  expect({ status, stderr }).toEqual({ status: 0, stderr: "" });
});
