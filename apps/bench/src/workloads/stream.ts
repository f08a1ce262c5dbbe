/** Measures what a streamed write costs in processor time and bytes, and how many of them delay a user's keystrokes. */
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { text as readAll } from "node:stream/consumers";
import { createPeer } from "@yarrow/core";
import type { Peer } from "@yarrow/core";
import * as Y from "yjs";
import { PeerSet } from "../servers/peer-set.ts";
import { preciseProcessorMs, processorMs } from "../measuring/processor-time.ts";
import type { Progress } from "../output/progress.ts";
import { atRest } from "../measuring/rest.ts";
import type { Result } from "../output/results.ts";
import { makeScratch } from "../scratch.ts";
import { quantile } from "../measuring/statistics.ts";
import { openStockClient, synced } from "../clients/stock-client.ts";
import { pause, waitUntil } from "../waiting.ts";

export interface StreamOptions {
  /** The measured time of each row. */
  readonly seconds: number;
  readonly streams: number;
  readonly progress: Progress;
}

type Row = readonly [name: string, found: number, goal: number];

const TOKEN_MS = 20;
const TOKEN_CHARACTERS = 4;
const KEYSTROKE_MS = 25;
const LONG_ANSWER_TOKENS = 10_000;
const REST = { shareMax: 0.05, waitMsMax: 10_000 };
const HOLE = "TO BE WRITTEN";
const SENTENCE = "The rollout starts in the northern region, and each site reports its results within a week. ";
const ANSWER = [
  "## Next steps\n\n",
  `${SENTENCE}The **second phase** depends on [the review](https://example.com/review). ${SENTENCE}\n\n`,
  `- ${SENTENCE}\n- Run \`yarrow status\` on *every* peer.\n\n`,
  "```sh\nyarrow backup /var/backups/yarrow\n```\n\n",
].join("");
const LONG_DOCUMENT = `${`${SENTENCE}\n\n`.repeat(150)}${HOLE}\n\n${`${SENTENCE}\n\n`.repeat(150)}`;

const CASES = [
  { name: "in a short document", document: HOLE, start: "", repeated: ANSWER, skipped: 0 },
  { name: "in a document of 300 paragraphs", document: LONG_DOCUMENT, start: "", repeated: ANSWER, skipped: 0 },
  ...[
    { kind: "list", start: "", repeated: "- Check the site's report.\n" },
    { kind: "fence", start: "```js\n", repeated: "total += report.count;\n" },
    { kind: "paragraph", start: "", repeated: SENTENCE },
  ].map(({ kind, ...text }) => ({
    name: `after ${LONG_ANSWER_TOKENS} tokens in one ${kind}`,
    document: HOLE,
    ...text,
    skipped: LONG_ANSWER_TOKENS,
  })),
];

export async function runStream({ seconds, streams, progress }: StreamOptions): Promise<Result> {
  const tokens = (seconds * 1_000) / TOKEN_MS;
  const rows: Row[] = [];
  {
    await using scratch = await makeScratch("stream");
    await using peer = await createPeer({ data: scratch.inside("peer") });
    // The source by itself is subtracted. It runs before any write, whose deferred work would be subtracted too.
    await atRest({ pids: [process.pid] }, REST);
    const sourceMs = await processorMs(() => readAll(paced(textOf(ANSWER, tokens))));
    progress.say("measuring the stored size");
    rows.push(...(await measureSize(peer, tokens)));
    await atRest({ pids: [process.pid] }, REST);
    for (const one of CASES) {
      progress.say(`streaming ${one.name}`);
      rows.push([
        `processor time per token ${one.name}, ms`,
        ((await measureAnswer(peer, one, tokens)) - sourceMs) / tokens,
        1,
      ]);
    }
  }
  progress.say(`typing beside ${streams} streams`);
  rows.push(...(await typeBeside(streams, tokens)));
  return {
    workload: "stream",
    summary: `Markdown streamed at ${1_000 / TOKEN_MS} tokens a second, for ${seconds} seconds in each row`,
    options: { seconds, streams },
    tables: [{ title: "Streamed writes", head: ["measurement", "Yarrow", "goal"], rows }],
    checks: rows.map(([name, found, goal]) => ({
      name: `${name}: at most ${goal}`,
      good: found <= goal,
      found: found.toFixed(2),
    })),
  };
}

function textOf(repeated: string, tokens: number): string {
  const length = tokens * TOKEN_CHARACTERS;
  return repeated.repeat(Math.ceil(length / repeated.length)).slice(0, length);
}

async function* paced(text: string): AsyncGenerator<string> {
  for (let at = 0; at < text.length; at += TOKEN_CHARACTERS) {
    await pause(TOKEN_MS);
    yield text.slice(at, at + TOKEN_CHARACTERS);
  }
}

