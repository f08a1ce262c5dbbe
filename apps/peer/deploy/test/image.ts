/**
 * Builds the image with buildah, as root. The tests use no image registry, so the base image is made here: a minimal
 * Debian with the project's Node and this machine's npm.
 *
 * As a command, it builds from the last `npm run build`: node apps/peer/deploy/test/image.ts ARCHIVE [NAME:TAG]
 */
import { existsSync, mkdirSync, mkdtempSync, realpathSync, renameSync, rmSync } from "node:fs";
import { homedir } from "node:os";
import { dirname, join, resolve } from "node:path";
import { writeImageContext } from "../release/image-context.ts";
import { run } from "../release/run.ts";

const DEBIAN = "bookworm";
const TOOLS = join(process.env["XDG_CACHE_HOME"] || join(homedir(), ".cache"), "yarrow-ci");

/** A new folder on disk. The usual temporary folder of the tests may be in memory. */
export function makeLargeFolder(): string {
  return mkdtempSync("/var/tmp/yarrow-deploy-");
}

/** Installs a minimal Debian with these packages into a folder or a `.tar` file, from the mirror that apt uses. */
async function bootstrapDebian(target: string, packages: readonly string[]): Promise<void> {
  const sources = await run(["apt-get", "indextargets", "--no-release-info", "--format", "$(RELEASE) $(REPO_URI)"]);
  const mirror = new RegExp(`^${DEBIAN} (\\S+/debian/?)$`, "m").exec(sources)?.[1];
  if (mirror === undefined) throw new Error(`apt has no source for Debian ${DEBIAN}`);
  const options = ["--variant=essential", `--include=${packages.join(",")}`];
  // Its own mount namespace keeps the mounts of an interrupted run off the host.
  await run(["unshare", "--mount", "mmdebstrap", ...options, DEBIAN, target, mirror]);
}

/** Returns a tar file of a Debian system that has only the Debian package's dependencies. It is built once. */
export async function baseSystem(): Promise<string> {
  const packages = ["adduser", "libatomic1", "libstdc++6"];
  const cached = join(TOOLS, `${[DEBIAN, ...packages].join("-")}.tar`);
  if (existsSync(cached)) return cached;
  mkdirSync(TOOLS, { recursive: true });
  const partial = `${cached}.${process.pid}.tar`;
  await bootstrapDebian(partial, packages);
  renameSync(partial, cached);
  return cached;
}

export interface ImageOptions {
  /** The OCI archive to write, if any. */
  readonly archive?: string;
  readonly name?: string | undefined;
  /** The build context, and the Containerfile if it is not the default (default: a context with the last build). */
  readonly build?: { readonly context: string; readonly file?: string };
}

/** Returns the image's configuration in Docker's format, because the OCI format has no health check. */
export async function buildImage({ archive, name = "localhost/yarrow:test", build }: ImageOptions) {
  const folder = makeLargeFolder();
  const storage = ["--root", join(folder, "store"), "--runroot", join(folder, "run"), "--storage-driver", "vfs"];
  const buildah = (...args: string[]) =>
    run(["buildah", ...storage, ...args], { env: { ...process.env, TMPDIR: folder } });
  try {
    await buildBase(buildah);
    const { context, file } = build ?? { context: join(folder, "context") };
    if (build === undefined) writeImageContext(context);
    const options = ["--isolation=chroot", "--pull-never", "--format=docker", "--build-arg=BASE=localhost/base"];
    await buildah("build", ...options, ...(file === undefined ? [] : ["--file", file]), "--tag", name, context);
    // The archive is unpacked at once, and on this machine.
    if (archive !== undefined)
      await buildah("push", "--disable-compression", name, `oci-archive:${resolve(archive)}:${name}`);
    return JSON.parse(await buildah("inspect", "--type=image", name)).Docker.config;
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

async function buildBase(buildah: (...args: string[]) => Promise<string>): Promise<void> {
  const container = await buildah("from", "scratch");
  await buildah("add", container, await baseSystem(), "/");
  await buildah("copy", container, realpathSync(process.execPath), "/usr/local/bin/node");
  const npm = dirname(dirname(realpathSync(await run(["which", "npm"]))));
  await buildah("copy", container, npm, "/usr/local/lib/npm");
  const links = "for name in npm npx; do ln -s ../lib/npm/bin/$name-cli.js /usr/local/bin/$name; done";
  await buildah("run", "--isolation=chroot", container, "sh", "-c", links);
  // The build reaches the npm registry as this machine does: at the same address, trusting the same authorities.
  const registry = await run(["npm", "config", "get", "registry"]);
  const env = [
    "PATH=/usr/local/bin:/usr/sbin:/usr/bin",
    `npm_config_registry=${registry}`,
    `pnpm_config_registry=${registry}`,
  ];
  const authorities = process.env["NODE_EXTRA_CA_CERTS"];
  if (authorities !== undefined) {
    await buildah("copy", container, realpathSync(authorities), "/etc/authorities.pem");
    env.push("NODE_EXTRA_CA_CERTS=/etc/authorities.pem");
  }
  await buildah("config", ...env.map((variable) => `--env=${variable}`), container);
  await buildah("commit", "--rm", container, "localhost/base");
}

if (process.argv[1] === import.meta.filename) {
  const [archive, name] = process.argv.slice(2);
  if (archive === undefined) throw new Error("usage: node image.ts ARCHIVE [NAME:TAG]");
  await buildImage({ archive, name });
}
