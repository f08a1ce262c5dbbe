/** Three nodes of Yarrow, of Hocuspocus and of a minimal relay, without TLS or tokens. */
import { extname, join } from "node:path";
import { fileURLToPath } from "node:url";
import {
  type Contender,
  type Server,
  clusterOf,
  linkedServerOf,
  startHocuspocus,
  startServer,
  yarrow,
} from "../../servers/contenders.ts";
import { PeerProcess, freePort } from "../../servers/processes.ts";

const NODES = ["a", "b", "c"];
const FLOOR_RELAY = fileURLToPath(new URL(`floor-relay${extname(import.meta.url)}`, import.meta.url));

export const yarrowCluster: Contender = {
  name: yarrow.name,
  start: async (folder) => {
    const peers: PeerProcess[] = [];
    for (const name of NODES) {
      const options = { cluster: "day", peers: peers.map(({ url }) => url) };
      peers.push(await PeerProcess.start({ data: join(folder, name), port: await freePort(), ...options }));
    }
    return linkedServerOf(peers);
  },
};

/** Needs `redis-server` on the PATH. Redis only passes messages on, and stores nothing. */
export const hocuspocusCluster: Contender = {
  name: "Hocuspocus with Redis",
  start: async (folder) => {
    const redis = await startServer("Redis", (port) => ({
      words: ["redis-server", "--bind", "127.0.0.1", "--port", String(port), "--save", "", "--appendonly", "no"],
    }));
    const environment = { REDIS_HOST: "127.0.0.1", REDIS_PORT: new URL(redis.url).port };
    return clusterOf(await Promise.all(NODES.map((name) => startHocuspocus(join(folder, name), environment))), redis);
  },
};

/** Not a product, but a lower bound on the cost of syncing each edit on three nodes. See `floor-relay.ts`. */
export const floorCluster: Contender = {
  name: "minimal relay",
  start: async (folder) => {
    const nodes: Server[] = [];
    for (const name of NODES) {
      const words = [join(folder, name), ...nodes.map(({ url }) => url)];
      nodes.push(
        await startServer("The relay", (port) => ({ words: [process.execPath, FLOOR_RELAY, String(port), ...words] })),
      );
    }
    return clusterOf(nodes);
  },
};
