/** A session that reads more slowly than it is written to: dropped frames, one repair, and a limit to patience. */
import { describe, expect, it } from "vitest";
import * as Y from "yjs";
import { Desk, awareness, step1, update } from "./desk.ts";
import type { Heard } from "./desk.ts";

/** Somebody who types, and what each key press sends. */
class Writer {
  readonly document = new Y.Doc();

  type(text: string): Uint8Array {
    const known = Y.encodeStateVector(this.document);
    const body = this.document.getText("body");
    body.insert(body.length, text);
    return update(Y.encodeStateAsUpdate(this.document, known));
  }

  erase(index: number, length: number): Uint8Array {
    const known = Y.encodeStateVector(this.document);
    this.document.getText("body").delete(index, length);
    return update(Y.encodeStateAsUpdate(this.document, known));
  }
}

/** A browser's copy of a document, fed with what it hears. */
function hear(copy: Y.Doc, messages: readonly Heard[]): void {
  for (const message of messages) {
    if (message.says === "step2" || message.says === "update") Y.applyUpdate(copy, message.bytes);
  }
}

function textOf(copy: Y.Doc): string {
  return copy.getText("body").toString();
}

const congested = { type: "session-congested", session: 2 } as const;
const drained = { type: "session-drained", session: 2 } as const;

