/** The public operations on one document, in an order in which each leaves what the later ones need. */
import assert from "node:assert/strict";
import { on, once } from "node:events";
import { WebSocket } from "ws";
import { rootsEqual } from "../../servers/processes.ts";
import type { Scratch } from "../../scratch.ts";
import { EMPTY_UPDATE, decodeSyncFrame, encodeStep1, encodeStep2, encodeUpdate } from "../../clients/wire.ts";
import { type Kind, LANDMARK, type Sample } from "./documents.ts";
import { type Answer, type Cost, MeasuredPeer, TIMEOUT_MS } from "./measured-peer.ts";

interface Scene {
  readonly peer: MeasuredPeer;
  readonly sample: Sample;
  readonly scratch: Scratch;
}

interface Operation {
  /** The default is all kinds. */
  readonly kinds?: readonly Kind[];
  /** Prepares the operation, and then measures it. */
  readonly run: (scene: Scene) => Promise<Cost>;
}

export const NAME = "awkward";
export const TABS = 30;
const PATH = `/documents/${NAME}`;
const PATIENT = `timeoutMs=${TIMEOUT_MS}`;
const TYPES = { xml: "text/markdown", map: "application/json", text: "text/plain" } as const;

export const OPERATIONS: Readonly<Record<string, Operation>> = {
  open: measured(({ peer }) => inTabs(() => visit(peer))),
  reconnect: measured(({ peer, sample }) => inTabs(() => visit(peer, sample))),
  type: measured(({ peer, sample }) => visit(peer, sample, sample.edit())),
  "read-update": request(`GET ${PATH}?format=update`),
  "read-json": request(`GET ${PATH}`),
  "read-text": request(`GET ${PATH}?format=text`),
  "read-delta": request(`GET ${PATH}?format=delta`, ["text"]),
  "read-markdown": request(`GET ${PATH}?format=markdown`, ["xml"]),
  "read-prosemirror": request(`GET ${PATH}?format=prosemirror`, ["xml"]),
  records: measured(
    async ({ peer }) => assert(!(await peer.ask("GET /records")).body.includes('"unreadable":'), "unreadable"),
    ["map"],
  ),
  patch: measured(({ peer, sample }) =>
    sample.kind === "map"
      ? peer.ask(`PATCH ${PATH}`, JSON.stringify({ isPatched: true }))
      : peer.ask(`PATCH ${PATH}?format=replace`, JSON.stringify({ find: LANDMARK, replace: `${LANDMARK} patched` })),
  ),
  write: { run: (scene) => rewrite(scene, false) },
  "write-base": { run: (scene) => rewrite(scene, true) },
  stream: measured(
    ({ peer, sample }) => peer.ask(`POST /stream/${NAME}?append=true`, "Streamed\n", TYPES[sample.kind]),
    ["xml", "text"],
  ),
  history: request(`GET /history/${NAME}`),
  past: request(`GET /past/${NAME}?at=-1`),
  authors: request(`GET /authors/${NAME}`),
  version: measured(({ peer }) => saveVersion(peer)),
  compare: { run: (scene) => afterVersion(scene, `GET /authors/${NAME}?since=`) },
  revert: { run: (scene) => afterVersion(scene, `POST /revert/${NAME}?version=`) },
  conflict: measured(causeConflict, ["xml", "map"]),
  restore: {
    kinds: ["xml", "map"],
    run: async (scene) => {
      const id = await causeConflict(scene);
      return scene.peer.measure(() => scene.peer.ask(`POST /conflicts/${NAME}?conflict=${id}`));
    },
  },
  export: measured(async ({ peer, scratch }) => {
    const { code } = await peer.process.runFor(TIMEOUT_MS, "export", scratch.inside("export"), "--full");
    assert.equal(code, 0, `exit code ${code}`);
  }),
  "catch-up": {
    run: async ({ peer, scratch }) => {
      await peer.ask("POST /links/pause");
      await using other = await MeasuredPeer.start(scratch.inside("other"), peer);
      await other.process.status();
      return await peer.measure(async () => {
        await peer.ask("POST /links/resume");
        await rootsEqual([peer.process, other.process], TIMEOUT_MS);
      });
    },
  },
  copy: request(`POST /copy/${NAME}?to=copied&${PATIENT}`),
  import: measured(({ peer, sample }) => peer.ask(`POST /documents/imported?${PATIENT}`, sample.whole)),
  delete: {
    run: async ({ peer, sample }) => {
      await peer.ask(`POST /documents/imported?${PATIENT}`, sample.whole);
      return peer.measure(() => peer.ask("DELETE /documents/imported"));
    },
  },
  rename: request(`POST /rename/${NAME}?to=renamed&${PATIENT}`),
  erase: request(`POST /erase/${NAME}?${PATIENT}`),
  // Comes last, because the first search turns on indexing for all later writes.
  search: request(`GET /search?q=${LANDMARK}&timeoutMs=60000`),
};

