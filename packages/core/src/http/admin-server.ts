/**
 * The admin server: the HTTP API on a loopback address, for operators and local programs. Privileged requests need the
 * admin token from the data folder. It also serves the console.
 */
import { createServer } from "node:http";
import type { IncomingMessage } from "node:http";
import { bind } from "../base/network/bind.ts";
import { formatHostPort, isLoopback, parseHostPort } from "../base/network/host-port.ts";
import type { HostPort } from "../base/network/host-port.ts";
import { AdminConnections, answerBusy } from "./admin-connections.ts";
import { ADMIN_TOKEN_FILE } from "./admin-token.ts";
import { bearerOf, ConsoleAccess, isEqual } from "./console-access.ts";
import { CONSOLE_PATH, isConsolePath, serveConsole } from "./console-page.ts";
import { refuseUnreadable, serve } from "./http.ts";
import { targetOf } from "../base/network/http-messages.ts";
import { HttpError, errorReply } from "./error-reply.ts";
import { closeIfIdle } from "./idle-connections.ts";
import { unlessProgressing } from "./request-timeout.ts";
import { respond } from "./api.ts";
import type { Api } from "./respond.ts";
import type { Demand, Guard, HttpRequest } from "./guard.ts";
import type { Right } from "./rights.ts";
import type { Caller } from "./route.ts";

export interface AdminKeys {
  readonly token: string;
  /** Whether documents can be read without the token. This is so when the public port has no authentication either. */
  readonly isOpen: () => boolean;
}

export interface AdminServer {
  /** `http://host:port`. */
  readonly url: string;
  /** Returns the console's URL. It has a new one-time code if reading needs a token, or to write as `author`. */
  consoleUrl(author?: string): string;
  close(): Promise<void>;
}

/** Errors: YARROW_LISTEN_FAILED. */
export async function startAdminServer(
  address: HostPort,
  { token, isOpen }: AdminKeys,
  sources: Api,
): Promise<AdminServer> {
  const access = new ConsoleAccess(token);
  const guard = new AdminGuard(token, access, () => (isOpen() ? "read" : "observe"));
  const connections = new AdminConnections();
  const server = createServer((request, response) => {
    // Documents share an origin with the console, so a browser must never treat one as a script or a page.
    response.setHeader("x-content-type-options", "nosniff");
    if (!connections.serves(request)) return answerBusy(response);
    void serve(request, response, async (asked, done) => {
      try {
        assertLocal(request);
        if (isConsolePath(asked.path)) return await serveConsole(asked, access);
      } catch (error) {
        return errorReply(error);
      }
      return respond(asked, guard, sources, done);
    });
  });
  server.on("connection", (socket) => connections.add(socket));
  server.on("timeout", closeIfIdle);
  server.on("clientError", unlessProgressing(server, refuseUnreadable));
  const binding = await bind(server, address, " (admin)");
  const close = async (): Promise<void> => {
    const stopped = binding.stop();
    server.closeAllConnections();
    await stopped;
  };
  const url = `http://${formatHostPort(binding.address)}`;
  const consoleUrl = (author?: string): string =>
    `${url}${CONSOLE_PATH}${isOpen() && author === undefined ? "" : `#code=${access.createCode(author)}`}`;
  return { url, consoleUrl, close };
}

class AdminGuard implements Guard {
  readonly #token: string;
  readonly #console: ConsoleAccess;
  readonly #anonymous: () => Right;

  /** `anonymous` is the right of a caller without the token. */
  constructor(token: string, access: ConsoleAccess, anonymous: () => Right) {
    this.#console = access;
    this.#token = token;
    this.#anonymous = anonymous;
  }

  admit(request: HttpRequest, { route }: Demand): Caller {
    const given = bearerOf(request);
    // A different token is not an error, because proxies and monitors send credentials of their own.
    if (isEqual(given, this.#token)) return { right: "operate", user: undefined };
    return this.#console.callerOf(given, route) ?? { right: this.#anonymous(), user: undefined };
  }

  refuse(): HttpError {
    return new HttpError(401, "this request needs the peer's admin token", ASK_FOR_TOKEN, HINT);
  }
}

const ASK_FOR_TOKEN = { "www-authenticate": "Bearer" };
const HINT = `Send "Authorization: Bearer TOKEN", or pass --admin-token TOKEN to the command. The token is in ${ADMIN_TOKEN_FILE} in the data folder.`;

/**
 * Blocks DNS rebinding and cross-site requests. A web page can point any host name at this address, but cannot choose
 * the Host header that the browser sends. Cross-site requests carry the page's Origin, except for plain GETs, whose
 * response the page cannot read.
 */
function assertLocal(request: IncomingMessage): void {
  const { origin } = request.headers;
  const { host } = targetOf(request);
  if (!isLocalHost(host) || !isLocalHost(request.headers.host ?? host))
    throw new HttpError(403, "the Host header must be a loopback address");
  if (origin !== undefined && origin !== `http://${host ?? ""}`)
    throw new HttpError(403, "cross-origin requests are not allowed on the admin address");
}

function isLocalHost(host: string | undefined): boolean {
  if (host === undefined) return false;
  try {
    return isLoopback(parseHostPort(/:[0-9]+$/.test(host) ? host : `${host}:80`, "Host").host);
  } catch {
    return false;
  }
}
