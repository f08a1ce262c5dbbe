/** Removing a prefix in Chromium, where tabs are separate pages and deleting a database waits for its connections. */
import { expect, it, onTestFinished } from "vitest";
import { launchBrowser } from "@yarrow/browsers/chromium";
import { startPeer } from "@yarrow/core/test/peers.ts";
import { Wire } from "../clients.ts";
import { authorize, put } from "../collection/collections.ts";
import { bundle, serve } from "../site.ts";

it("[WEB143] a prefix leaves another tab, and is gone after a reload", async () => {
  const peer = await startPeer({ authorize });
  await put(peer, "team/a", { title: "Plan" });
  await peer.addFile("team/a", Buffer.from("photo"), { id: "photo" });
  const wire = await Wire.to(peer);
  const script = bundle(`
    import { connect } from "@yarrow/client";
    import { collection } from "@yarrow/client/collection";
    import { fileUrl } from "@yarrow/client/files";
    import { forget } from "@yarrow/client/outbox";
    const client = connect({ peers: ["${wire.url}"], token: "ann", offline: "ann" });
    const opened = [collection(client, "team/"), client.open("team/a")];
    window.all = (field) => opened.map(({ state }) => state[field]);
    window.shown = async () => ({
      records: opened[0].state.records.length,
      fields: opened[1].doc.getMap("data").size,
      photos: await fileUrl(client, "team/a", "photo").then(() => 1, () => 0),
    });
    window.leave = () => forget(client, "team/");`);
  const origin = await serve({ "/page.js": script });
  const browser = await launchBrowser();
  onTestFinished(() => browser.close());
  const profile = await browser.newContext();
  const [first, second] = await Promise.all([profile.newPage(), profile.newPage()]);
  const reaches = (page, field, value) => expect.poll(() => page.evaluate(`all("${field}")`)).toEqual([value, value]);
  for (const page of [first, second]) {
    await page.goto(origin);
    await reaches(page, "connection", "connected");
    expect(await page.evaluate("shown()")).toEqual({ records: 1, fields: 1, photos: 1 });
  }
  wire.cut();
  expect(await second.evaluate("leave()")).toEqual({ unsent: [] });
  await reaches(first, "connection", "closed");
  await first.reload();
  await reaches(first, "storage", "ready");
  expect(await first.evaluate("shown()")).toEqual({ records: 0, fields: 0, photos: 0 });
});
