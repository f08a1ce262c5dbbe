/**
 * A real Kubernetes control plane in a network namespace: etcd, the API server and the controller manager. It has no
 * node, so pods are admitted but do not run. The QEMU run adds one.
 */
import { generateKeyPairSync, randomUUID } from "node:crypto";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { Network } from "./cluster-network.ts";

export const CHART = fileURLToPath(new URL("../chart", import.meta.url));
/** The control plane's address inside the namespace. Pods have addresses in 10.99.1.0/24. */
export const CONTROL_ADDRESS = "10.99.0.1";

/** No controller watches the health of nodes, so a slow emulated node keeps its pods. */
const CONTROLLERS = [
  "statefulset,serviceaccount,endpointslice,garbagecollector,disruption",
  "persistentvolume-binder,pvc-protection,pv-protection,root-ca-cert-publisher",
];

/** An object or a list from the API server, which has validated its shape. */
// oxlint-disable-next-line typescript/no-explicit-any
export type ApiObject = any;

export class Cluster {
  readonly network: Network;

  constructor(network: Network) {
    this.network = network;
  }

  static async start(folder: string): Promise<Cluster> {
    const cluster = new Cluster(await Network.create(folder));
    const { network } = cluster;
    await network.run(["ip", "address", "add", `${CONTROL_ADDRESS}/32`, "dev", "lo"]);
    writeCredentials(folder);
    network.start("etcd", ["etcd", "--data-dir=etcd", "--unsafe-no-fsync"]);
    network.start("api-server", [
      "kube-apiserver",
      "--etcd-servers=http://127.0.0.1:2379",
      `--advertise-address=${CONTROL_ADDRESS}`,
      "--cert-dir=certificates",
      "--token-auth-file=users.csv",
      "--authorization-mode=RBAC",
      "--service-account-issuer=https://kubernetes.invalid",
      "--service-account-key-file=accounts.key",
      "--service-account-signing-key-file=accounts.key",
      "--service-cluster-ip-range=10.99.2.0/24",
      "--kubelet-preferred-address-types=InternalIP",
      "--disable-admission-plugins=TaintNodesByCondition",
    ]);
    await network.until("the API server is ready", () => cluster.kubectl("get", "--raw=/readyz"));
    cluster.startComponent("kube-controller-manager", `--controllers=${CONTROLLERS.join(",")}`);
    return cluster;
  }

  startComponent(command: string, ...flags: string[]): void {
    this.network.start(command, [
      command,
      "--kubeconfig=kubeconfig",
      "--leader-elect=false",
      "--secure-port=0",
      ...flags,
    ]);
  }

  /** Starts Traefik as the Ingress controller. Returns the port on 127.0.0.1 that leads to it. */
  startTraefik(): Promise<number> {
    this.network.start("traefik", [
      "traefik",
      "--global.checkNewVersion=false",
      "--global.sendAnonymousUsage=false",
      `--entryPoints.web.address=${CONTROL_ADDRESS}:80`,
      "--providers.kubernetesIngress=true",
      "--accessLog.format=json",
    ]);
    return this.network.forward(CONTROL_ADDRESS, 80);
  }

  kubectl(...words: string[]): Promise<string> {
    return this.network.run(["kubectl", ...words]);
  }

  async get<T = ApiObject>(...words: string[]): Promise<T> {
    return JSON.parse(await this.kubectl("get", "--output=json", ...words));
  }

  async create(...items: object[]): Promise<void> {
    await this.network.run(
      ["kubectl", "create", "--filename=-"],
      JSON.stringify({ apiVersion: "v1", kind: "List", items }),
    );
  }

  /** Creates a Kubernetes namespace that enforces the `restricted` Pod Security Standard. */
  createNamespace(name: string): Promise<void> {
    const labels = { "pod-security.kubernetes.io/enforce": "restricted" };
    return this.create({ apiVersion: "v1", kind: "Namespace", metadata: { name, labels } });
  }

  /** Installs or upgrades the release `yarrow`. Returns Helm's output, which ends with the chart's notes. */
  deploy(namespace: string, values: object = {}, ...flags: string[]): Promise<string> {
    const words = ["upgrade", "--install", "yarrow", CHART, `--namespace=${namespace}`, "--values=-", ...flags];
    return this.network.run(["helm", ...words], JSON.stringify(values));
  }

  /** Returns the decoded files of a Secret. */
  async secret(namespace: string, name: string): Promise<Record<string, string>> {
    const { data } = await this.get("secret", name, `--namespace=${namespace}`);
    return Object.fromEntries(Object.entries<string>(data).map(([file, value]) => [file, atob(value)]));
  }
}

/** Writes throwaway credentials for one administrator, whom every component and command uses. */
function writeCredentials(folder: string): void {
  const write = (file: string, content: string | Buffer): void =>
    writeFileSync(join(folder, file), content, { mode: 0o600 });
  const token = randomUUID();
  const { privateKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
  write("accounts.key", privateKey.export({ type: "sec1", format: "pem" }));
  write("users.csv", `${token},admin,admin,system:masters\n`);
  const cluster = { server: `https://${CONTROL_ADDRESS}:6443`, "certificate-authority": "certificates/apiserver.crt" };
  const config = {
    apiVersion: "v1",
    kind: "Config",
    clusters: [{ name: "test", cluster }],
    users: [{ name: "admin", user: { token } }],
    contexts: [{ name: "test", context: { cluster: "test", user: "admin" } }],
    "current-context": "test",
  };
  write("kubeconfig", JSON.stringify(config));
}
