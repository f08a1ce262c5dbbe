/** Where the daemon keeps its compiled code. */
import { chmodSync, existsSync, mkdirSync, mkdtempSync, readdirSync, realpathSync } from "node:fs";
import { statSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { createCacheFolder } from "../../src/serve/compile-cache.ts";
import { Workbench } from "../helpers/command.ts";

const bench = new Workbench();
afterAll(() => bench.clean());

const user = process.geteuid!();

function createHome() {
  const home = realpathSync(mkdtempSync(join(bench.folder, "home-")));
  const caches = join(home, ".cache");
  mkdirSync(caches, { mode: 0o700 });
  return { home, caches, own: join(caches, "yarrow") };
}

function start(home: string, variables = {}) {
  const unset = { NODE_COMPILE_CACHE: undefined, NODE_DISABLE_COMPILE_CACHE: undefined, XDG_CACHE_HOME: undefined };
  const words = ["serve", "--data", join(home, "data"), "--listen", "127.0.0.1:0"];
  return bench.start(words, { ...unset, HOME: home, ...variables });
}

const startAndStop = async (home: string, variables = {}) => (await start(home, variables)).end();

describe("the compile cache", () => {
  it("gets a private folder, which is used again", () => {
    const { caches, own } = createHome();
    expect([createCacheFolder(caches, user), createCacheFolder(caches, user)]).toEqual([own, own]);
    expect(statSync(own).mode & 0o777).toBe(0o700);
  });

  it.each(["home", "caches", "own"] as const)("is not used if other users can write to the folder %s", (open) => {
    const folders = createHome();
    mkdirSync(folders.own, { mode: 0o700 });
    for (const mode of [0o770, 0o707]) {
      chmodSync(folders[open], mode);
      expect(createCacheFolder(folders.caches, user)).toBeUndefined();
    }
  });

  it("is not used if its folder is a link into a shared one", () => {
    const [{ caches, own }, shared] = [createHome(), createHome()];
    chmodSync(shared.home, 0o777);
    symlinkSync(shared.caches, own);
    expect(createCacheFolder(caches, user)).toBeUndefined();
  });

  it("creates nothing in the home of another user", () => {
    const { caches } = createHome();
    expect(createCacheFolder(caches, user + 1)).toBeUndefined();
    expect(readdirSync(caches)).toEqual([]);
  });

  it("is written by a daemon, unless it is turned off", LONG, async () => {
    const { home, own } = createHome();
    expect(await startAndStop(home, { NODE_DISABLE_COMPILE_CACHE: "1" })).toBe(0);
    expect(existsSync(own)).toBe(false);
    const running = await start(home);
    // It must not wait for the exit, which a power failure would prevent.
    expect(readdirSync(own, { recursive: true }).length).toBeGreaterThan(1);
    expect(await running.end()).toBe(0);
  });

  it("has only a few files, because the daemon has a bundle of its own", async () => {
    const { home, own } = createHome();
    expect(await startAndStop(home)).toBe(0);
    // Most of them are the modules of better-sqlite3, which is not bundled.
    expect(readdirSync(own, { recursive: true }).length).toBeLessThan(40);
  });

  it("does not keep a daemon from running if its folder is missing or unusable", LONG, async () => {
    const { home, own } = createHome();
    const missing = join(home, "missing");
    expect(await startAndStop(home, { XDG_CACHE_HOME: missing })).toBe(0);
    expect([existsSync(missing), existsSync(own)]).toEqual([false, false]);
    writeFileSync(own, "", { mode: 0o400 });
    expect(await startAndStop(home)).toBe(0);
  });
});
