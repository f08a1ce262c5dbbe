/** `yarrow serve`: defines a command-line flag for each of a peer's settings. */
import { Option } from "commander";
import type { Command } from "commander";
import { CONFIG_DEFAULTS } from "../config/config-defaults.ts";
import { configSchema, variableOf } from "../config/config-schema.ts";
import type { ConfigKey } from "../config/config-schema.ts";
import type { ExitCode } from "../exit-code.ts";
import type { StartOptions } from "../serve/run-peer.ts";
import { collect } from "./options.ts";
import { examples, addHelp } from "./help.ts";
import type { Block } from "./help.ts";

const ABOUT = "Run a peer. It keeps a full replica in its data folder, and serves clients and other peers on one port.";

export function defineServe(command: Command, end: (code: ExitCode) => void): void {
  addNetworkOptions(command);
  addStorageOptions(command);
  command
    .description(ABOUT)
    .addOption(new Option("--end-with-parent").hideHelp())
    .action(async () => {
      // Imported on demand, because `--help` needs neither the logger nor the metrics.
      const { runPeer } = await import("../serve/run-peer.ts");
      end(await runPeer(givenFlags(command), command.opts<StartOptions>()));
    });
  addHelp(command, ...helpText);
}

function addNetworkOptions(command: Command): void {
  command
    .optionsGroup("This peer:")
    .addOption(setting("data", "<dir>", CONFIG_DEFAULTS.data))
    .addOption(setting("listen", "<host:port>", CONFIG_DEFAULTS.listen))
    .addOption(setting("allow-origin", "<origin>", undefined, "; may be repeated").argParser(collect))
    .addOption(setting("auth", "<key|file>", undefined, "; may be repeated").argParser(collect))
    .addOption(setting("authorize-url", "<url>"))
    .addOption(setting("auth-grace", "<duration>", "0"))
    .addOption(setting("tls-cert", "<file>"))
    .addOption(setting("tls-key", "<file>"))
    .addOption(setting("tls-passphrase-file", "<file>"))
    .addOption(setting("behind-proxy", "<address>", undefined, "; may be repeated").argParser(collect))
    .addOption(new Option("--insecure [yes|no]", describe("insecure")))
    .addOption(setting("max-sessions", "<count>", String(CONFIG_DEFAULTS["max-sessions"])))
    .option("--no-hocuspocus", "reject Hocuspocus providers, if a proxy authorizes by URL path")
    .addOption(new Option("--hocuspocus <yes|no>").hideHelp())
    .addOption(setting("user-sessions", "<count>", "1000"))
    .addOption(setting("user-documents", "<count>", "10000"))
    .addOption(setting("user-bytes", "<size>", "4GiB"))
    .addOption(setting("ignore-conflicts", "<field>", undefined, "; may be repeated").argParser(collect))
    .addOption(setting("editor-schema", "<file>", "Tiptap's StarterKit"))
    .addOption(setting("admin", "<host:port>"))
    .addOption(setting("metrics", "<host:port>"))
    .addOption(setting("log-level", "<debug|info|warn|error>", CONFIG_DEFAULTS["log-level"]))
    .option("--config <file>", "read settings from this YAML file (default: YARROW_CONFIG, if set)")
    .optionsGroup("Other peers:")
    .addOption(
      setting("peer", "<url>", undefined, "; may be repeated, and one reachable peer is enough").argParser(collect),
    )
    .addOption(setting("join", "<invitation>"))
    .addOption(setting("name", "<name>"))
    .addOption(setting("cluster", "<name>"))
    .addOption(setting("spaces", "<list>"))
    .addOption(new Option("--keep-unlisted [yes|no]", describe("keep-unlisted")))
    .addOption(setting("role", "<writer|follower>", "writer"))
    .addOption(
      setting("advertise", "<url>", undefined, "; may be repeated (default: the listening address)").argParser(collect),
    )
    .option("--no-discovery", "link only with the listed peers, for a fixed topology")
    .addOption(new Option("--discovery <yes|no>").hideHelp())
    .addOption(new Option("--metered [yes|no]", describe("metered")))
    .option("--no-compression", "do not compress data on links to other peers")
    .addOption(new Option("--compression <yes|no>").hideHelp())
    .addOption(new Option("--apart", describe("apart")))
    .addOption(new Option("--catch-up [yes|no]", describe("catch-up")))
    .addOption(setting("key", "<file>"))
    .addOption(setting("owner", "<public-key>"))
    .addOption(setting("trust", "<file>"))
    .addOption(new Option("--insecure-links [yes|no]", describe("insecure-links")))
    .addOption(setting("link-proxy", "<url>"))
    .addOption(setting("tls-ca", "<file>"));
}

