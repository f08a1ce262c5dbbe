/** The built console on a peer with spaces: many conflicts, the browser's history, downloads and the header. */
import { beforeAll, describe, expect, test } from "vitest";
import * as Y from "yjs";
import { expectText, open, send, serve, soon, useConsole } from "./console-pages.ts";
import { lowContrast } from "./contrast.ts";

const LONG_SPACE = "catalogue-of-the-northern-warehouses";
const NUMBERS = Array.from({ length: 30 }, (_, index) => 100 + index);

let peer;

useConsole();
beforeAll(async () => {
  peer = await serve("hq", "--name", "headquarters-hamburg", "--spaces", `east,west,work,${LONG_SPACE}`);
  await Promise.all(NUMBERS.map((number) => collide(`east/n${number}`, ["price"])));
  await collide(
    "west/all",
    NUMBERS.map((number) => `field${number}`),
  );
});

async function api(method, path, body, type = "application/json") {
  const headers = { authorization: `Bearer ${peer.token}`, "content-type": type };
  const response = await fetch(`${peer.admin}/${path}`, { method, headers, body });
  expect(response.status).toBe(200);
  return response.json();
}

async function collide(name, keys) {
  for (const [index, value] of ["lost", "won"].entries()) {
    const doc = Object.assign(new Y.Doc(), { clientID: index + 1 });
    for (const key of keys) doc.getMap("data").set(key, value);
    await send(peer, "POST", { name }, Y.encodeStateAsUpdate(doc), "application/octet-stream");
  }
}

async function resolve(method, name) {
  const [{ id }] = (await api("GET", `conflicts/${name}`)).conflicts;
  await api(method, `conflicts/${name}?conflict=${id}`);
}

async function openToWrite(location) {
  const page = await open(`${peer.admin}/console/#${new URLSearchParams(location)}`, { writes: [] });
  await page.goto((await api("POST", "console-url/write?principal=ann")).url);
  await soon(() => page.textContent("#access")).toBe("Editing as ann");
  return page;
}

const expectNote = (page, text) => soon(() => page.innerText("#conflicts-note")).toBe(text);

describe("many conflicts", () => {
  test("[CON1750] are paged across spaces and within a document, each once", async () => {
    const page = await open(`${peer.admin}/console/#view=conflicts`);
    const seen = [];
    for (const range of ["1–25", "26–50", "51–60"]) {
      await expectNote(page, `${range} of 60`);
      seen.push(...(await page.locator(".conflict").evaluateAll((all) => all.map((one) => one.dataset.key))));
      await page.dispatchEvent("#conflicts-next", "click");
    }
    expect([seen.length, new Set(seen).size]).toEqual([60, 60]);
    await page.click("#conflicts-previous");
    await expectNote(page, "26–50 of 60");
    await page.goto(`${peer.admin}/console/#view=conflicts&skipped=900`);
    await expectNote(page, "51–60 of 60");
  });

  test("[CON1750] are filtered by name, field, value and kind, and the URL keeps the filter", async () => {
    const page = await open(`${peer.admin}/console/#view=conflicts`, { viewport: { width: 360, height: 740 } });
    for (const [search, note] of [
      ["east/n11", "10 conflicts"],
      ["FIELD129 lost", "1 conflict"],
      ["price", "1–25 of 30"],
    ]) {
      await page.fill("#conflicts-search", search);
      await expectNote(page, note);
    }
    await page.click("#conflicts-next");
    await page.reload();
    await expectNote(page, "26–30 of 30");
    expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(360);
    await page.selectOption("#conflicts-kind", "document deleted");
    await expectText(page, "#conflicts-list", "No conflict matches.");
  });

  test("[CON1751] are counted in the table of spaces, which links to them, as a document does", async () => {
    const page = await open(`${peer.admin}/console/`);
    const cells = page.locator('[data-card="Spaces"] tbody td:nth-of-type(2)');
    await soon(() => cells.allInnerTexts()).toEqual(["None", "30", "30", "None"]);
    await page.click('tr[data-space="west"] td a');
    await expectNote(page, "1–25 of 30");
    await page.click('.conflict a:text-is("west/all")');
    await page.click("#reader-conflicts >> text=Show all 30 conflicts");
    await expectNote(page, "1–25 of 30");
  });

  test("[CON1757] leave the header on one line at 1280 pixels", async () => {
    const page = await open(`${peer.admin}/console/`);
    await expectText(page, "#tabs", "(60)");
    await page.selectOption("#space", LONG_SPACE);
    const boxes = await page
      .locator(".masthead > *")
      .evaluateAll((all) => all.map((one) => one.getBoundingClientRect().toJSON()));
    expect(Math.max(...boxes.map(({ top }) => top))).toBeLessThan(Math.min(...boxes.map(({ bottom }) => bottom)));
    expect(boxes.at(-1).right).toBeLessThan(1280);
  });
});

