import { buffer } from "node:stream/consumers";
import { PIECE_BYTES } from "../../../src/companions/stored-file.ts";
import { withSnapshot } from "../../../src/store/connections/snapshots.ts";
import { startPeer, temporaryFolder } from "../../peers.ts";
import { append, synced } from "../versions/helpers.ts";

/** Content of two pieces. Its length is no multiple of the text's, so pieces in the wrong order would show. */
export const contentOf = (text, bytes = PIECE_BYTES + 1_000) => Buffer.alloc(bytes, `${text} 0123456789.`);

export const read = async (peer, name, id, options?) => buffer(await peer.readFile(name, id, options));

export const idsOf = async (peer, name, options?) => (await peer.files(name, options)).map(({ id }) => id);

/** A peer with the document `a`. */
export async function startWithDocument(options = {}) {
  const data = temporaryFolder();
  const peer = await startPeer({ cluster: "test", query: false, data, ...options });
  if (peer.role === "writer" && options.peers === undefined) await append(peer, "a", "text");
  return { peer, data };
}

/** Two linked peers with the document `a`. */
export async function startPair(options?) {
  const limits = { redialMinMs: 20, redialMaxMs: 200, digestSettleMs: 20 };
  const first = await startWithDocument({ limits, ...options });
  const second = await startWithDocument({ limits, ...options, peers: [first.peer.url] });
  await synced(first.peer, second.peer);
  return { here: first.peer, there: second.peer, folders: [first.data, second.data] };
}

/** The stored pieces (`p`), descriptions (`f`) or markers of unfinished uploads (`u`). */
export const stored = (data, kind, include = "alive") =>
  withSnapshot(data, (store) => store.listDocuments({ prefix: `\u0001yarrow/${kind}/`, limit: 10_000, include }));
