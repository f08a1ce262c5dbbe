/**
 * Parses the `spaces` setting. The configuration file has a map from names to their settings. A flag or variable has
 * the same map in YAML's one-line form (or JSON), or just a list of names.
 */
import { nearestName, spaceNameProblem, SPACES_MAX } from "@yarrow/core/command";
import { z } from "zod";
import { isSameKey, parseSpacesText } from "./config-file.ts";
import { splitList, unwrapped } from "./plain-text.ts";

type Entry = readonly [name: string, settings: unknown];
type Report = (problem: string) => void;

/** A list of spaces. Each is hosted elsewhere (`away`), or here with the settings that `Keys` describes. */
type Spaces<Keys extends z.ZodRawShape> = Record<string, "away" | Partial<z.output<z.ZodObject<Keys>>>>;

const EXAMPLE = "for example `{ shop-7: { peer: ws://hq:4321 }, shop-8: away }`";

/** `keys` has the schema of each setting that a space can have. All problems are reported together. */
export function spacesSchema<Keys extends Record<string, z.ZodType>>(keys: Keys): z.ZodType<Spaces<Keys>> {
  return z.unknown().transform((value, context) => {
    const report: Report = (message) => context.addIssue({ code: "custom", message });
    const entries = readEntries(value, report);
    const hosted = entries.filter(([, settings]) => !isAway(settings)).length;
    if (hosted > SPACES_MAX) {
      report(`lists ${hosted} spaces to host, but the limit is ${SPACES_MAX}; spread them over several peers`);
      return z.NEVER;
    }
    const spaces = new Map<string, unknown>();
    for (const [name, settings] of entries) {
      const problem = spaceNameProblem(name);
      if (problem !== undefined) report(problem);
      else if (spaces.has(name)) report(`${name} is listed twice`);
      else
        spaces.set(
          name,
          readSpace(settings, keys, (found) => report(`${name}: ${found}`)),
        );
    }
    return Object.fromEntries(spaces) as Spaces<Keys>;
  });
}

function readEntries(value: unknown, report: Report): readonly Entry[] {
  if (isMap(value)) return Object.entries(value);
  // Users of Compose and Kubernetes files tend to put a dash before each entry.
  if (Array.isArray(value)) return value.flatMap((item: unknown) => readItem(item, report));
  const text = typeof value === "string" ? unwrapped(value) : "";
  if (text === "") {
    // An oversight must not turn a peer with spaces into one that accepts every name.
    report(`has no value; list the spaces, ${EXAMPLE}, or write {} for none`);
    return [];
  }
  if (!/[{:]/.test(text)) return splitList(text).map((name) => [name, undefined]);
  const parsed = parseSpacesText(text);
  if ("value" in parsed && typeof parsed.value === "object") return readEntries(parsed.value, report);
  report(`${"problem" in parsed ? `${parsed.problem}; it ` : ""}must be a list of names or a map, ${EXAMPLE}`);
  return [];
}

function readItem(item: unknown, report: Report): readonly Entry[] {
  if (typeof item === "string") return [[item, undefined]];
  if (isMap(item)) return Object.entries(item);
  report(`has a list item that is not a name; write a map, ${EXAMPLE}`);
  return [];
}

/** A name without settings is hosted here, and takes them all from the peer. */
function readSpace(settings: unknown, keys: Record<string, z.ZodType>, report: Report): unknown {
  if (isAway(settings)) return "away";
  if (settings === undefined || settings === null) return {};
  if (!isMap(settings)) {
    const isAddress = typeof settings === "string" && /^wss?:/.test(settings);
    report(isAddress ? `write { peer: ${settings} }` : "must be `away` or a map, such as {} or { peer: ws://hq:4321 }");
    return {};
  }
  const names = Object.keys(keys);
  const read: Record<string, unknown> = {};
  const seen = new Set<string>();
  for (const [written, value] of Object.entries(settings)) {
    const key = names.find((name) => isSameKey(written, name));
    if (key === undefined) report(`unknown key "${written}"; ${suggestKey(written, names)}`);
    else if (seen.has(key)) report(`${key} is set twice`);
    // Falling back to the peer's setting could admit more peers than the operator meant to.
    else if (value === undefined || value === null) report(`${key} has no value; remove it to use the default`);
    else {
      const result = keys[key]!.safeParse(value);
      if (result.success) read[key] = result.data;
      else for (const { message } of result.error.issues) report(`${key}: ${message}`);
    }
    if (key !== undefined) seen.add(key);
  }
  return read;
}

function suggestKey(written: string, names: readonly string[]): string {
  const meant = nearestName(written, names);
  return meant === undefined ? `a space can have ${names.join(", ")}` : `did you mean "${meant}"?`;
}

function isAway(settings: unknown): boolean {
  return typeof settings === "string" && unwrapped(settings).toLowerCase() === "away";
}

function isMap(value: unknown): value is Record<string, unknown> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}
