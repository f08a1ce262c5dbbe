/** Settings as people type and save them: what is meant is taken, whatever a program has left around it. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { homedir, tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, afterEach, describe, expect, test } from "vitest";
import { findDataFolder } from "../../src/config/data-folder.ts";
import { loadConfig } from "../../src/config/load-config.ts";
import type { LoadedConfig } from "../../src/config/load-config.ts";

const folder = mkdtempSync(join(tmpdir(), "yarrow-typed-"));
const start = process.cwd();
afterEach(() => process.chdir(start));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

function ofFile(content: string | Uint8Array): LoadedConfig {
  const file = join(folder, "yarrow.yaml");
  writeFileSync(file, content);
  return loadConfig({ flags: new Map(), environment: {}, file });
}

function ofVariables(environment: Record<string, string>): LoadedConfig {
  return loadConfig({ flags: new Map(), environment, file: undefined });
}

describe("a configuration file", () => {
  const yaml = "# Zürich\ndata: /srv/yarrow\ncluster: Zürich\n";
  const utf16 = Buffer.from(yaml, "utf16le");

  test.each<[string, string | Uint8Array]>([
    ["a byte-order mark", `\uFEFF${yaml}`],
    ["the line ends of Windows", yaml.replaceAll("\n", "\r\n")],
    ["the line ends of old Macs", yaml.replaceAll("\n", "\r")],
    ["UTF-16 with a mark", Buffer.concat([Buffer.from([0xff, 0xfe]), utf16])],
    ["UTF-16 the other way round", Buffer.from(`\uFEFF${yaml}`, "utf16le").swap16()],
    ["spaces that do not break", yaml.replaceAll(": ", ":\u00a0")],
  ])("[CLI43] is read with %s", (_title, content) => {
    expect(ofFile(content)).toMatchObject({ config: { data: "/srv/yarrow", cluster: "Zürich" }, warnings: [] });
  });

  test("[CLI43] in UTF-16 without a byte order mark is refused", () => {
    expect(() => ofFile(utf16)).toThrow(/configuration file .* UTF-16 without a byte order mark; save it as UTF-8/);
  });

  test("[CLI43] in an old code page is read as long as nothing of a value is lost", () => {
    const content = Buffer.from("# Zürich\ncluster: shop\n", "latin1");
    expect(ofFile(content)).toMatchObject({ config: { cluster: "shop" }, warnings: [] });
  });

  test("[CLI42] takes words and numbers as they are written", () => {
    for (const name of ["2026", "007", "1.10", "no", "0x1F", "null-island"])
      expect(ofFile(`cluster: ${name}`).config.cluster, name).toBe(name);
    expect(ofFile("copies: 2\nhistory: 0\nquery: no\ninsecure: 1").config).toMatchObject({
      copies: 2,
      history: 0,
      query: false,
      insecure: true,
    });
    expect(ofFile("peer: [&b ws://b:1]\nadvertise: *b").config.advertise).toEqual(["ws://b:1"]);
  });

  test("[CLI42] has keys in any usual spelling", () => {
    const { config } = ofFile("Data: /a\nlog_level: warn\nbackupDir: /b\nYARROW_WHEN_MISSING: degrade");
    expect(config).toMatchObject({ data: "/a", "log-level": "warn", "backup-dir": "/b", "when-missing": "degrade" });
  });

  test("[CLI4] treats a key without a value as unset, and warns if that disables authentication", () => {
    expect(ofFile('peer:\nadmin: ""\nlisten: ~\ncluster: a').config).toMatchObject({
      listen: "127.0.0.1:4321",
      peer: [],
    });
    expect(ofFile("trust:").warnings).toEqual([expect.stringContaining("yarrow.yaml:1: trust names no file")]);
    expect(ofFile("").warnings).toEqual([expect.stringContaining("contains no settings")]);
  });
});

describe("values", () => {
  test("[CLI42] lose the quotes, spaces and carriage returns that a program has left around them", () => {
    const { config, warnings } = ofVariables({
      YARROW_DATA: '"/srv/yarrow"',
      YARROW_LISTEN: "'LOCALHOST:4322'\r",
      YARROW_PEER: '["ws://b:1", "WS://c:2/"]',
      YARROW_ADVERTISE: "“ws://me:3”; ws://[::1]:4",
      YARROW_HISTORY: " 7 days ",
      YARROW_DURABILITY: "Normal",
      YARROW_LOG_LEVEL: "WARNING",
      YARROW_COPIES: '"1"',
      YARROW_TRUST: "\u202a/etc/trusted\r",
    });
    expect(warnings).toEqual([]);
    expect(config).toMatchObject({
      data: "/srv/yarrow",
      listen: "localhost:4322",
      peer: ["ws://b:1", "ws://c:2"],
      advertise: ["ws://me:3", "ws://[::1]:4"],
      history: 604_800_000,
      durability: "normal",
      "log-level": "warn",
      copies: 1,
      trust: "/etc/trusted",
    });
  });

  test.each([
    [true, ["true", "True", "yes", "ON", "1", '"on"']],
    [false, ["false", "No", "off", "0", "FALSE\r"]],
  ])("[CLI42] mean %s in all their usual words", (meant, words) => {
    for (const word of words) {
      expect(ofVariables({ YARROW_DISCOVERY: word }).config.discovery, word).toBe(meant);
      expect(ofFile(`discovery: ${word}`).config.discovery, word).toBe(meant);
    }
  });

  test("[CLI42] of a folder may begin with ~, unless a folder has that very name", () => {
    process.chdir(folder);
    expect(ofVariables({ YARROW_DATA: "~/notes" })).toMatchObject({
      config: { data: join(homedir(), "notes") },
      warnings: [],
    });
    mkdirSync(join(folder, "~/notes"), { recursive: true });
    const found = ofVariables({ YARROW_DATA: "~/notes" });
    expect(found.config.data).toBe("~/notes");
    expect(found.warnings).toEqual([expect.stringMatching(/^YARROW_DATA: "~\/notes" exists under exactly this name/)]);
  });

  test("[CLI42] that are names keep every character, and a name that looks wrapped is remarked on", () => {
    const { config, warnings } = ofVariables({ YARROW_CLUSTER: '"shop"' });
    expect(config.cluster).toBe('"shop"');
    expect(warnings).toEqual([expect.stringContaining("peers that are given shop belong to another cluster")]);
  });

  test("[CLI5] a variable that another program calls so is warned of, and one that a platform sets is not", () => {
    const environment = {
      YARROW_DATA_DIR: "/a",
      yarrow_cluster: "b",
      YARROW_PORT: "4321",
      YARROW_SERVICE_PORT: "4321",
      YARROW_PORT_4321_TCP_PORT: "4321",
    };
    expect(ofVariables(environment).warnings.map((warning) => warning.replace(/.*mean /, ""))).toEqual([
      "YARROW_DATA?",
      "YARROW_CLUSTER?",
      "YARROW_LISTEN?",
    ]);
  });
});

describe("the folder of a command", () => {
  const file = join(folder, "c.yaml");
  const find = (sources: Partial<Parameters<typeof findDataFolder>[0]>): Promise<string> =>
    findDataFolder({ data: undefined, config: undefined, environment: {}, ...sources });

  test("[CLI44] is the one that serve uses: of the flag, the variable, the file, or the default", async () => {
    writeFileSync(file, "DATA: /of-file\n");
    const environment = { YARROW_DATA: "/of-variable", YARROW_CONFIG: file };
    expect(await find({ data: "/of-flag", environment })).toBe("/of-flag");
    expect(await find({ environment })).toBe("/of-variable");
    expect(await find({ environment: { YARROW_DATA: "", YARROW_CONFIG: file } })).toBe("/of-file");
    expect(await find({ config: file })).toBe("/of-file");
    expect(await find({ data: "'/quoted'" })).toBe("/quoted");
    expect(await find({})).toBe("./yarrow-data");
  });

  test("[CLI44] is found beside the file when the command runs elsewhere", async () => {
    mkdirSync(join(folder, "notes"));
    writeFileSync(file, "data: ./notes\n");
    expect(await find({ config: file })).toBe(join(folder, "notes"));
    process.chdir(folder);
    expect(await find({ config: file })).toBe("./notes");
  });

  test("[CLI44] is found in a file that is wrong elsewhere; a file that hides it is refused", async () => {
    writeFileSync(file, "data: /of-file\nlisten: 5\ncolour: [red\n");
    expect(await find({ config: file })).toBe("/of-file");
    writeFileSync(file, "cluster: [a\n");
    await expect(find({ config: file })).rejects.toMatchObject({ code: "YARROW_CONFIG_INVALID" });
    await expect(find({ config: join(folder, "none") })).rejects.toThrow(/does not exist/);
  });
});
