/** What the older release's manual adds to the corpus: its examples, and the list of its commands. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { examplesOfManual, typeCheckExamples } from "../../manual/examples.ts";
import type { Verdict } from "./outcomes.ts";
import type { Installed } from "../releases.ts";
import type { Compared } from "./scenarios.ts";

/** Most examples are fragments that a strict compiler rejects in any release, so only new errors count. */
export async function compareExamples(
  releases: readonly [older: Installed, newer: Installed],
  isClaimed: (observation: string, outcome: unknown) => boolean,
): Promise<Compared> {
  // The separate package of the client is the same code.
  const examples = examplesOfManual(releases[0].manual).map((example) => ({
    ...example,
    code: example.code.replaceAll('"@yarrow/client', '"@yarrow/core/client'),
  }));
  const [before, after] = await Promise.all(releases.map(({ project }) => typeCheckExamples(project, examples, true)));
  // The rest of a message names types and paths, which may change.
  const placeOf = (error: string): string => error.split(/(?<=error TS\d+):/)[0]!;
  const known = new Set(before!.map(placeOf));
  const verdicts = examples.map(({ where }): [string, Verdict] => {
    const name = `the example at ${where}`;
    const lines = after!.filter((error) => error.startsWith(`${where} `) && !known.has(placeOf(error)));
    return [name, lines.length === 0 || isClaimed(name, lines) ? { kind: "equal" } : { kind: "different", lines }];
  });
  // Such an error can keep the compiler from checking anything.
  const failures = [...before!, ...after!].filter(
    (error) => !/^\S+\.md:\d+ /.test(error) && !/'@hocuspocus/.test(error),
  );
  return { verdicts: new Map(verdicts), offered: [], failures };
}

/** Such as `yarrow show` and `yarrow files add`, from the generated reference. */
export function commandsOf({ manual }: Installed): string[] {
  const page = readFileSync(join(manual, "docs/reference/commands.md"), "utf8");
  return page.match(/(?<=^### |^\*\*)yarrow [a-z -]+/gm) ?? [];
}
