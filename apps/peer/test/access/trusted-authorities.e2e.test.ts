/** Every kind of outgoing connection, against servers whose certificate comes from a private CA. */
import { readFileSync, writeFileSync } from "node:fs";
import { connect } from "node:net";
import { join } from "node:path";
import { pipeline } from "node:stream";
import { createServer } from "node:tls";
import { createPeer } from "@yarrow/core";
import { afterAll, expect, onTestFinished, test, vi } from "vitest";
import { archived } from "@yarrow/core/test/archive/archived.ts";
import { startS3Double } from "@yarrow/core/test/archive/object-store/s3-double.ts";
import { makeAuthority, openssl } from "@yarrow/core/test/certificates.ts";
import { eventually, run, Workbench } from "../helpers/command.ts";
import { OldServer } from "../helpers/old-server.ts";
import { say } from "../helpers/say.ts";

const bench = new Workbench();
afterAll(() => bench.clean());

const FAKE_AWS = { AWS_ACCESS_KEY_ID: "key", AWS_SECRET_ACCESS_KEY: "secret", AWS_EC2_METADATA_DISABLED: "true" };

/** Terminates TLS in front of a plain server. `handshakes` counts the clients that went on to send something. */
async function behindTls(url, { cert, key }) {
  const proxy = { host: "", handshakes: 0 };
  const server = createServer({ cert: readFileSync(cert), key: readFileSync(key) }, (socket) => {
    socket.once("data", () => (proxy.handshakes += 1));
    pipeline(socket, connect(Number(new URL(url).port), "127.0.0.1"), socket, () => undefined);
  });
  await new Promise((resolve) => server.listen(0, "127.0.0.1", resolve));
  onTestFinished(() => void server.close());
  proxy.host = `127.0.0.1:${server.address().port}`;
  return proxy;
}

async function serve(name, flags, variables = {}) {
  const data = join(bench.folder, name);
  const peer = await bench.start(["serve", "--data", data, "--listen", "127.0.0.1:0", ...flags], variables);
  onTestFinished(() => peer.end());
  return { data, url: JSON.parse((await peer.lines(1))[0]).url };
}

test("commands with --url trust the system's store, NODE_EXTRA_CA_CERTS and --tls-ca, and nothing else", async () => {
  const { ca, folder, sign } = makeAuthority();
  sign("site");
  const [pfx, passphrase, keyFile] = ["site.pfx", "passphrase", "app.key"].map((name) => join(folder, name));
  writeFileSync(passphrase, "made-up\n");
  openssl(folder, "pkcs12 -export -in site.pem -inkey site.key -passout file:passphrase -out site.pfx");
  const key = (await say(["auth", "new", "--out", keyFile])).stdout.trim();
  const token = (await say(["token", "*", "--key", keyFile])).stdout.trim();
  const { url } = await serve("url", ["--auth", key, "--tls-cert", pfx, "--tls-passphrase-file", passphrase]);
  const words = ["documents", "--url", url.replace("wss:", "https:"), "--admin-token", token];
  expect((await run(words)).stderr).toContain("certificate");
  expect((await run([...words, "--tls-ca", makeAuthority().ca])).stderr).toContain("certificate");
  expect((await run([...words, "--tls-ca", ca])).code).toBe(0);
  // Only on Linux does SSL_CERT_FILE name the system's store.
  const variables = [
    "YARROW_TLS_CA",
    "NODE_EXTRA_CA_CERTS",
    ...(process.platform === "linux" ? ["SSL_CERT_FILE"] : []),
  ];
  for (const name of variables) expect([name, (await run(words, { [name]: ca })).code]).toEqual([name, 0]);
});

test("links and the bridge trust --tls-ca", async () => {
  const { ca, sign } = makeAuthority();
  const [site, old] = [sign("site"), new OldServer()];
  await old.start();
  onTestFinished(() => old.stop());
  const [first, source] = [await behindTls((await serve("first", [])).url, site), await behindTls(old.url, site)];
  const { data } = await serve("second", ["--peer", `wss://${first.host}`, "--tls-ca", ca]);
  expect((await say(["wait", "--data", data, "--equal"])).code).toBe(0);
  expect((await say(["append", "notes", "text", "--data", data])).code).toBe(0);
  expect(first.handshakes).toBeGreaterThan(0);
  const bridge = await bench.start(["bridge", `wss://${source.host}`, "notes", "--data", data, "--tls-ca", ca]);
  await eventually(
    async () => source.handshakes,
    (count) => count > 0,
  );
  await bridge.end();
});

test("the archive thread trusts an embedded peer's CA file, and archive commands trust --tls-ca", async () => {
  const { ca, sign } = makeAuthority();
  const { host } = await behindTls((await startS3Double()).endpoint, sign("s3"));
  const url = `s3://bucket/notes?endpoint=https://${host}`;
  for (const [name, value] of Object.entries(FAKE_AWS)) vi.stubEnv(name, value);
  onTestFinished(() => void vi.unstubAllEnvs());
  const data = join(bench.folder, "archived");
  const peer = await createPeer({ data, archive: { url }, tls: { ca } });
  await say(["append", "notes", "text", "--data", data]);
  await archived(peer);
  await peer.close();
  expect(await run(["archive", "verify", url, "--tls-ca", ca], FAKE_AWS)).toMatchObject({
    code: 0,
    stderr: expect.not.stringContaining("yarrow:"),
  });
  const restored = join(bench.folder, "restored");
  expect((await run(["restore", url, "--data", restored, "--tls-ca", ca], FAKE_AWS)).code).toBe(0);
  await using copy = await createPeer({ data: restored });
  expect(copy.documents().map(({ name }) => name)).toEqual(["notes"]);
});
