/** The admission policy as a table: kind of connection × credential × source address × settings. */
import { describe, expect, it } from "vitest";
import { ClientGuard, sourceOf } from "../../src/auth/admission-guard.ts";
import { admit } from "../../src/auth/admission.ts";
import { OriginGuard } from "../../src/auth/origins.ts";
import { Proxies } from "../../src/auth/proxies.ts";

const OFF = { authenticates: false, checksKeys: false, insecure: false, insecureLinks: false };
const AUTH = { ...OFF, authenticates: true };
const KEYLESS = { ...AUTH, insecure: true, hasKeylessLinks: true };
const COLUMNS = [OFF, { ...OFF, insecure: true }, AUTH, KEYLESS, { ...AUTH, insecureLinks: true }];

// The results are for: no settings, insecure, auth, auth + insecure after keyless links, auth + insecureLinks.
const TABLE = `
  client  listener         loopback  none          open     open     token      token      token
  client  listener         network   none          open     open     token      token      token
  client  listener         proxy     none          refused  open     token      token      token
  client  embedded         loopback  none          open     open     token      token      token
  client  embedded         network   none          refused  open     token      token      token
  client  embedded         proxy     none          refused  open     token      token      token
  client  single-document  network   none          refused  open     token      token      token
  link    listener         loopback  none          open     open     refused    refused    insecure
  link    listener         loopback  same-machine  open     open     refused    insecure   insecure
  link    listener         loopback  same-user     open     open     local-key  local-key  insecure
  link    listener         network   none          open     open     refused    insecure   insecure
  link    listener         network   same-user     open     open     local-key  insecure   insecure
  link    listener         proxy     none          refused  open     refused    refused    insecure
  link    listener         proxy     same-user     local-key open     local-key  local-key  insecure
  link    embedded         loopback  none          open     open     refused    refused    insecure
  link    embedded         loopback  same-user     open     open     local-key  local-key  insecure
  link    embedded         network   none          refused  open     refused    insecure   insecure
  link    embedded         proxy     none          refused  open     refused    refused    insecure
  link    single-document  loopback  same-user     refused  refused  refused    refused    refused
  link    configured       loopback  same-user     open     open     local-key  insecure   insecure
  link    configured       network   certificate   open     open     open       insecure   insecure
  link    configured       network   none          open     open     insecure   insecure   insecure
  link    discovered       loopback  same-user     open     open     local-key  insecure   insecure
  link    discovered       loopback  same-machine  open     open     refused    insecure   insecure
  link    discovered       network   certificate   open     open     refused    insecure   insecure
  link    discovered       network   none          open     open     refused    insecure   insecure
`;

it.each(TABLE.trim().split(/\n */))("[AUT30] %s", (row) => {
  const [kind, endpoint, source, proof, ...results] = row.split(/ +/);
  expect(COLUMNS.map((settings) => admit({ kind, endpoint, source, proof }, settings))).toEqual(results);
});

describe("in every combination", () => {
  const values = {
    kind: ["client", "link"],
    endpoint: ["listener", "embedded", "single-document", "configured", "discovered"],
    source: ["loopback", "network", "proxy"],
    proof: ["none", "same-machine", "same-user", "certificate"],
    ...Object.fromEntries(Object.keys(OFF).map((setting) => [setting, [false, true]])),
  };
  const all = Object.entries(values).reduce(
    (cases, [key, choices]) => cases.flatMap((one) => choices.map((choice) => ({ ...one, [key]: choice }))),
    [{}],
  );
  const resultsOf = (filter) => new Set(all.filter(filter).map((one) => admit(one, one)));

  it("[AUT70] with authentication, a caller needs a credential unless an insecure setting is named", () => {
    const isDefault = (one) => one.authenticates && !one.insecure && !one.insecureLinks;
    const unproved = resultsOf((one) => isDefault(one) && one.endpoint !== "configured" && one.proof !== "same-user");
    expect(unproved).toEqual(new Set(["token", "trusted-key", "refused"]));
    expect(resultsOf((one) => one.authenticates && one.kind === "client")).toEqual(new Set(["token"]));
  });

  it("[AUT1303] with authentication, insecure by itself admits nothing more", () => {
    const authenticating = all.filter((one) => one.authenticates);
    const without = authenticating.map((one) => admit(one, { ...one, insecure: false }));
    expect(authenticating.map((one) => admit(one, one))).toEqual(without);
  });

  it("a connection for a single document never becomes a link", () => {
    expect(resultsOf((one) => one.kind === "link" && one.endpoint === "single-document")).toEqual(new Set(["refused"]));
  });

  it("no setting bypasses membership or a list of trusted keys", () => {
    expect(resultsOf((one) => one.kind === "link" && one.checksKeys)).toEqual(new Set(["trusted-key", "refused"]));
  });
});

it.each([
  ["127.0.0.1", {}, [], "loopback"],
  ["::1", {}, [], "loopback"],
  ["::ffff:127.0.0.1", {}, [], "loopback"],
  ["192.0.2.7", {}, [], "network"],
  ["::ffff:192.0.2.7", {}, [], "network"],
  ["2001:db8::7", {}, [], "network"],
  // A Unix socket, where the caller is usually a proxy.
  [undefined, {}, [], "proxy"],
  ["127.0.0.1", { "x-forwarded-for": "127.0.0.1" }, [], "proxy"],
  ["192.0.2.7", { via: "1.1 edge" }, [], "proxy"],
  ["127.0.0.1", {}, ["loopback"], "proxy"],
  ["192.0.2.7", {}, ["192.0.2.0/24"], "proxy"],
])(
  "[AUT9] a request from %s with headers %j and proxies %j counts as %s",
  (remoteAddress, headers, proxies, source) => {
    expect(sourceOf({ headers, socket: { remoteAddress } }, new Proxies(proxies))).toBe(source);
  },
);

it("[AUT9] a rejected client is told which options would admit it, and the log says so once", () => {
  const lines = [];
  const log = (line) => void lines.push(line);
  const origins = new OriginGuard({ allowOrigins: undefined, insecure: false }, log);
  const guard = new ClientGuard({
    endpoint: "embedded",
    settings: () => OFF,
    lacksLogin: () => false,
    origins,
    proxies: new Proxies([]),
    log,
  });
  const from = (remoteAddress) => guard.refusal({ headers: {}, socket: { remoteAddress } });
  expect(from("127.0.0.1")).toBeUndefined();
  expect(from("192.0.2.7")).toMatch(/authorize.*option insecure/);
  expect(from(undefined)).toMatch(/authorize.*option insecure/);
  expect(lines).toMatchObject([{ level: "warn", message: expect.stringContaining("authorize") }]);
});
