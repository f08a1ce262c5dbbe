/** Real processes on one SQLite file, which are killed while they work. */
import { spawn } from "node:child_process";
import { createHash } from "node:crypto";
import { once } from "node:events";
import { join } from "node:path";
import { createInterface } from "node:readline";
import * as fc from "fast-check";
import { expect, it, onTestFinished } from "vitest";
import { seeds } from "@yarrow/testing/rounds";
import { startPeer, until } from "@yarrow/core/test/peers.ts";
import { outbox } from "../../src/outbox.ts";
import { Wire, startClient, storedText } from "../clients.ts";
import { stored } from "../collection/collections.ts";
import { newFile, openStorage } from "./databases.ts";

const KILLS = 8;

async function startSite() {
  const peer = await startPeer({ authorize: () => ({ user: "ann", access: "manage" }) });
  const [wire, file, reports] = [await Wire.to(peer), newFile(), []];
  /** `heard` gets the number of the process's reports so far. */
  const start = (run, heard = (_count) => {}) => {
    const words = ["--conditions=yarrow-src", join(import.meta.dirname, "../scanner-child.ts"), wire.url, file, run];
    const child = spawn(process.execPath, words, { stdio: ["ignore", "pipe", "inherit"] });
    const own = [];
    createInterface(child.stdout).on("line", (line) => (reports.push(line.split(" ")), heard(own.push(line))));
    const kill = () => void child.kill("SIGKILL");
    onTestFinished(kill);
    return { own, pid: child.pid, kill, ended: once(child, "close") };
  };
  return { peer, wire, file, reports, start };
}

async function expectEverythingOnce({ peer, wire, file, reports }) {
  wire.mode = "up";
  const { storage, database } = openStorage(file);
  expect(database.prepare("PRAGMA integrity_check").get().integrity_check).toBe("ok");
  await outbox(startClient({ peers: [wire.url], offline: "ann", storage })).saved();
  const [all, text] = [await stored(peer, "scans/all"), (await storedText(peer)) ?? ""];
  for (const [kind, mark, id] of reports) {
    if (kind === "patch") expect([await stored(peer, `scans/${mark}`), all[mark]]).toEqual([{ mark }, true]);
    if (kind === "edit") expect(text.split(`<${mark}>`), mark).toHaveLength(2);
    if (kind !== "file") continue;
    const sha256 = createHash("sha256").update(mark.repeat(10_000)).digest("hex");
    expect(await peer.files(`scans/${mark}`)).toMatchObject([{ id, sha256 }]);
  }
  // A killed process may have stored more than it has reported, but only whole marks, each once.
  const marks = text.match(/<\d+-\d+>/g) ?? [];
  expect([...new Set(marks)].join("")).toBe(text);
  for await (const { name, value } of peer.records({ prefix: "scans/" }))
    if (name !== "scans/all") expect(value).toEqual({ mark: name.slice("scans/".length) });
  expect((await peer.conflicts()).filter(({ version }) => version !== undefined)).toEqual([]);
}

it.for(seeds(2))(
  "[NAT3] all that a killed client has reported as stored reaches the peer once (seed %i)",
  async (seed) => {
    const site = await startSite();
    const kills = await fc.sample(fc.tuple(fc.integer({ min: 1, max: 25 }), fc.nat(8)), { seed, numRuns: KILLS });
    for (const [run, [reports, delayMs]] of kills.entries()) {
      // The driver changes with each run, and the network with every second one.
      site.wire.mode = run & 2 ? "down" : "up";
      const child = site.start(run, (count) => count === reports && setTimeout(child.kill, delayMs));
      expect(await child.ended).toEqual([null, "SIGKILL"]);
    }
    expect(new Set(site.reports.map(([kind]) => kind))).toEqual(new Set(["patch", "edit", "file"]));
    await expectEverythingOnce(site);
  },
);

it("[NAT6] a second process fails, cannot log out, and gets the file when the first has ended", async () => {
  const site = await startSite();
  site.wire.cut();
  const first = site.start(0, (count) => count === 6 && process.kill(first.pid, "SIGSTOP"));
  await until(() => first.own.length >= 6);
  const second = site.start(1, (count) => count === 7 && second.kill());
  await until(() => second.own.length > 0);
  expect(second.own).toEqual(["failed database is locked"]);
  const third = openStorage(site.file);
  const client = startClient({ peers: [site.wire.url], offline: "ann", storage: third.storage });
  await expect(client.logout()).rejects.toMatchObject({ code: "storage" });
  await third.close();
  first.kill();
  await second.ended;
  expect(second.own).toContain("edit 1-0");
  await expectEverythingOnce(site);
});
