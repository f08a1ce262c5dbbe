import { expect, test } from "vitest";
import { Table } from "@yarrow/core/test/features/storing/table.ts";
import { authorize, goOffline, put } from "./collections.ts";

test("[ROW10] a device's deletion has removed the application's row when it is saved", async () => {
  const table = new Table();
  const peer = await table.startPeer({ authorize });
  for (const name of ["pumps/1", "pumps/2"]) {
    await put(peer, name, { state: "worn" });
    await peer.flush(name);
  }
  const { pumps, reconnect } = await goOffline(peer);
  await pumps.delete("pumps/1");
  await reconnect();
  expect([...table.rows.keys()]).toEqual(["pumps/2"]);
});
