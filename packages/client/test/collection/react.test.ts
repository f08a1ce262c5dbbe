/** The React hooks, rendered in strict mode. */
import { StrictMode, createElement, useEffect, useLayoutEffect } from "react";
import { renderToString } from "react-dom/server";
import { expect, it, vi } from "vitest";
import { collection } from "../../src/collection.ts";
import { forget } from "../../src/outbox.ts";
import { useCollection, useDocument, useFileUrl, useOutbox, useRecord } from "../../src/react.ts";
import { Wire, startClient } from "../clients.ts";
import { emulateDom } from "@yarrow/core/test/emulated-dom.ts";
import { startPeer, until } from "@yarrow/core/test/peers.ts";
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

function Badge({ client, name, calls }) {
  const { value, saved, error, patch } = useRecord<{ state: string }>(client, name);
  calls.add(patch);
  return `[${error?.code === "invalid" ? "invalid" : `${value?.state ?? "…"} ${saved}`}]`;
}

it("[COL410] useRecord shows a record with its waiting patch, and reports an invalid name", async () => {
  const peer = await startPeer({ authorize, query: false });
  await put(peer, "pumps/1", { state: "ok" });
  const wire = await Wire.to(peer);
  const client = startClient({ peers: [wire.url], token: "ann" });
  const badge = (name, calls = new Set()) => createElement(Badge, { client, name, calls });
  expect(renderToString(badge("pumps/1"))).toBe("[… true]");
  emulateDom();
  const page = document.createElement("div");
  const root = (await import("react-dom/client")).createRoot(page);
  const calls = new Set<(patch: object) => Promise<void>>();
  root.render(createElement(StrictMode, null, badge("pumps/1", calls), badge("")));
  await expect.poll(() => page.textContent).toBe("[ok true][invalid]");
  const known = calls.size;
  wire.cut();
  await [...calls].at(-1)!({ state: "worn" });
  await expect.poll(() => page.textContent).toBe("[worn false][invalid]");
  wire.mode = "up";
  await expect.poll(() => page.textContent).toBe("[worn true][invalid]");
  expect(calls.size).toBe(known);
  root.unmount();
});

function Selected({ client, where }) {
  const { records, error } = useCollection(client, "pumps/", { where: { ...where } });
  return `[${error?.code ?? records.map(({ name }) => name).join()}]`;
}

it("[COL12] the hooks share equal conditions, follow a change of them, and report invalid ones", async () => {
  const peer = await startPeer({ authorize, query: false });
  for (const b of [1, 2]) await put(peer, `pumps/${b}`, { a: 1, b });
  const token = vi.fn<() => string>(() => "ann");
  const client = startClient({ peers: [peer.url!], token });
  emulateDom();
  const page = document.createElement("div");
  const root = (await import("react-dom/client")).createRoot(page);
  const render = (...wheres) =>
    root.render(createElement(StrictMode, null, ...wheres.map((where) => createElement(Selected, { client, where }))));
  render({ a: 1, b: 1 }, { b: 1, a: 1 }, { b: {} });
  await expect.poll(() => page.textContent).toBe("[pumps/1][pumps/1][invalid]");
  render({ a: 1, b: 1 }, { b: 2 }, { b: 2 });
  await expect.poll(() => page.textContent).toBe("[pumps/1][pumps/2][pumps/2]");
  expect(token).toHaveBeenCalledTimes(2);
  root.unmount();
});

it("[COL12] the hooks open nothing during server rendering", async () => {
  const wire = await Wire.to(await startPeer({ authorize }));
  const client = startClient({ peers: [wire.url] });
  const [watch, open] = [vi.spyOn(client, "watch"), vi.spyOn(client, "open")];
  expect(renderToString(createElement(Table, { client }))).toBe("");
  expect(renderToString(createElement(Pump, { client, name: "pumps/1" }))).toBe("[…]");
  expect([watch.mock.calls, open.mock.calls]).toEqual([[], []]);
});

function Everything({ client }) {
  const { doc, loaded, connection, value } = useDocument(client, "list");
  useEffect(() => void (loaded && !doc.getArray("data").length && doc.getArray("data").push(["milk"])), [doc, loaded]);
  const { url, error } = useFileUrl(client, "list", "photo");
  const parts = [
    connection,
    useCollection(client, "pumps/").connection,
    JSON.stringify(value),
    useOutbox(client).saved,
  ];
  return [...parts, url?.slice(0, 4) ?? error?.code].join();
}

