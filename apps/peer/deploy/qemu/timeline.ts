/** One log of what clients, pods and endpoints did, so that a slow reconnection can be traced to its cause. */
import type { ChildProcess } from "node:child_process";
import { appendFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import type { Network } from "../test/cluster-network.ts";

const POD = [
  "{.metadata.name} {.metadata.uid} {.status.podIP} running={.status.containerStatuses[0].state.running.startedAt}",
  'ready={.status.conditions[?(@.type=="Ready")].status} deleted={.metadata.deletionTimestamp}',
  "restarts={.status.containerStatuses[0].restartCount}",
];
const ENDPOINTS = "{.endpoints[*].targetRef.name} {.endpoints[*].addresses[0]} ready={.endpoints[*].conditions.ready}";

export class Timeline {
  readonly file: string;
  /** The pods whose container crashed or was killed by a probe. */
  readonly restarted = new Set<string>();
  readonly #network: Network;
  readonly #watchers: ChildProcess[] = [];

  constructor(network: Network) {
    this.#network = network;
    this.file = join(network.folder, "timeline.log");
  }

  add(source: string, message: string): void {
    appendFileSync(this.file, `${new Date().toISOString()} ${source}: ${message}\n`);
  }

  /** Records the pods, their logs and the endpoints of the Service `yarrow`. */
  watch(namespace: string): void {
    const kubectl = ["kubectl", `--namespace=${namespace}`];
    const watch = (template: string): string[] => [
      ...kubectl,
      "get",
      "--watch",
      `--output=jsonpath=${template}{"\\n"}`,
    ];
    const followed = new Set<string>();
    this.#follow("endpoints", [...watch(ENDPOINTS), "endpointslices", "--selector=kubernetes.io/service-name=yarrow"]);
    this.#follow("pod", [...watch(POD.join(" ")), "pods"], (line) => {
      const [name = "", uid = ""] = line.split(" ");
      if (/restarts=[1-9]/.test(line)) this.restarted.add(name);
      if (!/running=\d/.test(line) || followed.has(uid)) return;
      followed.add(uid);
      this.#follow(name, [...kubectl, "logs", "--follow", name]);
    });
  }

  stop(): void {
    for (const watcher of this.#watchers) watcher.kill();
  }

  #follow(source: string, words: string[], seen?: (line: string) => void): void {
    const child = this.#network.spawn(words, ["ignore", "pipe", "ignore"]);
    this.#watchers.push(child);
    createInterface({ input: child.stdout! }).on("line", (line) => {
      this.add(source, line);
      seen?.(line);
    });
  }
}
