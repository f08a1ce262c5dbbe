/** What users do at the writers. Each word is written once, so that a search of the archive can tell where it belongs. */

const RECORDS = 4;
/** Another site may have deleted or renamed a document, or used a name. */
const EXPECTED_CODES = new Set([
  "YARROW_DOCUMENT_NOT_FOUND",
  "YARROW_DOCUMENT_DELETED",
  "YARROW_DOCUMENT_EXISTS",
  "YARROW_DOCUMENT_CHANGED",
]);

export class Users {
  /** The documents that are erased sooner or later, each with its words. */
  readonly secrets = new Map();
  readonly erased = new Set();
  readonly #sites;
  readonly #random;
  #words = 0;

  constructor(sites, random) {
    this.#sites = sites;
    this.#random = random;
  }

  get erasedWords() {
    return [...this.erased].flatMap((name) => this.secrets.get(name));
  }

  /** Does one thing at random, and returns its description. */
  async act() {
    const site = this.#random.pick(this.#sites.writers);
    const prefix = this.#prefix();
    const [name, other] = [0, 1].map(() => `${prefix}orders/${this.#random.between(1, RECORDS)}`);
    const actions = {
      write: () => this.put(site, name),
      clash: () => this.#clash(name),
      version: () => site.call("saveVersion", name, { label: this.#word() }),
      delete: () => site.call("delete", name),
      rename: () => name !== other && site.call("rename", name, other),
      cut: () => site.call("pauseLinks", true),
      secret: () => this.writeSecret(site),
    };
    const action = this.#random.pick(["write", "write", "clash", ...Object.keys(actions)]);
    try {
      await actions[action]();
    } catch (error) {
      if (!EXPECTED_CODES.has(error.code)) throw error;
    }
    return `${action} at ${site.label} (${name}, ${other})`;
  }

  /** Writes a new document whose words are in its content, its history, a version and a conflict. */
  async writeSecret(site) {
    const name = this.nameSecret();
    await this.put(site, name);
    await site.call("saveVersion", name, { label: "first" });
    await this.#clash(name);
    return name;
  }

  nameSecret() {
    const name = `${this.#prefix()}secrets/${this.secrets.size}`;
    this.secrets.set(name, []);
    return name;
  }

  async erase(site, name) {
    this.erased.add(name);
    await site.call("erase", name);
  }

  put(site, name) {
    const word = this.#word();
    this.secrets.get(name)?.push(word);
    return site.call("writeRecords", [{ name, value: { word, lines: [{ article: name }] } }]);
  }

  async #clash(name) {
    const [left, right] = this.#sites.writers;
    await this.#sites.link();
    await right.call("pauseLinks", true);
    for (const site of [left, right]) await this.put(site, name);
  }

  #prefix() {
    const space = this.#random.pick(this.#sites.spaces);
    return space === undefined ? "" : `${space}/`;
  }

  #word() {
    return `word${++this.#words}end`;
  }
}
