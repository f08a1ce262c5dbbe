/** `yarrow key`: prints the public key of a peer or of a key file, and creates the key if needed. */
import type { Command } from "commander";
import { ensureKeyFile, formatKey, publicKeyOfFile, readPublicKey } from "@yarrow/core/command";
import { parsePath } from "../config/path.ts";
import { EXIT_CODES } from "../exit-code.ts";
import type { ExitCode } from "../exit-code.ts";
import { printJson, printLine } from "../stdout.ts";
import { note } from "../terminal/note.ts";
import { folderOptions, pathArgument } from "./options.ts";
import type { ControlOptions } from "./options.ts";
import { examples, addHelp } from "./help.ts";
import type { Block } from "./help.ts";

interface KeyOptions extends ControlOptions {
  readonly file?: string;
  readonly config?: string;
}

export function defineKey(command: Command, end: (code: ExitCode) => void): void {
  command
    .description(
      "Print the public key of a data folder's peer, creating the folder and the key if needed. A peer that is " +
        "started with --trust FILE links only with peers whose keys are listed in that file.",
    )
    .option(
      "--file <file>",
      "use this key file instead, and create it if needed: for serve --key, or an owner",
      pathArgument,
    )
    .action(async (options: KeyOptions) => end(await printKey(options)));
  folderOptions(command, "file");
  addHelp(command, ...lesson);
}

const lesson: readonly Block[] = [
  "The peer does not have to be running. If YARROW_KEY or the configuration file names a key, that key is used. With --json: {publicKey}.",
  examples(
    ["yarrow key --data ./a", "ed25519:…"],
    'echo "writer $(yarrow key --data ./a)  site A" >> trusted',
    'echo "follower $(yarrow key --data ./b)  site B" >> trusted',
    ["yarrow serve --data ./a --trust ./trusted", "admits these two peers, B as a follower"],
    ["yarrow key --file peer.key", "create a key that several peers can share"],
    ["yarrow serve --data ./a --key peer.key", "admits the peers that have the same key"],
  ),
];

async function printKey(options: KeyOptions): Promise<ExitCode> {
  const publicKey = await findKey(options);
  if (options.json) await printJson({ publicKey });
  else await printLine(publicKey);
  return EXIT_CODES.good;
}

async function findKey({ file, config, data }: KeyOptions): Promise<string> {
  if (file !== undefined) {
    const { publicKey, isNew } = ensureKeyFile(file);
    if (isNew) note(`created the private key ${file}; keep it secret`);
    return publicKey;
  }
  const shared = await configuredKeyFile(config);
  if (shared === undefined) return formatKey(readPublicKey(data));
  const parsed = parsePath(shared);
  return publicKeyOfFile("value" in parsed ? parsed.value : shared);
}

/** The `key` setting that `yarrow serve` would use. A peer that has one ignores the key in its data folder. */
async function configuredKeyFile(config: string | undefined): Promise<string | undefined> {
  const { YARROW_KEY: variable = "", YARROW_CONFIG: named = "" } = process.env;
  if (variable !== "") return variable;
  const file = config ?? named;
  if (file === "") return undefined;
  const { isSameKey, readConfigFile } = await import("../config/config-file.ts");
  const value = [...readConfigFile(file).values].find(([name]) => isSameKey(name, "key"))?.[1];
  return typeof value === "string" && value !== "" ? value : undefined;
}
