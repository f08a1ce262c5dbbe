/** `yarrow token`: signs an access token (JWT) for a script or a test, or inspects an existing one. */
import { inspectToken, signToken } from "@yarrow/core/command";
import type { Access } from "@yarrow/core/command";
import { Option } from "commander";
import type { Command } from "commander";
import { EXIT_CODES } from "../exit-code.ts";
import type { ExitCode } from "../exit-code.ts";
import { usageError } from "../failure.ts";
import { printJson, printLine } from "../stdout.ts";
import { printable } from "../terminal/paint.ts";
import { readKeyFile } from "./auth.ts";
import { durationArgument, jsonOption, pathArgument } from "./options.ts";
import { examples, addHelp } from "./help.ts";
import type { Block } from "./help.ts";

interface TokenOptions {
  readonly write?: true;
  readonly manage?: true;
  readonly history?: boolean;
  readonly presence: boolean;
  readonly for: number;
  readonly user: string;
  readonly key: string;
  readonly inspect?: string;
  readonly json?: true;
}

const HOUR_MS = 3_600_000;

export function defineToken(command: Command, end: (code: ExitCode) => void): void {
  command
    .description("Print an access token (JWT) for the given documents. It is read-only by default.")
    .argument("[names...]", "document names, or prefixes followed by *")
    .option("--write", "also allow writing")
    .option("--manage", "also allow writing, deleting and reverting")
    .option("--history", "let a read-only token see deleted text: earlier states, versions and past updates")
    .option("--no-history", "hide deleted text from a token that may write")
    .option("--no-presence", "hide cursors and names (awareness) in both directions")
    .addOption(
      new Option("--for <duration>", "expire after this long").argParser(durationArgument).default(HOUR_MS, "1h"),
    )
    .option("--user <name>", "set the user, shown as the author in history", "script")
    .addOption(new Option("--key <file>", "sign with this private key").argParser(pathArgument).default("app.key"))
    .option("--inspect <token>", "print a token's claims and problems instead")
    .addOption(jsonOption())
    .action(async (names: readonly string[], options: TokenOptions) =>
      end(options.inspect === undefined ? await make(names, options) : await inspect(options.inspect, options)),
    );
  addHelp(command, ...lesson);
}

const lesson: readonly Block[] = [
  "Browsers pass it to their provider as `params: { token }`. Scripts send it as `Authorization: Bearer`. --inspect does not verify the signature, and exits with 1 if it finds a problem. With --json: {token}, or {header, claims, problems} for --inspect.",
  examples("yarrow token 'notes/*' --write --for 8h", 'yarrow token --inspect "$TOKEN"'),
];

async function make(
  names: readonly string[],
  { key, user, write, manage, history, presence, json, ...options }: TokenOptions,
): Promise<ExitCode> {
  if (names.length === 0)
    throw usageError("no documents given", "Pass names or prefixes, such as 'notes/*', or '*' for all documents.");
  const wrong = names.find((name) => /\*./.test(name));
  if (wrong !== undefined) throw usageError(`"${printable(wrong)}": * is allowed only at the end`);
  const access: Access = manage ? "manage" : write ? "write" : "read";
  const documents = Object.fromEntries(names.map((name) => [name, access]));
  const token = await signToken({
    privateKey: readKeyFile(key),
    user,
    documents,
    history,
    presence,
    forMs: options.for,
  });
  if (token === undefined)
    throw usageError(`${key} does not contain an application key`, "Create one with `yarrow auth new`.");
  if (json) await printJson({ token });
  else await printLine(token);
  return EXIT_CODES.good;
}

async function inspect(token: string, { json }: TokenOptions): Promise<ExitCode> {
  const report = await inspectToken(token.trim().replace(/^bearer +/i, ""));
  if (report === undefined) throw usageError("malformed token", "A token has three parts separated by dots.");
  const { claims, problems } = report;
  if (json) await printJson(report);
  else {
    const lines = Object.entries(claims).map(([claim, value]) => `${claim}  ${printable(JSON.stringify(value))}`);
    await printLine([...lines, ...problems.map((problem) => `! ${printable(problem)}`)].join("\n"));
  }
  return problems.length === 0 ? EXIT_CODES.good : EXIT_CODES.failed;
}
