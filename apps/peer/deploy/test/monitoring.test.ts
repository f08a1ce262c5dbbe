/** The alert rules and the dashboard's queries, evaluated by Prometheus's own promtool. */
import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterAll, describe, expect, it } from "vitest";
import { parse } from "yaml";
import { render } from "./render.ts";

const ALERTS = fileURLToPath(new URL("../monitoring/alerts.yaml", import.meta.url));
const dashboard = JSON.parse(readFileSync(new URL("../monitoring/dashboard.json", import.meta.url), "utf8"));
const folder = mkdtempSync(join(tmpdir(), "yarrow-monitoring-"));
afterAll(() => rmSync(folder, { recursive: true }));

/**
 * For each alert, its input series as `[series, values on a healthy peer, values on a failing peer]`, one per minute.
 * The text after an alert's name tells several cases apart.
 */
const CASES = {
  YarrowDown: [["up", "1x43 0 1", "1x40 0x5"]],
  YarrowGone: [["up", "1x40 stale _ 1x2", "1x30 stale"]],
  YarrowNotReady: [["yarrow_ready", "1x40 0x5", "0x45"]],
  YarrowDiskFull: [["yarrow_store_writable", "1x45", "1x40 0x5"]],
  YarrowProblem: [['yarrow_problem{part="archive"}', "1x20 stale", "1x45"]],
  YarrowIsolated: [
    ['yarrow_links{state="open"}', "2x20 0x25", "2x20 0x25"],
    ['yarrow_links{state="waiting"}', "0x45", "0x20 2x25"],
  ],
  "YarrowIsolated since before the first scrape": [
    ['yarrow_links{state="open"}', "0x45", "0x45"],
    ['yarrow_links{state="connecting"}', "0x45", "1x45"],
  ],
  "YarrowIsolated with spaces, once for all of them": [
    ['yarrow_links{state="open"}', "1x45", "0x45"],
    ['yarrow_links{state="waiting"}', "1x45", "2x45"],
    ['yarrow_space_links{space="shop-7"}', "1x45", "0x45"],
    ['yarrow_space_missing_links{space="shop-7"}', "1x45", "2x45"],
  ],
  "YarrowIsolated in the unlisted names only": [
    ['yarrow_links{state="open"}', "2x45", "1x45"],
    ['yarrow_links{state="waiting"}', "1x45", "1x45"],
    ['yarrow_space_links{space="shop-7"}', "1x45", "1x45"],
    ['yarrow_space_missing_links{space="shop-7"}', "0x45", "0x45"],
  ],
  YarrowSpaceIsolated: [
    ['yarrow_links{state="open"}', "1x45", "1x45"],
    ['yarrow_links{state="waiting"}', "0x45", "1x45"],
    ['yarrow_space_links{space="catalogue"}', "1x45", "1x45"],
    ['yarrow_space_missing_links{space="catalogue"}', "0x45", "0x45"],
    ['yarrow_space_links{space="shop-7"}', "0x45", "0x45"],
    ['yarrow_space_missing_links{space="shop-7"}', "0x45", "1x45"],
  ],
  YarrowSiteAway: [
    ['yarrow_peer_info{peer_id="ab",name="shop-7"}', "1x45", "1x45"],
    ['yarrow_peer_last_seen_seconds{peer_id="ab"}', "0+60x45", "3000+60x45"],
    ['yarrow_peer_ready{peer_id="ab"}', "0x45", "0x45"],
  ],
  YarrowSiteNotReady: [
    ['yarrow_peer_info{peer_id="ab",name="shop-7"}', "1x45", "1x45"],
    ['yarrow_peer_last_seen_seconds{peer_id="ab"}', "0x45", "0x45"],
    ['yarrow_peer_ready{peer_id="ab"}', "1x30 0x15", "0x45"],
  ],
  YarrowSiteProblem: [
    ['yarrow_peer_info{peer_id="ab",name="shop-7"}', "1x45", "1x45"],
    ['yarrow_peer_problem{peer_id="ab",part="backup"}', "1x20 stale", "1x45"],
  ],
  YarrowLinksPaused: [["yarrow_links_paused", "0x30 1x15", "1x45"]],
  YarrowLinkCongested: [["yarrow_pushes_dropped_total", "0x42 9x3", "0+9x45"]],
  YarrowSpaceNotReady: [['yarrow_space_ready{space="shop-7"}', "1x40 0x5", "0x45"]],
  YarrowFollowerLag: [["yarrow_lag_seconds", "1x45", "0+60x45"]],
  YarrowFollowerLagUnknown: [
    ['yarrow_info{role="follower"}', "1x45", "1x45"],
    ["yarrow_lag_seconds", "1x38 stale", "1x20 stale"],
  ],
  "YarrowFollowerLagUnknown in a space": [
    ['yarrow_space_ready{space="catalogue"}', "1x45", "1x45"],
    ['yarrow_space_lag_seconds{space="catalogue"}', "1x45", "_"],
  ],
  YarrowSyncStuck: [["yarrow_stuck_rounds_total", "3x45", "0x40 1x5"]],
  "YarrowSyncStuck before the first scrape": [["yarrow_stuck_rounds_total", "3x20 stale _x15 3x9", "_x40 1x5"]],
  "YarrowDataCorruption before the first scrape": [["yarrow_quarantined_rows_total", "_x20 0x25", "_x20 1x25"]],
  "YarrowDataCorruption of history before the first scrape": [["yarrow_damaged_past_rows_total", "0x45", "1x45"]],
  "YarrowFollowerAhead before the first scrape": [["yarrow_follower_ahead_total", "_x20 0x25", "_x20 1x25"]],
  "YarrowBackupOld if no backup has ever succeeded": [
    ["yarrow_backup_failures_total", "1x45", "1x45"],
    ["yarrow_backup_age_seconds", "0+60x45", "_"],
  ],
  YarrowCopiesWaiting: [["yarrow_copies_waiting_seconds", "1x45", "0+60x45"]],
  YarrowCopiesDegraded: [["yarrow_copies_degraded", "0x45", "1x45"]],
  YarrowDataCorruption: [
    ["yarrow_quarantined_rows_total", "0x45", "0x45"],
    ["yarrow_damaged_past_rows_total", "0x45", "0x20 1x25"],
  ],
  YarrowDocumentsQuarantined: [
    ['yarrow_documents{state="quarantined"}', "0x45", "1x45"],
    ['yarrow_documents{state="alive"}', "9x45", "9x45"],
  ],
  YarrowDuplicateIdentity: [["yarrow_duplicate_identity", "0x45", "1x45"]],
  YarrowFollowerAhead: [["yarrow_follower_ahead_total", "0x45", "0x20 1x25"]],
  YarrowBackupOld: [["yarrow_backup_age_seconds", "86400+60x45", "93600+60x45"]],
  YarrowArchiveBehind: [["yarrow_archive_behind_seconds", "7x45", "0+60x45"]],
  YarrowStoreBehind: [
    ["yarrow_unstored_documents", "3x45", "3x45"],
    ["yarrow_unstored_age_seconds", "1x45", "0+60x45"],
  ],
  YarrowWebhookBehind: [["yarrow_webhook_behind_seconds", "1x45", "0+60x45"]],
  YarrowOverloaded: [
    ['yarrow_loop_delay_seconds{quantile="0.99"}', "0.01x45", "0.5x45"],
    ['yarrow_loop_delay_seconds{quantile="1"}', "2x45", "2x45"],
  ],
  YarrowFileLimit: [
    ["process_open_fds", "100x45", "1000x45"],
    ["process_max_fds", "1024x45", "1024x45"],
    ["yarrow_info", "1x45", "1x45"],
  ],
};

