import { expect, it } from "vitest";
import { documentTools } from "../agent-tools.ts";
import { startPeer } from "@yarrow/core/test/peers.ts";

it("an agent's tools edit a passage, and tell the agent why an edit failed", async () => {
  const authorize = ({ token }) => (token === "secret" ? { user: "agent", access: "write" } : undefined);
  const peer = await startPeer({ listen: "127.0.0.1:0", authorize });
  const name = "team/plan 1";
  await peer.write(name, "Ship on **Monday**.\n\nTest on Sunday.", { format: "markdown" });
  const [read, edit] = documentTools(peer.url.replace("ws:", "http:"), "secret");
  expect(await edit.run({ name, find: " on ", replace: " by " })).toMatch(/^Failed: .*in lines 1 and 3/);
  expect(await edit.run({ name, find: "on **Monday**", replace: "by *Friday*" })).toContain('"changed":true');
  expect(await read.run({ name })).toBe("Ship by *Friday*.\n\nTest on Sunday.\n");
  await peer.close();
  expect(await edit.run({ name, find: "Ship", replace: "Sail" })).toMatch(/^Failed: .*may have been applied/);
});
