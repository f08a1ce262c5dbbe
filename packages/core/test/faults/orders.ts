/**
 * Delivers the documents of an operation singly, in many orders; see README.md. Each order has names of its own, called
 * a lane, and all lanes advance together, so that they share their commits and restarts.
 */
import { MESSAGE_SYNCED_BEFORE } from "@yarrow/client/wire";
import { RESERVED_PREFIX, documentKey } from "@yarrow/replica";
import { Awareness, encodeAwarenessUpdate } from "y-protocols/awareness";
import * as Y from "yjs";
import { LINEAGE_PREFIX, ownerKeyOf } from "../../src/companions/records.ts";
import { RawClient, syncFrame } from "../raw-clients.ts";
import { check } from "./checks.ts";
import { Courier } from "./courier.ts";
import { Ledger, textAt } from "./ledger.ts";
import { OPERATIONS } from "./operations.ts";
import { Random } from "./random.ts";
import { waitUntil } from "./sites.ts";

const LETTERS = ["a", "b", "c", "d"];
/** Single deliveries between random sites, before the rest travels at once. */
const RANDOM_DELIVERIES = 8;
const EXPECTED = /^YARROW_(DOCUMENT_(NOT_FOUND|EXISTS|DELETED)|VERSION_NOT_FOUND)$/;

function awarenessFrameOf(doc) {
  const awareness = new Awareness(doc);
  const state = encodeAwarenessUpdate(awareness, [doc.clientID]);
  awareness.destroy();
  return Uint8Array.of(1, state.length, ...state);
}

class Lane {
  trace = [];
  violations = [];
  /** The documents on their way from A to B. */
  queue = [];
  /** By name, the content of a tab that has synced it. */
  tabs = new Map();
  /** Whether their document has been erased. */
  hasEnded = false;
  /** A stock tab has made a second document. Its edits stay under the old name, and it gets no new one (LIN10). */
  isSplit = false;

  constructor(scene, index, sites, ledger, random) {
    Object.assign(this, { scene, index, sites, ledger, random });
    this.names = LETTERS.map((letter) => `${index}/${letter}`);
  }

  /** A step is written as `SITE: OPERATION NAME [TARGET]`. */
  async perform(step) {
    const [, label, action, ...letters] = /^(.): (.+?) (\w)(?: (\w))?$/.exec(step);
    const { peer } = this.sites.all.find((site) => site.label === label);
    const [name, other] = letters.map((letter) => `${this.index}/${letter}`);
    const { ledger, random, index: group } = this;
    this.trace.push(step);
    if (action === "open") return this.#open(peer, name);
    if (action === "bring the tab of") return this.#bring(peer, name);
    if (action === "bring the stock tab of") return this.#bring(peer, name, { isStock: true });
    if (action === "seed") return peer.write(name, "Title ", { format: "text", root: "text", overwrite: true });
    if (action === "erase") return this.#erase(peer, name);
    if (action === "type" && !(await textAt(peer, name))) return;
    const { prepare } = OPERATIONS.find((one) => one.name === (action === "create" ? "type" : action));
    try {
      const call = await prepare({ peer, name, other, user: label, group, random, ledger });
      await call?.(peer);
    } catch (error) {
      if (!EXPECTED.test(error.code)) throw error;
    }
  }

  /** No peer may tell the tab of a document that was only renamed that it is deleted, or let it wait for ever. */
  async lookUp({ isFinal = false } = {}) {
    for (const [name, doc] of this.hasEnded || this.isSplit ? [] : this.tabs) {
      for (const { peer, label } of this.sites.all) {
        const { to, pending } = await peer.renamedTo(name, { clients: [...doc.store.clients.keys()] });
        // A document that is back under its name has not ended, so that answer stays pending.
        const mayWait = !isFinal || (await textAt(peer, name)).includes(doc.getText("text").toJSON().slice(-5, -1));
        if (!to && !(pending && mayWait))
          this.violations.push(`deleted: ${label} says so of ${name} after step ${this.trace.length}`);
      }
    }
  }

  /** Puts the user's documents and the records into the scene's order, and the companions anywhere between them. */
  arrange() {
    const isMain = ({ name }) => !name.startsWith(RESERVED_PREFIX) || name.startsWith(LINEAGE_PREFIX);
    const main = this.queue
      .filter(isMain)
      .sort((left, right) => this.describe(left).localeCompare(this.describe(right)));
    const order = [];
    for (let rest = this.scene.order; main.length > 0; rest = Math.floor(rest / (main.length + 1)))
      order.push(...main.splice(rest % main.length, 1));
    for (const state of this.queue) if (!isMain(state)) order.splice(this.random.between(0, order.length), 0, state);
    this.queue = order;
    this.interruptAt = this.random.between(0, order.length - 1);
  }

  describe({ name, incarnation, fence }) {
    const plain = this.names.reduce((text, one) => text.replaceAll(documentKey(one), one.at(-1)), name);
    return `${plain.replace(RESERVED_PREFIX, "~")}@${incarnation}${fence.length > 0 ? "" : "-"}`;
  }

