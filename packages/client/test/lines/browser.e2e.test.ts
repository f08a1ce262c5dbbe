/** One row of the table of lines in Chromium, on the real clock. */
import { expect, it, onTestFinished } from "vitest";
import { launchBrowser } from "@yarrow/browsers/chromium";
import { startPeer } from "@yarrow/core/test/peers.ts";
import { bundle, serve } from "../site.ts";
import { Line } from "./line.ts";
import { SLOW, authorize, storePicture } from "./table.ts";

/** The line needs 37 s for this, which is longer than both a token and the provider's own timeout. */
const BYTES = 300_000;

it("[LINE340] [AUT340] a browser downloads one document and uploads another over a slow line, each once", async () => {
  const paths = {};
  const origin = await serve(paths);
  const peer = await startPeer({ authorize, allowOrigins: [origin] });
  await storePicture(peer, "down", BYTES);
  const opened = [];
  peer.on("session-opened", ({ name }) => opened.push(name));
  const line = await Line.to(peer, SLOW);
  paths["/page.js"] = bundle(`
    import { connect } from "@yarrow/client";
    const client = connect({ peers: ["${line.url}"], token: () => "ann.write." + (Date.now() + 30_000) });
    const [down, up] = [client.open("down"), client.open("up")];
    up.provider.once("sync", () => up.doc.getMap().set("picture", new Uint8Array(${BYTES})));
    window.down = down;`);
  const browser = await launchBrowser();
  onTestFinished(() => browser.close());
  const page = await browser.newPage();
  await page.goto(origin);
  await expect.poll(() => page.evaluate("down.state.loaded"), { interval: 250 }).toBe(true);
  await expect.poll(() => peer.show("up"), { interval: 250 }).toBeDefined();
  expect(line.up.bytes).toBeLessThan(1.2 * BYTES);
  expect(opened).toHaveLength(2);
});
