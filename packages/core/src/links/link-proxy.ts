/** The HTTP proxy for outgoing links. A link goes through a tunnel (`CONNECT`, RFC 9110), and its TLS runs inside. */
import { BlockList, isIP } from "node:net";
import type { Socket } from "node:net";
import { unescape } from "node:querystring";
import { YarrowError } from "@yarrow/protocol";
import { formatHostPort } from "../base/network/host-port.ts";
import type { HostPort } from "../base/network/host-port.ts";
import { DialError } from "./dial-failure.ts";
import type { DialFailure } from "./dial-failure.ts";
import { readFinalStatus } from "./proxy-answer.ts";
import { endpointOf } from "./tcp.ts";

export class LinkProxy {
  readonly address: HostPort;
  /** Whether the connection to the proxy itself uses TLS. */
  readonly hasTls: boolean;
  readonly #origin: string;
  readonly #headers: Readonly<Record<string, string>>;
  readonly #exceptions: readonly string[];

  /** Errors: YARROW_CONFIG_INVALID, which never quotes the URL, because it may contain a password. */
  constructor(given: unknown, noProxy: string = process.env["no_proxy"] || process.env["NO_PROXY"] || "") {
    const url = typeof given === "string" && URL.canParse(given) ? new URL(given) : undefined;
    if (url === undefined || !/^https?:$/.test(url.protocol) || url.pathname + url.search + url.hash !== "/") {
      const message = "--link-proxy (option linkProxy) must be an http:// or https:// URL without a path";
      throw new YarrowError("YARROW_CONFIG_INVALID", message, {
        hint: "Write http://HOST:PORT or http://USER:PASSWORD@HOST:PORT, and percent-encode special characters in the password.",
      });
    }
    this.address = endpointOf(url);
    this.hasTls = url.protocol === "https:";
    this.#origin = url.origin;
    const credentials = unescape(`${url.username}:${url.password}`);
    this.#headers =
      credentials === ":" ? {} : { "Proxy-Authorization": `Basic ${Buffer.from(credentials).toString("base64")}` };
    this.#exceptions = noProxy.toLowerCase().match(/[^\s,]+/g) ?? [];
  }

  /** False if `NO_PROXY` lists the URL's host. */
  carries(url: string): boolean {
    const target = endpointOf(new URL(url));
    return !this.#exceptions.some((entry) => matches(entry, target));
  }

  /** Turns a connection to the proxy into one to `target`. The proxy resolves the host name. */
  async tunnel(socket: Socket, target: HostPort, signal: AbortSignal): Promise<void> {
    const path = formatHostPort(target);
    const headers = { Host: path, Connection: "keep-alive", ...this.#headers };
    const lines = Object.entries(headers).map(([name, value]) => `${name}: ${value}\r\n`);
    socket.write(`CONNECT ${path} HTTP/1.1\r\n${lines.join("")}\r\n`);
    const statusCode = await readFinalStatus(socket, signal);
    if (statusCode >= 200 && statusCode < 300) return;
    // The proxy's own text is left out, because it could repeat the credentials.
    throw new DialError({
      code: `HTTP_${statusCode}`,
      reason: `it refused a tunnel to ${path} with HTTP ${statusCode}`,
    });
  }

  /** Attributes a failure to the proxy, so that the operator does not look for it at the other peer. */
  blame({ code, reason }: DialFailure): DialFailure {
    const why = code === "NOT_YARROW" ? "it is not an HTTP proxy" : reason;
    return { code: `PROXY_${code}`, reason: `cannot connect through the proxy ${this.#origin}: ${why}` };
  }
}

/** An entry is `*`, a range of IP addresses, or an address or domain with an optional port. */
function matches(entry: string, { host, port }: HostPort): boolean {
  if (entry === "*") return true;
  const [, name = entry, onlyPort] = /^\[(.*)\](?::(\d+))?$/.exec(entry) ?? /^([^:]*):(\d+)$/.exec(entry) ?? [];
  if (onlyPort !== undefined && Number(onlyPort) !== port) return false;
  if (isIP(host) === 0) return `.${host}`.endsWith(`.${name.replace(/^\*?\./, "")}`);
  const [family, width] = isIP(host) === 4 ? (["ipv4", 32] as const) : (["ipv6", 128] as const);
  const [, network = name, bits = width] = /^(.*)\/(\d+)$/.exec(name) ?? [];
  if (isIP(network) !== isIP(host) || Number(bits) > width) return false;
  const range = new BlockList();
  range.addSubnet(network, Number(bits), family);
  return range.check(host, family);
}
