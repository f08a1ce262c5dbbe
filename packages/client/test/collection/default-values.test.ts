/** Runs the manual's recipe for default values at a peer, and on a device that is offline. */
import { readFileSync } from "node:fs";
import { runInThisContext } from "node:vm";
import { expect, test } from "vitest";
import { startPeer } from "@yarrow/core/test/peers.ts";
import { authorize, goOffline, put } from "./collections.ts";

const guide = readFileSync(new URL("../../../../docs/guides/model-your-data.md", import.meta.url), "utf8");
const code = /## Default values[^]*?```js\n([^]*?)```/.exec(guide)[1];
const recipeAt = runInThisContext(`(peer) => { ${code}; return { settingsAtPeer, settingsOnDevice }; }`);

test("a device that lacks a record shows the defaults, and its patch resets nothing", async () => {
  const name = "pumps/settings";
  const peer = await startPeer({ authorize });
  const { settingsAtPeer, settingsOnDevice } = recipeAt(peer);
  const { pumps, reconnect } = await goOffline(peer);
  await put(peer, name, { signups: "open", mail: { digest: "never" } });
  await pumps.patch(name, { mail: { from: "shop" } });
  expect(settingsOnDevice(pumps, name)).toEqual({ signups: "closed", mail: { digest: "daily", from: "shop" } });

  await reconnect();
  await pumps.saved();
  expect(await settingsAtPeer(name)).toEqual({ signups: "open", mail: { digest: "never", from: "shop" } });
  await put(peer, name, { mail: { digest: null } });
  expect(await settingsAtPeer(name)).toEqual({ signups: "open", mail: { digest: "daily", from: "shop" } });
});
