/** A real Traefik reads the chart's Ingress from the API server, and routes clients to real peers. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { WebSocket } from "ws";
import { WebsocketProvider } from "y-websocket";
import * as Y from "yjs";
import { COMMAND, run } from "../../test/helpers/command.ts";
import { Pods } from "./cluster-pods.ts";
import { Cluster } from "./cluster.ts";

const folder = mkdtempSync(join(tmpdir(), "yarrow-traefik-"));
let cluster: Cluster;
let port: number;

beforeAll(async () => {
  cluster = await Cluster.start(folder);
  port = await cluster.startTraefik();
});

afterAll(async () => {
  await cluster?.network.stop();
  rmSync(folder, { recursive: true, force: true });
});

/** Installs a release and starts its pods. All releases use the host localhost, so only one can have an Ingress. */
async function install(namespace: string, given: object, count: number, subnet: string) {
  const deploy = (values: object) =>
    cluster.deploy(namespace, { ...values, ingress: { enabled: true, host: "localhost" } });
  await cluster.createNamespace(namespace);
  await deploy(given);
  const pods = new Pods(cluster, namespace);
  await pods.start(count, subnet);
  const key = join(folder, `${namespace}.key`);
  writeFileSync(key, (await cluster.secret(namespace, "yarrow-app-key"))["app.key"]!);
  const token = (await run(["token", "*", "--write", "--key", key])).stdout.trim();

  const headers = { authorization: `Bearer ${token}` };
  const request = (path: string, init: RequestInit = {}) =>
    fetch(`http://localhost:${port}${path}`, { headers, ...init });
  const open = (path: string, name: string) => {
    const doc = new Y.Doc();
    const options = { params: { token }, WebSocketPolyfill: WebSocket as never, disableBc: true };
    const provider = new WebsocketProvider(`ws://localhost:${port}${path}`, name, doc, options);
    onTestFinished(() => {
      provider.destroy();
      doc.destroy();
    });
    return doc.getText("text");
  };
  /** The document's text on one pod, or the error that the pod answers. */
  const stored = async (pod: string, name: string) =>
    (await fetch(`${pods.urls.get(pod)}/documents/${name}?format=text`, { headers })).text();
  return { pods, deploy, request, open, stored };
}

describe("the default release", () => {
  let release: Awaited<ReturnType<typeof install>>;

  beforeAll(async () => {
    release = await install("plain", {}, 3, "10.99.1");
    await cluster.network.until("Traefik has a route", async () => (await release.request("/readyz")).ok);
  });

  afterAll(() => cluster.kubectl("delete", "ingress", "yarrow", "--namespace=plain"));

  test("has three peers with encrypted links, which store what a client types", async () => {
    release.open("", "notes/today").insert(0, "buy oranges");
    for (const pod of release.pods.addresses.keys()) {
      await expect.poll(() => release.stored(pod, "notes/today")).toBe("buy oranges");
      const links = async () => JSON.parse(await release.pods.yarrow(pod, "status", "--json")).links;
      await expect.poll(links).toMatchObject([{ protection: "peers" }, { protection: "peers" }]);
    }
  });

  test("refuses clients without a token, and does not expose the metrics", async () => {
    for (const path of ["/documents/notes/today", "/metrics"])
      expect((await release.request(path, { headers: {} })).status).toBe(401);
  });
});

