/**
 * Archive tests against a real S3 server, which checks signatures. They run only if YARROW_TEST_S3 names a bucket, as in
 * `s3://bucket?endpoint=http://127.0.0.1:8333`. `.ci/run release` starts such a server, with the fake credentials used here.
 */
import { randomBytes } from "node:crypto";
import { join } from "node:path";
import { beforeEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { eraseArchived } from "../../../src/archive/erase-archived.ts";
import { openObjectStore } from "../../../src/archive/object-store/open-object-store.ts";
import { restoreArchive, verifyArchive } from "../../../src/archive/offline.ts";
import { showArchived } from "../../../src/archive/show-archived.ts";
import { startPeer, temporaryFolder, until } from "../../peers.ts";
import { archived, write } from "../archived.ts";
import { describeObjectStore } from "./store-contract.ts";

beforeEach(() => {
  vi.stubEnv("AWS_ACCESS_KEY_ID", process.env["AWS_ACCESS_KEY_ID"] ?? "fake-key");
  vi.stubEnv("AWS_SECRET_ACCESS_KEY", process.env["AWS_SECRET_ACCESS_KEY"] ?? "fake-secret");
});

async function newPrefix() {
  const url = new URL(process.env["YARROW_TEST_S3"]);
  url.pathname += `/test-${randomBytes(8).toString("hex")}`;
  const storage = await openObjectStore(url.href);
  onTestFinished(async () => {
    for await (const { key } of storage.list("")) await storage.remove([key]);
  });
  return { url: url.href, storage };
}

describe("a bucket of the server that YARROW_TEST_S3 names", () => {
  describeObjectStore(async () => (await newPrefix()).storage);

  it("holds an archive that is written, repaired after a loss, erased from and restored", async () => {
    const { url, storage } = await newPrefix();
    const options = { data: temporaryFolder(), archive: { url, restoreIfEmpty: true } };
    const first = await startPeer(options);
    for (const name of ["kept", "private"]) await write(first, name, `text of ${name}`);
    await archived(first);
    await first.close();
    for await (const { key } of storage.list("log/")) await storage.remove([key]);
    expect((await verifyArchive(url)).bad).not.toEqual([]);
    await expect(restoreArchive(url, join(temporaryFolder(), "new"))).rejects.toThrow("is missing");

    const lines = [];
    const second = await startPeer({ ...options, log: ({ message }) => lines.push(message) });
    await until(() => lines.some((message) => message.startsWith("uploaded the documents")));
    await second.delete("private");
    await second.close();
    expect(await eraseArchived(url, "private")).toBeGreaterThan(0);
    expect((await verifyArchive(url)).bad).toEqual([]);
    expect((await showArchived(url, "kept")).roots).toMatchObject({ body: { value: "text of kept" } });
    const restored = await startPeer({ ...options, data: temporaryFolder() });
    expect(restored.documents().map(({ name }) => name)).toEqual(["kept"]);
  });

  it("rejects a wrong secret key", async () => {
    const url = process.env["YARROW_TEST_S3"];
    vi.stubEnv("AWS_SECRET_ACCESS_KEY", "wrong");
    await expect(showArchived(url, "any")).rejects.toMatchObject({ code: "YARROW_ARCHIVE_REFUSED" });
  });
});