function promtool(command, content) {
  const file = join(folder, "input.json");
  writeFileSync(file, JSON.stringify(content));
  const { status, stdout, stderr, error } = spawnSync("promtool", [command, "rules", file], { encoding: "utf8" });
  return status === 0 ? "passed" : (error?.message ?? stdout + stderr);
}

/** Adds the labels that the chart's PodMonitor gives to a target such as `default/yarrow-0`. */
function input(instance, series, values) {
  const [name, labels = ""] = series.split(/[{}]/);
  const [namespace, pod] = instance.split("/");
  const target = `job="yarrow",instance="${instance}",namespace="${namespace}",pod="${pod}"`;
  return { series: `${name}{${target},${labels}}`, values };
}

/** Checks that exactly the given `[alert, instance]` pairs fire after 45 minutes. */
function expectFiring(rules, series, expected) {
  const test = {
    interval: "1m",
    input_series: series,
    promql_expr_test: [
      {
        expr: 'count by (alertname, instance) (ALERTS{alertstate="firing"})',
        eval_time: "45m",
        exp_samples: expected.map(([alert, instance]) => ({
          labels: `{alertname="${alert}",instance="${instance}"}`,
          value: 1,
        })),
      },
    ],
  };
  expect(promtool("test", { rule_files: [rules], evaluation_interval: "1m", tests: [test] })).toBe("passed");
}

