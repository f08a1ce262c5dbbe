/** Which Base64 text a write may have. */
import { toBase64 } from "@yarrow/client/src/wire/base64.ts";
import { expect, it } from "vitest";
import * as Y from "yjs";
import { startWithDevices } from "./devices.ts";

/** The three lengths give every amount of padding, and the letters give `+` and `/`. */
const NOTES = ["~~~???", "~~~???a", "~~~???ab"];

function writeOf(name: string, note: string, encode = toBase64) {
  const doc = new Y.Doc();
  doc.clientID = 1;
  doc.getMap("data").set("note", note);
  return { name, incarnation: 1, base: "AAA=", update: encode(Y.encodeStateAsUpdate(doc)), client: doc.clientID };
}

async function push(writes) {
  const { peer } = await startWithDevices();
  const headers = { authorization: "Bearer ann", "content-type": "application/json" };
  const init = { method: "POST", headers, body: JSON.stringify({ writes }) };
  const response = await peer.fetch(new Request("http://127.0.0.1/documents?prefix=a/", init));
  return (await response.json()).results;
}

it.each([
  ["the client's encoding", toBase64],
  ["text without padding", (bytes) => bytes.toBase64({ omitPadding: true })],
  ["text in lines", (bytes) => bytes.toBase64().replaceAll(/.{8}/g, "$&\n")],
])("%s is accepted", async (_, encode) => {
  const results = await push(NOTES.map((note, at) => writeOf(`a/${at}`, note, encode)));
  expect(results.map(({ outcome }) => outcome)).toEqual(["saved", "saved", "saved"]);
});

it.each(["base", "update"])("a write whose %s is not Base64 is invalid, and fails no other", async (field) => {
  const bad = writeOf("a/bad", "new");
  const results = await push([{ ...bad, [field]: `!${bad[field]}` }, writeOf("a/good", "new")]);
  expect(results).toMatchObject([
    { outcome: "invalid", message: expect.stringContaining("it must be Base64 text") },
    { outcome: "saved" },
  ]);
});
