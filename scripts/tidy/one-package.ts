/**
 * Checks the manifest of the published package. `scripts/assemble.mjs` builds that package from the workspace packages
 * that the command needs. Package managers read the root package.json before anything is built, so it must repeat their
 * dependencies by hand, at the catalog's versions, except for those that are bundled. Two modules also repeat the version number.
 */
import { parse } from "yaml";
import type { Manifest, Rule, Violation, Workspace } from "./workspace.ts";

const COMMAND = "@yarrow/peer";
const CLIENT = "@yarrow/client";
/** Libraries that are bundled, and that the published type declarations do not refer to. */
const BUNDLED = [
  "@aws-sdk/credential-provider-ini",
  "@aws-sdk/credential-provider-node",
  "@exodus/bytes",
  "asn1js",
  "aws4fetch",
  "diff",
  "markdown-it",
  "prosemirror-model",
  "proxy-addr",
];
/** Modules that repeat the version, because a bundle has no package.json to read it from. */
const VERSIONS = ["packages/core/src/base/version.ts", "apps/peer/src/version.ts"];

export const onePackage: Rule = (workspace) => {
  const violations: Violation[] = [];
  const report = (where: string, message: string): void =>
    void violations.push({ rule: "one package", where, message });
  const { version = "", dependencies, peerDependencies } = workspace.manifest;
  const installed = new Map(Object.entries({ ...dependencies, ...peerDependencies }));
  const needed = neededBy(workspace, COMMAND);
  for (const [name, range] of needed) {
    if (installed.get(name) !== range) report("package.json", `needs the dependency "${name}": "${range}"`);
  }
  for (const name of installed.keys())
    if (!needed.has(name)) report("package.json", `has the unused dependency ${name}`);
  for (const path of VERSIONS) {
    if (!workspace.files.get(path)?.includes(`VERSION = "${version}"`)) report(path, `must declare version ${version}`);
  }
  const client = workspace.packages.find(({ manifest }) => manifest.name === CLIENT);
  if (client && client.manifest.version !== version)
    report(`${client.folder}/package.json`, `must declare version ${version}`);
  return violations;
};

/** The npm dependencies of a workspace package and of the workspace packages it imports, as ranges by name. */
function neededBy(workspace: Workspace, command: string): Map<string, string> {
  const { catalog = {} } = (parse(workspace.files.get("pnpm-workspace.yaml") ?? "") ?? {}) as { catalog?: Ranges };
  const needed = new Map<string, string>();
  const inside = new Set([command]);
  // The set grows while it is walked.
  for (const name of inside) {
    const manifest = workspace.packages.find((each) => each.manifest.name === name)?.manifest;
    for (const [other, range] of Object.entries({ ...manifest?.dependencies, ...manifest?.peerDependencies })) {
      if (other.startsWith("@yarrow/")) inside.add(other);
      // The client has ranges for libraries of which the peer needs one version.
      else if (name === CLIENT && needed.has(other)) continue;
      else if (!BUNDLED.includes(other)) needed.set(other, range === "catalog:" ? (catalog[other] ?? range) : range);
    }
  }
  return needed;
}

type Ranges = NonNullable<Manifest["dependencies"]>;
