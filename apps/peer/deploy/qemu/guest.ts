/** A Kubernetes node in a QEMU guest. Its only network link leads into the control plane's namespace. */
import { once } from "node:events";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { connect } from "node:net";
import { join } from "node:path";
import { CONTROL_ADDRESS } from "../test/cluster.ts";
import type { Cluster } from "../test/cluster.ts";

/** The limit for any one step. It only catches hangs: emulation on a busy machine is very slow. */
export const STEP_MS = 30 * 60_000;

/** By default the kernel distrusts the emulated TSC, and every reading of the clock becomes a slow device access. */
const FASTER = "clocksource=tsc tsc=reliable mitigations=off";

const TRANSFER_PORT = 7000;
/** Sends one file to the first caller. */
const SEND_FILE = `const server = require("node:net").createServer((socket) => {
  server.close();
  require("node:fs").createReadStream(process.argv[1]).pipe(socket);
}).listen(${TRANSFER_PORT}, "${CONTROL_ADDRESS}", () => console.log());`;

export class Guest {
  readonly #cluster: Cluster;

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  /** Boots the guest that build-guest.sh wrote to `built`, and waits until it is a ready node. */
  async boot(built: string): Promise<void> {
    const cluster = this.#cluster;
    const { network } = cluster;
    const link = ["tuntap add guest mode tap", `address add ${CONTROL_ADDRESS}/24 dev guest`, "link set guest up"];
    await network.run(["ip", "-batch", "-"], [...link, "route add 10.99.1.0/24 via 10.99.0.2\n"].join("\n"));
    network.start("qemu", qemuCommand(built));
    cluster.startComponent("kube-scheduler");
    const zone = `cluster.local {\n bind ${CONTROL_ADDRESS}\n kubernetes {\n  kubeconfig kubeconfig test\n }\n}\n`;
    writeFileSync(join(network.folder, "Corefile"), zone);
    network.start("coredns", ["coredns", "-conf", "Corefile"]);

    const console = join(network.folder, "console.log");
    const hasBooted = (): boolean => existsSync(console) && readFileSync(console, "utf8").includes("Guest is ready");
    await network.until("the guest has booted", hasBooted, STEP_MS);
    await this.loadImage(join(built, "pause.tar"));
    writeFileSync(join(network.folder, "node-config"), await cluster.kubectl("config", "view", "--raw", "--flatten"));
    await this.pipe(join(network.folder, "node-config"), "cat >/run/new && mv /run/new /run/kubeconfig");
    const isReady = (): Promise<string> =>
      cluster.kubectl("wait", "--for=condition=Ready", "--timeout=10s", "node/guest");
    await network.until("the node is ready", isReady, STEP_MS);
  }

  /** Runs a one-line shell command in the guest, as root. Only one can run at a time. */
  async run(command: string): Promise<string> {
    const port = connect({
      path: join(this.#cluster.network.folder, "shell.sock"),
      signal: AbortSignal.timeout(STEP_MS),
    });
    port.setEncoding("utf8").write(`${command}\n`);
    let output = "";
    for await (const chunk of port) {
      output += chunk;
      const end = /\n@exit (\d+)\n$/.exec(output);
      if (end?.[1] === "0") return output.slice(0, end.index);
      if (end !== null) break;
    }
    throw new Error(`the guest failed to run ${command}:\n${output}`);
  }

  /** Runs a command in the guest with a file of this machine as its input. */
  async pipe(file: string, command: string): Promise<void> {
    const sender = this.#cluster.network.spawn(
      [process.execPath, "--eval", SEND_FILE, file],
      ["ignore", "pipe", "inherit"],
    );
    await once(sender.stdout!, "data");
    await this.run(`{ ${command}; } </dev/tcp/${CONTROL_ADDRESS}/${TRANSFER_PORT}`);
  }

  loadImage(archive: string): Promise<void> {
    return this.pipe(archive, "ctr --namespace k8s.io images import -");
  }

  /** Adds empty volumes. No volume is used twice, so a pod whose claim was deleted starts without data. */
  async addVolumes(count: number): Promise<void> {
    const names = Array.from({ length: count }, () => `volume-${crypto.randomUUID()}`);
    await this.run(`mkdir -p ${names.map((name) => `/volumes/${name}`).join(" ")}`);
    const matchExpressions = [{ key: "kubernetes.io/hostname", operator: "In", values: ["guest"] }];
    const spec = {
      capacity: { storage: "10Gi" },
      accessModes: ["ReadWriteOnce"],
      nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions }] } },
    };
    await this.#cluster.create(
      ...names.map((name) => ({
        apiVersion: "v1",
        kind: "PersistentVolume",
        metadata: { name },
        spec: { ...spec, local: { path: `/volumes/${name}` } },
      })),
    );
  }
}

function qemuCommand(built: string): string[] {
  return [
    ["qemu-system-x86_64", "-nodefaults", "-no-reboot", "-display", "none"],
    ["-accel", "tcg", "-cpu", "Nehalem", "-smp", "1", "-m", "4096"],
    ["-kernel", join(built, "vmlinuz"), "-initrd", join(built, "initrd.img")],
    ["-append", `root=/dev/vda rw init=/etc/yarrow-guest/init console=ttyS0 quiet panic=-1 ${FASTER}`],
    ["-drive", `file=${join(built, "disk.img")},format=raw,if=virtio,cache=unsafe`],
    ["-netdev", "tap,id=link,ifname=guest,script=no,downscript=no", "-device", "virtio-net-pci,netdev=link,romfile="],
    ["-device", "virtio-rng-pci", "-serial", "file:console.log", "-serial", "unix:shell.sock,server=on,wait=off"],
  ].flat();
}
