/** Starts the process of `device-program.ts`, and gives it tasks. */
import { type ChildProcess, fork } from "node:child_process";
import { once } from "node:events";
import { text } from "node:stream/consumers";
import { kill, track } from "../../servers/processes.ts";
import { within } from "../../waiting.ts";
import { DEVICE_PROGRAM, type DeviceSettings, type DeviceTask, type Order, type Report } from "./device-program.ts";

export interface Runtime {
  readonly node: string;
  readonly v8Flags: readonly string[];
  readonly env: Readonly<Record<string, string>>;
}

const TASK_TIMEOUT_MS = 120_000;
const READY = "ready";

export class Device implements AsyncDisposable {
  inspector: string | undefined;
  /** To and from its store, until the end of its last task. */
  movedBytes = 0;
  readonly #child: ChildProcess;
  readonly #failure: Promise<never>;
  readonly #waiting = new Map<string, () => void>();

  private constructor(settings: DeviceSettings, { node, v8Flags, env }: Runtime) {
    this.#child = fork(DEVICE_PROGRAM, [JSON.stringify(settings)], {
      execPath: node,
      execArgv: [...v8Flags],
      env,
      stdio: ["ignore", "ignore", "pipe", "ipc"],
    });
    track(this.#child);
    this.#child.on("message", (report: Report) => this.#receive(report));
    this.#failure = Promise.all([text(this.#child.stderr!), once(this.#child, "exit")]).then(([errors]) => {
      throw new Error(`The device has ended:\n${errors}`);
    });
  }

  static async start(settings: DeviceSettings, runtime: Runtime): Promise<Device> {
    const device = new Device(settings, runtime);
    await device.#answer(READY, "the device to start");
    return device;
  }

  get pid(): number {
    return this.#child.pid!;
  }

  run(task: DeviceTask, id: string): Promise<void> {
    this.#child.send({ task, id } satisfies Order);
    return this.#answer(id, `the device's ${task}`);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return kill(this.#child, "SIGTERM");
  }

  async #answer(id: string, what: string): Promise<void> {
    const answered = new Promise<void>((resolve) => this.#waiting.set(id, resolve));
    await within(Promise.race([answered, this.#failure]), TASK_TIMEOUT_MS, what);
    this.#waiting.delete(id);
  }

  #receive(report: Report): void {
    if (report.kind === "ready") this.inspector = report.inspector;
    else this.movedBytes = report.bytes;
    this.#waiting.get(report.kind === "ready" ? READY : report.id)?.();
  }
}
