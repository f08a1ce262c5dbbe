/** nginx with TLS in front of a peer. Needs `nginx` and `openssl` on the PATH. */
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { mkdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { freePort } from "../../servers/processes.ts";
import { waitUntil } from "../../waiting.ts";

export interface Nginx extends AsyncDisposable {
  readonly url: string;
  /** How many requests have ended, including preflight requests. */
  requests(): Promise<number>;
}

const CERTIFICATE = "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 1 -subj /CN=localhost";
const TEMPORARY_PATHS = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"];

export async function startNginx(folder: string, peerPort: number, protocol: "HTTP/1.1" | "HTTP/2"): Promise<Nginx> {
  await mkdir(folder, { recursive: true });
  const words = [...CERTIFICATE.split(" "), "-keyout", "tls.key", "-out", "tls.crt"];
  execFileSync("openssl", words, { cwd: folder, stdio: "pipe" });
  const port = await freePort();
  const config = `
    daemon off;
    master_process off;
    pid nginx.pid;
    events {}
    http {
      access_log access.log;
      ${TEMPORARY_PATHS.map((kind) => `${kind}_temp_path ${kind};`).join(" ")}
      server {
        listen 127.0.0.1:${port} ssl ${protocol === "HTTP/2" ? "http2" : ""};
        ssl_certificate tls.crt;
        ssl_certificate_key tls.key;
        location / {
          proxy_pass http://127.0.0.1:${peerPort};
          proxy_http_version 1.1;
          proxy_buffering off;
        }
      }
    }`;
  await writeFile(join(folder, "nginx.conf"), config);
  const child = spawn("nginx", ["-p", folder, "-c", "nginx.conf", "-e", "error.log"], { stdio: "inherit" });
  await once(child, "spawn");
  const exited = once(child, "exit");
  // It writes this file once it listens.
  await waitUntil(() => existsSync(join(folder, "nginx.pid")), { describe: () => "nginx to start" });
  return {
    url: `wss://127.0.0.1:${port}`,
    requests: async () => (await readFile(join(folder, "access.log"), "utf8")).split("\n").length - 1,
    [Symbol.asyncDispose]: async () => {
      child.kill();
      await exited;
    },
  };
}
