/**
 * Reads the AWS profile from the shared `config` and `credentials` files. It tolerates the encodings and quoting of
 * hand-edited files. https://docs.aws.amazon.com/sdkref/latest/guide/file-format.html
 */
import { readFile } from "node:fs/promises";
import os from "node:os";
import path from "node:path";
import { YarrowError } from "@yarrow/protocol";
import { decodeCommentedText } from "../../base/text/lenient-decoding.ts";

export type Environment = Readonly<Record<string, string | undefined>>;

export interface Profile {
  readonly name: string;
  /** True if an environment variable selected the profile, false if it is the implicit `default`. */
  readonly isChosen: boolean;
  /** Settings by name. Nested settings have dotted names, such as `s3.addressing_style`. */
  readonly settings: ReadonlyMap<string, string>;
  readonly files: { readonly config: string; readonly credentials: string };
}

/** The setting whose value is a shell command. */
export const COMMAND = "credential_process";

type Sections = Map<string, Map<string, string>>;

/** Errors: YARROW_CONFIG_INVALID if the selected profile does not exist or a file cannot be read. */
export async function readProfile(environment: Environment): Promise<Profile> {
  const folder = path.join(clean(environment["HOME"]) ?? os.homedir(), ".aws");
  const config = clean(environment["AWS_CONFIG_FILE"]) ?? path.join(folder, "config");
  const credentials = clean(environment["AWS_SHARED_CREDENTIALS_FILE"]) ?? path.join(folder, "credentials");
  const sections: Sections = new Map();
  // The credentials file overrides the config file.
  for (const file of [config, credentials]) readSections(await readText(file), sections);
  const chosen = clean(environment["AWS_PROFILE"]) ?? clean(environment["AWS_DEFAULT_PROFILE"]);
  const name = chosen ?? "default";
  const found = sections.get(name);
  if (found === undefined && chosen !== undefined) {
    throw new YarrowError(
      "YARROW_CONFIG_INVALID",
      `the profile ${name} is neither in ${config} nor in ${credentials}`,
      {
        hint: "Correct AWS_PROFILE, or add the profile.",
      },
    );
  }
  const services = sections.get(`services ${found?.get("services") ?? ""}`);
  const settings = new Map([...(services ?? []), ...(found ?? [])]);
  return { name, isChosen: chosen !== undefined, settings, files: { config, credentials } };
}

async function readText(file: string): Promise<string> {
  try {
    return decodeCommentedText(await readFile(file), { name: "it" });
  } catch (error) {
    if (["ENOENT", "ENOTDIR"].includes((error as NodeJS.ErrnoException).code ?? "")) return "";
    throw new YarrowError("YARROW_CONFIG_INVALID", `${file} cannot be read: ${(error as Error).message}`, {
      cause: error,
      hint: "Give the peer's user permission to read it.",
    });
  }
}

/** Parses either file. `[profile x]` and `[x]` name the same section. */
function readSections(text: string, sections: Sections): void {
  let section = new Map<string, string>();
  let above = "";
  for (const line of text.split("\n")) {
    const title = /^\s*\[([^\]]*)\]/.exec(line)?.[1];
    const [, indent = "", name = "", value = ""] = /^(\s*)([^\s=#;][^=]*?)\s*=(.*)$/.exec(line) ?? [];
    const key = name.toLowerCase();
    if (title !== undefined) {
      section = sectionOf(title, sections);
      above = "";
    } else if (key !== "") {
      // Quotes are significant in a command, so keep them.
      const given = key === COMMAND ? value.trim() : clean(value.replace(/(?:^|\s)[#;].*$/, ""));
      const isBelow = indent !== "" && above !== "";
      if (!isBelow) above = given === undefined ? `${key}.` : "";
      if (given !== undefined) section.set(`${isBelow ? above : ""}${key}`, given);
    }
  }
}

function sectionOf(title: string, sections: Sections): Map<string, string> {
  const words = title
    .trim()
    .split(/\s+/)
    .map((word) => clean(word) ?? "");
  const name = (words[0]?.toLowerCase() === "profile" && words.length > 1 ? words.slice(1) : words).join(" ");
  return sections.getOrInsertComputed(name, () => new Map());
}

/**
 * Strips surrounding spaces and quotes, which many tools keep when they load a file of variables. Returns undefined for
 * an empty value.
 */
export function clean(value: string | undefined): string | undefined {
  const bare = value
    ?.trim()
    .replaceAll(/^["'“”‘’]+|["'“”‘’]+$/g, "")
    .trim();
  return bare === "" ? undefined : bare;
}
