/** Generates the reference of the limits that users can meet or set. The other constants are documented in the code. */
import { cacheBudgetOf } from "../../packages/core/src/base/caches/cache-accounts.ts";
import { CACHE_KINDS } from "../../packages/core/src/base/caches/cache-kinds.ts";
import type { CacheKind } from "../../packages/core/src/base/caches/cache-kinds.ts";
import type { Module, Workspace } from "../tidy/workspace.ts";
import { COMMON_LIMITS } from "./common-limits.ts";
import { declarationsOf, findDeclared, membersOf } from "./declared.ts";
import { code, page, table } from "./markdown.ts";
import { Numbers } from "./numbers.ts";

const ABOUT =
  "These are the limits that you can meet or [set](#replication-engine). The bounds of internal queues and tables are " +
  "documented in the source, mostly in files named `*limits.ts`. " +
  "For the load that a peer can carry, see [capacity planning](../guides/capacity-planning.md).";
const ABOUT_CACHES =
  "The [spaces](../guides/spaces.md) of a process share one budget for each kind of cache. When it is used up, the space " +
  "that holds most loses its least recently used entry. A stopped space holds nothing. The budgets follow the " +
  "container's memory limit, or a small machine's memory: with 512 MiB, all spaces together get the size for one space, and with 256 MiB half of it. " +
  "`patched-docs` and `recent-states` have a budget in each thread that reads or writes content. " +
  "The [metrics](metrics.md) `yarrow_cache_size`, `yarrow_cache_budget` and `yarrow_cache_evictions_total` show each kind.";
const ABOUT_ENGINE =
  "You can set these when embedding a peer, in bytes or milliseconds: `createPeer({ limits: { linksMax: 16 } })`. " +
  "*Higher* and *Lower* describe the effect of changing the value.";

/** The larger units of bytes and milliseconds, in descending order. */
const MULTIPLES: Readonly<Record<string, Readonly<Record<string, number>>>> = {
  bytes: { GiB: 1024 ** 3, MiB: 1024 ** 2, KiB: 1024 },
  ms: { h: 3_600_000, s: 1000 },
};

export function limitsPage(workspace: Workspace): string {
  const numbers = new Numbers(workspace);
  const sources = [...workspace.modules.values()].filter(({ path }) => /^(?:packages|apps)\/\w+\/src\//.test(path));
  const quantity = (name: string, place = "limits.ts|replica/src/config.ts"): string => {
    const pattern = new RegExp(place);
    const [value, second] = sources
      .filter(({ path, text }) => pattern.test(path) && text.includes(name))
      .flatMap((module) => valuesOf(name, module, numbers));
    if (value === undefined || second !== undefined) {
      throw new Error(`expected exactly one limit named ${name} in ${place}; see scripts/docs/common-limits.ts`);
    }
    return withUnit(name, value);
  };
  const fillIn = (text: string): string =>
    text.replaceAll(/\{(?:([^{}]+):)?(\w+)\}/g, (_, place: string | undefined, name: string) => quantity(name, place));
  const common = Object.entries(COMMON_LIMITS).flatMap(([title, rows]) => {
    const cells = rows.map(([what, limit]) => [what, fillIn(limit)]);
    return [`## ${title}`, table(["Limit", "Maximum"], cells)];
  });
  const caches = ["## Caches", ABOUT_CACHES, cacheTable()];
  const engine = ["## Replication engine", ABOUT_ENGINE, engineTable(workspace, quantity)];
  return page("Limits", ABOUT, ...common, ...caches, ...engine);
}

function cacheTable(): string {
  const rows = Object.entries<CacheKind>(CACHE_KINDS).map(([name, kind]) => {
    const sizes = [kind.sizeMax, cacheBudgetOf(kind, 0)].map((size) =>
      kind.unit === "bytes" ? withUnit("BYTES", size) : `${size.toLocaleString("en-US")} ${kind.unit}`,
    );
    return [code(name), kind.holds, ...sizes, kind.onMiss];
  });
  return table(["Cache", "Content", "One space", "All spaces, with 2 GiB or more", "Without the entry"], rows);
}

function engineTable(workspace: Workspace, quantity: (name: string, place: string) => string): string {
  const { module, found } = findDeclared(workspace, "packages/replica/src/", "EngineLimits");
  const cells = membersOf(module, found).map(({ name, doc }) => [code(name), quantity(name, module.path), doc]);
  return table(["Name", "Default", "Description"], cells);
}

/** Finds a constant, or a property of a `*_DEFAULTS` object. */
function valuesOf(wanted: string, module: Module, numbers: Numbers): number[] {
  const expressions = declarationsOf(module).flatMap(({ name, node }) => {
    if (name === wanted) return [node];
    if (!name.endsWith("_DEFAULTS") || node.type !== "ObjectExpression") return [];
    return node.properties.flatMap((one) =>
      one.type === "Property" && one.key.type === "Identifier" && one.key.name === wanted ? [one.value] : [],
    );
  });
  return expressions.flatMap((node) => numbers.valueOf(node, module) ?? []);
}

function withUnit(name: string, value: number): string {
  const multiples = Object.entries(MULTIPLES[unitOf(name)] ?? {});
  const [unit, size] = multiples.find(([, one]) => value % one === 0) ?? [unitOf(name), 1];
  return `${(value / size).toLocaleString("en-US")} ${unit}`.trim();
}

function unitOf(name: string): string {
  if (/Bytes|BYTES/.test(name)) return "bytes";
  if (/Ms(?:Min|Max)?$|_MS\b|_MS_M/.test(name)) return "ms";
  if (/_MIB\b/.test(name)) return "MiB";
  return /_LENGTH/.test(name) ? "characters" : "";
}
