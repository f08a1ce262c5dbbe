/** Parses, formats and classifies `host:port` listen addresses. */
import { isIPv4, isIPv6 } from "node:net";
import { YarrowError } from "@yarrow/protocol";

export interface HostPort {
  /** An IPv6 address has no brackets here. */
  readonly host: string;
  readonly port: number;
}

/** Parses `host:port` or `[v6]:port`. Throws YARROW_CONFIG_INVALID with the name of the option. */
export function parseHostPort(text: string, option: string): HostPort {
  const match = /^(?:\[([^\]]+)\]|([^:\s]+)):([0-9]{1,5})$/.exec(text);
  const host = match?.[1] ?? match?.[2];
  const port = Number(match?.[3]);
  if (host === undefined || port > 65_535) {
    throw new YarrowError(
      "YARROW_CONFIG_INVALID",
      `${option} must be host:port, for example 127.0.0.1:4321, not "${text}"`,
    );
  }
  return { host, port };
}

/** Whether only this machine can reach the address. Any name other than localhost could point anywhere. */
export function isLoopback(host: string): boolean {
  if (host === "localhost" || host === "::1") return true;
  if (isIPv4(host)) return host.startsWith("127.");
  return isIPv6(host) && /^::ffff:127\./i.test(host);
}

/** Whether the address means "every interface". Such an address cannot be dialled. */
export function isWildcard(host: string): boolean {
  return host === "0.0.0.0" || host === "::";
}

/** Formats `host:port` for use in a URL. */
export function formatHostPort({ host, port }: HostPort): string {
  return `${isIPv6(host) ? `[${host}]` : host}:${port}`;
}
