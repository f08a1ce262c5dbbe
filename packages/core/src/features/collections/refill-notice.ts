/**
 * Reports that devices have refilled this peer from another cluster. The peer cannot tell a lost disk from a start on the
 * wrong folder, which a refill would hide. The problem therefore lasts until the operator deletes a file in the data folder.
 */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { replaceFile } from "../../base/files/private-file.ts";
import { followFiles } from "../../base/files/watch-files.ts";
import type { Problems } from "../../base/monitoring/problems.ts";

const FILE = "refilled";
const CONTENT = "Devices have refilled this peer from another cluster. Delete this file to end the problem `refill`.\n";

export class RefillNotice {
  readonly #file: string;
  readonly #problems: Problems;
  #stopFollowing: (() => void) | undefined;

  constructor(folder: string, problems: Problems) {
    this.#file = join(folder, FILE);
    this.#problems = problems;
  }

  /** Reports a refill of an earlier run. Returns a stop function. */
  start(): () => void {
    this.#update();
    return () => this.#stop();
  }

  raise(): void {
    replaceFile(this.#file, CONTENT);
    this.#update();
  }

  #update(): void {
    if (!existsSync(this.#file)) {
      this.#stop();
      this.#problems.end("refill");
      return;
    }
    const report = (detail: string): void => this.#problems.report("refill", detail);
    report(
      "this peer started on an empty folder and created a new cluster; if that was the wrong folder, " +
        `export its documents before you return to the right one; if the old folder is lost, delete ${this.#file}`,
    );
    this.#stopFollowing ??= followFiles({ files: [this.#file], reload: () => this.#update(), failed: report });
  }

  #stop(): void {
    this.#stopFollowing?.();
    this.#stopFollowing = undefined;
  }
}
