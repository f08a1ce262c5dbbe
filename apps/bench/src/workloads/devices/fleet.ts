/** The simulated devices of one load, the records that they follow, and the time that a change takes to reach them. */
import assert from "node:assert/strict";
import { onAllConnections } from "../backend/server.ts";
import type { NamedValue } from "../spaces/api.ts";
import { waitUntil } from "../../waiting.ts";
import type { Deployment, ServingPeer } from "./deployment.ts";
import { SimulatedDevice } from "./simulated-device.ts";

export interface FleetSize {
  /** Each device follows its own prefix, its selection of one prefix, or the same list as the others of its tenant. */
  readonly follows: "prefix" | "selection" | "list";
  readonly devices: number;
  /** On each device. */
  readonly records: number;
}

/** The records that one device or several follow. */
interface List {
  readonly prefix: string;
  readonly where: object | undefined;
  readonly records: readonly NamedValue[];
  readonly users: readonly number[];
}

export const SELECTED_FIELD = "technician";
const LOAD_TIMEOUT_MS = 120_000;
const FINISHED_TOGETHER = 50;

export class Fleet implements Disposable {
  readonly lists: readonly List[];
  readonly #deployment: Deployment;
  readonly #devices: SimulatedDevice[] = [];
  /** For each user, the records that their device still lacks, with the time of the first such change. */
  readonly #awaited: Map<string, number>[];
  #delaysMs: number[] = [];

  constructor(deployment: Deployment, size: FleetSize) {
    this.#deployment = deployment;
    this.lists = listsOf(deployment, size);
    this.#awaited = range(size.devices).map(() => new Map<string, number>());
  }

  get records(): NamedValue[] {
    return this.lists.flatMap(({ records }) => records);
  }

  /** The changes that have not reached their devices yet. */
  get missing(): number {
    return this.#awaited.reduce((sum, { size }) => sum + size, 0);
  }

  /** Resolves when every device has its records. Only the first device of each list downloads them. */
  async connect(peers: readonly string[]): Promise<void> {
    await onAllConnections(this.lists, (list) => this.#open(peers, list, list.users[0]!));
    const others = this.lists.flatMap((list) => list.users.slice(1).map((user) => ({ list, user })));
    await onAllConnections(others, ({ list, user }) => this.#open(peers, list, user, this.#devices[list.users[0]!]));
  }

  /**
   * A further record enters each selection and leaves it. From then on, its device asks for the ends of records. It first
   * catches up on those since its last poll, so the devices go in groups, and have caught up before the measurement.
   */
  async finishOneEach(peer: ServingPeer): Promise<void> {
    const selections = this.lists.filter(({ where }) => where !== undefined);
    for (let at = 0; at < selections.length; at += FINISHED_TOGETHER)
      await this.#finishOne(peer, selections.slice(at, at + FINISHED_TOGETHER));
    this.takeDelays();
  }

  /** Notes that a record of the list is about to change. */
  expect({ users }: List, name: string): void {
    const sinceMs = performance.now();
    for (const user of users) if (!this.#awaited[user]!.has(name)) this.#awaited[user]!.set(name, sinceMs);
  }

  /** The delays of the changes that have arrived since the last call. */
  takeDelays(): number[] {
    const delaysMs = this.#delaysMs;
    this.#delaysMs = [];
    return delaysMs;
  }

  [Symbol.dispose](): void {
    for (const device of this.#devices) device?.close();
  }

  async #open(peers: readonly string[], list: List, user: number, twin?: SimulatedDevice): Promise<void> {
    const { prefix, where, records } = list;
    const token = await this.#deployment.tokenOf(`user-${user}`, prefix);
    const device = new SimulatedDevice(
      { peers, token, prefix, where, onChange: (name) => this.#arrived(user, name) },
      twin,
    );
    this.#devices[user] = device;
    await waitUntil(() => device.isLoaded, { timeoutMs: LOAD_TIMEOUT_MS, describe: () => `a first load of ${prefix}` });
    assert.equal(device.records, records.length);
  }

  async #finishOne(peer: ServingPeer, selections: readonly List[]): Promise<void> {
    for (const isFinished of [false, true]) {
      const records = selections.map((list) => {
        const name = `${list.prefix}finished-${list.users[0]}`;
        this.expect(list, name);
        return { name, value: isFinished ? { [SELECTED_FIELD]: "nobody" } : list.where! };
      });
      await this.#deployment.write(peer, records);
      await waitUntil(() => this.missing === 0, { timeoutMs: LOAD_TIMEOUT_MS, describe: () => "the finished visits" });
    }
  }

  #arrived(user: number, name: string): void {
    const sinceMs = this.#awaited[user]!.get(name);
    if (sinceMs === undefined) return;
    this.#awaited[user]!.delete(name);
    this.#delaysMs.push(performance.now() - sinceMs);
  }
}

function listsOf(deployment: Deployment, { follows, devices, records }: FleetSize): List[] {
  const count = follows === "list" ? Math.min(devices, deployment.tenants.length) : devices;
  return range(count).map((at) => {
    const prefix = `${deployment.tenantOf(at)}${follows === "prefix" ? `users/${at}/` : "visits/"}`;
    const technician = `user-${at}`;
    return {
      prefix,
      where: follows === "selection" ? { [SELECTED_FIELD]: technician } : undefined,
      records: range(records).map((number) => ({ name: `${prefix}${at}-${number}`, value: visit(number, technician) })),
      users: range(Math.ceil((devices - at) / count)).map((turn) => at + turn * count),
    };
  });
}

function visit(number: number, technician: string): object {
  return {
    [SELECTED_FIELD]: technician,
    task: `Read the meter and test valve ${number}`,
    address: `${1 + (number % 200)} Harbour Street`,
    state: "planned",
    revision: 0,
  };
}

function range(length: number): number[] {
  return Array.from({ length }, (_, at) => at);
}