describe("a release with two groups", () => {
  const ownerKey = join(folder, "owner.key");
  let owner: string;
  const others = { "shop-70": {}, a: { group: "b" } };
  const groups = { main: { replicas: 1 }, b: { replicas: 1 } };
  let release: Awaited<ReturnType<typeof install>>;
  const deploy = async (shop7: object) => {
    await release.deploy({ owner, groups, spaces: { "shop-7": shop7, ...others } });
    await release.pods.updateFiles();
  };

  beforeAll(async () => {
    owner = (await run(["key", "--file", ownerKey])).stdout.trim();
    release = await install("shops", { owner, groups, spaces: { "shop-7": { group: "b" }, ...others } }, 2, "10.99.3");
    for (const path of ["/shop-7/readyz", "/shop-70/readyz"])
      await cluster.network.until("Traefik has a route", async () => (await release.request(path)).ok);
  });

  test.each([
    ["shop-7", "yarrow-b-0", "yarrow-0"],
    ["shop-70", "yarrow-0", "yarrow-b-0"],
    ["a", "yarrow-b-0", "yarrow-0"],
  ])("[POD11] routes %s to %s only", async (space, pod, other) => {
    release.open(`/${space}`, "orders").insert(0, "typed");
    await expect.poll(() => release.stored(pod, `${space}/orders`)).toBe("typed");
    expect(await release.stored(other, `${space}/orders`)).toContain("YARROW_SPACE_AWAY");
    expect((await release.request(`/documents/${space}/stock`, { method: "PUT", body: "written" })).ok).toBe(true);
    expect(await release.stored(pod, `${space}/stock`)).toBe("written");
    const listing = await (await release.request(`/${space}/documents?prefix=${space}/`)).text();
    expect(listing).toContain(`${space}/stock`);
    // Hocuspocus providers connect to the bare path. This request is no upgrade, but shows which group has answered.
    await release.request(`/${space}?bare`);
    await expect.poll(() => routedTo(`/${space}?bare`)).toBe(release.pods.addresses.get(pod));
  });

  test("refuses a space that is not listed", async () => {
    const response = await release.request("/documents/shop-8/orders", { method: "PUT", body: "written" });
    expect([response.status, await response.text()]).toEqual([421, expect.stringContaining("YARROW_SPACE_UNKNOWN")]);
  });

  test("admits a shop that was invited as the guide describes", async () => {
    const { pods, stored } = release;
    const yarrow = (...words: string[]) => cluster.network.run([process.execPath, COMMAND, ...words]);
    const invitation = await yarrow(
      "invite",
      "--space=shop-7",
      `--owner-key=${ownerKey}`,
      `--address=ws://${pods.addresses.get("yarrow-b-0")}:4321`,
      `--url=http://${pods.loopback("yarrow-b-0")}:4322`,
      `--admin-token=${pods.read("yarrow-b-0", "data/peer/admin.token").trim()}`,
    );
    const settings = ["--data=shop", "--spaces=shop-7", `--join=${invitation.trim()}`, "--listen=127.0.0.1:0"];
    const shop = cluster.network.start("shop", [process.execPath, COMMAND, "serve", ...settings]);
    onTestFinished(() => void shop.kill());
    await cluster.network.until("the shop runs", () => yarrow("wait", "--data=shop", "--json"));
    await yarrow("append", "shop-7/till", "sold", "--data=shop");
    await expect.poll(() => stored("yarrow-b-0", "shop-7/till")).toContain("sold");
  });

  test("moves a space in three upgrades while a client stays open, without restarting a peer", async () => {
    const text = release.open("/shop-7", "moved");
    text.insert(0, "1");
    await deploy({ group: "b", alsoIn: ["main"] });
    await expect.poll(() => release.stored("yarrow-0", "shop-7/moved")).toBe("1");
    await deploy({ group: "main", alsoIn: ["b"] });
    text.insert(1, "2");
    await expect.poll(() => release.stored("yarrow-0", "shop-7/moved")).toBe("12");
    await deploy({ group: "main" });
    await expect.poll(() => release.stored("yarrow-b-0", "shop-7/moved")).toContain("YARROW_SPACE_AWAY");
    text.insert(2, "3");
    await expect
      .poll(async () => (await release.request("/documents/shop-7/moved?format=text")).text())
      .toContain("123");
  });
});

/** Returns the address of the pod to which Traefik sent a request, from its access log. */
function routedTo(path: string): string | undefined {
  const lines = readFileSync(join(folder, "traefik.log"), "utf8").split("\n");
  const requests = lines.filter((line) => line.startsWith("{")).map((line) => JSON.parse(line));
  return requests.findLast(({ RequestPath }) => RequestPath === path)?.ServiceAddr.split(":")[0];
}