describe("a slow reader", () => {
  function typedAt(desk: Desk): { writer: Writer; copy: Y.Doc } {
    const writer = new Writer();
    const copy = new Y.Doc();
    desk.join(1);
    hear(copy, desk.join(2).to(2));
    hear(copy, desk.frame(1, writer.type("one ")).to(2));
    return { writer, copy };
  }

  it("[REL27] has its frames dropped while congested, and is repaired by one difference when drained", () => {
    const desk = new Desk();
    const { writer, copy } = typedAt(desk);
    desk.step(congested);
    expect(desk.relay.counts().congested).toBe(1);
    expect(desk.frame(1, writer.type("two ")).to(2)).toEqual([]);
    expect(desk.frame(1, writer.type("three ")).to(2)).toEqual([]);
    expect(desk.frame(1, writer.erase(0, 3)).to(2)).toEqual([]);

    const repair = desk.step(drained).to(2);

    expect(repair.map(({ says }) => says)).toEqual(["step2"]);
    hear(copy, repair);
    expect(textOf(copy)).toBe(" two three ");
    expect(copy.store.pendingStructs).toBeNull();
    expect(desk.relay.counts().congested).toBe(0);
    // And it is live again.
    hear(copy, desk.frame(1, writer.type("four")).to(2));
    expect(textOf(copy)).toBe(" two three four");
  });

  it("[REL27] misses nothing of the batch in which it falls behind or catches up", () => {
    const desk = new Desk();
    const { writer, copy } = typedAt(desk);
    const edit = (text: string) => ({ type: "session-frame", session: 1, bytes: writer.type(text) }) as const;
    hear(copy, desk.step(edit("a"), congested, edit("b")).to(2));
    expect(textOf(copy)).toBe("one ");
    hear(copy, desk.step(edit("c"), drained, edit("d")).to(2));
    hear(copy, desk.step(edit("e")).to(2));
    expect(textOf(copy)).toBe("one abcde");
  });

  it("[REL27] misses nothing if the repair is slow, or if it falls behind again meanwhile", () => {
    const desk = new Desk();
    const { writer, copy } = typedAt(desk);
    desk.step(congested);
    desk.frame(1, writer.type("two "));
    desk.replica.holdAnswers();
    hear(copy, desk.step(drained).to(2));
    hear(copy, desk.frame(1, writer.type("three ")).to(2));
    hear(copy, desk.step(congested).to(2));
    hear(copy, desk.frame(1, writer.type("four ")).to(2));
    hear(copy, desk.step(drained).to(2));
    expect(textOf(copy)).toBe("one ");
    // Two answers are under way; the second holds all of the first.
    desk.replica.releaseAnswers();
    const heard = desk.step().to(2);
    expect(heard.map(({ says }) => says)).toEqual(["step2"]);
    hear(copy, heard);
    expect(textOf(copy)).toBe("one two three four ");
    expect(copy.store.pendingStructs).toBeNull();
  });

  it("[REL27] has its answer dropped if that is ready while it is congested", () => {
    const desk = new Desk();
    const writer = new Writer();
    const copy = new Y.Doc();
    desk.join(1);
    desk.frame(1, writer.type("one "));
    desk.open(2);
    desk.replica.holdAnswers();
    desk.frame(2, step1());
    desk.step(congested);
    desk.replica.releaseAnswers();
    expect(desk.step().to(2)).toEqual([]);
    const heard = desk.step(drained).to(2);
    expect(heard.map(({ says }) => says)).toEqual(["step2"]);
    hear(copy, heard);
    expect(textOf(copy)).toBe("one ");
  });

  it("is sent SyncStep1 before its answer if it fell behind in the step of its own SyncStep1", () => {
    const desk = new Desk();
    desk.open(2);
    const effects = desk.step({ type: "session-frame", session: 2, bytes: step1() }, congested);
    expect(effects.to(2)).toEqual([]);
    expect(
      desk
        .step(drained)
        .to(2)
        .map(({ says }) => says),
    ).toEqual(["step1", "step2"]);
  });

  it("can keep writing, and is asked about gaps once it has drained", () => {
    const desk = new Desk();
    typedAt(desk);
    const mine = new Writer();
    desk.step(congested);
    expect(
      desk
        .frame(2, mine.type("mine"))
        .to(1)
        .map(({ says }) => says),
    ).toEqual(["update"]);
    desk.replica.script({ type: "gap", subscriber: 2, stateVector: new Uint8Array([0]) });
    expect(desk.step().to(2)).toEqual([]);
    expect(
      desk
        .step(drained)
        .to(2)
        .map(({ says }) => says),
    ).toEqual(["step1", "step2"]);
  });

  it("can send a new state vector while congested, and is answered once it has drained", () => {
    const desk = new Desk();
    const { writer, copy } = typedAt(desk);
    desk.step(congested);
    desk.frame(1, writer.type("two "));
    const reloaded = new Y.Doc();
    expect(desk.frame(2, step1(Y.encodeStateVector(reloaded))).to(2)).toEqual([]);
    const heard = desk.step(drained).to(2);
    expect(heard.map(({ says }) => says)).toEqual(["step1", "step2"]);
    for (const document of [copy, reloaded]) {
      hear(document, heard);
      expect(textOf(document)).toBe("one two ");
    }
  });

  it("[REL27] gets no keep-alive, because it has unsent bytes", () => {
    const desk = new Desk();
    typedAt(desk);
    desk.step(congested);
    const effects = desk.pass(29_000);
    expect(effects.to(1).length).toBeGreaterThan(0);
    expect(effects.to(2)).toEqual([]);
  });

  it("misses no awareness either: it receives current states and removals", () => {
    const desk = new Desk();
    for (const session of [1, 2, 3]) desk.join(session);
    desk.frame(1, awareness([7, 1, "{}"]));
    desk.frame(3, awareness([8, 1, "{}"]));
    desk.step(congested);
    desk.close(3);
    expect(desk.frame(1, awareness([7, 2, '{"at":5}'])).to(2)).toEqual([]);
    expect(desk.step(drained).presence(2)).toEqual([
      [7, 2, '{"at":5}'],
      [8, 1, "null"],
    ]);
  });

  it("[REL30] is closed with 1013 after 30 s", () => {
    const desk = new Desk();
    typedAt(desk);
    desk.step(congested);
    expect(desk.pass(29_999).closes).toEqual([]);
    expect(desk.pass(1).closes).toEqual([{ session: 2, code: 1013, reason: "reads too slowly" }]);
    expect(desk.replica.batches.flat().at(-1)).toEqual({ type: "detach", subscriber: 2 });
    expect(desk.relay.counts()).toMatchObject({ sessions: 1, congested: 0 });
  });

  it("[REL30] is closed only 30 s after it was last seen to read", () => {
    const desk = new Desk();
    typedAt(desk);
    desk.step(congested);
    for (let time = 0; time < 5; time++) {
      expect(desk.pass(20_000).closes).toEqual([]);
      desk.step({ type: "session-reading", session: 2 });
    }
    expect(desk.pass(29_999).closes).toEqual([]);
    expect(desk.pass(1).closes).toMatchObject([{ session: 2, code: 1013 }]);
  });

  it("[REL30] is given more time when it was sent a large document, a second for each 256 KiB", () => {
    const desk = new Desk();
    const writer = new Writer();
    desk.join(1);
    desk.frame(1, writer.type("x".repeat(10 * 1024 * 1024)));
    desk.join(2);
    desk.step(congested);
    // 30 s and 40 s, looked at every 30 s.
    expect(desk.pass(89_999).closes).toEqual([]);
    expect(desk.pass(1).closes).toMatchObject([{ session: 2, code: 1013 }]);
  });

  it("[REL30] gets no extra time once it has received the large document", () => {
    const desk = new Desk();
    const writer = new Writer();
    desk.join(1);
    desk.frame(1, writer.type("x".repeat(10 * 1024 * 1024)));
    desk.open(2);
    desk.frame(2, step1());
    desk.step(congested);
    desk.replica.holdAnswers();
    desk.step(drained);
    desk.step(congested);
    expect(desk.pass(30_000).closes).toMatchObject([{ session: 2, code: 1013 }]);
  });

  it("[REL30] is closed with 1013 on its fourth long congestion within a minute", () => {
    const desk = new Desk();
    typedAt(desk);
    for (let time = 0; time < 3; time++) {
      desk.step(congested);
      desk.pass(2_000);
      expect(desk.step(drained).closes).toEqual([]);
      desk.pass(8_000);
    }
    desk.step(congested);
    desk.pass(2_000);
    expect(desk.step(drained).closes).toMatchObject([{ session: 2, code: 1013 }]);
    expect(desk.replica.lastBatch).toEqual([{ type: "detach", subscriber: 2 }]);
  });

  it("[REL30] stays connected through occasional long congestions, and any number of brief ones", () => {
    const desk = new Desk();
    typedAt(desk);
    for (let time = 0; time < 12; time++) {
      desk.step(congested);
      desk.pass(2_000);
      expect(desk.step(drained).closes).toEqual([]);
      desk.pass(18_001);
    }
    for (let time = 0; time < 12; time++) {
      desk.step(congested);
      desk.pass(1_999);
      expect(desk.step(drained).closes).toEqual([]);
    }
  });

  it("[REL30] is not repaired before it has attached, or if it was not congested", () => {
    const desk = new Desk();
    desk.open(2);
    expect(desk.step(congested, drained).all).toEqual([]);
    desk.frame(2, step1());
    expect(desk.step(drained).all).toEqual([]);
    expect(desk.replica.lastBatch).toEqual([]);
  });
});
