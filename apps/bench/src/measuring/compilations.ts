/**
 * Counts how often V8 optimizes each function of a process that runs with {@link TRACE_COMPILATIONS}. The compiler has its
 * own threads, so a function that it compiles endlessly can take a whole core without showing in a CPU profile.
 */

export const TRACE_COMPILATIONS = "--trace-opt";
/** A function is compiled for each tier and long loop, and again for each new type that it meets. */
export const COMPILATIONS_MAX = 50;

/** The address tells functions of the same name apart. It changes only in a compacting garbage collection. */
const COMPILING = /\[compiling method \S+ <JSFunction (?<name>.*?) ?\(sfi = (?<address>\w+)\)>/u;

export interface Compiled {
  readonly name: string;
  readonly times: number;
}

export class Compilations {
  readonly #byAddress = new Map<string, Compiled>();

  /** Takes a line of the process's stdout. */
  readonly read = (line: string): void => {
    const { name, address } = COMPILING.exec(line)?.groups ?? {};
    if (address === undefined) return;
    this.#byAddress.set(address, {
      name: name || "(anonymous)",
      times: 1 + (this.#byAddress.get(address)?.times ?? 0),
    });
  };

  get most(): Compiled {
    return mostCompiled([...this.#byAddress.values()]);
  }
}

export function mostCompiled(functions: readonly Compiled[]): Compiled {
  return functions.reduce((most, one) => (one.times > most.times ? one : most), { name: "(none)", times: 0 });
}