it("[WEB66] the hooks render a missing, an open and a closed client, and wait for a file", async () => {
  const peer = await startPeer({ authorize });
  const client = startClient({ peers: [peer.url!], token: "ann" });
  emulateDom();
  const { createRoot } = await import("react-dom/client");
  const page = document.createElement("div");
  const root = createRoot(page);
  const render = (props) => root.render(createElement(StrictMode, null, createElement(Everything, props)));

  render({});
  await expect.poll(() => page.textContent).toBe("connecting,connecting,,false,");
  render({ client });
  await expect.poll(() => page.textContent).toBe('connected,connected,["milk"],true,unavailable');
  await peer.addFile("list", Buffer.from("photo"), { id: "photo" });
  await expect.poll(() => page.textContent).toContain(",blob");
  client.close();
  render({ client, key: "mounted again" });
  await expect.poll(() => page.textContent).toBe("closed,closed,,false,closed");
  root.unmount();
});

it("[COL54] when the conditions of a hook change, no render lacks the records that still match", async () => {
  const peer = await startPeer({ authorize, query: false });
  for (const at of [1, 2, 3]) await put(peer, `pumps/${at}`, { at });
  const client = startClient({ peers: [peer.url!], token: "ann" });
  const renders = [];
  function Newest({ from }) {
    const { records, loaded } = useCollection(client, "pumps/", { where: { at: { $gte: from } }, sort: "-at" });
    const list = records.map(({ value }) => value.at).join();
    if (renders.at(-1) !== list) renders.push(list);
    return loaded && `from ${from}`;
  }
  emulateDom();
  const page = document.createElement("div");
  const root = (await import("react-dom/client")).createRoot(page);
  for (const from of [2, 1, 3]) {
    root.render(createElement(StrictMode, null, createElement(Newest, { from })));
    await until(() => page.textContent === `from ${from}`);
  }
  expect(renders).toEqual(["", "3,2", "3,2,1", "3"]);
  root.unmount();
});

it("[COL95] a hook sorts again when only fold changes", async () => {
  const peer = await startPeer({ authorize, query: false });
  for (const name of ["a", "B"]) await put(peer, `pumps/${name}`, { name });
  const client = startClient({ peers: [peer.url!], token: "ann" });
  function Sorted({ fold }) {
    return useCollection(client, "pumps/", { sort: "name", fold }).records.map(({ value }) => value.name);
  }
  emulateDom();
  const page = document.createElement("div");
  const root = (await import("react-dom/client")).createRoot(page);
  root.render(createElement(Sorted, { fold: false }));
  await expect.poll(() => page.textContent).toBe("Ba");
  root.render(createElement(Sorted, { fold: true }));
  await expect.poll(() => page.textContent).toBe("aB");
  root.unmount();
});

it("[COL76] another sort stays loaded, and its list continues from the first render", async () => {
  const peer = await startPeer({ authorize, query: false });
  for (const at of [1, 2, 3]) await put(peer, `pumps/${at}`, { at });
  const client = startClient({ peers: [peer.url!], token: "ann" });
  const other = collection(client, "pumps/");
  const renders = [];
  function Sorted({ sort }) {
    const state = useCollection(client, "pumps/", { sort });
    if (sort === "-at") renders.push(state);
    // This runs between the hook's first render and its subscription.
    useLayoutEffect(() => {
      if (sort === "-at") void Promise.all([other.delete("pumps/2"), other.patch("pumps/1", { at: 4 })]);
    }, [sort]);
    return `${state.connection} ${state.records.map(({ value }) => value.at).join()}`;
  }
  emulateDom();
  const page = document.createElement("div");
  const root = (await import("react-dom/client")).createRoot(page);
  root.render(createElement(Sorted, { sort: "at" }));
  await expect.poll(() => page.textContent).toBe("connected 1,2,3");
  root.render(createElement(Sorted, { sort: "-at" }));
  await expect.poll(() => page.textContent).toBe("connected 4,3");
  expect(renders.filter(({ loaded }) => !loaded)).toEqual([]);
  expect(renders.at(-1).records[1]).toBe(renders[0].records[0]);
  root.unmount();
});

it("[WEB143] a hook loses the records of a forgotten prefix, and a new one loads them again", async () => {
  const peer = await startPeer({ authorize, query: false });
  await put(peer, "pumps/1", { at: 1 });
  const client = startClient({ peers: [peer.url!], token: "ann" });
  emulateDom();
  const page = document.createElement("div");
  const root = (await import("react-dom/client")).createRoot(page);
  root.render(createElement(Selected, { client }));
  await expect.poll(() => page.textContent).toBe("[pumps/1]");
  await forget(client, "pumps/");
  await expect.poll(() => page.textContent).toBe("[closed]");
  root.render(createElement(Selected, { client, key: "mounted again" }));
  await expect.poll(() => page.textContent).toBe("[pumps/1]");
  root.unmount();
});
