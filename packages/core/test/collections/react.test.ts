/** The React hooks, rendered in strict mode. */
import { StrictMode, createElement, useEffect } from "react";
import { renderToString } from "react-dom/server";
import { expect, it } from "vitest";
import { useCollection, useDocument } from "../../../client/src/react.ts";
import { Wire, startClient } from "../client/clients.ts";
import { emulateDom } from "../emulated-dom.ts";
import { startPeer, until } from "../peers.ts";
import { authorize, put } from "./collections.ts";

function Table({ client }) {
  const { records, patch } = useCollection<{ state: string }>(client, "pumps/");
  useEffect(() => void patch("pumps/2", { state: "new" }), [patch]);
  return records.map(({ name, value }) => `${name}=${value.state};`);
}

function Pump({ client, name }) {
  return `[${useDocument<{ state: string }>(client, name).value?.state ?? "…"}]`;
}

it("[COL12] the hooks follow their records, share a collection, and close it with the last component", async () => {
  const peer = await startPeer({ authorize });
  await put(peer, "pumps/1", { state: "ok" });
  const scopes: unknown[] = [];
  const client = startClient({ peers: [peer.url!], token: ({ prefix }) => (prefix && scopes.push(prefix), "ann") });
  emulateDom();
  const { createRoot } = await import("react-dom/client");
  const page = document.createElement("div");
  const root = createRoot(page);
  const render = (name) => {
    const table = createElement(Table, { client });
    root.render(createElement(StrictMode, null, table, table, createElement(Pump, { client, name })));
  };

  render("pumps/1");
  await expect.poll(() => page.textContent).toBe(`${"pumps/1=ok;pumps/2=new;".repeat(2)}[ok]`);
  await put(peer, "pumps/1", { state: "worn" });
  await expect.poll(() => page.textContent).toBe(`${"pumps/1=worn;pumps/2=new;".repeat(2)}[worn]`);
  render("pumps/2");
  await expect.poll(() => page.textContent).toContain("[new]");
  expect(scopes).toEqual(["pumps/"]);

  const open = () => peer.status().sessions;
  root.unmount();
  await until(() => open() === 0);
});

it("[COL12] the hooks open nothing during server rendering", async () => {
  const wire = await Wire.to(await startPeer({ authorize }));
  const client = startClient({ peers: [wire.url] });
  // A closed client throws if anything is opened.
  client.close();
  expect(renderToString(createElement(Table, { client }))).toBe("");
  expect(renderToString(createElement(Pump, { client, name: "pumps/1" }))).toBe("[…]");
});