  async #open(peer, name) {
    await using handle = await peer.open(name);
    this.tabs.set(name, new Y.Doc());
    Y.applyUpdate(this.tabs.get(name), Y.encodeStateAsUpdate(handle.doc));
  }

  /** The tab fails over with a new word, and says what Yarrow's client says, or only its id like a stock provider. */
  async #bring(peer, name, { isStock = false } = {}) {
    this.isSplit ||= isStock && peer.documents({ prefix: name }).length === 0;
    const [doc, word] = [this.tabs.get(name), this.ledger.newWord(undefined, this.index)];
    doc.getText("text").insert(0, `${word} `);
    const tab = await RawClient.atPath(peer.url, encodeURIComponent(name) + (isStock ? "" : "?client=yarrow"));
    let close;
    void tab.closed.then((closed) => (close = closed));
    tab.send(syncFrame(0, Y.encodeStateVector(doc)));
    tab.send(isStock ? awarenessFrameOf(doc) : Uint8Array.of(MESSAGE_SYNCED_BEFORE));
    const isEchoed = () => tab.received.some((frame) => frame.includes(word));
    let answered = 0;
    await waitUntil("the tab has an answer", () => {
      const asked = tab.received.filter(([type, step]) => type === 0 && step === 0).length;
      for (; answered < asked; answered++) tab.send(syncFrame(1, Y.encodeStateAsUpdate(doc)));
      return close || isEchoed();
    });
    if (isEchoed() || close.reason.startsWith("saved")) this.ledger.acknowledge(word);
    tab.close();
  }

  /** A report without `renamedTo` promises that the lane's text is gone under all names. */
  async #erase(peer, name) {
    const wasAlive = peer.documents({ prefix: name }).length > 0;
    const report = await peer.erase(name).catch((error) => {
      if (!EXPECTED.test(error.code) && !error.message.includes("its new name")) throw error;
    });
    this.trace.push(`renamed to ${JSON.stringify(report?.renamedTo)}`);
    const words = [...this.ledger.words.values()].filter(({ group }) => group === this.index);
    this.hasEnded ||= this.tabs.has(name) && (wasAlive || report?.renamedTo.length === 0);
    if (report?.renamedTo.length === 0) {
      this.ledger.erased.add(this.index);
      for (const word of words) word.isErased = true;
    }
    // Edits that could not be forwarded yet are erased with their name.
    if (wasAlive || this.isSplit || report === undefined)
      for (const word of words) word.isRemoved ||= !word.authors.has("A");
  }
}

/**
 * In each scene, all sites have the steps in `before`. A then performs those in `operation`, whose documents B receives
 * in the numbered `order`. The steps in `between` interrupt that once. Returns the violations with their steps.
 */
export async function deliverInOrders(scenes, seed) {
  const [sites, ledger, random] = [new Courier(), new Ledger(), new Random(seed)];
  const [here, there] = sites.all;
  const lanes = scenes.map((scene, index) => new Lane(scene, index, sites, ledger, random.fork()));
  const byKey = new Map(lanes.flatMap((lane) => lane.names.map((name) => [documentKey(name), lane])));
  const laneOf = ({ name }) => byKey.get(ownerKeyOf(name) ?? documentKey(name));
  const perform = async (part, chosen, afterStep?) => {
    for (let at = 0; chosen.some(({ scene }) => at < scene[part].length); at++) {
      await Promise.all(chosen.map((lane) => lane.scene[part][at] && lane.perform(lane.scene[part][at])));
      await sites.settle();
      afterStep?.();
    }
  };
  const deliver = async (states) => {
    for (const state of states) laneOf(state).trace.push(`${state.to.label} gets ${laneOf(state).describe(state)}`);
    const stop = { commitsLeft: random.between(1, 2), announces: random.chance(0.5) };
    await sites.exchange(states, new Map(random.chance(0.3) ? [[there, stop]] : []));
    if ((await sites.recover()) > 0) {
      for (const lane of lanes) lane.trace.push("B stops");
      await sites.exchange(states);
    }
    await Promise.all(lanes.map((lane) => lane.lookUp()));
  };
  try {
    await sites.start();
    await perform("before", lanes);
    await sites.heal();
    await perform("operation", lanes, () => {
      for (const state of sites.takeChanges(here)) laneOf(state).queue.push({ to: there, ...state });
    });
    for (const lane of lanes) lane.arrange();
    for (let at = 0; lanes.some(({ queue }) => at < queue.length); at++) {
      const interrupted = lanes.filter(({ interruptAt }) => interruptAt === at);
      await perform("between", interrupted);
      await deliver(lanes.flatMap(({ queue }) => queue[at] ?? []));
    }
    for (let count = 0; count < RANDOM_DELIVERIES; count++)
      await deliver([...Map.groupBy(sites.differences(), laneOf)].map(([lane, states]) => lane.random.pick(states)));
    await sites.heal();
    await Promise.all(lanes.map((lane) => lane.lookUp({ isFinal: true })));
    const kept = (await here.peer.conflicts())
      .filter(({ version }) => version !== undefined)
      .map(({ name, text }) => `kept: ${text} in ${name}`);
    const names = lanes.flatMap((lane) => lane.names).filter((name) => here.states.has(name));
    const found = [
      ...lanes.flatMap(({ violations }) => violations.slice(0, 1)),
      ...kept,
      ...(await check(sites, ledger, names)),
    ];
    return found.map((line) => `${line} [${lanes[/ (\d+)\/\w\b/.exec(line)?.[1]]?.trace.join(", ") ?? ""}]`);
  } finally {
    await sites.close();
  }
}
