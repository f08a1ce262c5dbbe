/** Tabs that type into the documents of one space, half of them with each provider. */
import { Tab } from "../move/tab.ts";
import { TypedText } from "../move/typed-text.ts";
import type { Check } from "../../output/results.ts";
import { readThroughClient } from "../../clients/stock-client.ts";
import { waitUntil } from "../../waiting.ts";
import { SPACE } from "./group.ts";

/** After many failed attempts, a Hocuspocus provider waits up to 30 s before the next one. */
const RECONNECT_MS_MAX = 45_000;

export interface Typed {
  readonly characters: number;
  /** Missing and duplicated characters, over all tabs and peers. */
  readonly lost: number;
  readonly doubled: number;
  /** Tabs that are connected at the end and still have their original Y.Doc. */
  readonly alive: number;
  /** The times from a keystroke until another tab showed it, in ascending order. */
  readonly waitsMs: readonly number[];
}

export class Typists implements Disposable {
  private readonly texts: readonly TypedText[];
  private readonly tabs: readonly Tab[];

  /** The tabs of one document use different addresses. */
  constructor(urls: readonly string[], tabs: number, documents: number) {
    // Each provider adds a listener for process exit.
    process.setMaxListeners(process.getMaxListeners() + tabs);
    this.texts = Array.from({ length: documents }, (_, at) => new TypedText(`${SPACE}/typed/${at}`));
    this.tabs = Array.from({ length: tabs }, (_, at) => {
      const turn = (at % documents) + Math.floor(at / documents);
      const [url, text] = [urls[turn % urls.length]!, this.texts[at % documents]!];
      return turn % 2 === 0 ? new Tab("y-websocket", url, text) : new Tab("hocuspocus", `${url}/${SPACE}`, text);
    });
  }

  async start(paceMs: number): Promise<void> {
    await this.connected();
    for (const tab of this.tabs) {
      tab.type();
      tab.start(paceMs);
    }
  }

  connected(): Promise<void> {
    const waiting = (): number => this.tabs.filter(({ isAlive }) => !isAlive).length;
    return waitUntil(() => waiting() === 0, {
      timeoutMs: RECONNECT_MS_MAX,
      describe: () => `${waiting()} tabs to be served`,
    });
  }

  /** Stops typing, and compares the tabs and these peers. Characters that have not arrived in time count as lost. */
  async finish(urls: readonly string[]): Promise<Typed> {
    const { tabs, texts } = this;
    for (const tab of tabs) tab.rest();
    await waitUntil(() => tabs.every(({ text, typed, isAlive }) => isAlive && text.length === typed.length)).catch(
      () => {},
    );
    const found = tabs.map(({ text, typed }) => typed.compare(text.toString()));
    for (const [at, typed] of texts.entries()) {
      const doc = await readThroughClient(urls[at % urls.length]!, typed.name);
      found.push(typed.compare(doc.getText("text").toString()));
      doc.destroy();
    }
    return {
      characters: texts.reduce((sum, { length }) => sum + length, 0),
      lost: found.reduce((sum, { lost }) => sum + lost, 0),
      doubled: found.reduce((sum, { doubled }) => sum + doubled, 0),
      alive: tabs.filter(({ isAlive }) => isAlive).length,
      waitsMs: texts.flatMap(({ arrivals }) => arrivals.map(({ waitedMs }) => waitedMs)).toSorted((a, b) => a - b),
    };
  }

  [Symbol.dispose](): void {
    for (const tab of this.tabs) tab.close();
  }
}

/** The checks that both workloads share. */
export function typingChecks({ lost, doubled, alive }: Typed, tabs: number): Check[] {
  return [
    { name: "no character is lost", good: lost === 0, found: `${lost}` },
    { name: "no character is duplicated", good: doubled === 0, found: `${doubled}` },
    { name: "no tab reloads", good: alive === tabs, found: `${alive} of ${tabs} kept their document` },
  ];
}
