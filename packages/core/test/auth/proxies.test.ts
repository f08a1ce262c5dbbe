/** Where somebody comes from who comes through proxies. */
import { expect, it } from "vitest";
import { Proxies } from "../../src/auth/proxies.ts";

const client = (known, remoteAddress, forwarded) =>
  new Proxies(known).clientOf({ headers: { "x-forwarded-for": forwarded }, socket: { remoteAddress } });

it.each([
  [[], "127.0.0.1", "203.0.113.9", "127.0.0.1", "nobody is believed where no proxy is named"],
  [["loopback"], "127.0.0.1", "203.0.113.9", "203.0.113.9", "the proxy is believed"],
  [["loopback"], "::ffff:127.0.0.1", "203.0.113.9", "203.0.113.9", "also where IPv4 is written as IPv6"],
  [["loopback"], "198.51.100.4", "203.0.113.9", "198.51.100.4", "somebody else is not"],
  [
    ["loopback"],
    "127.0.0.1",
    "10.9.9.9, 203.0.113.9",
    "203.0.113.9",
    "what the client wrote there himself does not count",
  ],
  [["loopback", "10.0.0.0/8"], "127.0.0.1", "203.0.113.9, 10.1.2.3", "203.0.113.9", "several proxies, all named"],
  [["loopback"], "127.0.0.1", undefined, "127.0.0.1", "a proxy that tells nothing"],
  [["loopback"], "127.0.0.1", "unknown", "127.0.0.1", "or hides it"],
  [["loopback"], "127.0.0.1", "203.0.113.9:51234", "203.0.113.9", "with a port"],
  [["loopback"], "127.0.0.1", "[2001:db8::9]:51234", "2001:db8::9", "with a port, IPv6"],
  [["loopback"], "127.0.0.1", "<b>&", "127.0.0.1", "no address at all"],
])("[AUT24] %j, %s, %s: %s (%s)", (known, remoteAddress, forwarded, expected) => {
  expect(client(known, remoteAddress, forwarded)).toBe(expected);
});

it("[AUT24] an invalid address is rejected by name", () => {
  expect(() => new Proxies(["proxy.example"])).toThrow(
    /behind-proxy .*must name addresses of proxies: .*proxy\.example/,
  );
});
