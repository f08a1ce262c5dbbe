/** The list of house rules, and a function that runs them. Checks that oxlint or knip can make do not belong here. */
import { errorCodes, spec } from "./documents.ts";
import { entryFiles } from "./entry-files.ts";
import { folders } from "./folders.ts";
import { layers } from "./layers.ts";
import { links } from "./links.ts";
import { listedPaths } from "./listed-paths.ts";
import { onePackage } from "./one-package.ts";
import { owners } from "./owners.ts";
import { packedManual } from "./packed-manual.ts";
import { words } from "./words.ts";
import type { Rule, Violation, Workspace } from "./workspace.ts";

const RULES: readonly { name: string; demand: string; rule: Rule }[] = [
  { name: "layers", demand: "imports between packages only go down", rule: layers },
  { name: "folders", demand: "imports within a package only go down", rule: folders },
  { name: "entry files", demand: "core reaches a feature only through its entry files", rule: entryFiles },
  { name: "owners", demand: "documents and a device's storage are reached through their owners", rule: owners },
  { name: "one package", demand: "the published package lists every dependency it needs", rule: onePackage },
  { name: "links", demand: "linked headings and named pages exist", rule: links },
  { name: "packed manual", demand: "the package contains every file that its pages link to", rule: packedManual },
  { name: "error codes", demand: "each code is documented and tested", rule: errorCodes },
  { name: "spec", demand: "each rule is named in a test title", rule: spec },
  { name: "words", demand: "no unfinished-work markers or machine-specific paths", rule: words },
  { name: "listed paths", demand: "the paths in the tables of these rules exist", rule: listedPaths },
];

export interface Outcome {
  readonly name: string;
  readonly demand: string;
  readonly violations: readonly Violation[];
}

export function judge(workspace: Workspace): Outcome[] {
  return RULES.map(({ name, demand, rule }) => ({ name, demand, violations: rule(workspace) }));
}
