import { chownSync, mkdtempSync, readFileSync, readdirSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { ClassicLevel } from "classic-level";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { ROOT, readManifest } from "../release/program.ts";
import { run } from "../release/run.ts";
import { buildImage, makeLargeFolder } from "./image.ts";
import { createNamespace, createNetwork, httpGet, start, useClient } from "./sandbox.ts";

const COMPOSE = ["docker-compose", "--file", join(ROOT, "apps/peer/deploy/compose.yaml")];
const PEERS = ["peer-a", "peer-b", "peer-c"];

let folder: string;
let root: string;
let image;
let services;

// The image is built from the sources, with the context and the file that the Compose file names.
beforeAll(async () => {
  folder = makeLargeFolder();
  ({ services } = JSON.parse(await run([...COMPOSE, "--profile", "tools", "config", "--format", "json"])));
  const { context, dockerfile } = services.keys.build;
  const archive = join(folder, "image.tar");
  image = await buildImage({ archive, name: "yarrow", build: { context, file: join(context, dockerfile) } });
  await run(["tar", "--extract", "--file", archive, "--one-top-level=layout"], { cwd: folder });
  await run(["umoci", "unpack", "--image", "layout:yarrow", "bundle"], { cwd: folder });
  root = join(folder, "bundle/rootfs");
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

describe("the image", () => {
  test("has a numeric user and labels, and no sources", () => {
    expect(image.User).toBe("1000:1000");
    expect(image.Labels).toMatchObject({ "org.opencontainers.image.title": "Yarrow" });
    expect(readdirSync(root)).not.toContain("src");
  });

  test("has native modules for x86-64 and Arm", () => {
    const prebuilds = readdirSync(join(root, "opt/yarrow/node_modules/better-sqlite3/prebuilds"));
    expect(prebuilds).toEqual(expect.arrayContaining(["linux-x64.node", "linux-arm64.node"]));
  });

  test("refuses to serve without authentication", async () => {
    const { code, stderr } = await runImage(await createNamespace(), createVolume("/data")).ended;
    expect(code).toBe(1);
    expect(stderr).toContain("YARROW_LISTEN_INSECURE");
  });

  test("starts from a compile cache that the peer's user cannot change", async () => {
    const env = { YARROW_INSECURE: "true", NODE_DEBUG_NATIVE: "COMPILE_CACHE" };
    const peer = runImage(await createNamespace(), createVolume("/data"), env);
    await peer.listening();
    expect((await peer.stop("SIGTERM")).stderr).toMatch(/code cache for \S+ \S+\/daemon-peer\.js was accepted/);
    const cache = join(root, "opt/yarrow/compile-cache");
    for (const path of ["", ...readdirSync(cache, { recursive: true })]) {
      const { uid, mode } = statSync(join(cache, path));
      expect({ path, uid, othersMayWrite: (mode & 0o022) !== 0 }).toEqual({ path, uid: 0, othersMayWrite: false });
    }
  });

  test("serves as process 1 on a read-only root, stops on SIGTERM and keeps its data", async () => {
    const [namespace, volume] = [await createNamespace(), createVolume("/data")];
    const env = { YARROW_INSECURE: "true", YARROW_ADMIN: "127.0.0.1:9464", YARROW_ARCHIVE: "file:///data/archive" };
    const peer = runImage(namespace, volume, env);
    await peer.listening();
    expect(readFileSync(`/proc/${peer.pid()}/status`, "utf8")).toMatch(/^Uid:\t1000\t[^]*^NSpid:.*\t1$/m);
    await expect(peer.exec("touch", "/tmp/file")).rejects.toThrow("Read-only");
    await peer.exec(...image.Healthcheck.Test.slice(1));
    expect(await peer.exec("yarrow", "--version")).toContain(readManifest(ROOT).version);
    expect(await useClient(namespace, "ws://127.0.0.1:4321", "notes/a", "", "hello")).toBe("written");

    // Queries, backups and the archive each load files of their own, in a process or a thread.
    expect(await peer.exec("yarrow", "query", "select name from documents", "--timeout=1m")).toContain("notes/a");
    await peer.exec("yarrow", "backup", "notes.backup");
    await peer.exec("yarrow", "verify", "--deep");
    const page = await httpGet(namespace, "http://127.0.0.1:9464/console/");
    const script = new URL(/<script[^>]* src="([^"]+)"/.exec(page)[1], "http://127.0.0.1:9464/console/");
    expect(await httpGet(namespace, script.href)).not.toBe("");
    expect(await peer.stop("SIGTERM")).toMatchObject({ code: 0 });
    expect(await runImage(namespace, volume, {}, image.Healthcheck.Test.slice(2)).ended).toMatchObject({ code: 4 });

    const restore = ["restore", "file:///data/archive", "--data", "restored", "--json"];
    expect(JSON.parse((await runImage(namespace, volume, {}, restore).ended).stdout).documents.alive).toBe(1);
    await runImage(namespace, volume, env).listening();
    expect(await useClient(namespace, "ws://127.0.0.1:4321", "notes/a")).toBe("hello");
  });

  test("reads a LevelDB store, which needs a second native module", async () => {
    const volume = createVolume("/data");
    const store = new ClassicLevel(join(volume, "old"));
    await store.open();
    await store.close();
    await run(["chown", "-R", "1000", volume]);
    const command = ["import", "old", "--from", "y-leveldb", "--dry-run"];
    const mounts = ["--perms", "1777", "--tmpfs", "/tmp"];
    expect(await runImage(await createNamespace(), volume, {}, command, mounts).ended).toMatchObject({ code: 0 });
  });
});

describe("the Compose file", () => {
  test("publishes only the client ports and the console, on loopback, and keeps the signing key from the peers", () => {
    const ports = Object.values(services).flatMap((service) => service.ports ?? []);
    expect(ports.map((port) => `${port.host_ip}:${port.published}:${port.target}`)).toEqual(
      ["4321:4321", "4330:4331", "4322:4321", "4323:4321"].map((mapping) => `127.0.0.1:${mapping}`),
    );
    for (const name of PEERS) expect(services[name].volumes.map(({ source }) => source)).toEqual([name, "peer-keys"]);
  });

  test("passes the settings of an application's hooks from .env to every peer", async () => {
    const settings = {
      YARROW_AUTH: "",
      YARROW_AUTHORIZE_URL: "https://app.example/authorize",
      YARROW_BACKEND_TOKEN: "the-token-of-the-backend",
      YARROW_LOAD_URL: "https://app.example/load",
      YARROW_STORE_URL: "https://app.example/store",
      YARROW_STORE_CONTENT: "default=markdown",
      YARROW_WEBHOOK_SECRET: "the-secret-of-the-hooks",
    };
    const file = join(folder, "hooks.env");
    const lines = Object.entries(settings).map(([name, value]) => `${name}=${value}\n`);
    writeFileSync(file, lines.join(""));
    const resolved = JSON.parse(await run([...COMPOSE, "--env-file", file, "config", "--format", "json"]));
    for (const name of PEERS) expect(resolved.services[name].environment).toMatchObject(settings);
  });

  test("gives three peers that encrypt their links, need a token, and survive the loss of a volume", async () => {
    const project = await createProject();
    const peers = await project.up();
    const { stdout } = await (await project.start("token", ["notes/*", "--write"])).ended;
    const token = stdout.trim();
    const use = (peer: string, ...args: [string, ...string[]]) =>
      useClient(project.host, `ws://${project.members[peer].address}:4321`, "notes/a", ...args);
    expect(await use("peer-a", "")).toBe("closed with 4401");
    expect(await use("peer-a", token, "hello")).toBe("written");
    for (const name of PEERS) {
      await peers[name].exec("yarrow", "wait", "--links", "2", "--equal", "--timeout", "2m");
      expect(await use(name, token)).toBe("hello");
      const { links, problems } = JSON.parse(await peers[name].exec("yarrow", "status", "--json"));
      expect(links.map(({ protection }) => protection)).toEqual(["peers", "peers"]);
      expect(problems).toEqual([]);
    }
    expect(await httpGet(project.host, `http://${project.members["peer-b"].address}:9464/metrics`)).toContain(
      "yarrow_",
    );

    for (const peer of Object.values(peers)) expect(await peer.stop("SIGTERM")).toMatchObject({ code: 0 });
    project.volumes.delete("peer-a");
    await project.up();
    // The keys are the same as before, and a healthy peer has caught up.
    expect(await use("peer-a", token)).toBe("hello");
  });

  test("serves the console while its service runs, and shows documents only after authentication", async () => {
    const project = await createProject();
    await project.up();
    const { published, target } = services["peer-a"].ports[1];
    const origin = `http://127.0.0.1:${published}`;
    // curl does the work of the published port.
    const route = ["--connect-to", `127.0.0.1:${published}:${project.members["peer-a"].address}:${target}`];
    const get = (path: string, ...flags: string[]) => httpGet(project.host, origin + path, ...route, ...flags);
    // Exit code 7 means that curl could not connect.
    await expect(get("/console/")).rejects.toMatchObject({ code: 7 });

    const relay = await project.start("console");
    await relay.listening();
    const url = new URL(relay.output.stdout.trim());
    expect(url.origin).toBe(origin);
    expect(await get(url.pathname)).toContain("<script");
    await expect(get("/documents")).rejects.toMatchObject({ stdout: expect.stringContaining("admin token") });
    const code = url.hash.slice("#code=".length);
    const { token } = JSON.parse(await get("/console/token", "--request", "POST", "--oauth2-bearer", code));
    expect(JSON.parse(await get("/documents", "--oauth2-bearer", token)).documents).toEqual([]);
    expect(await relay.stop("SIGINT")).toMatchObject({ code: 0 });
  });
});

/** Like a new named volume, it has the owner of the folder that it will be mounted on. */
function createVolume(target: string): string {
  const volume = mkdtempSync(join(folder, "volume-"));
  const { uid, gid } = statSync(join(root, target));
  chownSync(volume, uid, gid);
  return volume;
}

function sandbox(namespace: string, env: Record<string, string>, mounts: string[]) {
  const [uid, gid] = image.User.split(":").map(Number);
  const own = Object.fromEntries(image.Env.map((variable) => variable.split(/=(.*)/, 2)));
  return { root, namespace, user: { uid, gid }, cwd: image.WorkingDir, env: { ...own, ...env }, mounts };
}

function runImage(namespace: string, volume: string, env = {}, command = image.Cmd, mounts: string[] = []) {
  return start(sandbox(namespace, env, ["--bind", volume, "/data", ...mounts]), [...image.Entrypoint, ...command]);
}

/** Runs the services that docker-compose resolved the file to, in place of the Docker engine. */
async function createProject() {
  const { host, members } = await createNetwork(PEERS);
  const hosts = join(folder, "hosts");
  writeFileSync(hosts, PEERS.map((name) => `${members[name].address} ${name}\n`).join(""));
  const volumes = new Map<string, string>();

  async function startService(name: string, args?: string[]) {
    const { entrypoint, command, environment, tmpfs, volumes: wanted, network_mode: mode } = services[name];
    const mounts = ["--ro-bind", hosts, "/etc/hosts", ...tmpfs.flatMap((path) => ["--perms", "1777", "--tmpfs", path])];
    for (const { source, target, read_only: isReadOnly } of wanted) {
      if (!volumes.has(source)) volumes.set(source, createVolume(target));
      mounts.push(isReadOnly ? "--ro-bind" : "--bind", volumes.get(source), target);
    }
    const namespace =
      mode === "none" ? await createNamespace() : members[mode?.replace("service:", "") ?? name].namespace;
    // `docker-compose config` keeps the file's escape for a dollar sign.
    const words = [...(entrypoint ?? image.Entrypoint), ...(args ?? command ?? image.Cmd)];
    return start(
      sandbox(namespace, environment, mounts),
      words.map((word) => word.replaceAll("$$", "$")),
    );
  }

  /** Like `docker compose up --wait`. */
  async function up() {
    expect(await (await startService("keys")).ended).toMatchObject({ code: 0 });
    const peers = {};
    for (const name of PEERS) {
      expect(services[name].depends_on.keys.condition).toBe("service_completed_successfully");
      peers[name] = await startService(name);
    }
    for (const name of PEERS) {
      await peers[name].listening();
      await expect.poll(() => peers[name].exec(...services[name].healthcheck.test.slice(1))).toBeTypeOf("string");
    }
    return peers;
  }

  return { host, members, volumes, start: startService, up };
}
