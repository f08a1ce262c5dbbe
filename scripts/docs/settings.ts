/** Generates the settings reference. */
import { CONFIG_KEYS, SETTINGS, shownDefault, variableOf } from "../../apps/peer/src/config/config-schema.ts";
import { PROTECTION_NAMES, PROTECTIONS } from "../../packages/protocol/src/protections.ts";
import { loadCommand } from "./commands.ts";
import { code, page, sentence, table } from "./markdown.ts";

const ABOUT =
  "Each setting of `yarrow serve` is a flag, an environment variable, and a key of the " +
  "[configuration file](../guides/configuration.md). The key is the flag without its leading dashes.";

const VALUE_FORMATS = [
  "## Value formats",
  table(
    ["Kind", "Accepted", "Rejected as ambiguous"],
    [
      ["Duration", "`30s`, `12h`, `7 days`, `1h30m`, `PT12H`, `0`", "`30`, `1M`, `1 month`"],
      [
        "Retention period (`history`, `archive-keep`)",
        "any duration, and `6mo`, `18 months`, `1y`, `P1Y6M`",
        "`30`, `1M`",
      ],
      ["Size or rate", "`64MiB`, `500 kB`, `100M` (MiB), `80Mbit`, `unlimited`", "`100`, `10Mb`, `10mbps`"],
      ["Boolean", "`true`, `yes`, `on`, `1` and their opposites", ""],
      ["List", "a repeated flag, a YAML list, or one string separated by commas or spaces", ""],
      [
        "Path, which may contain spaces",
        "absolute, relative to the working directory, or starting with `~/`",
        "`$HOME/…`, `~ann/…`",
      ],
    ],
  ),
  "`m` always means minutes, and `mo` means months. A month counts as 31 days and a year as 366, so data is never " +
    "removed earlier than the calendar allows. The longest retention period is 100 years.",
  "Surrounding spaces and quotes are ignored, and so is the case of keywords and units, except in the cluster name. " +
    "An empty variable counts as not set. The configuration file may be UTF-8, or UTF-16 with a byte order mark.",
];

export async function settingsPage(): Promise<string> {
  const serve = await loadCommand("serve");
  const rows = CONFIG_KEYS.map((key) => {
    const option = serve.options.find(({ long, hidden }) => !hidden && long?.replace(/^--(no-)?/, "") === key);
    if (option === undefined) throw new Error(`serve has no option for ${key}`);
    const setting = SETTINGS[key];
    const description = `${sentence(setting.help)} ${setting.more ?? ""}`;
    return [code(option.flags), code(variableOf(key)), shownDefault(setting), description];
  });
  const settings = table(["Flag", "Environment variable", "Default", "Description"], rows);
  return page("Settings", ABOUT, settings, ...protections(), ...VALUE_FORMATS);
}

function protections(): string[] {
  const rows = PROTECTION_NAMES.map((name) => {
    const entry = PROTECTIONS[name];
    const leftOut =
      entry.kind === "value" ? "Its last value applies." : `The problem ${code(entry.problem)}: ${entry.effect}.`;
    const cells = ["refusesClients", "isCarried", "feature"].map((trait) => (trait in entry ? "yes" : ""));
    return [code(`--${name}`), code(entry.option), leftOut, ...cells];
  });
  const titles = ["If it is left out", "Fails `/readyz`", "Kept by a restore or transfer", "Learned by a new folder"];
  return [
    "## Protections",
    "A data folder [remembers these settings](../guides/configuration.md#settings-that-a-data-folder-remembers). " +
      "A start with the value `none` ends a problem, and later starts can leave the setting out.",
    table(["Flag", "Option", ...titles], rows),
    "The last `--allow-origin` applies only with `--insecure` and without a login, where every page would otherwise be " +
      "allowed. With `--apart`, nothing is missing, and the last `--role` and `--copies` do not apply. A follower needs " +
      "no rules. An archive keeps the marks for login and rules even after `none`, and no values.",
    "A peer that does not listen reports a login or rules that it has only learned of once a client comes. " +
      "A daemon whose port is [for peers only](../guides/peer-authentication.md#a-port-for-peers-only) reports no " +
      "missing login, rules or `load` hook, unless it has a certificate for clients.",
  ];
}
