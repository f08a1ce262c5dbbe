/** Deletions and conflicts under a followed prefix. They concern no selection, so they should wake none. */
import * as Y from "yjs";
import type { Deployment, ServingPeer } from "./deployment.ts";
import { Timings } from "./timings.ts";

/** Starts one of each every second, for up to `seconds`. */
export async function startIncidents(
  deployment: Deployment,
  peer: ServingPeer,
  prefix: string,
  seconds: number,
): Promise<Timings> {
  const cancelled = Array.from({ length: seconds }, (_, at) => ({ name: `${prefix}cancelled-${at}`, value: {} }));
  await deployment.write(peer, cancelled);
  return new Timings(1, async (turn) => {
    const record = cancelled.pop();
    if (record !== undefined) await peer.backend.ask("DELETE", `/documents/${record.name}`);
    for (const task of ["Read the meter", "Replace the meter"]) await create(peer, prefix, `disputed-${turn}`, task);
  });
}

/** As an offline device does, which has not seen that the name is taken. */
async function create({ backend }: ServingPeer, prefix: string, id: string, task: string): Promise<void> {
  const doc = new Y.Doc();
  const stateOf = (): string => Buffer.from(Y.encodeStateAsUpdate(doc)).toString("base64");
  const base = stateOf();
  doc.getMap("data").set("task", task);
  const { clientID } = doc;
  const write = { name: prefix + id, incarnation: 0, base, update: stateOf(), client: clientID, creator: clientID };
  await backend.ask("POST", `/documents?prefix=${prefix}`, { writes: [write] });
}
