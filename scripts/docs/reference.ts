/** Generates all reference pages, keyed by path. */
import type { Outcome } from "../tidy/rules.ts";
import type { Workspace } from "../tidy/workspace.ts";
import { apiPages, missingComments } from "./api.ts";
import { commandsPage } from "./commands.ts";
import { errorsPage } from "./errors.ts";
import { httpPage } from "./http.ts";
import { limitsPage } from "./limits.ts";
import { llmsText } from "./llms.ts";
import { metricsPage } from "./metrics.ts";
import { settingsPage } from "./settings.ts";

export async function referencePages(workspace: Workspace): Promise<ReadonlyMap<string, string>> {
  const pages: Readonly<Record<string, string>> = {
    settings: await settingsPage(),
    commands: await commandsPage(),
    metrics: metricsPage(),
    http: httpPage(),
    errors: errorsPage(workspace),
    limits: limitsPage(workspace),
    ...apiPages(workspace),
  };
  const byPath = new Map<string, string>(
    Object.entries(pages).map(([name, text]) => [`docs/reference/${name}.md`, text]),
  );
  return byPath.set("llms.txt", llmsText(workspace));
}

/** The house rule that generated pages are up to date. It is not in `tidy/rules.ts` because it is asynchronous. */
export async function judgeReference(workspace: Workspace): Promise<Outcome> {
  const pages = await referencePages(workspace);
  const outdated = [...pages]
    .filter(([path, text]) => workspace.files.get(path) !== text)
    .map(([where]) => ({ rule: "reference", where, message: "is out of date: run `npm run docs`" }));
  const violations = [...outdated, ...missingComments(workspace)];
  return { name: "reference", demand: "generated pages are complete and up to date", violations };
}
