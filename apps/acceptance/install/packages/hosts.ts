/** Tries the packed file under a watcher, with preloads, through a file tracer and in a Next.js standalone build. */
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { cpSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { createInterface } from "node:readline";
import { freePort } from "@yarrow/testing/free-port";
import { LIMIT_MS, run } from "@yarrow/testing/run";

const TOOLS = ["next@16.5.3", "react@19", "react-dom@19", "@vercel/nft@1"];
const SUCCESS = /the peer works/;

const IMPORTS = `import { createPeer } from "@yarrow/core"; import { peerOptions, useAndClose } from "#workload";`;
const FILES = {
  "package.json": JSON.stringify({ private: true, type: "module", imports: { "#workload": "./workload.mjs" } }),
  "workload.mjs": readFileSync(join(import.meta.dirname, "workload.mjs"), "utf8"),
  "service.mjs": `${IMPORTS} console.log(await useAndClose(await createPeer(peerOptions())));`,
  "service.cjs": `const { peerOptions, useAndClose } = require("./workload.mjs");
    require("@yarrow/core").createPeer(peerOptions()).then(useAndClose).then(console.log);`,
  "prints.cjs": `console.log("tracing has started");
    const { parentPort } = require("node:worker_threads");
    if (parentPort) setInterval(() => parentPort.postMessage({ kind: "done" }), 10);`,
  "listens.cjs": `require("node:net").createServer().listen("preload.sock").unref();`,
  "trace.mjs": `import { nodeFileTrace } from "@vercel/nft";
    // The cache holds only what each file imports, so each service still gets its own list.
    const cache = {};
    const lists = {};
    for (const service of process.argv.slice(2)) lists[service] = [...(await nodeFileTrace([service], { cache })).fileList];
    console.log(JSON.stringify(lists));`,
  "next.config.mjs": `export default {
    output: "standalone", serverExternalPackages: ["@yarrow/core"], experimental: { agentUpgrade: false } };`,
  "app/[name]/route.js": `${IMPORTS}
    const getPeer = () => (globalThis.peer ??= createPeer(peerOptions()));
    export const GET = async () => new Response(await getPeer().then(useAndClose).catch((error) => error.stack));`,
};

/** Each takes the folder of {@link installHosts}. A build runs beside that folder, where it finds no other packages. */
export const HOSTS: Record<string, (folder: string) => Promise<void>> = {
  async "node --watch"(folder) {
    const end = /(Completed|Failed) running/;
    await whileRunning(["--watch", "service.mjs"], folder, {}, end, (output) => assert.match(output, SUCCESS));
  },
  async "preloads that print or listen"(folder) {
    for (const preload of ["prints.cjs", "listens.cjs"])
      assert.match(await run(["env", `NODE_OPTIONS=--require ./${preload}`, "node", "service.mjs"], folder), SUCCESS);
  },
  async "a file tracer"(folder) {
    const services = ["service.mjs", "service.cjs"];
    const lists = JSON.parse(await run(["node", "trace.mjs", ...services], folder)) as Record<string, string[]>;
    for (const service of services) {
      const shipped = `${folder}-${service}`;
      for (const file of lists[service]!) cpSync(join(folder, file), join(shipped, file));
      assert.match(await run(["node", service], shipped), SUCCESS);
    }
  },
  async "a Next.js standalone build"(folder) {
    await run(["env", "NEXT_TELEMETRY_DISABLED=1", "next", "build"], folder);
    const shipped = `${folder}-next`;
    cpSync(join(folder, ".next/standalone"), shipped, { recursive: true, verbatimSymlinks: true });
    const env = { HOSTNAME: "127.0.0.1", PORT: String(await freePort()), NEXT_TELEMETRY_DISABLED: "1" };
    await whileRunning(["server.js"], shipped, env, /Ready/, async () => {
      assert.match(await (await fetch(`http://127.0.0.1:${env.PORT}/use`)).text(), SUCCESS);
    });
  },
};

export async function installHosts(folder: string, tarball: string): Promise<string> {
  for (const [name, text] of Object.entries(FILES)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  await run(["npm", "install", "--ignore-scripts", tarball, ...TOOLS], folder);
  return folder;
}

/** Starts Node.js, calls `use` with its output once a line matches, and then ends it. */
async function whileRunning(
  args: string[],
  cwd: string,
  env: NodeJS.ProcessEnv,
  awaited: RegExp,
  use: (output: string) => unknown,
): Promise<void> {
  const child = spawn(process.execPath, args, { cwd, env: { ...process.env, ...env }, timeout: LIMIT_MS });
  const ended = once(child, "exit");
  let output = "";
  child.stderr.on("data", (bytes) => (output += String(bytes)));
  try {
    for await (const line of createInterface(child.stdout)) {
      output += `${line}\n`;
      if (awaited.test(line)) return void (await use(output));
    }
    throw new Error(`node ${args.join(" ")} ended early: ${output}`);
  } finally {
    child.kill("SIGKILL");
    await ended;
  }
}
