/**
 * Checks the order of the folders within a package. A folder may import only those before it, type imports included.
 * Files directly in the ordered folder are its entry points, and share the top layer.
 */
import { posix } from "node:path";
import type { Module, Rule, Violation } from "./workspace.ts";

interface Order {
  /** The folder whose contents are ordered. The other paths start from it. */
  readonly sources: string;
  /** From the bottom up. A file in this list is a layer of its own. */
  readonly folders: readonly string[];
  /** Files outside the order, which all folders may import and which may import all folders. */
  readonly shared?: readonly string[];
  /** Imports that point upwards. Add none: move the file, or pass in what it needs. */
  readonly exceptions?: readonly (readonly [importer: string, target: string])[];
}

/** The reader is a layer of its own, because companions are read as documents are. */
const CORE_FOLDERS = [
  ..."client base api scopes store documents/reader.ts companions auth members links engine sessions documents".split(
    " ",
  ),
  ...[
    ..."revocations authors history versions usage lineage files conflicts roles moves content loading".split(" "),
    ..."query consumers storing deletions records collections".split(" "),
  ].map((feature) => `features/${feature}`),
  ..."backup database-transfer repair archive http metrics server spaces settling threads peer".split(" "),
];

const REPLICA: Order = {
  sources: "packages/replica/src/",
  folders: [
    ..."document memory set-tree work addresses links metered catalog history compaction presence".split(" "),
    ..."membership phase sites searches gossip lag copies quarantine rules anti-entropy departure".split(" "),
    ..."demotion revocations verification step parts.ts".split(" "),
  ],
  shared: ["config.ts", "store.ts", "event.ts", "effect.ts", "roles.ts", "status.ts"],
  exceptions: [
    ["departure/custodian.ts", "step/replication.ts"],
    ["links/link.ts", "lag/link-lag.ts"],
    ["links/role-faults.ts", "anti-entropy/surplus.ts"],
    ["metered/metered-interest.ts", "presence/interest-table.ts"],
    ["quarantine/repairs.ts", "step/subscribers.ts"],
    ["step/inbox.ts", "parts.ts"],
  ],
};

const ORDERS: readonly Order[] = [
  REPLICA,
  {
    sources: "packages/replica/src/document/",
    folders: "names encoding structs updates lattice fences values revert edits".split(" "),
  },
  { sources: "packages/core/src/", folders: CORE_FOLDERS },
  {
    sources: "packages/client/src/",
    folders: [
      ..."wire base storage net document sqlite ended collection".split(" "),
      ..."model store rows edits sender feeds engine views".split(" ").map((part) => `collection/${part}`),
      ..."conflicts files outbox".split(" "),
    ],
  },
];

export const PATHS_OF_FOLDERS = ORDERS.flatMap(({ sources, folders, shared = [], exceptions = [] }) => {
  const layers = folders.map((layer) => (layer.endsWith(".ts") ? layer : `${layer}/`));
  return [...layers, ...shared, ...exceptions.flat()].map((path) => sources + path);
});

export const folders: Rule = ({ modules }) =>
  ORDERS.flatMap((order) =>
    [...modules.values()]
      .filter(({ path }) => path.startsWith(order.sources))
      .flatMap((module) => checkModule(order, module)),
  );

function checkModule(order: Order, module: Module): Violation[] {
  const { sources, exceptions = [] } = order;
  const importer = module.path.slice(sources.length);
  const excepted = new Set(exceptions.filter(([from]) => from === importer).map(([, target]) => target));
  const needed = new Set<string>();
  const violations: Violation[] = [];
  for (const { specifier, line } of module.imports) {
    const path = posix.join(posix.dirname(module.path), specifier);
    if (!specifier.startsWith(".") || !path.startsWith(sources)) continue;
    const target = path.slice(sources.length);
    const message = objection(order, importer, target);
    if (message === undefined) continue;
    if (excepted.has(target)) needed.add(target);
    else violations.push({ rule: "folders", where: `${module.path}:${line}`, message });
  }
  for (const target of excepted.difference(needed)) {
    const message = `needs no exception for ${target}: remove it from scripts/tidy/folders.ts`;
    violations.push({ rule: "folders", where: module.path, message });
  }
  return violations;
}

/** Why the order forbids an import, or undefined if it allows it. */
function objection({ folders, shared = [] }: Order, importer: string, target: string): string | undefined {
  if (shared.includes(importer) || shared.includes(target)) return undefined;
  const layerOf = (path: string): string =>
    folders.includes(path) ? path : (/^(?:features\/|collection\/)?[^/]+(?=\/)/.exec(path)?.[0] ?? folders.at(-1)!);
  const [from, to] = [layerOf(importer), layerOf(target)];
  const unknown = [from, to].find((folder) => !folders.includes(folder));
  if (unknown !== undefined) return `${unknown}/ is not in the table of layers`;
  if (folders.indexOf(to) <= folders.indexOf(from)) return undefined;
  return `${from}/ may not import ${target}: imports go down only`;
}
