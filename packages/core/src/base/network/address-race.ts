/**
 * Connects to a host name that has several addresses, as in RFC 8305: the next address is tried after a short delay
 * while the earlier attempts go on, and the first connection wins.
 *
 * Node's own selection ends an attempt when it begins the next, so on a line with a long round trip only the last address
 * can succeed. A longer delay would instead be lost on every connection whose first address is dead.
 */
import dns from "node:dns";
import type { LookupAddress, LookupOptions } from "node:dns";
import type { LookupFunction, Socket } from "node:net";
import { NEXT_ADDRESS_MS } from "../limits.ts";

export interface AddressRace {
  readonly host: string;
  /** Starts one attempt. It must pass `lookup`, which yields that attempt's address, to `net.connect` or `tls.connect`. */
  readonly open: (lookup: LookupFunction) => Socket;
  readonly signal: AbortSignal;
  /** Default: `dns.lookup`. */
  readonly lookup?: LookupFunction | undefined;
  readonly lookupOptions?: LookupOptions;
  /** How long the first address is tried alone. Default {@link NEXT_ADDRESS_MS}. */
  readonly headStartMs?: number | undefined;
}

/** None of a name's several addresses has accepted a connection. `errors` has one entry for each that was tried. */
export class AddressesError extends AggregateError {
  /** That of the first error, as in Node's own error for several addresses. */
  readonly code: string | undefined;

  constructor(errors: readonly NodeJS.ErrnoException[]) {
    super(errors, errors.map(({ message }) => message).join("; "));
    this.code = errors[0]?.code;
  }
}

/** Like `net.connect`, this leaves out a family in which the machine has no address. */
const LOOKUP_OPTIONS: LookupOptions = process.platform === "win32" ? {} : { hints: dns.ADDRCONFIG };

/**
 * Resolves to the first socket whose TCP connection is established. Errors: that of the lookup, an {@link AddressesError}
 * if several addresses fail or the signal ends their attempts, and otherwise the socket's error or the signal's reason.
 */
export function raceAddresses(race: AddressRace): Promise<Socket> {
  const { host, open, signal, lookup = dns.lookup, lookupOptions = LOOKUP_OPTIONS } = race;
  return new Promise((resolve, reject) => {
    const attempts: { readonly address: string; readonly socket: Socket; error?: Error }[] = [];
    let addresses: readonly LookupAddress[] = [];
    let timer: NodeJS.Timeout | undefined;
    let isOver = false;

    const end = (winner?: Socket): void => {
      isOver = true;
      clearTimeout(timer);
      signal.removeEventListener("abort", onAbort);
      for (const { socket } of attempts) if (socket !== winner) socket.destroy();
    };
    const fail = (only: unknown): void => {
      end();
      const errors = attempts.map(({ address, error }) => error ?? unanswered(address));
      reject(addresses.length > 1 ? new AddressesError(errors) : only);
    };
    const onAbort = (): void => fail(signal.reason);
    const tryNext = (): void => {
      const next = addresses[attempts.length];
      if (next === undefined) return;
      const attempt: (typeof attempts)[number] = { address: next.address, socket: open(lookupOf(next)) };
      attempts.push(attempt);
      clearTimeout(timer);
      timer = setTimeout(tryNext, attempts.length === 1 ? (race.headStartMs ?? NEXT_ADDRESS_MS) : NEXT_ADDRESS_MS);
      attempt.socket.once("connect", () => {
        end(attempt.socket);
        resolve(attempt.socket);
      });
      attempt.socket.on("error", (error) => {
        if (isOver) return;
        attempt.error = error;
        tryNext();
        if (attempts.every((one) => one.error !== undefined)) fail(error);
      });
    };

    signal.throwIfAborted();
    signal.addEventListener("abort", onAbort);
    lookup(host, { ...lookupOptions, all: true }, (error, found, family = 0) => {
      if (isOver) return;
      if (error) return fail(error);
      addresses = alternateFamilies(typeof found === "string" ? [{ address: found, family }] : found);
      if (addresses.length === 0) fail(Object.assign(new Error(`${host} has no address`), { code: "ENOTFOUND" }));
      tryNext();
    });
  });
}

/** What became of each address, in brackets, if this error or its cause is an {@link AddressesError}. */
export function addressReasons(error: unknown): string {
  if (error instanceof AddressesError) return ` [${error.message}]`;
  return error instanceof Error ? addressReasons(error.cause) : "";
}

/** Keeps the order within each family, so that a family without a route delays the other only once. */
function alternateFamilies(addresses: readonly LookupAddress[]): LookupAddress[] {
  const distinct = new Map(addresses.map((one) => [one.address, one])).values();
  const families = [...Map.groupBy(distinct, ({ family }) => family).values()];
  return addresses.flatMap((_, index) => families.flatMap((family) => family[index] ?? []));
}

function lookupOf(only: LookupAddress): LookupFunction {
  // The caller of `connect` has no listeners yet, so the answer must come later.
  return (_host, { all }, callback) =>
    process.nextTick(() => (all === true ? callback(null, [only]) : callback(null, only.address, only.family)));
}

function unanswered(address: string): NodeJS.ErrnoException {
  return Object.assign(new Error(`connect ETIMEDOUT ${address}`), { code: "ETIMEDOUT", address });
}
