/** A peer whose port speaks TLS with browsers. */
import { once } from "node:events";
import { copyFileSync, readFileSync } from "node:fs";
import { get } from "node:https";
import { connect } from "node:tls";
import { LINK_SUBPROTOCOL } from "@yarrow/protocol";
import { expect, it, onTestFinished, vi } from "vitest";
import { WebSocket } from "ws";
import { LONG } from "@yarrow/testing/rounds";
import { Problems } from "../../src/base/monitoring/problems.ts";
import { Certificate } from "../../src/base/network/certificate.ts";
import { serveWebTls } from "../../src/server/web-tls.ts";
import { startPeer, until } from "../peers.ts";
import { makeAuthority } from "../certificates.ts";

it("[AUT29] serves browsers and peers over TLS, and only readiness without it", async () => {
  const { ca, sign } = makeAuthority();
  const files = sign("site");
  const peer = await startPeer({ tls: files, cluster: "tls", listen: "127.0.0.1:0" });
  expect(peer.url).toMatch(/^wss:/);
  const plain = peer.url.replace("wss:", "http:");
  expect((await fetch(`${plain}/healthz`)).status).toBe(200);
  const refused = await fetch(`${plain}/writers`);
  expect([refused.status, await refused.json()]).toEqual([426, { error: expect.stringContaining("https://") }]);
  for (const protocols of [[], [LINK_SUBPROTOCOL]]) {
    const [, answer] = await once(new WebSocket(plain.replace("http", "ws"), protocols), "unexpected-response");
    expect(answer.statusCode).toBeGreaterThanOrEqual(403);
  }
  const [response] = await once(
    get(`${peer.url.replace("wss", "https")}/writers`, { ca: readFileSync(ca) }),
    "response",
  );
  expect(response.statusCode).toBe(200);
  response.destroy();
  // As a peer of any release would, through an authority of one's own.
  const other = await startPeer({ cluster: "tls", peers: [peer.url.replace("127.0.0.1", "localhost")], tls: { ca } });
  const note = await other.open("note");
  note.doc.getText("body").insert(0, "by TLS");
  await until(async () => (await peer.show("note"))?.roots.body?.value === "by TLS");
});

it("[AUT29] a new certificate is taken over while sessions go on", LONG, async () => {
  const { ca, sign } = makeAuthority();
  const [files, next] = [sign("site"), sign("next")];
  const lines = [];
  const peer = await startPeer({ tls: files, log: ({ message }) => lines.push(message) });
  const session = new WebSocket(`${peer.url}/note`, { ca: readFileSync(ca) });
  await once(session, "open");
  copyFileSync(next.key, files.key);
  copyFileSync(next.cert, files.cert);
  await until(() => lines.includes("reloaded the TLS certificate"));
  const { port } = new URL(peer.url);
  const socket = connect({ port: Number(port), host: "127.0.0.1", ca: readFileSync(ca) });
  await once(socket, "secureConnect");
  expect(socket.getPeerCertificate().subject.CN).toBe("next");
  socket.destroy();
  expect(session.readyState).toBe(WebSocket.OPEN);
  session.close();
});

it("[AUT28] a failed renewal is reported until one succeeds", LONG, async () => {
  vi.useFakeTimers({ toFake: ["setInterval"] });
  const { sign } = makeAuthority();
  const [files, next] = [sign("site"), sign("next")];
  const log = () => undefined;
  const problems = new Problems(log);
  onTestFinished(serveWebTls(new Certificate(files), { problems, log }).stop);
  // Again and again, for what is changed before it was first looked at is no change.
  const replace = (part) => copyFileSync(next[part], files[part]);
  await until(() => (replace("cert"), problems.all.length === 1));
  vi.advanceTimersByTime(10 * 60_000);
  expect(problems.all).toMatchObject([{ part: "certificate", detail: expect.stringContaining("does not match") }]);
  await until(() => (replace("key"), problems.all.length === 0));
});
