import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { YarrowError } from "@yarrow/core";
import { nearestName, Owner } from "@yarrow/core/command";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { formatHostPort, isLoopback, parseHostPort, parsePeerUrl } from "../../src/config/address.ts";
import { parseDuration, parseRetention } from "../../src/config/duration.ts";
import { loadConfig } from "../../src/config/load-config.ts";
import type { ConfigSources } from "../../src/config/load-config.ts";
import type { ConfigKey } from "../../src/config/config-schema.ts";

let folder = "";
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), "yarrow-config-"));
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

function fileWith(yaml: string | Uint8Array): string {
  const path = join(folder, "yarrow.yaml");
  writeFileSync(path, yaml);
  return path;
}

function load(sources: {
  flags?: Partial<Record<ConfigKey, unknown>>;
  environment?: ConfigSources["environment"];
  yaml?: string | Uint8Array;
}) {
  return loadConfig({
    flags: new Map(Object.entries(sources.flags ?? {}) as [ConfigKey, unknown][]),
    environment: sources.environment ?? {},
    file: sources.yaml === undefined ? undefined : fileWith(sources.yaml),
  });
}

function problemOf(sources: Parameters<typeof load>[0]): string {
  try {
    load(sources);
  } catch (error) {
    assert(
      error instanceof YarrowError && error.code === "YARROW_CONFIG_INVALID",
      "another error than a configuration's",
    );
    return error.message.replaceAll(`${folder}/`, "");
  }
  throw new Error("no problem was found");
}

describe("precedence", () => {
  test("[CLI4] a flag wins over a variable, a variable over the file, the file over the default", () => {
    const yaml = "listen: 127.0.0.1:1\nhistory: 1h\ncluster: from-file\n";
    const environment = { YARROW_LISTEN: "127.0.0.1:2", YARROW_HISTORY: "2h" };
    const { config } = load({ flags: { listen: "127.0.0.1:3" }, environment, yaml });
    expect(config).toMatchObject({
      listen: "127.0.0.1:3",
      history: 7_200_000,
      cluster: "from-file",
      durability: "full",
    });
  });

  test("[CLI4] defaults apply to settings that are not given", () => {
    expect(load({}).config).toEqual({
      data: "./yarrow-data",
      listen: "127.0.0.1:4321",
      peer: [],
      discovery: true,
      compression: true,
      durability: "full",
      "max-sessions": 10_000,
      insecure: false,
      "log-level": "info",
    });
  });

  test("[CLI4] the same keys stand in a file, with lists and booleans as YAML has them", () => {
    const yaml = [
      "data: /var/lib/yarrow",
      "peer: [ws://b:1, ws://c:2]",
      "discovery: false",
      "advertise: ws://me:3",
      "durability: normal",
      "copies: 2",
      "when-missing: degrade",
      "copies-timeout: 500ms",
      "admin: 127.0.0.1:9",
      "max-sessions: 2000",
      "insecure: true",
      "log-level: warn",
    ].join("\n");
    expect(load({ yaml }).config).toMatchObject({
      data: "/var/lib/yarrow",
      peer: ["ws://b:1", "ws://c:2"],
      discovery: false,
      advertise: ["ws://me:3"],
      durability: "normal",
      copies: 2,
      "when-missing": "degrade",
      "copies-timeout": 500,
      admin: "127.0.0.1:9",
      "max-sessions": 2_000,
      insecure: true,
      "log-level": "warn",
    });
  });

  test("[CLI4] variables carry lists with commas, and an empty one counts as not set", () => {
    const environment = { YARROW_PEER: "ws://b:1, ws://c:2", YARROW_DISCOVERY: "false", YARROW_CLUSTER: "" };
    const { config } = load({ environment, yaml: "cluster: kept" });
    expect(config).toMatchObject({ peer: ["ws://b:1", "ws://c:2"], discovery: false, cluster: "kept" });
    expect(load({ environment: { YARROW_AUTH: "" } }).warnings).toEqual([
      expect.stringContaining("YARROW_AUTH is empty"),
    ]);
  });

  test("an invitation given as an address is recognized, and not printed", () => {
    const owner = Owner.create(join(folder, "owner.key"));
    const clusterId = "ab".repeat(16) as Parameters<Owner["invite"]>[0]["clusterId"];
    const invitation = owner.invite({
      clusterId,
      host: owner.publicKey,
      address: "ws://a:1",
      signInKeys: [],
      hasRules: false,
      role: "writer",
      at: 1,
      until: 2,
    });
    expect(problemOf({ flags: { peer: [invitation] } })).toBe("--peer: is an invitation: did you mean --join?");
  });

  test("[CLI4] YARROW_CONFIG names the file, and an empty file is a file with no settings", () => {
    expect(
      loadConfig({ flags: new Map(), environment: { YARROW_CONFIG: fileWith("# nothing\n") }, file: undefined }).config
        .peer,
    ).toEqual([]);
  });
});

