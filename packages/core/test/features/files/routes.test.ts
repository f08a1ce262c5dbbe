/** The HTTP routes for files. `who-may-what.test.ts` has the rights that they need. */
import { once } from "node:events";
import { request } from "node:http";
import { connect } from "node:net";
import { expect, it, onTestFinished } from "vitest";
import { uploads } from "../../../src/base/memory/upload-budget.ts";
import { PIECE_BYTES } from "../../../src/companions/stored-file.ts";
import { FILE_BYTES_MAX, FILE_MEMORY_BYTES } from "../../../src/features/files/limits.ts";
import { until } from "../../peers.ts";
import { append, synced } from "../versions/helpers.ts";
import { contentOf, idsOf, startWithDocument } from "./helpers.ts";

const PHOTO = contentOf("photo");

/** The token is the user's name. `guest` has no right to history. */
async function startServer(options = {}) {
  const revoked = new Set();
  const authorize = ({ token }) => !revoked.has(token) && { user: token, access: "manage", history: token !== "guest" };
  const { peer } = await startWithDocument({ authorize, ...options });
  const base = peer.url.replace("ws:", "http:");
  const call = (method, path, { user = "ann", headers, body } = {}) =>
    fetch(base + path, { method, body, headers: { authorization: `Bearer ${user}`, ...headers }, duplex: "half" });
  const begin = (headers = {}) =>
    request(`${base}/files/a`, { method: "POST", headers: { authorization: "Bearer ann", ...headers } }).on(
      "error",
      () => undefined,
    );
  return { peer, call, begin, revoked };
}

it("[ATT11] a file is uploaded, listed, downloaded in ranges, revalidated and removed", async () => {
  const { call } = await startServer();
  const upload = { headers: { "content-type": "image/png" }, body: PHOTO };
  const file = await (await call("POST", "/files/a?file=p&filename=a.png&principal=bob", upload)).json();
  expect(Object.keys(file).join()).toBe("id,filename,type,bytes,sha256,by,at,complete");
  expect(file).toMatchObject({ id: "p", type: "image/png", bytes: PHOTO.length, by: "ann" });
  expect(await (await call("GET", "/files/a")).json()).toEqual({ files: [file] });
  expect((await call("POST", "/files/a?file=p", { body: "other" })).status).toBe(409);

  const [etag, size] = [`"${file.sha256}"`, PHOTO.length];
  const cases = [
    [{}, 200, 0, size],
    [{ range: `bytes=${PIECE_BYTES - 2}-${PIECE_BYTES + 1}` }, 206, PIECE_BYTES - 2, PIECE_BYTES + 2],
    [{ range: "bytes=-5", "if-range": etag }, 206, size - 5, size],
    [{ range: "bytes=7-" }, 206, 7, size],
    [{ range: "bytes=0-99999999" }, 206, 0, size],
    [{ range: "bytes=0-1,5-6" }, 200, 0, size],
    [{ range: "bytes=0-1", "if-range": '"older"' }, 200, 0, size],
    [{ "if-none-match": etag }, 304, 0, 0],
  ] as const;
  for (const [headers, status, start, end] of cases) {
    const response = await call("GET", "/files/a?file=p", { headers });
    const isRight = PHOTO.subarray(start, end).equals(await response.bytes());
    const range = status === 206 ? `bytes ${start}-${end - 1}/${size}` : null;
    const found = [response.status, isRight, response.headers.get("etag"), response.headers.get("content-range")];
    expect(found, JSON.stringify(headers)).toEqual([status, true, etag, range]);
  }
  expect((await call("GET", "/files/a?file=p", { headers: { range: `bytes=${size}-` } })).status).toBe(416);
  expect((await call("HEAD", "/files/a?file=p")).headers.get("content-length")).toBe(String(size));
  expect(await (await call("DELETE", "/files/a?file=p")).json()).toEqual({ removed: true });
  expect((await call("GET", "/files/a?file=p")).status).toBe(404);
});

