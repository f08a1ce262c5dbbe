/** What the QEMU run does to a release, and what must hold afterwards. Clients connect through Traefik. */
import assert from "node:assert/strict";
import type { Cluster } from "../test/cluster.ts";
import { STEP_MS } from "./guest.ts";
import type { Guest } from "./guest.ts";
import { Timeline } from "./timeline.ts";
import { Typists } from "./typists.ts";

const PODS = ["yarrow-0", "yarrow-1", "yarrow-2"];
/** No client has this document open, so no client can send it again to a pod that lost it. */
const STORED = { name: "notes/stored", text: "written before the upgrade" };
const TYPED = "notes/typed";
/** Twice the time after which `--catch-up` lets a pod that has data go ahead alone. */
const ISOLATED_MS = 60_000;

const VALUES = {
  image: { repository: "localhost/yarrow", tag: "test", pullPolicy: "Never" },
  ingress: { enabled: true, host: "localhost" },
};

interface Pod {
  readonly metadata: { readonly uid: string };
  readonly status: { readonly podIP?: string; readonly containerStatuses?: { started?: boolean; ready: boolean }[] };
}

export class Scenario {
  readonly #cluster: Cluster;
  readonly #guest: Guest;
  readonly #server: string;
  readonly #namespace: string;
  readonly #timeline: Timeline;
  #token = "";

  /** `port` leads to Traefik. */
  constructor(cluster: Cluster, guest: Guest, port: number, namespace: string) {
    this.#cluster = cluster;
    this.#guest = guest;
    this.#server = `localhost:${port}`;
    this.#namespace = namespace;
    this.#timeline = new Timeline(cluster.network);
  }

  async run(): Promise<void> {
    let typists: Typists | undefined;
    try {
      await this.#install();
      typists = new Typists(`ws://${this.#server}`, TYPED, this.#token, this.#timeline);
      await this.#whileTyping(typists, "Connecting the clients", async () => {});
      await this.#whileTyping(typists, "Upgrading, and losing a volume meanwhile", () => this.#upgradeAndLoseVolume());
      await this.#whileTyping(typists, "Starting an empty pod that is cut off", () => this.#isolateEmptyPod());
      await this.#verify(typists);
    } finally {
      typists?.close();
      this.#timeline.stop();
    }
  }

  async #install(): Promise<void> {
    this.#report("Installing the chart");
    await this.#guest.addVolumes(PODS.length + 2);
    await this.#cluster.createNamespace(this.#namespace);
    this.#timeline.watch(this.#namespace);
    const notes = await this.#cluster.deploy(this.#namespace, VALUES);
    await this.#rollOut();
    // The command that the chart's notes show to the user.
    const [command = ""] = /kubectl .* get secret .*\n.*/.exec(notes) ?? [];
    this.#token = (await this.#cluster.network.run(["bash", "-o", "pipefail", "-c", `${command} --for 1d`])).trim();
    const url = `http://${this.#server}/documents/${STORED.name}`;
    await this.#until("Traefik refuses a request without a token", async () => (await fetch(url)).status === 401);
    const headers = { authorization: `Bearer ${this.#token}`, "content-type": "text/plain" };
    const response = await fetch(`${url}?copies=2`, { method: "PUT", headers, body: STORED.text });
    assert(response.ok, await response.text());
  }

