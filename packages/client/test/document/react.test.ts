/** The React hooks for Yjs types and presence. */
import { StrictMode, createElement, useEffect, useLayoutEffect } from "react";
import { renderToString } from "react-dom/server";
import { expect, it, vi } from "vitest";
import * as Y from "yjs";
import { useJson, usePresence } from "../../src/react.ts";
import { openConnected, startClient } from "../clients.ts";
import { bundle } from "../site.ts";
import { emulateDom } from "@yarrow/core/test/emulated-dom.ts";
import { startPeer, until } from "@yarrow/core/test/peers.ts";

async function startPage() {
  emulateDom();
  const page = document.createElement("div");
  const root = (await import("react-dom/client")).createRoot(page);
  return {
    render: (...children) => root.render(createElement(StrictMode, null, ...children)),
    expectText: (text) => expect.poll(() => page.textContent).toBe(text),
    unmount: () => root.unmount(),
  };
}

function Json({ type }) {
  return JSON.stringify(useJson(type)) ?? "none";
}

it("[WEB201] useJson follows a type, changes to another, and stops with the component", async () => {
  const doc = new Y.Doc();
  const page = await startPage();
  page.render(createElement(Json));
  await page.expectText("none");
  const text = doc.getMap("map").set("text", new Y.Text("a"));
  expect(renderToString(createElement(Json, { type: text }))).toBe("&quot;a&quot;");
  page.render(createElement(Json, { type: doc.getMap("map") }));
  await page.expectText('{"text":"a"}');
  text.insert(1, "b");
  await page.expectText('{"text":"ab"}');
  page.render(createElement(Json, { type: doc.getArray("list") }));
  await page.expectText("[]");
  page.unmount();
  expect([...doc.share.values()].flatMap((type) => type._dEH.l)).toEqual([]);
});

it("[WEB201] useJson sees an edit between its render and its subscription", async () => {
  const map = new Y.Doc().getMap("map");
  const text = map.set("text", new Y.Text());
  function Editing() {
    useLayoutEffect(() => void (text.length || text.insert(0, "early")), []);
    return createElement(Json, { type: map });
  }
  const { render, expectText, unmount } = await startPage();
  render(createElement(Editing));
  await expectText('{"text":"early"}');
  unmount();
});

function Others({ client, name = "note", fields, rendered }) {
  const presence = usePresence(client, name, { fields: fields && [...fields] });
  rendered?.(presence);
  const text = JSON.stringify(presence.others.map(({ value }) => value));
  return createElement(Announce, { setPresence: presence.setPresence }, text);
}

function Announce({ setPresence, children }) {
  useEffect(() => setPresence({ user: "ann" }), [setPresence]);
  return children;
}

async function startRoom() {
  const peer = await startPeer();
  const { awareness: ben } = (await openConnected({ peers: [peer.url] })).provider;
  const seenByBen = () => [...ben.getStates()].flatMap(([id, state]) => (id === ben.clientID ? [] : state));
  return { ben, seenByBen, client: startClient({ peers: [peer.url] }), page: await startPage() };
}

it("[WEB202] usePresence renders only for its fields, and keeps the identity of unchanged parts", async () => {
  const { ben, client, page } = await startRoom();
  const names = vi.fn<(presence) => void>();
  const all = vi.fn<(presence) => void>();
  page.render(
    createElement(Others, { client, fields: ["user"], rendered: names }),
    createElement(Others, { client, rendered: all }),
  );
  ben.setLocalState({ x: 0 });
  await page.expectText('[][{"x":0}]');
  ben.setLocalStateField("user", { name: "ben" });
  await page.expectText('[{"user":{"name":"ben"}}][{"x":0,"user":{"name":"ben"}}]');
  const [before] = all.mock.lastCall;
  names.mockClear();
  ben.setLocalStateField("x", 1);
  await page.expectText('[{"user":{"name":"ben"}}][{"x":1,"user":{"name":"ben"}}]');
  const [after] = all.mock.lastCall;
  expect(names).not.toHaveBeenCalled();
  expect(after.others[0].clientId).toBe(ben.clientID);
  expect(after.others[0].value.user).toBe(before.others[0].value.user);
  expect(after.setPresence).toBe(all.mock.calls[1][0].setPresence);

  for (const state of [{ user: null }, ["no object"], null]) {
    ben.setLocalState({ user: 1 });
    await page.expectText('[{"user":1}][{"user":1}]');
    ben.setLocalState(state);
    await page.expectText("[][]");
  }
  page.unmount();
});

it("[WEB202] setPresence works in a child's first effect, keeps other fields, and ends with the document", async () => {
  const { ben, seenByBen, client } = await startRoom();
  const rendered = vi.fn<(presence) => void>();
  // Strict mode would repeat the effect after the hook has subscribed.
  const root = (await import("react-dom/client")).createRoot(document.createElement("div"));
  root.render(createElement(Others, { client, rendered }));
  await expect.poll(seenByBen).toEqual([{ user: "ann" }]);
  const [{ setPresence }] = rendered.mock.lastCall;
  setPresence({ x: 1 });
  await expect.poll(seenByBen).toEqual([{ user: "ann", x: 1 }]);
  root.render(createElement(Others, { client, name: "another" }));
  await until(() => ben.getStates().size === 1);
  setPresence({ x: 2 });
  expect(client.find("note")).toBeUndefined();
  root.unmount();
});

it("[WEB202] usePresence accepts a missing or closed client, and opens nothing during server rendering", async () => {
  const { ben, client, page } = await startRoom();
  const open = vi.spyOn(client, "open");
  expect(renderToString(createElement(Others, { client }))).toBe("[]");
  expect(open).not.toHaveBeenCalled();
  ben.setLocalState({ user: "ben" });
  page.render(createElement(Others));
  await page.expectText("[]");
  page.render(createElement(Others, { client }));
  await page.expectText('[{"user":"ben"}]');
  client.close();
  await page.expectText("[]");
  page.render("again", createElement(Others, { client }));
  await page.expectText("again[]");
  page.unmount();
});

it("[WEB203] a bundle has the code of useJson and usePresence only if it imports them", () => {
  const partsOf = (hooks: string) => {
    const code = bundle(`import { ${hooks} } from "@yarrow/client/react"; console.log(${hooks});`);
    return ["StableJson", "jsonSource", "presenceSource", "othersOf"].filter((part) => code.includes(part));
  };
  expect(partsOf("useCollection, useDocument, useFileUrl, useOutbox")).toEqual([]);
  expect(partsOf("useJson, usePresence")).toHaveLength(4);
});
