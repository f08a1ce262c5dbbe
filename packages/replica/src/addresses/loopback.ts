/** A loopback address means nothing on another machine, where it leads to an unrelated program or to no program. */
import { normalPeerAddress } from "@yarrow/protocol";

/** Matches the normal form, in which IPv4 addresses are dotted and IPv6 addresses are compressed. */
const LOOPBACK = /^wss?:\/\/(([^/:]+\.)?localhost\.?|127(\.\d+){3}|\[::1\]|\[::ffff:7f[\da-f]{2}:[\da-f]+\])([:/]|$)/;

export function withoutLoopback(urls: readonly string[]): string[] {
  return urls.filter((url) => !LOOPBACK.test(normalPeerAddress(url) ?? ""));
}
