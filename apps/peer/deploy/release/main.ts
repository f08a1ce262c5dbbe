/**
 * `npm run release`: builds the npm packages, the Debian packages, the Helm chart and the image's build context, and
 * lists them in SHA256SUMS. Every file takes its version from the root package.json. With YARROW_BUILT=1 it reuses the
 * last build.
 */
import { createHash } from "node:crypto";
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { buildDebianPackage } from "./debian-package.ts";
import { writeImageContext } from "./image-context.ts";
import { ROOT, readManifest } from "./program.ts";
import { run } from "./run.ts";

const USAGE = "usage: npm run release [-- --out FOLDER] [--image REPOSITORY] [--fast]";
/** Commands that show whether a program is installed, and where to get it. */
const TOOLS = [
  { command: ["dpkg-deb", "--version"], advice: "build the release on Debian or Ubuntu" },
  { command: ["helm", "version"], advice: "install Helm 3 or later" },
];

interface ReleaseOptions {
  readonly out: string;
  /** The image that the packaged chart uses by default. */
  readonly image: string | undefined;
  readonly fast: boolean;
}

try {
  await release(readOptions());
} catch (error) {
  console.error(`release failed: ${(error as Error).message}`);
  process.exitCode = 1;
}

function readOptions(): ReleaseOptions {
  try {
    const { values } = parseArgs({
      options: { out: { type: "string" }, image: { type: "string" }, fast: { type: "boolean", default: false } },
    });
    // npm runs scripts in the package's folder, and passes the user's folder in INIT_CWD.
    const out = resolve(process.env["INIT_CWD"] ?? ".", values.out ?? join(ROOT, "dist/release"));
    return { out, image: values.image, fast: values.fast };
  } catch (error) {
    throw new Error(`${(error as Error).message}\n${USAGE}`, { cause: error });
  }
}

async function release({ out, image, fast }: ReleaseOptions): Promise<void> {
  for (const { command, advice } of TOOLS) {
    await run(command).catch((cause: unknown) => {
      throw new Error(`cannot run ${command[0]}; ${advice}`, { cause });
    });
  }
  // The packed files must be readable by the service's user, whatever the umask of the user who builds them.
  process.umask(0o022);
  mkdirSync(out, { recursive: true });
  // A failed run must not leave a folder that looks complete.
  rmSync(join(out, "SHA256SUMS"), { force: true });
  const { version } = readManifest(ROOT);
  const steps: ((scratch: string) => Promise<string>)[] = [
    // This comes first, because packing also builds the command.
    () => packNpm(ROOT, out),
    () => packNpm(join(ROOT, "packages/client"), out),
    (scratch) => packChart(scratch, out, version, image),
    (scratch) => packImageContext(scratch, out, version),
    (scratch) => buildDebianPackage({ version, architecture: "amd64", fast, scratch, out }),
    (scratch) => buildDebianPackage({ version, architecture: "arm64", fast, scratch, out }),
  ];
  let sums = "";
  for (const step of steps) {
    const scratch = mkdtempSync(join(tmpdir(), "yarrow-release-"));
    const name = await step(scratch).finally(() => rmSync(scratch, { recursive: true, force: true }));
    const bytes = readFileSync(join(out, name));
    sums += `${createHash("sha256").update(bytes).digest("hex")}  ${name}\n`;
    console.log(join(out, name));
  }
  writeFileSync(join(out, "SHA256SUMS"), sums);
  console.log(join(out, "SHA256SUMS"));
}

async function packNpm(cwd: string, out: string): Promise<string> {
  const output = await run(["npm", "pack", "--json", "--pack-destination", out], { cwd });
  const [{ filename }] = JSON.parse(output) as [{ filename: string }];
  return filename;
}

async function packChart(chart: string, out: string, version: string, image: string | undefined): Promise<string> {
  cpSync(join(import.meta.dirname, "../chart"), chart, { recursive: true });
  if (image !== undefined) {
    const values = readFileSync(join(chart, "values.yaml"), "utf8");
    writeFileSync(join(chart, "values.yaml"), values.replace("repository: yarrow", `repository: ${image}`));
  }
  await run(["helm", "package", chart, "--version", version, "--app-version", version, "--destination", out]);
  return `yarrow-${version}.tgz`;
}

async function packImageContext(scratch: string, out: string, version: string): Promise<string> {
  const name = `yarrow-image-context-${version}.tar.gz`;
  writeImageContext(scratch);
  const options = ["--create", "--gzip", "--sort=name", "--owner=0", "--group=0", "--mode=a+rX"];
  await run(["tar", ...options, "--file", join(out, name), "Dockerfile", "program"], { cwd: scratch });
  return name;
}
