import { fileURLToPath } from "node:url";
import { describe, expect, it } from "vitest";
import { isLoopback } from "../src/base/network/host-port.ts";
import { hashClusterName } from "../src/base/text/cluster-name.ts";
import { checkOptions } from "../src/peer/options.ts";

describe("checkOptions", () => {
  it.each<[string, object]>([
    ["data", { data: "" }],
    ["data", { data: undefined }],
    ["a local folder", { data: "https://site-b/notes" }],
    ["backups.folder", { backups: { folder: "", everyMs: 3_600_000, keep: 3 } }],
    ["listen", { listen: "4321" }],
    ["listen", { listen: "127.0.0.1:99999" }],
    ["admin", { admin: "0.0.0.0:1" }],
    ["peers", { peers: ["http://site-b"] }],
    ["peers", { peers: ["nonsense"] }],
    ["peers", { peers: Array.from({ length: 65 }, (_, index) => `ws://site-${index}:1`) }],
    ["peers", { peers: ["ws://ann:secret@site-b"] }],
    ["peers", { peers: ["ws://site-b?token=1"] }],
    ["peers", { peers: ["ws://site b"] }],
    ["advertise", { advertise: ["ws://a#b"] }],
    ["allowOrigins", { allowOrigins: ["notes.example"] }],
    ["cluster", { cluster: "" }],
    ["cluster", { cluster: "x".repeat(65) }],
    ["durability", { durability: "none" }],
    ["durability", { durability: { synchronous: "none" as "full" } }],
    ["historyMs", { historyMs: -1 }],
    ["historyMs", { historyMs: Number.NaN }],
    ["limits", { limits: { linkSilentMs: 1 } }],
    ["peers", { peers: "ws://site-b:1" }],
    ["peers", { peers: [undefined] }],
    ["advertise", { advertise: "ws://site-a:1" }],
    ["allowOrigins", { allowOrigins: "https://notes.example" }],
    ["cluster", { cluster: 5 }],
    ["cluster", { cluster: null }],
    ["trust", { trust: ["keys"] }],
    ["durability", { durability: null }],
    ["backups", { backups: null }],
    ["log", { log: console }],
    ["authorize", { authorize: true }],
    ["metrics", { metrics: "text" }],
    ["insecure", { insecure: "false" }],
    ["query", { query: "no" }],
    ["folder, everyMs, keep", { backups: { folder: "b", every: 3_600_000, keep: 3 } }],
    ["synchronous, copies", { durability: { copy: 1 } }],
    ["cert, key, passphraseFile, ca", { tls: { certs: "a.pem" } }],
    ["sessions, documents, bytes", { userLimits: { session: 3 } }],
    ["did you mean linkSilentMs", { limits: { linkSilent: 1 } }],
  ])("[API1] refuses a bad %s: %j", (option, bad) => {
    const check = (): unknown => checkOptions({ data: "/tmp/x", ...bad });
    expect(check).toThrow(
      expect.objectContaining({ code: "YARROW_CONFIG_INVALID", message: expect.stringContaining(option) }),
    );
  });

  it("[API1] takes a folder as a path, or as the URL that a module knows it by", () => {
    const url = new URL("./my notes", import.meta.url);
    const folder = fileURLToPath(url);
    for (const data of [folder, url, url.href]) expect(checkOptions({ data }).folder).toBe(folder);
  });

  it("[API1] says in one short line what it was given", () => {
    expect(() => checkOptions({ data: "x", log: console as never })).toThrow(/^log must be a function, not .{1,20}$/);
    expect(() => checkOptions({ data: "x", durability: { copies: -1 } })).toThrow(/^durability: copies must be/);
    expect(() => checkOptions(undefined as never)).toThrow(/^createPeer must be given an object/);
  });

  it.each([
    ["onAuthenticate", "authorize"],
    ["server", "handleUpgrade"],
    ["port", "listen"],
    ["Listen", "listen"],
    ["allowOrigin", "allowOrigins"],
    ["historyMS", "historyMs"],
    ["zzz", "zzz is not an option"],
  ])("[API1] refuses the unknown option %s, and names %s", (option, meant) => {
    expect(() => checkOptions({ data: "x", [option]: () => undefined })).toThrow(
      expect.objectContaining({ code: "YARROW_CONFIG_INVALID", message: expect.stringContaining(meant) }),
    );
    expect(() => checkOptions({ data: "x", [option]: undefined })).not.toThrow();
  });

  it.each([{ copies: -1 }, { copies: 65 }, { copies: 1, whenMissing: "never" as "wait" }, { timeoutMs: 0 }])(
    "[COP8] refuses %j as durability",
    (durability) => {
      expect(() => checkOptions({ data: "x", durability })).toThrow(
        expect.objectContaining({ code: "YARROW_CONFIG_INVALID", message: expect.stringContaining("durability") }),
      );
    },
  );

  it("[COP8] takes a word or an object as durability", () => {
    expect(checkOptions({ data: "x", durability: "normal" })).toMatchObject({
      durability: "normal",
      copies: { copies: 0, whenMissing: "wait", timeoutMs: 10_000 },
    });
    expect(checkOptions({ data: "x", durability: { copies: 2, whenMissing: "degrade" } })).toMatchObject({
      durability: "full",
      copies: { copies: 2, whenMissing: "degrade", timeoutMs: 10_000 },
    });
  });

  it.each(["0.0.0.0:1", "192.168.0.1:1", "[::]:1", "example.org:1"])("[API2] refuses to listen on %s", (listen) => {
    expect(() => checkOptions({ data: "x", listen })).toThrow(
      expect.objectContaining({ code: "YARROW_LISTEN_INSECURE" }),
    );
    expect(checkOptions({ data: "x", listen, insecure: true }).listen?.port).toBe(1);
  });

  it.for([0, 1, "false"])("refuses %j as a boolean", (value) => {
    expect(() => checkOptions({ data: "x", insecure: value })).toThrow("insecure must be true or false");
  });

  it("[AUT25] listens on a public address with authentication and a TLS proxy", () => {
    const authorize = () => undefined;
    const options = { data: "x", listen: "0.0.0.0:1", authorize };
    expect(() => checkOptions(options)).toThrow(/tokens and documents/);
    expect(() => checkOptions({ ...options, authorize: undefined, behindProxy: ["loopback"] })).toThrow(
      /read and write every document/,
    );
    expect(checkOptions({ ...options, behindProxy: ["loopback"] }).listen?.port).toBe(1);
    const here = { data: "x", listen: "127.0.0.1:1", behindProxy: ["loopback"] };
    expect(() => checkOptions(here)).toThrow(/read and write every document/);
    expect(checkOptions({ ...here, insecure: true }).listen?.port).toBe(1);
  });

  it("[MEM26] takes an address in whatever way it is written as one", () => {
    expect(checkOptions({ data: "x", peers: ["ws://a:1/", " WSS://B "] }).peers).toEqual(["ws://a:1", "wss://b"]);
  });

  it("takes an address with and without the trailing slash as one", () => {
    const peers = ["ws://a:1/", "wss://b", "wss://proxy/yarrow/"];
    expect(checkOptions({ data: "x", peers }).peers).toEqual(["ws://a:1", "wss://b", "wss://proxy/yarrow"]);
  });

  it("[API5] hashes the cluster's name to 128 bits", () => {
    expect(hashClusterName("demo")).toMatch(/^[0-9a-f]{32}$/);
    expect(hashClusterName("demo")).not.toBe(hashClusterName("Demo"));
    expect(hashClusterName("😀".repeat(64))).toHaveLength(32);
  });

  it.each([
    ["127.0.0.1", true],
    ["127.9.9.9", true],
    ["::1", true],
    ["localhost", true],
    ["::ffff:127.0.0.1", true],
    ["127.evil.example", false],
    ["10.0.0.1", false],
    ["::", false],
  ])("[API2] knows whether %s is loopback", (host, loopback) => {
    expect(isLoopback(host)).toBe(loopback);
  });
});
