/**
 * The control socket: the full HTTP API on a Unix socket in the data folder, which only the folder's owner can open. It
 * serves the `yarrow` command and `curl --unix-socket`.
 */
import { once } from "node:events";
import { chmod } from "node:fs/promises";
import { createServer as createHttpServer } from "node:http";
import type { IncomingMessage, ServerResponse } from "node:http";
import { createServer } from "node:net";
import type { Server, Socket } from "node:net";
import { YarrowError } from "@yarrow/protocol";
import { removeAsync } from "../base/files/held-files.ts";
import { PipeGuard } from "./control-pipe.ts";
import { messageOf } from "../base/errors/error-message.ts";
import { asksForWebSocket, declineUpgrade } from "../base/network/http-messages.ts";
import { CONTROL_CONNECTIONS_MAX } from "../base/limits.ts";
import type { Problems } from "../base/monitoring/problems.ts";
import type { BridgeEndpoint } from "../sessions/bridge-endpoint.ts";
import { freeSocketLocations } from "./control-path.ts";
import type { SocketLocation } from "./control-path.ts";
import { refuseUnreadable, serve } from "./http.ts";
import { HttpError } from "./error-reply.ts";
import { respond } from "./api.ts";
import type { Guard } from "./guard.ts";
import type { Api } from "./respond.ts";

export interface ControlServer {
  close(): Promise<void>;
}

export type BridgeUpgrade = BridgeEndpoint["upgrade"];

interface ControlParts {
  readonly api: Api;
  readonly bridge: BridgeUpgrade;
  readonly problems: Problems;
}

/** File permissions do the authentication: only the folder's owner can open the socket or read the pipe's secret. */
const GUARD: Guard = {
  admit: () => ({ right: "own", user: undefined }),
  refuse: () => new HttpError(403, "not allowed"),
};

/** Reports a problem and returns undefined if the socket cannot be opened. The peer keeps serving without it. */
export async function openControlSocket(folder: string, parts: ControlParts): Promise<ControlServer | undefined> {
  try {
    return await startControlServer(folder, parts);
  } catch (error) {
    parts.problems.report("commands", messageOf(error));
    return undefined;
  }
}

/** Errors: YARROW_LISTEN_FAILED if no location can hold a socket. */
async function startControlServer(folder: string, { api, bridge }: ControlParts): Promise<ControlServer> {
  const open = new Set<Socket>();
  // Clients are trusted local programs, so connections have no timeouts.
  const answer = (request: IncomingMessage, response: ServerResponse): void => {
    void serve(request, response, (asked, done) => respond(asked, GUARD, api, done));
  };
  const http = createHttpServer({ keepAliveTimeout: 0, requestTimeout: 0, headersTimeout: 0 }, answer);
  http.on("upgrade", (request, socket: Socket, head) => {
    if (!asksForWebSocket(request)) return declineUpgrade(request, socket);
    // A bridge connection has its own limits, and the peer closes it separately.
    open.delete(socket);
    bridge(request, socket, head, answer);
  });
  http.on("clientError", refuseUnreadable);
  const accept = (socket: Socket): void => {
    if (open.size >= CONTROL_CONNECTIONS_MAX) return rejectBusy(socket);
    open.add(socket);
    socket.on("close", () => open.delete(socket));
    http.emit("connection", socket);
  };
  const server = createServer();
  const location = await listen(server, folder);
  const guard = location.secret && new PipeGuard(location.secret);
  server.on("connection", (socket) => {
    if (guard === undefined) accept(socket);
    else void guard.admit(socket).then((isProven) => isProven && accept(socket));
  });
  server.on("error", () => undefined);
  await chmod(location.file, 0o600);
  return {
    close: async () => {
      await new Promise<void>((resolve) => {
        server.close(() => resolve());
        guard?.close();
        for (const socket of open) socket.destroySoon();
      });
      await removeAsync(location.file, { force: true });
      await location.release();
    },
  };
}

async function listen(server: Server, folder: string): Promise<SocketLocation> {
  const problems: string[] = [];
  try {
    for await (const location of freeSocketLocations(folder)) {
      try {
        server.listen(location.address);
        await once(server, "listening");
        return location;
      } catch (error) {
        problems.push(`${location.file}: ${String(error)}`);
        await location.release();
      }
    }
  } catch (error) {
    problems.push(String(error));
  }
  throw new YarrowError("YARROW_LISTEN_FAILED", `cannot create the control socket: ${problems.join("; ")}`);
}

function rejectBusy(socket: Socket): void {
  const error = `this peer already has ${CONTROL_CONNECTIONS_MAX} control connections`;
  const body = JSON.stringify({
    error,
    code: "YARROW_PEER_BUSY",
    hint: "Try again when other commands have finished.",
  });
  const head = ["HTTP/1.1 503 Service Unavailable", "Connection: close", "Content-Type: application/json"];
  // Discard the input, or the end of the connection would go unnoticed.
  socket
    .on("error", () => undefined)
    .resume()
    .end(`${head.join("\r\n")}\r\nContent-Length: ${Buffer.byteLength(body)}\r\n\r\n${body}`);
}
