/** Links between peers on loopback, over relays that stand between them. */
import { generateKeyPairSync } from "node:crypto";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { connect, createServer } from "node:net";
import type { AddressInfo, Server, Socket } from "node:net";
import { join } from "node:path";
import { connect as connectByTls } from "node:tls";
import { describe, expect, it, onTestFinished } from "vitest";
import type { Peer } from "../../src/api/peer.ts";
import type { PeerOptions } from "../../src/api/options.ts";
import { formatKey, readPublicKey } from "../../src/members/credentials.ts";
import { peerCertificate } from "../../src/members/peer-certificate.ts";
import { PeerTls } from "../../src/members/peer-tls.ts";
import { LONG } from "@yarrow/testing/rounds";
import { TestOwner } from "./owner.ts";
import { rootsEqual, startPeer, temporaryFolder, until } from "../peers.ts";

const TEXT = "nobody else is to read this";

type Knows = "each other by a list" | "each other by cards" | "nobody";

/** Options of two peers that are to link. */
function twoPeers(knows: Knows): readonly [Partial<PeerOptions>, Partial<PeerOptions>] {
  const [a, b] = [temporaryFolder(), temporaryFolder()];
  const keys = [readPublicKey(a), readPublicKey(b)];
  const trust = join(a, "trusted");
  if (knows === "each other by a list") writeFileSync(trust, keys.map((key) => `writer ${formatKey(key)}\n`).join(""));
  if (knows === "each other by cards") {
    const owner = new TestOwner();
    for (const folder of [a, b]) owner.tell(folder, ...keys.map((key) => owner.say(key, "writer")));
  }
  const common = { cluster: "test", ...(knows === "each other by a list" ? { trust } : {}) };
  return [
    { ...common, data: a },
    { ...common, data: b },
  ];
}

