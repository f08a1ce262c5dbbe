/** Which pages may use a peer, by what browsers and proxies send. */
import { describe, expect, it } from "vitest";
import { normalOrigin, OriginGuard } from "../../src/auth/origins.ts";
import type { OriginPolicy } from "../../src/auth/origins.ts";
import type { LogLine } from "../../src/base/monitoring/log.ts";

const NEW: OriginPolicy = { allowOrigins: undefined, insecure: false };
const HERE = "127.0.0.1:4321";

function door(changes: Partial<OriginPolicy> = {}) {
  const lines: LogLine[] = [];
  const made = new OriginGuard({ ...NEW, ...changes }, (line) => lines.push(line));
  const isLetIn = (origin: string | undefined, headers: Record<string, string> = {}): boolean =>
    made.refusal({ host: HERE, ...(origin === undefined ? {} : { origin }), ...headers }) === undefined;
  return { made, lines, isLetIn };
}

describe("a peer on loopback with a new folder", () => {
  it.each([
    [undefined, "a program"],
    ["http://localhost:3000", "a page of this machine"],
    ["https://127.0.0.1", "a page of this machine"],
    ["http://[::1]:8080", "a page of this machine"],
    ["http://notes.localhost:3000", "a page of this machine"],
    ["file://", "a page from the disk"],
    ["app://obsidian.md", "an installed app"],
    ["capacitor://localhost", "an installed app"],
    ["chrome-extension://abcdefgh", "an extension"],
  ])("[LNK23] admits %s: %s", (origin) => {
    expect(door().isLetIn(origin)).toBe(true);
  });

  it.each([
    ["http://other-site.example", HERE],
    ["https://other-site.example", HERE],
    ["null", HERE],
    ["http://localhost.other-site.example", HERE],
    ["http://127.0.0.1.other-site.example", HERE],
    // A name that its owner points to loopback: Host and Origin agree, and it is a stranger's page nevertheless.
    ["http://rebound.example:4321", "rebound.example:4321"],
    ["http://rebound.example", "rebound.example"],
  ])("[LNK23] refuses %s at %s, and names the setting", (origin, host) => {
    const { made, isLetIn } = door();
    expect(isLetIn(origin, { host })).toBe(false);
    expect(made.refusal({ origin, host })).toContain(`--allow-origin ${origin}`);
  });
});

describe("a peer behind a proxy", () => {
  it.each([
    [{ "x-forwarded-for": "203.0.113.7" }],
    [{ forwarded: "for=203.0.113.7;proto=https" }],
    [{ "x-real-ip": "203.0.113.7" }],
    [{ via: "1.1 proxy" }],
    [{ host: "notes.example" }],
    [{ host: "notes.example:4321" }],
  ])("[LNK23] serves the pages of its site only with insecure: %j", (headers) => {
    expect(door().isLetIn("https://notes.example", headers)).toBe(false);
    expect(door({ insecure: true }).isLetIn("https://notes.example", headers)).toBe(true);
  });

  it("[LNK23] names the setting where the proxy says nothing of itself", () => {
    const { made, lines } = door();
    expect(made.refusal({ host: "127.0.0.1:4321", origin: "https://notes.example" })).toContain(
      "--allow-origin https://notes.example",
    );
    expect(lines).toMatchObject([{ level: "warn", fields: { origin: "https://notes.example" } }]);
  });
});

describe("the configured origins", () => {
  it("[LNK23] a list admits its origins in any spelling, and otherwise only local ones", () => {
    const { isLetIn } = door({ allowOrigins: ["https://notes.example"], insecure: true });
    expect(isLetIn("https://notes.example")).toBe(true);
    expect(isLetIn("http://localhost:1")).toBe(true);
    expect(isLetIn(undefined)).toBe(true);
    expect(isLetIn("https://other.example", { "x-forwarded-for": "203.0.113.7" })).toBe(false);
    expect(isLetIn("http://notes.example")).toBe(false);
  });

  it("[LNK23] insecure, or a wildcard, admits any origin", () => {
    for (const changes of [{ insecure: true }, { allowOrigins: ["*"] }])
      expect(door(changes).isLetIn("http://other-site.example")).toBe(true);
  });

  it.each([
    ["https://Notes.example/", "https://notes.example"],
    ["https://notes.example:443", "https://notes.example"],
    [" http://notes.example:8080", "http://notes.example:8080"],
    ["*", "*"],
    ["null", "null"],
    ["notes.example", undefined],
    ["https://notes.example/path", undefined],
    ["https://ann:x@notes.example", undefined],
    ["", undefined],
  ])("[LNK23] %j is the origin %s", (typed, origin) => {
    expect(normalOrigin(typed)).toBe(origin);
  });
});

describe("a peer with an authorize function", () => {
  const proxied = { "x-forwarded-for": "192.0.2.1", host: "notes.example" };

  it.each([
    ["https://notes.example", proxied, "its own page"],
    ["https://notes.example:8443", proxied, "its own page at another port"],
    [
      "https://notes.example",
      { "x-forwarded-host": "notes.example" },
      "its own page behind a proxy that hides the host",
    ],
    ["http://localhost:5173", proxied, "a page of this machine"],
    ["app://obsidian.md", proxied, "an installed app"],
  ])("[AUT10] admits %s, %j: %s", (origin, headers) => {
    expect(door({ authorizes: true }).isLetIn(origin, headers)).toBe(true);
  });

  it.each([{}, { insecure: true }])("[AUT10] refuses pages of other sites, with %j too", (policy) => {
    const { isLetIn } = door({ authorizes: true, ...policy });
    for (const origin of ["https://evil.example", "https://sub.notes.example", "null"]) {
      expect(isLetIn(origin, proxied)).toBe(false);
    }
    expect(
      door({ authorizes: true, ...policy, allowOrigins: ["https://evil.example"] }).isLetIn(
        "https://evil.example",
        proxied,
      ),
    ).toBe(true);
  });
});
