/** What many open lists cost in Chromium behind nginx: requests while they are idle, and the delay of a change. */
import { setTimeout } from "node:timers/promises";
import { atMost } from "../backend/backend.ts";
import type { Progress } from "../../output/progress.ts";
import type { Result } from "../../output/results.ts";
import { makeScratch } from "../../scratch.ts";
import { median } from "../../measuring/statistics.ts";
import type { RecordServers } from "./dataset.ts";
import { startNginx } from "./nginx.ts";
import { bundlePage, startDevice } from "./page.ts";
import { startYarrow } from "./yarrow.ts";

interface Setup {
  readonly protocol: "HTTP/1.1" | "HTTP/2";
  readonly lists: number;
}

interface Figures extends Setup {
  readonly perMinute: number;
  /** The medians for changes that go to each list in turn, and that all go to the last one. */
  readonly idleDelayMs: number;
  readonly busyDelayMs: number;
}

const LISTS = 11;
const SETTLE_MS = 3_000;
/** Longer than the pause between two polls. */
const CHANGE_INTERVAL_MS = 450;
const GOALS = { perMinute: 90, extraDelayMs: 50 };

export async function runPolls(seconds: number, progress: Progress): Promise<Result> {
  await using scratch = await makeScratch("polls");
  await using servers = await startYarrow(scratch.inside("servers"), []);
  const script = await bundlePage("polls.js");
  const run = (setup: Setup): Promise<Figures> => {
    progress.say(`${setup.lists} open over ${setup.protocol}`);
    return measure(servers, script, setup, seconds);
  };
  const one = await run({ protocol: "HTTP/2", lists: 1 });
  const many = await run({ protocol: "HTTP/2", lists: LISTS });
  const limited = await run({ protocol: "HTTP/1.1", lists: LISTS });
  const head = ["protocol", "lists", "requests a minute", "delay of an idle list, ms", "delay of a busy list, ms"];
  const fields = ["protocol", "lists", "perMinute", "idleDelayMs", "busyDelayMs"] as const;
  const later = "ms later than a single list";
  return {
    workload: "polls",
    summary: `${LISTS} lists in Chromium, with the peer behind nginx on another origin`,
    options: { seconds },
    tables: [{ title: "Polls", head, rows: [one, many, limited].map((row) => fields.map((field) => row[field])) }],
    checks: [
      atMost("idle lists over HTTP/2", many.perMinute, GOALS.perMinute, "requests a minute"),
      atMost("an idle list over HTTP/2", many.idleDelayMs - one.idleDelayMs, GOALS.extraDelayMs, later),
      atMost("a busy list over HTTP/1.1", limited.busyDelayMs - one.busyDelayMs, GOALS.extraDelayMs, later),
    ],
  };
}

async function measure(servers: RecordServers, script: string, setup: Setup, seconds: number): Promise<Figures> {
  await using scratch = await makeScratch("polls-device");
  await using nginx = await startNginx(scratch.inside("nginx"), servers.ports[0], setup.protocol);
  await using device = await startDevice(scratch.inside("profile"), script);
  const prefixes = Array.from({ length: setup.lists }, () => `pumps/${crypto.randomUUID()}/`);
  return await device.open(async (page, browser) => {
    const session = await browser.newCDPSession(page);
    await session.send("Security.setIgnoreCertificateErrors", { ignore: true });
    await page.evaluate(`openLists(${JSON.stringify({ ...servers.settings(0, ""), url: nginx.url, prefixes })})`);
    await setTimeout(SETTLE_MS);
    const before = await nginx.requests();
    await setTimeout(seconds * 1_000);
    const perMinute = (((await nginx.requests()) - before) * 60) / seconds;
    const timeChanges = async (prefixOf: (index: number) => string): Promise<number> => {
      const delaysMs: number[] = [];
      for (let index = 0; index < LISTS; index++) {
        await setTimeout(CHANGE_INTERVAL_MS);
        const name = prefixOf(index) + crypto.randomUUID();
        const sentAt = Date.now();
        await servers.change([name]);
        const arrival = await page.waitForFunction(`arrivals[${JSON.stringify(name)}]`);
        delaysMs.push(Number(await arrival.jsonValue()) - sentAt);
      }
      return median(delaysMs);
    };
    const busyDelayMs = await timeChanges(() => prefixes.at(-1)!);
    const idleDelayMs = await timeChanges((index) => prefixes[index % prefixes.length]!);
    return { ...setup, perMinute, idleDelayMs, busyDelayMs };
  });
}
