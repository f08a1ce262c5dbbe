import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, globSync, openSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { fileURLToPath } from "node:url";
import { stripVTControlCharacters } from "node:util";
import { afterAll, afterEach, describe, expect, onTestFinished, test, vi } from "vitest";
import { COMMAND_GROUPS } from "../../src/commands/all.ts";
import { COMMAND, run, Workbench } from "../helpers/command.ts";
import { say } from "../helpers/say.ts";

const COMMANDS = Object.values(COMMAND_GROUPS).flatMap((group) => Object.keys(group));

const bench = new Workbench();
afterAll(() => bench.clean());
afterEach(() => {
  vi.restoreAllMocks();
  vi.unstubAllEnvs();
});

describe("help and version", () => {
  test("[CLI1] --version prints the version alone", async () => {
    expect(await run(["--version"])).toEqual({ code: 0, stdout: "0.17.0\n", stderr: "" });
  });

  test("[CLI1] --help lists every command, shows where to start and what the exit codes mean", async () => {
    const { code, stdout, stderr } = await run(["--help"]);
    expect({ code, stderr }).toEqual({ code: 0, stderr: "" });
    for (const word of [...COMMANDS, "WebsocketProvider", "Exit codes"]) expect(stdout).toContain(word);
  });

  test.each(COMMANDS)("[CLI1] %s --help includes an example", async (command) => {
    const { code, stdout } = await say([command, "--help"]);
    expect(code).toBe(0);
    expect(stdout).toMatch(new RegExp(`Examples?:\\n[^]* yarrow ${command}\\b`));
  });

  test.each([[80], [100], [120]])("[CLI1] help is laid out once, for a terminal of %i columns", async (columns) => {
    const before = { isTTY: process.stdout.isTTY, columns: process.stdout.columns };
    Object.assign(process.stdout, { isTTY: true, columns });
    onTestFinished(() => void Object.assign(process.stdout, before));
    for (const command of ["", ...COMMANDS]) {
      const { stdout } = await say([command, "--help"].filter((word) => word !== ""));
      const lines = stdout.split("\n").map(stripVTControlCharacters);
      expect(
        lines.filter((line) => line.length > columns),
        command,
      ).toEqual([]);
      // A line that was broken by hand and again for the terminal leaves a word alone in the middle of its paragraph.
      const prose = lines.slice(2, lines.indexOf("", 2));
      for (const [index, line] of prose.slice(0, -1).entries()) {
        const next = prose[index + 1]?.split(" ")[0] ?? "";
        expect(line.length + 1 + next.length, `${command}: ${line}`).toBeGreaterThan(Math.min(columns, 100));
      }
    }
  });

  test.each([
    [["help"], "Usage: yarrow COMMAND [options]"],
    [["help", "serve"], "Usage: yarrow serve"],
    [["help", "link"], "Usage: yarrow link"],
    [["link", "help"], "Usage: yarrow link"],
    [["link", "help", "pause"], "Usage: yarrow link pause"],
  ])("[CLI1] %s also prints help, and succeeds", async (words, start) => {
    const { code, stdout, stderr } = await run(words);
    expect({ code, stderr }).toEqual({ code: 0, stderr: "" });
    expect(stdout).toContain(start);
  });

  test.each([[["help", "nope"]], [["link", "help", "nope"]]])("[CLI1] %s reports the mistake", async (words) => {
    const { code, stderr } = await run(words);
    expect(code).toBe(2);
    expect(stderr).toContain("unknown command 'nope'");
  });

  test("[CLI1] serve --help names every setting", async () => {
    const { stdout } = await say(["serve", "--help"]);
    for (const flag of [
      "data",
      "listen",
      "peer",
      "no-discovery",
      "cluster",
      "advertise",
      "history",
      "durability",
      "copies",
      "when-missing",
      "copies-timeout",
      "max-sessions",
      "admin",
      "insecure",
      "config",
    ]) {
      expect(stdout).toContain(`--${flag}`);
    }
  });
});

test.each([["--help"], ["status"]])(
  "%s loads neither the engine nor the store, nor what other commands need",
  async (command) => {
    const hook =
      'import{registerHooks}from"node:module";registerHooks({load(u,c,n){process.stderr.write(u+"\\n");return n(u,c)}})';
    const { stderr } = await run([command], {
      NODE_OPTIONS: `--import=data:text/javascript,${encodeURIComponent(hook)}`,
    });
    const loaded = stderr.split("\n").filter((line) => line.startsWith("file:"));
    // Of each, a piece of its code: in the bundle a file has the name of one of its modules.
    const pieces = {
      commander: "commander.helpDisplayed",
      replica: "Replica = class",
      store: 'from "better-sqlite3"',
      yjs: "Yjs was already imported",
      zod: "ZodString",
      "chrono-node": "ENMonthNameParser",
      pino: "pino",
    };
    const sources = loaded.map((url) => readFileSync(fileURLToPath(url), "utf8")).join("");
    const dist = fileURLToPath(new URL("../../dist/", import.meta.url));
    const all = globSync(`${dist}*.js`)
      .map((path) => readFileSync(path, "utf8"))
      .join("");
    const found = (text: string): string[] =>
      Object.entries(pieces)
        .filter(([, piece]) => text.includes(piece))
        .map(([name]) => name);
    expect(found(all)).toEqual(Object.keys(pieces));
    expect(found(sources)).toEqual(["commander"]);
    expect(loaded.filter((url) => url.includes("/yaml/"))).toEqual([]);
  },
);

