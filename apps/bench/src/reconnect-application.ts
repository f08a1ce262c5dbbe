/** The application of the `reconnect` workload. It has its own process, so that the tabs do not delay its answers. */
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { json } from "node:stream/consumers";
import { setTimeout as delay } from "node:timers/promises";
import { answerQuestions } from "./crowd.ts";

/** Sets the response time, and starts a new count. */
export interface ApplicationQuestion {
  readonly delayMs: number;
}

/** The calls of each hook since the previous question. */
export interface ApplicationAnswer {
  readonly url: string;
  readonly authorize: Tally;
  readonly load: Tally;
}

interface Tally {
  calls: number;
  /** Calls with the same data as an earlier one. */
  repeated: number;
  running: number;
  peak: number;
}

const tally = (): Tally => ({ calls: 0, repeated: 0, running: 0, peak: 0 });
const seen = new Set<string>();
let tallies = { authorize: tally(), load: tally() };
let delayMs = 0;

const server = createServer(async (request, response) => {
  const { type, data } = (await json(request)) as { type: string; data: { name: string; token?: string } };
  const hook = type === "authorize" ? tallies.authorize : tallies.load;
  if (seen.has(JSON.stringify(data))) hook.repeated += 1;
  seen.add(JSON.stringify(data));
  hook.calls += 1;
  hook.peak = Math.max(hook.peak, ++hook.running);
  await delay(delayMs);
  hook.running -= 1;
  if (type === "authorize") response.end(JSON.stringify({ user: data.token, access: "write" }));
  else response.writeHead(200, { "content-type": "text/markdown" }).end(`# ${data.name}`);
});
const listening = once(server.listen(0, "127.0.0.1"), "listening");

answerQuestions(async (question: ApplicationQuestion): Promise<ApplicationAnswer> => {
  await listening;
  const counted = tallies;
  ({ delayMs } = question);
  tallies = { authorize: tally(), load: tally() };
  seen.clear();
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/`, ...counted };
});
