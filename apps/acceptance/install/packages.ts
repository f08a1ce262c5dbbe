/**
 * End-to-end test of the published package: packs it, inspects it, installs it into empty folders and uses it there.
 *
 * By default it tries the install methods that differ most. `--everywhere` tries every documented package manager.
 * With the paths of the packed core and client, it tests those instead of packing.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { useFromCommonJs } from "./packages/commonjs.ts";
import { useInFrontEnd } from "./packages/front-end.ts";
import { inspect } from "./packages/inspect.ts";
import { INSTALL_METHODS, checkTypes, commit, installAndUse, pack } from "./packages/install.ts";
import { report } from "./packages/report.ts";
import { smokeTest } from "./smoke/smoke-test.ts";

const everywhere = process.argv.includes("--everywhere");
const [given, givenClient] = process.argv.filter((arg) => arg.endsWith(".tgz"));
const windowsNode = process.env["YARROW_TEST_WINDOWS_NODE"];
const folder = mkdtempSync(join(tmpdir(), "yarrow-package-"));
try {
  // Packing changes the manifest for a moment, so it waits for the commit.
  const git = commit(folder);
  const sources = { git, file: given === undefined ? git.then(() => pack(folder)) : Promise.resolve(resolve(given)) };
  const installs = INSTALL_METHODS.filter(({ always }) => always || everywhere).map(async (method) => {
    const consumer = join(folder, method.name.replaceAll(/\W+/g, "-"));
    await report(
      method.name,
      sources[method.from].then((address) => installAndUse(method, consumer, address)),
    );
    if (method === INSTALL_METHODS[0]) await report("type declarations", checkTypes(consumer));
  });
  const commonJs = sources.file.then((tarball) => useFromCommonJs(join(folder, "commonjs"), tarball));
  // Both packages write the client's build, so one is packed after the other.
  const client = sources.file.then(() =>
    givenClient === undefined ? pack(folder, "packages/client") : resolve(givenClient),
  );
  // Run concurrently, because each install mostly waits for the registry.
  await Promise.all([
    report("tarball contents", sources.file.then(inspect)),
    report("CommonJS and Jest", commonJs),
    report(
      "the client with Vite, Vue and Svelte",
      client.then((tarball) => useInFrontEnd(join(folder, "front-end"), tarball)),
    ),
    report(
      windowsNode === undefined ? "the smoke test" : "the smoke test under Wine",
      sources.file.then((tarball) => smokeTest(join(folder, "smoke"), tarball, windowsNode)),
    ),
    ...installs,
  ]);
} finally {
  rmSync(folder, { recursive: true, force: true });
}
