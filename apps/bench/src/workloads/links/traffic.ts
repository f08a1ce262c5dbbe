/** The IP bytes between an office and a site in two network namespaces, as a provider would bill them. */
import type { ChildProcess } from "node:child_process";
import { once } from "node:events";
import { extname } from "node:path";
import { fileURLToPath } from "node:url";
import { kill, launch } from "../../servers/processes.ts";
import { makeScratch } from "../../scratch.ts";
import { pause, within } from "../../waiting.ts";
import { type Host, Network } from "./namespaces.ts";
import { type StartSite, deliveries, receives, takeTurn } from "./site.ts";

/** `page`: one user at each end has the same document open. `webhook`: both ends are in one webhook group. */
export type Use = "writer" | "follower" | "page" | "webhook";

/** Changes are not measured for a follower, and reconnecting only for a writer. */
export interface Traffic {
  /** The bytes of the first sync, divided by those of the records as JSON. */
  readonly firstSync: number;
  readonly idleMBPerDay: number;
  /** Beyond the idle traffic. With a page open, a change is a keystroke and its cursor. */
  readonly bytesPerChange?: number;
  readonly reconnectKB?: number;
}

export const RECORDS = 1_000;
export const WEBHOOK_PORT = 8080;
/** A multiple of all periods of idle traffic: 5, 10, 15, 30 and 50 s. */
export const IDLE_SECONDS = 150;
/** A new link probes its address often at first. This also keeps the ends of the measurement between two exchanges. */
const SETTLE_MS = 120_000;
/** A link without `--metered` probes its address every 150 to 450 s, so about every second idle window has a handshake. */
const WINDOWS_MAX = 4;
const OFFICE_IP = "192.0.2.1";
const NEIGHBOUR = fileURLToPath(new URL(`neighbour${extname(import.meta.url)}`, import.meta.url));

/** `share` shortens the waits and reduces the records, for a smoke test. */
export async function measureTraffic(start: StartSite, use: Use, share: number): Promise<Traffic> {
  using turn = await takeTurn();
  await using stack = new AsyncDisposableStack();
  const scratch = stack.use(await makeScratch("links"));
  const network = stack.adopt(new Network(), (one) => one.close());
  const [there, here] = [network.host(), network.host()];
  const cable = network.cable(there, OFFICE_IP, here, "192.0.2.2");
  const cost = async (work: () => Promise<unknown>) => {
    const [before, startedAt] = [cable.bytes(), performance.now()];
    await work();
    return { bytes: cable.bytes() - before, seconds: (performance.now() - startedAt) / 1_000 };
  };
  const connections = there.countConnections(cable);
  /** One handshake costs as much as ten changes. A system that connects in every window is measured in the last. */
  const costWithoutHandshake = async (work: () => Promise<unknown>) => {
    for (let window = 1; ; window++) {
      const before = connections();
      const result = await cost(work);
      if (connections() === before || window === WINDOWS_MAX) return result;
    }
  };
  if (use === "webhook") for (const host of [there, here]) await beside(stack, host, use, String(WEBHOOK_PORT));
  const office = stack.use(await start({ folder: scratch.inside("office"), host: there, ip: OFFICE_IP }));
  const site = stack.use(await start({ folder: scratch.inside("site"), host: here }));
  const count = use === "writer" ? RECORDS * share : 15;
  const records = deliveries(count);
  await office.put(records);
  const first = await cost(async () => {
    await site.link(`${OFFICE_IP}:${office.port}`, use === "follower" ? use : "writer");
    if (!(await receives(site, count, 180_000))) throw new Error("The first sync did not finish.");
    turn[Symbol.dispose]();
    await pause(5_000);
  });
  if (use === "page") await beside(stack, there, use, `ws://${OFFICE_IP}:${office.port}`);
  const page = use === "page" ? await beside(stack, here, use, `ws://127.0.0.1:${site.port}`) : undefined;
  await pause(SETTLE_MS * share);
  const idle = await costWithoutHandshake(() => pause(IDLE_SECONDS * 1_000 * share));
  const idlePerSecond = idle.bytes / idle.seconds;
  const resting = {
    firstSync: first.bytes / JSON.stringify(Object.values(records)).length,
    idleMBPerDay: (idlePerSecond * 86_400) / 1e6,
  };
  if (use === "follower") return resting;
  const [changes, everyMs] = page === undefined ? [15, 3_000] : [100, 200];
  let round = 0;
  const changing = await costWithoutHandshake(async () => {
    // A repeated window must change the field again.
    const status = round++ % 2 === 0 ? "signed" : "billed";
    for (let index = 0; index < changes; index++, await pause(everyMs * share)) {
      if (page === undefined) await office.change(`delivery-${index}`, status);
      else page.kill("SIGUSR2");
    }
  });
  const bytesPerChange = (changing.bytes - idlePerSecond * changing.seconds) / changes;
  if (use !== "writer") return { ...resting, bytesPerChange };
  let closedBytes = 0;
  await site.reconnect(() => pause(2_000).then(() => void (closedBytes = cable.bytes())));
  await pause(60_000 * share);
  return { ...resting, bytesPerChange, reconnectKB: (cable.bytes() - closedBytes) / 1_000 };
}

async function beside(stack: AsyncDisposableStack, host: Host, ...words: string[]): Promise<ChildProcess> {
  const [program, ...rest] = host.command([process.execPath, NEIGHBOUR, ...words]);
  const child = stack.adopt(launch(program, rest, {}), (one) => kill(one, "SIGKILL"));
  child.stderr!.pipe(process.stderr);
  await within(once(child.stdout!, "data"), 60_000, `the ${words[0]} to start`);
  return child;
}
