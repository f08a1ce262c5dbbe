/** Tabs of Yarrow's own client that edit pages in pairs, while each shows the list of its team's pages. */
import { connect } from "@yarrow/client";
import type { Client } from "@yarrow/client";
import type * as Y from "yjs";
import { onAllConnections } from "../backend/server.ts";
import { KEY_INTERVAL_MS, TABS_PER_TYPIST, spread } from "../compare/arrivals.ts";
import { pause, waitUntil } from "../../waiting.ts";
import { Deployment, type Setup } from "./deployment.ts";
import { DRAIN_MS, type Durations, type Steady, measureUsage } from "./steady.ts";
import { waitAtMost } from "./timings.ts";

export const TEAM_TABS = 30;
const OPEN_TIMEOUT_MS = 120_000;

interface Typist {
  readonly text: Y.Text;
  /** The times of the keys that the other tab of the page still lacks. */
  readonly pressedMs: number[];
}

export async function measureEditors(setup: Setup, tabs: number, { warmUp, seconds }: Durations): Promise<Steady> {
  await using deployment = await Deployment.make(setup);
  const peer = await deployment.addPeer();
  const clients: Client[] = [];
  const texts: Y.Text[] = [];
  using cleanUp = new DisposableStack();
  cleanUp.defer(() => clients.forEach((client) => client.close()));
  await onAllConnections(Array.from({ length: tabs }).keys(), async (tab) => {
    const team = Math.floor(tab / TEAM_TABS);
    const prefix = `${deployment.tenantOf(team)}teams/${team}/`;
    const client = connect({ peers: [peer.url], token: await deployment.tokenOf(`user-${tab}`, prefix) });
    clients.push(client);
    const page = client.open(`${prefix}${Math.floor(tab / 2)}`);
    const list = client.list(prefix);
    texts[tab] = page.doc.getText("body");
    const isOpen = (): boolean => [page, list].every(({ state }) => state.connection === "connected");
    await waitUntil(isOpen, { timeoutMs: OPEN_TIMEOUT_MS, describe: () => `a page and the list of ${prefix}` });
  });

  let delaysMs: number[] = [];
  const typists: Typist[] = [];
  for (let tab = 0; tab + 1 < tabs; tab += TABS_PER_TYPIST) {
    const typist: Typist = { text: texts[tab]!, pressedMs: [] };
    const reader = texts[tab + 1]!;
    reader.observe(() => {
      const arrived = typist.pressedMs.length - (typist.text.length - reader.length);
      for (const pressedMs of typist.pressedMs.splice(0, arrived)) delaysMs.push(performance.now() - pressedMs);
    });
    typists.push(typist);
  }
  const stopTyping = spread(typists, KEY_INTERVAL_MS, ({ text, pressedMs }) => {
    pressedMs.push(performance.now());
    text.insert(text.length, "a");
  });
  cleanUp.defer(stopTyping);
  await pause(1_000 * warmUp);
  delaysMs = [];
  const usage = await measureUsage(peer, seconds);
  stopTyping();
  const missing = (): number => typists.reduce((sum, { pressedMs }) => sum + pressedMs.length, 0);
  await waitAtMost(DRAIN_MS, () => missing() === 0);
  return { ...usage, delaysMs, writesMs: [], faults: missing() };
}
