/** Links between trusted keys through an embedding program's server, which has no peer TLS. */
import { generateKeyPairSync } from "node:crypto";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { createServer as createWebServer } from "node:http";
import type { IncomingMessage } from "node:http";
import { connect, createServer } from "node:net";
import type { AddressInfo, Server, Socket } from "node:net";
import { join } from "node:path";
import { pipeline } from "node:stream";
import { expect, it, onTestFinished } from "vitest";
import { judgeCarrier } from "@yarrow/replica/src/links/credentials.ts";
import type { PeerOptions } from "../../src/api/options.ts";
import type { Peer } from "../../src/api/peer.ts";
import { NO_TLS_HEADER, NONCE_HEADER, readNoTlsProof, writeNoTlsProof } from "../../src/links/no-tls-proof.ts";
import { createCredentials, formatKey, readPublicKey, TrustedKeys } from "../../src/members/credentials.ts";
import { EncryptedPeers } from "../../src/members/encrypted-peers.ts";
import { startPeer, temporaryFolder, until } from "../peers.ts";

const TLS_HANDSHAKE = 0x16;

/** Starts a peer that an application serves, and returns a function that starts a second one. Both trust both. */
async function application(options: Partial<PeerOptions> = {}) {
  const folders = [temporaryFolder(), temporaryFolder()] as const;
  const trust = join(folders[0], "trusted");
  writeFileSync(trust, folders.map((folder) => `writer ${formatKey(readPublicKey(folder))}\n`).join(""));
  const messages: string[] = [];
  const common: Partial<PeerOptions> = {
    cluster: "test",
    discovery: false,
    trust,
    listen: undefined,
    log: ({ message }) => messages.push(message),
  };
  const peer = await startPeer({ ...common, ...options, data: folders[0] });
  const server = createWebServer().on("upgrade", (...upgrade) => peer.handleUpgrade(...upgrade));
  const dial = (port: number) => startPeer({ ...common, data: folders[1], peers: [`ws://127.0.0.1:${port}`] });
  return { peer, server, port: await listen(server), dial, messages, folders };
}

async function listen(server: Server): Promise<number> {
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  return (server.address() as AddressInfo).port;
}

/** Resets TLS handshakes, and forwards other connections. `ended` counts the latter when they close. */
async function suppressTls(target: number): Promise<{ port: number; ended: () => number }> {
  let ended = 0;
  const server = createServer((socket) => {
    socket.on("error", () => undefined);
    socket.once("data", (first) => {
      if (first[0] === TLS_HANDSHAKE) return void socket.resetAndDestroy();
      const onwards = connect(target, "127.0.0.1");
      onwards.write(first);
      pipeline(socket, onwards, socket, () => ended++);
    });
  });
  return { port: await listen(server), ended: () => ended };
}

const isLinked = (peer: Peer): boolean => peer.status().links.some(({ state }) => state === "open");

it.each([
  { drops: false, listen: undefined },
  { drops: true, listen: undefined },
  { drops: true, listen: "127.0.0.1:0" },
])("[NET12] the link opens, and shows as plaintext in the status and the log but is no problem: %o", async (kind) => {
  const { peer, server, port, dial, messages } = await application({ listen: kind.listen });
  if (kind.drops) server.on("clientError", (_error, socket) => socket.destroy());
  const site = await dial(port);
  // A peer logs a link only when the step that opened it is on the disk, which can be after its status shows it.
  await until(() => messages.filter((message) => message === "linked").length === 2);
  expect([isLinked(site), isLinked(peer)]).toEqual([true, true]);
  expect(site.status().links).toMatchObject([{ protection: "none" }]);
  expect([peer, site].flatMap((one) => one.status().problems)).toEqual([]);
  expect(messages.filter((message) => message.endsWith("is not encrypted"))).toHaveLength(2);
});

it.each(["its own port", "its application's server"])(
  "[NET1] a peer with a port of its own gets no link if TLS is suppressed and plaintext is led to %s",
  async (target) => {
    const { peer, port, dial, messages } = await application({ listen: "127.0.0.1:0" });
    const middle = await suppressTls(target === "its own port" ? Number(new URL(peer.url!).port) : port);
    const site = await dial(middle.port);
    await until(() => middle.ended() > 0 || isLinked(site));
    expect(messages).not.toContain("linked");
  },
);

it("[NET12] a site links to an embedded peer that has used TLS before, and keeps the record of that", async () => {
  const { port, dial, folders } = await application({ listen: "127.0.0.1:0" });
  const key = readPublicKey(folders[0]);
  const encrypted = new EncryptedPeers(folders[1]);
  encrypted.add(key);
  const site = await dial(port);
  await until(() => isLinked(site));
  expect(readFileSync(encrypted.file, "utf8")).toContain(formatKey(key));
});

it("[HND29, NET12] only the proof of the hello's own key waives TLS, and never for a shared key", () => {
  const folder = temporaryFolder();
  const [theirs, other] = [temporaryFolder(), temporaryFolder()].map(readPublicKey);
  const list = join(folder, "trusted");
  writeFileSync(list, `writer ${formatKey(theirs)}\nwriter ${formatKey(other)}\n`);
  const { privateKey: key } = generateKeyPairSync("ed25519");
  const credentials = createCredentials(folder, new TrustedKeys(list), undefined, { key });
  credentials.encrypted(theirs);
  const refusalOf = (publicKey, noTlsKey) =>
    judgeCarrier(credentials, { dialled: "ws://uplink", noTlsKey }, { publicKey })?.detail;
  expect(refusalOf(theirs, theirs)).toBeUndefined();
  expect(refusalOf(theirs, undefined)).toContain("linked over TLS before");
  expect(refusalOf(theirs, other)).toContain("linked over TLS before");
  expect(refusalOf(credentials.publicKey, credentials.publicKey)).toContain("shared key");
});

it("[NET12] a proof counts only for the request that it answers, and for the key that signed it", () => {
  const [signer, other] = [temporaryFolder(), temporaryFolder()].map((folder) => createCredentials(folder, undefined));
  const request = { headers: { [NONCE_HEADER]: "first" }, socket: { localPort: 80 } as Socket } as IncomingMessage;
  const proof = writeNoTlsProof(signer!, request, false);
  const read = (header: string, nonce: string) =>
    readNoTlsProof({ headers: { [NO_TLS_HEADER]: header } } as unknown as IncomingMessage, nonce, 8080);
  expect(read(proof, "first")).toEqual(signer!.publicKey);
  expect(read(proof, "second")).toBeUndefined();
  const renamed = proof.replace(/^\S+/, formatKey(other!.publicKey));
  for (const header of [renamed, proof.slice(0, -9), proof.split(" ")[0]!, "x y", ""])
    expect(read(header, "first"), header).toBeUndefined();
});