function addStorageOptions(command: Command): void {
  command
    .optionsGroup("History and durability:")
    .addOption(setting("history", "<duration>", "1d"))
    .addOption(new Option("--keep-deleted [yes|no]", describe("keep-deleted")))
    .addOption(new Option("--authors [yes|no]", describe("authors")))
    .addOption(setting("durability", "<full|normal>", CONFIG_DEFAULTS.durability))
    .addOption(setting("copies", "<n>", String(CONFIG_DEFAULTS.copies)))
    .addOption(setting("when-missing", "<wait|degrade>", CONFIG_DEFAULTS["when-missing"]))
    .addOption(setting("copies-timeout", "<duration>", "10s"))
    .addOption(setting("index", "<path>", undefined, "; may be repeated").argParser(collect))
    .addOption(new Option("--query [yes|no]", describe("query")))
    .option("--no-query", "disable SQL queries and remove the query index")
    .optionsGroup("Scheduled backups:")
    .addOption(setting("backup-dir", "<dir>"))
    .addOption(setting("backup-every", "<duration>", "1h"))
    .addOption(setting("backup-keep", "<count>", "48"))
    .addOption(setting("backup-rate", "<size>", "128MiB"))
    .optionsGroup("Continuous archiving:")
    .addOption(setting("archive", "<url>"))
    .addOption(setting("archive-keep", "<duration>"))
    .addOption(new Option("--restore-if-empty", describe("restore-if-empty")))
    .optionsGroup("Loading and webhooks:")
    .addOption(setting("load-url", "<url>"))
    .addOption(setting("webhook", "<url>"))
    .addOption(setting("webhook-prefix", "<prefix>"))
    .addOption(setting("webhook-group", "<name>"))
    .addOption(setting("webhook-debounce", "<duration>", "1s"));
}

const helpText: readonly Block[] = [
  `Every option is also an environment variable (${variableOf("log-level")}) and a key of the configuration file (log-level). Flags override variables, variables override the file, and the file overrides the defaults.`,
  "Once it is listening, the peer prints its addresses as one JSON line on stdout. Logs go to stderr. SIGINT and SIGTERM shut it down gracefully.",
  examples(
    ["yarrow serve --data ./a", "start a peer on 127.0.0.1:4321"],
    "yarrow serve --data ./b --listen 127.0.0.1:4322 --peer ws://127.0.0.1:4321",
    ["yarrow serve --data ./a --copies 1 --when-missing degrade", "acknowledge an edit once a second peer has it"],
    "yarrow serve --data ./c --listen 127.0.0.1:4323 --peer ws://127.0.0.1:4321 --role follower",
    ["yarrow serve --data ./hq --cluster acme --spaces shop-7,shop-8", "host two spaces"],
    "yarrow serve --config /etc/yarrow.yaml",
  ),
  {
    verbatim: `  # /etc/yarrow.yaml
  data: /var/lib/yarrow
  listen: 127.0.0.1:4321
  peer: [ws://site-b:4321, ws://site-c:4321]
  history: 7d`,
  },
];

/** Returns the settings that were actually given on the command line, by configuration key. */
export function givenFlags(command: Command): Map<ConfigKey, unknown> {
  const given = new Map<ConfigKey, unknown>();
  for (const option of command.options) {
    const name = option.attributeName();
    const key = option.name().replace(/^no-/, "");
    if (key in configSchema.shape && command.getOptionValueSource(name) === "cli") {
      given.set(key as ConfigKey, command.getOptionValue(name));
    }
  }
  return given;
}

function setting(key: ConfigKey, argument: string, byDefault?: string, more = ""): Option {
  const suffix = byDefault === undefined ? more : `${more} (default: ${byDefault})`;
  return new Option(`--${key} ${argument}`, describe(key) + suffix);
}

/** Takes a setting's description from the schema, with a lower-case first letter for the list of flags. */
function describe(key: ConfigKey): string {
  const text = configSchema.shape[key].description ?? "";
  return text.replace(/^[A-Z](?=[a-z])/, (letter) => letter.toLowerCase());
}
