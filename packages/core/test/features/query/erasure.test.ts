/** An erasure's work on the query index, in running peers. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { createInterface } from "node:readline";
import Database from "better-sqlite3";
import { expect, it, onTestFinished } from "vitest";
import { congruential } from "@yarrow/testing/random";
import { LONG, seeds } from "@yarrow/testing/rounds";
import { settle, startPeer, temporaryFolder } from "../../peers.ts";
import { secretOf, secretsIn } from "./secrets.ts";

const PATIENT = { timeoutMs: 60_000 };
const TEXT = { format: "text" };

it("[QRY37, ERA5] an erasure that waits for a reader lets searches pass, and resumes after a close", async () => {
  const data = temporaryFolder();
  const [erasing, other] = await Promise.all([startPeer({ data, query: true }), startPeer({ query: true })]);
  await erasing.write("private", secretOf("private"), TEXT);
  await settle(erasing);
  const reader = new Database(join(data, "query.db"), { readonly: true });
  onTestFinished(() => void reader.close());
  reader.exec("BEGIN; SELECT * FROM documents");
  const erased = erasing.erase("private", { timeoutMs: 600_000 }).catch(({ code }) => code);
  for (const peer of [other, erasing]) {
    const { token } = await peer.write("note", "fresh", TEXT);
    expect(await peer.search("fresh", { waitFor: token, ...PATIENT })).toMatchObject({ total: 1 });
  }
  await erasing.close();
  expect(await erased).toBe("YARROW_PEER_CLOSED");
  reader.close();
  expect(secretsIn(data, ["private"])).toEqual(["private"]);
  await settle(await startPeer({ data }));
  expect(secretsIn(data, ["private"])).toEqual([]);
});

it("[ERA1, ERA5] no file has an erased word after writes, merges, erasures and kills", LONG, async () => {
  const data = temporaryFolder();
  const erased = [];
  for (const seed of seeds(2)) {
    const child = spawn(process.execPath, [join(import.meta.dirname, "erasing-child.ts"), data, `${seed}`], {
      stdio: ["ignore", "pipe", "inherit"],
      env: { ...process.env, NODE_OPTIONS: "--conditions=yarrow-src" },
    });
    onTestFinished(() => void child.kill("SIGKILL"));
    const exited = once(child, "exit");
    const killsAt = erased.length + 3 + congruential(seed).below(3);
    for await (const line of createInterface(child.stdout)) {
      const [event, name] = line.split(" ");
      if (event === "complete") expect(secretsIn(data, erased), `seed ${seed}`).toEqual([]);
      else erased.push(name);
      if (erased.length < killsAt) continue;
      child.kill("SIGKILL");
      break;
    }
    expect(await exited).toEqual([null, "SIGKILL"]);
  }
  const peer = await startPeer({ data });
  await settle(peer);
  expect(secretsIn(data, erased)).toEqual([]);
  const kept = peer.documents().map(({ name }) => name);
  expect(kept).not.toEqual([]);
  for (const name of kept) expect((await peer.search(secretOf(name), PATIENT)).results).toMatchObject([{ name }]);
});
