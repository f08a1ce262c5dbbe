/** The client behind an application's own server, and with users whom a peer refuses. */
import { createServer } from "node:http";
import { describe, expect, it, onTestFinished } from "vitest";
import { createApplicationKey } from "@yarrow/core/src/auth/application-key.ts";
import { signToken } from "@yarrow/core/src/auth/sign-token.ts";
import { authorizeByToken } from "@yarrow/core/src/auth/token-authorize.ts";
import { idsOf, startWithDocument } from "@yarrow/core/test/features/files/helpers.ts";
import { until } from "@yarrow/core/test/peers.ts";
import { collection } from "../../src/collection.ts";
import { addFile, fileUrl, uploads } from "../../src/files.ts";
import { startClient } from "../clients.ts";

const outcomeOf = (client) =>
  fileUrl(client, "a", "scan").then(
    () => "shown",
    ({ code }) => code,
  );

/** An application that answers the requests for which `isOwn` holds, and passes the others on. */
async function behindApplication(isOwn, answer) {
  const { peer } = await startWithDocument({ authorize: () => ({ user: "ann", access: "write" }) });
  const server = createServer((request, response) =>
    isOwn(request.url) ? answer(response) : peer.handleRequest(request, response),
  );
  await new Promise((resolve) => server.listen(0, "127.0.0.1", resolve));
  onTestFinished(() => server.close().closeAllConnections());
  return { peer, server, client: startClient({ peers: [`ws://127.0.0.1:${server.address().port}`], token: "ann" }) };
}

describe("an application's own server", () => {
  it.each([
    ["asks for a login", (response) => response.writeHead(401).end("Log in")],
    ["asks for a login in JSON", (response) => response.writeHead(401).end('{"error":"log in"}')],
    ["fails", (response) => response.writeHead(502).end()],
    ["drops the connection", (response) => response.destroy()],
  ])("[WEB63] gets a large file in one request if it %s at /uploads", async (_, answer) => {
    const { peer, client } = await behindApplication((url) => url.startsWith("/uploads"), answer);
    const id = addFile(client, "a", new Blob([new Uint8Array(100_000)]));
    await uploads(client).saved();
    expect(await idsOf(peer, "a")).toEqual([id]);
  });

  it.each([
    [401, "<h1>Log in</h1>", "refused", "denied"],
    [403, "Forbidden", "refused", "denied"],
    [403, "<h1>Blocked</h1>", "offline", "unavailable"],
  ])("[WEB67] that answers %i %s makes lists and collections %s", async (status, body, connection, code) => {
    let isBlocking = false;
    const answer = (response) => response.writeHead(status).end(body);
    const { peer, server, client } = await behindApplication(() => isBlocking, answer);
    for (const id of ["scan", "unseen"]) await peer.addFile("a", Buffer.from(id), { id });
    await fileUrl(client, "a", "scan");
    isBlocking = true;
    server.closeIdleConnections();
    const parts = [client.list("notes/", () => {}), collection(client, "pumps/")];
    await until(() => parts.every(({ state }) => state.error?.message.includes(String(status))));
    for (const { state } of parts) expect(state).toMatchObject({ connection, error: { code } });
    expect(await outcomeOf(client)).toBe("shown");
    await expect(fileUrl(client, "a", "unseen")).rejects.toMatchObject({ code });
    isBlocking = false;
    await until(() => parts.every(({ state }) => state.connection === "connected"));
  });
});

describe("a device deletes its copy of a file", () => {
  async function showFile(authorize, token) {
    const { peer } = await startWithDocument({ authorize });
    await peer.addFile("a", Buffer.from("private"), { id: "scan" });
    const client = startClient({ peers: [peer.url], token });
    expect(await outcomeOf(client)).toBe("shown");
    return { peer, client };
  }

  it("[ATT13] if the hook returns undefined", async () => {
    let grant = { user: "ann", access: "read" };
    const { peer, client } = await showFile(() => grant, "ann");
    grant = undefined;
    await until(async () => (await outcomeOf(client)) === "denied");
    await peer.close();
    expect(await outcomeOf(client)).toBe("unavailable");
  });

  it("[ATT13] if the token is revoked", async () => {
    const { privateKey, publicKey } = createApplicationKey();
    const token = await signToken({ privateKey, user: "ann", documents: { a: "read" }, forMs: 600_000 });
    const { peer, client } = await showFile(authorizeByToken({ issuers: [{ keys: [publicKey] }] }), token);
    await peer.revoke({ user: "ann" });
    await expect.poll(() => outcomeOf(client)).toBe("denied");
  });
});
