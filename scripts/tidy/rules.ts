/** The list of house rules, and a function that runs them. Checks that oxlint or knip can make do not belong here. */
import { errorCodes, spec } from "./documents.ts";
import { layers } from "./layers.ts";
import { links } from "./links.ts";
import { onePackage } from "./one-package.ts";
import { packedManual } from "./packed-manual.ts";
import { words } from "./words.ts";
import type { Rule, Violation, Workspace } from "./workspace.ts";

const RULES: readonly { name: string; demand: string; rule: Rule }[] = [
  { name: "layers", demand: "imports only go down", rule: layers },
  { name: "one package", demand: "the published package lists every dependency it needs", rule: onePackage },
  { name: "links", demand: "linked headings and named pages exist", rule: links },
  { name: "packed manual", demand: "the package contains every file that its pages link to", rule: packedManual },
  { name: "error codes", demand: "each code is documented and tested", rule: errorCodes },
  { name: "spec", demand: "each rule is named in a test title", rule: spec },
  { name: "words", demand: "no unfinished-work markers or machine-specific paths", rule: words },
];

export interface Outcome {
  readonly name: string;
  readonly demand: string;
  readonly violations: readonly Violation[];
}

export function judge(workspace: Workspace): Outcome[] {
  return RULES.map(({ name, demand, rule }) => ({ name, demand, violations: rule(workspace) }));
}
