/** Checks the tarball with `publint --strict` and `attw` (type declarations in every resolution mode), and checks its file list. */
import { access } from "node:fs/promises";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { linkedFiles } from "@yarrow/scripts/tidy/packed-manual.ts";
import { run } from "@yarrow/testing/run";

const root = fileURLToPath(new URL("../../../..", import.meta.url));
/** Only tests and the simulator use it. */
const MEMORY_STORE = "replica/dist/memory/";

/** Rejects with a description of the first problem. */
export async function inspect(tarball: string): Promise<void> {
  await run(["publint", "run", "--strict", tarball], root);
  await run(["attw", "--no-color", "--", tarball], root);
  const listed = (await run(["tar", "tzf", tarball], root)).trim().split("\n");
  const missing = [
    "README.md",
    "LICENSE",
    "llms.txt",
    "docs/guides/README.md",
    "lib/core/dist/index.d.ts",
    "lib/monitoring/alerts.yaml",
    "lib/monitoring/dashboard.json",
    "lib/playground/dist/index.html",
    "lib/console/dist/index.html",
    "lib/playground/dist/LICENSES.md",
    "lib/console/dist/LICENSES.md",
    "lib/peer/dist/LICENSES.md",
    "lib/core/dist/LICENSES.md",
    "lib/core/dist/LICENSES-threads.md",
    "lib/core/dist/work-thread.js.map",
  ]
    .map((name) => `package/${name}`)
    .filter((name) => !listed.includes(name));
  await access(join(root, "packages", MEMORY_STORE.replace("dist", "src")));
  const useless = listed.filter(
    (name) =>
      /^package\/docs\/internals\/|\/node_modules\//.test(name) ||
      (name.startsWith("package/lib/") && /\.d\.ts\.map$|(?<!\.d)\.ts$|\.tsbuildinfo$|\/test\//.test(name)) ||
      name.startsWith(`package/lib/${MEMORY_STORE}`),
  );
  if (missing.length > 0) throw new Error(`the tarball is missing ${missing.join(", ")}`);
  if (useless.length > 0) throw new Error(`the tarball contains unnecessary files: ${useless.join(", ")}`);
  await checkScripts(tarball);
  await checkLinks(tarball, listed);
  await checkBillOfMaterials(
    tarball,
    listed.filter((name) => /\/LICENSES.*\.md$/.test(name)),
  );
}

/** npm warns about these scripts when it installs a packed file. */
async function checkScripts(tarball: string): Promise<void> {
  const { scripts } = JSON.parse(await run(["tar", "xzOf", tarball, "package/package.json"], root)) as {
    scripts: object;
  };
  const warned = ["preinstall", "install", "postinstall", "prepare"].filter((name) => name in scripts);
  if (warned.length > 0) throw new Error(`the tarball has install scripts: ${warned.join(", ")}`);
}

/** The house rule checks the manifest's list of files, and this checks what npm has made of it. */
async function checkLinks(tarball: string, listed: readonly string[]): Promise<void> {
  const pages = listed.filter((name) => /^package\/(?:README\.md|llms\.txt|apps\/.*\.md)$/.test(name));
  for (const page of pages) {
    const targets = linkedFiles(page, await run(["tar", "xzOf", tarball, page], root));
    const missing = targets.filter((target) => !listed.includes(target));
    if (missing.length > 0) throw new Error(`${page} links to ${missing.join(", ")}, which the tarball lacks`);
  }
}

/** Two tools list the bundled libraries independently, so one checks the other. */
async function checkBillOfMaterials(tarball: string, licenceFiles: readonly string[]): Promise<void> {
  const licences = await run(["tar", "xzOf", tarball, ...licenceFiles], root);
  const bill = (await run(["tar", "xzOf", tarball, "package/lib/sbom.cdx.json"], root)).replaceAll("%40", "@");
  const libraries = [...licences.matchAll(/^## (\S+) - (\d\S+)/gm)].map(([, name, version]) => `${name}@${version}`);
  const unlisted = libraries.filter((library) => !bill.includes(`pkg:npm/${library}`));
  if (unlisted.length > 0) throw new Error(`the bill of materials lacks ${unlisted.join(", ")}`);
  if (!licences.includes("SIL OPEN FONT LICENSE")) throw new Error("the font's licence is missing");
}
