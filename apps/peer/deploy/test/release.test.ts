import {
  appendFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  readdirSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { dirname, join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { parse } from "yaml";
import { buildDebianPackage } from "../release/debian-package.ts";
import { ROOT, readManifest } from "../release/program.ts";
import { run } from "../release/run.ts";
import { baseSystem, buildImage, makeLargeFolder } from "./image.ts";
import { createNamespace, start, useClient } from "./sandbox.ts";

const { version } = readManifest(ROOT);
const MAIN = join(ROOT, "apps/peer/deploy/release/main.ts");
const ARCHITECTURE = process.arch === "arm64" ? "arm64" : "amd64";
const UNIT = "usr/lib/systemd/system/yarrow.service";
const URL = "ws://127.0.0.1:4321";

let folder: string;
let out: string;

beforeAll(async () => {
  folder = makeLargeFolder();
  out = join(folder, "release files");
  const env = { ...process.env, YARROW_BUILT: "1", TMPDIR: folder };
  const options = ["--fast", "--out", out, "--image", "registry.example/team/yarrow"];
  await run(["sh", "-c", 'umask 077 && exec "$@"', "sh", process.execPath, MAIN, ...options], { env });
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

describe("the release", () => {
  test("has a checksum for each file", async () => {
    const checked = await run(["sha256sum", "--check", "--strict", "SHA256SUMS"], { cwd: out });
    const names = [
      `yarrow-core-${version}.tgz`,
      `yarrow-client-${version}.tgz`,
      `yarrow-${version}.tgz`,
      `yarrow-image-context-${version}.tar.gz`,
      `yarrow_${version}_amd64.deb`,
      `yarrow_${version}_arm64.deb`,
    ];
    expect(checked.split("\n")).toEqual(names.map((name) => `${name}: OK`));
    expect(readdirSync(out).toSorted()).toEqual([...names, "SHA256SUMS"].toSorted());
  });

  test("has a chart that renders, with the same version as the chart in a clone", async () => {
    const chart = join(out, `yarrow-${version}.tgz`);
    for (const source of [chart, join(ROOT, "apps/peer/deploy/chart")])
      expect(parse(await run(["helm", "show", "chart", source]))).toMatchObject({ version, appVersion: version });
    expect(await run(["helm", "template", "notes", chart])).toContain(`"registry.example/team/yarrow:${version}"`);
  });

  test("has a build context that gives an image of this version", async () => {
    await run(
      ["tar", "--extract", "--one-top-level=context", "--file", join(out, `yarrow-image-context-${version}.tar.gz`)],
      { cwd: folder },
    );
    const image = await buildImage({ build: { context: join(folder, "context") } });
    expect(image.Labels["org.opencontainers.image.version"]).toBe(version);
  });

  test.for([
    ["amd64", 62],
    ["arm64", 183],
  ] as const)("has only %s binaries in the package for that processor", async ([architecture, machine]) => {
    const tree = join(folder, architecture);
    await run(["dpkg-deb", "--extract", join(out, `yarrow_${version}_${architecture}.deb`), tree]);
    const binaries = (await run(["find", tree, "-type", "f", "-regex", ".*[./]node"])).split("\n");
    // Offset 18 of an ELF file identifies the processor.
    expect(binaries.map((file) => readFileSync(file).readUInt16LE(18))).toEqual([machine, machine, machine]);
  });

  test("fails before it builds anything if an option is wrong or a program is missing", async () => {
    await expect(run([process.execPath, MAIN, "--fats"])).rejects.toThrow(/'--fats'[^]*usage: npm run release/);
    const unused = join(folder, "unused");
    await expect(run([process.execPath, MAIN, "--out", unused], { env: { PATH: unused } })).rejects.toThrow(
      "cannot run dpkg-deb",
    );
    expect(existsSync(unused)).toBe(false);
  });
});

describe("the Debian package", () => {
  test("passes lintian", async () => {
    // --fast leaves the package uncompressed.
    const fast = "--suppress-tags=uses-no-compression-for-control-tarball,uses-no-compression-for-data-tarball";
    const file = join(out, `yarrow_${version}_${ARCHITECTURE}.deb`);
    const lintian = ["lintian", "--allow-root", "--fail-on=none", fast, file];
    expect(await run(lintian, { env: { ...process.env, TMPDIR: folder } })).toBe("");
  });

  test("restarts a running service in an upgrade, unless policy-rc.d forbids it", async () => {
    const system = await install();
    const write = (path: string, script: string) =>
      writeFileSync(join(system.root, path), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
    // The system has no systemd. This stand-in reports a service that is running but not enabled, and logs its orders.
    mkdirSync(join(system.root, "run/systemd/system"), { recursive: true });
    write("usr/bin/systemctl", 'case "$1" in is-active) echo active ;; start | stop) echo "$1" >>/srv/orders ;; esac');
    const upgrade = async () => {
      writeFileSync(join(system.root, "srv/orders"), "");
      await system.run("dpkg", "--install", `/mnt/yarrow_${version}_${ARCHITECTURE}.deb`);
      return readFileSync(join(system.root, "srv/orders"), "utf8");
    };
    expect(await upgrade()).toBe("stop\nstart\n");
    write("usr/sbin/policy-rc.d", "exit 101");
    expect(await upgrade()).toBe("");
  });

  test("has a unit that systemd accepts and rates as hardened", async () => {
    const { root } = await install();
    // It would look for the manual page on this machine, and not below the root.
    const verify = [
      "systemd-analyze",
      "verify",
      `--root=${root}`,
      "--man=no",
      "--recursive-errors=no",
      "yarrow.service",
    ];
    // The base system has no systemd, so it lacks the target that every service requires.
    appendFileSync(join(root, "usr/lib/systemd/system/sysinit.target"), "[Unit]\n");
    expect(await run(["sh", "-c", '"$@" 2>&1', "sh", ...verify])).toBe("");
    await run(["systemd-analyze", "security", "--offline=true", "--threshold=20", join(root, UNIT)]);
  });

  test("runs as its own user, and root's commands reach it", async () => {
    const system = await install();
    expect(await system.run("dpkg", "--verify", "yarrow")).toBe("");
    expect(await system.run("stat", "--format=%U:%G %a", "/var/lib/yarrow", "/etc/yarrow")).toBe(
      "yarrow:yarrow 700\nroot:yarrow 750",
    );
    const publicKey = JSON.parse(await system.run("yarrow", "auth", "new", "--json")).publicKey;
    appendFileSync(join(system.root, "etc/yarrow/yarrow.yaml"), `auth: ${publicKey}\n`);
    const service = await system.startService();
    const token = await system.run("yarrow", "token", "notes/*", "--write");
    expect(await useClient(system.namespace, URL, "notes/a")).toBe("closed with 4401");
    expect(await useClient(system.namespace, URL, "notes/a", token, "hello")).toBe("written");
    expect(await system.run("yarrow", "query", "select name from documents", "--timeout=1m")).toContain("notes/a");
    await system.run("yarrow", "backup", "/srv/notes.backup");
    await system.run("yarrow", "backup", "--verify", "/srv/notes.backup");

    const nobody = ["setpriv", "--reuid=65534", "--regid=65534", "--clear-groups", "yarrow"];
    expect(await system.run(...nobody, "--version")).toContain(version);
    await expect(system.run(...nobody, "show", "notes/a", "--data", "/var/lib/yarrow")).rejects.toThrow(
      "belongs to yarrow",
    );
    expect(await service.stop("SIGTERM")).toMatchObject({ code: 0 });
    expect(await system.run("find", "/var/lib/yarrow", "!", "-user", "yarrow")).toBe("");
  });

  test("keeps data and settings through an upgrade, and data through a removal and a purge", async () => {
    const system = await install();
    const settings = join(system.root, "etc/yarrow/yarrow.yaml");
    appendFileSync(settings, "history: 7d\n");
    const edited = readFileSync(settings, "utf8");
    const service = await system.startService();
    await useClient(system.namespace, URL, "notes/a", "", "hello");
    await service.stop("SIGTERM");

    const scratch = mkdtempSync(join(folder, "next-"));
    const options = { version: "99.0.0", architecture: ARCHITECTURE, fast: true, scratch } as const;
    const next = await buildDebianPackage({ ...options, out: join(system.root, "srv") });
    await system.run("dpkg", "--install", `/srv/${next}`);
    expect(readFileSync(settings, "utf8")).toBe(edited);
    const secrets = ["etc/yarrow/environment", "etc/yarrow/tls/key.pem", "etc/systemd/system/yarrow.service.d/s3.conf"];
    for (const path of secrets) {
      mkdirSync(dirname(join(system.root, path)), { recursive: true });
      appendFileSync(join(system.root, path), "# secret\n");
    }
    await system.run("dpkg", "--remove", "yarrow");
    expect(secrets.filter((path) => existsSync(join(system.root, path)))).toEqual(secrets);
    expect(readFileSync(settings, "utf8")).toBe(edited);
    expect(await system.run("dpkg", "--purge", "yarrow")).toContain("Keeping the data in /var/lib/yarrow");
    for (const path of ["etc/yarrow", "usr/lib/yarrow", "usr/bin/yarrow", UNIT, ...secrets])
      expect(existsSync(join(system.root, path)), path).toBe(false);

    await system.run("dpkg", "--install", `/srv/${next}`);
    await system.startService();
    expect(await useClient(system.namespace, URL, "notes/a")).toBe("hello");
  });
});

/** Installs the package into a new minimal Debian system. */
async function install() {
  const root = join(mkdtempSync(join(folder, "system-")), "root");
  mkdirSync(root);
  await run(["tar", "--extract", "--numeric-owner", "--exclude=./dev/*", "--file", await baseSystem()], { cwd: root });
  // Otherwise dpkg syncs every file to disk.
  appendFileSync(join(root, "etc/dpkg/dpkg.cfg"), "force-unsafe-io\n");
  const namespace = await createNamespace();
  const env = { PATH: "/usr/sbin:/usr/bin" };
  const files = ["--bind", root, "/", "--proc", "/proc", "--dev", "/dev", "--ro-bind", out, "/mnt"];
  const bwrap = ["bwrap", ...files, "--chdir", "/srv", "--clearenv", "--setenv", "PATH", env.PATH, "--cap-add", "ALL"];
  const inside = (...command: string[]) => run(["nsenter", `--net=/run/netns/${namespace}`, ...bwrap, ...command]);
  await inside("dpkg", "--install", `/mnt/yarrow_${version}_${ARCHITECTURE}.deb`);

  /** Runs the unit's command as the unit's user, with only its state folder writable. */
  async function startService() {
    const setting = (name: string) => new RegExp(`^${name}=(.*)$`, "m").exec(readFileSync(join(root, UNIT), "utf8"))[1];
    const [, , uid, gid] = (await inside("getent", "passwd", setting("User"))).split(":").map(Number);
    const state = `/var/lib/${setting("StateDirectory")}`;
    const mounts = ["--bind", join(root, state), state];
    const service = start(
      { root, namespace, user: { uid, gid }, cwd: "/", env, mounts },
      setting("ExecStart").split(" "),
    );
    await service.listening();
    return service;
  }

  return { root, namespace, run: inside, startService };
}
