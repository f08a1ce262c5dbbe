/** The GitHub Actions workflows. Nothing here contacts GitHub or a registry. */
import { globSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { parse } from "yaml";
import { ROOT, readManifest } from "../release/program.ts";
import { run } from "../release/run.ts";

const read = (file: string) => readFileSync(join(ROOT, file), "utf8");
const release = read(".github/workflows/release.yml");

test("actionlint accepts the workflows and their shell scripts", async () => {
  const files = globSync(".github/workflows/*.yml", { cwd: ROOT });
  expect(files).toHaveLength(3);
  // Without shellcheck, actionlint would silently skip the scripts.
  await run(["shellcheck", "--version"]);
  expect(await run(["actionlint", ...files], { cwd: ROOT }).catch(({ stdout, message }) => stdout || message)).toBe("");
});

test("a release accepts only the tag of the package's version, and names the image in lowercase", async () => {
  const folder = mkdtempSync(join(tmpdir(), "yarrow-workflow-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const step = parse(release).jobs.names.steps.find(({ id }) => id === "names");
  const env = { ...process.env, GITHUB_OUTPUT: join(folder, "output"), GITHUB_REPOSITORY_OWNER: "Acme" };
  const push = (tag) => run(["bash", "-e", "-c", step.run], { cwd: ROOT, env: { ...env, GITHUB_REF_NAME: tag } });
  const { version } = readManifest(ROOT);
  await expect(push("v99.0.0")).rejects.toThrow(`The tag v99.0.0 does not match version ${version}`);
  await push(`v${version}`);
  expect(readFileSync(env.GITHUB_OUTPUT, "utf8")).toContain(`version=${version}\nregistry=ghcr.io/acme\n`);
});

test("the page on releasing names every secret that a release needs", () => {
  const secrets = release.match(/(?<=secrets\.)\w+/g);
  expect(secrets.filter((name) => !read("docs/internals/releasing.md").includes(`\`${name}\``))).toEqual([]);
});
