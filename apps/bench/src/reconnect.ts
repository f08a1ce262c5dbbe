/** Measures the calls that an application gets through `--authorize-url` and `--load-url` when all tabs connect at once. */
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { json } from "node:stream/consumers";
import { setTimeout as delay } from "node:timers/promises";
import { PeerSet } from "./peer-set.ts";
import { YARROW } from "./processes.ts";
import { openRawClient } from "./raw-client.ts";
import type { RawClient } from "./raw-client.ts";
import type { Result } from "./results.ts";

export interface ReconnectOptions {
  readonly tabs: number;
  readonly documents: number;
  /** The application's response time. */
  readonly delayMs: number;
}

/** The calls of one hook during one phase. */
interface Tally {
  readonly subjects: Set<string>;
  calls: number;
  running: number;
  peak: number;
}

interface Phase {
  readonly title: string;
  readonly authorize: Tally;
  readonly load: Tally;
  readonly ms: number;
}

/** The limits that the manual states. */
const AT_ONCE_MAX = { authorize: 100, load: 16 } as const;
const TABS_PER_USER = 2;
/** Attempts of a tab that the peer tells to try again. */
const ATTEMPTS = 20;

export async function runReconnect(options: ReconnectOptions): Promise<Result> {
  const { tabs, documents, delayMs } = options;
  await using application = await startApplication(delayMs);
  await using set = await PeerSet.make("reconnect");
  const peer = await set.add("peer", {
    words: ["--authorize-url", application.url, "--load-url", application.url],
    program: { path: YARROW, env: { YARROW_WEBHOOK_SECRET: `whsec_${randomBytes(32).toString("base64")}` } },
  });
  const connectAll = async (title: string): Promise<Phase> => {
    const tallies = application.reset();
    const began = performance.now();
    const users = Array.from({ length: tabs }, (_, tab) => Math.floor(tab / TABS_PER_USER));
    const clients = await Promise.all(users.map((user) => openTab(peer.url, `page-${user % documents}?token=${user}`)));
    const ms = performance.now() - began;
    await Promise.all(clients.map((client) => client.close()));
    return { title, ...tallies, ms };
  };
  const phases = [await connectAll("first start"), await connectAll("network outage")];
  await peer.kill();
  await peer.restart();
  phases.push(await connectAll("restart"));
  return judge(options, phases);
}

async function openTab(url: string, name: string): Promise<RawClient> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await openRawClient(url, name, () => undefined);
    } catch (error) {
      if (attempt === ATTEMPTS) throw error;
      await delay(100 * attempt);
    }
  }
}

async function startApplication(delayMs: number) {
  const tally = (): Tally => ({ subjects: new Set(), calls: 0, running: 0, peak: 0 });
  let tallies = { authorize: tally(), load: tally() };
  const server = createServer(async (request, response) => {
    const { type, data } = (await json(request)) as { type: string; data: { name: string; token?: string } };
    const hook = type === "authorize" ? tallies.authorize : tallies.load;
    hook.subjects.add(JSON.stringify(data));
    hook.calls += 1;
    hook.peak = Math.max(hook.peak, ++hook.running);
    await delay(delayMs);
    hook.running -= 1;
    if (type === "authorize") response.end(JSON.stringify({ user: data.token, access: "write" }));
    else response.writeHead(200, { "content-type": "text/markdown" }).end(`# ${data.name}`);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/`,
    reset: () => (tallies = { authorize: tally(), load: tally() }),
    [Symbol.asyncDispose]: async () => server.close().closeAllConnections(),
  };
}

function judge(options: ReconnectOptions, phases: readonly Phase[]): Result {
  const checks = (["authorize", "load"] as const).flatMap((hook) => {
    const repeated = phases.reduce((sum, phase) => sum + phase[hook].calls - phase[hook].subjects.size, 0);
    const peak = Math.max(...phases.map((phase) => phase[hook].peak));
    const subject = hook === "load" ? "document" : "credential and document";
    return [
      { name: `at most one ${hook} call per ${subject}`, good: repeated === 0, found: `${repeated} repeated` },
      { name: `at most ${AT_ONCE_MAX[hook]} ${hook} calls at once`, good: peak <= AT_ONCE_MAX[hook], found: `${peak}` },
    ];
  });
  const rows = phases.map(({ title, authorize, load, ms }) => [
    title,
    ...[authorize.calls, authorize.peak, load.calls, load.peak].map(String),
    (ms / 1_000).toFixed(1),
  ]);
  return {
    workload: "reconnect",
    summary: `${options.tabs} tabs open ${options.documents} documents at once, with an application that takes ${options.delayMs} ms per call`,
    options: { ...options },
    tables: [
      {
        title: "Calls to the application",
        head: ["after", "authorize calls", "authorize at once", "load calls", "load at once", "all synced s"],
        rows,
      },
    ],
    checks,
  };
}