describe("wrong usage", () => {
  test("[CLI2] the process ends with the code, and all that is said is on stderr", async () => {
    const { code, stdout, stderr } = await run(["status", "--jsn"]);
    expect({ code, stdout }).toEqual({ code: 2, stdout: "" });
    expect(stderr).toBe("yarrow: YARROW_USAGE unknown option '--jsn'\n  hint: Did you mean --json?\n");
  });

  test.each<[string, string[], string]>([
    ["no command", [], "YARROW_USAGE missing command"],
    ["an unknown command", ["stauts"], "YARROW_USAGE unknown command 'stauts'\n  hint: Did you mean status?"],
    ["an unknown option", ["status", "--jsn"], "YARROW_USAGE unknown option '--jsn'\n  hint: Did you mean --json?"],
    ["a token as --after of show", ["show", "a", "--after", "TOKEN"], "hint: Did you mean --wait-for?"],
    ["a token as --after of query", ["query", "SELECT 1", "--after=TOKEN"], "hint: Did you mean --wait-for?"],
    ["a missing argument", ["show"], "YARROW_USAGE missing required argument 'name'"],
    ["too many arguments", ["status", "x"], "YARROW_USAGE too many arguments for 'status'"],
    ["a missing value", ["serve", "--listen"], "YARROW_USAGE option '--listen <host:port>' argument missing"],
    ["a bad duration", ["verify", "--timeout", "soon"], '"soon" is not a duration'],
    ["a bad number", ["demo", "--peers", "99"], '"99" is not a whole number from 1 to 12'],
    ["a bad choice", ["show", "x", "--format", "xml"], "Allowed choices are json, text, update"],
    ["--as without --root", ["show", "x", "--as", "map"], "YARROW_USAGE --as needs --root NAME"],
    ["two formats", ["show", "x", "--json", "--format", "text"], "--json cannot be combined with --format text"],
    [
      "link alone",
      ["link"],
      "link needs a subcommand: list, pause, resume, limit, forget, skip-sync\n  hint: See `yarrow link --help`",
    ],
    ["quarantine of a folder", ["quarantine", "--data", "a"], "quarantine needs a subcommand: list, release\n"],
    [
      "options before a part of it",
      ["link", "--data", "a", "list"],
      "options must come after link list\n  hint: Start with: yarrow link list",
    ],
    [
      "an unknown part of it",
      ["quarantine", "lst", "--data", "a"],
      "unknown command 'lst'\n  hint: Did you mean list?",
    ],
    ["an unknown option of a part", ["link", "list", "--jsn"], "unknown option '--jsn'\n  hint: Did you mean --json?"],
    ["a bad setting", ["serve", "--listen", "nowhere"], 'YARROW_CONFIG_INVALID --listen: "nowhere" is not HOST:PORT'],
    ["a switch with a word for neither", ["serve", "--discovery=perhaps"], "--discovery: must be true or false"],
    [
      "a missing file",
      ["serve", "--config", "/nowhere.yaml"],
      "YARROW_CONFIG_INVALID configuration file /nowhere.yaml does not exist",
    ],
  ])("[CLI2] %s ends with 2 and says what is wrong", async (_title, words, message) => {
    const { code, stdout, stderr } = await say(words);
    expect({ code, stdout }).toEqual({ code: 2, stdout: "" });
    expect(stderr).toContain(message);
    expect(stderr).toMatch(/^yarrow: YARROW_/);
    expect(stderr).not.toMatch(/\n\s+at /);
  });

  test.each<[string, string]>([
    ["start", "serve"],
    ["ls", "documents"],
    ["cat notes/today", "show"],
    ["rm notes/today", "delete"],
    ["verfy", "verify"],
    ["version", "--version"],
    ["serve --port 4322", "--listen 127.0.0.1:4322"],
    ["serve --port=4322", "--listen 127.0.0.1:4322"],
    ["serve --dir ./a", "--data"],
    ["serve --seed ws://b:1", "--peer"],
    ["serve --verbose", "--log-level"],
    ["serve -data ./a", "--data"],
    ["serve 4322", "--listen 127.0.0.1:4322"],
    ["serve ws://b:1", "--peer ws://b:1"],
    ["status .", "--data ."],
    ["documents notes/", "--prefix notes/"],
    ["query x --format csv", "--csv"],
    ["revert n --at -2h", "--to"],
    ["--port 4322", "yarrow serve --listen"],
    ["status -o json", "--json"],
    ["show n --time -2h", "--at"],
    ["link ls", "list"],
    ["link disconnect", "pause"],
  ])("[CLI2] %s: did you mean %s?", async (line, meant) => {
    const { code, stdout, stderr } = await say(line.split(" "));
    expect({ code, stdout }).toEqual({ code: 2, stdout: "" });
    expect(stderr).toContain(`hint: Did you mean ${meant}?`);
  });

  test.each<[string, string]>([
    ["export --output x.jsonl", "Pass it as an argument, without an option: yarrow export <place>"],
    ["backup --file x.backup", "Pass it as an argument, without an option: yarrow backup <file>"],
    [
      "append notes/today buy oranges",
      "Put quotes around an argument that contains spaces: yarrow append <name> <line>",
    ],
    ["status —json", "Write two plain hyphens: --json"],
    ["--data ./a status", "Start with: yarrow status"],
    ["serve --data --insecure", "Found --insecure where its value should be"],
    ["append n -5°", "Put -- before an argument that starts with a hyphen: yarrow append -- <name> <line>"],
    ["link add ws://b:1", "yarrow serve --peer URL"],
    ["show", "See `yarrow show --help`"],
    ["stop", "Ctrl-C, SIGTERM or its service manager"],
  ])("[CLI2] %s reports: %s", async (line, hint) => {
    const { code, stderr } = await say(line.split(" "));
    expect(code).toBe(2);
    expect(stderr).toContain(hint);
  });

  test("[CLI5] flags, variables and file are validated together, and errors give the file's line", async () => {
    const file = join(bench.folder, "yarrow.yaml");
    writeFileSync(file, "histroy: 1d\n");
    const { code, stderr } = await run(["serve", "--listen", "x", "--config", file], { YARROW_DURABILITY: "none" });
    expect(code).toBe(2);
    expect(stderr).toContain("3 problems in the configuration:");
    expect(stderr).toContain('--listen: "x" is not HOST:PORT');
    expect(stderr).toContain("YARROW_DURABILITY: must be one of full, normal");
    expect(stderr).toContain(`${file}:1: unknown key "histroy"; did you mean "history"?`);
  });

  test("[CLI3] YARROW_DEBUG=1 adds the stack", async () => {
    const { code, stderr } = await run(["stauts"], { YARROW_DEBUG: "1" });
    expect(code).toBe(2);
    expect(stderr).toMatch(/\n\s+at /);
  });

  test("[CLI3] colours come only where they are wanted", async () => {
    expect((await run(["stauts"])).stderr).not.toContain("\u001b[");
    expect((await run(["stauts"], { FORCE_COLOR: "1" })).stderr).toContain("\u001b[");
  });
});

