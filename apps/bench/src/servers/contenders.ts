/** Starts the servers under comparison: Yarrow, y-websocket-server and Hocuspocus. */
import { execFile } from "node:child_process";
import { existsSync } from "node:fs";
import { mkdir, readFile } from "node:fs/promises";
import { connect } from "node:net";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { PeerProcess, YARROW, freePort, kill, launch } from "./processes.ts";
import { waitUntil } from "../waiting.ts";
import type { WorkCounts } from "../measuring/work-counts.ts";

const COMPETITORS = fileURLToPath(new URL("../../competitors/", import.meta.url));
const Y_WEBSOCKET_SERVER = join(COMPETITORS, "node_modules/@y/websocket-server");

/** Additional environment variables for a server. */
export type Environment = Readonly<Record<string, string>>;

/** One server, or several nodes that replicate. */
export interface Server {
  /** Where clients write. */
  readonly url: string;
  /** All nodes, if clients are spread over them. */
  readonly urls?: readonly string[];
  /** Signs an access token, if the server requires one. */
  readonly tokenOf?: (user: string) => string;
  /** The processes whose CPU time counts. */
  readonly pids: readonly number[];
  readonly countWork?: () => Promise<WorkCounts>;
  /** Shuts down cleanly with SIGTERM. `close` uses SIGKILL. */
  stop(): Promise<void>;
  close(): Promise<void>;
}

export interface Contender {
  readonly name: string;
  /** Starts on a data folder, which may be left from an earlier start. */
  start(folder: string, environment?: Environment): Promise<Server>;
}

export const yarrow: Contender = {
  name: "Yarrow",
  start: async (data, env = {}) =>
    serverOf(
      await PeerProcess.start({ data, port: await freePort(), durability: "full", program: { path: YARROW, env } }),
    ),
};

export const yWebsocketServer: Contender = {
  name: "y-websocket-server",
  start: (folder, environment) =>
    startServer("@y/websocket-server", (port) => ({
      words: [process.execPath, join(Y_WEBSOCKET_SERVER, "src/server.js")],
      environment: { ...environment, PORT: String(port), HOST: "127.0.0.1", YPERSISTENCE: folder },
    })),
};

export const hocuspocus: Contender = {
  name: "Hocuspocus",
  start: (folder, environment = {}) => startHocuspocus(folder, environment),
};

export function serverOf(peer: PeerProcess): Server {
  return { url: peer.url, pids: [peer.pid], stop: () => peer.stop(), close: () => peer.kill() };
}

/** Resolves when each of the peers has a link to all others. */
export async function linkedServerOf(peers: readonly PeerProcess[]): Promise<Server> {
  for (const peer of peers) {
    const openLinks = async () => (await peer.status()).links.filter(({ state }) => state === "open").length;
    await waitUntil(async () => (await openLinks()) === peers.length - 1, { describe: () => "the peers to link" });
  }
  return clusterOf(peers.map(serverOf));
}

/** Clients are spread over the nodes. The servers `beside` them only count towards the cost. */
export function clusterOf(nodes: readonly Server[], ...beside: readonly Server[]): Server {
  const all = [...nodes, ...beside];
  return {
    url: nodes[0]!.url,
    urls: nodes.map(({ url }) => url),
    pids: all.flatMap(({ pids }) => pids),
    stop: async () => void (await Promise.all(all.map((server) => server.stop()))),
    close: async () => void (await Promise.all(all.map((server) => server.close()))),
  };
}

interface Launch {
  readonly words: readonly [command: string, ...words: string[]];
  readonly environment?: Environment;
}

/** Starts a server program on a free loopback port and waits until it accepts connections. */
export async function startServer(name: string, launchAt: (port: number) => Launch): Promise<Server> {
  const port = await freePort();
  const { words, environment = {} } = launchAt(port);
  const [command, ...rest] = words;
  const child = launch(command, rest, environment, COMPETITORS);
  let said = "";
  child.stderr?.setEncoding("utf8").on("data", (text: string) => (said += text));
  child.stdout?.resume();
  await waitUntil(() => child.exitCode !== null || canConnect(port), { describe: () => `${name} on port ${port}` });
  if (child.exitCode !== null) throw new Error(`${name} ended with ${child.exitCode}: ${said}`);
  return {
    url: `ws://127.0.0.1:${port}`,
    pids: [child.pid ?? 0],
    stop: () => kill(child, "SIGTERM"),
    close: () => kill(child, "SIGKILL"),
  };
}

export async function startHocuspocus(folder: string, environment: Record<string, string>): Promise<Server> {
  await mkdir(folder, { recursive: true });
  const server = await startServer("Hocuspocus", (port) => ({
    words: [process.execPath, join(COMPETITORS, "hocuspocus.mjs")],
    environment: { ...environment, PORT: String(port), DATABASE: join(folder, "documents.sqlite") },
  }));
  return { ...server, url: `hocuspocus+${server.url}` };
}

/** Resolves a path inside the competitors' folder. */
export function competitor(path: string): string {
  return join(COMPETITORS, path);
}

interface Manifest {
  readonly dependencies: Readonly<Record<string, string>>;
}

/** Installs the other servers if needed. They are outside the workspace to keep Yarrow's own install small. */
export async function installCompetitors(say: (words: string) => void): Promise<void> {
  const { dependencies } = JSON.parse(await readFile(join(COMPETITORS, "package.json"), "utf8")) as Manifest;
  const isThere = (name: string) => existsSync(join(COMPETITORS, "node_modules", name, "package.json"));
  if (Object.keys(dependencies).every(isThere)) return;
  say(`installing the competitors into ${COMPETITORS} (npm ci, once)`);
  try {
    // leveldown and better-sqlite3 ship prebuilt binaries. Their install scripts would compile from source.
    await promisify(execFile)("npm", ["ci", "--ignore-scripts", "--no-audit", "--no-fund"], { cwd: COMPETITORS });
  } catch (error) {
    const { stderr = "" } = error as { stderr?: string };
    throw new Error(
      `The competitors could not be installed. Run "npm ci --ignore-scripts" in ${COMPETITORS}.\n${stderr}`,
      { cause: error },
    );
  }
}

/** Versions from the competitors' lockfile, for the results. */
export async function competitorVersions(): Promise<string> {
  const lock = JSON.parse(await readFile(join(COMPETITORS, "package-lock.json"), "utf8")) as {
    packages: Record<string, { version?: string }>;
  };
  const names = ["@hocuspocus/server", "@y/websocket-server"];
  return names.map((name) => `${name} ${lock.packages[`node_modules/${name}`]?.version ?? "?"}`).join(" and ");
}

function canConnect(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect(port, "127.0.0.1");
    socket.once("error", () => resolve(false));
    socket.once("connect", () => {
      socket.destroy();
      resolve(true);
    });
  });
}
