/** One judgement of an address, for whoever reads one. */
import { describe, expect, it } from "vitest";
import { ADDRESS_BYTES_MAX } from "../src/limits.ts";
import { normalPeerAddress, readPeerAddress } from "../src/peer-address.ts";

describe("the address of a peer", () => {
  it.each([
    ["ws://site-b:4321", "ws://site-b:4321"],
    [" WS://Site-B:4321/ \r", "ws://site-b:4321"],
    ["ws://site-b:80", "ws://site-b"],
    ["wss://site-b:443/", "wss://site-b"],
    ["ws://[::1]:9/", "ws://[::1]:9"],
    ["ws://[0:0:0:0:0:0:0:1]:9", "ws://[::1]:9"],
    ["wss://Proxy/Yarrow", "wss://proxy/Yarrow"],
    ["wss://proxy/yarrow/", "wss://proxy/yarrow"],
    ["ws://a_b:1", "ws://a_b:1"],
    ["ws://bücher:1", "ws://xn--bcher-kva:1"],
    ["ws://site-b:4321/?", "ws://site-b:4321"],
  ])("[MEM26] %j is %s", (typed, address) => {
    expect(readPeerAddress(typed)).toEqual({ address });
    expect(normalPeerAddress(address)).toBe(address);
  });

  it.each([
    ["", "empty"],
    ["Site-c:1", "for example ws://Site-c:1"],
    ["ws:/site-c:1", "for example ws://site-c:1"],
    ["site-c", "for example ws://site-b:4321"],
    ["http://site-b:4321", "write ws://site-b:4321"],
    ["https://site-b", "write wss://site-b"],
    ["ftp://site-b", "peers use ws or wss"],
    ["ws://", "not a valid address"],
    ["ws://:4321", "not a valid address"],
    ["ws://site-b:99999", "not a valid address"],
    ["ws://[zz]:1", "not a valid address"],
    ["ws://site-b:0", "port 0"],
    ["ws://site b:1", "space"],
    ["ws://a:1 ws://b:1", "each address separately"],
    ["ws://site-b?token=x", "query"],
    ["ws://site-b/#x", "fragment"],
    [`ws://${"x".repeat(ADDRESS_BYTES_MAX)}`, `${ADDRESS_BYTES_MAX} bytes`],
    [`ws://x/${"ü".repeat(ADDRESS_BYTES_MAX / 2)}`, `${ADDRESS_BYTES_MAX} bytes`],
  ])("[MEM26] %j is rejected with the reason", (typed, why) => {
    expect(readPeerAddress(typed)).toEqual({ problem: expect.stringContaining(why) });
    expect(normalPeerAddress(typed)).toBeUndefined();
  });

  it.each([
    "ws://ann:secret@site-b:1",
    "http://ann:secret@site-b",
    "ws://ann:secret@site-b:1 ws://c",
    "ann:secret@site-b:1",
    "ws://site-b?token=secret",
  ])("[MEM26] the secret in %s is not printed", (typed) => {
    expect(readPeerAddress(typed)).toEqual({ problem: expect.not.stringContaining("secret") });
  });
});
