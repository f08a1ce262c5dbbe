/** The records of the benchmark, and what it needs of a system that serves them. */

export interface Pump {
  readonly name: string;
  readonly value: Readonly<Record<string, string | Readonly<Record<string, string>>>>;
}

/** Two servers with the same records. */
export interface RecordServers extends AsyncDisposable {
  readonly name: string;
  readonly ports: readonly [number, number];
  /** The page's code. */
  readonly script: string;
  /** What the page needs to reach one of the servers at `host`. */
  settings(server: 0 | 1, host: string): object;
  /** Sets the `status` of these records to `changed` on both servers. */
  change(names: readonly string[]): Promise<void>;
}

export const RECORD_BYTES = 300;

/** Each value has `RECORD_BYTES` of JSON, in ten fields of which three are nested. */
export function makePumps(count: number, first = 0): Pump[] {
  return Array.from({ length: count }, (_, offset) => {
    const index = first + offset;
    const fields = {
      site: `Deck ${index % 40}`,
      model: `CP-${index % 900}`,
      serial: crypto.randomUUID(),
      status: "ok",
      inspectedAt: new Date(1_700_000_000_000 + index * 60_000).toISOString(),
      inspector: `user${index % 25}`,
      checks: { seal: "ok", motor: "ok", valve: "worn" },
      note: "",
    };
    const note = "".padEnd(RECORD_BYTES - JSON.stringify(fields).length, `Pump ${index} runs quietly. `);
    return { name: `pumps/${String(index).padStart(6, "0")}`, value: { ...fields, note } };
  });
}

export function* batchesOf<Item>(items: readonly Item[], size: number): Generator<readonly Item[]> {
  for (let start = 0; start < items.length; start += size) yield items.slice(start, start + size);
}
