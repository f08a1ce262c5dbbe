/**
 * A device with a collection. It edits offline, and then connects to whichever site the step has chosen. Every patch adds
 * a field of its own, which must end up in a record or a kept version unless a user who saw it has deleted the record.
 */
import { once } from "node:events";
import { connect as connectSocket, createServer } from "node:net";
import { pipeline } from "node:stream";
import { isDeepStrictEqual } from "node:util";
import { collection } from "@yarrow/client/collection";
import { connect } from "@yarrow/client";
import { waitUntil } from "./sites.ts";

const SHARED = { format: "merge-patch", root: "data", shared: true };
const PREFIX = "records/";

export class Device {
  /** Undefined until the first step that uses the device. */
  records;
  /** The acknowledged fields that no user has deleted. */
  readonly fields = new Set<string>();
  readonly #token;
  readonly #prefix;
  /** The device's only address. While the device is offline, its connections get no answer. */
  readonly #proxy = createServer((socket) => this.#accept(socket));
  readonly #sockets = new Set();
  #port;
  #client;
  #count = 0;

  constructor(token, prefix = PREFIX) {
    this.#prefix = prefix;
    this.#token = token;
  }

  /** Another device of the same user. */
  another(prefix) {
    return new Device(this.#token, prefix);
  }

  async load(sites, site) {
    if (this.records !== undefined) return;
    await once(this.#proxy.listen(0, "127.0.0.1"), "listening");
    this.#client = connect({ peers: [`ws://127.0.0.1:${this.#proxy.address().port}`], token: this.#token });
    this.records = collection(this.#client, sites.prefix + this.#prefix);
    await this.visit(site, () => this.records.state.loaded);
  }

  /** Connects to a site until `isDone`. */
  async visit(site, isDone) {
    this.#route(Number(new URL(site.host.url).port));
    try {
      await waitUntil(`the device has synced with ${site.label}`, isDone);
    } catch (error) {
      const { records, error: refusal, ...state } = this.records.state;
      const shown = JSON.stringify({ ...state, refusal: refusal?.message, records });
      throw new Error(`${error.message}; its state is ${shown}`, { cause: error });
    } finally {
      this.#route(undefined);
    }
  }

  /** Resets the next poll, which would otherwise wait for its timeout. */
  async noticeOutage() {
    const isOffline = () => this.records.state.connection !== "connected";
    await waitUntil("the device is offline", () => isOffline() || this.#route(undefined));
  }

  newId() {
    return `id${this.#count++}`;
  }

  /** `write` gets a patch with a new field. The nested object has ids that depend on the record's incarnation. */
  async addField(write) {
    const field = this.newId();
    await write({ [field]: true, checks: { [field]: true } });
    this.fields.add(field);
  }

  forget(value = {}) {
    for (const field of Object.keys(value)) this.fields.delete(field);
  }

  /** The device must save its edits and come to equal the healed cluster. Returns the violations. */
  async check(sites) {
    if (this.records === undefined) return [];
    const [site] = sites.all;
    const { peer } = site;
    const prefix = sites.prefix + this.#prefix;
    const read = async ({ name }) => ({ name, value: await valueAt(peer, name) });
    const readAll = () => Promise.all(peer.documents({ prefix }).map(read));
    await this.visit(site, async () => {
      await sites.settle({ isFinal: true });
      const shown = this.records.state.records.map(({ name, value }) => ({ name, value }));
      return this.records.state.saved && isDeepStrictEqual(shown, await readAll());
    });
    await sites.settle({ isFinal: true });
    const values = (await readAll()).map(({ value }) => value);
    for (const { name, version } of await peer.conflicts({ prefix }))
      if (version !== undefined) values.push((await peer.openVersion(name, version)).roots.data?.value ?? {});
    const lost = [...this.fields].filter((field) => !values.some((value) => field in value));
    return lost.map((field) => `lost: the field ${field} is in no record and in no kept version`);
  }

  close() {
    this.#client?.close();
    this.#route(undefined);
    this.#proxy.close();
  }

  #route(port) {
    this.#port = port;
    for (const socket of this.#sockets) socket.destroy();
  }

  #accept(socket) {
    this.#sockets.add(socket);
    socket.on("error", () => {}).on("close", () => this.#sockets.delete(socket));
    if (this.#port !== undefined) pipeline(socket, connectSocket(this.#port, "127.0.0.1"), socket, () => {});
  }
}

/** The device and one site change the same few records. The device then connects to the step's site. */
export async function editRecords({ sites, peer, random, application: { device } }) {
  const siteOf = (one) => sites.all.find((site) => site.peer === one);
  const pickName = () => sites.prefix + PREFIX + random.pick(["x", "y"]);
  await device.load(sites, siteOf(peer));
  const { records } = device;
  const writers = sites.all.filter((site) => site.peer.status().role === "writer");
  for (let round = 0; round < 3; round++) {
    const [name, deletes] = [pickName(), random.chance(0.2)];
    if (deletes) {
      device.forget(records.state.records.find((record) => record.name === name)?.value);
      await records.delete(name);
    } else await device.addField((patch) => records.patch(name, patch));
  }
  const [other, name, choice] = [random.pick(writers)?.peer, pickName(), random.next()];
  const value = other && (await valueAt(other, name));
  if (value !== undefined && choice < 0.3) await other.rename(name, `${name}-${device.newId()}`);
  else if (value !== undefined && choice < 0.5) {
    device.forget(value);
    await other.delete(name);
  } else if (other !== undefined) await device.addField((patch) => other.write(name, patch, SHARED));
  return (at) => {
    const site = siteOf(at);
    // A follower takes no writes, and a site that is cut off may lack a deletion that the device has seen.
    const isPutOff = () => /FOLLOWER|this peer/.test(records.state.error?.message ?? "");
    return device.visit(site, () => records.state.saved || site.isStopped || isPutOff());
  };
}

async function valueAt(peer, name) {
  const shown = await peer.show(name);
  return shown?.state === "alive" ? (shown.roots.data?.value ?? {}) : undefined;
}
