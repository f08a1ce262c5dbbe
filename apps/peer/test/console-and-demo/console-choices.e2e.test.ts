/** What the built console shows before a choice, and what it keeps while the peer's data changes. */
import { beforeAll, describe, expect, test } from "vitest";
import * as Y from "yjs";
import { expectText, open, openDocument, send, serve, soon, useConsole } from "./console-pages.ts";
import { lowContrast } from "./contrast.ts";

const PHONE = { viewport: { width: 360, height: 740 } };
const JSON_TYPE = "application/json";
const TERMS = Array.from({ length: 2_000 }, (_, index) => `Clause ${index} holds.`).join(" ");

let peer;

useConsole();
beforeAll(async () => {
  peer = await serve("office", "--name", "office");
});

function request(method, path, { to = peer, headers, body } = {}) {
  const all = { authorization: `Bearer ${to.token}`, "content-type": JSON_TYPE, ...headers };
  return fetch(`${to.admin}/${path}`, { method, headers: all, body: JSON.stringify(body) });
}

const api = async (...asked) => (await request(...asked)).json();
const conflictsOf = async (name) => (await api("GET", `conflicts/${name}`)).conflicts;
const patch = (name, fields, to = peer) => send(to, "PATCH", { name, root: "data" }, JSON.stringify(fields), JSON_TYPE);
const merge = (name, doc) => send(peer, "POST", { name }, Y.encodeStateAsUpdate(doc), "application/octet-stream");
const expectMarks = (page, place) => soon(() => page.locator(`${place} :is(del, ins)`).allInnerTexts());
const expectFocus = (page) => soon(() => page.evaluate(() => document.activeElement.innerText));
const choose = (page, action) => page.locator(`[data-action="${action}"]:visible`).first().click();

/** The second value wins. */
async function collide(name, ...values) {
  for (const [index, fields] of values.entries()) {
    const doc = Object.assign(new Y.Doc(), { clientID: index + 1 });
    for (const [key, value] of Object.entries(fields)) doc.getMap("data").set(key, value);
    await merge(name, doc);
  }
}

async function openToWrite(location, options, to = peer) {
  const page = await open(`${to.admin}/console/#${new URLSearchParams(location)}`, { writes: [], ...options });
  await page.goto((await api("POST", "console-url/write?principal=ann", { to })).url);
  await soon(() => page.textContent("#access")).toBe("Editing as ann");
  return page;
}

const edit = (name, ...more) => openToWrite({ view: "documents", name }, ...more);

