/** CouchDB for a page with PouchDB. Two databases of one process stand for the two servers. */
import { type ChildProcess, spawnSync } from "node:child_process";
import { mkdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { competitor } from "../../servers/contenders.ts";
import { freePort, kill, launch } from "../../servers/processes.ts";
import { waitUntil } from "../../waiting.ts";
import { batchesOf } from "./dataset.ts";
import type { Pump, RecordServers } from "./dataset.ts";
import { pageFile } from "./page.ts";

/** Ten times PouchDB's default, which saves round trips and transactions. */
export const POUCHDB_BATCH = 1_000;
const DATABASES = ["first", "second"] as const;

export function hasCouchDb(): boolean {
  return spawnSync("sh", ["-c", "command -v couchdb"]).status === 0;
}

/** Starts a server without waiting for it. `before` is a prefix for its command. */
export async function launchCouchDb(
  folder: string,
  password: string,
  ip = "127.0.0.1",
  before: readonly string[] = [],
): Promise<{ readonly child: ChildProcess; readonly port: number }> {
  const port = await freePort();
  const [ini, args] = [join(folder, "local.ini"), join(folder, "vm.args")];
  await mkdir(folder);
  await writeFile(ini, configOf(folder, ip, port, password));
  // Without a node name, Erlang starts no port mapper that would outlive the benchmark.
  // Its idle schedulers must not spin, because other servers share the cores.
  await writeFile(args, "+SDio 16\n+sbwt none\n+sbwtdcpu none\n+sbwtdio none\n+Bd -noinput\n");
  const [program, ...words] = [...before, "couchdb"];
  const child = launch(program, words, { COUCHDB_ARGS_FILE: args, COUCHDB_INI_FILES: `etc/default.ini ${ini}` });
  child.stdout?.resume();
  child.stderr?.pipe(process.stderr);
  return { child, port };
}

export async function startCouchDb(folder: string, pumps: readonly Pump[]): Promise<RecordServers> {
  const password = crypto.randomUUID();
  const { child, port } = await launchCouchDb(folder, password);
  const headers = { "content-type": "application/json", authorization: `Basic ${btoa(`admin:${password}`)}` };
  const ask = async <Answer>(method: string, path: string, body?: object): Promise<Answer> => {
    const init = { method, headers, ...(body && { body: JSON.stringify(body) }) };
    const response = await fetch(`http://127.0.0.1:${port}/${path}`, init);
    if (!response.ok) throw new Error(`CouchDB answered ${method} /${path} with ${await response.text()}`);
    return (await response.json()) as Answer;
  };
  await waitUntil(() => ask("GET", "_users").then(() => true), { timeoutMs: 120_000, describe: () => "CouchDB" });
  for (const database of DATABASES) {
    await ask("PUT", database);
    await ask("PUT", `${database}/_security`, {});
    // A revision is a hash of the content, so both databases get the same ones.
    for (const batch of batchesOf(pumps, POUCHDB_BATCH))
      await ask("POST", `${database}/_bulk_docs`, { docs: batch.map(({ name, value }) => ({ _id: name, ...value })) });
  }
  const read = (path: string): Promise<string> => readFile(competitor(`node_modules/pouchdb/${path}`), "utf8");
  const pouchDb = JSON.parse(await read("package.json")) as { version: string };
  const couchDb = await ask<{ version: string }>("GET", "");
  return {
    name: `PouchDB ${pouchDb.version} + CouchDB ${couchDb.version}`,
    ports: [port, port],
    script: `${await read("dist/pouchdb.min.js")};\n${await readFile(pageFile("records-pouchdb.js"), "utf8")}`,
    settings: (server, host) => ({ url: `http://${host}/${DATABASES[server]}`, batchSize: POUCHDB_BATCH }),
    change: async (names) => {
      for (const path of DATABASES.flatMap((database) => names.map((one) => `${database}/${encodeURIComponent(one)}`)))
        await ask("PUT", path, { ...(await ask<object>("GET", path)), status: "changed" });
    },
    [Symbol.asyncDispose]: () => kill(child, "SIGKILL"),
  };
}

function configOf(folder: string, ip: string, port: number, password: string): string {
  return `[couchdb]
single_node = true
database_dir = ${folder}
view_index_dir = ${folder}
[smoosh]
state_dir = ${folder}
[chttpd]
bind_address = ${ip}
port = ${port}
enable_cors = true
[cors]
origins = *
credentials = true
[log]
level = critical
[admins]
admin = ${password}
`;
}
