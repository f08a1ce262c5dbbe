/** Peers that share one key (`key`), with and without an owner (`owner`). */
import { generateKeyPairSync } from "node:crypto";
import fs from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { hashClusterName } from "../../src/base/text/cluster-name.ts";
import { connectControl } from "../../src/http/control-client.ts";
import { formatKey, readPublicKey } from "../../src/members/credentials.ts";
import { ensureKeyFile, publicKeyOfFile } from "../../src/members/key-file.ts";
import { Owner } from "../../src/members/owner.ts";
import { rootsEqual, startPeer, temporaryFolder, until } from "../peers.ts";

const CLUSTER = "shared";
const clusterId = hashClusterName(CLUSTER);

function newKey() {
  const file = join(temporaryFolder(), "peer.key");
  ensureKeyFile(file);
  return file;
}

function fileWith(content) {
  const file = join(temporaryFolder(), "key");
  fs.writeFileSync(file, content);
  return file;
}

const open = (peer) => peer.status().links.filter(({ state }) => state === "open");
const standings = (peer) => peer.status().members.known.map(({ standing }) => standing);

async function refusalAt(peer) {
  const find = () => peer.status().links.find(({ trouble }) => trouble?.code === "YARROW_CREDENTIAL_REFUSED");
  await until(() => find() !== undefined);
  return find().trouble.detail;
}

async function write(peer, name, copies = 0) {
  await using note = await peer.open(name);
  note.doc.getText("body").insert(0, name);
  await note.saved({ copies });
}

describe("a shared key", () => {
  it("[POD1] links its holders over TLS as distinct peers, also with authentication", async () => {
    const options = { key: newKey(), cluster: CLUSTER, authorize: () => undefined };
    const data = temporaryFolder();
    const a = await startPeer({ ...options, data });
    const others = [await startPeer({ ...options, peers: [a.url] }), await startPeer({ ...options, peers: [a.url] })];
    await until(() => [a, ...others].every((peer) => open(peer).length === 2));
    await write(a, "needs two other peers", 2);
    const publicKey = publicKeyOfFile(options.key);
    expect(a.status()).toMatchObject({
      publicKey,
      duplicateIdentity: false,
      members: { decidedBy: "key" },
      problems: [],
    });
    expect(open(a).map((link) => [link.publicKey, link.protection])).toEqual([
      [publicKey, "peers"],
      [publicKey, "peers"],
    ]);
    expect(new Set([a, ...others].map(({ peerId }) => peerId)).size).toBe(3);
    expect(fs.existsSync(join(data, "identity.key"))).toBe(false);
  });

  it.each([
    ["another key", () => ({ key: newKey() })],
    ["no key", () => ({})],
  ])("[POD1] rejects a peer with %s in both directions, even with the insecure options", async (_, theirs) => {
    const options = { key: newKey(), cluster: CLUSTER, insecure: true, insecureLinks: true };
    const target = await startPeer({ cluster: CLUSTER, ...theirs() });
    const pod = await startPeer({ ...options, peers: [target.url] });
    await pod.skipInitialSync();
    await write(pod, "private");
    const caller = await startPeer({ cluster: CLUSTER, ...theirs(), peers: [pod.url] });
    for (const peer of [pod, caller]) expect(await refusalAt(peer)).toContain("does not have this peer's key");
    expect([target, caller].map((peer) => peer.status().documents.alive)).toEqual([0, 0]);
  });

  it("[POD1] is admitted in addition to a list of trusted keys", async () => {
    const [key, data] = [newKey(), temporaryFolder()];
    const trust = fileWith(`writer ${formatKey(readPublicKey(data))}\n`);
    const a = await startPeer({ key, trust, cluster: CLUSTER });
    await startPeer({ key, trust, cluster: CLUSTER, peers: [a.url] });
    await startPeer({ data, cluster: CLUSTER, peers: [a.url] });
    const stranger = await startPeer({ cluster: CLUSTER, peers: [a.url] });
    expect(await refusalAt(stranger)).toContain("not on the list");
    await until(() => open(a).length === 2);
  });
});

