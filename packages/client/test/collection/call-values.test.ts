/** A call that waits takes its argument's value when it is made. */
import { expect, it, onTestFinished, vi } from "vitest";
import { startPeer } from "@yarrow/core/test/peers.ts";
import { createFetch } from "../../src/extras.ts";
import { authorize, openPumps, stored } from "./collections.ts";

it("[COL91] a reactive form may be cleared right after patch, also without structuredClone", async () => {
  const peer = await startPeer({ authorize, query: false });
  const { pumps } = openPumps([peer]);
  const form = new Proxy({ title: "Fire pump", parts: new Proxy(["seal"], {}), seen: new Date(0) }, {});
  onTestFinished(() => void vi.unstubAllGlobals());
  vi.stubGlobal("structuredClone", undefined);
  const patched = pumps.patch("pumps/1", form);
  vi.unstubAllGlobals();
  form.title = "";
  form.parts.pop();
  await patched;
  await pumps.saved();
  expect(await stored(peer, "pumps/1")).toEqual({ title: "Fire pump", parts: ["seal"], seen: new Date(0).toJSON() });
});

it("[COL91] an invalid patch fails, even if the form is corrected while the call would wait", async () => {
  const { pumps } = openPumps([await startPeer({ authorize, query: false })]);
  const form = new Proxy({ hours: NaN }, {});
  const patched = pumps.patch("pumps/1", form);
  form.hours = 1;
  await expect(patched).rejects.toMatchObject({ code: "invalid", message: expect.stringContaining('"hours" is NaN') });
});

it("[COL91] the options of a request may be reused right after the call", async () => {
  const peer = await startPeer({ authorize, query: false });
  const init = { method: "POST", headers: { "content-type": "text/plain" }, body: "first" };
  const sent = createFetch(openPumps([peer]).client)("/documents/log", init);
  init.body = "second";
  await sent;
  expect((await peer.read("log", { format: "text" })).content).toBe("first\n");
});
