/** The built console in a real browser, on peers that run as real processes. */
import { once } from "node:events";
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { connect, createServer } from "node:net";
import { userInfo } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { createPeer } from "@yarrow/core";
import { beforeAll, describe, expect, onTestFinished, test } from "vitest";
import * as Y from "yjs";
import { sweep } from "@yarrow/testing/rounds";
import { VERSION } from "../../src/version.ts";
import { run } from "../helpers/command.ts";
import { bench, expectText, open, openDocument, send, serve, soon, useConsole, write } from "./console-pages.ts";
import { lowContrast, pageBrightness } from "./contrast.ts";

const MARKUP = `<img src=x onerror="document.title='run'"><b>bold</b>`;
const ODD_NAME = `a/../${MARKUP} #?%+&\u202e`;
const NO_BROWSER = { BROWSER: "", DISPLAY: "", WAYLAND_DISPLAY: "", WSL_DISTRO_NAME: "", SSH_CONNECTION: "remote" };

let shared;

useConsole();
beforeAll(async () => {
  shared = await serve("shared");
  const names = Array.from({ length: 120 }, (_, index) => `list/${String(index).padStart(3, "0")}`);
  await Promise.all(names.map((name) => write(shared, name, `entry ${name}`)));
  await write(shared, ODD_NAME, `needle ${MARKUP}`, MARKUP);
});

const tabsOf =
  (page) =>
  async (selector, key = "Tab") => {
    for (let presses = 0; (await page.locator(`${selector}:focus`).count()) === 0; presses++) {
      expect(presses, selector).toBeLessThan(20);
      await page.keyboard.press(key);
    }
  };

