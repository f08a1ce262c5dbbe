/** Installs and upgrades the chart in a real API server. The controllers create its pods, but no node runs them. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { CHART, Cluster } from "./cluster.ts";

const folder = mkdtempSync(join(tmpdir(), "yarrow-kubernetes-"));
let cluster: Cluster;

beforeAll(async () => {
  cluster = await Cluster.start(folder);
});

afterAll(async () => {
  await cluster?.network.stop();
  rmSync(folder, { recursive: true, force: true });
});

async function install(namespace: string, values: object = {}): Promise<string> {
  await cluster.createNamespace(namespace);
  return cluster.deploy(namespace, values);
}

async function names(namespace: string, kind: string): Promise<string[]> {
  const { items } = await cluster.get(kind, `--namespace=${namespace}`);
  return items.map(({ metadata }) => metadata.name);
}

const expectPods = (namespace: string, expected: string[]) =>
  expect.poll(() => names(namespace, "pods"), { interval: 500 }).toEqual(expected);

const keys = (namespace: string) =>
  Promise.all(["yarrow-peer-key", "yarrow-app-key"].map((name) => cluster.secret(namespace, name)));

/** Changes whenever a StatefulSet's specification does, and therefore before any pod is replaced. */
async function generations(namespace: string): Promise<number[]> {
  const { items } = await cluster.get("statefulsets", `--namespace=${namespace}`);
  return items.map(({ metadata }) => metadata.generation);
}

test("the default values give three pods under the restricted policy, and notes on how to connect", async () => {
  const notes = await install("plain");
  await expectPods("plain", ["yarrow-0", "yarrow-1", "yarrow-2"]);
  expect(notes).toContain("yarrow token 'notes/*'");
  expect(notes).toContain("port-forward service/yarrow 4321");
});

test("the restricted policy is really enforced", async () => {
  await install("as-root", { podSecurityContext: { runAsNonRoot: false, runAsUser: 0 } });
  const events = () => cluster.kubectl("get", "events", "--namespace=as-root");
  await expect.poll(events, { interval: 500 }).toContain('violates PodSecurity "restricted');
  expect(await names("as-root", "pods")).toEqual([]);
});

test("[POD9] the generated keys survive an upgrade, a rollback and a reinstallation, as the volumes do", async () => {
  await install("kept");
  await expectPods("kept", ["yarrow-0", "yarrow-1", "yarrow-2"]);
  const first = await keys("kept");
  await cluster.deploy("kept", { image: { tag: "next" }, settings: { history: "7d" } });
  expect(await generations("kept")).toEqual([2]);
  expect(await keys("kept")).toEqual(first);
  await cluster.network.run(["helm", "rollback", "yarrow", "--namespace=kept"]);
  expect(await keys("kept")).toEqual(first);
  await cluster.network.run(["helm", "uninstall", "yarrow", "--namespace=kept"]);
  await expectPods("kept", []);
  expect(await names("kept", "persistentvolumeclaims")).toEqual(["data-yarrow-0", "data-yarrow-1", "data-yarrow-2"]);
  await cluster.deploy("kept");
  expect(await keys("kept")).toEqual(first);
});

test("a tool that renders without lookup cannot replace the keys", async () => {
  await cluster.createNamespace("gitops");
  const apply = async (...flags: string[]) => {
    const manifests = await cluster.network.run(["helm", "template", "yarrow", CHART, "--namespace=gitops", ...flags]);
    return cluster.network.run(["kubectl", "apply", "--filename=-"], manifests);
  };
  await apply();
  const first = await keys("gitops");
  await expect(apply()).rejects.toThrow("immutable");
  expect(await keys("gitops")).toEqual(first);
});

test("[POD10] a wrong value changes nothing", async () => {
  await install("wrong");
  await expect(cluster.deploy("wrong", { replicas: 0 })).rejects.toThrow(/replicas.*minimum/);
  await expect(cluster.deploy("wrong", { replicas: 5, spaces: { Shop: {} } })).rejects.toThrow("spaces.Shop");
  await expect(cluster.deploy("wrong", { replicas: 5, cluster: "other" })).rejects.toThrow(
    'belong to the cluster "yarrow"',
  );
  await expect(cluster.deploy("wrong", { replicas: 5, persistence: { size: "20Gi" } })).rejects.toThrow(
    "--cascade=orphan",
  );
  await expect(cluster.deploy("wrong", { spaces: { shop: {} } })).rejects.toThrow("Set keepUnlisted: true");
  expect(await generations("wrong")).toEqual([1]);
});

test("an upgrade whose values omit the installed image changes nothing", async () => {
  const image = { repository: "registry.example/yarrow" };
  await install("image", { image });
  await expect(cluster.deploy("image", { replicas: 5 })).rejects.toThrow("do not set image.repository");
  expect(await generations("image")).toEqual([1]);
  await cluster.deploy("image", { image, replicas: 5 });
  expect(await generations("image")).toEqual([2]);
});

test("the API server accepts every optional part, and a changed list of spaces replaces no pod", async () => {
  const values = {
    owner: "ed25519:h1iQvN4p2nO9l2sTzjH1bE0H8sZ1wq9QxWcYv7bQyJk",
    image: { pullSecrets: ["registry"] },
    auth: { issuers: [{ issuer: "https://id.example", audience: "notes", documents: { "*": "read" } }] },
    archive: { url: "s3://bucket/notes?endpoint=http://127.0.0.1:9", existingSecret: "s3" },
    groups: { b: { replicas: 2, nodeSelector: { disk: "fast" }, persistence: { storageClass: "fast" } } },
    sites: { enabled: true, domain: "peers.example", loadBalancerSourceRanges: ["192.0.2.0/24"] },
    ingress: { enabled: true, host: "notes.example", className: "traefik", tlsSecret: "notes" },
    tolerations: [{ key: "dedicated", operator: "Exists" }],
    extraEnv: [{ name: "AWS_EC2_METADATA_DISABLED", value: "true" }],
    extraVolumes: [{ name: "authorities", configMap: { name: "authorities" } }],
    extraVolumeMounts: [{ name: "authorities", mountPath: "/etc/authorities" }],
  };
  await install("full", { ...values, spaces: { "shop-7": {} } });
  await expectPods("full", ["yarrow-0", "yarrow-1", "yarrow-2", "yarrow-b-0", "yarrow-b-1"]);
  const leap = cluster.deploy("full", { ...values, spaces: { "shop-7": { group: "b" } } });
  await expect(leap).rejects.toThrow("group b would start without them");
  await cluster.deploy("full", { ...values, spaces: { "shop-7": { group: "b", alsoIn: ["main"] }, "shop-8": {} } });
  const { data } = await cluster.get("configmap", "yarrow-b", "--namespace=full");
  expect(data["yarrow.yaml"]).toContain("shop-8: away");
  expect(await generations("full")).toEqual([1, 1]);
});