describe("no peer", () => {
  test("[CLI7] the process ends with 4", async () => {
    expect((await run(["status", "--data", join(bench.folder, "nobody")])).code).toBe(4);
  });

  test.each([
    [["status"]],
    [["status", "--watch"]],
    [["documents", "--json"]],
    [["show", "x"]],
    [["delete", "x"]],
    [["verify"]],
    [["compact", "--json"]],
    [["link", "list"]],
    [["link", "pause"]],
  ])("[CLI7] %j says so, how to start one, and ends with 4", async (words) => {
    const data = join(bench.folder, "nobody");
    const { code, stdout, stderr } = await say([...words, "--data", data]);
    expect({ code, stdout }).toEqual({ code: 4, stdout: "" });
    expect(stderr).toBe(
      `yarrow: YARROW_PEER_NOT_RUNNING no peer runs on ${data}: there is no such folder\n  hint: Start one with: yarrow serve --data ${data}\n`,
    );
  });

  test("[CLI7] YARROW_DATA says which peer is meant, and --data wins over it", async () => {
    expect((await run(["status"], { YARROW_DATA: "/one" })).stderr).toContain("no peer runs on /one");
    expect((await run(["status", "--data", "/two"], { YARROW_DATA: "/one" })).stderr).toContain("no peer runs on /two");
  });
});

test("an outdated Node.js is reported before anything is imported", async () => {
  const pretend = `Object.defineProperty(process.versions, "node", { value: "24.21.0" }); import(${JSON.stringify(COMMAND)});`;
  const { code, stderr } = await new Promise<{ code: number; stderr: string }>((resolve) => {
    execFile(process.execPath, ["--input-type=commonjs", "-e", pretend], (error, _stdout, stderr) => {
      resolve({ code: Number(error?.code ?? process.exitCode ?? 0), stderr });
    });
  });
  expect(stderr).toContain("yarrow: YARROW_NODE_UNSUPPORTED needs Node 26 or newer, and this is Node 24.21.0");
  expect(code).toBe(1);
});

test("[CLI3] a write error on stdout fails with a readable message", async () => {
  const full = openSync("/dev/full", "w");
  const child = spawn(process.execPath, [COMMAND, "--help"], { stdio: ["ignore", full, "pipe"] });
  closeSync(full);
  const [said, [code]] = await Promise.all([text(child.stderr!), once(child, "exit") as Promise<[number]>]);
  expect([code, said]).toEqual([
    1,
    expect.stringMatching(/^yarrow: YARROW_DISK_SPACE_LOW stdout could not be written: ENOSPC[^\n]*\n$/),
  ]);
});