describe("problems", () => {
  test("[CLI5] all errors from all sources are reported together, each with its location", () => {
    const message = problemOf({
      flags: { listen: "localhost" },
      environment: { YARROW_HISTORY: "soon" },
      yaml: "data: {a: 7}\nadvertize: ws://x:1\npeer:\n  - ws://ok:1\n  - site-b:4321\n",
    });
    expect(message.split("\n").map((line) => line.trim())).toEqual([
      "5 problems in the configuration:",
      '- --listen: "localhost" is not HOST:PORT; write localhost:4321',
      '- YARROW_HISTORY: "soon" is not a duration; write a number and one of ms, s, m, h, d, w, mo, y, for example 30s or 1d',
      '- yarrow.yaml:2: unknown key "advertize"; did you mean "advertise"?',
      "- yarrow.yaml:1: data: must be text, not a map",
      '- yarrow.yaml:3: peer: "site-b:4321" is not the address of a peer; write ws://HOST:PORT, for example ws://site-b:4321',
    ]);
  });

  test.each<[string, Parameters<typeof load>[0], string]>([
    ["an unknown key far from any", { yaml: "colour: red" }, 'unknown key "colour"; valid keys are data, listen'],
    ["no-discovery as a key", { yaml: "no-discovery: true" }, "write `discovery: false`"],
    ["a file that is not a map", { yaml: "- a\n- b" }, "yarrow.yaml:1: must be a map of settings"],
    ["a file that is not YAML", { yaml: "data: [a\nlisten: b" }, "yarrow.yaml:"],
    ["a key given twice", { yaml: "data: a\ndata: b" }, "yarrow.yaml:2: Map keys must be unique"],
    [
      "a bad boolean",
      { environment: { YARROW_INSECURE: "perhaps" } },
      'YARROW_INSECURE: must be true or false, not text "perhaps"',
    ],
    ["a number that is none", { flags: { copies: "two" } }, '--copies: must be a whole number, not text "two"'],
    ["a number too large", { flags: { copies: "65" } }, "--copies: must be at most 64"],
    ["half a number", { yaml: "copies: 1.5\n" }, "yarrow.yaml:1: copies: must be a whole number"],
    ["no time at all", { flags: { "copies-timeout": "0" } }, '--copies-timeout: "0" must be at least 1 ms'],
    ["a bad choice", { flags: { durability: "fast" } }, '--durability: must be one of full, normal, not "fast"'],
    [
      "an admin address that others reach",
      { flags: { admin: "0.0.0.0:9" } },
      '"0.0.0.0:9" can be reached from other machines',
    ],
    ["an address to join", { flags: { join: "ws://b:1" } }, "--join: is an address: did you mean --peer ws://b:1?"],
    ["an empty folder", { flags: { data: "" } }, "--data: must name a file or folder"],
    ["nobody who signs tokens", { flags: { auth: [""] } }, "--auth: must name a key or an issuers file"],
    ["nobody in the file", { yaml: "listen: :1\nauth:\n" }, "auth: must name a key or an issuers file"],
    ["a long cluster name", { flags: { cluster: "x".repeat(65) } }, "--cluster: must have at most 64 characters"],
    ["a list that is none", { yaml: "peer: {a: b}" }, "peer: must be a list of addresses, not a map"],
    [
      "letters of an old code page",
      { yaml: Buffer.from("# Zürich\ncluster: Zürich", "latin1") },
      "yarrow.yaml:2: cluster contains characters",
    ],
    ["settings as variables", { yaml: "YARROW_LOG_LEVEL=warn\n" }, "write `log-level: warn`"],
    ["a star, which YAML takes for an alias", { yaml: "listen: *:4321" }, "0.0.0.0:4321 for every interface"],
    ["a colon without a space", { yaml: "data:./a" }, "write `data: ./a`"],
    ["two documents", { yaml: "data: a\n---\ndata: b" }, "yarrow.yaml:2: Source contains multiple documents"],
    ["an unknown tag", { yaml: "cluster: !prod\n" }, "yarrow.yaml:1: Unresolved tag: !prod"],
    [
      "a key spelled twice",
      { yaml: "log-level: warn\nlogLevel: info" },
      "yarrow.yaml:2: log-level is already set at yarrow.yaml:1",
    ],
    ["what others call it", { yaml: "port: 4321" }, 'unknown key "port"; did you mean "listen"?'],
    ["a number that may have thousands", { yaml: "copies: 1.000" }, "copies: must be a whole number"],
    ["somebody else's home", { flags: { data: "~ann/notes" } }, "write the full path"],
    ["a variable that nobody replaced", { environment: { YARROW_DATA: "$HOME/notes" } }, "was not expanded"],
    ["a flag whose value is missing", { flags: { data: "--insecure" } }, "looks like an option"],
  ])("[CLI5] %s", (_title, sources, expected) => {
    expect(problemOf(sources)).toContain(expected);
  });

  test("[CLI5] a missing file is reported by name", () => {
    const missing = { flags: new Map(), environment: {}, file: join(folder, "none.yaml") } as const;
    expect(() => loadConfig(missing)).toThrow(/configuration file .*none\.yaml does not exist/);
  });

  test("[CLI5] a variable that is nearly known is warned of; those that platforms inject are not", () => {
    const environment = {
      YARROW_LISTN: "x",
      YARROW_SERVICE_HOST: "10.0.0.1",
      YARROW_PORT: "tcp://10.0.0.1:4321",
      YARROW_DEBUG: "1",
    };
    expect(load({ environment }).warnings).toEqual(["unknown variable YARROW_LISTN; did you mean YARROW_LISTEN?"]);
  });
});

