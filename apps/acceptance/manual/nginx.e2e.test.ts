/** The guide's daemons behind a real nginx, with only ports and folders replaced. YARROW_TEST_NGINX names the program. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { connect } from "@yarrow/core/client";
import { afterAll, expect, onTestFinished, test } from "vitest";
import { parse } from "yaml";
import { freePort } from "@yarrow/testing/free-port";
import { Workbench } from "@yarrow/peer/test/helpers/command.ts";
import { say } from "@yarrow/peer/test/helpers/say.ts";
import { openHocuspocus, openTab, serve, soon } from "@yarrow/peer/test/helpers/spaces-daemon.ts";

const GUIDE = readFileSync(new URL("../../../docs/reference/deployment.md", import.meta.url), "utf8");
const RECIPE = GUIDE.split("\n## ").find((section) => section.startsWith("Use several cores"));
const TEMPORARY_PATHS = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"];

const bench = new Workbench();
afterAll(() => bench.clean());

function blocksOf(language) {
  const blocks = [...RECIPE.matchAll(/^```(\w+)\n([^]*?)^```$/gm)];
  return blocks.filter((block) => block[1] === language).map((block) => block[2]);
}

async function startNginx(serverBlock) {
  const host = `127.0.0.1:${await freePort()}`;
  const config = `
    daemon off;
    master_process off;
    pid nginx.pid;
    events {}
    http {
      ${TEMPORARY_PATHS.map((kind) => `${kind}_temp_path ${kind};`).join(" ")}
      server {
        listen ${host};
        ${serverBlock}
      }
    }`;
  writeFileSync(join(bench.folder, "nginx.conf"), config);
  const words = ["-p", bench.folder, "-c", "nginx.conf", "-e", "stderr"];
  const nginx = spawn(process.env["YARROW_TEST_NGINX"], words, { stdio: ["ignore", "ignore", "inherit"] });
  await once(nginx, "spawn");
  const exited = once(nginx, "exit");
  onTestFinished(async () => {
    nginx.kill("SIGKILL");
    await exited;
  });
  // It writes this file once it listens.
  await soon(() => nginx.exitCode !== null || existsSync(join(bench.folder, "nginx.pid"))).toBe(true);
  expect(nginx.exitCode).toBeNull();
  return host;
}

test("[SPC40] nginx sends each kind of client to the daemon that hosts its space", async () => {
  const keyFile = join(bench.folder, "app.key");
  const auth = (await say(["auth", "new", "--out", keyFile])).stdout.trim();
  const daemons = new Map();
  for (const block of blocksOf("yaml")) {
    const { data, listen, ...settings } = parse(block);
    daemons.set(listen, await serve(bench, data, { ...settings, auth }));
  }
  const realAddress = (listen) => new URL(daemons.get(listen).url).host;
  const host = await startNginx(blocksOf("nginx")[0].replaceAll(/127\.0\.0\.1:\d+/g, realAddress));
  const statusOf = async (path) => (await fetch(`http://${host}${path}`)).status;
  const [a, b] = daemons.values();

  for (const [space, daemon] of Object.entries({ "shop-7": a, "shop-8": a, "shop-70": b })) {
    await soon(() => statusOf(`/${space}/readyz`)).toBe(200);
    const token = (await say(["token", `${space}/*`, "--write", "--user", "ann", "--key", keyFile])).stdout.trim();
    const url = `ws://${host}/${space}`;
    const name = `${space}/orders`;
    const text = `oranges for ${space}`;
    openTab(url, "orders", token).text.insert(0, text);

    const hocuspocus = openHocuspocus(url, name, token);
    await soon(() => hocuspocus.text.toString()).toBe(text);
    const client = connect({ peers: [url], token });
    onTestFinished(() => client.close());
    const { doc } = client.open(name);
    await soon(() => doc.getText("text").toString()).toBe(text);
    const path = `/${space}/documents/${encodeURIComponent(name)}?format=text`;
    const response = await fetch(`http://${host}${path}`, { headers: { authorization: `Bearer ${token}` } });
    expect((await response.text()).trim()).toBe(text);
    expect(await statusOf(path)).toBe(401);
    expect(await daemon.text(name)).toBe(text);
  }
  expect(await statusOf("/shop-700/readyz")).toBe(404);
});
