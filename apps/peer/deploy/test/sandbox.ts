/** Runs programs from a root file system as a container runtime would, with bubblewrap and network namespaces. */
import { spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { onTestFinished } from "vitest";
import { run } from "../release/run.ts";

/** Creates a network namespace with only a loopback interface, for the current test. */
export async function createNamespace(): Promise<string> {
  const name = `yarrow-${randomUUID().slice(0, 8)}`;
  await run(["ip", "netns", "add", name]);
  onTestFinished(async () => void (await run(["ip", "netns", "delete", name])));
  await run(["ip", "-n", name, "link", "set", "lo", "up"]);
  return name;
}

/** Creates a bridge in the namespace `host`, and one namespace on it for each name. Nothing leads out of them. */
export async function createNetwork(names: readonly string[]) {
  const host = await createNamespace();
  const ip = (namespace: string, command: string) => run(["ip", "-n", namespace, ...command.split(" ")]);
  await ip(host, "link add name hub up type bridge");
  await ip(host, "address add 172.18.0.1/24 dev hub");
  const members: Record<string, { namespace: string; address: string }> = {};
  for (const [index, name] of names.entries()) {
    const [namespace, address] = [await createNamespace(), `172.18.0.${index + 2}`];
    await ip(host, `link add name port${index} up master hub type veth peer name eth0 netns ${namespace}`);
    await ip(namespace, `address add ${address}/24 dev eth0`);
    await ip(namespace, "link set eth0 up");
    members[name] = { namespace, address };
  }
  return { host, members };
}

export interface Sandbox {
  /** Mounted read-only. */
  readonly root: string;
  readonly namespace: string;
  readonly user: { readonly uid: number; readonly gid: number };
  readonly cwd: string;
  readonly env: Readonly<Record<string, string>>;
  /** Arguments of bwrap, such as `--bind SOURCE TARGET`. */
  readonly mounts: readonly string[];
}

/** Starts a command as process 1, without capabilities. It is killed at the end of the test. */
export function start({ root, namespace, user, cwd, env, mounts }: Sandbox, command: readonly string[]) {
  const variables = Object.entries(env).map(([name, value]) => `${name}=${value}`);
  const asUser = ["/usr/bin/setpriv", `--reuid=${user.uid}`, `--regid=${user.gid}`, "--clear-groups", "--no-new-privs"];
  const prefix = [...asUser, "--inh-caps=-all", "--bounding-set=-all", "/usr/bin/env", "-i", "-C", cwd, ...variables];
  const files = ["--ro-bind", root, "/", "--proc", "/proc", "--dev", "/dev", ...mounts];
  const bwrap = ["bwrap", ...files, "--unshare-pid", "--as-pid-1", "--cap-add", "ALL"];
  const child = spawn("nsenter", [`--net=/run/netns/${namespace}`, ...bwrap, ...prefix, ...command]);
  const output = { stdout: "", stderr: "" };
  child.stdout.on("data", (chunk) => (output.stdout += chunk));
  child.stderr.on("data", (chunk) => (output.stderr += chunk));
  const ended = once(child, "close").then(([code]) => ({ code, ...output }));
  const pid = (): string => readFileSync(`/proc/${child.pid}/task/${child.pid}/children`, "utf8").trim();
  const stop = (signal: NodeJS.Signals) => {
    if (child.exitCode === null && child.signalCode === null) process.kill(Number(pid() || child.pid), signal);
    return ended;
  };
  onTestFinished(async ({ task }) => {
    await stop("SIGKILL");
    if (task.result?.state === "fail") console.error(`${command.join(" ")}:\n${output.stderr}`);
  });
  return {
    ended,
    output,
    pid,
    stop,
    /** Resolves once the peer has printed its addresses. */
    listening: () =>
      Promise.race([
        output.stdout === "" ? once(child.stdout, "data") : undefined,
        ended.then(({ stderr }) => Promise.reject(new Error(`the peer exited: ${stderr}`))),
      ]),
    /** Like `docker exec`. */
    exec: (...args: string[]) =>
      run(["nsenter", `--target=${pid()}`, "--mount", "--net", "--pid", "--root", ...prefix, ...args]),
  };
}

/** Reads a document's text with a stock client, or appends a line to it. See client.ts. */
export function useClient(namespace: string, url: string, name: string, token = "", ...line: string[]) {
  const client = [process.execPath, join(import.meta.dirname, "client.ts"), url, name, token, ...line];
  return run(["nsenter", `--net=/run/netns/${namespace}`, ...client], { timeout: 120_000 });
}

export function httpGet(namespace: string, url: string, ...flags: string[]): Promise<string> {
  return run([
    "nsenter",
    `--net=/run/netns/${namespace}`,
    "curl",
    "--silent",
    "--fail-with-body",
    "--noproxy",
    "*",
    ...flags,
    url,
  ]);
}
