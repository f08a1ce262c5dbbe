/** The inspection application, with its real server and two phones in a real browser. */
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { connect } from "@yarrow/core/client";
import { collection } from "@yarrow/core/client/collection";
import { beforeAll, expect, it, onTestFinished } from "vitest";
import { temporaryFolder, until } from "@yarrow/core/test/peers.ts";
import { launchBrowser } from "@yarrow/browsers/chromium";

const examples = fileURLToPath(new URL("../", import.meta.url));
const RECORDS = 2_000;
const TAGS = Array.from({ length: RECORDS }, (_, index) => `E${String(index + 1).padStart(4, "0")}`);

/** What happens to a record at each site while both inspectors are offline. Each fate meets two records. */
const FATES = [
  {},
  { ship: "rename" },
  { office: "rename" },
  { ship: "rename", office: "rename" },
  { ship: "delete" },
  { office: "delete" },
  { ship: "delete", office: "delete" },
  { ship: "rename", office: "delete" },
  { ship: "delete", office: "rename" },
  { ann: "delete" },
  { bob: "delete" },
  { ann: "delete", office: "rename" },
  { ann: "delete", ship: "rename" },
].flatMap((fate) => [fate, fate]);
/** Both inspectors check these records, and add a note and a photo to those that have a fate. */
const ROUND = TAGS.filter((_, index) => index < FATES.length || index % 40 === 39);
const fateOf = (tag) => FATES[TAGS.indexOf(tag)];
const namesOf = (tag) => ["", "-ship", "-office"].map((suffix) => `equipment/${tag}${suffix}`);

beforeAll(() => void execFileSync("npm", ["run", "--silent", "build:inspection"], { cwd: examples }));

async function startSites(records = RECORDS) {
  const flags = ["--port", "0", "--data", temporaryFolder(), "--records", String(records)];
  const server = spawn(process.execPath, ["inspection/server.ts", ...flags], {
    cwd: examples,
    stdio: ["ignore", "pipe", "inherit"],
  });
  const ended = once(server, "exit");
  onTestFinished(() => (server.kill(), ended));
  const sites = [];
  for await (const line of createInterface(server.stdout)) {
    const [name, url] = line.toLowerCase().split(/: +/);
    const { origin, searchParams } = new URL(url);
    const token = `code=${searchParams.get("code")}&user=chief`;
    const request = (path, method = "GET") =>
      fetch(origin + path, { method, headers: { authorization: `Bearer ${token}` } });
    if (sites.push({ name, url, origin, token, request }) === 2) return sites;
  }
  throw new Error("the server did not start");
}

const press = (page, name) => page.getByRole("button", { name, exact: true }).last().click();

async function openPhone(browser, site, user, check) {
  const context = await browser.newContext({ viewport: { width: 360, height: 740 }, isMobile: true, hasTouch: true });
  const page = await context.newPage();
  const errors = [];
  page.setDefaultTimeout(240_000);
  page.on("pageerror", (error) => errors.push(error.message));
  // The browser's offline mode can let the first requests after a reload through.
  await page.addInitScript(() => {
    const { fetch: send } = window;
    window.fetch = (url, init) =>
      localStorage.offline && typeof url === "string" && url.startsWith("http")
        ? Promise.reject(new TypeError("offline"))
        : send(url, init);
  });
  const setOffline = async (isOffline) => {
    await page.evaluate((flag) => (localStorage.offline = flag), isOffline ? "yes" : "");
    await context.setOffline(isOffline);
  };
  await page.goto(site.url);
  await page.getByLabel("Name").fill(user);
  await press(page, "Sign in");
  await page.getByText("Showing").waitFor();
  await page.evaluate(() => navigator.serviceWorker.ready);
  const go = (tag) => page.evaluate((tag) => (location.hash = tag), tag);
  return { page, user, check, errors, go, setOffline };
}