describe("values", () => {
  test.each([
    ["500ms", 500],
    ["30s", 30_000],
    ["5m", 300_000],
    ["12h", 43_200_000],
    ["1.5d", 129_600_000],
    ["2w", 1_209_600_000],
    ["0", 0],
    [" 1 d ", 86_400_000],
    ["7 days", 604_800_000],
    ["1h30m", 5_400_000],
    ["2 Hours and 30 min", 9_000_000],
    ["1,5 h", 5_400_000],
    ["PT1H30M", 5_400_000],
    ['"12h"\r', 43_200_000],
  ])("[CLI6] the duration %s is %d ms", (text, ms) => expect(parseDuration(text)).toEqual({ value: ms }));

  test.each(["", "d", "1", "-1s", "1 month", "1e3s", "10001d", "1M", "1,500s", "1h 5", "1:30"])(
    "[CLI6] %j is not a valid duration",
    (text) => {
      expect(parseDuration(text)).toHaveProperty("problem");
    },
  );

  test.each([
    ["1y", 366],
    ["30 Years", 30 * 366],
    ["6mo", 186],
    ["1 month", 31],
    ["1y6mo", 552],
    ["P1Y6M", 552],
    ["P1MT1440M", 32],
    ["2880m", 2],
    ["90d", 90],
  ])("[CLI6] the retention period %s is %d days, for history and for the archive", (text, days) => {
    const environment = { YARROW_HISTORY: text, YARROW_ARCHIVE_KEEP: text, YARROW_ARCHIVE: "file:///srv/archive" };
    const ms = days * 86_400_000;
    expect(load({ environment }).config).toMatchObject({ history: ms, "archive-keep": ms });
  });

  test.each([
    ["6M", "write 6m for minutes or 6mo for months"],
    ["101y", "longer than"],
    ["P", "not a duration"],
  ])("[CLI6] the retention period %s is refused", (text, problem) => {
    expect(parseRetention(text)).toEqual({ problem: expect.stringContaining(problem) });
  });

  test.each([
    ["127.0.0.1:4321", { host: "127.0.0.1", port: 4321 }],
    ["localhost:0", { host: "localhost", port: 0 }],
    ["[::1]:65535", { host: "::1", port: 65_535 }],
  ])("[CLI6] %s is where to listen, and reads the same again", (text, value) => {
    expect(parseHostPort(text)).toEqual({ value });
    expect(formatHostPort(value)).toBe(text);
  });

  test.each([
    ["4321", "write 127.0.0.1:4321"],
    [":4321", "has no host"],
    ["host", "write host:4321"],
    ["::1", "write [::1]:4321"],
    ["[zz]:1", "not an IPv6 address"],
    ["host:65536", "the highest port is 65535"],
    ["http://host:1", "is a URL"],
    ["host:port", "for example"],
  ])("[CLI6] %s is rejected as a listen address, with the reason", (text, why) => {
    expect(parseHostPort(text)).toEqual({ problem: expect.stringContaining(why) });
  });

  test("[CLI6] a peer's address keeps its path and loses its last slash", () => {
    expect(parsePeerUrl("ws://b:4321/")).toEqual({ value: "ws://b:4321" });
    expect(parsePeerUrl("wss://b.example/yarrow")).toEqual({ value: "wss://b.example/yarrow" });
    for (const wrong of ["b:4321", "http://b:1", "ws://", "ws://u:p@b:1", "ws://b:1?x", ""]) {
      expect(parsePeerUrl(wrong), wrong).toHaveProperty("problem");
    }
  });

  test("[CLI6] only 127/8, ::1 and localhost are loopback", () => {
    expect(["127.0.0.1", "127.9.9.9", "::1", "localhost"].map(isLoopback)).toEqual([true, true, true, true]);
    expect(["0.0.0.0", "::", "10.0.0.1", "127.example", "example"].map(isLoopback)).toEqual([
      false,
      false,
      false,
      false,
      false,
    ]);
  });

  test("[CLI5] name suggestions tolerate at most two typos", () => {
    const known = ["listen", "peer", "discovery", "log-level"];
    expect(
      ["lsiten", "pear", "discoverry", "LOG_LEVEL", "loglevel", "colour", "x"].map((name) => nearestName(name, known)),
    ).toEqual(["listen", "peer", "discovery", "log-level", "log-level", undefined, undefined]);
  });
});
