/** What the `store` hook costs, beside a consumer that merges, reads and saves each page by hand. */
import assert from "node:assert/strict";
import { createPeer, settled } from "@yarrow/core";
import type { Load, Peer, Store } from "@yarrow/core";
import * as Y from "yjs";
import type { Progress } from "../../output/progress.ts";
import type { Result } from "../../output/results.ts";
import { makeScratch } from "../../scratch.ts";
import { median } from "../../measuring/statistics.ts";
import { atMost } from "./backend.ts";

export interface StoreHookOptions {
  readonly pages: number;
  readonly paragraphs: number;
  /** How often the variants take turns. */
  readonly runs: number;
  readonly progress: Progress;
}

/** The edits cost the same in each, so `nothing` is subtracted from the others. */
type Variant = "nothing" | "consumer" | "store";

interface Row {
  readonly revision: number;
  readonly ydoc: Uint8Array;
  readonly json?: string;
}

const RATIO_MAX = 1.2;
const BODY = { format: "prosemirror", root: "default" } as const;

export async function runStoreHook({ pages, paragraphs, runs, progress }: StoreHookOptions): Promise<Result> {
  await using scratch = await makeScratch("store-hook");
  const names = Array.from({ length: pages }, (_, index) => `pages/${index}`);
  await using nothing = await Service.start("nothing", scratch.inside("nothing"), names, paragraphs);
  await using consumer = await Service.start("consumer", scratch.inside("consumer"), names, paragraphs);
  await using store = await Service.start("store", scratch.inside("store"), names, paragraphs);
  const times: Record<Variant, number[]> = { nothing: [], consumer: [], store: [] };
  for (let run = 0; run <= runs; run++) {
    progress.say(run === 0 ? "warming up" : `run ${run} of ${runs}`);
    for (const service of [nothing, consumer, store]) times[service.variant].push(await service.editAll(`word${run}`));
  }
  const costOf = (variant: Variant): number =>
    (median(times[variant].slice(1)) - median(times.nothing.slice(1))) / pages;
  const rows = (["consumer", "store"] as const).map((variant) => [variant, costOf(variant)]);
  return {
    workload: "store-hook",
    summary: `${pages} pages of ${paragraphs} paragraphs, saved as Yjs bytes and JSON into a table in memory`,
    notes: [],
    options: { pages, paragraphs, runs },
    tables: [{ title: "Processor time in ms", head: ["saved by", "for each page"], rows }],
    checks: [atMost("the store hook", costOf("store") / costOf("consumer"), RATIO_MAX, "times the consumer")],
  };
}

class Service implements AsyncDisposable {
  readonly variant: Variant;
  readonly #peer: Peer;
  readonly #rows: Map<string, Row>;

  private constructor(variant: Variant, peer: Peer, rows: Map<string, Row>) {
    this.variant = variant;
    this.#peer = peer;
    this.#rows = rows;
  }

  static async start(variant: Variant, data: string, names: readonly string[], paragraphs: number): Promise<Service> {
    const rows = new Map<string, Row>(names.map((name) => [name, { revision: 0, ydoc: makePage(paragraphs) }]));
    const load: Load = ({ name }) => ({
      format: "update",
      content: rows.get(name)!.ydoc,
      revision: rows.get(name)!.revision,
    });
    const store: Store = async (request) => {
      assert(request.type === "document.store");
      return save(rows, request.name, request.revision, request.update, await request.read(BODY));
    };
    const peer = await createPeer({ data, durability: "normal", load, store: variant === "store" ? store : undefined });
    if (variant === "consumer") await peer.consume("store", ({ name }) => saveByHand(peer, rows, name));
    return new Service(variant, peer, rows);
  }

  /** Resolves to the processor time of this process in ms, until every row has the word. */
  async editAll(word: string): Promise<number> {
    const before = process.cpuUsage();
    for (const name of this.#rows.keys()) {
      await this.#peer.record(name);
      const doc = new Y.Doc();
      addParagraph(doc, word);
      await this.#peer.importUpdate(name, Y.encodeStateAsUpdate(doc), { principal: "ann" });
    }
    await settled(this.#peer, { timeoutMs: 600_000 });
    const { user, system } = process.cpuUsage(before);
    if (this.variant !== "nothing") for (const { json } of this.#rows.values()) assert(json?.includes(word));
    return (user + system) / 1_000;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#peer.close();
  }
}

async function saveByHand(peer: Peer, rows: Map<string, Row>, name: string): Promise<void> {
  assert((await peer.show(name))?.state === "alive");
  const { ydoc, revision } = rows.get(name)!;
  await peer.importUpdate(name, ydoc);
  const document = await peer.show(name);
  assert(document?.state === "alive");
  assert(save(rows, name, revision, document.update, (await peer.read(name, BODY)).content));
}

function save(rows: Map<string, Row>, name: string, read: unknown, ydoc: Uint8Array, content: object): Row | undefined {
  const { revision } = rows.get(name)!;
  if (revision !== read) return undefined;
  return rows.set(name, { revision: revision + 1, ydoc, json: JSON.stringify(content) }).get(name);
}

function makePage(paragraphs: number): Uint8Array {
  const doc = new Y.Doc();
  for (let index = 0; index < paragraphs; index++) addParagraph(doc, `Paragraph ${index} has a few words. `.repeat(6));
  return Y.encodeStateAsUpdate(doc);
}

function addParagraph(doc: Y.Doc, text: string): void {
  const paragraph = new Y.XmlElement("paragraph");
  doc.getXmlFragment("default").push([paragraph]);
  paragraph.push([new Y.XmlText(text)]);
}
