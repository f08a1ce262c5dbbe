/** The exposition as those who scrape it read it: the rules that `promtool check metrics` applies, on a running peer. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createPeer } from "@yarrow/core";
import { expect, onTestFinished, test } from "vitest";
import { createMetrics } from "../src/metrics/metrics-registry.ts";

interface Family {
  readonly type: string;
  readonly help: string;
  readonly samples: { readonly name: string; readonly labels: readonly string[]; readonly value: number }[];
}

/** Samples follow the two lines about their family. */
function parse(body: string): Map<string, Family> {
  const families = new Map<string, Family>();
  let family: Family | undefined;
  let help = "";
  for (const line of body.split("\n").filter((one) => one !== "")) {
    const [, about, name = "", rest = ""] = /^# (HELP|TYPE) (\S+) (.*)$/.exec(line) ?? [];
    if (about === "HELP") help = rest;
    else if (about === "TYPE") families.set(name, (family = { type: rest, help, samples: [] }));
    else {
      const sample = /^([a-zA-Z_:][\w:]*)(?:\{(.*)\})? (\S+)$/.exec(line);
      expect(sample, line).not.toBeNull();
      const labels = [...(sample?.[2] ?? "").matchAll(/(\w+)="(?:[^"\\]|\\.)*"/g)].map((label) => label[1]!);
      family?.samples.push({ name: sample![1]!, labels, value: Number(sample![3]) });
    }
  }
  return families;
}

/** What `promtool` would say of a family. */
function faultsOf(name: string, { type, help, samples }: Family): string[] {
  const labels = new Set(samples.flatMap((sample) => sample.labels));
  const faults: [boolean, string][] = [
    [help === "", "no help"],
    [type === "counter" && !name.endsWith("_total"), "a counter without _total"],
    [!["counter", "untyped"].includes(type) && name.endsWith("_total"), "_total on what is no counter"],
    [type !== "histogram" && labels.has("le"), "le outside a histogram"],
    [type !== "summary" && labels.has("quantile"), "quantile outside a summary"],
    [/_(bucket|sum)$/.test(name) || (type !== "untyped" && name.endsWith("_count")), "a reserved ending"],
    [/_(ms|milliseconds|minutes|kilobytes|kb|mb)(_|$)/.test(name), "no base unit"],
    [[...labels].some((label) => /[A-Z]|^__/.test(label)), "a label that is none"],
    [samples.some(({ value }) => Number.isNaN(value)), "no value"],
  ];
  return faults.flatMap(([wrong, fault]) => (wrong ? `${name}: ${fault}` : []));
}

test("[OPS70] every problem in the status is counted, and named by its part for as long as it lasts", async () => {
  const folder = mkdtempSync(join(tmpdir(), "yarrow-metrics-"));
  const metrics = createMetrics("1.2.3");
  const problems = ["log", "a-future-part"].map((part) => ({ part, detail: "broken", sinceMs: 0 }));
  const peer = await createPeer({ data: folder, problems: () => problems });
  onTestFinished(async () => {
    await peer.close();
    rmSync(folder, { recursive: true });
  });
  metrics.follow(peer);
  const scrape = async () => (await metrics.scrape()).body.match(/^yarrow_problem.*/gm);
  expect(await scrape()).toEqual([
    "yarrow_problems 2",
    'yarrow_problem{part="log"} 1',
    'yarrow_problem{part="a-future-part"} 1',
  ]);
  problems.length = 0;
  expect(await scrape()).toEqual(["yarrow_problems 0"]);
});

test("scraped metrics follow the exposition format, and event loop delay is a summary", async () => {
  const folder = mkdtempSync(join(tmpdir(), "yarrow-metrics-"));
  const metrics = createMetrics("1.2.3");
  const peer = await createPeer({ data: folder, listen: "127.0.0.1:0" });
  onTestFinished(async () => {
    await peer.close();
    rmSync(folder, { recursive: true });
  });
  metrics.follow(peer);
  const families = parse((await metrics.scrape()).body);
  expect(families.size).toBeGreaterThan(100);
  expect([...families].flatMap(([name, family]) => faultsOf(name, family))).toEqual([]);
  const delay = families.get("yarrow_loop_delay_seconds");
  expect(delay?.samples.map(({ name, labels }) => [name, ...labels].join(" "))).toEqual([
    ...Array.from({ length: 3 }, () => "yarrow_loop_delay_seconds quantile"),
    "yarrow_loop_delay_seconds_sum",
    "yarrow_loop_delay_seconds_count",
  ]);
});

test("[SPC30] each kind of cache reports its size, budget and evictions", async () => {
  const folder = mkdtempSync(join(tmpdir(), "yarrow-metrics-"));
  const metrics = createMetrics("1.2.3");
  const peer = await createPeer({ data: folder });
  onTestFinished(async () => {
    await peer.close();
    rmSync(folder, { recursive: true });
  });
  metrics.follow(peer);
  await peer.write("order", { paid: true }, { format: "merge-patch" });
  const { body } = await metrics.scrape();
  expect(body).toMatch(/^yarrow_cache_size\{cache="own-clients",unit="entries"\} [1-9]/m);
  expect(body).toMatch(/^yarrow_cache_budget\{cache="own-clients",unit="entries"\} [1-9]/m);
  expect(body).toMatch(/^yarrow_cache_evictions_total\{cache="own-clients"\} \d/m);
});