function measured(work: (scene: Scene) => Promise<unknown>, kinds?: readonly Kind[]): Operation {
  return { kinds, run: (scene) => scene.peer.measure(() => work(scene)) };
}

function request(line: string, kinds?: readonly Kind[]): Operation {
  return measured(({ peer }) => peer.ask(line), kinds);
}

function inTabs(work: () => Promise<void>): Promise<unknown> {
  return Promise.all(Array.from({ length: TABS }, work));
}

/** Syncs as a provider does, with or without a copy. With an edit, it also waits for the echo. */
async function visit(peer: MeasuredPeer, copy?: Sample, edit?: Uint8Array): Promise<void> {
  const socket = new WebSocket(`${peer.process.url}/${NAME}`);
  await once(socket, "open");
  socket.send(encodeStep1(copy?.stateVector ?? Uint8Array.of(0)));
  let isSynced = false;
  let echoesDue = Number(edit !== undefined);
  for await (const [message] of on(socket, "message", { close: ["close"], signal: AbortSignal.timeout(TIMEOUT_MS) })) {
    const frame = decodeSyncFrame(message as Buffer);
    if (frame?.kind === "step1") socket.send(encodeStep2(copy?.deletions ?? EMPTY_UPDATE));
    // Padding and the echo of the deletions have no structs.
    if (frame?.kind === "update" && isSynced && frame.update[0] !== 0) echoesDue--;
    if (frame?.kind === "step2") {
      isSynced = true;
      if (edit !== undefined) socket.send(encodeUpdate(edit));
    }
    if (isSynced && echoesDue === 0) return socket.close();
  }
  throw new Error("disconnected");
}

/** Changes one word. With a base, another user has edited the document since it was read. */
async function rewrite({ peer, sample }: Scene, hasBase: boolean): Promise<Cost> {
  const { body, headers } = await peer.ask(`GET ${PATH}?format=${sample.kind === "xml" ? "markdown" : "text"}`);
  const changed = String(body).replace(LANDMARK, `${LANDMARK} rewritten`);
  const query = hasBase ? `?base=${encodeURIComponent(headers.get("yarrow-base")!)}` : "?overwrite=true";
  if (hasBase) await peer.ask(`POST ${PATH}`, sample.edit());
  return peer.measure(() => peer.ask(`PUT ${PATH}${query}`, changed, TYPES[sample.kind]));
}

function saveVersion(peer: MeasuredPeer): Promise<Answer> {
  return peer.ask(`POST /versions/${NAME}`, JSON.stringify({ label: "measured" }));
}

/** `start` is a request without the version's id. */
async function afterVersion({ peer, sample }: Scene, start: string): Promise<Cost> {
  const { id } = JSON.parse(String((await saveVersion(peer)).body)) as { id: string };
  await peer.ask(`POST ${PATH}`, sample.edit());
  return peer.measure(() => peer.ask(start + id));
}

async function causeConflict({ peer, sample }: Scene): Promise<string> {
  await peer.ask(`POST ${PATH}`, sample.edit("remove"));
  await peer.ask(`POST ${PATH}`, sample.edit());
  const { conflicts, unreadable } = JSON.parse(String((await peer.ask(`GET /conflicts/${NAME}`)).body)) as {
    conflicts: { id: string }[];
    unreadable?: string[];
  };
  assert(unreadable === undefined, "reported as unreadable");
  assert(conflicts[0] !== undefined, "not listed");
  return conflicts[0].id;
}