it("[ATT11] a browser shows only raster images, audio and video, and a file's name stays text", async () => {
  const { peer, call } = await startServer();
  const cases = [
    ["image/JPEG", "inline"],
    ["video/mp4; codecs=avc1", "inline"],
    ["image/png;a=b,text/html", "inline", "image/png"],
    ["image/svg+xml", "attachment"],
    ["video/x+xml", "attachment"],
    ["text/html", "attachment"],
  ];
  for (const [type, disposition, sent = type] of cases) {
    const { id } = await peer.addFile("a", Buffer.from("<script>"), { type, filename: `é";'/.x` });
    expect(Object.fromEntries((await call("GET", `/files/a?file=${id}`)).headers)).toMatchObject({
      "content-type": sent,
      "content-disposition": `${disposition}; filename="_____.x"; filename*=UTF-8''%C3%A9%22%3B%27%2F.x`,
      "x-content-type-options": "nosniff",
      "content-security-policy": type.startsWith("video/mp4") ? "sandbox allow-same-origin" : "sandbox",
    });
  }
});

it("[ATT7] a user without history gets no file of a deleted document, and cannot guess one", async () => {
  const { peer, call } = await startServer();
  await peer.addFile("a", Buffer.from("old"), { id: "p" });
  const statusOf = async (path, user) => (await call("GET", path, { user })).status;
  expect(await statusOf("/files/a?file=p", "guest")).toBe(200);
  await peer.delete("a");
  expect([await statusOf("/files/a?file=p", "guest"), await statusOf("/files/a?file=p")]).toEqual([404, 200]);
  expect(await (await call("GET", "/files/a", { user: "guest" })).json()).toEqual({ files: [] });
  expect(await (await call("DELETE", "/files/a?file=p", { user: "guest" })).json()).toEqual({ removed: false });
  for (const body of ["old", "wrong guess"]) {
    const added = await call("POST", "/files/a?file=p&deleted=true&filename=mine", { user: "guest", body });
    expect(await added.json()).toMatchObject({ id: "p", filename: "mine", by: "guest" });
  }
  expect(await (await call("GET", "/files/a?file=p")).text()).toBe("old");
  await append(peer, "a", "unrelated");
  const earlier = "/files/a?file=p&deleted=true";
  expect([await statusOf(earlier, "guest"), await statusOf(earlier)]).toEqual([403, 200]);
  expect(await statusOf("/files/a?file=p")).toBe(404);
});

it("[ATT4] a request that is too large, a form, cut off or revoked stores nothing", async () => {
  const { peer, call, begin, revoked } = await startServer();
  const { root } = peer.status();
  const large = begin({ "content-length": FILE_BYTES_MAX + 1 });
  large.flushHeaders();
  expect((await once(large, "response"))[0].statusCode).toBe(413);
  large.destroy();
  expect((await call("POST", "/files/a", { body: new FormData() })).status).toBe(415);

  const started = async () => {
    const upload = begin();
    upload.write(contentOf("x", 2 * FILE_MEMORY_BYTES));
    await until(() => uploads.bytes === FILE_MEMORY_BYTES);
    return upload;
  };
  (await started()).destroy();
  await until(() => uploads.bytes === 0);
  const upload = await started();
  const answered = once(upload, "response");
  revoked.add("ann");
  await peer.recheck("ann");
  upload.end();
  expect([(await answered)[0].statusCode, peer.status().root]).toEqual([401, root]);
});

it("[ATT5] uploads and copies count towards the user's bytes per hour", async () => {
  const { call } = await startServer({ userLimits: { bytes: 1_000 } });
  expect((await call("POST", "/files/a", { body: PHOTO })).status).toBe(200);
  expect((await call("POST", "/files/a", { body: "x" })).status).toBe(429);
  expect((await call("POST", "/copy/a?to=b", { user: "bob" })).status).toBe(200);
  expect((await call("POST", "/files/a", { user: "bob", body: "x" })).status).toBe(429);
});

it("[TUS6] content that differs from its declared size is refused", async () => {
  const { peer, call } = await startServer();
  for (const body of ["", "four", "longer"])
    expect((await call("POST", "/files/a?file=p&bytes=5", { body })).status, body).toBe(400);
  expect((await call("POST", `/files/a?bytes=${FILE_BYTES_MAX + 1}`)).status).toBe(413);
  expect(await idsOf(peer, "a")).toEqual([]);
  expect((await call("POST", "/files/a?file=p&bytes=5", { body: "exact" })).status).toBe(200);
});

