/** Link admission with real peers and sockets, including the manual's table of peer links. Needs Linux. */
import { once } from "node:events";
import { chmodSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { createServer as createHttpServer } from "node:http";
import { connect, createServer } from "node:net";
import { join } from "node:path";
import { encodeFrame, encodeMessage, LINK_SUBPROTOCOL } from "@yarrow/protocol";
import { describe, expect, it, onTestFinished } from "vitest";
import { WebSocket } from "ws";
import { LONG } from "@yarrow/testing/rounds";
import { LINK_HANDSHAKE_BYTES_MAX } from "../../src/base/limits.ts";
import { ensureKeyFile } from "../../src/members/key-file.ts";
import { createCredentials, formatKey, readPublicKey } from "../../src/members/credentials.ts";
import { LocalProofs } from "../../src/members/local-proof.ts";
import { makeAuthority } from "../certificates.ts";
import { startPeer, temporaryFolder, until } from "../peers.ts";
import { helloOf, RawClient } from "../raw-clients.ts";

const AUTH = { cluster: "test", authorize: () => undefined };
const NO_CREDENTIAL = { code: "HTTP_403", hint: expect.stringContaining("yarrow invite") };
/** A peer with a shared key rejects the caller's key, or the lack of peer TLS. */
const ANY_REFUSAL = { code: expect.stringMatching(/^(YARROW_CREDENTIAL_REFUSED|HTTP_4\d\d|.*TLS.*)$/) };
const openLinks = (peer) => peer.status().links.filter(({ state }) => state === "open");
const warningOf = (peer) => peer.status().problems.find(({ part }) => part === "links")?.detail;

async function listen(server) {
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  return `ws://127.0.0.1:${server.address().port}`;
}

function forward(url, rewrite = (text) => text) {
  return listen(
    createServer((outer) => {
      const inner = connect(Number(new URL(url).port), "127.0.0.1");
      inner.on("error", () => outer.destroy()).pipe(outer);
      outer.on("error", () => inner.destroy());
      outer.once("data", (first) => {
        inner.write(rewrite(first.toString("latin1")), "latin1");
        outer.pipe(inner);
      });
    }),
  );
}

/** Starts a peer that dials `url`. Resolves to whether it links. */
async function links(url, options = {}, refusal = NO_CREDENTIAL) {
  const peer = await startPeer({ cluster: "test", discovery: false, peers: [url], ...options });
  await until(() => peer.status().links.some(({ state, trouble }) => state === "open" || trouble !== undefined));
  const isLinked = openLinks(peer).length > 0;
  if (!isLinked) expect(peer.status().links[0].trouble).toMatchObject(refusal);
  return isLinked;
}

/** A key file that others can read is not accepted as this user's, just like one that another user owns. */
function foreignFolder() {
  const data = temporaryFolder();
  readPublicKey(data);
  chmodSync(join(data, "identity.key"), 0o644);
  return data;
}

/** Serves the peer from a program's own server. `alter` may change the request and return upgrade options. */
function embed(peer, alter) {
  const server = createHttpServer();
  server.on("upgrade", (request, socket, head) => peer.handleUpgrade(request, socket, head, alter(request)));
  return listen(server);
}

const CALLERS = {
  "same machine, same user": (peer, refusal) => links(peer.url, {}, refusal),
  "same machine, another user": (peer, refusal) => links(peer.url, { data: foreignFolder() }, refusal),
  "another machine, direct": async (peer, refusal) => {
    const relabel = ({ socket }) => void Object.defineProperty(socket, "remoteAddress", { value: "192.0.2.7" });
    return links(await embed(peer, relabel), {}, refusal);
  },
  "through a port forwarder on this machine": async (peer, refusal) => links(await forward(peer.url), {}, refusal),
  "through an HTTP proxy": async (peer, refusal) => {
    // A dialler may try TLS, whose random bytes can contain a line break too.
    const addHeader = (text) => text.replace(/^GET .*\r\n/, "$&X-Forwarded-For: 192.0.2.7\r\n");
    return links(await forward(peer.url, addHeader), {}, refusal);
  },
};

describe("[AUT30] the manual's table of peer links", () => {
  const page = readFileSync(new URL("../../../../docs/reference/peer-admission.md", import.meta.url), "utf8");
  // Without authentication, other machines reach a peer only with `insecure`.
  const columns = [
    { cluster: "test", insecure: true },
    AUTH,
    { ...AUTH, insecure: true },
    { ...AUTH, insecureLinks: true },
  ];

  it.each(Object.keys(CALLERS))("%s", LONG, async (caller) => {
    const cells = [];
    for (const options of columns) cells.push((await CALLERS[caller](await startPeer(options))) ? "yes" : "no");
    const key = join(temporaryFolder(), "shared.key");
    ensureKeyFile(key);
    const shared = await startPeer({ ...AUTH, key, insecure: true, insecureLinks: true });
    cells.push((await CALLERS[caller](shared, ANY_REFUSAL)) ? "yes" : "no");
    const [open, auth, authAndInsecure, ...others] = cells;
    expect(authAndInsecure).toBe(auth);
    expect(page).toContain(`| ${caller} | ${[open, auth, ...others].join(" | ")} |`);
  });
});

describe("incoming links", () => {
  it("peers of one user form a mesh with authentication on, without settings or warnings", async () => {
    const first = await startPeer(AUTH);
    const others = [await startPeer({ ...AUTH, peers: [first.url] }), await startPeer({ ...AUTH, peers: [first.url] })];
    await until(() => [first, ...others].every((peer) => openLinks(peer).length === 2));
    expect([first, ...others].map(warningOf)).toEqual([undefined, undefined, undefined]);
  });

  it("peers of one user link over IPv6, behind a local proxy setting, and with a TLS certificate", async () => {
    expect(await links((await startPeer({ ...AUTH, listen: "[::1]:0" })).url)).toBe(true);
    expect(await links((await startPeer({ ...AUTH, behindProxy: ["loopback"] })).url)).toBe(true);
    const authority = makeAuthority();
    const { url } = await startPeer({ ...AUTH, tls: authority.sign("peer") });
    expect(await links(url, { tls: { ca: authority.ca } })).toBe(true);
    expect(await links(url.replace("wss:", "ws:"))).toBe(true);
  });

  it.each([{}, { insecure: true }, { insecureLinks: true }, AUTH])(
    "[AUT8] handleUpgrade with a name never accepts a link, with %j",
    async (options) => {
      const peer = await startPeer({ cluster: "test", ...options });
      expect(await links(await embed(peer, () => ({ name: "mine" })))).toBe(false);
      expect(await links(await embed(peer, () => undefined))).toBe(true);
    },
  );

  it("a valid header is not enough: the handshake must prove the same key", async () => {
    const peer = await startPeer(AUTH);
    const folder = temporaryFolder();
    const { sign, publicKey } = createCredentials(folder, undefined);
    const { clusterId } = peer.status();
    const nonce = new Uint8Array(16);
    const attempts = [
      [helloOf(clusterId)],
      [helloOf(clusterId, { publicKey: readPublicKey(temporaryFolder()), nonce })],
      [helloOf(clusterId, { publicKey, nonce }), { type: "proof", signature: new Uint8Array(64) }],
    ];
    for (const messages of attempts) {
      const socket = connect(Number(new URL(peer.url).port), "127.0.0.1");
      await once(socket, "connect");
      const headers = { "yarrow-local": new LocalProofs(folder, sign).write(socket, "dialler") };
      const link = new WebSocket(peer.url, LINK_SUBPROTOCOL, { headers, createConnection: () => socket });
      await once(link, "open");
      link.send(encodeFrame(messages.map(encodeMessage)));
      expect(String((await once(link, "close"))[1])).toMatch(/^YARROW_CREDENTIAL_REFUSED/);
    }
  });

  it("malformed headers, and folders without a key of their own, are rejected", async () => {
    const peer = await startPeer(AUTH);
    const [real, linked, odd] = [temporaryFolder(), temporaryFolder(), temporaryFolder()];
    const { sign } = createCredentials(real, undefined);
    symlinkSync(join(real, "identity.key"), join(linked, "identity.key"));
    mkdirSync(join(odd, "identity.key"));
    const signed = [linked, odd, "relative", "/no\0where"].map((folder) => new LocalProofs(folder, sign));
    const headers = [
      ...["", "a", "a b c", "é ".repeat(2_000)].map((text) => () => text),
      ...signed.map((proofs) => (socket) => proofs.write(socket, "dialler")),
      (socket) => new LocalProofs(real, sign).write(socket, "acceptor"),
    ];
    for (const header of headers) {
      const socket = connect(Number(new URL(peer.url).port), "127.0.0.1");
      await once(socket, "connect");
      const options = { headers: { "yarrow-local": header(socket) }, createConnection: () => socket };
      const [error] = await once(new WebSocket(peer.url, LINK_SUBPROTOCOL, options), "error");
      expect(error.message).toContain("403");
    }
  });

  it("[AUT72] a link may send only a small handshake before it is authenticated", async () => {
    const peer = await startPeer({ cluster: "test" });
    const stranger = await RawClient.link(peer.url);
    stranger.send(new Uint8Array(LINK_HANDSHAKE_BYTES_MAX + 1));
    expect((await stranger.closed).code).toBe(1009);
    const other = await startPeer({ cluster: "test", peers: [peer.url] });
    await using large = await other.open("large");
    large.doc.getText("body").insert(0, "x".repeat(4 * LINK_HANDSHAKE_BYTES_MAX));
    await large.saved({ copies: 1 });
  });
});

describe("warnings", () => {
  it.each([
    [{ insecure: true }, "with --insecure any peer"],
    [{ insecureLinks: true }, "--insecure-links,"],
  ])("%j is reported in the log and the status, unless keys are checked", async (options, flag) => {
    const data = temporaryFolder();
    const earlier = await startPeer({ ...AUTH, data, insecureLinks: true });
    await CALLERS["another machine, direct"](earlier);
    await earlier.close();
    const lines = [];
    const log = (line) => lines.push(line);
    const peer = await startPeer({ ...AUTH, ...options, data, discovery: false, log });
    expect(warningOf(peer)).toContain(flag);
    expect(lines.filter(({ level }) => level === "warn")).toMatchObject([{ fields: { detail: warningOf(peer) } }]);
    const trust = join(temporaryFolder(), "trusted");
    writeFileSync(trust, `writer ${formatKey(readPublicKey(temporaryFolder()))}\n`);
    await peer.close();
    expect(warningOf(await startPeer({ ...AUTH, ...options, data, trust }))).toBeUndefined();
    expect(warningOf(await startPeer(options))).toBeUndefined();
  });
});

describe("outgoing links", () => {
  it("a configured address without a credential links with a warning, unless it has a valid certificate", async () => {
    const plain = await forward((await startPeer({ cluster: "test" })).url);
    const warned = await startPeer({ ...AUTH, discovery: false, peers: [plain] });
    const authority = makeAuthority();
    const secure = await startPeer({ cluster: "test", tls: authority.sign("peer") });
    const peers = [secure.url];
    const quiet = await startPeer({
      ...AUTH,
      data: foreignFolder(),
      discovery: false,
      peers,
      tls: { ca: authority.ca },
    });
    await until(() => openLinks(warned).length + openLinks(quiet).length === 2);
    expect([warningOf(warned), warningOf(quiet)]).toEqual([expect.stringContaining(plain), undefined]);
  });

  it("[AUT71] a discovered address without a credential gets no link", async () => {
    const hub = await startPeer({ cluster: "test" });
    const stranger = await startPeer({ cluster: "test", data: foreignFolder(), peers: [hub.url] });
    await until(() => openLinks(hub).length === 1);
    const facts = [];
    const peer = await startPeer({ ...AUTH, listen: undefined, peers: [hub.url] });
    peer.on("fact", (fact) => facts.push(fact));
    await until(() => facts.some(({ kind, code }) => kind === "no-link" && code === "YARROW_CREDENTIAL_REFUSED"));
    expect(openLinks(peer).map(({ peerId }) => peerId)).toEqual([hub.peerId]);
    expect(openLinks(stranger)).toHaveLength(1);
  });
});
