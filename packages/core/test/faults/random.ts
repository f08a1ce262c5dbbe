/** The seeded choices of a fault test. */
import { create, int32 } from "lib0/prng";

export class Random {
  readonly #generator;

  constructor(seed) {
    this.#generator = create(seed);
  }

  next() {
    return this.#generator.next();
  }

  chance(probability) {
    return this.next() < probability;
  }

  between(least, most) {
    return int32(this.#generator, least, most);
  }

  /** Undefined for an empty list. */
  pick(list) {
    return list[Math.floor(this.next() * list.length)];
  }

  shuffled(list) {
    const keyed = list.map((item) => ({ item, key: this.next() }));
    return keyed.sort((left, right) => left.key - right.key).map(({ item }) => item);
  }

  /** A stream of its own, whose use does not affect this one. */
  fork() {
    return new Random(this.between(1, 2 ** 31 - 1));
  }
}
