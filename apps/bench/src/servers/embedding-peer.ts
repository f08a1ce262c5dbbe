/**
 * A service that embeds a peer, run as a separate process with the arguments of `yarrow serve`. While the peer is a
 * writer, it edits one document and awaits `saved()` after each edit. It prints `{"saved":TOKEN}` for each saved edit.
 */
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import { createPeer } from "@yarrow/core";
import type { DocumentHandle, Peer } from "@yarrow/core";
import { pause } from "../waiting.ts";

const PACE_MS = 5;
/** How often to check whether a follower has been promoted. */
const IDLE_MS = 50;

/** The path of this script. */
export const EMBEDDING_PEER = fileURLToPath(import.meta.url);

if (process.argv[1] === EMBEDDING_PEER) await run();

async function run(): Promise<void> {
  const { values } = parseArgs({
    allowPositionals: true,
    options: {
      data: { type: "string" },
      listen: { type: "string" },
      admin: { type: "string" },
      cluster: { type: "string" },
      peer: { type: "string", multiple: true },
      role: { type: "string" },
      copies: { type: "string" },
      document: { type: "string", default: "failover/embedded" },
    },
  });

  const peer = await createPeer({
    data: values.data ?? "",
    ...(values.listen === undefined ? {} : { listen: values.listen }),
    ...(values.admin === undefined ? {} : { admin: values.admin }),
    ...(values.cluster === undefined ? {} : { cluster: values.cluster }),
    ...(values.role === undefined ? {} : { role: values.role as "writer" | "follower" }),
    peers: values.peer ?? [],
    durability: { copies: Number(values.copies ?? 0) },
  });
  say({ event: "listening", url: peer.url, admin: peer.adminUrl, peerId: peer.peerId });
  const handle = await peer.open(values.document);
  for (let count = 0; ; count++) await write(peer, handle, `<${process.pid}.${count}>`);
}

/** Makes one edit. A rejected edit is logged and not retried. */
async function write(peer: Peer, document: DocumentHandle, token: string): Promise<void> {
  while (peer.status().role !== "writer") await pause(IDLE_MS);
  document.doc.getArray<string>("list").push([token]);
  try {
    await document.saved();
    say({ saved: token });
  } catch (error) {
    process.stderr.write(`${error instanceof Error ? error.message : String(error)}\n`);
  }
  await pause(PACE_MS);
}

/** Writes to a pipe are synchronous, so a line printed before a kill can still be read after it. */
function say(what: object): void {
  process.stdout.write(`${JSON.stringify(what)}\n`);
}
