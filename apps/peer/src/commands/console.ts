/** `yarrow console`: opens a running peer's web console in the browser, and prints its URL. */
import { spawn } from "node:child_process";
import type { Command } from "commander";
import { withPeer } from "../control.ts";
import { EXIT_CODES } from "../exit-code.ts";
import type { ExitCode } from "../exit-code.ts";
import { usageError } from "../failure.ts";
import { printJson, printLine } from "../stdout.ts";
import { note } from "../terminal/note.ts";
import { peerOptions } from "./options.ts";
import type { ControlOptions } from "./options.ts";
import { userName } from "./revert.ts";
import { examples, addHelp } from "./help.ts";
import type { Block } from "./help.ts";

interface ConsoleOptions extends ControlOptions {
  readonly open: boolean;
  readonly write?: true;
}

/** A launcher that is still running after this time is assumed to be the browser itself. */
const LAUNCH_WAIT_MS = 2_000;

export function defineConsole(command: Command, end: (code: ExitCode) => void): void {
  command
    .description("Open a running peer's web console: health, links, documents, records, conflicts, history and SQL.")
    .option("--write", "allow changing and deleting records, restoring versions and resolving conflicts")
    .option("--no-open", "print the URL without opening a browser")
    .action(async (options: ConsoleOptions) => end(await openConsole(options)));
  peerOptions(command);
  addHelp(command, ...helpText);
}

const helpText: readonly Block[] = [
  "The peer must have an --admin address. If authentication is on, the URL contains a one-time code that is valid for five minutes and grants read access. It never contains the admin token.",
  "Without --write, the console is read-only. With it, the URL always contains a code, and changes are recorded under your user name on this machine. The console can never erase documents or operate the peer.",
  "The BROWSER environment variable selects the browser program. With --json, the command prints { url } and opens no browser.",
  examples("yarrow console --data ./a", "yarrow console --data ./a --write", "yarrow console --data ./a --no-open"),
];

async function openConsole(options: ConsoleOptions): Promise<ExitCode> {
  const url = await findUrl(options);
  if (options.space !== undefined) url.search = `space=${options.space}`;
  if (options.json) {
    await printJson({ url: url.href });
    return EXIT_CODES.good;
  }
  await printLine(url.href);
  if (url.hash !== "") note("This URL signs you in once, within five minutes.");
  if (options.open && !(await launchBrowser(url.href))) {
    const tunnel = `From another machine, first run: ssh -L ${url.host}:${url.host} HOST`;
    note("No browser could be opened. Open the URL yourself.", tunnel);
  }
  return EXIT_CODES.good;
}

/** With `--url`, the given address is kept, because it may be a tunnel whose port differs from the peer's. */
async function findUrl(options: ConsoleOptions): Promise<URL> {
  // The console belongs to the process, and also shows a space that is not running.
  return withPeer({ ...options, space: undefined }, async (peer) => {
    const create = async (): Promise<URL> => {
      const { url } = await (options.write
        ? peer.ask("POST /console-url/write", { query: { principal: userName() || undefined } })
        : peer.ask("POST /console-url"));
      return new URL(url);
    };
    if (options.url === undefined) return create();
    await peer.ask("GET /alive");
    const url = URL.parse(`${options.url.replace(/\/+$/, "")}/console/`);
    if (url === null || !url.protocol.startsWith("http"))
      throw usageError(
        `${options.url} is not an admin address`,
        "Give the peer's --admin address as http://HOST:PORT.",
      );
    if (options.adminToken !== undefined || options.write) url.hash = (await create()).hash;
    return url;
  });
}

/** Resolves to false if there is no browser, or if it fails to start. */
function launchBrowser(url: string): Promise<boolean> {
  const [program, ...words] = findLauncher();
  if (program === undefined) return Promise.resolve(false);
  // The browser must not inherit the admin token.
  const env = { ...process.env, YARROW_ADMIN_TOKEN: undefined };
  const child = spawn(program, [...words, url], { stdio: "ignore", detached: true, env });
  child.unref();
  return new Promise((resolve) => {
    const timer = setTimeout(() => resolve(true), LAUNCH_WAIT_MS);
    const finish = (isOpen: boolean): void => {
      clearTimeout(timer);
      resolve(isOpen);
    };
    child.once("error", () => finish(false)).once("exit", (code) => finish(code === 0));
  });
}

function findLauncher(): readonly string[] {
  const { BROWSER, DISPLAY, WAYLAND_DISPLAY, WSL_DISTRO_NAME, SSH_CONNECTION } = process.env;
  if (BROWSER) return [BROWSER];
  if (process.platform === "darwin") return SSH_CONNECTION ? [] : ["open"];
  if (process.platform === "win32") {
    // Unlike `start`, this involves no shell, which would interpret the URL.
    const program = String.raw`${process.env.SystemRoot ?? "C:\\Windows"}\System32\rundll32.exe`;
    return SSH_CONNECTION ? [] : [program, "url.dll,FileProtocolHandler"];
  }
  if (WSL_DISTRO_NAME) return ["wslview"];
  return DISPLAY || WAYLAND_DISPLAY ? ["xdg-open"] : [];
}