/** The processor time of the paced tokens, including their commits and the timers of the source. */
async function measureAnswer(peer: Peer, one: (typeof CASES)[number], tokens: number): Promise<number> {
  const text = textOf(one.repeated, one.skipped + tokens);
  const measuredFrom = one.skipped * TOKEN_CHARACTERS;
  let usedMs = 0;
  async function* source(): AsyncGenerator<string> {
    yield one.start + text.slice(0, measuredFrom);
    await pause(1_000);
    const before = process.cpuUsage();
    yield* paced(text.slice(measuredFrom));
    const { user, system } = process.cpuUsage(before);
    usedMs = (user + system) / 1_000;
  }
  await peer.write(one.name, one.document, { format: "markdown" });
  await peer.write(one.name, { find: HOLE, replace: source() }, { format: "replace" });
  return usedMs;
}

async function measureSize(peer: Peer, tokens: number): Promise<Row[]> {
  const text = textOf(ANSWER, tokens);
  const growth = async (name: string, replace: string | AsyncIterable<string>) => {
    const sizeOf = async (): Promise<readonly [number, number]> => {
      const doc = new Y.Doc();
      Y.applyUpdate(doc, (await peer.show(name))!.update);
      return [Y.encodeStateAsUpdate(doc).length, doc.store.clients.size];
    };
    await peer.write(name, HOLE, { format: "markdown" });
    const before = await sizeOf();
    await peer.write(name, { find: HOLE, replace }, { format: "replace" });
    const after = await sizeOf();
    return { bytes: after[0] - before[0], clients: after[1] - before[1] };
  };
  const [streamed, written] = [await growth("streamed", paced(text)), await growth("written", text)];
  return [
    ["growth of the document, times that of one write", streamed.bytes / written.bytes, 1.5],
    ["new client ids", streamed.clients, 1],
  ];
}

/** Each stream writes into a long document of its own over HTTP. The time includes their start and their end. */
async function typeBeside(streams: number, tokens: number): Promise<Row[]> {
  await using set = await PeerSet.make("stream");
  const { url, pid, adminUrl, options } = (await set.addMesh(1, { discovery: false }))[0]!;
  const authorization = `Bearer ${(await readFile(join(options.data, "admin.token"), "utf8")).trim()}`;
  const send = async (method: string, path: string, body: string | ReadableStream<Uint8Array>): Promise<void> => {
    const init = { method, body, headers: { authorization, "content-type": "text/markdown" }, duplex: "half" } as const;
    const response = await fetch(new URL(path, adminUrl), init);
    if (!response.ok) throw new Error(`${method} ${path} failed: ${await response.text()}`);
  };
  const names = Array.from({ length: streams }, (_, index) => `answer-${index}`);
  for (const name of names) await send("PUT", `/documents/${name}`, LONG_DOCUMENT);
  // The first stream of a process loads the parser, which happens once and is not measured.
  await send("POST", "/stream/first?append=true", ANSWER);
  const stream = async (name: string, index: number): Promise<void> => {
    await pause((index * tokens * TOKEN_MS) / streams / 4);
    const body = ReadableStream.from(paced(textOf(ANSWER, tokens))).pipeThrough(new TextEncoderStream());
    await send("POST", `/stream/${name}?find=${encodeURIComponent(HOLE)}`, body);
  };
  const [writer, reader] = [openStockClient(url, "typed"), openStockClient(url, "typed")];
  await Promise.all([synced(writer), synced(reader)]);
  const [typed, seen] = [writer.doc.getText("text"), reader.doc.getText("text")];
  const [typedAt, delays]: [number[], number[]] = [[], []];
  seen.observe(() => {
    while (delays.length < seen.length) delays.push(performance.now() - typedAt[delays.length]!);
  });
  const timer = setInterval(() => {
    typedAt.push(performance.now());
    typed.insert(typed.length, "x");
  }, KEYSTROKE_MS);
  const usedBeforeMs = preciseProcessorMs(pid);
  try {
    await Promise.all(names.map(stream));
    clearInterval(timer);
    await waitUntil(() => delays.length === typedAt.length);
  } finally {
    clearInterval(timer);
    for (const client of [writer, reader]) client.close();
  }
  const tokenMs = (preciseProcessorMs(pid) - usedBeforeMs) / (streams * tokens);
  return [
    [`processor time per token of ${streams} streams over HTTP, ms`, tokenMs, 1],
    [`99th percentile of a keystroke beside them, ms`, quantile(Float64Array.from(delays).sort(), 0.99), 50],
  ];
}
