import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { sweep } from "@yarrow/testing/rounds";
import { COMMAND, eventually, run, Workbench } from "../helpers/command.ts";

const bench = new Workbench();
afterAll(() => bench.clean());

const LOOPBACK = ["--listen", "127.0.0.1:0"];

describe("a hang-up", () => {
  test.each(sweep(["SIGHUP", "SIGUSR1", "SIGUSR2"] as const))(
    "[OPS10] %s does not end a peer without a terminal",
    async (signal) => {
      const data = join(bench.folder, signal);
      const peer = await bench.start(["serve", "--data", data, ...LOOPBACK]);
      peer.child.kill(signal);
      await peer.until(() => peer.stderr.includes(`"signal":"${signal}"`));
      expect((await run(["status", "--data", data])).code).toBe(0);
      expect(await peer.end()).toBe(0);
      expect(peer.stderr).not.toContain("Debugger");
    },
  );

  test("[OPS10] applies the new log level, and reports settings that are invalid or need a restart", async () => {
    const file = join(bench.folder, "yarrow.yaml");
    const settings = `data: ${join(bench.folder, "reload")}\nlisten: 127.0.0.1:0\n`;
    writeFileSync(file, settings);
    const peer = await bench.start(["serve", "--config", file]);
    writeFileSync(file, `${settings}history: soon\n`);
    peer.child.kill("SIGHUP");
    await peer.until(() => peer.stderr.includes("the settings are invalid"));
    expect(peer.stderr).toContain("soon");
    writeFileSync(file, `${settings}history: 7d\nlog-level: warn\n`);
    peer.child.kill("SIGHUP");
    await peer.until(() => peer.stderr.includes('"settings":["history"]'));
    expect(await peer.end()).toBe(0);
    expect(peer.stderr).not.toContain('"msg":"closed"');
  });

  test("[OPS10] ends a peer whose log is on the terminal that was closed, in good order", async () => {
    const data = join(bench.folder, "terminal");
    const words = [process.execPath, COMMAND, "serve", "--data", data, ...LOOPBACK];
    // It holds the other side of a terminal: killed, it is a window that is closed.
    const window = spawn("bash", ["-c", 'exec script --quiet --command "$0" /dev/null', `exec ${words.join(" ")}`], {
      stdio: ["ignore", "pipe", "ignore"],
    });
    await once(window.stdout, "data");
    await eventually(
      () => run(["status", "--data", data]),
      ({ code }) => code === 0,
    );
    window.kill("SIGKILL");
    await eventually(
      () => run(["status", "--data", data]),
      ({ code }) => code === 4,
    );
    // One that died of the signal would have left it.
    expect(existsSync(join(data, "control.sock"))).toBe(false);
  });
});