describe("a choice", () => {
  test.each([
    ["desktop", {}],
    ["phone", { ...PHONE, colorScheme: "dark" }],
  ])("[CON770] marks each difference in long values, and in white space, on a %s", async (name, options) => {
    await collide(name, { terms: `Draft. ${TERMS} pay 100` }, { terms: `Final. ${TERMS} pay 900` });
    await collide(`${name}-space`, { status: "ok " }, { status: "ok" });
    const page = await edit(name, options);
    await expectMarks(page, "#reader").toEqual(["Final", "900", "Draft", "100"]);
    for (const action of ["dismiss", "restore"]) {
      await choose(page, action);
      await expectMarks(page, "dialog").toEqual(["Final", "900", "Draft", "100"]);
      expect(await page.innerText("dialog")).not.toContain(TERMS);
      await page.check("dialog .check input");
      expect(await page.innerText("dialog")).toContain(`Draft. ${TERMS} pay 100`);
      expect(await page.evaluate(lowContrast)).toEqual([]);
      await page.keyboard.press("Escape");
      await page.waitForSelector("dialog", { state: "detached" });
    }
    await page.click('[data-view="conflicts"]');
    await expectMarks(page, `#conflicts .conflict:has(a:text-is("${name}-space"))`).toEqual(["␣"]);
  });

  test("[CON770, CON1753] shows each side of a joined word, and that dismissing discards both", async () => {
    const base = new Y.Doc();
    const paragraph = new Y.XmlElement("paragraph");
    paragraph.insert(0, [new Y.XmlText("Give 10 mg.")]);
    base.getXmlFragment("default").insert(0, [paragraph]);
    const sites = [await serve("north"), await serve("south")];
    for (const [index, [at, digit]] of [
      [6, "5"],
      [5, "2"],
    ].entries()) {
      const doc = new Y.Doc();
      Y.applyUpdate(doc, Y.encodeStateAsUpdate(base));
      const post = () =>
        send(sites[index], "POST", { name: "dose" }, Y.encodeStateAsUpdate(doc), "application/octet-stream");
      await post();
      const text = doc.getXmlFragment("default").get(0).get(0);
      text.delete(at, 1);
      text.insert(at, digit);
      await post();
    }
    await sites[1].process.end("SIGTERM");
    const page = await edit("dose", {}, await serve("south", "--peer", sites[0].url));
    const sortedMarks = (place) => soon(async () => (await page.locator(place).allInnerTexts()).sort());
    await sortedMarks("#reader :is(del, ins)").toEqual(["15", "20", "25", "25"]);
    expect(await page.locator("#reader-conflicts tbody th").allInnerTexts()).toEqual(["Text", "Text"]);
    await choose(page, "dismiss");
    await sortedMarks("dialog ins").toEqual(["15", "20"]);
    expect((await page.locator("#reader, dialog").allInnerTexts()).join()).not.toMatch(
      /hidden|default|Y\.Xml|[0-9a-f]{8}/,
    );
    await page.keyboard.press("Escape");
    await page.click('.conflict:has(ins:text-is("20")) [data-action="restore"]');
    await expectMarks(page, "dialog").toEqual(["25", "20"]);
    await page.click("dialog .primary");
    await expectText(page, "#content", "Give 20 mg.");
    await soon(() => page.innerText("#reader-conflicts")).toBe("");
  });

  test.each([
    ["rich text", (doc) => doc.getXmlFragment("default").get(0).get(0)],
    ["a Y.Text", (doc) => doc.getText("notes")],
    ["a field", (doc) => doc.getMap("data").get("notes")],
  ])("[CON770] shows a difference of formatting in %s", async (name, textIn) => {
    const doc = new Y.Doc();
    doc.getXmlFragment("default").insert(0, [new Y.XmlElement("paragraph")]);
    doc.getXmlFragment("default").get(0).insert(0, [new Y.XmlText()]);
    doc.getMap("data").set("notes", new Y.Text());
    textIn(doc).insert(0, "Pay the annual fee to R&D");
    textIn(doc).format(8, 6, { bold: true });
    await merge(name, doc);
    await api("POST", `versions/${name}`, { body: { label: "Bold" } });
    textIn(doc).format(8, 6, { bold: null });
    await merge(name, doc);
    const page = await openDocument(peer, name);
    await page.click("#reader-versions button");
    await expectText(page, "dialog tbody", "Pay the [annual] (bold) fee to R&D");
    await expectMarks(page, "dialog").toEqual(["[", "] (bold)"]);
  });

  test("[CON770] shows the formatting in which the sides of a conflict differ, also to a reader", async () => {
    for (const [index, format] of ["italic", "bold"].entries()) {
      const doc = Object.assign(new Y.Doc(), { clientID: index + 1 });
      const paragraph = new Y.XmlElement("paragraph");
      doc.getMap("data").set("note", new Y.XmlFragment()).insert(0, [paragraph]);
      paragraph.insert(0, [new Y.XmlText()]);
      paragraph.get(0).insert(0, "Pay the fee", { [format]: true });
      await merge("styled", doc);
    }
    const page = await edit("styled");
    for (const action of ["dismiss", "restore"]) {
      await choose(page, action);
      await expectMarks(page, "dialog").toEqual(["bold", "italic"]);
      await page.keyboard.press("Escape");
      await page.waitForSelector("dialog", { state: "detached" });
    }
    const reader = await openDocument(peer, "styled");
    await reader.click("#reader-conflicts button:text-is('Compare')");
    await expectMarks(reader, "dialog").toEqual(["bold", "italic"]);
    expect(await reader.locator("dialog button").allInnerTexts()).toEqual(["Close"]);
  });

  test("[CON770] marks only the differing element of a joined array that is too long for the list", async () => {
    const base = new Y.Doc();
    base.getArray("rows").push(Array.from({ length: 6_000 }, (_, index) => index));
    await merge("joined", base);
    for (const [index, value] of ["first", "second"].entries()) {
      const doc = Object.assign(new Y.Doc(), { clientID: index + 1 });
      Y.applyUpdate(doc, Y.encodeStateAsUpdate(base));
      const update = new Promise((resolve) => doc.once("update", resolve));
      doc.transact(() => {
        doc.getArray("rows").delete(3_000);
        doc.getArray("rows").insert(3_000, [value]);
      });
      await send(peer, "POST", { name: "joined" }, await update, "application/octet-stream");
    }
    const page = await edit("joined");
    await expectText(page, ".cause", "too long to list here");
    await page.click('.conflict:has(ins:has-text("first")) [data-action="restore"]');
    await expectMarks(page, "dialog").toEqual([expect.stringMatching(/^[",]+second[",]*$/)]);
  });

  test("[CON770] shows a conflict that cannot be restored, and dismisses it", async () => {
    await collide("former", { price: 5 }, { price: 6 });
    await api("DELETE", "documents/former");
    const page = await edit("former");
    await choose(page, "restore");
    await expectText(page, "dialog", "cannot preview");
    await page.keyboard.press("Escape");
    await page.waitForSelector("dialog", { state: "detached" });
    await choose(page, "dismiss");
    await expectMarks(page, "dialog").toEqual(["5"]);
    await page.click("dialog .primary");
    await soon(() => conflictsOf("former")).toEqual([]);
  });

  test("[CON770] compares an earlier state with the present one, also for a reader", async () => {
    await patch("desk", { colour: "light oak" });
    // The history has one state for each millisecond.
    const writtenMs = Date.now();
    await soon(() => Date.now()).toBeGreaterThan(writtenMs);
    await patch("desk", { colour: "dark oak" });
    const page = await openDocument(peer, "desk");
    await page.locator("#history-slider").fill("0");
    await page.click("#reader-restore:text-is('Compare')");
    await expectMarks(page, "dialog").toEqual(["dark", "light"]);
    expect(await page.locator("dialog button").allInnerTexts()).toEqual(["Close"]);
  });

  test("[CON770] shows what discarding an edit or deleting a record removes", async () => {
    await patch("lamp", { colour: "red" });
    const page = await edit("lamp");
    await page.click("#reader-delete");
    await expectMarks(page, "dialog").toEqual(["red"]);
    await page.keyboard.press("Escape");
    await page.fill('#record [aria-label="colour"]', "blue");
    await page.click("#reader-close");
    await expectMarks(page, "dialog").toEqual(["red", "blue"]);
  });

  test.each(["dismiss", "restore"])("[CON771] to %s a conflict fails if the document has changed", async (action) => {
    await collide(action, { price: 5 }, { price: 6 });
    const page = await edit(action);
    await choose(page, action);
    await expectMarks(page, "dialog").toEqual(["6", "5"]);
    await patch(action, { price: 7 });
    await page.click("dialog .primary");
    await expectText(page, "dialog .notice", "The document has changed");
    expect(await conflictsOf(action)).toMatchObject([{ current: 7, value: 5 }]);
    await page.keyboard.press("Escape");
    await soon(() => page.evaluate(() => document.activeElement.dataset.action)).toBe(action);
    await page.keyboard.press("Enter");
    await expectMarks(page, "dialog").toEqual(["7", "5"]);
    await page.click("dialog .primary");
    await soon(() => conflictsOf(action)).toEqual([]);
  });

  test.each(["POST", "DELETE"])("[CON771] %s of a conflict fails if the document was deleted", async (method) => {
    await collide(method, { price: 5 }, { price: 6 });
    const [{ id }] = await conflictsOf(method);
    const headers = { "if-match": (await request("GET", `documents/${method}`)).headers.get("etag") };
    await api("DELETE", `documents/${method}`);
    const listed = await conflictsOf(method);
    const response = await request(method, `conflicts/${method}?conflict=${id}`, { headers });
    expect(response.status).toBe(412);
    expect(await conflictsOf(method)).toEqual(listed);
  });
});

