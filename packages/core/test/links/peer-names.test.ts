import { hostname } from "node:os";
import { expect, it } from "vitest";
import { askPeer } from "../ask.ts";
import { startPeer, temporaryFolder, until } from "../peers.ts";
import { helloOf, RawClient } from "../raw-clients.ts";

const linkNames = (peer) => peer.status().links.map(({ name }) => name);

it("[NAME1] a peer is named after its host, and rejects a name that is not plain text", async () => {
  expect((await startPeer()).status().name).toBe(hostname());
  for (const name of ["", "x".repeat(65), "a\nb", "\u001b[2J", "a\u202eb", "\ud800", 7])
    await expect(startPeer({ name })).rejects.toThrow("name must be text of 1 to 64 characters");
});

it("[NAME1] linked peers show each other's names, remember them, and follow a change", async () => {
  const logged = [];
  const options = { cluster: "fleet", name: "harbour", data: temporaryFolder(), log: (line) => logged.push(line) };
  let harbour = await startPeer(options);
  const shipOptions = { cluster: "fleet", data: temporaryFolder() };
  const ship = await startPeer({ ...shipOptions, name: "ship-3", peers: [harbour.url] });
  await until(() => linkNames(harbour)[0] === "ship-3" && linkNames(ship)[0] === "harbour");
  expect((await askPeer(options.data, "POST", "/verify")).json().peers).toMatchObject([{ name: "ship-3" }]);

  await ship.close();
  await until(() => logged.some(({ fields }) => fields.fact === "link-down" && fields.peerName === "ship-3"));
  await harbour.close();
  harbour = await startPeer(options);
  await until(() => linkNames(harbour)[0] === "ship-3");
  expect((await askPeer(options.data, "POST", "/verify")).json().missing).toMatchObject([{ name: "ship-3" }]);

  await startPeer({ ...shipOptions, name: "船".repeat(64), peers: [harbour.url] });
  await until(() => linkNames(harbour)[0] === "船".repeat(64));
});

it("[NAME1] every space links under the name of its process", async () => {
  const options = { cluster: "fleet", spaces: { cargo: {} } };
  const harbour = await startPeer({ ...options, name: "harbour" });
  await startPeer({ ...options, name: "ship-3", peers: [harbour.url] });
  await until(() => linkNames(harbour.space("cargo"))[0] === "ship-3");
  expect(harbour.status().name).toBe("harbour");
});

it.each([
  ["an admitted peer", true, {}],
  ["a peer of another cluster", false, { clusterId: "f".repeat(32) }],
  ["a peer that is too old", false, { protocolMin: 3, protocolMax: 9 }],
])("[NAME2] %s is told the name: %s", async (_, isTold, changes) => {
  const peer = await startPeer({ cluster: "fleet", name: "harbour" });
  const link = await RawClient.link(peer.url);
  link.say(helloOf(peer.status().clusterId, changes), { type: "ping", sequence: 1 });
  await until(() => link.messages.some(({ type }) => type === "pong" || type === "refuse"));
  expect(Buffer.concat(link.received).includes("harbour")).toBe(isTold);
});

it.each([
  [["ship-3", "ship-4"], "ship-3"],
  [["\u001b[2J"], undefined],
])("[NAME2] of the names %j on one link, the status shows %s", async (names, shown) => {
  const peer = await startPeer({ cluster: "fleet" });
  const link = await RawClient.link(peer.url);
  const told = names.map((name) => ({ type: "name", name }));
  link.say(helloOf(peer.status().clusterId), ...told, { type: "ping", sequence: 1 });
  await until(() => link.messages.some(({ type }) => type === "pong"));
  expect(linkNames(peer)).toEqual([shown]);
});
