/** The rest of the playground in a real browser: a crash, authentication, themes and screen widths. */
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { run } from "../helpers/command.ts";
import { lowContrast, pageBrightness } from "./contrast.ts";
import {
  allEqual,
  bench,
  demo,
  expectSoon,
  oneText,
  openTab,
  peerNamed,
  PEERS,
  startDemo,
  usePlayground,
} from "./playground-demo.ts";

usePlayground();

test("a killed process is shown offline, the others go on, and what was typed there arrives later", async () => {
  const own = await startDemo("killed");
  const tab = await openTab(`${own.playground}/?document=killed`);
  await tab.write("B", "Before. ");
  await oneText(tab, PEERS, ["Before."]);
  await allEqual(tab, PEERS, own, "killed");
  const victim = peerNamed(own, "B");

  process.kill(victim.pid, "SIGKILL");

  await expectSoon(() => tab.state("B")).toBe("offline");
  await tab.write("A", "After. ");
  await oneText(tab, ["A", "C"], ["Before. After. "]);
  await tab.write("C", "Later. ");
  await oneText(tab, ["A", "C"], ["Before. After. Later. "]);
  await tab.write("B", "Waiting. ");
  expect(await tab.text("B")).toBe("Before. Waiting. ");
  await tab.reload();
  await expectSoon(() => tab.text("B")).toBe("Before. Waiting. ");
  await expectSoon(() => tab.agreement()).toEqual({
    equal: false,
    mood: "incomplete",
    words: "A and C are equal. B is offline. Saved edits are still on disk.",
  });
  await expectSoon(async () => (await tab.prints("A")).document === (await tab.prints("C")).document).toBe(true);
  await tab.picture("5-killed");

  const address = (url: string) => url.replace(/^\w+:\/\//, "");
  const listen = ["--listen", address(victim.url), "--admin", address(victim.admin)];
  await bench.start(["serve", "--data", victim.data, ...listen, "--peer", peerNamed(own, "A").url]);
  await oneText(tab, PEERS, ["Before.", "After.", "Later.", "Waiting."]);
  await allEqual(tab, PEERS, own, "killed");
  await expectSoon(() => tab.state("B")).toBe("connected");
  await tab.picture("6-started-again");
});

test("[CNF9] two titles that were typed apart become a conflict that every peer shows", async () => {
  const tab = await openTab(`${demo.playground}/?document=titles`);
  await tab.write("A", "Text");
  await oneText(tab, PEERS, ["Text"]);
  await tab.setCut("B", true);
  await tab.setTitle("A", "Plan A");
  await tab.setTitle("B", "Plan B");
  await tab.setCut("B", false);
  await expectSoon(() => tab.conflicts("C")).toContain("Plan");
  await expectSoon(async () => new Set(await Promise.all(PEERS.map((peer) => tab.title(peer)))).size).toBe(1);
  const hidden = (await tab.title("A")) === "Plan A" ? "Plan B" : "Plan A";
  for (const peer of PEERS) await expectSoon(() => tab.conflicts(peer)).toContain(`hid “${hidden}”.`);
  await tab.picture("11-conflict");
});

test("[CON774] a refused name is shown with its reason, and nothing is called equal before it is stored", async () => {
  const tab = await openTab(`${demo.playground}/?document=${"語".repeat(200)}`);
  await tab.write("A", "Lost");
  await expectSoon(() => tab.agreement()).toEqual({
    equal: false,
    mood: "refused",
    words: expect.stringMatching(/^Nothing is stored.*exceeds 256 bytes/),
  });
  for (const peer of PEERS) {
    await expectSoon(() => tab.state(peer)).toBe("refused");
    expect(await tab.connection(peer)).toContain("exceeds 256 bytes");
    expect(await tab.company(peer)).toBe("");
  }
  await tab.picture("12-refused");
  await tab.resize(360, 740);
  expect(await tab.overflow()).toBe(0);
  await tab.picture("13-refused-phone", true);

  const unwritten = await openTab(`${demo.playground}/?document=unwritten`);
  await expectSoon(() => unwritten.agreement()).toMatchObject({ equal: false, mood: "empty" });
  await unwritten.write("A", "Stored");
  await allEqual(unwritten, PEERS, demo, "unwritten");
  await expectSoon(() => unwritten.company("A")).toBe("same as B, C");
});

test("[CON774] a name that a browser removes from a URL is refused with that reason", async () => {
  const tab = await openTab(`${demo.playground}/?document=..`);
  await expectSoon(() => tab.notice()).toContain("cannot open a document named “..”");
});

test("with authentication on, the page logs in and shows each user's rights", async () => {
  const ready = await startDemo("signed-in", "--auth", "--peers", "2");
  const tab = await openTab(`${ready.playground}/?document=passes`);
  await tab.signIn("B", "Rita, who may read");
  await tab.write("A", "Ann wrote this");
  await expectSoon(() => tab.text("B")).toBe("Ann wrote this");
  await tab.write("B", "Rita did not");
  await tab.write("A", ", twice");
  await expectSoon(() => tab.text("B")).toBe("Ann wrote this, twice");
  await tab.picture("10-signed-in", true);
  await tab.signIn("B", "nobody, who is refused");
  await expectSoon(() => tab.connection("B")).toContain("a token is required");
  const file = join(bench.folder, "signed-in", "app.key");
  const token = await run(["token", "passes", "--write", "--user", "Zoë", "--key", file]);
  await tab.signIn("B", "another user (paste a token)…", token.stdout.trim());
  await expectSoon(() => tab.text("B")).toBe("Ann wrote this, twice");
  await tab.write("B", ", says Zoë");
  await expectSoon(() => tab.text("A")).toBe("Ann wrote this, twice, says Zoë");
});

describe("how the page looks", () => {
  test("light and dark follow the system or a choice that lasts, and every text is legible in both", async () => {
    const address = `${demo.playground}/?document=themes`;
    const dark = await openTab(address, { colorScheme: "dark" });
    const light = await openTab(address, { colorScheme: "light" });
    await dark.write("A", "Night and ");
    await oneText(light, PEERS, ["Night and "]);
    await light.write("C", "day");
    await Promise.all([oneText(dark, PEERS, ["Night and day"]), oneText(light, PEERS, ["Night and day"])]);
    await Promise.all([allEqual(dark, PEERS, demo, "themes"), allEqual(light, PEERS, demo, "themes")]);

    expect(await dark.evaluate(pageBrightness)).toBeLessThan(0.3);
    expect(await light.evaluate(pageBrightness)).toBeGreaterThan(0.9);
    expect(await dark.evaluate(lowContrast)).toEqual([]);
    expect(await light.evaluate(lowContrast)).toEqual([]);
    await Promise.all([dark.picture("7-dark", true), light.picture("8-light", true)]);

    await dark.setCut("B", true);
    await dark.write("B", ", apart");
    await expectSoon(() => dark.agreement()).toMatchObject({ mood: "different" });
    await expectSoon(() => light.agreement()).toMatchObject({ mood: "different" });
    expect(await dark.evaluate(lowContrast)).toEqual([]);
    expect(await light.evaluate(lowContrast)).toEqual([]);
    await dark.picture("9-dark-different", true);
    await dark.setCut("B", false);
    await allEqual(dark, PEERS, demo, "themes");

    await dark.choose("Light");
    expect(await dark.evaluate(pageBrightness)).toBeGreaterThan(0.9);
    await dark.reload();
    expect(await dark.editors()).toEqual(PEERS);
    expect(await dark.evaluate(pageBrightness)).toBeGreaterThan(0.9);
  });

  test("it fits a phone, a tablet and a desk without scrolling sideways", async () => {
    const tab = await openTab(`${demo.playground}/?document=widths`);
    await tab.write(
      "A",
      "A word for every width, and a/path/that/is/much/too/long/to/fit/into/any/line/of/a/phone/and/has/no/space",
    );
    await oneText(tab, PEERS, ["A word"]);
    for (const [width, height] of [
      [360, 740],
      [820, 1180],
      [1280, 800],
      [2200, 1200],
    ] as const) {
      await tab.resize(width, height);
      expect(await tab.overflow()).toBe(0);
      await tab.picture(`width-${width}`, true);
    }
  });
});
