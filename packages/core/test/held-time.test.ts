/** A peer in a program's tests that hold the time. */
import { expect, it, vi } from "vitest";
import { startPeer } from "./peers.ts";

it.each(["before", "after"])("[API8] a peer that is opened %s time stands still goes on saving", async (when) => {
  const hold = (): void => void vi.useFakeTimers({ now: new Date("2020-02-02") });
  if (when === "after") hold();
  const peer = await startPeer();
  if (when === "before") hold();
  const note = await peer.open("n");
  note.doc.getText("body").insert(0, "kept");
  await note.saved();
  vi.advanceTimersByTime(3_600_000);
  expect((await peer.show("n"))?.roots["body"]?.value).toBe("kept");
  await peer.close();
});
