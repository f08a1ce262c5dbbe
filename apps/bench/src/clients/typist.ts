/** A client that writes keystrokes and waits until all of them are echoed. */
import { KeystrokeWriter, clockMs, readStamps } from "./keystrokes.ts";
import { type RawClient, openRawClient } from "./raw-client.ts";
import { within } from "../waiting.ts";

const WRITING_TIMEOUT_MS = 600_000;

export class Typist implements AsyncDisposable {
  private echoed = 0;
  private sent = 0;
  private goOn = () => {};
  private readonly client: RawClient;
  private readonly keystrokes: KeystrokeWriter;

  private constructor(client: RawClient) {
    this.client = client;
    this.keystrokes = new KeystrokeWriter(client.clientId);
  }

  static async open(url: string, name: string): Promise<Typist> {
    const later: { typist?: Typist } = {};
    const client = await openRawClient(url, name, (frame) => {
      if (later.typist) later.typist.#received(frame);
    });
    return (later.typist = new Typist(client));
  }

  async write(count: number, unanswered: number): Promise<void> {
    const total = this.echoed + count;
    const written = new Promise<void>((resolve) => {
      this.goOn = () => {
        const room = Math.min(unanswered - (this.sent - this.echoed), total - this.sent);
        this.client.send(Array.from({ length: room }, () => this.keystrokes.next(clockMs())));
        this.sent += room;
        if (this.echoed === total) resolve();
      };
    });
    this.goOn();
    await within(written, WRITING_TIMEOUT_MS, `the echo of ${count} updates`);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.client.close();
  }

  #received(frame: Buffer): void {
    this.echoed += readStamps(frame);
    this.goOn();
  }
}