describe("a key file", () => {
  const pem = (type, options = {}) =>
    generateKeyPairSync(type, { namedCurve: "P-256" }).privateKey.export({ type: "pkcs8", format: "pem", ...options });
  const text = pem("ed25519");

  it("is read from a read-only, group-readable file behind symlinks, as Kubernetes mounts a Secret", async () => {
    const mount = temporaryFolder();
    fs.mkdirSync(join(mount, "..2026"));
    fs.writeFileSync(join(mount, "..2026", "key"), text, { mode: 0o440 });
    fs.symlinkSync("..2026", join(mount, "..data"));
    fs.symlinkSync("..data/key", join(mount, "key"));
    const peer = await startPeer({ key: join(mount, "key") });
    expect(peer.status().publicKey).toBe(publicKeyOfFile(fileWith(text)));
    expect(fs.readdirSync(mount).toSorted()).toEqual(["..2026", "..data", "key"]);
  });

  it.each([
    ["CRLF and a BOM", `\uFEFF${text.replaceAll("\n", "\r\n")}`],
    ["UTF-16", Buffer.from(`\uFEFF${text}`, "utf16le")],
    ["indentation and a comment", `# pods\n${text.replaceAll(/^/gm, "    ")}`],
    ["escaped line breaks", JSON.stringify(text)],
  ])("gives the same key with %s", (_, content) => {
    expect(publicKeyOfFile(fileWith(content))).toBe(publicKeyOfFile(fileWith(text)));
  });

  it.each([
    ["is empty", ""],
    ["is truncated or damaged", text.slice(0, 60)],
    ["contains more than one private key", text + pem("ed25519")],
    ["contains a key of type ec", pem("ec")],
    ["is encrypted", pem("ed25519", { cipher: "aes-128-cbc", passphrase: "secret" })],
    ["is base64-encoded", Buffer.from(text).toString("base64")],
    ["contains a public key", `ed25519:${"A".repeat(43)}`],
    ["is too large", "x".repeat(100_000)],
  ])("stops the start if it %s", async (message, content) => {
    const failure = { code: "YARROW_CONFIG_INVALID", message: expect.stringContaining(message) };
    await expect(startPeer({ key: fileWith(content) })).rejects.toMatchObject(failure);
  });

  it("is never created by a peer, or quoted when it is given instead of its path", async () => {
    await expect(startPeer({ key: join(temporaryFolder(), "none") })).rejects.toThrow("does not exist");
    await expect(startPeer({ key: text })).rejects.toThrow(/^key must be the path of a file, not the key itself$/);
  });
});

describe("a configured owner", () => {
  /** Two linked pods whose key the owner has signed. */
  async function startPods() {
    const owner = Owner.create(join(temporaryFolder(), "owner.key"));
    const lines = [];
    const options = { key: newKey(), owner: owner.publicKey, cluster: CLUSTER, log: (line) => lines.push(line) };
    const data = temporaryFolder();
    const a = await startPeer({ ...options, data });
    const b = await startPeer({ ...options, peers: [a.url] });
    const say = async (peer, standing, at = Date.now()) => {
      const statement = owner.say({ clusterId, peerId: peer.peerId, publicKey: peer.status().publicKey, standing, at });
      const control = await connectControl(data);
      await control.ask("POST /members", { body: { owner: owner.publicKey, statements: [statement] } });
      await control.close();
    };
    await say(a, "writer");
    await until(() => standings(b).length === 1);
    const at = Date.now();
    const wanted = { clusterId, host: a.status().publicKey, address: a.url, signInKeys: [], role: "writer" };
    const invitation = owner.invite({ ...wanted, at, until: at + 600_000 });
    /** The invitation's address is tried too, so a test pauses that pod to exclude it. */
    const joinAt = (pod) => startPeer({ join: invitation, peers: [pod.url], discovery: false });
    return { a, b, options, lines, say, joinAt };
  }

  it("[POD2] lets a new pod learn the members by gossip, and admit them", async () => {
    const { a, options, joinAt } = await startPods();
    const shop = await joinAt(a);
    await write(shop, "order", 1);
    const fresh = await startPeer({ ...options, peers: [a.url] });
    await until(() => standings(fresh).length === 2 && rootsEqual([shop, fresh]));
    await until(() => open(fresh).some(({ peerId }) => peerId === shop.peerId));
    expect(fresh.status().members).toMatchObject({ decidedBy: "owner", owner: options.owner });
    expect(await refusalAt(await startPeer({ cluster: CLUSTER, peers: [fresh.url] }))).toContain("not a member");
  });

  it.each([false, true])("[POD3] rejects at one pod an invitation used at another (expelled: %s)", async (expels) => {
    const { a, b, say, joinAt } = await startPods();
    const shop = await joinAt(a);
    await until(() => standings(b).length === 2);
    if (expels) {
      await say(shop, "expelled", Date.now() + 1);
      await until(() => standings(b).includes("expelled"));
    }
    await a.close();
    expect(await refusalAt(await joinAt(b))).toContain("already used");
    expect(standings(b)).toHaveLength(2);
  });

  it("[POD90] logs it when pods that were cut off from each other have admitted two peers", async () => {
    const { a, b, lines, joinAt } = await startPods();
    await b.pauseLinks(true);
    await (await joinAtAndWait(a)).close();
    await a.pauseLinks(true);
    await b.pauseLinks(false);
    await joinAtAndWait(b);
    await a.pauseLinks(false);
    await expect.poll(() => lines.map(({ message }) => message).join("\n")).toContain("admitted two peers");

    async function joinAtAndWait(pod) {
      const shop = await joinAt(pod);
      await until(() => open(shop).length === 1);
      return shop;
    }
  });

  it("rejects a malformed or conflicting owner", async () => {
    const [key, data] = [newKey(), temporaryFolder()];
    const [one, other] = [newKey(), newKey()].map((file) => publicKeyOfFile(file));
    await expect(startPeer({ owner: "owner.key" })).rejects.toThrow("owner must be a public key");
    await expect(startPeer({ owner: one, trust: fileWith("# none") })).rejects.toThrow("cannot be combined");
    await expect(startPeer({ owner: one, peers: ["ws://127.0.0.1:9"] })).rejects.toThrow("must know its cluster");
    await expect(startPeer({ key, owner: publicKeyOfFile(key) })).rejects.toThrow("must not be the peer's own key");
    await (await startPeer({ data, owner: one })).close();
    await expect(startPeer({ data, owner: other })).rejects.toMatchObject({ code: "YARROW_CLUSTER_MISMATCH" });
  });
});
