/**
 * A day at a till that has joined an office: commands, a kill and a repair. The till runs on the system under test. The
 * office runs on this one, so under Wine the two also exchange edits and backups between Windows and Linux.
 */
import assert from "node:assert/strict";
import { closeSync, openSync, readFileSync, writeFileSync, writeSync } from "node:fs";
import { join } from "node:path";
import type { Program, System } from "./system.ts";

const YARROW = "node_modules/@yarrow/core/lib/peer/bin/yarrow.js";
const TILL = "Kasse Müller";
const SLOW = ["--timeout", "5m"];
const LISTEN = ["--listen", "127.0.0.1:0"];

interface Daemon {
  readonly program: Program;
  readonly url: string;
  readonly admin: string;
}

export class Day {
  readonly #folder: string;
  readonly #host: System;
  readonly #target: System;

  constructor(folder: string, host: System, target: System) {
    this.#folder = folder;
    this.#host = host;
    this.#target = target;
  }

  async run(): Promise<void> {
    let till = await this.#join();
    await this.#work();
    await this.#upload(till);
    till = await this.#crash(till);
    await this.#stop(till);
    await this.#repair();
  }

  async #join(): Promise<Daemon> {
    await this.#target.run([YARROW, "key", "--file", "office.key"]);
    const office = await serve(this.#host, ["--data", "office", "--key", "office.key"]);
    await this.#office("wait", ...SLOW);
    await this.#office("append", "menu", "soup");
    const invitation = await this.#office("invite", "--address", office.url);
    const till = await this.#startTill("--join", invitation.trim());
    await this.#till("wait", "--links", "1", "--equal", ...SLOW);
    await this.#till("append", "menu", "fish", "--copies", "1", ...SLOW);
    assert.match(await this.#office("show", "menu", "--format", "text"), /^soup\nfish/);
    return till;
  }

  async #work(): Promise<void> {
    writeFileSync(join(this.#folder, "items.csv"), "sku;name\r\n1;Lamp\r\n");
    await this.#till("records", "import", "items.csv", "--into", "items/", "--id-column", "sku");
    assert.match(await this.#till("query", "SELECT name FROM documents", "--timeout", "1m"), /menu/);
    await this.#till("compact");
    await this.#till("export", "exported", "--format", "update");
    await this.#till("backup", "till.backup");
    await this.#office("backup", "office.backup");
    await this.#host.run([YARROW, "restore", "till.backup", "--data", "from-till"]);
    await this.#target.run([YARROW, "restore", "office.backup", "--data", "from-office"]);
    // Each system also opens the folder that the other one has made.
    assert.match(await this.#target.run([YARROW, "export", "-", "--data", "from-till"]), /"items\/1"/);
    assert.match(await this.#host.run([YARROW, "export", "-", "--data", "from-office"]), /"menu"/);
  }

  /** A resumable upload in two parts. */
  async #upload(till: Daemon): Promise<void> {
    const tus = { "Tus-Resumable": "1.0.0" };
    const created = await this.#ask(till, "POST", "/uploads/menu?file=photo", { ...tus, "Upload-Length": "8" });
    const upload = new URL(created.headers.get("Location")!, created.url).href;
    for (const [offset, part] of Object.entries({ 0: "soup", 4: "bowl" })) {
      const headers = { ...tus, "Upload-Offset": offset, "Content-Type": "application/offset+octet-stream" };
      await this.#ask(till, "PATCH", upload, headers, part);
    }
    assert.equal(await this.#till("files", "get", "menu", "photo"), "soupbowl");
  }

  /** Kills the till while a client types. Its link is paused, so the edits can only come from its own disk. */
  async #crash(till: Daemon): Promise<Daemon> {
    await this.#till("link", "pause");
    const typist = this.#host.start(["typist.mjs", till.url]);
    await typist.firstLine();
    await this.#till("status");
    await till.program.kill();
    await typist.kill();
    await this.#office("append", "menu", "cake");
    const restarted = await this.#startTill();
    await this.#till("wait", "--links", "1", "--equal", ...SLOW);
    const receipts = await this.#office("show", "receipts", "--format", "text");
    const acknowledged = typist.stdout().split("\n");
    const lost = acknowledged.filter((word) => !receipts.includes(word));
    assert.deepEqual(lost, []);
    return restarted;
  }

  /** Destroys the pages that hold a document's text. The office supplies it again. */
  async #repair(): Promise<void> {
    const file = join(this.#folder, TILL, "yarrow.db");
    const bytes = readFileSync(file);
    const pageBytes = bytes.readUInt16BE(16);
    const descriptor = openSync(file, "r+");
    for (let at = 0; at < bytes.length; at += pageBytes)
      if (bytes.subarray(at, at + pageBytes).includes("cake"))
        writeSync(descriptor, Buffer.alloc(pageBytes), 0, pageBytes, at);
    closeSync(descriptor);
    const repair = this.#target.start([YARROW, "repair", "--json", "--data", TILL]);
    await repair.ended;
    assert.match(repair.stdout(), /"repaired": ?true/, repair.describe());
    const till = await this.#startTill();
    await this.#till("wait", "--links", "1", "--equal", ...SLOW);
    assert.match(await this.#till("show", "menu", "--format", "text"), /^soup\nfish\ncake/);
    await this.#stop(till);
  }

  #startTill(...options: string[]): Promise<Daemon> {
    return serve(this.#target, ["--data", TILL, "--admin", "127.0.0.1:0", ...options]);
  }

  async #stop(till: Daemon): Promise<void> {
    await this.#ask(till, "POST", "/stop");
    assert.equal(await till.program.ended, 0, till.program.describe());
  }

  async #ask(till: Daemon, method: string, path: string, given = {}, body?: string): Promise<Response> {
    const token = readFileSync(join(this.#folder, TILL, "admin.token"), "utf8").trim();
    const headers = { ...given, Authorization: `Bearer ${token}`, Connection: "close" };
    const response = await fetch(new URL(path, till.admin), { method, headers, body: body ?? null });
    const text = await response.text();
    assert.ok(response.ok, `${method} ${path} returned HTTP ${response.status}: ${text}`);
    return response;
  }

  #till(...words: string[]): Promise<string> {
    return this.#target.run([YARROW, ...words, "--data", TILL]);
  }

  #office(...words: string[]): Promise<string> {
    return this.#host.run([YARROW, ...words, "--data", "office"]);
  }
}

async function serve(system: System, options: readonly string[]): Promise<Daemon> {
  const program = system.start([YARROW, "serve", ...LISTEN, ...options]);
  return { program, ...(JSON.parse(await program.firstLine()) as { url: string; admin: string }) };
}
