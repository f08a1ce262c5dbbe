/** Which peers take part in a database transfer. */
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { connect, createServer } from "node:net";
import { join } from "node:path";
import { LINK_SUBPROTOCOL } from "@yarrow/protocol";
import { describe, expect, it, onTestFinished } from "vitest";
import { WebSocket } from "ws";
import { LONG } from "@yarrow/testing/rounds";
import { requestUrl, TRANSFER_VERSION } from "../../src/database-transfer/messages.ts";
import { connectControl } from "../../src/http/control-client.ts";
import { formatKey, readPublicKey } from "../../src/members/credentials.ts";
import { ensureKeyFile, publicKeyOfFile } from "../../src/members/key-file.ts";
import { Owner } from "../../src/members/owner.ts";
import { SCHEMA_NEWEST } from "../../src/store/migrations.ts";
import { NOWHERE } from "../deploys/instances.ts";
import { temporaryFolder } from "../peers.ts";
import { atStage, expectSyncedInstead, outcomeOf, startGiver, startReceiver } from "./transfers.ts";

const UNKNOWN = "does not know this peer as an authenticated writer";
/** Such a peer may never link, so its close need not wait. */
const UNLINKED = { ephemeral: { timeoutMs: 1 } };

function newKey() {
  const file = join(temporaryFolder(), "peer.key");
  ensureKeyFile(file);
  return file;
}

function listing(role, folder) {
  const file = join(temporaryFolder(), "trusted");
  writeFileSync(file, `${role} ${formatKey(readPublicKey(folder))}\n`);
  return file;
}

/** Passes the bytes on unchanged, but hides that both ends are on this machine. */
async function forwarderTo({ url }) {
  const server = createServer((socket) => {
    const onward = connect(Number(new URL(url).port), "127.0.0.1");
    for (const end of [socket, onward]) end.on("error", () => [socket, onward].forEach((one) => one.destroy()));
    socket.pipe(onward).pipe(socket);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  return `ws://127.0.0.1:${server.address().port}`;
}

describe("authentication", () => {
  it("[DBT2] a shared key is enough, also from another machine and after a peer that declines", LONG, async () => {
    const key = newKey();
    const giver = await startGiver({ key });
    const declining = await startGiver({ key, databaseTransfer: false }, [giver]);
    expect(outcomeOf(await startReceiver([NOWHERE, declining, await forwarderTo(giver)], { key }))).toBe("copy");
  });

  it("[DBT2] another key is not, even on the same machine and with the insecure options", async () => {
    const giver = await startGiver({ key: newKey(), insecure: true, insecureLinks: true });
    for (const key of [newKey(), undefined])
      expect(outcomeOf(await startReceiver([giver], { key, ...UNLINKED }))).toContain(UNKNOWN);
  });

  it.each([
    ["writer", "writer", "copy"],
    ["follower", "writer", UNKNOWN],
    ["writer", "follower", "it is not an authenticated writer"],
  ])("[DBT2] a receiver listed as %s, and a giver as %s: %s", LONG, async (receiverRole, giverRole, outcome) => {
    const givers = temporaryFolder();
    const receivers = temporaryFolder();
    const giver = await startGiver({ data: givers, trust: listing(receiverRole, receivers) });
    const receiver = await startReceiver([giver], { data: receivers, trust: listing(giverRole, givers), ...UNLINKED });
    expect(outcomeOf(receiver)).toContain(outcome);
  });

  it("[DBT2] members recognise each other by the owner's statements", LONG, async () => {
    const owner = Owner.create(join(temporaryFolder(), "owner.key"));
    const key = newKey();
    const giver = await startGiver({ owner: owner.publicKey });
    const { clusterId, publicKey } = giver.status();
    const member = { clusterId, peerId: giver.peerId, standing: "writer", at: Date.now() };
    const statements = [publicKey, publicKeyOfFile(key)].map((one) => owner.say({ ...member, publicKey: one }));
    const control = await connectControl(giver.data);
    await control.ask("POST /members", { body: { owner: owner.publicKey, statements } });
    await control.close();
    const outcomeWith = async (own) =>
      outcomeOf(await startReceiver([giver], { owner: owner.publicKey, key: own, ...UNLINKED }));
    expect(await outcomeWith(key)).toBe("copy");
    expect(await outcomeWith(newKey())).toContain(UNKNOWN);
  });

  it("[DBT2] without keys, a peer that may link from another machine gets no copy", LONG, async () => {
    const giver = await startGiver({ authorize: undefined });
    const receiver = await startReceiver([await forwarderTo(giver)], { authorize: undefined });
    await expectSyncedInstead(receiver, giver, UNKNOWN);
  });

  it("[DBT2] a request without peer TLS is declined", async () => {
    const giver = await startGiver({ authorize: undefined });
    const request = { version: TRANSFER_VERSION, schema: SCHEMA_NEWEST, keepsDeleted: false, wantsProjection: true };
    const socket = new WebSocket(requestUrl(giver.url, request), LINK_SUBPROTOCOL);
    const [asked, response] = await once(socket, "unexpected-response");
    asked.destroy();
    expect(response.statusMessage).toContain(UNKNOWN);
  });
});

describe("the peers' settings", () => {
  it.each([
    [{ databaseTransfer: undefined }, {}, "it runs without --database-transfer"],
    [{ metered: true }, {}, "its links are metered"],
    [{ keepDeleted: true }, {}, "another value of --keep-deleted"],
    [{}, { keepDeleted: true }, "another value of --keep-deleted"],
    [{}, { metered: true }, "this peer's links are metered"],
    [{}, { role: "follower" }, "this peer is a follower"],
  ])("[DBT2] a giver with %o and a receiver with %o sync instead", LONG, async (givers, receivers, reason) => {
    const giver = await startGiver(givers);
    await expectSyncedInstead(await startReceiver([giver], receivers), giver, reason);
  });

  it.each([{ databaseTransfer: undefined }, { ephemeral: false }])(
    "[DBT2] a peer with %o does not ask",
    async (own) => {
      const giver = await startGiver();
      expect(outcomeOf(await startReceiver([giver], { ...UNLINKED, ...own }))).toBeUndefined();
      expect(giver.logged("a new peer")).toEqual([]);
    },
  );

  it("[DBT2] a peer of another cluster, a follower, a paused peer and a new one decline", LONG, async () => {
    const giver = await startGiver();
    const answerOf = async (peer, options) => outcomeOf(await startReceiver([peer], { ...UNLINKED, ...options }));
    expect(await answerOf(giver, { cluster: "other" })).toContain("it belongs to another cluster");
    expect(await answerOf(await startGiver({ role: "follower" }, [giver]))).toContain("it is a follower");
    expect(await answerOf(await startGiver({}, [NOWHERE]))).toContain("it has not completed its initial sync");
    await giver.pauseLinks(true);
    expect(await answerOf(giver)).toContain("its links are paused");
  });

  it("[DBT2] a file of another cluster than the offer names is refused", LONG, async () => {
    const giver = await startGiver();
    atStage("offer", (_, frame) => JSON.stringify({ ...JSON.parse(frame), clusterId: "0".repeat(32) }));
    await expectSyncedInstead(await startReceiver([giver], { cluster: undefined }), giver, "is of another cluster");
  });
});
