/** Starts daemons that host spaces, and reads what they use. */
import { readdirSync, writeFileSync } from "node:fs";
import type { PeerSet } from "../../servers/peer-set.ts";
import type { PeerOptions, PeerProcess, Status } from "../../servers/processes.ts";
import { waitUntil } from "../../waiting.ts";

const READY_TIMEOUT_MS = 90_000;

interface SpaceSummary {
  readonly name: string;
  readonly state: string;
  readonly equalLinks: number;
}

export function spaceNames(count: number): string[] {
  return Array.from({ length: count }, (_, index) => `shop-${index}`);
}

/** Writes a configuration file that lists the spaces, and returns its path. */
export function writeSpacesConfig(path: string, spaces: readonly string[]): string {
  writeFileSync(path, `spaces:\n${spaces.map((name) => `  ${name}:\n`).join("")}`);
  return path;
}

/** Resolves when every space is ready. */
export async function startHost(
  set: PeerSet,
  folder: string,
  spaces: readonly string[],
  options: Partial<PeerOptions> = {},
): Promise<PeerProcess> {
  const config = writeSpacesConfig(set.scratch.inside(`${folder}.yaml`), spaces);
  const host = await set.add(folder, { ...options, words: ["--config", config, ...(options.words ?? [])] });
  await untilEverySpace(host, "ready", ({ state }) => state === "ready");
  return host;
}

/** Starts daemons that host the same spaces, and resolves when each is linked to all the others. */
export async function startGroup(
  set: PeerSet,
  size: number,
  spaces: readonly string[],
  options: Partial<PeerOptions> = {},
): Promise<PeerProcess[]> {
  const hosts: PeerProcess[] = [];
  while (hosts.length < size) {
    const peers = hosts.map(({ url }) => url);
    hosts.push(await startHost(set, `host-${hosts.length}`, spaces, { ...options, peers }));
  }
  for (const host of hosts) await untilEverySpace(host, "linked", ({ equalLinks }) => equalLinks === size - 1);
  return hosts;
}

export async function untilEqual(hosts: readonly PeerProcess[], spaces: readonly string[]): Promise<void> {
  for (const space of spaces) {
    const isEqual = async (): Promise<boolean> => {
      const statuses = await Promise.all(hosts.map((host) => statusOf(host, space)));
      return new Set(statuses.map(({ root }) => root)).size === 1;
    };
    await waitUntil(isEqual, { timeoutMs: READY_TIMEOUT_MS, describe: () => `equal roots of ${space}` });
  }
}

async function statusOf(host: PeerProcess, space: string): Promise<Status> {
  return JSON.parse(await host.admin(`/status?space=${space}`)) as Status;
}

async function spacesOf(host: PeerProcess): Promise<readonly SpaceSummary[]> {
  return ((await host.status()) as Status & { readonly spaces: readonly SpaceSummary[] }).spaces;
}

export async function untilEverySpace(
  host: PeerProcess,
  what: string,
  holds: (space: SpaceSummary) => boolean,
): Promise<void> {
  const describe = (): string => `every space to be ${what}`;
  await waitUntil(async () => (await spacesOf(host)).every(holds), { timeoutMs: READY_TIMEOUT_MS, describe });
}

export async function untilArchived(host: PeerProcess, spaces: readonly string[]): Promise<void> {
  for (const space of spaces) {
    const isArchived = async (): Promise<boolean> => {
      const { archive } = await statusOf(host, space);
      return archive?.isComplete === true && archive.waitingRows === 0;
    };
    await waitUntil(isArchived, { describe: () => `the archive of ${space}` });
  }
}

/** The threads or open file descriptors of a process. Linux only. */
export function countOf(what: "task" | "fd", { pid }: PeerProcess): number {
  return readdirSync(`/proc/${pid}/${what}`).length;
}
