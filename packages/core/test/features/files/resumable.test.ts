/** Resumable uploads, with the stock tus client and with single requests. */
import { createHash } from "node:crypto";
import { once } from "node:events";
import { readdirSync, statSync, truncateSync } from "node:fs";
import { createServer, request } from "node:http";
import { createRequire } from "node:module";
import { join } from "node:path";
import { Upload } from "tus-js-client";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { FILE_BYTES_MAX, RESUMABLE_IDLE_MS, RESUMABLE_PER_USER_MAX } from "../../../src/features/files/limits.ts";
import { startPeer, until } from "../../peers.ts";
import { append, filesWith, synced } from "../versions/helpers.ts";
import { contentOf, idsOf, read, startWithDocument } from "./helpers.ts";
import { TUS } from "./tus.ts";

// A library of the tus client installs signal handlers when it loads, and other test files share this process.
const lockfile = createRequire(import.meta.resolve("tus-js-client")).resolve("proper-lockfile");
createRequire(lockfile)("signal-exit").unload();

const PHOTO = contentOf("private-photo");
const authorize = ({ token }) => token !== undefined && { user: token, access: "write" };
const baseOf = (peer) => peer.url.replace("ws:", "http:");
const offsetOf = (response) => Number(response.headers.get("upload-offset") ?? Number.NaN);

async function startServer(options = {}) {
  const site = await startWithDocument({ authorize, ...options });
  const folder = join(site.data, "resumable-uploads");
  const headersOf = (more) => ({ ...TUS, authorization: "Bearer ann", ...more });
  const call = (method, path, headers?, body?) =>
    fetch(baseOf(site.peer) + path, { method, body, headers: headersOf(headers), duplex: "half" });
  const post = (target, bytes = PHOTO.length, headers?) =>
    call("POST", `/uploads/${target}`, { "upload-length": bytes, ...headers });
  const partOf = (path) => join(folder, `${path.split("upload=")[1]}.part`);
  return Object.assign(site, {
    call,
    post,
    partOf,
    stored: () => readdirSync(folder),
    patch: (path, start, end?) => call("PATCH", path, { "upload-offset": start }, PHOTO.subarray(start, end)),
    async create(target = "a?file=p", bytes?) {
      const response = await post(target, bytes);
      expect(response.status, await response.text()).toBe(201);
      return `/uploads/${target.split("?")[0]}${response.headers.get("location")}`;
    },
    /** Starts a part that stops at `end`, and resolves when the peer has written that much. */
    async hang(path, start, end) {
      const headers = headersOf({ "upload-offset": start, "content-length": PHOTO.length - start });
      const part = request(baseOf(site.peer) + path, { method: "PATCH", headers }).on("error", () => undefined);
      onTestFinished(() => void part.destroy());
      part.write(PHOTO.subarray(start, end));
      await until(() => statSync(partOf(path), { throwIfNoEntry: false })?.size === end);
      return part;
    },
    async restart(meanwhile?) {
      await site.peer.close();
      meanwhile?.();
      site.peer = await startPeer({ cluster: "test", query: false, data: site.data, authorize });
    },
  });
}

describe("[TUS1] the stock tus client", () => {
  const headers = { authorization: "Bearer ann" };
  /** Resolves to the file's id. */
  const send = (content, options) =>
    new Promise((resolve, onError) => {
      const onSuccess = ({ lastResponse }) => resolve(lastResponse.getHeader("Yarrow-File"));
      new Upload(content, { headers, retryDelays: [], onSuccess, onError, ...options }).start();
    });

  it.each([
    ["in one request", PHOTO, {}],
    ["in parts", PHOTO, { chunkSize: 100_000 }],
    ["without the method PATCH", PHOTO, { overridePatchMethod: true }],
    ["that is empty", Buffer.alloc(0), {}],
  ])("uploads a file %s", async (_how, content, options) => {
    const { peer, stored } = await startServer();
    const metadata = { filename: "Dichtung ü.png", filetype: "image/png", note: "" };
    const id = await send(content, { endpoint: `${baseOf(peer)}/uploads/a?principal=bob`, metadata, ...options });
    expect(await peer.files("a")).toMatchObject([{ id, filename: "Dichtung ü.png", type: "image/png", by: "ann" }]);
    expect(content.equals(await read(peer, "a", id))).toBe(true);
    expect(stored()).toEqual([expect.stringMatching(/json$/)]);
  });

  it("resumes after a restart of the peer, finds a finished upload, and terminates one", async () => {
    const site = await startServer();
    const [path, other] = [await site.create(), await site.create("a")];
    await site.hang(path, 0, 1_000);
    await site.restart();
    expect(offsetOf(await site.call("HEAD", path))).toBe(1_000);
    expect(await send(PHOTO, { uploadUrl: baseOf(site.peer) + path })).toBe("p");
    await site.restart();
    expect(await send(PHOTO, { uploadUrl: baseOf(site.peer) + path })).toBe("p");
    for (const one of [path, other]) await Upload.terminate(baseOf(site.peer) + one, { headers });
    expect((await site.call("HEAD", other)).status).toBe(404);
    expect(site.stored()).toEqual([]);
    expect(PHOTO.equals(await read(site.peer, "a", "p"))).toBe(true);
  });

  it("reaches every space, also one named uploads, behind a proxy that strips a prefix and decodes the path", async () => {
    const host = await startPeer({ authorize, query: false, spaces: { shop: {}, uploads: {} } });
    const proxy = createServer((request, response) => {
      request.url = request.url.replace(/^\/sync([^?]*)/, (_all, path) => decodeURIComponent(path));
      host.handleRequest(request, response);
    }).listen(0, "127.0.0.1");
    onTestFinished(() => void proxy.close());
    await once(proxy, "listening");
    for (const space of ["shop", "uploads"]) {
      await append(host, `${space}/a`, "text");
      for (const path of [`uploads/${space}%2Fa`, `${space}/uploads/${space}/a`, `uploads/?name=${space}/a`]) {
        const id = await send(PHOTO, { endpoint: `http://127.0.0.1:${proxy.address().port}/sync/${path}` });
        expect(await idsOf(host, `${space}/a`), path).toContain(id);
      }
    }
  });
});