/** A TCP proxy that can stop forwarding without closing anything, as a failed network does. */
async function startProxy(url) {
  const sockets = [];
  const server = createServer((near) => {
    const far = connect(Number(new URL(url).port), "127.0.0.1");
    sockets.push(near, far);
    for (const [from, to] of [
      [near, far],
      [far, near],
    ])
      from
        .on("data", (bytes) => to.write(bytes))
        .on("error", () => {})
        .on("close", () => to.destroy());
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => {
    server.close();
    for (const socket of sockets) socket.destroy();
  });
  const each = (method) => () => sockets.forEach((socket) => socket[method]());
  return { url: `ws://127.0.0.1:${server.address().port}`, cut: each("pause"), heal: each("resume") };
}

describe("the overview", () => {
  test("[CON3, CON90] shows a link with its version, then as silent while it is still open, then as down", async () => {
    const proxy = await startProxy(shared.url);
    const other = await serve("other", "--peer", proxy.url, "--no-discovery", "--app-version", "till-2");
    const page = await open(`${shared.admin}/console/`);
    const row = `tr[data-peer="${other.peerId}"]`;
    await expectText(page, row, "In sync");
    await expectText(page, row, VERSION);
    await expectText(page, row, "till-2");
    await expectText(page, "#verdict", "Healthy");
    proxy.cut();
    await expectText(page, row, "No response");
    expect(await page.locator('.spoke[data-up="false"]').count()).toBe(1);
    proxy.heal();
    await expectText(page, row, "In sync");
    await other.process.end("SIGKILL");
    await expectText(page, row, "Down");
    await expectText(page, ".problems", "1 link is down");
    await page.fill("#peer-search", "no such peer");
    await expectText(page, ".peer-tools", "0 peers");
    await page.fill("#peer-search", other.peerId);
    await expectText(page, row, "Was ready");
    await page.click('[data-sort="Peer"]');
    await expectText(page, "th[aria-sort]", "Peer");
  });

  test("[CON3] marks a metered link, and shows all its columns on a laptop", async () => {
    const proxy = await startProxy((await serve("office", "--name", "office")).url);
    const site = await serve("site", "--peer", proxy.url, "--no-discovery", "--metered");
    const page = await open(`${site.admin}/console/`);
    await expectText(page, "tr[data-peer]", "metered");
    const hiddenPixels = await page.evaluate(() => {
      const { scrollWidth, clientWidth } = document.querySelector(".links .table");
      return scrollWidth - clientWidth;
    });
    expect(hiddenPixels).toBe(0);
  });

  test("[CON4] shows the archive, and a problem with its remedy", async () => {
    const folder = join(bench.folder, "archive");
    mkdirSync(folder);
    const peer = await serve("archived", "--archive", pathToFileURL(folder).href);
    const page = await open(`${peer.admin}/console/`);
    await expectText(page, '[data-card="Archive"]', "Up to date");
    rmSync(folder, { recursive: true });
    writeFileSync(folder, "not a folder");
    await write(peer, "note", "text");
    await expectText(page, '[data-card="Archive"]', "Failing");
    await expectText(page, ".problems", "Check the store, its credentials");
    expect(await page.evaluate(lowContrast)).toEqual([]);
  });

  test("[CON4] says when its peer is frozen or has stopped, and recovers without a reload", async () => {
    const peer = await serve("stopped");
    const page = await open(`${peer.admin}/console/`);
    await expectText(page, "#verdict", "Healthy");
    peer.process.child.kill("SIGSTOP");
    await expectText(page, "#unreachable", "is unreachable");
    await expectText(page, "#verdict", "Health unknown");
    await peer.process.end("SIGKILL");
    await expectText(page, "#unreachable", "The connection failed");
    await serve("stopped", "--admin", new URL(peer.admin).host);
    await expectText(page, "#verdict", "Healthy");
    await soon(() => page.innerText("#unreachable")).toBe("");
  });
});

describe("documents", () => {
  test("[CON5] are listed a page at a time, and found by name or content", async () => {
    const page = await open(`${shared.admin}/console/#view=documents`);
    const names = () => page.locator("#results bdi").allInnerTexts();
    await page.fill("#search-text", "list/");
    await expectText(page, "#results", "list/049");
    for (const range of ["51–100", "101–120"]) {
      await page.click("#page-next");
      await expectText(page, "#results-note", range);
    }
    expect(await names()).toHaveLength(20);
    await page.click("#page-previous");
    await expectText(page, "#results bdi", "list/050");
    await page.fill("#search-text", 'Needle "');
    await expectText(page, "#results mark", "needle");
    expect(await page.innerText("#results small")).toContain(MARKUP);
    expect(await names()).toHaveLength(1);
  });

  test("[CON5] follow new changes, and the slider shows each earlier state, also after a deletion", async () => {
    await write(shared, "story", "first");
    const page = await openDocument(shared, "story");
    await expectText(page, "#content", "first");
    await write(shared, "story", "second");
    await expectText(page, "#content", "second");
    await send(shared, "DELETE", { name: "story" });
    await expectText(page, "#content", "is deleted");
    for (const [key, text] of [
      ["ArrowLeft", "second"],
      ["Home", "first"],
      ["End", "is deleted"],
    ]) {
      await page.press("#history-slider", key);
      await expectText(page, "#content", text);
    }
  });

  test("[CON5] a long history is loaded a page at a time", async () => {
    await write(shared, "busy", "the beginning");
    for (let edit = 1; edit <= 200; edit++) await write(shared, "busy", `edit ${edit}`);
    const page = await openDocument(shared, "busy");
    await page.click("#history-older");
    await soon(() => page.getAttribute("#history-slider", "max")).toBe("200");
    await page.press("#history-slider", "Home");
    await expectText(page, "#history-step", "Created");
    await page.selectOption("#history-grouping", "By hour");
    await expectText(page, "#history-step", "Current");
    await expectText(page, "#content", "edit 200");
  });

  test("[CON6] names, roots, content, SQL results and errors are text", async () => {
    const page = await openDocument(shared, ODD_NAME);
    await expectText(page, "#content pre", MARKUP);
    await expectText(page, "#content h3", MARKUP);
    expect(await page.innerText("#reader-name")).toBe(ODD_NAME.replace("\u202e", "\\u202e"));
    await page.click("text=SQL");
    await page.fill("#sql-text", `SELECT [${MARKUP}]`);
    await page.click("text=Run query");
    await expectText(page, "#sql-result", "<img");
    await page.fill("#sql-text", `SELECT name, text AS [${MARKUP}] FROM documents WHERE name LIKE 'a/%'`);
    await page.click("text=Run query");
    await expectText(page, "#sql-result thead", MARKUP);
    await expectText(page, "#sql-result tbody", `needle ${MARKUP}`);
    expect(await page.locator("img, b").count()).toBe(0);
    await page.click("#sql-result a");
    await expectText(page, "#content pre", "needle");
  });

  test("[CON6] rich text is shown as readable text, in which markup stays text", async () => {
    await send(shared, "PUT", { name: "rich" }, "# Plan\n\n- a **bold** `<img src=x>`", "text/markdown");
    const page = await openDocument(shared, "rich");
    await expectText(page, "#content pre", "Plan");
    expect(await page.textContent("#content pre")).toBe("# Plan\n• a bold <img src=x>");
  });

  test("a long root is cut short, and a missing document is named as such", async () => {
    const doc = new Y.Doc();
    doc.getMap("meta").set("long", "word ".repeat(100_000));
    await send(shared, "POST", { name: "long" }, Y.encodeStateAsUpdate(doc), "application/octet-stream");
    await expectText(await openDocument(shared, "long"), "#content", "Showing 100,000 of 500,016 characters");
    await expectText(await openDocument(shared, "lon"), "#content", "no document with this name");
  });
});

describe("activity", () => {
  test("[TOP1] the console and `yarrow top` list a busy document, and its name stays text", async () => {
    const peer = await serve("activity");
    await write(peer, ODD_NAME, "busy ".repeat(200_000));
    const page = await open(`${peer.admin}/console/#view=activity`);
    for (const card of ["Busiest documents", "Closest to a limit"])
      await expectText(page, `[data-card="${card}"] tbody th`, `${MARKUP} #?%+&\\u202e`);
    expect(await page.locator("#activity :is(img, b)").count()).toBe(0);
    const { stdout } = await run(["top", "--data", peer.data, "--limit", "1"]);
    expect(stdout.split("\n").filter((line) => line.includes(`${MARKUP} #?%+&\\u{202e}`))).toHaveLength(2);
  });
});

test("[ATT1] the console lists a document's files as text, and saves one", async () => {
  const peer = await serve("files");
  await send(peer, "PUT", { name: "pump" }, "text", "text/plain");
  const query = new URLSearchParams({ file: "report", filename: MARKUP });
  const headers = { authorization: `Bearer ${peer.token}`, "content-type": "text/html" };
  await fetch(`${peer.admin}/files/pump?${query}`, { method: "POST", headers, body: "<p>report" });
  const page = await openDocument(peer, "pump");
  await expectText(page, "#reader-files tbody th", MARKUP);
  const [saved] = await Promise.all([page.waitForEvent("download"), page.click("#reader-files button")]);
  expect(String(Buffer.concat(await (await saved.createReadStream()).toArray()))).toBe("<p>report");
  await page.setViewportSize({ width: 360, height: 740 });
  expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(360);
});

test("[CNF9] the console counts and lists conflicts, and hidden text stays text", async () => {
  const peer = await serve("conflicts");
  const page = await open(`${peer.admin}/console/#view=conflicts`);
  await expectText(page, "#conflicts-list", "No open conflicts.");
  for (const [clientID, status] of [
    [1, MARKUP],
    [2, "fine"],
  ]) {
    const doc = Object.assign(new Y.Doc(), { clientID });
    doc.getMap("data").set("status", status);
    await send(peer, "POST", { name: "pump" }, Y.encodeStateAsUpdate(doc), "application/octet-stream");
  }
  await expectText(page, "#conflicts h3", "pump overwritten");
  await expectText(page, "#conflicts tbody tr", `status\tfine\t${MARKUP}`);
  expect(await page.locator("#conflicts-list button").allInnerTexts()).toEqual(["Compare"]);
  await expectText(page, '[data-view="conflicts"]', "Conflicts (1)");
  expect(await page.locator("#conflicts :is(img, b)").count()).toBe(0);
  await page.setViewportSize({ width: 360, height: 740 });
  expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(360);
});

describe("records", () => {
  let shop;
  const api = async (method, path, body, peer = shop) => {
    const headers = { authorization: `Bearer ${peer.token}`, "content-type": "application/json" };
    const response = await fetch(`${peer.admin}/${path}`, { method, headers, body: JSON.stringify(body) });
    expect(response.status).toBe(200);
    return response.json();
  };
  const put = (name, value, peer) => api("POST", `records?prefix=${name}`, { records: [{ name, value }] }, peer);
  const stored = async (name, peer) => (await api("GET", `documents/${name}`, undefined, peer)).roots.data?.value;
  const field = (name) => `#record [aria-label="${name}"]`;
  const expectNames = (page, names) => soon(() => page.locator("#results bdi").allInnerTexts()).toEqual(names);

  async function edit(name, options, peer = shop) {
    const { url } = await api("POST", "console-url/write?principal=ann", undefined, peer);
    const page = await openDocument(peer, name, { writes: [], ...options });
    await page.goto(url);
    await expectText(page, "#access", "Editing as ann");
    return page;
  }

  /** The second value wins. */
  async function collide(name, ...values) {
    for (const [index, fields] of values.entries()) {
      const doc = Object.assign(new Y.Doc(), { clientID: index + 1 });
      for (const [key, value] of Object.entries(fields)) doc.getMap("data").set(key, value);
      await send(
        shop,
        "POST",
        { name, principal: `user${index + 1}` },
        Y.encodeStateAsUpdate(doc),
        "application/octet-stream",
      );
    }
  }

  beforeAll(async () => {
    shop = await serve("shop", "--authors");
    const records = Array.from({ length: 120 }, (_, index) => ({
      name: `orders/n${100 + index}`,
      value: {
        receipt: 1_000 + index,
        total: index / 2,
        cashier: index === 7 ? "Özlem" : "Bo",
        phone: index === 1 ? "5510427" : "",
      },
    }));
    await api("POST", "records", { records });
    await put("stock/north/lamp", { price: 1, [MARKUP]: MARKUP, valueOf: { [MARKUP]: [MARKUP] } });
  });

  test("[CON10] [BLK21] can be sorted without case and accents, also among the results of a search", async () => {
    const people = { n1: "Zimmer", n2: "de Vries", n3: "Álvarez" };
    for (const [id, surname] of Object.entries(people)) await put(`people/${id}`, { surname, role: "guest" });
    const page = await open(`${shop.admin}/console/#view=documents&folder=people/`);
    await expectNames(page, ["n1", "n2", "n3"]);
    expect(await page.isVisible("#search-fold")).toBe(false);
    await page.click("#results thead >> text=surname");
    await page.check("#search-fold");
    await expectNames(page, ["n3", "n2", "n1"]);
    await page.fill("#search-text", "guest");
    await page.reload();
    await expectNames(page, ["n3", "n2", "n1"]);
    await page.uncheck("#search-fold");
    await expectNames(page, ["n1", "n2", "n3"]);
  });

  test("[CON10] are browsed by folder, sorted and paged, and the URL keeps the view", async () => {
    const page = await open(`${shop.admin}/console/#view=documents`);
    await page.click("#folders >> text=orders");
    await soon(() => page.locator("#results thead th").allInnerTexts()).toEqual([
      "Name",
      "cashier",
      "phone",
      "receipt",
      "total",
    ]);
    await page.click("#results thead >> text=total");
    await page.click('#results [aria-sort="ascending"] a');
    await expectText(page, "#results bdi", "n219");
    await page.fill("#search-text", "receipt < 1052 and cashier = Bo");
    await expectText(page, "#results bdi", "n151");
    await page.click("#page-next");
    await expectNames(page, ["n100"]);
    await page.reload();
    await expectNames(page, ["n100"]);
    expect(await page.inputValue("#search-text")).toBe("receipt < 1052 and cashier = Bo");
    await page.goBack();
    await expectText(page, "#results-note", "1–50");
    await page.click("#folders >> text=stock");
    await page.click("#folders >> text=north");
    await expectNames(page, ["lamp"]);
    for (const part of ["thead", "tbody"]) await expectText(page, `#results ${part}`, MARKUP);
    await page.click("#results td");
    await expectText(page, "#record", MARKUP);
    await expectText(page, "#record", "yarrow console --write");
    expect(await page.locator("img, b, #record-fields input, #reader-delete:visible").count()).toBe(0);
  });

  test("[CON10] are found by any value, and an invalid filter is an error with its reason", async () => {
    const page = await open(`${shop.admin}/console/#view=documents&folder=orders/`);
    for (const [search, expected] of [
      ["Receipt 1042", ["n142", "n101"]],
      ["öZL", ["n107"]],
      ["receipt: 1043", ["n143"]],
      ["59.50", ["n219"]],
      ["phone = 5510427", ["n101"]],
      ["[*'", "No document matches"],
      ["total >", "not a complete condition"],
      ["totl > 5", "No record here has the field “totl”"],
      ["total > 4,5", "cannot be compared"],
      ["a..b = 1", "a path must be"],
    ]) {
      await page.fill("#search-text", search);
      await page.keyboard.press("Enter");
      await (Array.isArray(expected) ? expectNames(page, expected) : expectText(page, "#results-message", expected));
    }
  });

  test("[CON7, CON11] with --write and the keyboard, an edit patches the changed fields and keeps their types", async () => {
    const value = { price: 4, code: "007", note: "a\r\nb", none: null, size: { depth: 2, width: 3 } };
    await collide("items/desk", value);
    const writes = [];
    const page = await open(JSON.parse((await run(["console", "--write", "--json", "--data", shop.data])).stdout).url, {
      writes,
    });
    await page.goto(`${shop.admin}/console/#view=documents&folder=items/&search=desk`);
    await expectText(page, "#access", "Editing");
    await expectNames(page, ["desk"]);
    const tabTo = tabsOf(page);
    await tabTo("#search-text");
    await tabTo("#results tbody a");
    await page.keyboard.press("Enter");
    await page.waitForSelector(field("price"));
    for (const [name, text] of [
      ["code", "008"],
      ["price", "4,5"],
      ["size › width", "5\n"],
    ]) {
      await tabTo(field(name));
      await page.keyboard.type(text);
    }
    await expectText(page, "#record-error", "price must be a number");
    await page.keyboard.press("Control+a");
    await page.keyboard.type("4.5\n");
    await expectText(page, "#history-step", `by ${userInfo().username}`);
    await expectText(page, "#results", "4.5");
    expect(writes).toEqual([["PATCH", { price: 4.5, code: "008", size: { width: 5 } }]]);
    const doc = new Y.Doc();
    Y.applyUpdate(doc, Buffer.from((await api("GET", "documents/items/desk?update=true")).update, "base64"));
    expect(Object.fromEntries(doc.getMap("data"))).toEqual({
      ...value,
      price: 4.5,
      code: "008",
      size: { depth: 2, width: 5 },
    });
    await page.keyboard.press("Escape");
    await page.waitForSelector("#results tbody a:focus");
  });

  test("[CON11] an edit survives other writes, and neither replaces them nor revives a deleted record", async () => {
    await put("items/mug", { price: 1, stock: 1 });
    const page = await edit("items/mug");
    await page.fill(field("price"), "2");
    await page.keyboard.press("Escape");
    await page.click("dialog >> text=Cancel");
    await put("items/mug", { stock: 7 });
    await expectText(page, "#history-step", "Edited");
    await page.click("#record-save");
    await soon(() => page.inputValue(field("stock"))).toBe("7");
    await page.fill(field("price"), "3");
    expect(await stored("items/mug")).toEqual({ price: 2, stock: 7 });
    await put("items/mug", { price: 9 });
    await page.click("#record-save");
    await expectText(page, "#record-error", "price was changed to “9”");
    await page.check("#record-json");
    expect(JSON.parse(await page.inputValue("#record textarea"))).toEqual({ price: 3, stock: 7 });
    await api("DELETE", "documents/items/mug");
    await page.click("#record-save");
    await expectText(page, "#record-error", "was deleted");
    expect(await stored("items/mug")).toBeUndefined();
  });

  test("[CON11] a rule's refusal is shown as text and can be corrected, also in a space", async () => {
    const data = join(bench.folder, "ruled");
    const validate = { "shop/": ({ after, user }) => (after?.data.price > 0 ? undefined : `${user}: ${MARKUP}`) };
    await using host = await createPeer({ data, admin: "127.0.0.1:0", spaces: { shop: {} }, validate });
    const peer = { admin: host.adminUrl, token: readFileSync(join(data, "admin.token"), "utf8").trim() };
    await put("shop/lamp", { price: 1 }, peer);
    const page = await edit("shop/lamp", {}, peer);
    await page.fill(field("price"), "-1");
    await page.click("#record-save");
    await expectText(page, "#record-error", `A rule refused this change: ann: ${MARKUP}`);
    expect(await page.inputValue(field("price"))).toBe("-1");
    expect(await page.isDisabled("#space")).toBe(true);
    await page.fill(field("price"), "25");
    await page.click("#record-save");
    await expectText(page, "#toast", "saved");
    await page.click("#results >> text=shop/");
    await expectNames(page, ["lamp"]);
    await page.fill("#search-text", "25");
    await expectText(page, "#results-note", "1 record");
    await page.click("#results td");
    await page.click("#reader-delete");
    await page.click("dialog .primary");
    await expectText(page, "dialog", `ann: ${MARKUP}`);
    expect(await stored("shop/lamp", peer)).toEqual({ price: 25 });
  });

  test("[CON12] a version is restored after its changes are shown, and so is a deleted record", async () => {
    await put("items/pen", { price: 1 });
    await api("POST", "versions/items/pen", { label: MARKUP });
    await put("items/pen", { price: 2 });
    const page = await edit("items/pen");
    await expectText(page, "#reader-versions", MARKUP);
    await page.click("#reader-versions button");
    await expectText(page, "dialog tbody", "price\t2\t1");
    await put("items/pen", { price: 3 });
    await page.click("dialog .primary");
    await expectText(page, "dialog", "has changed meanwhile");
    await page.keyboard.press("Escape");
    await page.click("#reader-versions button");
    await page.click("dialog[open] .primary");
    await soon(() => page.inputValue(field("price"))).toBe("1");
    for (const [button, value] of [
      ["#reader-delete", undefined],
      ["#reader-restore", { price: 1 }],
    ]) {
      await page.click(button);
      await page.click("dialog[open] .primary");
      await soon(() => stored("items/pen")).toEqual(value);
    }
  });

  test("[WHO33] a record shows who last changed each field, and both authors of a conflict", async () => {
    const name = "items/authored";
    await collide(name, { price: 5, size: { width: 1, height: 2 } }, { price: 6 });
    const patch = JSON.stringify({ supplier: { town: "Bergen" } });
    await send(shop, "PATCH", { name, root: "data", shared: true, principal: MARKUP }, patch, "application/json");
    const page = await edit(name);
    const authors = () => page.locator("#record .author bdi").allInnerTexts();
    await soon(authors).toEqual(["user2", "user1", MARKUP]);
    await soon(() => page.innerText("#reader-conflicts")).toMatch(/edit by user1 .* current value is by user2/);
    await page.fill(field("price"), "7");
    await page.click("#record-save");
    await soon(authors).toEqual(["ann", "user1", MARKUP]);
    await page.locator("#history-slider").fill("0");
    await expectText(page, "#record .entry p", "5");
    expect(await authors()).toEqual([]);
  });

  test.each([
    ["restore", "light", 5],
    ["dismiss", "dark", 6],
  ])("[CON7, CON12] a phone can %s a conflict on the document's page, in %s", async (action, colorScheme, price) => {
    const name = `items/${action}`;
    await collide(name, { price: 5 }, { price: 6 });
    const page = await edit(name, { colorScheme, viewport: { width: 360, height: 740 } });
    await expectText(page, "#reader-conflicts tbody", "price\t6\t5");
    await page.click(`#reader [data-action="${action}"]`);
    expect(await page.evaluate(lowContrast)).toEqual([]);
    expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(360);
    await page.click("dialog .primary");
    await soon(() => page.innerText("#reader-conflicts")).toBe("");
    await soon(() => page.evaluate(() => document.activeElement.id)).toBe("reader");
    expect([await stored(name), await api("GET", `conflicts/${name}`)]).toEqual([{ price }, { conflicts: [] }]);
  });
});

describe("accessibility", () => {
  test("[CON7] a document can be found, opened and queried with the keyboard alone", async () => {
    await write(shared, "list/007", "entry list/007, edited");
    const page = await open(`${shared.admin}/console/`);
    const tabTo = tabsOf(page);
    await tabTo('[data-view="documents"]');
    await page.keyboard.press("Enter");
    await expectText(page, "#results", "list/");
    await tabTo("#search-text");
    await page.keyboard.type("list/007");
    await soon(() => page.innerText("#results-note")).toBe("1 document");
    await tabTo("#results a");
    await page.keyboard.press("Enter");
    await expectText(page, "#content", "entry list/007");
    await tabTo("#history-slider");
    await tabTo('[data-view="sql"]', "Shift+Tab");
    await page.keyboard.press("Enter");
    await page.waitForSelector("#sql-text");
    await tabTo("#sql-text");
    await page.keyboard.press("Control+Enter");
    await expectText(page, "#sql-note", "20 rows");
  });

  test.each(sweep(["light", "dark"]))("[CON7] every view is legible in %s and fits a phone", async (colorScheme) => {
    const page = await openDocument(shared, ODD_NAME, { colorScheme, viewport: { width: 360, height: 740 } });
    const check = async (selector, text) => {
      await expectText(page, selector, text);
      expect(await page.evaluate(lowContrast)).toEqual([]);
      expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBeLessThanOrEqual(360);
    };
    await check("#content", "needle");
    expect((await page.evaluate(pageBrightness)) > 0.5).toBe(colorScheme === "light");
    await page.click("#reader-close");
    await page.click('#results a:has-text("list/")');
    await check("#results", "000");
    await page.click("text=Overview");
    await check("#report", "This peer");
    await page.click('[data-view="activity"]');
    await check("#activity", "Busiest users");
    await page.click('[data-view="sql"]');
    await page.click("text=Recently changed");
    await check("#sql-note", "20 rows");
  });
});

describe("yarrow console", () => {
  test("[CON2] signs the browser in without revealing or storing the admin token", async () => {
    const key = join(bench.folder, "app.key");
    const { publicKey } = JSON.parse((await run(["auth", "new", "--out", key, "--json"])).stdout);
    const peer = await serve("guarded", "--auth", publicKey);
    await write(peer, "private", "secret text");
    const [launcher, opened] = [join(bench.folder, "launcher"), join(bench.folder, "opened")];
    writeFileSync(launcher, '#!/bin/sh\nprintf %s "$1" > "$OPENED"\n', { mode: 0o755 });
    const { stdout } = await run(["console", "--data", peer.data], { BROWSER: launcher, OPENED: opened });
    await soon(() => readFileSync(opened, "utf8")).toBe(stdout.trim());
    expect(stdout).not.toContain(peer.token);

    const page = await open(stdout.trim());
    await page.click('[data-view="documents"]');
    await page.click("#results a");
    await expectText(page, "#content", "secret text");
    expect(await page.evaluate(() => [localStorage.length, sessionStorage.length, document.cookie])).toEqual([
      0,
      0,
      "",
    ]);

    await page.reload();
    await page.fill("#admin-token", "wrong");
    await page.keyboard.press("Enter");
    await expectText(page, "#sign-in-error", "not this peer's admin token");
    expect(await page.content()).not.toContain("secret text");
    await page.fill("#admin-token", peer.token);
    await page.keyboard.press("Enter");
    await expectText(page, "#content", "secret text");

    const second = await open(stdout.trim());
    await expectText(second, "#verdict", "Healthy");
    expect(second.url()).toBe(`${peer.admin}/console/`);
    await second.click('[data-view="documents"]');
    await second.waitForSelector("#sign-in");
    await expectText(second, "#sign-in-error", "already used");
    const remote = await run(["console", "--url", peer.admin, "--admin-token", peer.token, "--json"]);
    expect(JSON.parse(remote.stdout).url).toContain(`${peer.admin}/console/#code=`);
  });

  test.each([NO_BROWSER, { BROWSER: "false" }, { BROWSER: "/no/such/browser" }])(
    "[CON8] prints the URL if no browser can be opened: %j",
    async (variables) => {
      expect(await run(["console", "--data", shared.data], variables)).toMatchObject({
        code: 0,
        stdout: `${shared.admin}/console/\n`,
        stderr: expect.stringContaining("No browser could be opened"),
      });
    },
  );

  test("[CON8] names --admin if the peer has no admin address", async () => {
    const data = join(bench.folder, "bare");
    await bench.start(["serve", "--data", data, "--listen", "127.0.0.1:0"]);
    expect(await run(["console", "--data", data], NO_BROWSER)).toMatchObject({
      code: 2,
      stderr: expect.stringContaining("--admin"),
    });
  });
});