/** Runs in the page, because hundreds of actions through the driver are slow. Returns the photos' bytes. */
async function inspect({ user, check, work }) {
  let changed;
  new MutationObserver(() => changed?.()).observe(document.body, { subtree: true, childList: true, attributes: true });
  const settle = async (condition) => {
    while (!condition()) await new Promise((resolve) => (changed = resolve));
  };
  const photos = {};
  for (const { tag, isDetailed } of work) {
    location.hash = tag;
    await settle(() => document.querySelector("h2")?.textContent === tag);
    const button = document.querySelector(`[aria-label=${check}] .failed`);
    button.click();
    await settle(() => button.ariaPressed === "true");
    if (!isDetailed) continue;
    const [, note, camera] = document.querySelectorAll("main :is(input, textarea)");
    note.focus();
    document.execCommand("insertText", false, `${user} on ${tag}`);
    const canvas = new OffscreenCanvas(320, 120);
    canvas.getContext("2d").fillText(`${user} on ${tag}`, 20, 60);
    const blob = await canvas.convertToBlob();
    const transfer = new DataTransfer();
    transfer.items.add(new File([blob], `${user}.png`, { type: blob.type }));
    camera.files = transfer.files;
    camera.dispatchEvent(new Event("change", { bubbles: true }));
    await settle(() => document.querySelector("img"));
    photos[tag] = [...new Uint8Array(await blob.arrayBuffer())];
  }
  return photos;
}

/** The leaves of a JSON value, as `path=value`. */
function leavesOf(value, path) {
  if (typeof value !== "object" || value === null) return [`${path.join(".")}=${value}`];
  return Object.entries(value).flatMap(([key, inner]) => leavesOf(inner, [...path, key]));
}

/** The changes and photos that a site has neither in a record nor in a conflict. */
async function missingAt(site, records, phones) {
  const { conflicts, next } = await (await site.request("/conflicts?prefix=equipment/&limit=1000")).json();
  expect(next).toBeNull();
  const leaves = new Map(records.map(({ name, value }) => [name, leavesOf(value, [])]));
  for (const conflict of conflicts) {
    const hidden = (conflict.version ? conflict.value : [conflict]).flatMap(({ path, value }) =>
      leavesOf(value, path ?? []),
    );
    // Only the notes were written by both, so the other changes of an untouched record must be in the record.
    if (Object.keys(fateOf(conflict.name.slice(10, 15)) ?? {}).length === 0) expect(conflict.path).toEqual(["note"]);
    leaves.set(conflict.name, [...(leaves.get(conflict.name) ?? []), ...hidden]);
  }
  const missing = TAGS.slice(FATES.length).filter((tag) => !leaves.has(`equipment/${tag}`));
  for (const { user, check, work, photos } of phones)
    for (const { tag, isDetailed } of work) {
      const found = namesOf(tag).flatMap((name) => (leaves.get(name) ?? []).map((leaf) => ({ name, leaf })));
      const wanted = [`checks.${check}=failed`, ...(isDetailed ? [`note=${user} on ${tag}`] : [])];
      for (const one of wanted) if (!found.some(({ leaf }) => leaf === one)) missing.push(`${tag}: ${one}`);
      if (!isDetailed) continue;
      // Every record or conflict that refers to the photo must also lead to its bytes.
      const references = found.filter(({ leaf }) => leaf.startsWith("photos.") && leaf.endsWith(`=${user}`));
      if (references.length === 0) missing.push(`${tag}: the photo by ${user}`);
      for (const { name, leaf } of references) {
        const file = await site.request(`/files/${name}?file=${leaf.split(".")[1]}`);
        if (!Buffer.from(photos[tag]).equals(await file.bytes()))
          missing.push(`${name}: the bytes by ${user} (${file.status})`);
      }
    }
  return missing;
}

