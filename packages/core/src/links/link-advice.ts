/**
 * Troubleshooting hints for links that fail to open, keyed by the code from `dial-failure.ts` or from a peer's refusal.
 */

const CERTIFICATE =
  "Pass the certificate of the authority that signed it to this peer with --tls-ca FILE (option tls.ca).";
const NETWORK = "Check that the remote machine is running, and check the routes, VPN and firewall between the peers.";
const UPGRADE = "Upgrade the older of the two peers.";

const ADVICE: Readonly<Record<string, string>> = {
  ECONNREFUSED:
    "Start the remote peer, or correct the port. A peer that listens on 127.0.0.1 is reachable only from its own machine.",
  ENOTFOUND: "Correct the host name, or check this machine's DNS settings.",
  EAI_AGAIN: "Check this machine's DNS settings.",
  EHOSTUNREACH: NETWORK,
  ENETUNREACH: NETWORK,
  ETIMEDOUT: NETWORK,
  ECONNRESET: "Check what is listening at that address. If it uses TLS, write wss:// instead of ws://.",
  EPROTO: "If the remote peer does not use TLS, write ws:// instead of wss://.",
  CERT_HAS_EXPIRED: "Renew the remote certificate, and check this machine's clock.",
  CERT_NOT_YET_VALID: "Check this machine's clock.",
  ERR_TLS_CERT_ALTNAME_INVALID: "Use the host name that the certificate was issued for.",
  DEPTH_ZERO_SELF_SIGNED_CERT: CERTIFICATE,
  SELF_SIGNED_CERT_IN_CHAIN: CERTIFICATE,
  UNABLE_TO_GET_ISSUER_CERT: CERTIFICATE,
  UNABLE_TO_GET_ISSUER_CERT_LOCALLY: CERTIFICATE,
  UNABLE_TO_VERIFY_LEAF_SIGNATURE: CERTIFICATE,
  EMFILE: "Raise the open file limit of this process (ulimit -n, LimitNOFILE).",
  TLS_DEMANDED:
    "Connect directly to that peer's own port. Peer TLS does not pass through a reverse proxy or an embedding program's server.",
  NOT_YARROW: "Correct the host and port. If the remote peer uses TLS, write wss:// instead of ws://.",
  YARROW_CLUSTER_MISMATCH: "Correct the address or --cluster. A peer stays in the cluster that it first joined.",
  YARROW_CLUSTER_UNDECIDED:
    "Start one of the two peers with --cluster, or with the address of a peer that is already in a cluster.",
  YARROW_PROTOCOL_UNSUPPORTED: UPGRADE,
  YARROW_FINGERPRINT_UNSUPPORTED: UPGRADE,
  YARROW_CREDENTIAL_REFUSED:
    "Invite the rejected peer (`yarrow invite`, then `yarrow serve --join`). If the other peer uses --trust, add the rejected peer's `yarrow key` output to its list.",
  YARROW_LINK_PAUSED: "Run `yarrow link resume` on the remote peer.",
  YARROW_LINK_LIMIT: "That peer has reached its link limit. Use another peer's address.",
  YARROW_LINK_SILENT:
    "Check the remote peer's load, and check for a proxy that forwards the upgrade but no data after it.",
  YARROW_LINK_SELF: "This is harmless if all peers share one list of addresses. Otherwise, use another peer's address.",
};

const HTTP_ADVICE: readonly (readonly [RegExp, string])[] = [
  [/^PROXY_HTTP_40[17]$/, "Give the proxy's user name and password in --link-proxy: http://USER:PASSWORD@HOST:PORT."],
  [/^PROXY_HTTP_40[35]$/, "Allow CONNECT to that host and port in the proxy. Many proxies allow only port 443."],
  [/^PROXY_HTTP_5/, "The proxy cannot reach the remote peer. Check that peer's address, and that it is running."],
  [/^PROXY_.*(CERT|SIGNATURE)/, CERTIFICATE],
  [/^PROXY_/, "Check the address in --link-proxy (option linkProxy), and that the proxy can reach the remote peer."],
  [/^HTTP_3/, "Use the address from the redirect, with ws:// or wss://."],
  [
    /^HTTP_403$/,
    "Give both peers the same --key, or authenticate this one with `yarrow invite` or --trust. On a trusted network, the remote peer can take --insecure-links instead. Its log gives the reason. If a proxy sent the response, let peer links through it.",
  ],
  [/^HTTP_40[17]$/, "A proxy in front of the peer requires authentication. Let peer links through it."],
  [
    /^HTTP_421$/,
    "The remote peer does not run this space. Check its list of spaces. If the space has moved away from it, run `yarrow link forget`.",
  ],
  [/^HTTP_50[0-9]$/, "The peer is starting, stopping or full, or the proxy in front of it cannot reach it."],
  [/^HTTP_/, "Correct the host, port and path. A proxy must forward WebSocket upgrades to the peer."],
];

/** The failures of a direct connection that a firewall can cause. */
const BLOCKED = /^(ECONNREFUSED|ECONNRESET|ENOTFOUND|EAI_AGAIN|EHOSTUNREACH|ENETUNREACH|ETIMEDOUT|EACCES|EPERM)$/;
const PROXY_VARIABLES = ["HTTPS_PROXY", "https_proxy", "HTTP_PROXY", "http_proxy"];
/** Names that one message lists. */
const LISTED_MAX = 5;

/** Returns undefined if there is no hint for the code. */
export function adviceFor(code: string): string | undefined {
  const advice = Object.hasOwn(ADVICE, code) ? ADVICE[code] : HTTP_ADVICE.find(([pattern]) => pattern.test(code))?.[1];
  const variable = BLOCKED.test(code) ? PROXY_VARIABLES.find((name) => process.env[name]) : undefined;
  if (variable === undefined) return advice;
  return `${advice ?? NETWORK} ${variable} does not apply to links; they use a proxy only with --link-proxy (option linkProxy).`;
}

/** Keeps a message readable when it concerns hundreds of peers. */
export function listSome(names: readonly string[]): string {
  const more = names.length > LISTED_MAX ? ` and ${names.length - LISTED_MAX} more` : "";
  return names.slice(0, LISTED_MAX).join(", ") + more;
}