test("[CON772] errors go when the peer is reachable again, and the unsaved edit stays", async () => {
  await patch("mug", { price: 1 });
  const page = await edit("mug");
  await page.fill('#record [aria-label="price"]', "2");
  await page.context().setOffline(true);
  await expectText(page, "#unreachable", "unreachable");
  await page.click("#record-save");
  await expectText(page, "#record-error", "unreachable");
  await page.click("#reader-close");
  await page.click("dialog :text-is('Cancel')");
  await page.context().setOffline(false);
  await soon(() => page.locator("body").innerText()).not.toContain("unreachable");
  await expectText(page, "#record-state", "Unsaved changes");
});

describe("the keyboard's focus", () => {
  test("[CON773] stays on its document when a row arrives before it", async () => {
    await patch("rows/m", { price: 1 });
    const page = await open(`${peer.admin}/console/#view=documents&folder=rows/`);
    await page.focus("#results tbody a");
    await patch("rows/a", { price: 2 });
    await soon(() => page.locator("#results tbody a").allInnerTexts()).toEqual(["a", "m"]);
    await expectFocus(page).toBe("m");
  });

  test("[CON773] stays on its conflict, and goes to the next one when that is resolved", async () => {
    for (const name of ["zz/m", "zz/n"]) await collide(name, { price: 5 }, { price: 6 });
    const page = await openToWrite({ view: "conflicts" });
    await page.focus('.conflict:has-text("zz/m") [data-action="dismiss"]');
    await collide("zz/a", { price: 5 }, { price: 6 });
    await expectText(page, "#conflicts-list", "zz/a");
    await page.keyboard.press("Enter");
    await expectText(page, "dialog", "zz/m stays");
    await page.click("dialog .primary");
    await expectFocus(page).toBe("zz/n");
  });

  test("[CON773] stays on a conflict's button when the user gets the right to write", async () => {
    await collide("vase", { price: 5 }, { price: 6 });
    const page = await openDocument(peer, "vase");
    await page.focus('#reader [data-action="restore"]');
    await expectFocus(page).toBe("Compare");
    await page.goto((await api("POST", "console-url/write?principal=ann")).url);
    await expectText(page, '#reader [data-action="dismiss"]', "Keep current");
    await expectFocus(page).toBe("Restore edit");
  });

  test("[CON773] stays among the document's buttons after a deletion", async () => {
    await patch("pen", { price: 1 });
    const page = await edit("pen");
    await page.click("#reader-delete");
    await page.click("dialog .primary");
    await expectText(page, "#reader-facts", "Deleted");
    await soon(() => page.evaluate(() => document.activeElement.matches("#reader .actions button"))).toBe(true);
  });
});

test("[CON7] a phone shows the peer's name, and the whole names of records", async () => {
  for (const number of [1, 2])
    await patch(`bills/invoice-2027-01-hamburg-north-000${number}`, { total: number, note: TERMS });
  const page = await open(`${peer.admin}/console/#view=documents&folder=bills/`, PHONE);
  await soon(() => page.locator("#identity:visible").innerText()).toContain("office");
  const names = page.locator("#results tbody bdi");
  const areWhole = (all) =>
    all.map((one) => one.scrollWidth <= one.clientWidth && one.getBoundingClientRect().right < 360);
  await soon(() => names.evaluateAll(areWhole)).toEqual([true, true]);
  expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(360);
});
