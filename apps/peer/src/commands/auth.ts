/** `yarrow auth`: creates and shows the key pair with which an application signs access tokens. */
import { readFileSync } from "node:fs";
import {
  createApplicationKey,
  publicKeyOf,
  shellQuote,
  YarrowError,
  decodeLeniently,
  messageOf,
  writeSecretFile,
} from "@yarrow/core/command";
import { Option } from "commander";
import type { Command } from "commander";
import { EXIT_CODES } from "../exit-code.ts";
import type { ExitCode } from "../exit-code.ts";
import { usageError } from "../failure.ts";
import { printJson, printLine } from "../stdout.ts";
import { jsonOption, pathArgument } from "./options.ts";
import { examples, addHelp } from "./help.ts";
import type { Block } from "./help.ts";

interface AuthOptions {
  readonly out: string;
  readonly json?: true;
}

export function defineAuth(command: Command, end: (code: ExitCode) => void): void {
  command.description("Create or show the key pair with which your application signs access tokens.");
  command
    .command("new")
    .description("Write a new private key to a file for your application, and print the public key for your peers.")
    .addOption(
      new Option("--out <file>", "write the private key to this file").argParser(pathArgument).default("app.key"),
    )
    .addOption(jsonOption())
    .action(async (options: AuthOptions) => end(await makeKey(options)));
  command
    .command("show")
    .description("Print the public key that belongs to a private key file.")
    .argument("<file>", "the private key file", pathArgument)
    .addOption(jsonOption())
    .action(async (file: string, options: Pick<AuthOptions, "json">) => end(await showKey(file, options)));
  addHelp(command, ...lesson);
}

const lesson: readonly Block[] = [
  "Peers get only the public key, which cannot sign tokens. To rotate keys, pass --auth twice, with the old and the new key. With --json: {publicKey, file}.",
  examples(
    ["yarrow auth new", "write app.key and print es256:…"],
    'yarrow serve --auth "$(yarrow auth show app.key)"',
    ["yarrow token 'notes/*' --write --key app.key", "sign a token by hand"],
  ),
];

async function makeKey({ out, json }: AuthOptions): Promise<ExitCode> {
  const { privateKey, publicKey } = createApplicationKey();
  try {
    writeSecretFile(out, privateKey);
  } catch (error) {
    const exists = (error as NodeJS.ErrnoException).code === "EEXIST";
    throw new YarrowError(
      "YARROW_USAGE",
      `cannot write ${out}: ${exists ? "the file already exists" : String(error)}`,
      {
        cause: error,
        hint: exists
          ? `\`yarrow auth show ${shellQuote(out)}\` prints its public key. Use --out to choose another file.`
          : undefined,
      },
    );
  }
  if (json) await printJson({ publicKey, file: out });
  else await printLine(publicKey);
  return EXIT_CODES.good;
}

async function showKey(file: string, { json }: Pick<AuthOptions, "json">): Promise<ExitCode> {
  const publicKey = publicKeyOf(readKeyFile(file));
  if (publicKey === undefined)
    throw usageError(`${file} does not contain an application key`, "Create one with `yarrow auth new`.");
  if (json) await printJson({ publicKey, file });
  else await printLine(publicKey);
  return EXIT_CODES.good;
}

export function readKeyFile(file: string): string {
  try {
    return decodeLeniently(readFileSync(file));
  } catch (error) {
    throw usageError(`cannot read ${file}: ${messageOf(error)}`);
  }
}
