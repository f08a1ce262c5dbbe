/** Asks the configured peers for a database transfer, one after another, until one makes an offer. */
import { isIP } from "node:net";
import type { ClusterId } from "@yarrow/protocol";
import type { Delays } from "../base/time/delays.ts";
import { messageOf } from "../base/errors/error-message.ts";
import { Problems } from "../base/monitoring/problems.ts";
import type { Authorities } from "../base/network/trusted-authorities.ts";
import { Attempt } from "../links/attempt.ts";
import type { DialFailure } from "../links/dial-failure.ts";
import { LinkGuard } from "../links/link-guard.ts";
import type { LinkGuardOptions } from "../links/link-guard.ts";
import type { LinkProxy } from "../links/link-proxy.ts";
import { endpointOf } from "../links/tcp.ts";
import type { PeerCredentials } from "../members/credentials.ts";
import { isApplication } from "../members/statement.ts";
import { Incoming } from "./incoming.ts";
import { TRANSFER_SEARCH_MS, TRANSFER_TURNS_MAX } from "./limits.ts";
import { DECLINED, requestUrl } from "./messages.ts";
import type { TransferRequest } from "./messages.ts";
import { isAuthenticatedWriter } from "./trust.ts";

export interface SearchOptions extends LinkGuardOptions {
  readonly authorities: Authorities;
  readonly linkProxy: LinkProxy | undefined;
  readonly delays: Delays;
}

export interface Offer {
  readonly url: string;
  readonly clusterId: ClusterId;
  readonly incoming: Incoming;
}

interface Search {
  readonly options: SearchOptions;
  readonly credentials: PeerCredentials;
  readonly request: TransferRequest;
  readonly guard: LinkGuard;
  readonly signal: AbortSignal;
}

/** Rejects with the answer of each address if none makes an offer. */
export async function findGiver(
  options: SearchOptions,
  credentials: PeerCredentials,
  request: TransferRequest,
): Promise<Offer> {
  // The running peer's own guard reports what there is to report.
  const problems = new Problems(() => undefined);
  const guard = new LinkGuard(options, credentials, problems);
  const search: Search = { options, credentials, request, guard, signal: AbortSignal.timeout(TRANSFER_SEARCH_MS) };
  const answers = new Set<string>();
  try {
    for (let turn = 0; turn < TRANSFER_TURNS_MAX; turn++) {
      for (const url of options.peers) {
        if (search.signal.aborted || (turn > 0 && isIP(endpointOf(new URL(url)).host) !== 0)) continue;
        try {
          return await ask(search, url, turn);
        } catch (error) {
          answers.add(`${url}: ${messageOf(error)}`);
        }
      }
    }
  } finally {
    problems.close();
  }
  throw new Error([...answers].join("; "));
}

async function ask(search: Search, url: string, turn: number): Promise<Offer> {
  const { options, credentials, request, guard, signal } = search;
  const proxy = options.linkProxy?.carries(url) ? options.linkProxy : undefined;
  const attempt = new Attempt(requestUrl(url, request), {
    turn,
    proxy,
    signal,
    authorities: options.authorities,
    headers: (socket) => guard.requestHeaders(socket),
  });
  const dialled = await attempt.open(await credentials.tls.options());
  if ("code" in dialled) throw new Error(signal.aborted ? "no answer in time" : explain(dialled, attempt));
  const { webSocket, response } = dialled;
  const incoming = new Incoming(webSocket, response.socket, options.delays.transferStallMs);
  try {
    const verdict = await guard.outgoing(url, response, proxy !== undefined);
    const offer = await incoming.next();
    if (offer.type !== "offer") throw new Error("it did not answer with an offer");
    const statements = offer.statements.map((text) => new Uint8Array(Buffer.from(text, "base64url")));
    // Only a link may use up an invitation.
    credentials.statements.take(statements.filter((statement) => !isApplication(statement)));
    if (!isAuthenticatedWriter(credentials, response.socket, verdict))
      throw new Error("it is not an authenticated writer");
    if (offer.clusterId !== (request.clusterId ?? offer.clusterId)) throw new Error("it belongs to another cluster");
    return { url, clusterId: offer.clusterId, incoming };
  } catch (error) {
    incoming.close();
    throw error;
  }
}

function explain({ reason }: DialFailure, attempt: Attempt): string {
  if (attempt.peerTls === "refused") return "it does not offer peer TLS at this address";
  return new RegExp(`${DECLINED}([^"]*)`).exec(reason)?.[1] ?? reason;
}
