import { mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Owner } from "@yarrow/core/command";
import { expect, onTestFinished, test, vi } from "vitest";
import { findOwner } from "../../src/commands/owner-key.ts";
import type { StatusReport } from "../../src/control.ts";

const withoutOwner = { clusterId: "0".repeat(32), members: { owner: null } } as StatusReport;

function temporaryFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), "owner-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return folder;
}

test("a first invitation uses the owner's key that a concurrent one has just created", () => {
  const folder = temporaryFolder();
  const file = join(folder, "owner.key");
  const { publicKey } = Owner.create(file);
  // This command looked for the key before the other one created it.
  const open = vi.spyOn(Owner, "open").mockReturnValueOnce(undefined);
  onTestFinished(() => open.mockRestore());
  const { owner, isNew } = findOwner(withoutOwner, file);
  expect([owner.publicKey, isNew, readdirSync(folder)]).toEqual([publicKey, false, ["owner.key"]]);
});

test("an owner's key that cannot be created is reported with its path", () => {
  const obstacle = join(temporaryFolder(), "file");
  writeFileSync(obstacle, "");
  const file = join(obstacle, "owner.key");
  expect(() => findOwner(withoutOwner, file)).toThrow(`cannot create the owner's key ${file}`);
});
