/** Two linked Yarrow peers with access tokens, for a page with a collection. */
import { join } from "node:path";
import { createPeer } from "@yarrow/core";
import * as Y from "yjs";
import { newCredentials } from "../../servers/credentials.ts";
import { PeerProcess, freePort, rootsEqual } from "../../servers/processes.ts";
import { copyFolder } from "../size/filled-folder.ts";
import { batchesOf } from "./dataset.ts";
import type { Pump, RecordServers } from "./dataset.ts";
import { bundlePage } from "./page.ts";

const IMPORTS_AT_ONCE = 1_000;
/** The workload `lists` creates more records than one user may in an hour by default. */
const USER_DOCUMENTS_MAX = 1_000_000;

export async function startYarrow(folder: string, pumps: readonly Pump[]): Promise<RecordServers> {
  const folders = [join(folder, "first"), join(folder, "second")] as const;
  await fill(folders[0], pumps);
  await copyFolder(...folders);
  const { publicKey, token } = newCredentials(folder, "pumps/*");
  const words = ["--auth", publicKey, "--user-documents", String(USER_DOCUMENTS_MAX)];
  const start = async (data: string, peers: string[]): Promise<PeerProcess> =>
    PeerProcess.start({ data, port: await freePort(), peers, words });
  const first = await start(folders[0], []);
  const second = await start(folders[1], [first.url]);
  return {
    name: "Yarrow",
    ports: [first.options.port, second.options.port],
    script: await bundlePage("records-yarrow.js"),
    settings: (_, host) => ({ url: `ws://${host}`, token }),
    change: async (names) => {
      const headers = { "content-type": "application/merge-patch+json", authorization: `Bearer ${token}` };
      for (const name of names) {
        const url = `http://127.0.0.1:${first.options.port}/documents/${name}?root=data&shared=true`;
        const response = await fetch(url, { method: "PATCH", headers, body: '{"status":"changed"}' });
        if (!response.ok) throw new Error(`The patch of ${name} failed: ${await response.text()}`);
      }
      await rootsEqual([first, second]);
    },
    [Symbol.asyncDispose]: async () => void (await Promise.all([first.kill(), second.kill()])),
  };
}

async function fill(data: string, pumps: readonly Pump[]): Promise<void> {
  await using peer = await createPeer({ data, cluster: "records", query: false });
  for (const batch of batchesOf(pumps, IMPORTS_AT_ONCE))
    await Promise.all(batch.map(({ name, value }) => peer.importUpdate(name, encode(value))));
}

function encode(value: Pump["value"]): Uint8Array {
  const doc = new Y.Doc();
  for (const [key, field] of Object.entries(value))
    doc.getMap("data").set(key, typeof field === "string" ? field : new Y.Map(Object.entries(field)));
  return Y.encodeStateAsUpdate(doc);
}
