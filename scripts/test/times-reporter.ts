/**
 * Records when each test file began and ended, in the file that TEST_TIMES_REPORT names, for `test-times.mjs`. Vitest's
 * own report leaves out imports and hooks, in which some files spend most of their time.
 */
import { writeFileSync } from "node:fs";
import type { Reporter, TestModule } from "vitest/node";

// oxlint-disable-next-line import/no-default-export -- Vitest loads a reporter from its default export.
export default class TimesReporter implements Reporter {
  readonly #started = new Map<string, number>();
  readonly #files: { name: string; startTime: number; endTime: number }[] = [];

  onTestModuleQueued({ moduleId }: TestModule): void {
    this.#started.set(moduleId, Date.now());
  }

  onTestModuleEnd({ moduleId }: TestModule): void {
    this.#files.push({ name: moduleId, startTime: this.#started.get(moduleId) ?? Date.now(), endTime: Date.now() });
  }

  onTestRunEnd(): void {
    writeFileSync(process.env["TEST_TIMES_REPORT"]!, JSON.stringify(this.#files));
  }
}
