/** Runs `yarrow bridge` as a child process and tracks its progress reports. */
import type { ChildProcess } from "node:child_process";
import { YARROW, kill, launch, readLines } from "../../servers/processes.ts";
import { type WaitOptions, waitUntil } from "../../waiting.ts";

/** The fields of its `--json` output that the workload uses. */
interface BridgeReport {
  readonly documents: number;
  readonly equal: number;
  readonly failed: readonly object[];
  readonly trouble: string | null;
  readonly mayEnd: boolean;
}

export class BridgeProcess implements AsyncDisposable {
  private readonly child: ChildProcess;
  private last: BridgeReport | undefined;
  private said = "";

  /** `words` are additional command-line arguments. */
  constructor(data: string, url: string, words: readonly string[]) {
    this.child = launch(process.execPath, [YARROW, "bridge", url, "--data", data, "--json", ...words], {});
    this.child.stderr?.setEncoding("utf8").on("data", (text: string) => (this.said += text));
    readLines(this.child, (line) => (this.last = JSON.parse(line) as BridgeReport));
  }

  /** Waits for a report that satisfies the condition, and rejects on timeout. */
  async until(condition: (report: BridgeReport) => boolean, options: WaitOptions = {}): Promise<void> {
    const isSo = (): boolean => this.last !== undefined && condition(this.last);
    const describe = (): string => `a bridge that says ${JSON.stringify(this.last)} ${this.said}`;
    await waitUntil(isSo, { ...options, describe });
  }

  /** Stops the bridge cleanly. */
  end(): Promise<void> {
    return kill(this.child, "SIGTERM");
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.end();
  }
}