it("[REC5] two offline inspectors at two cut-off sites lose no change and no photo in 2,000 records", async () => {
  const sites = await startSites();
  const [ship, office] = sites;
  expect((await fetch(`${ship.origin}/link`, { method: "DELETE" })).status).toBe(401);
  expect((await fetch(`${ship.origin}/documents/equipment/E0001?token=user%3Dann`)).status).toBe(401);
  const browser = await launchBrowser();
  onTestFinished(() => browser.close());
  const phones = await Promise.all([
    openPhone(browser, ship, "ann", "seal"),
    openPhone(browser, office, "bob", "motor"),
  ]);
  const [ann, bob] = phones;
  await ann.page.getByRole("button", { name: "Cut the link" }).click();
  await bob.page.getByRole("button", { name: "Restore the link" }).waitFor();

  const workOffline = async (phone) => {
    const { page, user, check, go, setOffline } = phone;
    await setOffline(true);
    await page.reload();
    await page.getByText(`Showing 50 of ${RECORDS}`).waitFor();
    phone.work = ROUND.filter((tag) => !fateOf(tag)?.[user]).map((tag) => ({ tag, isDetailed: !!fateOf(tag) }));
    phone.photos = await page.evaluate(inspect, { user, check, work: phone.work });
    const deleted = TAGS.filter((tag) => fateOf(tag)?.[user]);
    for (const tag of deleted) {
      await go(tag);
      await page.getByRole("heading", { name: tag }).waitFor();
      await press(page, "Delete");
      await press(page, "Delete");
      await page.getByRole("searchbox").waitFor();
    }
    await page.getByText("Offline, changes waiting").waitFor();
    await page.reload();
    await page.getByText(`Showing 50 of ${RECORDS - deleted.length}`).waitFor();
    await page.getByText("Offline, changes waiting").waitFor();
  };
  await Promise.all(phones.map(workOffline));
  for (const [index, fate] of FATES.entries())
    for (const { name: site, request } of sites) {
      const name = `equipment/${TAGS[index]}`;
      if (fate[site] === "rename") expect((await request(`/rename/${name}?to=${name}-${site}`, "POST")).ok).toBe(true);
      if (fate[site] === "delete") expect((await request(`/documents/${name}`, "DELETE")).ok).toBe(true);
    }

  for (const { setOffline } of phones) await setOffline(false);
  await ann.page.getByText("Online, saved on the ship").waitFor();
  await bob.page.getByText("Online, saved at the office").waitFor();
  await bob.page.getByRole("button", { name: "Restore the link" }).click();
  const tables = sites.map(({ origin, token }) => {
    const client = connect({ peers: [origin], token });
    onTestFinished(() => client.close());
    return collection(client, "equipment/");
  });
  await until(() => tables.every(({ state }) => state.loaded));
  for (const [index, site] of sites.entries())
    await expect.poll(() => missingAt(site, tables[index].state.records, phones), { interval: 1_000 }).toEqual([]);

  // Ann restores a record that the office has deleted, and Bob gets it back with her photo.
  const deleted = TAGS[FATES.findIndex((fate) => !fate.ship && fate.office === "delete")];
  await Promise.all(phones.map(({ go }) => go(deleted)));
  const restore = ann.page.getByRole("region").filter({ hasText: `ann on ${deleted}` });
  await restore.getByRole("img", { name: "Photo by ann" }).first().waitFor();
  await restore.first().getByRole("button", { name: "Restore" }).click();
  await bob.page.locator('.photos img[alt="Photo by ann"]').waitFor();
  await bob.page.waitForFunction(() => [...document.images].every(({ naturalWidth }) => naturalWidth === 320));

  // The note that has lost is shown on the other phone, and follows a new tag together with the photos.
  await ann.go(TAGS[0]);
  await ann.page.getByRole("heading", { name: TAGS[0] }).waitFor();
  await ann.page.getByRole("button", { name: "Change the tag" }).click();
  await ann.page.getByLabel("New tag").fill("P-1");
  await press(ann.page, "Change");
  await bob.go("P-1");
  const conflict = bob.page.getByRole("region", { name: "Conflict in P-1" });
  await conflict.locator("q").nth(1).waitFor();
  const [current, hidden] = await conflict.locator("q").allTextContents();
  expect([String(current), String(hidden)].sort()).toEqual([`ann on ${TAGS[0]}`, `bob on ${TAGS[0]}`]);
  await expect.poll(() => bob.page.getByLabel("Note").inputValue()).toBe(current);
  await bob.page.getByRole("img").nth(1).waitFor();
  expect(await bob.page.evaluate(() => document.documentElement.scrollWidth)).toBe(360);
  await conflict.getByRole("button", { name: "Restore" }).click();
  await expect.poll(() => ann.page.getByLabel("Note").inputValue()).toBe(hidden);

  // A field in which Ann has typed shows Bob's text before her next key can replace it.
  await ann.page.getByLabel("Note").fill("fine");
  await expect.poll(() => bob.page.getByLabel("Note").inputValue()).toBe("fine");
  await bob.page.getByLabel("Note").fill("leaks");
  await expect.poll(() => ann.page.getByLabel("Note").inputValue()).toBe("leaks");

  // The server's rule refuses a blank title. The note waits behind it, and is saved with the correction.
  const title = await bob.page.getByLabel("Title").inputValue();
  await ann.page.getByLabel("Title").fill("");
  await ann.page.getByLabel("Note").fill("replaced");
  await ann.page.getByRole("alert").getByText("The title must not be blank.").waitFor();
  expect(await (await ship.request("/documents/equipment/P-1")).text()).toContain(title);
  await ann.page.getByLabel("Title").fill("New pump");
  await expect.poll(() => bob.page.getByLabel("Title").inputValue()).toBe("New pump");
  expect(await bob.page.getByLabel("Note").inputValue()).toBe("replaced");
  await ann.page.getByRole("alert").waitFor({ state: "detached" });

  await ann.go("");
  const marked = ann.page.getByRole("link").filter({ hasText: TAGS[1] }).getByText("1 conflict");
  await marked.waitFor();
  await ann.setOffline(true);
  await ann.page.reload();
  await marked.waitFor();
  expect([...ann.errors, ...bob.errors]).toEqual([]);
});

