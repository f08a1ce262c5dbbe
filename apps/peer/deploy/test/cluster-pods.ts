/**
 * Runs the chart's pods as plain `yarrow serve` processes inside the cluster's network namespace, without a kubelet.
 * Each gets its pod's variables and files from the API server, and an address of its own. Only the paths and the
 * listening addresses differ from a real pod.
 */
import { appendFileSync, mkdirSync, readFileSync, renameSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { COMMAND } from "../../test/helpers/command.ts";
import type { ApiObject, Cluster } from "./cluster.ts";

export class Pods {
  /** Each pod's address, by name. */
  readonly addresses = new Map<string, string>();
  /** The URL at which this process reaches each pod directly, by name. */
  readonly urls = new Map<string, string>();
  readonly #cluster: Cluster;
  readonly #namespace: string;
  #pods: ApiObject[] = [];
  #version = 0;

  constructor(cluster: Cluster, namespace: string) {
    this.#cluster = cluster;
    this.#namespace = namespace;
  }

  /** Starts `count` pods with addresses in `subnet`.0/24, and marks each as ready when its readiness probe passes. */
  async start(count: number, subnet: string): Promise<void> {
    const { network } = this.#cluster;
    this.#pods = await network.until("the pods exist", async () => {
      const { items } = await this.#cluster.get("pods", `--namespace=${this.#namespace}`);
      return items.length === count && items;
    });
    await this.#cluster.create({ apiVersion: "v1", kind: "Node", metadata: { name: this.#namespace } });
    await this.updateFiles();
    for (const [index, { metadata, spec }] of this.#pods.entries()) {
      const address = `${subnet}.${index + 1}`;
      this.addresses.set(metadata.name, address);
      await network.run(["ip", "address", "add", `${address}/32`, "dev", "lo"]);
      const name = `${spec.hostname}.${spec.subdomain}.${this.#namespace}.svc.cluster.local`;
      appendFileSync(this.#path("hosts"), `${address} ${name}\n`);
    }
    await Promise.all(this.#pods.map((pod) => this.#run(pod)));
  }

  /** Writes the current Secrets and ConfigMaps to the pods' volumes as a kubelet does, by replacing a symbolic link. */
  async updateFiles(): Promise<void> {
    const { items } = await this.#cluster.get("secrets,configmaps", `--namespace=${this.#namespace}`);
    const version = `..${++this.#version}`;
    for (const { metadata, spec } of this.#pods) {
      for (const { name, mountPath } of spec.containers[0].volumeMounts) {
        const folder = this.#path(metadata.name, mountPath);
        mkdirSync(join(folder, version), { recursive: true });
        const { secret, configMap } = spec.volumes.find((volume) => volume.name === name);
        const [kind, wanted] = secret === undefined ? ["ConfigMap", configMap?.name] : ["Secret", secret.secretName];
        const source = items.find((item) => item.kind === kind && item.metadata.name === wanted);
        for (const [file, content] of Object.entries<string>(source?.data ?? {})) {
          if (secret?.items.every(({ key }) => key !== file)) continue;
          writeFileSync(join(folder, version, file), secret === undefined ? content : atob(content), { mode: 0o440 });
          if (this.#version === 1) symlinkSync(join("..data", file), join(folder, file));
        }
        symlinkSync(version, join(folder, "..new"));
        renameSync(join(folder, "..new"), join(folder, "..data"));
      }
    }
  }

  /** Runs a `yarrow` command against a pod's peer, as `kubectl exec` would. */
  yarrow(pod: string, ...words: string[]): Promise<string> {
    return this.#cluster.network.run([process.execPath, COMMAND, ...words, `--data=${this.#path(pod, "data/peer")}`]);
  }

  /** The pods share one namespace, so each uses a different loopback address. */
  loopback(pod: string): string {
    return this.addresses.get(pod)!.replace(/^\d+/, "127");
  }

  read(pod: string, file: string): string {
    return readFileSync(this.#path(pod, file), "utf8");
  }

  #path(...parts: string[]): string {
    return join(this.#cluster.network.folder, this.#namespace, ...parts);
  }

  async #run({ metadata: { name }, spec }): Promise<void> {
    const { network } = this.#cluster;
    const address = this.addresses.get(name)!;
    const [{ command, env, ports, readinessProbe }] = spec.containers;
    const localize = (value: string): string =>
      value
        .replace("$(POD_NAME)", name)
        .replace(/^\[::\]/, address)
        .replace(/^127\.0\.0\.1/, this.loopback(name))
        .replace(/^\//, `${this.#path(name)}/`);
    const variables = Object.fromEntries(env.map((variable) => [variable.name, localize(variable.value ?? name)]));
    const withHosts = [
      "unshare",
      "--mount",
      "sh",
      "-c",
      'mount --bind "$0" /etc/hosts && exec "$@"',
      this.#path("hosts"),
    ];
    network.start(
      `${this.#namespace}-${name}`,
      [...withHosts, process.execPath, COMMAND, ...command.slice(1)],
      variables,
    );

    const { port, path } = readinessProbe.httpGet;
    const local = await network.forward(address, ports.find((one) => one.name === port).containerPort);
    this.urls.set(name, `http://127.0.0.1:${local}`);
    await network.until(`${name} is ready`, async () => (await fetch(`${this.urls.get(name)}${path}`)).ok);
    const metadata = { name, namespace: this.#namespace };
    await this.#cluster.create({ apiVersion: "v1", kind: "Binding", metadata, target: { name: this.#namespace } });
    const status = {
      phase: "Running",
      podIP: address,
      podIPs: [{ ip: address }],
      conditions: [{ type: "Ready", status: "True" }],
    };
    const patch = ["--subresource=status", `--patch=${JSON.stringify({ status })}`];
    await this.#cluster.kubectl("patch", "pod", name, `--namespace=${this.#namespace}`, ...patch);
  }
}
