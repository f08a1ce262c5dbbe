/** The guide "Build a native app", bundled by Metro and used through its screen. Only native modules are imitated. */
import { fork } from "node:child_process";
import { createHash, randomBytes } from "node:crypto";
import { once } from "node:events";
import { globSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { addFile, uploads } from "@yarrow/client/files";
import { Wire, startClient, storedText } from "@yarrow/client/test/clients.ts";
import { put } from "@yarrow/client/test/collection/collections.ts";
import { bytesOnDisk } from "@yarrow/client/test/sqlite/databases.ts";
import { storageContract } from "@yarrow/client/test/storage/contract.ts";
import { startPeer, temporaryFolder, until } from "@yarrow/core/test/peers.ts";
import { buildApp, compileWithHermes } from "./build-app.ts";
import { openEncrypted } from "./sqlcipher.ts";

let bundle;
beforeAll(async () => void (bundle = await buildApp()), 900_000);

function startPhone(settings) {
  const child = fork(join(import.meta.dirname, "phone-child.ts"), [JSON.stringify({ bundle, ...settings })], {
    execArgv: [],
  });
  const ended = once(child, "exit");
  const kill = () => (child.kill("SIGKILL"), ended);
  onTestFinished(kill);
  const run = async (source) => {
    child.send(source, () => {});
    const [answer] = await Promise.race([once(child, "message"), ended]);
    return Array.isArray(answer) ? answer[0] : expect.unreachable("the application has crashed");
  };
  const shows = async (...texts) => {
    let shown = [];
    // A crash must fail the test at once, and `poll` would try again.
    await expect
      .poll(async () => ((shown = await run("shown()").catch(() => undefined)), shown ?? texts))
      .toEqual(expect.arrayContaining(texts));
    expect(shown, "the application has crashed").toBeDefined();
  };
  return { run, kill, shows, act: (...values) => run(`act(...${JSON.stringify(values)})`) };
}

const urlOf = (photo) => `data:image/jpeg;base64,${photo.toString("base64")}`;

it("[NAT10] Hermes compiles the bundle", async () => {
  const bytecode = await compileWithHermes(bundle);
  expect(bytecode.toString("hex", 0, 4)).toBe("c61fbc03");
  expect(bytecode.includes("yarrow_format")).toBe(true);
});

it.for([
  { title: "with Expo", isWithoutExpo: false },
  { title: "with React Native's fetch, over HTTP", isWithoutExpo: true },
])("[NAT10, NAT11] $title, the screen works through an outage and a restart", async ({ isWithoutExpo }) => {
  const [peer, folder] = [await startPeer({ authorize: () => ({ user: "ann", access: "manage" }) }), temporaryFolder()];
  const wire = await Wire.to(peer);
  wire.refusesUpgrades = isWithoutExpo;
  const [plan, photo] = [randomBytes(50_000), randomBytes(300_000)];
  writeFileSync(join(folder, "photo.jpg"), photo);
  await put(peer, "jobs/~boiler", { title: "Boiler" });
  const { id } = await peer.addFile("jobs/~boiler", plan, { type: "image/jpeg" });
  await put(peer, "jobs/~boiler", { photo: id });
  const settings = { folder, url: wire.url, isWithoutExpo };

  const first = startPhone(settings);
  await first.shows("Boiler", urlOf(plan), "Note: ");
  await first.run('type("Grüße 🌿")');
  await expect.poll(() => storedText(peer)).toBe("Grüße 🌿");
  await first.shows("All saved");
  wire.cut();
  await first.run('type(" from the cellar")');
  await first.act("Boiler", "topEndEditing", { text: "Leaking boiler" });
  await first.act("Add a job", "topClick");
  await first.shows("New job", "3 unsent");
  await first.run("limitPages(60)");
  await first.act("Take a photo", "topClick");
  await first.shows(urlOf(photo), "This phone cannot store your work. Keep the app open.");
  expect(await first.run("idle().then(() => !!globalThis.isPhotoDeleted)")).toBe(false);
  await first.run("limitPages(100000)");
  await expect.poll(() => first.run("globalThis.isPhotoDeleted")).toBe(true);
  await first.shows(urlOf(photo), "4 unsent");
  await first.run("idle()");
  await first.kill();

  const second = startPhone(settings);
  await second.shows("New job", "Leaking boiler", urlOf(photo), "Note: Grüße 🌿 from the cellar", "4 unsent");
  wire.mode = "up";
  await second.run('expo.modules.ExpoNetwork.emit("onNetworkStateChanged", { isConnected: true })');
  await second.shows("All saved");
  const records = await Array.fromAsync(peer.records({ prefix: "jobs/" }));
  expect(records.map(({ value }) => value.title)).toEqual(["New job", "Leaking boiler"]);
  const sha256 = createHash("sha256").update(photo).digest("hex");
  expect(await peer.files("jobs/~boiler")).toContainEqual(
    expect.objectContaining({ id: records[1].value.photo, sha256, type: "image/jpeg" }),
  );
  expect(await storedText(peer)).toBe("Grüße 🌿 from the cellar");

  const hasText = () => globSync(join(folder, "yarrow.db*")).some((path) => readFileSync(path).includes("cellar"));
  expect(hasText()).toBe(true);
  await second.run("client.logout()");
  expect(hasText()).toBe(false);
});

describe("[WEB100] SQLCipher", () => {
  storageContract(() => openEncrypted(temporaryFolder()).storage);

  it("[NAT10] a phone without the key stores new work, and keeps the old file", async () => {
    const wire = await Wire.to(await startPeer());
    wire.cut();
    const folder = temporaryFolder();
    const photograph = async (secrets, name) => {
      const { storage, close } = openEncrypted(folder, secrets);
      const client = startClient({ peers: [wire.url], offline: "ann", storage });
      const files = uploads(client);
      await until(() => files.state.storage === "ready");
      addFile(client, name, new Blob(["private".repeat(20_000)]));
      await until(() => files.state.pending.every(({ stored }) => stored));
      expect(bytesOnDisk(join(folder, "yarrow")).includes("private")).toBe(false);
      client.close();
      await close();
      return files.state.pending.map((file) => file.name);
    };
    const original = new Map();
    await photograph(original, "old");
    expect(await photograph(new Map(), "restored")).toEqual(["restored"]);
    expect(await photograph(original, "new")).toEqual(["old", "new"]);
  });
});