it("[TUS1] OPTIONS describes the protocol, and pages may use its headers", async () => {
  const origin = "https://app.test";
  const { peer, call, post } = await startServer({ allowOrigins: [origin] });
  const options = await fetch(`${baseOf(peer)}/uploads/a`, { method: "OPTIONS", headers: { origin } });
  expect(Object.fromEntries(options.headers)).toMatchObject({
    "tus-version": "1.0.0",
    "tus-extension": "creation,expiration,termination",
    "tus-max-size": String(FILE_BYTES_MAX),
    "access-control-allow-headers": expect.stringMatching(/authorization.*tus-resumable.*x-http-method-override/),
  });
  const location = (await post("a", 0, { "upload-metadata": "k dg==,flag" })).headers.get("location");
  const { headers } = await call("HEAD", `/uploads/a${location}`, { origin });
  expect(Object.fromEntries(headers)).toMatchObject({ "upload-metadata": "k dg==,flag", "cache-control": "no-store" });
  const own = [...headers.keys(), "location"].filter((name) => /^(tus|upload|yarrow|etag|location)/.test(name));
  expect(headers.get("access-control-expose-headers").split(", ")).toEqual(expect.arrayContaining(own));
});

it("[TUS2] an upload that cannot succeed is refused before its bytes", async () => {
  const { peer, post } = await startServer();
  await peer.addFile("a", PHOTO, { id: "taken" });
  const cases = [
    [404, "missing", 5],
    [409, "a?file=taken", 5],
    [413, "a", FILE_BYTES_MAX + 1],
    [400, "a", -1],
    [400, "a?bytes=6", 5],
    [400, "a", 5, { "upload-metadata": "filename not base64" }],
    [400, "a", 5, { "upload-metadata": "twice,twice" }],
    [400, "a", 5, { "upload-metadata": `filetype ${btoa("text/html\r\nx: y")}` }],
    [412, "a", 5, { "tus-resumable": "0.2.2" }],
  ];
  for (const [status, ...asked] of cases) expect((await post(...asked)).status, JSON.stringify(asked)).toBe(status);
  await peer.setRole("follower");
  expect(await (await post("a")).json()).toMatchObject({ code: "YARROW_FOLLOWER" });
});

it("[TUS2] a part with a wrong offset, size, type, user, document or peer changes nothing", async () => {
  const { call, create, patch, peer } = await startServer();
  const path = await create();
  await patch(path, 0, 10);
  const bob = { authorization: "Bearer bob" };
  const cases = [
    [409, { "upload-offset": 9 }],
    [409, { "upload-offset": 11 }],
    [400, { "upload-offset": "ten" }],
    [415, { "content-type": "image/png" }],
    [404, bob],
    [404, { ...bob, "x-http-method-override": "HEAD" }],
    [404, { ...bob, "x-http-method-override": "DELETE" }, ""],
    [404, {}, "x", path.replace("name=a", "name=b")],
    [404, {}, "x", "/uploads/a?upload=../yarrow"],
    [413, {}, PHOTO],
    [413, {}, new Blob([PHOTO]).stream()],
  ];
  for (const [status, headers, body = "x", at = path] of cases) {
    const response = await call("PATCH", at, { "upload-offset": 10, ...headers }, body);
    const found = { status: response.status, offset: offsetOf(await call("HEAD", path)) };
    expect(found, await response.text()).toEqual({ status, offset: 10 });
  }
  expect((await (await startServer()).patch(path, 10)).status).toBe(421);
  expect((await patch(path, 10)).headers.get("etag")).toBe(`"${createHash("sha256").update(PHOTO).digest("hex")}"`);
  expect((await patch(path, PHOTO.length)).status).toBe(204);
  await peer.removeFile("a", "p");
  expect((await call("HEAD", path)).status).toBe(404);
});

