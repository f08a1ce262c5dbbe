/** The commands that read the archives of several spaces one after another. */
import { join } from "node:path";
import { afterAll, expect, onTestFinished, test, vi } from "vitest";
import { archived, write } from "@yarrow/core/test/archive/archived.ts";
import { refuse, startS3Double } from "@yarrow/core/test/archive/object-store/s3-double.ts";
import { startPeer, until } from "@yarrow/core/test/peers.ts";
import { run, Workbench } from "../helpers/command.ts";

const bench = new Workbench();
afterAll(() => bench.clean());

const ENVIRONMENT = { AWS_ACCESS_KEY_ID: "key", AWS_SECRET_ACCESS_KEY: "secret", AWS_EC2_METADATA_DISABLED: "true" };

/** The space `newer` is added after the time `between`. */
async function archiveOfTwoSpaces() {
  const double = await startS3Double();
  for (const [name, value] of Object.entries(ENVIRONMENT)) vi.stubEnv(name, value);
  onTestFinished(() => void vi.unstubAllEnvs());
  const url = `s3://bucket?endpoint=${double.endpoint}`;
  const peer = await startPeer({ spaces: { first: {} }, archive: { url } });
  await write(peer, "first/note", "tea");
  await archived(peer);
  const between = new Date();
  await until(() => Date.now() > between.getTime());
  await peer.setSpaces({ first: {}, newer: {} });
  await write(peer, "newer/note", "tea");
  await archived(peer);
  await peer.close();
  return { double, url, between: between.toISOString() };
}

test("[ARC372] a restore and a verification wait for a store that fails between two spaces", async () => {
  const { double, url } = await archiveOfTwoSpaces();
  for (const words of [
    ["restore", url, "--data", join(bench.folder, "whole")],
    ["archive", "verify", url],
  ]) {
    const refused = new Set();
    double.isLasting = true;
    double.failures = [
      (response, { url: asked }) => {
        if (refused.size > 0 || asked.searchParams.get("prefix") !== "spaces/newer/log/") return "go on";
        refused.add(asked);
        return refuse(response, 503, "SlowDown", { "retry-after": "3600" });
      },
    ];
    const { code, stderr } = await run(words, ENVIRONMENT);
    expect(stderr).toContain("waiting for the archive");
    expect(code).toBe(0);
  }
});

test("[ARC372] the error for a time before a space was added names that space and --space", async () => {
  const { url, between } = await archiveOfTwoSpaces();
  const restore = ["restore", url, "--data", join(bench.folder, "then"), "--at", between];
  for (const words of [restore, ["archive", "list", url, "--at", between]]) {
    const { code, stderr } = await run(words, ENVIRONMENT);
    expect(stderr).toMatch(/YARROW_HISTORY_GONE space newer: [^]*--space\s+NAME/);
    expect(code).toBe(1);
  }
  expect((await run([...restore, "--space", "first"], ENVIRONMENT)).code).toBe(0);
});
