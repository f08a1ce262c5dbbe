/**
 * Live migration test: moves typing clients from another server to a peer, following the steps of the guide. Each
 * document's tabs are split between two proxies that are switched separately, so for a while every document is edited
 * on both servers.
 */
import { type Server, startServer } from "../../servers/contenders.ts";
import { PeerProcess, freePort } from "../../servers/processes.ts";
import { type Progress, silent } from "../../output/progress.ts";
import { makeScratch } from "../../scratch.ts";
import { readThroughClient } from "../../clients/stock-client.ts";
import { pause, waitUntil } from "../../waiting.ts";
import { BridgeProcess } from "./bridge-process.ts";
import type { OldServer } from "./old-servers.ts";
import { SwitchedProxy } from "./switched-proxy.ts";
import { Tab } from "./tab.ts";
import { TypedText } from "./typed-text.ts";

/** The bridge reports that it can be stopped after a minute without writes on the old server. */
const MAY_END_TIMEOUT_MS = 120_000;

export interface MoveOptions {
  readonly tabs: number;
  readonly documents: number;
  /** Time between two characters of one tab. */
  readonly paceMs: number;
  /** How long the tabs keep typing after each step. */
  readonly stepSeconds: number;
  /** Keep the bridge running until it reports that the old server is unused, which takes a minute. Default true. */
  readonly untilUnused?: boolean;
  readonly progress?: Progress;
}

/** A migration step and its start time. */
interface Step {
  readonly name: string;
  readonly beganAt: number;
}

export interface MoveReport {
  readonly server: OldServer;
  readonly typed: number;
  /** Missing and duplicated characters, over all tabs and the peer. */
  readonly lost: number;
  readonly doubled: number;
  /** Tabs that are connected at the end and still have their original Y.Doc. */
  readonly alive: number;
  /** Tabs that see the cursors of all other tabs. */
  readonly seeing: number;
  readonly steps: readonly (Step & { readonly waits: readonly number[] })[];
}

export async function runMove(server: OldServer, options: MoveOptions): Promise<MoveReport> {
  const { documents, paceMs, stepSeconds, untilUnused = true, progress = silent } = options;
  await using scratch = await makeScratch("move");
  const store = server.storeIn === undefined ? undefined : scratch.inside("old");
  const old = await startOldServer(server, store);
  await using peer = await PeerProcess.start({ data: scratch.inside("peer"), port: await freePort() });
  await using east = await SwitchedProxy.open(Number(new URL(old.url).port));
  await using west = await SwitchedProxy.open(Number(new URL(old.url).port));
  const tabs = openTabs(server, options, [east.url, west.url]);
  const steps: Step[] = [];
  const begin = (name: string): void => {
    progress.say(`${server.name}: ${name}`);
    steps.push({ name, beganAt: performance.now() });
  };
  const typeOn = (): Promise<void> => pause(1_000 * stepSeconds);
  try {
    await waitUntil(() => tabs.every(({ isAlive }) => isAlive), { describe: () => "all tabs to be served" });
    for (const tab of tabs) tab.type();
    if (store !== undefined) await waitUntil(async () => (await takeIn(peer, store, "--dry-run")) === documents);
    begin("at the old server");
    for (const tab of tabs) tab.start(paceMs);
    await typeOn();
    begin("import and bridge");
    if (store !== undefined) await takeIn(peer, store);
    const known = store === undefined ? namesOf(tabs) : ["--store", store];
    await using bridge = new BridgeProcess(peer.options.data, old.url, ["--kind", server.dialect, ...known]);
    await bridge.until(({ equal }) => equal === documents);
    begin("half have moved");
    east.switchTo(peer.options.port);
    await typeOn();
    begin("all have moved");
    west.switchTo(peer.options.port);
    await typeOn();
    if (untilUnused) await bridge.until(({ mayEnd }) => mayEnd, { timeoutMs: MAY_END_TIMEOUT_MS });
    begin("the old server has ended");
    await bridge.end();
    await old.close();
    if (store !== undefined) await takeIn(peer, store);
    await typeOn();
    for (const tab of tabs) tab.rest();
    return { server, ...(await compare(tabs, peer)), steps: withWaits(steps, tabs) };
  } finally {
    for (const tab of tabs) tab.close();
    await old.close();
  }
}

