/**
 * Dials another peer: chooses between peer TLS and the scheme of its address, and opens a WebSocket or reports why that
 * failed. A peer that checks keys links in plaintext only with a server that has answered that it lacks peer TLS, as a
 * plain HTTP server does with 400. A timeout or a reset is no such answer, because any poor line causes them. Some
 * servers drop whatever is not HTTP, so the answer can also be a trusted key's proof (`no-tls-proof.ts`).
 */
import type { PeerTls } from "../members/peer-tls.ts";
import { Attempt } from "./attempt.ts";
import type { AttemptOptions, Dialled } from "./attempt.ts";
import { describeFailure, TLS_DEMANDED } from "./dial-failure.ts";
import type { DialFailure } from "./dial-failure.ts";

export interface DialOptions extends AttemptOptions {
  /** This peer's certificate for peer TLS. */
  readonly tls?: PeerTls | undefined;
  /**
   * Whether this peer checks keys, and so tries peer TLS first. Otherwise it uses peer TLS only if the other peer
   * requires it.
   */
  readonly trusts?: boolean;
  /** If given, an unanswered handshake is followed by a request for a proof, which counts if its key passes this. */
  readonly acceptsProofOf?: ((key: Uint8Array) => boolean) | undefined;
}

/** What a proxy, or the application next to the peer, answers for a path that is not routed to the peer. */
const WRONG_PATH = /^(HTTP_([23]..|40[04]|502)|ECONNRESET)$/;

/** Never rejects. */
export async function dial(url: string, options: DialOptions): Promise<Dialled | DialFailure> {
  const { tls, trusts = false, acceptsProofOf } = options;
  try {
    if (tls === undefined) return await dialAsWritten(url, options);
    const plain = trusts ? undefined : await dialAsWritten(url, options);
    if (plain !== undefined && !("code" in plain && plain.code === TLS_DEMANDED)) return plain;
    const attempt = new Attempt(url, options);
    const secure = await attempt.open(await tls.options());
    // A proxy that routes by server name may just drop the connection, and `wss` is encrypted either way.
    const lacksPeerTls = attempt.peerTls === "refused" || (attempt.peerTls === "unanswered" && url.startsWith("wss:"));
    if (lacksPeerTls) return plain ?? (await dialAsWritten(url, options));
    if (attempt.peerTls !== "unanswered" || acceptsProofOf === undefined) return secure;
    const asked = await dialAsWritten(url, options);
    if ("code" in asked) return secure;
    if (asked.noTlsKey !== undefined && acceptsProofOf(asked.noTlsKey)) return asked;
    asked.webSocket.terminate();
    return secure;
  } catch (error) {
    return describeFailure(error as Error);
  }
}

async function dialAsWritten(url: string, options: DialOptions): Promise<Dialled | DialFailure> {
  const result = await new Attempt(url, options).open();
  // Addresses are stored without a trailing slash, but a proxy that serves `/sync/` does not match `/sync`.
  const lacksSlash = "code" in result && WRONG_PATH.test(result.code) && !new URL(url).pathname.endsWith("/");
  return lacksSlash ? new Attempt(`${url}/`, options).open() : result;
}
