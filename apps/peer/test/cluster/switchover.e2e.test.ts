/** A switchover, a failover and the old writer's return, between processes on slow links and under writes. */
import { randomBytes } from "node:crypto";
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { exportDocuments } from "@yarrow/core";
import { connectControl } from "@yarrow/core/command";
import { afterAll, expect, test } from "vitest";
import { Workbench } from "../helpers/command.ts";
import { say } from "../helpers/say.ts";
import { startSlowLine } from "./slow-line.ts";

const BYTES_PER_SECOND = 125_000;
/** It takes the link about four seconds. */
const BACKLOG = { records: 25, bytes: 20_000 };
const bench = new Workbench();
afterAll(() => bench.clean());

async function yarrow(data, ...words) {
  const outcome = await say([...words, "--data", data]);
  expect(outcome.code, outcome.stderr).toBe(0);
  return outcome.stdout.trim();
}

/** Each returns the options of a peer, given the running peer that it joins. Every peer is admitted as a writer. */
const ADMISSIONS = {
  invitations: async (folder) => async (inviter) =>
    inviter === undefined
      ? []
      : [
          "--join",
          await yarrow(inviter.data, "invite", "--address", inviter.line.url, "--owner-key", join(folder, "owner.key")),
        ],
  "a shared key": async (folder) => {
    const file = join(folder, "peer.key");
    await say(["key", "--file", file]);
    return async () => ["--key", file];
  },
  "a trust list": async (folder) => {
    const file = join(folder, "trust.txt");
    const lines = [];
    for (const name of ["a", "b", "c"]) lines.push(`writer ${await yarrow(join(folder, name), "key")}\n`);
    writeFileSync(file, lines.join(""));
    return async () => ["--trust", file];
  },
};

/** Other peers reach it only through its slow `line`. */
async function serve(data, upstream, options) {
  const peers = upstream === undefined ? [] : ["--role", "follower", "--peer", upstream.line.url];
  const common = ["--data", data, "--cluster", "shop", "--listen", "127.0.0.1:0", "--no-discovery"];
  const process = await bench.start(["serve", ...common, ...peers, ...options]);
  const line = await startSlowLine(process.announced.url, BYTES_PER_SECOND);
  if (upstream !== undefined) await yarrow(data, "wait", "--equal", "--timeout", "2m");
  return { data, process, line };
}

/** Writes a backlog, and goes on with small records. `ended` resolves to the code of the first error. */
async function startWriting({ data }, acknowledged, records) {
  const client = await connectControl(data);
  const write = async (bytes) => {
    const name = `orders/${crypto.randomUUID()}`;
    const text = randomBytes(bytes).toString("base64");
    await client.ask("PUT /documents/{name}", { name, query: { format: "text" }, body: text });
    acknowledged.set(name, text);
  };
  for (let count = 0; count < records; count++) await write(BACKLOG.bytes);
  const keepWriting = async () => {
    for (let count = 0; count < 10_000; count++) await write(10);
  };
  return {
    ended: keepWriting()
      .catch(({ code }) => code)
      .finally(() => client.close()),
  };
}

function missingAt({ data }, acknowledged) {
  const updates = new Map(Array.from(exportDocuments(data), ({ name, update }) => [name, Buffer.from(update)]));
  return [...acknowledged].filter(([name, text]) => !updates.get(name)?.includes(text)).map(([name]) => name);
}

test.each(Object.keys(ADMISSIONS))("[ROL20, ROL23] no acknowledged write is lost, with %s", async (way) => {
  const folder = join(bench.folder, way.replaceAll(" ", "-"));
  mkdirSync(folder);
  const admit = await ADMISSIONS[way](folder);
  const acknowledged = new Map();
  const a = await serve(join(folder, "a"), undefined, await admit());
  const b = await serve(join(folder, "b"), a, await admit(a));
  const c = await serve(join(folder, "c"), b, await admit(b));
  rmSync(join(folder, "owner.key"), { force: true });

  // The switchover names only the first follower of the chain.
  const { peerId } = JSON.parse(await yarrow(b.data, "status", "--json"));
  const atA = await startWriting(a, acknowledged, BACKLOG.records);
  const demoted = JSON.parse(await yarrow(a.data, "demote", "--json"));
  a.line.cut();
  expect(demoted).toMatchObject({ confirmed: true, peers: [{ peerId, state: "confirmed" }] });
  expect(await atA.ended).toBe("YARROW_FOLLOWER");
  await a.process.end("SIGKILL");
  rmSync(a.data, { recursive: true });
  await yarrow(b.data, "promote");
  expect(missingAt(b, acknowledged)).toEqual([]);

  // The failover leaves acknowledged writes on the dead writer's disk.
  await yarrow(c.data, "wait", "--equal", "--timeout", "2m");
  b.line.cut();
  const atB = await startWriting(b, acknowledged, 3);
  await b.process.end("SIGKILL");
  await atB.ended;
  await yarrow(c.data, "promote");
  expect(missingAt(c, acknowledged)).not.toEqual([]);

  // The old writer returns in its stored role, and is demoted while both take writes.
  const returned = await serve(b.data, undefined, [...(await admit()), "--peer", c.line.url]);
  await yarrow(returned.data, "wait", "--links", "1", "--timeout", "2m");
  const atC = await startWriting(c, acknowledged, 1);
  const atReturned = await startWriting(returned, acknowledged, 1);
  await yarrow(returned.data, "demote");
  expect(await atReturned.ended).toBe("YARROW_FOLLOWER");
  c.line.cut();
  await returned.process.end("SIGKILL");
  rmSync(returned.data, { recursive: true });
  await yarrow(c.data, "demote", "--allow-unconfirmed");
  await atC.ended;
  expect(missingAt(c, acknowledged)).toEqual([]);
  await c.process.end();
});
