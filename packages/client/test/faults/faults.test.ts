/** The fault test of a device's storage; see README.md. */
import { describe, expect, it } from "vitest";
import { LONG, seeds } from "@yarrow/testing/rounds";
import { BACK_ENDS } from "./back-ends.ts";
import { Device } from "./device.ts";
import { runSteps } from "./steps.ts";

const SEEDS = process.env["TEST_SEEDS"]?.match(/\d+/g)?.map(Number) ?? seeds(5);

describe.each(Object.keys(BACK_ENDS))("%s", (backEnd) => {
  it.each(SEEDS)("[WEB122] no stored change is lost, and a logout leaves nothing (seed %i)", LONG, async (seed) => {
    const device = await new Device().start(BACK_ENDS[backEnd]());
    try {
      await runSteps(device, seed);
      expect(await device.verify()).toEqual([]);
    } catch (error) {
      const replay = `TEST_SEEDS=${seed} vitest run packages/client/test/faults -t '${backEnd}.*seed'`;
      console.log([...device.trace, ...device.pages.map((page) => page.describe()), `Replay: ${replay}`].join("\n"));
      throw error;
    }
  });
});

/** Returns a page that has stored one unsent change of each kind. */
async function workOffline(device) {
  const ann = device.openPage("ann");
  ann.select(undefined);
  await device.until("the orders do not load", () => ann.orders.state.loaded);
  for (const wire of device.wires) wire.cut();
  ann.type("notes/a");
  ann.patch("orders/a", {});
  ann.delete("orders/x");
  ann.addFile("notes/a", 1);
  await device.until("the changes are not stored", () => device.ledger.changes.every(({ isPromised }) => isPromised));
  return ann;
}

it("[WEB122] the checks find each kind of change that a store drops, and a database that a logout leaves", async () => {
  const device = await new Device().start(BACK_ENDS.IndexedDB());
  const ben = device.openPage("ben");
  const ann = await workOffline(device);
  ann.box.saved = async () => {};
  device.askSaved(ann);
  await device.tick();
  for (const page of [ann, ben]) page.kill();
  for (const name of await device.backEnd.list()) if (name.includes("ann")) await device.backEnd.delete(name);
  device.absent.add("ben");

  const found = (await device.verify()).map((violation) => violation.split(":")[0]);
  found.sort((left, right) => left.localeCompare(right));
  expect(found).toEqual(["left after a logout", ...Array(4).fill("lost"), ...Array(4).fill("not saved")]);
});

it("[WEB122] a page with only an outbox sends or reports an earlier visit's work after a clearing", async () => {
  const device = await new Device().start(BACK_ENDS.IndexedDB());
  const earlier = await workOffline(device);
  earlier.kill();
  const page = device.openPage("ann");
  await device.until("the outbox lacks a change", () => device.ledger.changes.every((change) => page.guards(change)));
  await device.clear();
  expect(await device.verify()).toEqual([]);
  expect(device.ledger.owed()).toHaveLength(4);
});

it.each(["current", "previous"])(
  "[WEB122] a page of the %s client that is killed just after a clearing owes no file",
  async (release) => {
    const device = await new Device().start(BACK_ENDS.IndexedDB());
    device.release = release;
    const page = await workOffline(device);
    await device.clear();
    await device.until("storage stays busy", () => page.storage.isQuiet);
    await device.tick(0);
    page.kill();
    expect(await device.verify()).toEqual([]);
  },
);
