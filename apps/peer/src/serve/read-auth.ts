/** Turns the `--auth` setting into an `authorize` function. Each value is a public key or the path of an issuer file. */
import { authorizeByToken, YarrowError } from "@yarrow/core";
import type { Authorize, IssuerOptions } from "@yarrow/core";
import { recordKeysInUse, SIGN_IN_WITHDRAWN, spaceFolder, spaceMembersFolder } from "@yarrow/core/command";
import { z } from "zod";
import { readConfigFile } from "../config/config-file.ts";
import type { ServeConfig } from "../config/config-schema.ts";
import { parsePath } from "../config/path.ts";

const KEY = /^es256:/i;
const NOT_AN_ISSUER_FILE = "must contain a list `issuers:` and nothing else";

const texts = z.union([z.string(), z.array(z.string())], "must be a string or a list of strings");
const scalar = z.union([z.string(), z.boolean(), z.int()]);
const conditions = z.record(
  z.string(),
  z.union([scalar, z.array(scalar)], "must be a value or a list of values; put large numbers in quotes"),
);
const documents = z.record(z.string(), z.enum(["read", "write", "manage"]));
const history = z.literal(true, "can only be true").optional();

const issuer = z.strictObject({
  issuer: z.string().optional(),
  audience: texts.optional(),
  client: texts.optional(),
  keys: z.array(z.string()).optional(),
  jwks: z.string().optional(),
  secret: z.string().optional(),
  algorithms: z.array(z.string()).optional(),
  require: conditions.optional(),
  documents: documents.optional(),
  history,
  rules: z.array(z.strictObject({ when: conditions, documents, history })).optional(),
  paths: z.array(z.string()).optional(),
  user: z.string().optional(),
});

/**
 * `given` holds the values of `--auth`, or else the keys from the peer's invitation. Issuer files are reloaded when they
 * change. Errors: YARROW_CONFIG_INVALID.
 */
export function createAuthorize(given: readonly string[], config: ServeConfig): Authorize {
  if (config.auth === undefined && given.includes(SIGN_IN_WITHDRAWN)) {
    const hint = "Start this peer with --auth and the current key.";
    throw invalid("the key from this peer's invitation was replaced by an earlier --auth", hint);
  }
  const files = given.filter((text) => !KEY.test(text)).map(parsePath);
  // The peer calls this once it has locked the data folder, and again whenever a file changes.
  const read = (): IssuerOptions[] => {
    const issuers = readAuth(given);
    const plain = issuers.filter(({ keys: _keys, ...others }) => Object.keys(others).length === 0);
    const inUse = plain.flatMap(({ keys = [] }) => keys);
    const ofSpace = (name: string): string[] => [spaceFolder(config.data, name), spaceMembersFolder(config.data, name)];
    const folders = [config.data, ...Object.keys(config.spaces ?? {}).flatMap(ofSpace)];
    if (config.auth !== undefined) for (const folder of folders) recordKeysInUse(folder, inUse);
    return issuers;
  };
  return authorizeByToken({
    issuers: readAuth(given),
    reload: { files: files.flatMap((file) => ("value" in file ? file.value : [])), read },
    graceMs: config["auth-grace"] ?? 0,
    folder: config.data,
  });
}

/** Errors: YARROW_CONFIG_INVALID, with the position in the file. */
export function readAuth(given: readonly string[]): IssuerOptions[] {
  const keys = given.filter((text) => KEY.test(text)).map((text) => text.replace(KEY, "es256:"));
  const listed = given.filter((text) => !KEY.test(text)).flatMap(readIssuers);
  return keys.length === 0 ? listed : [{ keys }, ...listed];
}

function readIssuers(file: string): IssuerOptions[] {
  if (/^eyJ[\w-]+\./.test(file))
    throw invalid("this is a token; --auth takes the public key that verifies tokens (es256:…)");
  const { path, values, places, problems } = readConfigFile(file, describeWrongFile);
  const [problem] = problems;
  if (problem !== undefined) throw invalid(problem);
  const [[key, value] = [], ...others] = values;
  if (key !== "issuers" || others.length > 0 || !Array.isArray(value)) throw invalid(`${path}: ${NOT_AN_ISSUER_FILE}`);
  return value.map((one: unknown, index) => {
    const read = issuer.safeParse(one);
    if (read.success) return read.data;
    const [issue] = read.error.issues;
    const where = [`issuer ${index + 1}`, ...(issue?.path ?? [])].join(", ");
    throw invalid(`${places.get("issuers")}: ${where}: ${issue?.message}`);
  });
}

/** Recognizes files that are passed by mistake. It never quotes them, because they may hold a secret. */
function describeWrongFile(text: string): string {
  if (text.includes("PRIVATE KEY"))
    return "this is the application's private key; pass the public key that `yarrow auth show FILE` prints";
  if (/es256:/i.test(text)) return "pass a key directly, not in a file: --auth es256:…";
  return NOT_AN_ISSUER_FILE;
}

function invalid(message: string, hint?: string): YarrowError {
  return new YarrowError("YARROW_CONFIG_INVALID", `auth: ${message}`, { hint });
}
