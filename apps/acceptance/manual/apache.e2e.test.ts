/** The guide's settings in a real Apache httpd. YARROW_TEST_APACHE names the program of Debian's package. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { addFile, fileUrl, uploads } from "@yarrow/client/files";
import { startClient, storedText, textOf } from "@yarrow/client/test/clients.ts";
import { startPeer, temporaryFolder, until } from "@yarrow/core/test/peers.ts";
import { freePort } from "@yarrow/testing/free-port";

const GUIDE = readFileSync(new URL("../../../docs/guides/reverse-proxy.md", import.meta.url), "utf8");
const SETTINGS = /^```apache\n([^]*?)^```$/m.exec(GUIDE)[1];
const MODULES = ["mpm_event", "authz_core", "proxy", "proxy_http"];
const NAME = "notes/50% off//today";

async function startBehindApache(settings) {
  const peer = await startPeer({ authorize: () => ({ user: "ann", access: "write" }), behindProxy: ["loopback"] });
  const folder = temporaryFolder();
  const host = `127.0.0.1:${await freePort()}`;
  const config = `
    ${MODULES.map((name) => `LoadModule ${name}_module /usr/lib/apache2/modules/mod_${name}.so`).join("\n")}
    ServerName localhost
    Listen ${host}
    PidFile httpd.pid
    ErrorLog error.log
    User nobody
    Group nogroup
    ${settings.replace("127.0.0.1:4321", new URL(peer.url).host)}`;
  writeFileSync(join(folder, "httpd.conf"), config);
  const words = ["-X", "-d", folder, "-f", "httpd.conf"];
  const apache = spawn(process.env["YARROW_TEST_APACHE"], words, { stdio: ["ignore", "ignore", "inherit"] });
  await once(apache, "spawn");
  const exited = once(apache, "exit");
  onTestFinished(async () => {
    apache.kill("SIGKILL");
    await exited;
  });
  // It writes this file once it listens.
  await until(() => apache.exitCode !== null || existsSync(join(folder, "httpd.pid")));
  expect(apache.exitCode).toBeNull();
  const visit = () => startClient({ peers: [`ws://${host}`], token: "ann" });
  return { peer, visit };
}

test("[WEB1202] documents and files pass Apache with the guide's settings", async () => {
  const { peer, visit } = await startBehindApache(SETTINGS);
  const client = visit();
  const note = client.open(NAME);
  textOf(note).insert(0, "Hello");
  const id = addFile(client, NAME, new Blob(["photo"]));
  await Promise.all([note.saved(), uploads(client).saved()]);
  expect(note.state.transport).toBe("websocket");
  expect(await storedText(peer, NAME)).toBe("Hello");
  expect(await (await fetch(await fileUrl(visit(), NAME, id))).text()).toBe("photo");
});

test("[WEB1202] without AllowEncodedSlashes, a document's error names Apache's 404", async () => {
  const { visit } = await startBehindApache(SETTINGS.replace(/^AllowEncodedSlashes.*/m, ""));
  const note = visit().open(NAME);
  await expect.poll(() => note.state.error?.message).toMatch(/404 .*%2F/);
});
