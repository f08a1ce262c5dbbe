/** Many lists in Chromium, with the peer behind a proxy on another origin. */
import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { request } from "node:http";
import { createSecureServer } from "node:http2";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { launchBrowser } from "@yarrow/browsers/chromium";
import { startPeer, temporaryFolder } from "@yarrow/core/test/peers.ts";
import { authorize } from "../collection/collections.ts";
import { bundle, serve } from "../site.ts";

const LISTS = 11;
const CERTIFICATE =
  "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=localhost -keyout key -out cert";
const OF_ONE_HOP = /^(:|connection$|keep-alive$|transfer-encoding$)/;

const passedOn = (headers) => Object.fromEntries(Object.entries(headers).filter(([name]) => !OF_ONE_HOP.test(name)));

/** `held` has the polls that the peer is holding. */
async function startProxy(peer) {
  const cwd = temporaryFolder();
  execFileSync("openssl", CERTIFICATE.split(" "), { cwd, stdio: "pipe" });
  const [key, cert] = ["key", "cert"].map((name) => readFileSync(join(cwd, name)));
  const held = new Set();
  const preflightAges = new Set();
  const server = createSecureServer({ key, cert }, (incoming, response) => {
    const { method, url, headers } = incoming;
    const outgoing = request(peer.url.replace("ws", "http") + url, { method, headers: passedOn(headers) }, (answer) => {
      if (method === "OPTIONS") preflightAges.add(answer.headers["access-control-max-age"]);
      answer.pipe(response.writeHead(answer.statusCode, passedOn(answer.headers)));
    });
    if (method === "POST" && /waitMs=[1-9]/.test(url)) held.add(outgoing);
    response.on("close", () => held.delete(outgoing.destroy()));
    incoming.pipe(outgoing.on("error", () => response.destroy()));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  return { url: `wss://127.0.0.1:${server.address().port}`, held, preflightAges };
}

it("[WEB40] under HTTP/2, all lists hold their polls", async () => {
  const paths = {};
  const origin = await serve(paths);
  const { url, held, preflightAges } = await startProxy(await startPeer({ authorize, allowOrigins: [origin] }));
  paths["/page.js"] = bundle(`
    import { connect } from "@yarrow/client";
    import { collection } from "@yarrow/client/collection";
    const client = connect({ peers: ["${url}"], token: "ann" });
    for (let team = 0; team < ${LISTS}; team++) collection(client, team + "/");`);
  const browser = await launchBrowser();
  onTestFinished(() => browser.close());
  await (await browser.newPage({ ignoreHTTPSErrors: true })).goto(origin);
  await expect.poll(() => held.size).toBe(LISTS);
  expect([...preflightAges]).toEqual(["600"]);
});