test.each([
  ["restore", "POST"],
  ["restore", "DELETE"],
  ["dismiss", "POST"],
  ["dismiss", "DELETE"],
])("[CON1752] a card and a dialog to %s say that another user's %s has resolved it", async (action, method) => {
  const prefix = `work/${action}-${method}`;
  for (const id of ["a", "b"]) await collide(`${prefix}/${id}`, ["price"]);
  const page = await openToWrite({ view: "conflicts", search: prefix });
  await expectNote(page, "2 conflicts");
  await page.click(`[data-action="${action}"]`);
  await page.waitForSelector("dialog");
  await resolve(method, `${prefix}/a`);
  await expectText(page, "#conflicts-list > *", `${prefix}/a resolved elsewhere`);
  await page.click("dialog .primary");
  await expectText(page, "dialog .notice", "already been resolved elsewhere");
  await page.keyboard.press("Escape");
  expect(await page.evaluate(lowContrast)).toEqual([]);
  await page.click(`[data-action="${action}"]`);
  await page.click("dialog[open] .primary");
  await expectNote(page, "0 conflicts");
  expect(await page.innerText("#conflicts-list")).not.toContain(`${prefix}/b`);
});

test.each(["goForward", "goBack"])("[CON1754] %s into another space asks before it drops an edit", async (move) => {
  const name = `work/${move}`;
  await send(peer, "PATCH", { name, root: "data" }, '{"colour":"red"}', "application/json");
  const page = await openToWrite({ view: "documents", name });
  await page.selectOption("#space", "east");
  if (move === "goForward") await page.goBack();
  else {
    await page.selectOption("#space", "work");
    await page.click(`#results >> text=work/`);
    await page.click(`#results >> text=${move}`);
  }
  const travel = () => page.evaluate((steps) => history.go(steps), move === "goForward" ? 1 : -3);
  await page.fill('#record [aria-label="colour"]', "blue");
  const edited = page.url();
  await travel();
  await page.click("dialog :text-is('Cancel')");
  await soon(() => page.url()).toBe(edited);
  expect(await page.inputValue('#record [aria-label="colour"]')).toBe("blue");
  await travel();
  await page.click("dialog :text-is('Discard')");
  await expectText(page, "#results", "east/");
  await soon(() => page.inputValue("#space")).toBe("east");
  expect(await page.isVisible("#reader")).toBe(false);
});

test("[CON1755] a download goes on beside another and in another space, and says if it fails", async () => {
  await send(peer, "PUT", { name: "work/pump" }, "text");
  for (const id of ["large", "small", "lost"]) await api("POST", `files/work/pump?file=${id}`, id, "text/plain");
  const page = await open(`${peer.admin}/console/#view=documents&name=work/pump`);
  const held = Promise.withResolvers();
  await page.route(/file=large/, (route) => held.resolve(route));
  await page.route(/file=lost/, (route) => route.abort());
  const saved = [];
  page.on("download", (download) => saved.push(download.suggestedFilename()));
  for (const id of ["large", "small", "lost"]) await page.click(`[data-file="${id}"]`);
  await expectText(page, "#toast", "The download of lost failed.");
  await expectText(page, '#reader-files [data-key="large"]', "Downloading…");
  await soon(() => saved).toEqual(["small"]);
  await page.selectOption("#space", "east");
  await (await held.promise).continue();
  await soon(() => saved).toEqual(["small", "large"]);
});
