import { existsSync, mkdirSync, readFileSync, statSync, symlinkSync } from "node:fs";
import { createServer } from "node:net";
import type { Socket } from "node:net";
import { dirname, join } from "node:path";
import { once } from "node:events";
import { request } from "node:http";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { connectControl } from "../../src/http/control-client.ts";
import { CONTROL_ANSWER_MS } from "../../src/http/control-connect.ts";
import { findSocketLocations } from "../../src/http/control-path.ts";
import { reportStatus } from "../../src/http/status-report.ts";
import { CONTROL_CONNECTIONS_MAX, SOCKET_PATH_BYTES_MAX } from "../../src/base/limits.ts";
import { lockFolders } from "../../src/store/startup/lock.ts";
import { askPeer } from "../ask.ts";
import { settle, startPeer, temporaryFolder, until } from "../peers.ts";

async function write(peer: Awaited<ReturnType<typeof startPeer>>, name: string): Promise<void> {
  await using handle = await peer.open(name);
  handle.doc.getText("body").insert(0, "x");
}

describe("control socket", () => {
  it("[API29] answers every command as the peer itself would", async () => {
    const data = temporaryFolder();
    const peer = await startPeer({ data });
    await write(peer, "a");
    await write(peer, "b");
    await using control = await connectControl(data);
    await settle(peer);
    expect(await control.status()).toEqual(JSON.parse(JSON.stringify(peer.status())));
    expect(await control.documents({ limit: 1 })).toEqual(peer.documents({ limit: 1 }));
    expect(await control.documents({ after: "a" })).toEqual(peer.documents({ after: "a" }));
    expect(await control.show("a")).toEqual(await peer.show("a"));
    expect((await control.show("a", { as: { root: "body", kind: "array" } }))?.roots["body"]?.kind).toBe("array");
    expect(await control.show("never")).toBeUndefined();
    expect(await control.delete("a")).toBe(true);
    expect(await control.delete("a")).toBe(false);
    expect(await control.ask("POST /verify", { query: { deep: true } })).toMatchObject({
      equal: true,
      local: { checked: 2 },
    });
    expect(await control.compact()).toMatchObject({ documents: expect.any(Number) });
    await control.pauseLinks(true);
    expect(peer.status().paused).toBe(true);
    await control.pauseLinks(false);
    expect(peer.status().paused).toBe(false);
    await expect(control.show("")).rejects.toMatchObject({ code: "YARROW_NAME_INVALID" });
    expect(statSync(join(data, "control.sock")).mode & 0o777).toBe(0o600);
  });

  it("[API29] lists links", async () => {
    const folders = [temporaryFolder(), temporaryFolder()];
    const first = await startPeer({ data: folders[0] ?? "", cluster: "c" });
    await startPeer({ data: folders[1] ?? "", cluster: "c", peers: [first.url ?? ""] });
    await using control = await connectControl(folders[1] ?? "");
    await until(async () => (await control.ask("GET /links"))[0]?.state === "open");
    expect((await control.ask("GET /links"))[0]).toMatchObject({ peerId: first.peerId, url: first.url });
  });

  it("[API29] is created in the data folder however long its path is, and is found through any other path", async () => {
    const data = join(temporaryFolder(), "x".repeat(100));
    mkdirSync(data);
    const peer = await startPeer({ data });
    expect(statSync(join(data, "control.sock")).mode & 0o777).toBe(0o600);
    const elsewhere = join(temporaryFolder(), "y".repeat(100));
    symlinkSync(data, elsewhere);
    for (const folder of [data, elsewhere]) {
      await using control = await connectControl(folder);
      expect((await control.status()).peerId).toBe(peer.peerId);
    }
    await peer.close();
    expect(existsSync(join(data, "control.sock"))).toBe(false);
  });

  it("[API29] is created elsewhere if the folder cannot hold it, and is found and removed", async () => {
    const data = temporaryFolder();
    mkdirSync(join(data, "control.sock", "full"), { recursive: true });
    const peer = await startPeer({ data });
    const path = readFileSync(join(data, "control.path"), "utf8");
    {
      await using control = await connectControl(data);
      expect((await control.status()).peerId).toBe(peer.peerId);
    }
    await peer.close();
    expect([path, dirname(path), join(data, "control.path")].filter((file) => existsSync(file))).toEqual([]);
  });

  it("[API29] is never sought at a path that macOS would truncate", async () => {
    const data = join(temporaryFolder(), "x".repeat(SOCKET_PATH_BYTES_MAX));
    vi.spyOn(process, "platform", "get").mockReturnValue("darwin");
    const peer = await startPeer({ data });
    const locations = await Array.fromAsync(findSocketLocations(data), ({ address }) => address);
    expect(locations).toEqual([readFileSync(join(data, "control.path"), "utf8")]);
    await using control = await connectControl(data);
    expect((await control.status()).peerId).toBe(peer.peerId);
  });

  it("[API29] stops the peer, after having said so", async () => {
    const data = temporaryFolder();
    const peer = await startPeer({ data });
    const closedBy = new Promise<string>((resolve) => peer.on("closed", resolve));
    await using control = await connectControl(data);
    await control.stop();
    expect(await closedBy).toBe("control");
    await expect(control.status()).rejects.toMatchObject({ code: "YARROW_PEER_NOT_RUNNING" });
  });

  it("[API30] has no listener when no peer runs, and replaces a dead process's socket", async () => {
    const data = temporaryFolder();
    await expect(connectControl(data)).rejects.toMatchObject({ code: "YARROW_PEER_NOT_RUNNING" });
    // A socket file whose process is gone: bound, then renamed away from the server that would remove it.
    const path = join(data, "control.sock");
    const server = createServer().listen(`${path}.tmp`);
    await once(server, "listening");
    const { renameSync } = await import("node:fs");
    renameSync(`${path}.tmp`, path);
    server.close();
    await once(server, "close");
    expect(existsSync(path)).toBe(true);
    await expect(connectControl(data)).rejects.toMatchObject({ code: "YARROW_PEER_NOT_RUNNING" });
    const peer = await startPeer({ data });
    await using control = await connectControl(data);
    expect((await control.status()).peerId).toBe(peer.peerId);
  });

  it.each<[string, (socket: Socket) => void]>([
    ["is killed before its answer", (socket) => socket.destroy()],
    [
      "is killed in the middle of its answer",
      (socket) => socket.end('HTTP/1.1 200 OK\r\nContent-Length: 99\r\n\r\n{"peer'),
    ],
    ["answers with what is none", (socket) => socket.write("no answer\n")],
  ])("[API30] a peer that %s gives YARROW_PEER_NOT_RUNNING to pending and later requests", async (_, answer) => {
    const data = temporaryFolder();
    // What was asked stays unread, so that the end of the peer is a reset.
    const server = createServer({ pauseOnConnect: true });
    const accepted = once(server, "connection") as Promise<[Socket]>;
    onTestFinished(() => void server.close());
    server.listen(join(data, "control.sock"));
    await once(server, "listening");
    await using control = await connectControl(data);
    const gone = { code: "YARROW_PEER_NOT_RUNNING", message: expect.stringContaining("before it responded") };
    const asked = Promise.allSettled([control.status(), control.ask("GET /links")]);
    answer((await accepted)[0]);
    await expect(asked).resolves.toMatchObject([
      { status: "rejected", reason: gone },
      { status: "rejected", reason: gone },
    ]);
    await expect(control.status()).rejects.toMatchObject(gone);
  });

  it("[API30] waits for a peer that is starting, and says so of one that never answers", async () => {
    const data = temporaryFolder();
    const lock = lockFolders([data]);
    const asked = connectControl(data);
    const server = createServer().listen(join(data, "control.sock"));
    onTestFinished(() => void server.close());
    await using control = await asked;
    vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
    const status = control.status();
    vi.advanceTimersByTime(CONTROL_ANSWER_MS);
    vi.useRealTimers();
    await expect(status).rejects.toMatchObject({ code: "YARROW_PEER_BUSY" });
    lock.release();
  });

  it("[API30] returns an error to a command when there are too many connections", async () => {
    const data = temporaryFolder();
    await startPeer({ data });
    const others = await Promise.all(Array.from({ length: CONTROL_CONNECTIONS_MAX }, () => connectControl(data)));
    {
      await using control = await connectControl(data);
      await expect(control.status()).rejects.toMatchObject({ code: "YARROW_PEER_BUSY" });
    }
    await Promise.all(others.map((other) => other.close()));
    // The peer notices a moment later that they have gone.
    await until(async () => {
      await using control = await connectControl(data);
      const [answer] = await Promise.allSettled([control.status()]);
      return answer.status === "fulfilled";
    });
  });

  it.each([
    ["GET", "/dance", undefined, 404, "/documents/{name}"],
    ["GET", "/toString", undefined, 404, "not found"],
    ["GET", "/constructor/x", undefined, 404, "not found"],
    ["POST", "/query", "not json", 400, "not JSON"],
    ["POST", "/backup", { file: 7 }, 400, "file"],
    ["POST", "/revert/a?at=soon", undefined, 400, "at must be a whole number"],
    ["POST", "/revert/a", undefined, 400, "give either the parameter at or the parameter version"],
  ])("answers %s %s (%s) with %i, and says why", async (method, path, body, status, reason) => {
    const data = temporaryFolder();
    await startPeer({ data });
    const answer = await askPeer(data, method, path, body, { "content-type": "application/json" });
    expect(answer.status).toBe(status);
    expect((answer.json() as { error: string }).error).toContain(reason);
  });
});

