/** The unit's reload command, run by a shell as systemd would run it. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { expect, onTestFinished, test } from "vitest";
import { COMMAND, Running, Workbench } from "../../test/helpers/command.ts";
import { run } from "../release/run.ts";

const unit = readFileSync(new URL("../debian/yarrow.service", import.meta.url), "utf8");
const [, script] = /^ExecReload=\/bin\/sh -c '(.*)'$/m.exec(unit);
const reload = (pid) => run(["sh", "-c", script], { env: { ...process.env, MAINPID: String(pid) } });

test("a reload right after the start does not kill the peer, and a later one reloads its settings", async () => {
  const bench = new Workbench();
  const peer = new Running(spawn(process.execPath, [COMMAND, "serve", "--data", bench.folder, "--listen=127.0.0.1:0"]));
  onTestFinished(async () => {
    await peer.end("SIGKILL");
    await bench.clean();
  });
  await reload(peer.child.pid);
  await peer.lines(1);
  await reload(peer.child.pid);
  await peer.until(() => peer.stderr.includes("reloaded the settings"));
  expect(await peer.end()).toBe(0);
});

test("a reload fails instead of waiting if the peer has exited", async () => {
  const exited = spawn("true");
  await once(exited, "exit");
  await expect(reload(exited.pid)).rejects.toThrow("No such process");
});
