/** One seeded run: rounds of work under faults, and the checks of the archive between them. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { restoreArchive, summarizeArchive, verifyArchive } from "../../../src/archive/offline.ts";
import { spaceFolder } from "../../../src/scopes/space-name.ts";
import { Random } from "../../faults/random.ts";
import { startPeer, temporaryFolder } from "../../peers.ts";
import { DAY_MS, HOUR_MS } from "../aging-archive.ts";
import { findWords, startBucket, startFolder } from "./locations.ts";
import { Sites, waitUntil } from "./sites.ts";
import { documentsOf, rootOf } from "./state.ts";
import { Users } from "./users.ts";

const ACTIONS_PER_ROUND = 6;
const MINUTE_MS = 60_000;
/** Longer than the pause before an erasure's second pass, and too short for retention to remove any word. */
const AFTER_ERASURE_MS = 20 * MINUTE_MS;

export async function checkSeed(seed, note) {
  const run = await Run.start(seed, note);
  await run.all();
}

class Run {
  readonly #random;
  readonly #location;
  readonly #sites;
  readonly #users;
  readonly #note;

  /** Odd seeds have a bucket, and even ones a folder. Seeds 1, 4, 5, 8 and so on have spaces. */
  static async start(seed, note) {
    const random = new Random(seed);
    const location = seed % 2 === 1 ? await startBucket(random) : startFolder();
    const sites = new Sites(location.sitesUrl, seed % 4 < 2 ? ["shop", "depot"] : undefined);
    for (const site of sites.all) await sites.start(site);
    await sites.settle();
    return new Run(random, location, sites, note);
  }

  constructor(random, location, sites, note) {
    this.#random = random;
    this.#location = location;
    this.#sites = sites;
    this.#users = new Users(sites, random.fork());
    this.#note = note;
  }

  async all() {
    const lines = this.#random.shuffled(["slow", "silent", "failing", "slow"]);
    const faults = this.#random.shuffled(["kill", "kill in an upload", "replace", "hours pass"]);
    for (const [round, fault] of faults.entries()) {
      await this.#round(lines[round], fault);
      if (round === 1) await this.#restoreDuringRetention();
    }
    await this.#checkErased();
    await this.#checkLatest();
  }

  async #round(line, fault) {
    this.#note(`the line is ${line}`);
    this.#location.setLine(line);
    const secret = await this.#users.writeSecret(this.#writer());
    for (let count = 0; count < ACTIONS_PER_ROUND; count++) this.#note(await this.#users.act());
    // An erasure waits for the archive, so the fault may come before, during or after its work there.
    const site = this.#writer();
    this.#note(`erase ${secret} at ${site.label}`);
    await this.#sites.link();
    const erasing = this.#users.erase(site, secret).catch(unlessEnded);
    await waitUntil("the erasure is committed", async () => (await site.call("show", secret)).state === "deleted");
    await Promise.all([erasing, this.#suffer(fault).then(() => this.#location.setLine("good"))]);
  }

  async #suffer(fault) {
    const site = fault === "kill in an upload" ? this.#writer() : this.#random.pick(this.#sites.all);
    this.#note(`${fault} (${site.label})`);
    switch (fault) {
      case "kill":
        return this.#sites.restart(site);
      case "kill in an upload":
        return this.#killInUpload(site);
      case "replace":
        // A restore at the start needs a store that answers.
        this.#location.setLine("slow");
        return this.#sites.replace(site);
      case "hours pass":
        await this.#sites.advanceClock(4 * HOUR_MS);
        return this.#tick();
    }
  }

