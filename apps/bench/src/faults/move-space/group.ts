/** A group of peers that share one list of spaces, like a StatefulSet of the chart. */
import { renameSync, writeFileSync } from "node:fs";
import type { SpaceList } from "@yarrow/core";
import { PeerProcess, freePort } from "../../servers/processes.ts";
import type { Scratch } from "../../scratch.ts";
import { waitUntil } from "../../waiting.ts";

export const CLUSTER = "company";
export const SPACE = "shop-7";

/** Longer than any workload, so that a slow step shows in the result instead of ending the run. */
const COMMAND_TIMEOUT_MS = 120_000;

export class Group implements AsyncDisposable {
  readonly peers: PeerProcess[] = [];
  private readonly config: string;

  private constructor(config: string) {
    this.config = config;
  }

  /** The data folders are `NAME-0`, `NAME-1` and so on. Each peer dials the others. */
  static async start(
    scratch: Scratch,
    name: string,
    size: number,
    spaces: SpaceList,
    flags: readonly string[] = [],
  ): Promise<Group> {
    const group = new Group(scratch.inside(`${name}.yaml`));
    group.write(spaces);
    const ports: number[] = [];
    while (ports.length < size) ports.push(await freePort());
    const started = ports.map((port, at) => {
      const peers = ports.filter((other) => other !== port).map((other) => `ws://127.0.0.1:${other}`);
      const data = scratch.inside(`${name}-${at}`);
      return PeerProcess.start({ data, port, peers, cluster: CLUSTER, words: ["--config", group.config, ...flags] });
    });
    group.peers.push(...(await Promise.all(started)));
    for (const peer of group.peers) await peer.synced();
    return group;
  }

  get urls(): string[] {
    return this.peers.map(({ url }) => url);
  }

  /** Resolves when every peer has applied the new settings of {@link SPACE}. */
  async list(space: SpaceList[string]): Promise<void> {
    this.write({ [SPACE]: space });
    for (const { pid } of this.peers) process.kill(pid, "SIGHUP");
    for (const peer of this.peers) {
      const isApplied = async (): Promise<boolean> => {
        const { spaces } = JSON.parse(await peer.admin("/status")) as { spaces: { state: string; closed: boolean }[] };
        const [found] = spaces;
        if (space === "away") return found?.state === "away";
        return found?.state === "ready" && found.closed === (space?.closed ?? false);
      };
      await waitUntil(isApplied, {
        describe: () => `${peer.url} to apply ${JSON.stringify(space)}: ${peer.stderrTail}`,
      });
    }
  }

  /** Runs a command on the first peer and returns its output. Throws if it fails. */
  async run(...words: string[]): Promise<string> {
    const { code, stdout, stderr } = await this.peers[0]!.runFor(COMMAND_TIMEOUT_MS, ...words);
    if (code !== 0) throw new Error(`yarrow ${words.join(" ")} ended with ${code}: ${stderr}`);
    return stdout;
  }

  /** Waits until the first peer's space is linked to this many peers, and equal to them. */
  async waitUntilEqual(links: number): Promise<void> {
    if (links > 0) await this.run("wait", "--space", SPACE, "--equal", "--links", String(links));
  }

  private write(spaces: SpaceList): void {
    writeFileSync(`${this.config}.new`, JSON.stringify({ spaces }));
    renameSync(`${this.config}.new`, this.config);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.peers.map((peer) => peer.kill()));
  }
}
