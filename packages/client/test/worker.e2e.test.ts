/** The client in a Web Worker of Chromium, which has neither `document` nor `Buffer`. */
import { expect, it, onTestFinished } from "vitest";
import { launchBrowser } from "@yarrow/browsers/chromium";
import { idsOf } from "@yarrow/core/test/features/files/helpers.ts";
import { startPeer } from "@yarrow/core/test/peers.ts";
import { storedText } from "./clients.ts";
import { authorize, put } from "./collection/collections.ts";
import { bundle, serve } from "./site.ts";

const workerFor = (peer) => `
  import { connect } from "@yarrow/client";
  import { collection } from "@yarrow/client/collection";
  import { addFile, fileUrl } from "@yarrow/client/files";
  import { outbox } from "@yarrow/client/outbox";

  // Safari 16.4 has none of these.
  delete AbortSignal.any;
  delete Map.groupBy;
  delete Object.groupBy;
  delete Promise.withResolvers;
  async function work() {
    const client = connect({ peers: ["${peer.url}"], token: "ann", offline: "ann" });
    const note = client.open("note");
    const orders = collection(client, "orders/", { where: { status: "open" } });
    note.doc.getText("body").insert(0, "typed");
    await orders.patch("orders/2", { status: "open" });
    const id = addFile(client, "orders/2", new Blob(["photo"]));
    await outbox(client).saved();
    await new Promise((resolve) => (orders.state.loaded ? resolve() : orders.subscribe(({ loaded }) => loaded && resolve())));
    await orders.patch("orders/1", { lines: { soup: 1 } });
    const photo = await (await fetch(await fileUrl(client, "orders/2", id))).text();
    const names = orders.state.records.map(({ name }) => name);
    const storage = [note.state.storage, orders.state.storage];
    await client.logout();
    return { id, photo, names, storage, left: await indexedDB.databases() };
  }
  work().then(postMessage, (error) => postMessage(String(error)));`;

it("[WEB105] a worker without AbortSignal.any stores and sends text, records and files, and logs out", async () => {
  const [peer, browser] = await Promise.all([startPeer({ authorize }), launchBrowser()]);
  onTestFinished(() => browser.close());
  await put(peer, "orders/1", { status: "open" });
  const page = await browser.newPage();
  await page.goto(await serve({ "/worker.js": bundle(workerFor(peer)) }));
  const result = await page.evaluate(
    () => new Promise((resolve) => new Worker("/worker.js").addEventListener("message", ({ data }) => resolve(data))),
  );
  expect(result).toMatchObject({
    photo: "photo",
    names: ["orders/1", "orders/2"],
    storage: ["ready", "ready"],
    left: [],
  });
  expect([await storedText(peer), await idsOf(peer, "orders/2")]).toEqual(["typed", [result.id]]);
});