/** The address of a server on loopback. */
async function listen(server: Server): Promise<string> {
  const sockets = new Set<Socket>();
  server.on("connection", (socket) => sockets.add(socket));
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  onTestFinished(() => {
    server.close();
    for (const socket of sockets) socket.destroy();
  });
  return `ws://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

function passOn(one: Socket, other: Socket): void {
  for (const socket of [one, other]) socket.on("error", () => undefined);
  one.pipe(other).pipe(one);
}

/** Passes on every byte, and keeps them; once told so, not those of TLS. */
async function relay(to: Peer): Promise<{ url: string; bytes: () => Buffer; refuseTls: (refuses?: boolean) => void }> {
  const seen: Buffer[] = [];
  let refusesTls = false;
  const server = createServer((socket) => {
    socket.once("data", (first) => {
      if (refusesTls && first[0] === 0x16) return socket.end("HTTP/1.1 400 Bad Request\r\n\r\n");
      const onwards = connect(Number(new URL(to.url!).port), "127.0.0.1");
      for (const side of [socket, onwards]) side.on("data", (bytes: Buffer) => seen.push(bytes));
      seen.push(first);
      // Networks cut where they like: by its first byte alone a greeting cannot be told.
      onwards.setNoDelay(true).write(first.subarray(0, 1), () => {
        onwards.write(first.subarray(1));
        passOn(socket, onwards);
      });
    });
    socket.on("error", () => undefined);
  });
  return {
    url: await listen(server),
    bytes: () => Buffer.concat(seen),
    refuseTls: (refuses = true) => (refusesTls = refuses),
  };
}

function isLinked(peer: Peer): boolean {
  return peer.status().links.some(({ state }) => state === "open");
}

function trouble(peer: Peer): string {
  return peer
    .status()
    .links.map((link) => link.trouble?.detail ?? "")
    .join();
}

describe("traffic between two peers", () => {
  it.each([
    ["each other by a list", false],
    ["each other by cards", false],
    ["nobody", true],
  ] as const)("[HND28] that know %s can be read on the way: %s", async (knows, isReadable) => {
    const [first, second] = twoPeers(knows);
    const a = await startPeer(first);
    const { url, bytes } = await relay(a);
    const b = await startPeer({ ...second, peers: [url], discovery: false });
    // What a WebSocket client sends is masked; what the other side answers stands there as it is.
    await using note = await a.open("n");
    note.doc.getText("t").insert(0, TEXT);
    await until(() => b.documents().length === 1 && rootsEqual([a, b]));
    expect(bytes().includes(TEXT)).toBe(isReadable);
  });
});

it("[NET2] both peers report a plaintext link between trusted keys, until peer TLS replaces it", LONG, async () => {
  const [first, second] = twoPeers("each other by a list");
  const a = await startPeer(first);
  const { url, refuseTls } = await relay(a);
  refuseTls();
  const b = await startPeer({ ...second, peers: [url], discovery: false });
  const problems = () => [a, b].flatMap((peer) => peer.status().problems.map(({ part }) => part));
  await expect.poll(problems).toEqual(["encryption", "encryption"]);
  refuseTls(false);
  await until(() => b.status().links[0]?.protection === "peers");
  await expect.poll(problems).toEqual([]);
});

it("[NET10] a link's byte counts equal what crossed the line, with TLS and across reconnections", async () => {
  const [first, second] = twoPeers("each other by a list");
  const a = await startPeer(first);
  const { url, bytes } = await relay(a);
  const b = await startPeer({ ...second, peers: [url], discovery: false });
  await until(() => isLinked(b));
  const before = a.status().links[0]!.receivedBytes;
  await b.pauseLinks(true);
  await until(() => !isLinked(a));
  await b.pauseLinks(false);
  await until(() => isLinked(b));
  const counted = () => b.status().links.reduce((sum, link) => sum + link.sentBytes + link.receivedBytes, 0);
  // The last bytes of a closing connection may be sent and never read.
  await expect.poll(() => counted() / bytes().length).toBeCloseTo(1, 1);
  expect(a.status().links[0]!.receivedBytes).toBeGreaterThan(1.5 * before);
});

describe("a man in the middle between two peers that trust each other", () => {
  it("[HND29] and speaks TLS with both is refused", async () => {
    const [first, second] = twoPeers("each other by a list");
    const a = await startPeer(first);
    const tls = new PeerTls(temporaryFolder(), generateKeyPairSync("ed25519").privateKey);
    const options = await tls.options();
    const server = tls.createServer().on("secureConnection", (socket) => {
      passOn(socket, connectByTls({ ...options, host: "127.0.0.1", port: Number(new URL(a.url!).port) }));
    });
    const b = await startPeer({ ...second, peers: [await listen(server)], discovery: false });
    await until(() => trouble(b).includes("is intercepted"));
    expect(isLinked(a)).toBe(false);
  });

  it("[HND29] and keeps TLS from them is refused once they have spoken it", async () => {
    const [first, second] = twoPeers("each other by a list");
    const a = await startPeer(first);
    const { url, refuseTls } = await relay(a);
    const options = { ...second, peers: [url], discovery: false };
    const before = await startPeer(options);
    await until(() => isLinked(before));
    await before.close();
    refuseTls();
    const b = await startPeer(options);
    await until(() => trouble(b).includes("linked over TLS before"));
    expect(isLinked(a)).toBe(false);
  });
});

it("[HND28] a peer without an owner uses TLS with members, which require it", async () => {
  const owner = new TestOwner();
  const [a, b] = [temporaryFolder(), temporaryFolder()];
  owner.tell(a, owner.say(readPublicKey(a), "writer"), owner.say(readPublicKey(b), "writer"));
  const member = await startPeer({ data: a, cluster: "test" });
  const other = await startPeer({ data: b, cluster: "test", peers: [member.url!] });
  await until(() => isLinked(other));
  expect(isLinked(member)).toBe(true);
});

it("a key's certificate is kept, and regenerated if it is damaged or belongs to another key", async () => {
  const folder = temporaryFolder();
  const file = join(folder, "identity.crt");
  const [one, other] = [generateKeyPairSync("ed25519").privateKey, generateKeyPairSync("ed25519").privateKey];
  const made = await peerCertificate(folder, one);
  expect(readFileSync(file, "utf8")).toBe(made);
  expect(await peerCertificate(folder, one)).toBe(made);
  writeFileSync(file, made.slice(0, 200));
  expect(await peerCertificate(folder, one)).toBe(made);
  expect(await peerCertificate(folder, other)).not.toBe(made);
});
