/** What `invite` demands of the inviting peer, and what its invitation demands of the new one. */
import { once } from "node:events";
import { existsSync } from "node:fs";
import { createServer } from "node:http";
import { join } from "node:path";
import { createPeer } from "@yarrow/core";
import { afterAll, describe, expect, onTestFinished, test } from "vitest";
import { run, Workbench } from "../helpers/command.ts";
import { say } from "../helpers/say.ts";

const bench = new Workbench();
afterAll(() => bench.clean());

const RULES = { "orders/": () => undefined };
const NO_RULES = "the inviting peer has validation rules";
const newPath = () => join(bench.folder, crypto.randomUUID().slice(0, 8));

async function start(options) {
  const peer = await createPeer({ data: newPath(), log: () => {}, ...options });
  onTestFinished(() => peer.close());
  return peer;
}

async function startOffice(options) {
  const data = newPath();
  const ownerKey = newPath();
  const office = await start({ data, listen: "127.0.0.1:0", ...options });
  const invite = (...words) => say(["invite", "--data", data, "--owner-key", ownerKey, ...words]);
  const invitation = async (...words) => (await invite(...words)).stdout.trim();
  return { office, ownerKey, invite, invitation };
}

const untilLinked = (peer) => expect.poll(() => peer.status().links[0]?.state).toBe("open");

describe("[HND71] an invitation from a peer with rules", () => {
  test("stops a writer without rules until its first start has succeeded", async () => {
    const { invite } = await startOffice({ validate: RULES });
    const { stdout, stderr } = await invite();
    expect(stderr).toContain("the same --validate");
    const ship = { data: newPath(), join: stdout };
    await expect(start(ship)).rejects.toMatchObject({
      code: "YARROW_CONFIG_INVALID",
      hint: expect.stringContaining('validate: "none"'),
    });
    await expect(start({ ...ship, validate: {} })).rejects.toThrow(NO_RULES);
    const first = await start({ ...ship, validate: RULES });
    await untilLinked(first);
    await first.close();
    await untilLinked(await start(ship));
  });

  test.each([
    ["a writer that is meant to have none", [], { validate: "none" }],
    ["a follower", ["--role", "follower"], {}],
    ["a standby", [], { role: "follower" }],
  ])("admits %s", async (_, words, options) => {
    const { invitation } = await startOffice({ validate: RULES });
    const ship = await start({ join: await invitation(...words), ...options });
    await untilLinked(ship);
    expect(ship.status().hasRules).toBe(false);
  });

  test("makes `serve` ask for --validate, which may be none", async () => {
    const { office, invitation } = await startOffice({ validate: RULES });
    const serve = ["serve", "--data", newPath(), "--listen", "127.0.0.1:0", "--join", await invitation()];
    expect(await run(serve)).toMatchObject({ code: 2, stderr: expect.stringContaining("--validate none") });
    await bench.start([...serve, "--validate", "none"]);
    await untilLinked(office);
  });

  test("stops only a space that has rules there and none here", async () => {
    const { invitation } = await startOffice({ validate: RULES, spaces: { orders: {}, chat: {} } });
    const spaces = {
      orders: { join: await invitation("--space", "orders") },
      chat: { join: await invitation("--space", "chat") },
    };
    const data = newPath();
    const ship = await start({ data, spaces, validate: { "other/": () => undefined } });
    await untilLinked(ship.space("chat"));
    expect(ship.status().problems).toMatchObject([{ part: "space", detail: expect.stringContaining(NO_RULES) }]);
    await ship.close();
    await untilLinked((await start({ data, spaces, validate: { "": () => undefined } })).space("orders"));
  });
});

describe("[CLI155] a peer that cannot be joined", () => {
  test.each([
    ["no port", { listen: undefined }, "listen"],
    ["only an advertised address", { listen: undefined, advertise: ["ws://127.0.0.1:1"] }, "listen"],
    ["an isolated folder", { apart: true }, "yarrow link resume"],
  ])("gives no invitation, and gets no owner, if it has %s", async (_, options, remedy) => {
    const { office, ownerKey, invite } = await startOffice(options);
    for (const words of [[], ["--address", "ws://127.0.0.1:1"]])
      expect(await invite(...words)).toMatchObject({ code: 2, stdout: "", stderr: expect.stringContaining(remedy) });
    expect(office.status().members.owner).toBeUndefined();
    expect(existsSync(ownerKey)).toBe(false);
  });

  test("[NET6] can invite with `listen` and `key`, while its users stay on the program's own server", async () => {
    const key = newPath();
    await say(["key", "--file", key]);
    const authorize = ({ token }) => (token === "ann" ? { user: "ann", access: "write" } : undefined);
    // The system resolves this short form to loopback, but to the peer it is a name that could point anywhere.
    const { office, invitation } = await startOffice({ authorize, key, listen: "127.1:0" });
    const server = createServer(office.handleRequest).listen(0, "127.0.0.1");
    onTestFinished(() => void server.close());
    await once(server, "listening");
    const { port } = new URL(office.url);
    await untilLinked(await start({ authorize, join: await invitation("--address", `ws://127.0.0.1:${port}`) }));

    const list = (at) => fetch(`http://127.0.0.1:${at}/documents`, { headers: { authorization: "Bearer ann" } });
    expect((await list(server.address().port)).status).toBe(200);
    expect((await list(port)).status).toBe(403);
  });
});

test("[NET6] `serve` with authentication has no port for peers only, because no client could reach it", async () => {
  const key = newPath();
  await say(["key", "--file", key]);
  const auth = (await say(["auth", "new", "--out", newPath()])).stdout.trim();
  const { stderr } = await run(["serve", "--data", newPath(), "--listen", "127.1:0", "--key", key, "--auth", auth]);
  expect(stderr).toContain("YARROW_LISTEN_INSECURE");
});
