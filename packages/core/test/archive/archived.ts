/** Peers that write an archive, and when it holds what they hold. */
import type { Archiver } from "../../src/archive/archiver.ts";
import type { Peer } from "../../src/api/peer.ts";
import { settle } from "../peers.ts";

export async function write(peer: Peer, name: string, text: string): Promise<void> {
  await using note = await peer.open(name);
  note.doc.getText("body").insert(0, text);
  await note.saved();
}

/** A turn of every lane that uploads; whether there is more to do. */
export async function turn(archiver: Archiver, signal: AbortSignal): Promise<boolean> {
  const rest = async () => {
    const more = [];
    for (const lane of ["rest", "backfill", "erasure"]) more.push(await archiver.turn(lane, signal));
    return more.includes(true);
  };
  const turns = [archiver.turn("own", signal), rest()];
  await Promise.allSettled(turns);
  return (await Promise.all(turns)).includes(true);
}

/** Waits until the archive has everything that the peers have committed. */
export async function archived(...peers: Peer[]): Promise<void> {
  await settle(...peers);
}
