/** Pages of other sites at a peer that runs on the same machine as the browser. */
import Database from "better-sqlite3";
import { join } from "node:path";
import { LINK_SUBPROTOCOL } from "@yarrow/protocol";
import { describe, expect, it, onTestFinished } from "vitest";
import { WebSocket } from "ws";
import type { Peer } from "../../src/api/peer.ts";
import type { LogLine } from "../../src/base/monitoring/log.ts";
import { startPeer, temporaryFolder } from "../peers.ts";

const FOREIGN = "https://other-site.example";

/** "open", or why the handshake was refused. */
function openAs(peer: Peer, origin: string, protocol?: string): Promise<string> {
  const page = new WebSocket(`${peer.url}/notes`, protocol, { origin });
  onTestFinished(() => page.terminate());
  return new Promise((resolve) => {
    page.once("open", () => resolve("open")).once("error", (error) => resolve(error.message));
  });
}

describe("a page of another site", () => {
  it("[LNK23] is refused by a peer with a new folder, as a browser and as a peer; pages of this machine are not", async () => {
    const peer = await startPeer();
    expect(await openAs(peer, FOREIGN)).toContain("403");
    expect(await openAs(peer, FOREIGN, LINK_SUBPROTOCOL)).toContain("403");
    expect(await openAs(peer, "http://localhost:3000")).toBe("open");
    const asked = (origin: string) => fetch(`${peer.url?.replace("ws:", "http:")}/writers`, { headers: { origin } });
    expect((await asked(FOREIGN)).headers.get("access-control-allow-origin")).toBeNull();
    expect((await asked("http://localhost:3000")).headers.get("access-control-allow-origin")).toBe("*");
  });

  it.each([
    ["a peer without the HTTP API", {}, "GET", "/changes", 426],
    ["a write to that peer", {}, "POST", "/documents/a", 405],
    ["a preflight to that peer", {}, "OPTIONS", "/changes", 204],
    ["a preflight for an unknown path", { authorize: () => undefined }, "OPTIONS", "/a/b/c", 204],
    ["sync over HTTP that is disabled", { hocuspocus: false }, "POST", "/a?session=1&receive=0", 403],
  ])("[AUT21] cannot read the answer of %s, but an allowed page can", async (_what, options, method, path, status) => {
    const peer = await startPeer(options);
    const ask = (origin: string) =>
      fetch(`http${peer.url!.slice(2)}${path}`, {
        method,
        headers: { origin, "access-control-request-method": "GET" },
      });
    const [allowed, foreign] = [await ask("http://localhost:3000"), await ask(FOREIGN)];
    expect([allowed.status, allowed.headers.get("access-control-allow-origin")]).toEqual([
      status,
      "http://localhost:3000",
    ]);
    expect([...foreign.headers.keys()].filter((name) => name.startsWith("access-control"))).toEqual([]);
  });

  it("[AUT21] can read that its address is refused, if its origin is allowed", async () => {
    const peer = await startPeer();
    const ask = async (origin: string) => {
      const { status, headers } = await peer.fetch(new Request("http://127.0.0.1/documents", { headers: { origin } }));
      return [status, headers.get("access-control-allow-origin")];
    };
    expect(await ask("http://localhost:3000")).toEqual([403, "http://localhost:3000"]);
    expect(await ask(FOREIGN)).toEqual([403, null]);
  });

  it("[LNK23] is admitted if its origin is listed, or if the peer is insecure", async () => {
    expect(await openAs(await startPeer({ allowOrigins: [FOREIGN] }), FOREIGN)).toBe("open");
    expect(await openAs(await startPeer({ insecure: true }), FOREIGN)).toBe("open");
  });

  it("[LNK23] is rejected with a folder that has no row `origins` too, and the log reports it", async () => {
    const data = temporaryFolder();
    await (await startPeer({ data })).close();
    const database = new Database(join(data, "yarrow.db"));
    database.prepare("DELETE FROM meta WHERE key = 'origins'").run();
    database.close();
    const lines: LogLine[] = [];
    const peer = await startPeer({ data, log: (line) => lines.push(line) });
    expect(await openAs(peer, FOREIGN)).not.toBe("open");
    expect(lines).toContainEqual(
      expect.objectContaining({ level: "warn", fields: expect.objectContaining({ origin: FOREIGN }) }),
    );
  });
});
