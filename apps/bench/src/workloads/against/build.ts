/** Starts the peers of one built checkout, and watches what V8 compiles in them. */
import { join } from "node:path";
import { Compilations, type Compiled, TRACE_COMPILATIONS, mostCompiled } from "../../measuring/compilations.ts";
import { type Contender, linkedServerOf } from "../../servers/contenders.ts";
import { PeerProcess, freePort } from "../../servers/processes.ts";
import { CLUSTER } from "../size/filled-folder.ts";
import { countWork } from "../../measuring/work-counts.ts";

export class Build {
  readonly path: string;
  readonly #compilations: Compilations[] = [];

  constructor(path: string) {
    this.path = path;
  }

  /** The function that any one of its peers has compiled most often. */
  get mostCompiled(): Compiled {
    return mostCompiled(this.#compilations.map(({ most }) => most));
  }

  async startPeer(data: string, others: readonly PeerProcess[]): Promise<PeerProcess> {
    const compilations = new Compilations();
    this.#compilations.push(compilations);
    return PeerProcess.start({
      data,
      port: await freePort(),
      cluster: CLUSTER,
      peers: others.map(({ url }) => url),
      program: { path: join(this.path, "apps/peer/bin/yarrow.js") },
      v8Flags: [TRACE_COMPILATIONS],
      onLine: compilations.read,
    });
  }

  cluster(size: number): Contender {
    return {
      name: this.path,
      start: async (folder) => {
        const peers: PeerProcess[] = [];
        while (peers.length < size) peers.push(await this.startPeer(join(folder, String(peers.length)), peers));
        return { ...(await linkedServerOf(peers)), countWork: () => countWork(peers) };
      },
    };
  }
}
