/** The fault test of a device, in Chromium; see ../README.md. */
import { afterAll, beforeAll, expect, it, onTestFailed } from "vitest";
import { launchBrowser } from "@yarrow/browsers/chromium";
import { seeds } from "@yarrow/testing/rounds";
import { serveSite } from "./site.ts";
import { runSteps } from "./steps.ts";
import { NOTES, Tablet } from "./tablet.ts";

const SEEDS = process.env["TEST_SEEDS"]?.match(/\d+/g)?.map(Number) ?? seeds(2);

let browser;
let site;
beforeAll(async () => {
  [browser, site] = await Promise.all([launchBrowser(), serveSite()]);
});
afterAll(() => Promise.all([browser?.close(), site?.close()]));

async function startTablet(release) {
  const tablet = new Tablet();
  onTestFailed(() => console.log(tablet.trace.map((line, index) => `${index + 1}. ${String(line)}`).join("\n")));
  await tablet.start(browser, site.origin, release);
  return tablet;
}

async function workOffline(tablet) {
  for (const wire of tablet.wires) wire.cut();
  await tablet.work(0, "document", "notes/a");
  await tablet.work(0, "record", "jobs/a");
  await tablet.work(1, "record", "jobs/new");
  await tablet.work(0, "deletion", tablet.obsolete.pop());
  await tablet.work(0, "file", "notes/a", 100);
  await tablet.work(1, "file", "jobs/new", 70_000);
}

it.each(SEEDS)("[FLT3] whenever the outbox says saved, a peer has everything (TEST_SEEDS=%i)", async (seed) => {
  const tablet = await startTablet(seed % 2 === 0 ? "previous" : "current");
  await runSteps(tablet, seed);
  expect(await tablet.verify()).toEqual([]);
});

it("[FLT3] [STO38] the previous client syncs with today's peers, and today's outbox sends what it left", async () => {
  const tablet = await startTablet("previous");
  await workOffline(tablet);
  await tablet.heal();
  for (const tab of [0, 1]) await tablet.call(tab, "openAll", NOTES);
  expect(await tablet.verify()).toEqual([]);

  await workOffline(tablet);
  for (const tab of [0, 1]) await tablet.load(tab);
  await tablet.heal();
  expect(await tablet.verify()).toEqual([]);
});

it("[FLT3] the checks find each kind of work that a page wrongly calls saved", async () => {
  const tablet = await startTablet("current");
  await workOffline(tablet);
  for (const { page } of tablet.tabs)
    await page.evaluate(`void Object.assign(app, { saved() {}, state: () => '{ "saved": true }' })`);
  const kinds = (await tablet.verify()).map((violation) => violation.split(":")[0]);
  expect(kinds).toEqual([...Array(6).fill("not saved"), ...Array(6).fill("lost")]);
});
