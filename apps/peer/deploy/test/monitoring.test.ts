/** The alert rules and the dashboard's queries, evaluated by Prometheus's own promtool. */
import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterAll, expect, it } from "vitest";
import { parse } from "yaml";

const ALERTS = fileURLToPath(new URL("../monitoring/alerts.yaml", import.meta.url));
const dashboard = JSON.parse(readFileSync(new URL("../monitoring/dashboard.json", import.meta.url), "utf8"));
const folder = mkdtempSync(join(tmpdir(), "yarrow-monitoring-"));
afterAll(() => rmSync(folder, { recursive: true }));

/** For each alert, its input series as `[series, values on a healthy peer, values on a failing peer]`, one per minute. */
const CASES = {
  YarrowDown: [["up", "1x43 0 1", "1x40 0x5"]],
  YarrowNotReady: [["yarrow_ready", "1x40 0x5", "0x45"]],
  YarrowDiskFull: [["yarrow_store_writable", "1x45", "1x40 0x5"]],
  YarrowProblem: [['yarrow_problem{part="archive"}', "1x20 stale", "1x45"]],
  YarrowIsolated: [
    ['yarrow_links{state="open"}', "0x45", "2x20 0x25"],
    ['yarrow_links{state="waiting"}', "1x45", "0x20 2x25"],
  ],
  YarrowLinksPaused: [["yarrow_links_paused", "0x30 1x15", "1x45"]],
  YarrowLinkCongested: [["yarrow_pushes_dropped_total", "0x42 9x3", "0+9x45"]],
  YarrowSpaceNotReady: [['yarrow_space_ready{space="shop-7"}', "1x40 0x5", "0x45"]],
  YarrowFollowerLag: [["yarrow_lag_seconds", "1x45", "0+60x45"]],
  YarrowSyncStuck: [["yarrow_stuck_rounds_total", "3x45", "0x40 1x5"]],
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

function onInstance(series, instance) {
  const [name, labels = ""] = series.split(/[{}]/);
  return `${name}{job="yarrow",instance="${instance}",${labels}}`;
}

it("has a case for every alert", () => {
  const { groups } = parse(readFileSync(ALERTS, "utf8"));
  expect(Object.keys(CASES).toSorted()).toEqual(
    groups.flatMap(({ rules }) => rules.map(({ alert }) => alert)).toSorted(),
  );
});

it.each(Object.keys(CASES))("%s fires for the failing peer only, and no other alert does", (alert) => {
  const test = {
    interval: "1m",
    input_series: CASES[alert].flatMap(([series, healthy, failing]) => [
      { series: onInstance(series, "healthy"), values: healthy },
      { series: onInstance(series, "failing"), values: failing },
    ]),
    promql_expr_test: [
      {
        expr: 'count by (alertname, instance) (ALERTS{alertstate="firing"})',
        eval_time: "45m",
        exp_samples: [{ labels: `{alertname="${alert}",instance="failing"}`, value: 1 }],
      },
    ],
  };
  expect(promtool("test", { rule_files: [ALERTS], evaluation_interval: "1m", tests: [test] })).toBe("passed");
});

it("accepts every query of the dashboard", () => {
  const rules = dashboard.panels
    .flatMap(({ targets = [] }) => targets)
    .map(({ expr }, index) => ({ record: `query_${index}`, expr: expr.replaceAll("$__rate_interval", "1m") }));
  expect(rules.length).toBeGreaterThan(20);
  expect(promtool("check", { groups: [{ name: "dashboard", rules }] })).toBe("passed");
});
