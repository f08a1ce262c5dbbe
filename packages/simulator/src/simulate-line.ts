/**
 * Simulates a site that catches up over a slow line that drops periodically. It checks the progress invariant: peers
 * converge whenever each connection lasts long enough for a handshake and a few fragments, whatever the backlog is.
 */
import type { LineSettings } from "./line.ts";
import type { SimulatedPeer } from "./peer.ts";
import { FAST_LINE, Star } from "./star.ts";
import { violated } from "./witness.ts";

export interface LineOptions {
  readonly seed: number;
  readonly print?: ((line: string) => void) | undefined;
}

/** A connection lasts for the redial, the round trips and bytes of the handshake and of one descent, and some content. */
const REDIAL_MS = 2_000;
const HANDSHAKE_ROUND_TRIPS = 13;
const HANDSHAKE_BYTES = 9_000;
const CONTENT_BYTES = 4_000;
/** Each connection must deliver this many bytes of the backlog on average, apart from a few spare ones. */
const PROGRESS_BYTES_MIN = 1_000;
const SPARE_CONNECTIONS = 20;
/** The name, summary and digest of a document. */
const DOCUMENT_OVERHEAD_BYTES = 150;
/** The numbers and sizes of documents. */
const BACKLOGS = [
  [
    [1, 300_000],
    [30, 20],
  ],
  [[1_200, 20]],
  [[200, 1_500]],
  [[25, 14_000]],
  [
    [2, 60_000],
    [15, 5_000],
    [300, 100],
  ],
] as const;

/** Throws {@link Violation} if the peers do not converge while the line keeps dropping. */
export function simulateLine({ seed, print }: LineOptions): void {
  const star = new Star(seed, print);
  const { cluster, office, random } = star;
  const line = { kbit: random.pick([2.4, 2.4, 9.6, 64, 256]), rttMs: random.pick([20, 600, 1_800, 5_000]) };
  const kind = random.pick(["download", "upload", "both", "follower", "new"] as const);
  const site = star.addSite(FAST_LINE, { role: kind === "follower" ? "follower" : "writer", metered: seed % 3 === 0 });
  if (kind !== "new") star.converge(10_000);
  const writers = kind === "both" ? [office, site] : [kind === "upload" ? site : office];
  const sizes = random.pick(BACKLOGS).flatMap(([count, bytes]) => Array.from({ length: count }, () => bytes));
  const writerOf = (index: number): SimulatedPeer => writers[index % writers.length]!;
  star.outage(site, line, () => sizes.forEach((bytes, index) => star.write(writerOf(index), `item/${index}`, bytes)));
  const total = sizes.reduce((sum, bytes) => sum + bytes + DOCUMENT_OVERHEAD_BYTES, 0);
  const isEdited = random.chance(0.5);
  for (let count = 1; !cluster.runUntil(() => star.isEqual, connectionMs(line)); count++) {
    if (count > SPARE_CONNECTIONS + total / PROGRESS_BYTES_MIN) {
      const scene = JSON.stringify({ ...line, kind, documents: sizes.length, isEdited });
      violated("progress", `the peers differ after ${count} connections: ${scene}`);
    }
    star.drop(site);
    // Only until the document has arrived, because a summary is not resumed, and grows with every client.
    if (isEdited && cluster.peers.some((peer) => peer.incarnationOf("item/0") === 0))
      star.write(writerOf(0), "item/0", "edit");
  }
  star.converge(0);
}

/** Simulates an office whose sites all link, lose their lines at once, and catch up. Throws {@link Violation}. */
export function simulateStar({ seed, sites: count, print }: LineOptions & { readonly sites: number }): void {
  const star = new Star(seed, print);
  const { office, random } = star;
  const sites = Array.from({ length: count }, () =>
    star.addSite({ kbit: random.pick([16, 256, 10_000]), rttMs: random.pick([20, 80, 600]) }),
  );
  star.converge(120_000);
  for (const site of sites) star.drop(site);
  star.write(office, "prices", 2_000);
  for (const site of sites.slice(0, 3)) star.write(site, `sales/${site.place}`, "one lamp");
  star.converge(120_000);
  const linked = office.replica?.status(office.now()).links.filter(({ state }) => state === "open").length;
  if (linked !== count) violated("views", `the office is linked with ${linked} of ${count} sites`);
}

function connectionMs({ kbit, rttMs }: LineSettings): number {
  return REDIAL_MS + HANDSHAKE_ROUND_TRIPS * rttMs + (8 * (HANDSHAKE_BYTES + CONTENT_BYTES)) / kbit;
}
