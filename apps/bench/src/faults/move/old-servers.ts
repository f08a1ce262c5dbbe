/** The servers to migrate from, started as their packages provide them. */
import { competitor } from "../../servers/contenders.ts";
import type { Dialect } from "./tab.ts";

export interface OldServer {
  readonly name: string;
  readonly dialect: Dialect;
  /** A script that listens on `PORT` of loopback. */
  readonly script: string;
  /**
   * The environment variable for its storage path. A server without one is in-memory, so only the bridge can copy it.
   */
  readonly storeIn?: string;
}

export const OLD_SERVERS: readonly OldServer[] = [
  {
    name: "@y/websocket-server 0.1.1",
    dialect: "y-websocket",
    script: competitor("node_modules/@y/websocket-server/src/server.js"),
    storeIn: "YPERSISTENCE",
  },
  {
    name: "y-websocket 2.1.0",
    dialect: "y-websocket",
    script: competitor("node_modules/y-websocket-2/bin/server.cjs"),
    storeIn: "YPERSISTENCE",
  },
  { name: "Hocuspocus 4.8.0", dialect: "hocuspocus", script: competitor("hocuspocus.mjs"), storeIn: "DATABASE" },
];
