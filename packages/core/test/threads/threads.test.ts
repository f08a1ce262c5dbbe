/** Threads that cannot start: from an installation of its own, of which files are taken away. */
import { execFile } from "node:child_process";
import { cpSync, existsSync, mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { expect, test } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { temporaryFolder } from "../peers.ts";

const core = fileURLToPath(new URL("../../", import.meta.url));

/** Runs a program in a folder where the built package is installed; what it printed, line by line. */
async function runInstalled(program: string, flags: string[] = []): Promise<{ folder: string; lines: string[] }> {
  const folder = temporaryFolder();
  const installed = join(folder, "node_modules/@yarrow/core");
  mkdirSync(installed, { recursive: true });
  for (const part of ["package.json", "dist"]) cpSync(join(core, part), join(installed, part), { recursive: true });
  symlinkSync(join(core, "node_modules"), join(installed, "node_modules"));
  writeFileSync(join(folder, "program.mjs"), program);
  const { stdout } = await promisify(execFile)(process.execPath, [...flags, "program.mjs"], { cwd: folder });
  return { folder, lines: stdout.trim().split("\n") };
}

test("[API40] a peer that lacks a thread's file is refused by name before anything is opened", LONG, async () => {
  const { folder, lines } = await runInstalled(`
    import { renameSync } from "node:fs";
    import { createPeer, verifyBackup } from "@yarrow/core";
    for (const name of ["work-thread", "backup-thread", "projection-thread", "query-process", "query-watch"]) {
      const file = "node_modules/@yarrow/core/dist/threads/" + name + ".js";
      renameSync(file, file + ".away");
      const [peer, backup] = await Promise.allSettled([createPeer({ data: "./data" }), verifyBackup("./none")]);
      console.log(peer.reason.code, backup.reason.code, peer.reason.message.includes(file), peer.reason.hint.includes("bundle"));
      renameSync(file + ".away", file);
    }`);
  expect(lines).toEqual(Array(5).fill("YARROW_INSTALL_INCOMPLETE YARROW_INSTALL_INCOMPLETE true true"));
  expect(existsSync(join(folder, "data"))).toBe(false);
});

test("[HOST3] under the permission model, the error says what is unsupported", LONG, async () => {
  const program = `import { createPeer } from "@yarrow/core";
    await createPeer({ data: "./data" }).catch(({ code, message }) => console.log(code, message));`;
  const { lines } = await runInstalled(program, ["--permission", "--allow-fs-read=*"]);
  expect(lines).toEqual([expect.stringMatching(/^YARROW_NODE_UNSUPPORTED --permission .* fsync/)]);
});

test("[API40] a large document is read although no thread can be started for it any more", LONG, async () => {
  const { lines } = await runInstalled(`
    import { rmSync } from "node:fs";
    import { createPeer } from "@yarrow/core";
    const peer = await createPeer({ data: "./data" });
    rmSync("node_modules/@yarrow/core/dist/threads/work-thread.js");
    const note = await peer.open("note");
    note.doc.getText("body").insert(0, "y".repeat(200_000));
    await note.saved();
    await note.close();
    console.log((await peer.open("note")).doc.getText("body").length);
    console.log((await peer.show("note")).roots.body.value.length);
    await peer.close();`);
  expect(lines).toEqual(["200000", "200000"]);
});
