/** The daemon with an application's URLs. The rules themselves are tested in packages/core/test/integration. */
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { SECRET } from "@yarrow/core/test/features/consumers/receiver.ts";
import { openTab, startApplication, syncedTab } from "@yarrow/core/test/integration/application.ts";
import { until } from "@yarrow/core/test/peers.ts";
import { Workbench, run } from "../helpers/command.ts";

const bench = new Workbench();
afterAll(() => bench.clean());

test("[APP3] [APP8] [APP10] a daemon with spaces loads, keeps grants through an outage, and revokes", async () => {
  let isDown = false;
  const authorize = await startApplication(({ token }) =>
    isDown ? 502 : { user: token, access: "write", until: Date.now() + 6_000 },
  );
  const load = await startApplication(() => (isDown ? 500 : ["text/markdown", "# Stored"]));
  const data = join(bench.folder, "a");
  const where = ["--data", data, "--listen", "127.0.0.1:0", "--admin", "127.0.0.1:0", "--spaces", "shop"];
  const hooks = ["--authorize-url", authorize.url, "--auth-grace", "1h", "--load-url", load.url];
  const { announced } = await bench.start(["serve", ...where, ...hooks], { YARROW_WEBHOOK_SECRET: authorize.secret });
  const [ann, bob] = await Promise.all(["ann", "bob"].map((token) => syncedTab(announced, "shop/page", { token })));
  expect(ann.doc.getXmlFragment("default").toJSON()).toContain("Stored");

  isDown = true;
  const metrics = async () => (await fetch(`${announced.admin}/metrics`)).text();
  await until(async () => /yarrow_hook_failures_total\{hook="authorize"\} [2-9]/.test(await metrics()));
  const shown = await run(["show", "shop/other", "--data", data]);
  expect([shown.code, shown.stderr]).toEqual([1, expect.stringContaining("YARROW_LOAD_FAILED")]);
  expect(await metrics()).toContain('yarrow_hook_failures_total{hook="load"} 1');
  const { stdout: status } = await run(["status", "--data", data]);
  expect([status, status]).toEqual([expect.stringContaining("HTTP 502"), expect.stringContaining("HTTP 500")]);
  const stranger = openTab(announced, "shop/page", { token: "cy" });
  await until(() => stranger.closes[0] === 4501);
  expect([ann.closes, bob.closes]).toEqual([[], []]);

  const revoked = await run(["revoke", "--user", "ann", "--data", data, "--json"]);
  expect([revoked.code, Object.keys(JSON.parse(revoked.stdout))]).toEqual([0, ["token"]]);
  await until(() => ann.closes[0] === 4501);
  expect(bob.closes).toEqual([]);
});

test.each([
  [["--load-url", "http://127.0.0.1:1"], "", "the load hook needs a secret"],
  [["--authorize-url", "app.example"], SECRET, "must be a valid URL"],
  [["--authorize-url", "http://127.0.0.1:1", "--auth", "auth.yaml"], SECRET, "exclude each other"],
])("serve %j is refused", async (flags, secret, message) => {
  const words = ["serve", "--data", join(bench.folder, "refused"), "--listen", "127.0.0.1:0", ...flags];
  const { code, stderr } = await run(words, { YARROW_WEBHOOK_SECRET: secret });
  expect([code, stderr]).toEqual([2, expect.stringContaining(message)]);
});
