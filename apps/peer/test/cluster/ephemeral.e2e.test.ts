/** The daemon with `--ephemeral`. */
import { spawn } from "node:child_process";
import { join } from "node:path";
import { afterAll, expect, onTestFinished, test } from "vitest";
import { hasStaging, holdAt, startGiver } from "@yarrow/core/test/database-transfer/transfers.ts";
import { startPeer, until } from "@yarrow/core/test/peers.ts";
import { freePort } from "@yarrow/testing/free-port";
import { COMMAND, eventually, run, Running, Workbench } from "../helpers/command.ts";

const bench = new Workbench();
afterAll(() => bench.clean());

async function startCutOff(name, deadline) {
  const lasting = await startPeer({ cluster: "shop" });
  await lasting.pauseLinks(true);
  const addresses = ["--listen", "127.0.0.1:0", "--admin", "127.0.0.1:0", "--peer", lasting.url];
  const words = ["serve", "--data", join(bench.folder, name), "--cluster", "shop", "--ephemeral", deadline];
  const daemon = await bench.start([...words, ...addresses]);
  expect(await run(["link", "skip-sync", "--data", join(bench.folder, name)])).toMatchObject({ code: 0 });
  expect(await run(["append", "order", "one tea", "--data", join(bench.folder, name)])).toMatchObject({ code: 0 });
  return { lasting, daemon };
}

test("[EPH4, EPH14] SIGTERM waits for the hand-over, also when it is repeated", async () => {
  const { lasting, daemon } = await startCutOff("patient", "2m");
  const ended = daemon.end();
  await daemon.until(() => daemon.stderr.includes("closing"));
  // Signals that are less than 300 ms apart count as one in any case.
  const repeatsUntil = performance.now() + 1_000;
  await until(() => (void daemon.end(), performance.now() > repeatsUntil));
  await lasting.pauseLinks(false);
  expect(await ended).toBe(0);
  expect(lasting.documents()).toMatchObject([{ name: "order" }]);
});

test("[EPH7] after the deadline, the daemon exits with an error that names what is missing", async () => {
  const { daemon } = await startCutOff("hurried", "200ms");
  expect(await daemon.end()).toBe(1);
  expect(daemon.stderr).toContain("YARROW_HANDOVER_FAILED");
  expect(daemon.stderr).toContain('writes to "order"');
});

test("[EPH8] a killed instance is not listed", async () => {
  const { lasting, daemon } = await startCutOff("killed", "yes");
  await lasting.pauseLinks(false);
  await eventually(
    async () => lasting.documents(),
    ({ length }) => length === 1,
  );
  await daemon.end("SIGKILL");
  await expect.poll(() => lasting.status()).toMatchObject({ links: [], membership: { peers: 1 }, problems: [] });
});

test("[DBT5] an instance is alive during a database transfer, and starts from a new copy after a kill", async () => {
  const giver = await startGiver({ authorize: undefined });
  const data = join(bench.folder, "transfer");
  const address = `127.0.0.1:${await freePort()}`;
  const words = [
    "serve",
    "--data",
    data,
    "--listen",
    address,
    "--peer",
    giver.url,
    "--ephemeral",
    "--database-transfer",
  ];
  const { reached } = holdAt("end");
  const child = spawn(process.execPath, [COMMAND, ...words]);
  onTestFinished(() => void child.kill("SIGKILL"));
  const killed = new Running(child);
  await reached;
  await until(() => hasStaging({ data }));
  const statusOf = async (path) => (await fetch(`http://${address}${path}`)).status;
  expect([await statusOf("/healthz"), await statusOf("/readyz")]).toEqual([200, 503]);
  await killed.end("SIGKILL");
  await until(() => giver.logged("was aborted").length > 0);

  const daemon = await bench.start(words);
  await daemon.until(() => daemon.stderr.includes("starting from a copy"));
  expect(hasStaging({ data })).toBe(false);
  await until(async () => (await statusOf("/readyz")) === 200);
  expect(await run(["verify", "--deep", "--data", data])).toMatchObject({ code: 0 });
  expect(await daemon.end()).toBe(0);
});
