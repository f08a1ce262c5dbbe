/** Runs two `yarrow serve` processes for development. In production, run each peer as a service on its own machine. */
import { execFileSync, spawn } from "node:child_process";
import { createPrivateKey } from "node:crypto";
import type { KeyObject } from "node:crypto";
import { existsSync, mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";

/** How long a peer that has died stays down. It is long enough to watch the failover. */
const RESTART_MS = 10_000;

/** Returns the key pair for access tokens, and creates it on the first run. */
export function loadKey(data: string): { privateKey: KeyObject; publicKey: string } {
  const file = join(data, "app.key");
  mkdirSync(data, { recursive: true });
  const command = existsSync(file) ? ["auth", "show", file] : ["auth", "new", "--out", file];
  const publicKey = execFileSync("yarrow", command, { encoding: "utf8" }).trim();
  return { privateKey: createPrivateKey(readFileSync(file)), publicKey };
}

/** Resolves to the peers' URLs when both are listening. */
export async function startPeers(data: string, publicKey: string, ports: [number, number]): Promise<string[]> {
  // `yarrow console` needs an admin address, and asks the peer for its port.
  const shared = ["--auth", publicKey, "--authors", "--admin", "127.0.0.1:0", "--log-level", "error"];
  const a = await startPeer("A", ports[0], ["--data", join(data, "a"), ...shared]);
  const b = await startPeer("B", ports[1], ["--data", join(data, "b"), "--peer", a, ...shared]);
  return [a, b];
}

async function startPeer(name: string, port: number, flags: string[]): Promise<string> {
  const child = spawn("yarrow", ["serve", "--listen", `127.0.0.1:${port}`, ...flags], {
    stdio: ["ignore", "pipe", "inherit"],
  });
  const stop = (): void => void child.kill();
  process.once("exit", stop);
  // The peer prints its addresses as one line of JSON when it is listening.
  for await (const line of createInterface(child.stdout)) {
    const { url } = JSON.parse(line) as { url: string };
    console.log(`Peer ${name} is listening on ${url} (PID ${child.pid})`);
    child.once("exit", () => {
      process.off("exit", stop);
      console.log(`Peer ${name} has stopped. It restarts in ${RESTART_MS / 1000} s.`);
      setTimeout(() => startPeer(name, Number(new URL(url).port), flags).catch(console.error), RESTART_MS);
    });
    return url;
  }
  throw new Error(`Peer ${name} did not start. Its error message is above.`);
}
