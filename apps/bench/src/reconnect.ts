/** Measures the calls that an application gets through `--authorize-url` and `--load-url` when all tabs connect at once. */
import { randomBytes } from "node:crypto";
import { setTimeout as delay } from "node:timers/promises";
import { startCrowd } from "./crowd.ts";
import { PeerSet } from "./peer-set.ts";
import { YARROW } from "./processes.ts";
import { openRawClient } from "./raw-client.ts";
import type { RawClient } from "./raw-client.ts";
import type { ApplicationAnswer, ApplicationQuestion } from "./reconnect-application.ts";
import type { Result } from "./results.ts";

export interface ReconnectOptions {
  readonly tabs: number;
  readonly documents: number;
  /** The application's response time. */
  readonly delayMs: number;
}

interface Phase extends ApplicationAnswer {
  readonly title: string;
  readonly ms: number;
}

/** The limits that the manual states. */
const AT_ONCE_MAX = { authorize: 100, load: 16 } as const;
const TABS_PER_USER = 2;
/** Attempts of a tab that the peer tells to try again. */
const ATTEMPTS = 20;

export async function runReconnect(options: ReconnectOptions): Promise<Result> {
  const { tabs, documents, delayMs } = options;
  await using application = startCrowd<ApplicationQuestion, ApplicationAnswer>("reconnect-application");
  const { url } = await application.ask({ delayMs });
  await using set = await PeerSet.make("reconnect");
  const peer = await set.add("peer", {
    words: ["--authorize-url", url, "--load-url", url],
    program: { path: YARROW, env: { YARROW_WEBHOOK_SECRET: `whsec_${randomBytes(32).toString("base64")}` } },
  });
  const connectAll = async (title: string): Promise<Phase> => {
    const began = performance.now();
    const users = Array.from({ length: tabs }, (_, tab) => Math.floor(tab / TABS_PER_USER));
    const clients = await Promise.all(users.map((user) => openTab(peer.url, `page-${user % documents}?token=${user}`)));
    const ms = performance.now() - began;
    await Promise.all(clients.map((client) => client.close()));
    return { title, ...(await application.ask({ delayMs })), ms };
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

function judge(options: ReconnectOptions, phases: readonly Phase[]): Result {
  const checks = (["authorize", "load"] as const).flatMap((hook) => {
    const repeated = phases.reduce((sum, phase) => sum + phase[hook].repeated, 0);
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