  async #killInUpload(site) {
    const name = this.#users.nameSecret();
    if (this.#location.isFolder) {
      await this.#sites.settle();
      await site.call("dieInUpload");
      await this.#users.put(site, name).catch(unlessEnded);
      await waitUntil(`${site.label} has died`, () => site.url === undefined);
    } else {
      this.#location.setLine("slow");
      await Promise.all([this.#location.nextUpload(), this.#users.put(site, name)]);
    }
    await this.#sites.restart(site);
    this.#location.setLine("good");
    await this.#sites.link();
    await this.#users.erase(this.#writer(), name);
  }

  /** Two restores of one state lose their line, and go on when it has expired and one of its documents is erased. */
  async #restoreDuringRetention() {
    const secret = await this.#users.writeSecret(this.#writer());
    await this.#checkErased();
    const space = this.#sites.spaces.find((one) => one === undefined || secret.startsWith(`${one}/`));
    const expected = await this.#sites.all[0].call("documents", space);
    await this.#sites.advanceClock(MINUTE_MS);
    const atMs = this.#sites.nowMs;
    await this.#sites.advanceClock(MINUTE_MS);
    await this.#tick();
    await this.#sites.settle();
    const check = (restored) => expect(this.#lasting(restored.documents)).toEqual(this.#lasting(expected));
    check(await this.#restore(this.#location.directUrl, space, atMs));

    this.#note(`retention and the erasure of ${secret} during restores`);
    const restores = [];
    for (const at of [atMs, undefined]) {
      const { url, interrupted, resume } = await this.#location.interruptedUrl(this.#random.between(1, 3));
      const outcome = this.#restore(url, space, at).catch((error) => ({ error }));
      await Promise.race([interrupted, outcome]);
      restores.push({ at, outcome, resume });
    }
    await this.#users.erase(this.#writer(), secret);
    await this.#sites.advanceClock(4 * HOUR_MS);
    await this.#tickUntil("a base is written", space, ({ bases }) => bases.some((time) => time > atMs));
    await this.#sites.advanceClock(DAY_MS + HOUR_MS);
    await this.#tickUntil("the time has expired", space, ({ since }) => since > atMs);
    for (const { resume } of restores) resume();
    for (const { at, outcome } of restores) {
      const { error, ...restored } = await outcome;
      this.#note(`the restore of ${at ?? "the latest state"} has ended with ${error?.code ?? "success"}`);
      if (error === undefined) check(restored);
      else if (at === undefined || error.code !== "YARROW_HISTORY_GONE") throw error;
    }
  }

  async #checkErased() {
    this.#note("search for erased words");
    await this.#sites.settle();
    await this.#sites.advanceClock(AFTER_ERASURE_MS);
    await this.#tick();
    await this.#sites.settle();
    await expect.poll(() => findWords(this.#location, this.#users.erasedWords), { interval: 200 }).toEqual([]);
  }

  async #checkLatest() {
    this.#note("restore the latest state");
    const kept = await this.#users.writeSecret(this.#writer());
    const roots = await this.#sites.settle();
    expect(findWords(this.#location, this.#users.secrets.get(kept))).not.toEqual([]);
    expect(findWords(this.#location, this.#users.erasedWords)).toEqual([]);
    for (const [index, space] of this.#sites.spaces.entries()) {
      const { documents, root } = await this.#restore(this.#location.directUrl, space);
      expect(documents).toEqual(await this.#sites.all[0].call("documents", space));
      expect(root).toBe(roots[index]);
      const report = await verifyArchive(this.#location.directUrl, { space });
      // The reporter prints a message at once, but a diff only at the end of the whole run.
      expect(report, `verify reported ${JSON.stringify({ space, ...report })}`).toMatchObject({ bad: [], gaps: [] });
    }
  }

  async #restore(url, space, at) {
    const data = join(temporaryFolder(), "restored");
    const folder = space === undefined ? data : spaceFolder(data, space);
    await restoreArchive(url, folder, { space, at }).catch((error) => {
      expect(existsSync(folder)).toBe(false);
      throw error;
    });
    // A follower writes nothing of its own.
    const spaces = space && { [space]: {} };
    const peer = await startPeer({ data, spaces, apart: true, role: "follower", durability: "normal", query: false });
    const restored = { root: rootOf(peer, space), documents: await documentsOf(peer, space) };
    await peer.close();
    return restored;
  }

  /** Leaves out what has changed since a state was recorded. */
  #lasting(documents) {
    const entries = Object.entries(documents);
    return Object.fromEntries(entries.filter(([name]) => !name.endsWith("tick") && !this.#users.erased.has(name)));
  }

  /** Maintenance takes its turns after a change. */
  async #tick() {
    for (const space of this.#sites.spaces)
      await this.#users.put(this.#sites.writers[0], space === undefined ? "tick" : `${space}/tick`);
  }

  async #tickUntil(what, space, isReached) {
    await waitUntil(what, async () => {
      await this.#tick();
      await this.#sites.settle();
      return isReached(await summarizeArchive(this.#location.directUrl, { space }));
    });
  }

  #writer() {
    return this.#random.pick(this.#sites.writers);
  }
}

function unlessEnded(error) {
  if (error.code !== "ENDED") throw error;
}
