/** New peers wait for their turn at the giver, and a host waits for the copies of its spaces. */
import { expect, it } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { findGiver } from "../../src/database-transfer/find-giver.ts";
import { TRANSFER_REQUESTS_MAX } from "../../src/database-transfer/limits.ts";
import { TRANSFER_VERSION } from "../../src/database-transfer/messages.ts";
import { createCredentials } from "../../src/members/credentials.ts";
import { checkOptions } from "../../src/peer/options.ts";
import { SCHEMA_NEWEST } from "../../src/store/migrations.ts";
import { withDelays } from "../delays.ts";
import { BRIEF, namesAt, put } from "../deploys/instances.ts";
import { temporaryFolder, until } from "../peers.ts";
import { expectSyncedInstead, filesWith, holdAt, startGiver, startReceiver } from "./transfers.ts";

/** Resolves when the giver has accepted that many requests of a new peer, which is still starting. */
async function enqueue(giver, options = {}, requests = 1) {
  const lines = [];
  const logged = (pattern) => lines.filter(({ message }) => pattern.test(message));
  const starting = startReceiver([giver], { ...options, log: (line) => void lines.push(line) });
  const outcomes = starting.then(() => logged(/^starting (from|without)/).map(({ fields }) => fields.reason ?? "copy"));
  await until(() => logged(/^receiving a copy/).length === requests);
  return { starting, outcomes };
}

/** One transfer is held while it sends, and a second waits behind it. */
async function queueTwo(giver, options) {
  const { reached, release } = holdAt("bytes yarrow.db");
  const first = await enqueue(giver, options);
  await reached;
  return { first, second: await enqueue(giver, options), release };
}

/** Makes requests without starting a peer for each. */
async function requestCopies(giver, count, schema = SCHEMA_NEWEST) {
  const options = checkOptions({ data: temporaryFolder(), peers: [giver.url] });
  const credentials = createCredentials(options.folder, options.trust, options.log, options);
  const request = { version: TRANSFER_VERSION, schema, keepsDeleted: false, wantsProjection: false };
  const offers = [];
  while (offers.length < count) offers.push(await findGiver(options, credentials, request));
  return offers;
}

it.each([SCHEMA_NEWEST - 1, SCHEMA_NEWEST + 1])("[STO411] a request for the schema %i is declined", async (schema) => {
  await expect(requestCopies(await startGiver(), 1, schema)).rejects.toThrow("it has another schema");
});

it("[DBT6] the giver queues requests, declines those beyond its limit, and keeps serving", LONG, async () => {
  const giver = await startGiver();
  const { first, second, release } = await queueTwo(giver);
  const others = await requestCopies(giver, TRANSFER_REQUESTS_MAX - 2);
  await put(giver, "shop/meanwhile");
  await expectSyncedInstead(await startReceiver([giver]), giver, "it is busy");
  for (const { incoming } of others) incoming.close();
  release();
  for (const { outcomes } of [first, second]) expect(await outcomes).toEqual(["copy"]);
});

it("[DBT4] an erasure aborts the waiting requests too", LONG, async () => {
  const giver = await startGiver();
  await put(giver, "secret", { text: "hiddenword" });
  const { first, second } = await queueTwo(giver);
  await giver.erase("secret");
  expect(filesWith(giver.data, "hiddenword")).toBe("");
  for (const { outcomes } of [first, second]) expect(await outcomes).toEqual([expect.stringContaining("erasing")]);
});

it("[DBT2] a waiting request gets no copy after the giver's demotion", LONG, async () => {
  const giver = await startGiver();
  const { first, second, release } = await queueTwo(giver, { ephemeral: BRIEF });
  await giver.setRole("follower");
  release();
  for (const { outcomes } of [first, second]) expect(await outcomes).toEqual([expect.stringContaining("follower")]);
});

it("[DBT1] createPeer waits for the copy of each space, however slow it is", LONG, async () => {
  const spaces = { shop: {}, wiki: {} };
  const giver = await startGiver({ spaces });
  await put(giver, "wiki/home");
  const { release } = holdAt("bytes yarrow.db");
  const delays = withDelays({ slowSpaceMs: 0, transferStallMs: 120_000 });
  const { starting, outcomes } = await enqueue(giver, { spaces, ...delays }, 2);
  release();
  expect(await outcomes).toEqual(["copy", "copy"]);
  const receiver = await starting;
  await receiver.ready();
  expect(namesAt(receiver, "wiki/")).toEqual(["wiki/home"]);
});
