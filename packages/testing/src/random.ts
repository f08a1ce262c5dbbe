/**
 * Seeded generators of random numbers. Tests name the seeds that once found a fault, so a test must keep its generator,
 * and a generator its sequence. Use `congruential` in a new test.
 */

export interface Random {
  /** The generator's next state. */
  readonly integer: () => number;
  /** A number from 0 up to, but not including, 1. */
  readonly fraction: () => number;
  /** An integer from 0 up to, but not including, `limit`. */
  readonly below: (limit: number) => number;
}

const LEHMER_MODULUS = 2 ** 31 - 1;

/** A linear congruential generator. Its low bits repeat quickly, so `below` uses the high ones. */
export function congruential(seed: number): Random {
  let state = seed;
  const integer = (): number => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    return state;
  };
  const fraction = (): number => integer() / 2 ** 32;
  return { integer, fraction, below: (limit) => Math.floor(fraction() * limit) };
}

/** A multiplicative generator, whose seed must not be 0. */
export function lehmer(seed: number, multiplier = 48_271): Random {
  let state = seed;
  const integer = (): number => {
    state = (state * multiplier) % LEHMER_MODULUS;
    return state;
  };
  return { integer, fraction: () => integer() / LEHMER_MODULUS, below: (limit) => integer() % limit };
}
