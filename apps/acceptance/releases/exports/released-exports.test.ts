/** `exports.json` lists what releases ba84cbd to 0.14.0 exported. Add to it at each release; never remove a name. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";

const read = (path) => readFileSync(new URL(path, import.meta.url), "utf8");
const released = Object.entries(JSON.parse(read("exports.json")));
// Types do not exist at run time. The house rules check that this report matches the source.
const report = read("exports.md").split(/^## /m);

test.each(released)("[API42] %s still exports every value and type that a release exported", async (entry, names) => {
  const values = Object.keys(await import(entry));
  const section = report.find((text) => text.startsWith(`${entry.replace("core/client", "client")}\n`));
  const reported = (kinds) => section.match(new RegExp(`(?<=^// (?:${kinds}) )\\w+$`, "gm"));
  expect(names.value.split(" ").filter((name) => !values.includes(name))).toEqual([]);
  expect(names.type.split(" ").filter((name) => !reported("type|value").includes(name))).toEqual([]);
  expect(reported("value").toSorted()).toEqual(values.toSorted());
});