function startOldServer({ name, script, storeIn }: OldServer, store: string | undefined): Promise<Server> {
  return startServer(name, (port) => ({
    words: [process.execPath, script],
    environment: { HOST: "127.0.0.1", PORT: String(port), ...(storeIn && store && { [storeIn]: store }) },
  }));
}

/** A document's tabs alternate between the two addresses. */
function openTabs({ dialect }: OldServer, { tabs, documents }: MoveOptions, urls: readonly [string, string]): Tab[] {
  // Each provider adds a listener for process exit.
  process.setMaxListeners(process.getMaxListeners() + tabs);
  const texts = Array.from({ length: documents }, (_, at) => new TypedText(`moved/${at}`));
  return Array.from({ length: tabs }, (_, at) => {
    const round = Math.floor(at / documents);
    return new Tab(dialect, urls[(at + round) % 2]!, texts[at % documents]!);
  });
}

/** Imports the old server's store and returns the number of documents. */
async function takeIn(peer: PeerProcess, store: string, ...words: string[]): Promise<number> {
  const { code, stdout, stderr } = await peer.run("import", store, "--json", ...words);
  if (code !== 0) throw new Error(`${store} was not imported: ${stderr}`);
  return (JSON.parse(stdout) as { readonly documents: number }).documents;
}

function namesOf(tabs: readonly Tab[]): string[] {
  return [...new Set(tabs.map(({ typed }) => typed.name))];
}

/** Characters that have not arrived by the timeout count as lost. */
async function compare(
  tabs: readonly Tab[],
  peer: PeerProcess,
): Promise<Pick<MoveReport, "typed" | "lost" | "doubled" | "alive" | "seeing">> {
  const texts = [...new Set(tabs.map(({ typed }) => typed))];
  await waitUntil(() => tabs.every(({ text, typed }) => text.length === typed.length)).catch(() => {});
  const everybody = new Map(texts.map((typed) => [typed, tabs.filter((tab) => tab.typed === typed).length]));
  const sees = ({ people, typed }: Tab): boolean => people === everybody.get(typed);
  await waitUntil(() => tabs.every(sees)).catch(() => {});
  // Counted now, because the tabs also see the client that reads each document below.
  const seeing = tabs.filter(sees).length;
  const found = tabs.map(({ text, typed }) => typed.compare(text.toString()));
  for (const typed of texts) {
    const doc = await readThroughClient(peer.url, typed.name);
    found.push(typed.compare(doc.getText("text").toString()));
    doc.destroy();
  }
  return {
    typed: texts.reduce((sum, { length }) => sum + length, 0),
    lost: found.reduce((sum, { lost }) => sum + lost, 0),
    doubled: found.reduce((sum, { doubled }) => sum + doubled, 0),
    alive: tabs.filter(({ isAlive }) => isAlive).length,
    seeing,
  };
}

/** Assigns each latency to the step in which the character was typed. */
function withWaits(steps: readonly Step[], tabs: readonly Tab[]): MoveReport["steps"] {
  const arrivals = [...new Set(tabs.map(({ typed }) => typed))].flatMap((typed) => typed.arrivals);
  return steps.map((step, at) => {
    const endedAt = steps[at + 1]?.beganAt ?? Infinity;
    const within = arrivals.filter(({ typedAt }) => typedAt >= step.beganAt && typedAt < endedAt);
    return { ...step, waits: within.map(({ waitedMs }) => waitedMs).toSorted((one, other) => one - other) };
  });
}