  async #upgradeAndLoseVolume(): Promise<void> {
    const before = await Promise.all(PODS.map((name) => this.#pod(name)));
    await this.#cluster.deploy(this.#namespace, { ...VALUES, settings: { history: "7d" } });
    // The upgrade starts with the last pod, so for a while only yarrow-1 is left.
    await this.#loseVolume("yarrow-0");
    await this.#expectDataOnceReady("yarrow-0");
    await this.#rollOut();
    for (const [index, name] of PODS.entries()) assert.notEqual((await this.#pod(name)).uid, before[index]!.uid);
  }

  async #isolateEmptyPod(): Promise<void> {
    const [a, b] = await Promise.all(["yarrow-0", "yarrow-1"].map(async (name) => (await this.#pod(name)).address));
    const rules = [`-s ${a},${b} -d ${a},${b} -j ACCEPT`, "-s 10.99.1.0/24 -d 10.99.1.0/24 -j DROP"];
    await this.#guest.run(rules.map((rule) => `iptables -A FORWARD ${rule}`).join("; "));
    await this.#loseVolume("yarrow-2");
    await this.#until("the empty pod has started", async () => (await this.#pod("yarrow-2")).hasStarted);
    const end = performance.now() + ISOLATED_MS;
    let wasReady = false;
    await this.#until("the isolation is over", async () => {
      wasReady ||= (await this.#pod("yarrow-2")).isReady;
      return wasReady || performance.now() > end;
    });
    assert(!wasReady, "an empty pod became ready without reaching any other");
    this.#report(`  It stayed unready for ${ISOLATED_MS / 1000} s. Reconnecting it`);
    await this.#guest.run("iptables -F FORWARD");
    await this.#expectDataOnceReady("yarrow-2");
  }

  async #verify(typists: Typists): Promise<void> {
    typists.stopTyping();
    await this.#until("all edits have arrived", () => typists.haveSeen(typists.lines.length));
    typists.close();
    const expected = typists.lines.toSorted().join("\n");
    for (const name of PODS) {
      const hasAll = async (): Promise<boolean> =>
        (await this.#read(name, TYPED)).trim().split("\n").toSorted().join("\n") === expected;
      await this.#cluster.network.until(`${name} has every edit exactly once`, hasAll);
      assert.equal((await this.#read(name, STORED.name)).trim(), STORED.text);
    }
    this.#report(`Each pod has all ${typists.lines.length} edits exactly once`);
    assert.deepEqual([...this.#timeline.restarted], [], "containers were restarted");
  }

  async #whileTyping(typists: Typists, title: string, step: () => Promise<void>): Promise<void> {
    this.#report(title);
    await step();
    const count = typists.lines.length + 1;
    await this.#until("the clients have seen each other's edits", () => typists.haveSeen(count));
    this.#report(`  The slowest edit reached all clients after ${(typists.takeLongestWaitMs() / 1000).toFixed(1)} s`);
  }

  /** The guide's procedure for a lost volume. */
  async #loseVolume(name: string): Promise<void> {
    await this.#kubectl("delete", `persistentvolumeclaim/data-${name}`, `pod/${name}`);
  }

  async #expectDataOnceReady(name: string): Promise<void> {
    await this.#until(`${name} is ready`, async () => (await this.#pod(name)).isReady);
    assert.equal((await this.#read(name, STORED.name)).trim(), STORED.text, `${name} was ready without the data`);
  }

  async #rollOut(): Promise<void> {
    await this.#kubectl("rollout", "status", "statefulset/yarrow", `--timeout=${STEP_MS}ms`);
  }

  async #pod(name: string) {
    const { metadata, status } = await this.#cluster.get<Pod>("pod", name, `--namespace=${this.#namespace}`);
    const { started = false, ready = false } = status.containerStatuses?.[0] ?? {};
    return { uid: metadata.uid, address: status.podIP, hasStarted: started, isReady: ready };
  }

  /** Reads a document from one pod directly. The emulated node can be too slow to check a token in time. */
  async #read(pod: string, name: string): Promise<string> {
    const url = `http://${(await this.#pod(pod)).address}:4321/documents/${name}?format=text`;
    const curl = ["curl", "--silent", "--max-time", "60", "--oauth2-bearer", this.#token, url];
    let body = "";
    await this.#until(`${pod} has checked the token`, async () => {
      body = await this.#cluster.network.run(curl);
      return !body.includes("authorization is temporarily unavailable");
    });
    return body;
  }

  #kubectl(...words: string[]): Promise<string> {
    return this.#cluster.kubectl(`--namespace=${this.#namespace}`, ...words);
  }

  async #until(what: string, check: () => boolean | Promise<boolean>): Promise<void> {
    await this.#cluster.network.until(what, check, STEP_MS);
  }

  #report(message: string): void {
    console.log(`${message}.`);
    this.#timeline.add("step", message.trim());
  }
}