describe("admin address", () => {
  async function get(
    url: string,
    headers: Record<string, string> = {},
  ): Promise<{ status: number | undefined; body: string }> {
    const [response] = await once(request(url, { headers }).end(), "response");
    let body = "";
    for await (const chunk of response) body += String(chunk);
    return { status: response.statusCode, body };
  }

  it("[API28] answers status and metrics, to requests for a loopback host only", async () => {
    const metrics = async (): Promise<{ contentType: string; body: string }> => ({
      contentType: "text/plain",
      body: "yarrow_x 1\n",
    });
    const peer = await startPeer({ admin: "127.0.0.1:0", metrics });
    const url = peer.adminUrl ?? "";
    expect(url).toMatch(/^http:\/\/127\.0\.0\.1:[0-9]+$/);
    await settle(peer);
    expect(JSON.parse((await get(`${url}/status`)).body)).toEqual(reportStatus(peer.status()));
    expect(await get(`${url}/metrics`)).toEqual({ status: 200, body: "yarrow_x 1\n" });
    expect((await get(`${url}/other`)).status).toBe(404);
    expect((await get(`${url}/status`, { host: "evil.example" })).status).toBe(403);
    expect((await get(`${url}/status`, { host: "127.0.0.1.evil.example" })).status).toBe(403);
    expect((await get(`${url}/status`, { host: "localhost:1" })).status).toBe(200);
  });
});
