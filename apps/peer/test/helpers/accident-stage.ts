/** The processes, the proxy and the disks with which `accidents.e2e.test.ts` stages its accidents. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, mkdirSync, openSync, readFileSync, writeFileSync } from "node:fs";
import http from "node:http";
import { join } from "node:path";
import { expect, onTestFinished } from "vitest";
import { COMMAND, environmentWith, Running } from "./command.ts";

/** A daemon on a small disk of its own: a tmpfs in a mount namespace. */
export async function startOnSmallDisk(folder) {
  mkdirSync(folder);
  const script = 'mount -t tmpfs -o size=48m tmpfs "$0" && exec "$@"';
  const serve = ["serve", "--data", join(folder, "data"), "--listen", "127.0.0.1:0", "--admin", "127.0.0.1:0"];
  const words = ["--map-root-user", "--mount", "sh", "-c", script, folder, process.execPath, COMMAND, ...serve];
  const running = new Running(spawn("unshare", words, { env: environmentWith({}) }));
  await running.lines(1);
  const disk = `/proc/${running.child.pid}/root${folder}`;
  const token = readFileSync(join(disk, "data/admin.token"), "utf8").trim();
  const url = running.announced["admin"];
  return {
    url,
    token,
    running,
    ask: (method, path, body?) => {
      const type = typeof body === "string" ? "application/json" : "application/octet-stream";
      return fetch(url + path, {
        method,
        body,
        headers: { authorization: `Bearer ${token}`, "content-type": type, connection: "close" },
      });
    },
    fill: () =>
      expect(() => writeFileSync(join(disk, "filler"), Buffer.alloc(48 << 20), { flag: "a" })).toThrow("ENOSPC"),
  };
}

/** Forwards requests, except those for which `holds(line, request)` is true. `line` is the method and the path. */
export async function startProxy(target, holds) {
  const server = http.createServer((request, response) => {
    if (holds(`${request.method} ${request.url}`, request)) return;
    const headers = { ...request.headers, host: new URL(target).host };
    const onward = http.request(target + request.url, { method: request.method, headers }, (answer) =>
      answer.pipe(response.writeHead(answer.statusCode, answer.headers)),
    );
    request.pipe(onward.on("error", () => response.destroy()));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => {
    server.closeAllConnections();
    server.close();
  });
  return `http://127.0.0.1:${server.address().port}`;
}

/** Starts a command, whose stdout the caller reads or closes. With `isFull`, no file grows past a few blocks. */
export function launch(words, { isFull = false, toFullDevice = false, variables = {} }) {
  const script = `${isFull ? "ulimit -f 64; trap '' XFSZ; " : ""}exec "$@"`;
  const stdout = toFullDevice ? openSync("/dev/full", "w") : "pipe";
  const child = spawn("sh", ["-c", script, "sh", process.execPath, COMMAND, ...words], {
    stdio: ["ignore", stdout, "pipe"],
    env: environmentWith(variables),
  });
  if (toFullDevice) closeSync(stdout);
  onTestFinished(() => void child.kill("SIGKILL"));
  const said = { stdout: "", stderr: "" };
  child.stderr.on("data", (text) => (said.stderr += text));
  const ended = once(child, "close").then(([code, signal]) => ({ code: code ?? signal, ...said }));
  return { child, said, ended, read: () => child.stdout?.on("data", (text) => (said.stdout += text)) };
}
