/** `serve --metrics`, and the metrics and labels that the shipped alert rules and dashboard depend on. */
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { get } from "node:http";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { afterAll, beforeAll, expect, test } from "vitest";
import { parse } from "yaml";
import { Workbench } from "../helpers/command.ts";
import { say } from "../helpers/say.ts";

const monitoring = (file) => readFileSync(new URL(`../../deploy/monitoring/${file}`, import.meta.url), "utf8");
const rules = parse(monitoring("alerts.yaml")).groups.flatMap((group) => group.rules);
const dashboard = JSON.parse(monitoring("dashboard.json"));
/** The labels that Prometheus adds. */
const TARGET_LABELS = ["job", "instance", "namespace", "pod"];

const bench = new Workbench();
const at = (name) => join(bench.folder, name);
let writer;
let second;
let host;

function serve(name, ...words) {
  const common = ["--data", at(name), "--listen", "127.0.0.1:0", "--cluster", "monitored"];
  return bench.start(["serve", ...common, ...words], { YARROW_WEBHOOK_SECRET: `whsec_${"A".repeat(32)}` });
}

const scrape = async ({ announced }) => (await fetch(`${announced.metrics}/metrics`)).text();

beforeAll(async () => {
  const parts = ["--backup-dir", at("backups"), "--backup-every", "1s", "--archive", pathToFileURL(at("archive")).href];
  writer = await serve("a", "--metrics", "127.0.0.1:0", ...parts, "--webhook", "http://127.0.0.1:9/");
  await say(["append", "staff/salaries", "private", "--data", at("a")]);
  // The admin address is taken, so this peer has a problem to report.
  const taken = new URL(writer.announced.metrics).host;
  second = await serve(
    "b",
    "--metrics",
    "127.0.0.1:0",
    "--admin",
    taken,
    "--peer",
    writer.announced.url,
    "--role",
    "follower",
  );
  writeFileSync(at("spaces.yaml"), "spaces:\n  shop-7: {}\n");
  host = await serve("host", "--metrics", "127.0.0.1:0", "--config", at("spaces.yaml"));
  // A sync message with a malformed update.
  const client = new WebSocket(`${writer.announced.url}/staff/salaries`);
  await once(client, "open");
  for (const frame of [Uint8Array.of(0, 0, 1, 0), Uint8Array.of(0, 2, 2, 9, 9)]) client.send(frame);
  await once(client, "close");
});

afterAll(() => bench.clean());

test("[POD7] serves metrics under any host name, without document names, and nothing else", async () => {
  const { metrics } = writer.announced;
  const [response] = await once(get(`${metrics}/metrics`, { headers: { host: "10.1.2.3:9464" } }), "response");
  expect([response.resume().statusCode, response.headers["content-type"]]).toEqual([
    200,
    expect.stringMatching(/^text/),
  ]);
  const text = await scrape(writer);
  expect(text).toContain('yarrow_documents{state="alive"} 1');
  expect(text).not.toMatch(/staff|salaries|private/);
  for (const path of ["/", "/status", "/documents", "/documents/staff/salaries", "/console/", "/metrics/x"])
    expect([path, (await fetch(metrics + path)).status]).toEqual([path, 404]);
  expect((await fetch(`${metrics}/metrics`, { method: "POST" })).status).toBe(405);
});

test("[OPS13] a peer whose metrics address is taken runs without it and reports the problem", async () => {
  const running = await serve("c", "--metrics", new URL(writer.announced.metrics).host);
  const { problems } = JSON.parse((await say(["status", "--json", "--data", at("c")])).stdout);
  expect(problems).toMatchObject([{ part: "metrics" }]);
  expect(await running.end()).toBe(0);
});

test("a peer's own address is not counted as a missing link, but an unreachable one is", async () => {
  writeFileSync(at("d.yaml"), "spaces: {}\n");
  const alone = await serve("d", "--metrics", "127.0.0.1:0", "--config", at("d.yaml"));
  const missing = async () => /^yarrow_space_missing_links\S+ (\d+)$/m.exec(await scrape(alone))?.[1];
  const addresses = [alone.announced.url, "ws://127.0.0.1:9"];
  const links = async () =>
    JSON.parse((await say(["status", "--json", "--space=shop-7", "--data", at("d")])).stdout).links;
  writeFileSync(at("d.yaml"), JSON.stringify({ spaces: { "shop-7": { peer: addresses } } }));
  alone.child.kill("SIGHUP");
  await expect.poll(async () => (await links()).filter(({ trouble }) => trouble)).toHaveLength(2);
  expect(await missing()).toBe("1");
  const unlinked = [...(await scrape(alone)).matchAll(/^yarrow_links{state="(?:waiting|connecting)"} (\d+)$/gm)];
  expect(unlinked.reduce((sum, [, count]) => sum + Number(count), 0)).toBe(1);
});

test("every alert has a severity, a summary and a remedy", () => {
  for (const rule of rules) {
    expect(rule).toMatchObject({
      labels: { severity: expect.stringMatching(/^(warning|critical)$/) },
      annotations: { summary: expect.stringContaining("$labels.instance"), remedy: expect.stringMatching(/\.$/) },
    });
  }
});

/** Lists what a query uses and the samples lack. `text` is its legend or summary, which may name further labels. */
function findMissing({ expr, text = "" }, samples) {
  const selectors = [...expr.matchAll(/(?<!["*])\b((?:yarrow|process|nodejs)_\w+)(?:\{([^}]*)\})?/g)];
  const linesOf = (name) => samples.filter((line) => line.startsWith(`${name} `) || line.startsWith(`${name}{`));
  const missing = selectors.flatMap(([, name, matchers = ""]) => {
    const pairs = [...matchers.matchAll(/(\w+)=~?"([^"]*)"/g)].filter(([, label]) => !TARGET_LABELS.includes(label));
    const wanted = pairs.flatMap(([, label, values]) => values.split("|").map((value) => `${label}="${value}"`));
    return ["", ...wanted].flatMap((pair) => (linesOf(name).some((line) => line.includes(pair)) ? [] : name + pair));
  });
  const grouped = [...expr.matchAll(/\b(?:by|on) \(([^)]*)\)/g)].flatMap(([, list]) => list.split(", "));
  const shown = [...text.matchAll(/\{\{ ?(?:\$labels\.)?(\w+) ?\}\}/g)].map(([, label]) => label);
  const lines = selectors.flatMap(([, name]) => linesOf(name));
  const isServed = (label) => TARGET_LABELS.includes(label) || lines.some((line) => line.includes(`${label}="`));
  return [...missing, ...[...grouped, ...shown].filter((label) => !isServed(label))];
}

test("[POD8] running peers serve every metric and label that the alert rules and the dashboard use", async () => {
  const queries = [
    ...rules.map(({ expr, annotations }) => ({ expr, text: annotations.summary })),
    ...dashboard.panels
      .flatMap(({ targets = [] }) => targets)
      .map(({ expr, legendFormat }) => ({ expr, text: legendFormat })),
    ...dashboard.templating.list.map(({ query }) => ({ expr: query })),
  ];
  const samples = async () => (await Promise.all([writer, second, host].map(scrape))).join("\n").split("\n");
  const missingIn = (lines) => queries.flatMap((query) => findMissing(query, lines));
  await expect.poll(async () => missingIn(await samples()), { interval: 200 }).toEqual([]);
  const wrong = { expr: 'sum by (kind) (yarrow_links{state="up"}) + yarrow_gone', text: "{{peer}}" };
  expect(findMissing(wrong, await samples())).toEqual(['yarrow_linksstate="up"', "yarrow_gone", "kind", "peer"]);
});