async function startSmall() {
  const [ship] = await startSites(3);
  const browser = await launchBrowser();
  onTestFinished(() => browser.close());
  const phone = await openPhone(browser, ship, "ann");
  const stored = async (tag) => (await ship.request(`/documents/equipment/${tag}?format=json`)).json();
  return { ...phone, ship, stored };
}

async function takePhoto(page) {
  const buffer = await page.screenshot({ clip: { x: 0, y: 0, width: 40, height: 30 } });
  await page.getByLabel("Take a photo").setInputFiles({ name: "seal.png", mimeType: "image/png", buffer });
  await page.locator(".photos img").waitFor();
}

it("[APP1804] a refusal moves no field, its discard names all that goes, and a photo can be removed", async () => {
  const { page, go, setOffline, stored, errors } = await startSmall();
  const before = await stored("E0001");
  await go("E0001");
  const note = page.getByLabel("Note");
  const place = await note.boundingBox();
  await setOffline(true);
  await page.getByLabel("Title").fill("");
  await note.fill("The seal leaks");
  await page.getByRole("group", { name: "seal" }).getByText("Failed").click();
  await takePhoto(page);
  await setOffline(false);
  await page.getByRole("alert").getByText("The title must not be blank.").waitFor();
  expect(await note.boundingBox()).toEqual(place);
  await press(page, "Discard…");
  await page.locator("dialog img").waitFor();
  expect((await page.locator("dialog tbody tr").allTextContents()).sort()).toEqual([
    "noteEmptyThe seal leaks",
    "photoEmpty",
    "sealEmptyFailed",
    "titleBallast pump, deck 1Empty",
  ]);
  await press(page, "Discard");
  await page.getByText("Online, saved on the ship").waitFor();
  expect(await stored("E0001")).toEqual(before);

  for (const isOffline of [false, true]) {
    await setOffline(isOffline);
    await takePhoto(page);
    if (!isOffline) await page.getByText("Online, saved on the ship").waitFor();
    await press(page, "Remove");
    await press(page, "Remove");
    await page.locator(".photos figure").waitFor({ state: "detached" });
    await setOffline(false);
    await page.getByText("Online, saved on the ship").waitFor();
    expect(JSON.stringify(await stored("E0001"))).not.toContain("ann");
  }
  expect(errors).toEqual([]);
});

it("[APP1805] a wrong code or address leaves the page usable", async () => {
  const { page, go, ship, errors } = await startSmall();
  await page.goto(`${ship.origin}/no/such/page?code=wrong`);
  await page.getByText("Online, saved on the ship").waitFor();
  for (const [tag, message] of [
    ["%", "No equipment has the tag “%”"],
    ["x".repeat(300), "This address has no valid tag"],
    ["P-9", "No equipment has the tag “P-9”"],
  ]) {
    await go(tag);
    await page.getByText(message).waitFor();
  }
  await press(page, "Add equipment with this tag");
  await page.getByLabel("Title").fill("Bilge pump");
  await press(page, "Add");
  await page.getByRole("heading", { name: "P-9", exact: true }).waitFor();

  // The site has a new code, and the address still has a wrong one.
  await page.evaluate(() => localStorage.setItem("code", "outdated"));
  await page.reload();
  await press(page, "Sign in");
  await page.getByText("The access code is wrong.").waitFor();
  await page.getByLabel("Access code").fill(new URL(ship.url).searchParams.get("code"));
  await press(page, "Sign in");
  await page.getByText("Online, saved on the ship").waitFor();
  expect(await page.getByLabel("Title").inputValue()).toBe("Bilge pump");
  expect(errors).toEqual([]);
});