const CHART_RULES = join(folder, "chart-rules.json");
const { one } = await render({ replicas: 2, monitoring: { rules: true } });
writeFileSync(CHART_RULES, JSON.stringify(one("PrometheusRule").spec));

const [HEALTHY, FAILING] = ["default/yarrow-0", "default/yarrow-1"];
const alertOf = (name) => name.split(" ")[0];
const healthy = (name, instance) => CASES[name].map(([series, values]) => input(instance, series, values));
const failing = (name, instance) => CASES[name].map(([series, , values]) => input(instance, series, values));

it("has a case for every alert", () => {
  const { groups } = parse(readFileSync(ALERTS, "utf8"));
  const alerts = groups.flatMap(({ rules }) => rules.map(({ alert }) => alert));
  expect(new Set(Object.keys(CASES).map(alertOf))).toEqual(new Set(alerts));
});

it.each(Object.keys(CASES))("%s: fires for the failing peer only, and no other alert does", (name) => {
  expectFiring(ALERTS, [...healthy(name, HEALTHY), ...failing(name, FAILING)], [[alertOf(name), FAILING]]);
});

it.each([
  ["fires while another peer still dials it", "1x15", [["YarrowGone", FAILING]]],
  ["ends once the other peers have forgotten it", "1x10 0x5", []],
])("the alert for a vanished target %s", (_, waiting, expected) => {
  const remaining = input(HEALTHY, 'yarrow_links{state="waiting"}', `0x29 ${waiting}`);
  expectFiring(ALERTS, [input(HEALTHY, "up", "1x45"), remaining, input(FAILING, "up", "1x29 stale")], expected);
});

it("does not report a pod that has returned with another address", () => {
  const up = (instance, values) => ({ series: `up{job="yarrow",instance="${instance}",pod="yarrow-0"}`, values });
  expectFiring(ALERTS, [up("10.0.0.7:9464", "1x20 stale"), up("10.0.0.8:9464", "_x22 1x23")], []);
});

describe("the chart's rules", () => {
  // Another namespace, another release in the same namespace, and a pod that a scale-down has removed.
  const OTHERS = ["staging/yarrow-1", "default/yarrow-test-1", "default/yarrow-2"];

  it.each(Object.keys(CASES))("[POD12] %s: fires only for a current pod of the release", (name) => {
    const series = [healthy(name, HEALTHY), ...[FAILING, ...OTHERS].map((instance) => failing(name, instance))];
    expectFiring(CHART_RULES, series.flat(), [[alertOf(name), FAILING]]);
  });

  it("[POD12] report a pod that has never been scheduled", () => {
    expectFiring(CHART_RULES, [input(HEALTHY, "up", "1x45")], [["YarrowGone", FAILING]]);
  });

  it("[POD12] report every pod when all have vanished", () => {
    const pods = [HEALTHY, FAILING];
    expectFiring(
      CHART_RULES,
      pods.map((pod) => input(pod, "up", "1x20 stale")),
      pods.map((pod) => ["YarrowGone", pod]),
    );
  });

  it("still cover a scrape job that adds no Kubernetes labels", () => {
    const series = [{ series: 'up{job="yarrow",instance="10.0.0.7:9464"}', values: "0x45" }];
    expectFiring(CHART_RULES, series, [["YarrowDown", "10.0.0.7:9464"]]);
  });
});

it("accepts every query of the dashboard", () => {
  const rules = dashboard.panels
    .flatMap(({ targets = [] }) => targets)
    .map(({ expr }, index) => ({ record: `query_${index}`, expr: expr.replaceAll("$__rate_interval", "1m") }));
  expect(rules.length).toBeGreaterThan(20);
  expect(promtool("check", { groups: [{ name: "dashboard", rules }] })).toBe("passed");
});
