/** A link to a real peer, written byte by byte and without this release's encoder. */
import { expect, it } from "vitest";
import * as Y from "yjs";
import { startPeer, until } from "../peers.ts";
import { RawClient, varUint } from "../raw-clients.ts";

const PEER = "0102030405060708090a0b0c0d0e0f10";
const PROCESS = "a1a2a3a4a5a6a7a8";

function frame(...messages: readonly string[]): Uint8Array {
  const bytes = messages.map((hex) => Buffer.from(hex, "hex"));
  return Buffer.concat(bytes.flatMap((message) => [varUint(message.length), message]));
}

it("[HND25] completes the handshake, syncs both ways, and has its unknown features and messages ignored", async () => {
  const peer = await startPeer({ cluster: "test" });
  const link = await RawClient.link(peer.url ?? "");
  const { clusterId = "" } = peer.status();
  // Versions 3 to 10, fingerprints 1, features that nobody knows, a cluster; a writer without addresses, key or nonce, who keeps the link.
  const hello = `01030a0180c0ffff0f01${clusterId}${PEER}${PROCESS}00000000000003`;
  link.send(frame(hello));
  await until(() => peer.status().links[0]?.state === "open");
  expect(peer.status().links[0]).toMatchObject({ peerId: PEER, role: "writer" });

  const doc = new Y.Doc();
  doc.getText("body").insert(0, "forth");
  const update = Buffer.from(Y.encodeStateAsUpdate(doc)).toString("hex");
  const segment = `00${(update.length / 2).toString(16).padStart(2, "0")}${update}`;
  // A message of a type that nobody knows, and a broadcast of "n" with one segment, an age of 5 ms and the first ordinal.
  link.send(frame("c8010203", `06${PROCESS}01016e010001${segment}0501`));
  await until(async () => (await peer.show("n"))?.roots["body"]?.value === "forth");

  await using handle = await peer.open("n");
  handle.doc.getText("body").insert(0, "back and ");
  await until(() => link.messages.some(({ type }) => type === "broadcast"));
  // A ping; nodes of the root; the documents after the beginning.
  link.send(frame("0301", "0b0101000100", "0f020000"));
  await until(() => ["pong", "nodes", "stream"].every((type) => link.messages.some((one) => one.type === type)));
  const stream = link.messages.find((one) => one.type === "stream");
  expect(stream).toMatchObject({ documents: [{ name: "n", incarnation: 1 }], next: "" });
  const content = new Y.Doc();
  if (stream?.type === "stream") Y.applyUpdate(content, stream.documents[0]!.update);
  expect(content.getText("body").toString()).toBe("back and forth");
  expect(peer.status().links[0]?.state).toBe("open");
});