it("[TUS3] a part that is cut off or hangs keeps its bytes, and the file follows a rename", async () => {
  const { peer, call, create, patch, hang } = await startServer();
  const path = await create();
  (await hang(path, 0, 1_000)).destroy();
  expect(offsetOf(await call("HEAD", path))).toBe(1_000);
  const interrupted = once(await hang(path, 1_000, 3_000), "response");
  expect(offsetOf(await call("HEAD", path))).toBe(3_000);
  expect((await interrupted)[0].statusCode).toBe(409);
  await peer.rename("a", "b");
  await append(peer, "a", "unrelated");
  await patch(path, 3_000);
  expect(PHOTO.equals(await read(peer, "b", "p"))).toBe(true);
  expect(await idsOf(peer, "a")).toEqual([]);
});

it("[TUS3] an upload whose bytes have left the disk starts again", async () => {
  const { call, create, patch, partOf, restart, stored } = await startServer();
  const [first, second] = [await create("a"), await create("a")];
  for (const path of [first, second]) {
    await patch(path, 0, 1_000);
    truncateSync(partOf(path), 10);
  }
  expect((await patch(first, 1_000)).status).toBe(404);
  await restart();
  expect((await call("HEAD", second)).status).toBe(404);
  expect(stored()).toEqual([]);
});

it("[TUS4] the final offset is reported only after the commit and its replica acknowledgements", async () => {
  const { peer, call, create, patch } = await startServer();
  const unconfirmed = await create("a?file=q&copies=1&timeoutMs=1");
  expect((await patch(unconfirmed, 0)).status).toBe(504);
  expect(offsetOf(await call("HEAD", unconfirmed))).toBe(PHOTO.length - 1);

  const path = await create();
  await peer.addFile("a", Buffer.from("other"), { id: "p" });
  expect(await (await patch(path, 0)).json()).toMatchObject({ code: "YARROW_FILE_EXISTS" });
  await peer.removeFile("a", "p");
  expect(offsetOf(await patch(path, PHOTO.length - 1))).toBe(PHOTO.length);
  expect(PHOTO.equals(await read(peer, "a", "p"))).toBe(true);
});

it("[TUS5] unfinished uploads count towards the limits of their document and their user", LONG, async () => {
  const { peer, call, create, post } = await startServer();
  for (let index = 0; index < 10; index++) await create(`a?file=${index}`, FILE_BYTES_MAX);
  expect(await (await post("a", FILE_BYTES_MAX)).json()).toMatchObject({ code: "YARROW_FILE_LIMIT" });
  const replacement = await create("a?file=0", FILE_BYTES_MAX);
  await append(peer, "b", "text");
  const responses = await Promise.all(Array.from({ length: RESUMABLE_PER_USER_MAX }, () => post("b")));
  expect(responses.filter(({ status }) => status === 429)).toHaveLength(10);
  expect((await post("b", 5, { authorization: "Bearer bob" })).status).toBe(201);
  await call("DELETE", replacement);
  await create("a", FILE_BYTES_MAX);
});

it("[TUS5] an upload expires after a day without progress", async () => {
  const { call, create, patch, restart, stored } = await startServer();
  const [idle, active] = [await create("a"), await create("a")];
  const { now } = Date;
  const clock = vi.spyOn(Date, "now").mockImplementation(() => now() + 0.6 * RESUMABLE_IDLE_MS);
  onTestFinished(() => clock.mockRestore());
  await patch(active, 0, 10);
  clock.mockImplementation(() => now() + 1.2 * RESUMABLE_IDLE_MS);
  expect((await call("HEAD", idle)).status).toBe(404);
  expect((await call("HEAD", active)).status).toBe(200);
  await restart(() => clock.mockImplementation(() => now() + 2 * RESUMABLE_IDLE_MS));
  await until(() => stored().length === 0);
});

it("[TUS5] an erasure at any peer and under any name removes the document's uploads", async () => {
  const { peer, data, create, patch, hang, stored } = await startServer();
  await append(peer, "b", "text");
  await patch(await create("a?filename=private-name"), 0);
  await hang(await create(), 0, 1_000);
  const spared = await create("b");
  await peer.erase("a");
  expect(filesWith(data, "private-")).toEqual([]);
  expect((await patch(spared, 0, 1_000)).status).toBe(204);

  const other = await startWithDocument({ peers: [peer.url] });
  await synced(peer, other.peer);
  await other.peer.rename("b", "c");
  await other.peer.erase("c");
  await until(() => stored().length === 0);
});
