/** A CouchDB server with one database and continuous replication, at its default settings and without TLS. */
import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { kill } from "../../servers/processes.ts";
import { launchCouchDb } from "../records/couchdb.ts";
import { pause, waitUntil } from "../../waiting.ts";
import type { Place, Site } from "./site.ts";

const PASSWORD = crypto.randomUUID();

export async function startCouchDbSite({ folder, host, ip = "127.0.0.1" }: Place): Promise<Site & { version: string }> {
  const before = host?.command([]) ?? [];
  const { child, port } = await launchCouchDb(folder, PASSWORD, ip, before);
  const urlOf = (address: string, path: string): string => `http://admin:${PASSWORD}@${address}/${path}`;
  // Unlike fetch, curl can run in the server's namespace.
  const ask = async <Answer>(method: string, path: string, body?: object): Promise<Answer> => {
    const data = body === undefined ? [] : ["-H", "content-type: application/json", "--data-binary", "@-"];
    const [program, ...words] = [...before, "curl", "-fsS", "--noproxy", "*", "-X", method, ...data];
    const run = promisify(execFile)(program, [...words, urlOf(`${ip}:${port}`, path)]);
    run.child.stdin!.on("error", () => {}).end(JSON.stringify(body));
    return JSON.parse((await run).stdout) as Answer;
  };
  const isUp = (): Promise<boolean> => pause(500).then(() => ask("GET", "_users").then(() => true));
  await waitUntil(isUp, { timeoutMs: 120_000, describe: () => "CouchDB" });
  await ask("PUT", "db");
  let jobs: object[] = [];
  const replicate = async (more = {}): Promise<void> => {
    for (const job of jobs) await ask("POST", "_replicate", { ...job, continuous: true, ...more });
  };
  return {
    port,
    version: (await ask<{ version: string }>("GET", "")).version,
    put: (records) =>
      ask("POST", "db/_bulk_docs", { docs: Object.entries(records).map(([_id, value]) => ({ _id, ...value })) }),
    change: async (name, status) => ask("PUT", `db/${name}`, { ...(await ask<object>("GET", `db/${name}`)), status }),
    count: async () => (await ask<{ doc_count: number }>("GET", "db")).doc_count,
    link: (address, role) => {
      const [here, there] = [urlOf(`${ip}:${port}`, "db"), urlOf(address, "db")];
      jobs = [{ source: there, target: here }, ...(role === "follower" ? [] : [{ source: here, target: there }])];
      return replicate();
    },
    reconnect: async (between) => {
      await replicate({ cancel: true });
      await between();
      await replicate();
    },
    [Symbol.asyncDispose]: () => kill(child, "SIGKILL"),
  };
}