it("[TUS7] a missing file is unknown only if it was neither removed nor erased", async () => {
  const { peer, call } = await startServer();
  const isUnknown = async (name, id, user?) => {
    const response = await call("GET", `/files/${name}?file=${id}`, { user, headers: { "if-none-match": "*" } });
    const { code, unknown = false } = await response.json();
    expect([response.status, code]).toEqual([404, "YARROW_FILE_NOT_FOUND"]);
    return unknown;
  };
  for (const id of ["removed", "kept"]) await peer.addFile("a", PHOTO, { id });
  await peer.removeFile("a", "removed");
  await peer.rename("a", "b");
  expect(await isUnknown("b", "new")).toBe(true);
  expect(await isUnknown("never-created", "new")).toBe(true);
  expect(await isUnknown("b", "removed")).toBe(false);
  expect(await isUnknown("a", "new")).toBe(false);

  await peer.addFile("b", PHOTO, { id: "late" });
  await peer.delete("b");
  await append(peer, "b", "unrelated");
  expect(await isUnknown("b", "kept")).toBe(false);
  expect(await isUnknown("b", "kept", "guest")).toBe(await isUnknown("b", "new", "guest"));
  await peer.erase("b");
  const refusal = await (await call("POST", "/files/b", { body: "x" })).json();
  expect(refusal).toEqual({ error: "b has been erased", code: "YARROW_DOCUMENT_DELETED", erased: true });
  await append(peer, "b", "after the erasure");
  for (const id of ["kept", "late"]) expect(await isUnknown("b", id, "guest"), id).toBe(false);
});

it("[TUS7] a file that is sent again does not undo its removal at another site", async () => {
  const limits = { redialMinMs: 20, redialMaxMs: 200, digestSettleMs: 20 };
  const office = await startServer({ limits });
  const ship = await startServer({ limits, peers: [office.peer.url] });
  await synced(office.peer, ship.peer);
  await ship.peer.pauseLinks(true);
  await until(() => ship.peer.status().links.every(({ state }) => state !== "open"));
  const added = await office.call("POST", "/files/a?file=removed", { body: "x" });
  await office.peer.removeFile("a", "removed");
  const clusterOf = async ({ call }) => (await call("GET", "/files/a?file=removed")).headers.get("yarrow-cluster");
  expect(await clusterOf(ship)).toBe(added.headers.get("yarrow-cluster"));
  expect(await clusterOf(await startServer({ cluster: "other" }))).not.toBe(await clusterOf(ship));

  const resend = async (id) => (await ship.call("POST", `/files/a?file=${id}&resent=true`, { body: "x" })).status;
  expect([await resend("removed"), await resend("lost")]).toEqual([200, 200]);
  await ship.peer.pauseLinks(false);
  await synced(office.peer, ship.peer);
  for (const { peer } of [office, ship]) expect(await idsOf(peer, "a")).toEqual(["lost"]);
  expect(await resend("removed")).toBe(410);
  await ship.peer.addFile("a", PHOTO, { id: "removed" });
  expect(await idsOf(ship.peer, "a")).toEqual(["lost", "removed"]);
});

it.each([
  [401, "a", { authorize: () => false }],
  [404, "missing", {}],
  [405, "a", { authorize: undefined }],
])(
  "[TUS8] a client that reads only after it has sent its whole body gets the refusal %i",
  async (status, name, options) => {
    const { peer } = await startServer(options);
    const socket = connect(Number(new URL(peer.url).port), "127.0.0.1").on("error", () => undefined);
    onTestFinished(() => void socket.destroy());
    const body = Buffer.alloc(20 * 2 ** 20);
    const headers = `host: localhost\r\nauthorization: Bearer ann\r\nconnection: close\r\ncontent-length: ${body.length}`;
    socket.write(`POST /files/${name} HTTP/1.1\r\n${headers}\r\n\r\n`);
    expect(await new Promise((resolve) => socket.write(body, resolve))).toBeFalsy();
    expect((await socket.toArray()).join("")).toMatch(`HTTP/1.1 ${status}`);
  },
);
