/** The locks of transfers. A holder that answers no question stands for a frozen tab. */
import { expect, it, onTestFinished } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { idsOf, startWithDocument } from "@yarrow/core/test/features/files/helpers.ts";
import { addFile, uploads } from "../../src/files.ts";
import { tryLiveLock } from "../../src/storage/live-lock.ts";
import { tryLock } from "../../src/storage/tabs.ts";
import { TRANSFER_SLOTS } from "../../src/wire/limits.ts";
import { startClient } from "../clients.ts";

it("[WEB68] a running tab keeps its lock", async () => {
  const unlock = await tryLiveLock("upload");
  onTestFinished(unlock);
  expect(await tryLiveLock("upload", 600_000)).toBeUndefined();
});

it("[WEB68] a file is sent although a frozen tab holds its lock and all slots", LONG, async () => {
  const { peer } = await startWithDocument({ authorize: () => ({ user: "ann", access: "write" }) });
  const client = startClient({ peers: [peer.url] });
  const slots = TRANSFER_SLOTS.map((slot) => tryLock(`yarrow/poll/${new URL(peer.url).host}/${slot}`));
  const id = addFile(client, "a", new Blob(["photo"]));
  const unlocks = await Promise.all([...slots, tryLock(`yarrow/file/${id}`)]);
  expect(unlocks).not.toContain(undefined);
  await uploads(client).saved();
  for (const unlock of unlocks) unlock();
  expect(await idsOf(peer, "a")).toEqual([id]);
});
