/** Follows docs/guides/shop.md in bash and Chromium, with the packed files. Only the ports differ. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { launchBrowser } from "@yarrow/browsers/chromium";
import { visit } from "@yarrow/notes/test/visitor.ts";
import { blocks, complaintsOf, install, paste, read, soon, startShell, withFreePorts } from "./walkthrough.ts";

test("the tutorial's till lists open orders, shows a refusal, and sells during an outage", async () => {
  const [installation, ...steps] = blocks(
    await withFreePorts(read("docs/guides/shop.md"), ["3000", "4321", "4322", "9464"]),
  );
  const [cut, reconnect] = steps.splice(-2);
  const folder = await install(installation.code);
  const shell = startShell(folder);
  for (const { file, code } of steps) {
    if (file) writeFileSync(join(folder, file), code);
    else await shell.run(code);
  }
  const browser = await launchBrowser();
  onTestFinished(() => browser.close());
  const open = async (printed) => {
    const [url] = printed.exec(shell.output());
    await soon(async () => (await fetch(url)).status).toBe(200);
    const visitor = await visit(browser, url);
    onTestFinished(() => visitor.close());
    return visitor;
  };

  const first = await open(/(?<=Open )http\S+/);
  const second = await open(/(?<=Open )http\S+/);
  const till = first.page;
  const row = (article) => till.locator("li", { hasText: article });
  const expectPrice = (article, price) => soon(() => row(article).innerText()).toContain(`: ${price} `);
  const changePrice = async (article, price) => {
    till.once("dialog", (dialog) => void dialog.accept(price));
    await row(article).getByText("Change price").click();
    await expectPrice(article, price);
  };
  const order = async (article, price) => {
    await till.getByPlaceholder("Article").fill(article);
    await till.getByPlaceholder("Price").fill(price);
    await till.keyboard.press("Enter");
    await row(article).waitFor();
  };
  const saved = () => soon(() => till.innerText("#status")).toBe("Saved (connected)");
  await row("Cake").waitFor();
  await order("Tea", "0");
  await soon(() => row("Tea").innerText()).toContain("The price must be above zero");
  await changePrice("Tea", "3");
  await saved();
  await row("Tea").getByText("Pay").click();
  await soon(() => row("Tea").count()).toBe(0);

  await shell.run(cut.code);
  await changePrice("Cake", "18");
  await saved();
  await second.page.getByPlaceholder("Article").click();
  await paste(second, { "text/plain": "Coffee" });
  await second.page.keyboard.press("Tab");
  await second.page.keyboard.type("4\n");
  await expectPrice("Coffee", "4");
  await soon(() => second.page.innerText("#status")).toBe("Saved (connected)");
  await soon(() => second.page.innerText("ul")).toContain("Cake: 18 ");
  await soon(() => till.innerText("#warning")).toContain("Cut off since");

  await shell.run(`export BROWSER=true\n${reconnect.code}`);
  const { page: office } = await open(/http\S+\/console\/#\S+/);
  await soon(() => office.innerText('[data-view="conflicts"]')).toContain("(1)");
  await office.click('[data-view="documents"]');
  await office.locator("#results a", { hasText: "orders" }).click();
  await soon(() => office.innerText("#results-note")).toBe("3 records");
  await office.locator("#results").getByText("Cake").click();
  const [, shown, hidden] = (await office.innerText("#reader-conflicts tbody")).trim().split("\t");
  expect(new Set([shown, hidden])).toEqual(new Set(["18", "25"]));
  await expectPrice("Cake", shown);
  await soon(() => row("Cake").innerText()).toContain(`price was also set to ${hidden} Use that`);
  await office.click('#reader [data-action="restore"]');
  await office.click("dialog .primary");
  await expectPrice("Cake", hidden);
  await soon(() => row("Cake").innerText()).not.toContain("Conflict");
  for (const user of [first, second]) expect(await complaintsOf(user)).toEqual([]);

  await shell.run("kill $(jobs -p); wait\n");
  await expect(fetch(till.url())).rejects.toThrow("fetch failed");
});
