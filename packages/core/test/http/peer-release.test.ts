/** The control client's check of a peer's release. */
import { once } from "node:events";
import { createServer } from "node:http";
import { expect, it, onTestFinished } from "vitest";
import { connectUrl } from "../../src/http/control-client.ts";
import { API_MARK } from "../../src/http/peer-release.ts";
import { askPeer } from "../ask.ts";
import { startPeer, temporaryFolder } from "../peers.ts";

const DELETE = "DELETE /documents/a";

/** Imitates a peer that answers `GET /status` as given. Returns a client of it, and the requests that it has received. */
async function imitate({ status = 200, version = "", headers = {} }) {
  const requests = [];
  const server = createServer(({ method, url }, response) => {
    requests.push(`${method} ${url}`);
    if (method === "OPTIONS") response.writeHead(204, headers).end();
    else if (url === "/status") response.writeHead(status).end(JSON.stringify({ version }));
    else response.end(JSON.stringify({ deleted: true }));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const client = connectUrl(`http://127.0.0.1:${server.address().port}`);
  onTestFinished(async () => {
    await client.close();
    server.close();
  });
  return { client, requests };
}

it.each(["0.2.0", "0.9.0", "0.15.0"])("[API29] a command changes nothing at a peer of %s", async (version) => {
  const { client, requests } = await imitate({ version });
  await expect(client.delete("a")).rejects.toMatchObject({
    code: "YARROW_PROTOCOL_UNSUPPORTED",
    message: `the peer runs Yarrow ${version}, but this command needs 0.16.0 or later`,
    hint: expect.stringContaining("Restart the peer with this release"),
  });
  expect(requests).not.toContain(DELETE);
});

it.each([
  { version: "0.16.0" },
  { version: "0.100.0" },
  { version: "1.0.0" },
  { status: 401 },
  { status: 403 },
  { status: 429 },
])("[API29] a command asks once for the status, and goes on after %j", async (answer) => {
  const { client, requests } = await imitate(answer);
  await client.delete("a");
  await client.delete("a");
  expect(requests).toEqual(["OPTIONS /alive", "GET /status", DELETE, DELETE]);
});

it("[API29] a current peer is not asked for its status, which a limited token may not read", async () => {
  const data = temporaryFolder();
  await startPeer({ data });
  const answer = await askPeer(data, "OPTIONS", "/alive");
  const { client, requests } = await imitate({ headers: { [API_MARK.header]: answer.headers[API_MARK.header] ?? "" } });
  await client.delete("a");
  expect(requests).toEqual(["OPTIONS /alive", DELETE]);
});
