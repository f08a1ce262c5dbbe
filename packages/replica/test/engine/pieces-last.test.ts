/** The order in which peers catch up after an outage. All times are simulated. */
import { expect, it } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { PIECE_PREFIX, isPieceName } from "../../src/document/names/reserved-names.ts";
import { Cluster, Editor } from "./cluster.ts";

const DOCUMENTS = 20;

// With 1,100 pieces, the peer that lacks them has them streamed.
it.each([
  { pieces: 40, bytes: 32_768, sender: 0 },
  { pieces: 40, bytes: 32_768, sender: 1 },
  { pieces: 1_100, bytes: 1_024, sender: 0 },
])(
  "[ATT14] documents cross a link in both directions before any piece of a file: %o",
  LONG,
  ({ pieces, bytes, sender }) => {
    const cluster = new Cluster();
    const first = cluster.add();
    const peers = [first, cluster.add({ peers: [first.url] })];
    const [from, to] = [peers[sender], peers[1 - sender]];
    const write = (peer, name, text) => {
      const { subscriber } = new Editor(cluster, peer, name).type(text);
      peer.inbox.push({ type: "detach", subscriber });
    };
    write(from, "earlier", "text");
    cluster.run(8_000);
    cluster.step(from, { type: "pause-links", paused: true });
    cluster.run(1_000);
    for (let index = 0; index < pieces; index++) write(from, PIECE_PREFIX + index, "p".repeat(bytes));
    for (let index = 0; index < DOCUMENTS; index++) write(index % 2 ? from : to, `record/${index}`, "text");
    cluster.run(8_000);
    Object.assign(cluster, { latencyMs: 20, bytesPerSecond: 128 * 1024 });
    cluster.step(from, { type: "pause-links", paused: false });

    const count = (peer, isPiece) =>
      peer.store.listDocumentsByKey("", 2_000).filter(({ name }) => isPieceName(name) === isPiece).length;
    cluster.until(() => count(to, true) > 0, 60_000);
    expect([count(from, false), count(to, false)]).toEqual([DOCUMENTS + 1, DOCUMENTS + 1]);
    expect(count(to, true)).toBeLessThan(pieces);
    cluster.until(() => new Set(cluster.roots()).size === 1, 60_000);
    expect([count(to, true), ...peers.flatMap((peer) => peer.facts("reconciliation-stuck"))]).toEqual([pieces]);
  },
);
