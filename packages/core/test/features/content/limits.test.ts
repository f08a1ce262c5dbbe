/** Large bodies, and conversions that exceed the worker's limits. */
import { once } from "node:events";
import { request } from "node:http";
import { join } from "node:path";
import { json } from "node:stream/consumers";
import { describe, expect, it } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { CONTENT_BYTES_MAX } from "@yarrow/content/src/limits.ts";
import { LARGE_SOURCE_CHARACTERS } from "../../../src/features/content/limits.ts";
import { SharedWorkers } from "../../../src/engine/shared-workers.ts";
import { TaskRunner } from "../../../src/engine/tasks.ts";
import { WorkerPool } from "../../../src/engine/worker-pool.ts";
import { startPeer, temporaryFolder } from "../../peers.ts";

describe("a body above the limit of its format", () => {
  const put = async (path, type) => {
    const data = temporaryFolder();
    await startPeer({ data });
    const headers = { "content-type": type, "content-length": CONTENT_BYTES_MAX + 1 };
    return request({ socketPath: join(data, "control.sock"), method: "PUT", path, headers, agent: false });
  };

  it.each([
    ["/documents/a", "text/markdown"],
    ["/documents/a?format=delta", "text/plain"],
  ])("[CNT4] is refused before it is sent to %s as %s, and may still be sent without an error", async (path, type) => {
    const asked = await put(path, type);
    asked.flushHeaders();
    const [response] = await once(asked, "response");
    asked.end(Buffer.alloc(CONTENT_BYTES_MAX + 1));
    await once(asked, "finish");
    expect([response.statusCode, (await json(response)).code]).toEqual([413, "YARROW_UPDATE_TOO_LARGE"]);
  });
});

describe("large writes", () => {
  it("[CNT93] take turns, let small ones pass, and are found by a search afterwards", LONG, async () => {
    const peer = await startPeer({ query: true });
    const large = (word) => peer.write(word, `${word} `.repeat(LARGE_SOURCE_CHARACTERS / 2), { format: "text" });
    const order = [];
    const writes = [large("first"), large("second"), peer.write("small", "third", { format: "text" })];
    const results = await Promise.all(writes.map((write, at) => write.finally(() => order.push(at))));
    expect(order.at(-1)).toBe(1);
    const found = await peer.search("second", { waitFor: results[1].token, timeoutMs: 60_000 });
    expect(found.results.map(({ name }) => name)).toEqual(["second"]);
  });
});

describe("a conversion that is stopped", () => {
  it("[CNT93] ends only its thread if it exceeds the heap limit", LONG, async () => {
    const workers = new SharedWorkers(32);
    workers.join();
    const data = temporaryFolder();
    await startPeer({ data });
    const source = JSON.stringify(Array.from({ length: 200_000 }, (_, index) => ({ [`key${index}`]: [index] })));
    const args = [{ format: "json", source }];
    const job = { kind: "task", module: "content", task: "edit", folder: data, name: "a", args };
    const result = await new Promise((done) =>
      workers.submit({
        timeoutMs: 60_000,
        idleMs: 0,
        post: (send) => send(job),
        done,
        runInline: done,
      }),
    );
    await workers.leave([]);
    expect(result).toMatchObject({ kind: "failed", exceeded: "memory" });
  });

  it.each([
    ["time", "YARROW_TIMEOUT"],
    ["memory", "YARROW_DOCUMENT_TOO_LARGE"],
  ])("[CNT93] for lack of %s does not report the document as damaged", async (exceeded, code) => {
    const pool = new WorkerPool(undefined);
    const tasks = new TaskRunner({ folder: "", pool, committed: async () => {}, assertOpen: () => {} });
    tasks.reads.run = async () => ({ kind: "failed", detail: "", exceeded });
    await expect(tasks.of("copy")("any", "a")).rejects.toMatchObject({ code });
    await Promise.all([tasks.close(), pool.close()]);
  });
});
